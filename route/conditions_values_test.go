package route_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// longRequest has 18 KB in its query and in its cookies, half of it in the value of "long".
func longRequest() (*rewrite.URL, route.Request) {
	value := strings.Repeat("%41", 3_000)
	u := &rewrite.URL{Path: "/", RawQuery: strings.Repeat("%61=1&", 1_500) + "long=" + value}
	return u, &fakeRequest{headers: map[string]string{"Cookie": strings.Repeat("a=1;  ", 1_500) + "long=" + value}}
}

// readingConditions fail for longRequest, whatever the number is.
var readingConditions = map[string]func(number string) route.Conditions{
	"one parameter":   func(n string) route.Conditions { return route.Conditions{Query: one("id", route.BeginsWith, n)} },
	"many parameters": func(n string) route.Conditions { return route.Conditions{Query: one("id"+n, route.Present, "")} },
	"a long value":    func(n string) route.Conditions { return route.Conditions{Query: one("long", route.BeginsWith, n)} },
	"expressions":     func(n string) route.Conditions { return route.Conditions{Query: one("long", route.Matches, n)} },
	"one cookie":      func(n string) route.Conditions { return route.Conditions{Cookies: one("id", route.BeginsWith, n)} },
	"many cookies":    func(n string) route.Conditions { return route.Conditions{Cookies: one("id"+n, route.Equals, "1")} },
	"many indexes": func(n string) route.Conditions {
		return route.Conditions{Query: append(one("long", route.Equals, n), one("other"+n[:len(n)-1], route.Equals, "1")...)}
	},
}

func readingTable(t *testing.T, n int, when func(string) route.Conditions) *route.Table[uint32] {
	return tableOfNumbered(t, beforeFallback(n, func(i int) numbered { return numbered{When: when(fmt.Sprint(i))} }), nil)
}

func TestWorkOfReadingALongRequestDoesNotGrowWithTheRoutes(t *testing.T) {
	counter := cost.NewCounter(t)
	u, r := longRequest()
	for name, when := range readingConditions {
		counter.Growth(name, 20, 200, 1.5, func(n int) func() {
			table := readingTable(t, n, when)
			return func() { table.Match(u, r) }
		})
	}
}

func TestLongRequestIsServedWithoutAllocating(t *testing.T) {
	u, r := longRequest()
	for name, when := range readingConditions {
		table := readingTable(t, 100, when)
		if got, _, err := table.Route(u, r, nil, nil); got != 100 || err != nil {
			t.Errorf("%s: route %d, error %v", name, got, err)
		}
		allocations := testing.AllocsPerRun(10, func() { table.Match(u, r) })
		if allocations != 0 && !testsize.Race() { // the race detector makes sync.Pool drop what it is given
			t.Errorf("%s: %v allocations", name, allocations)
		}
	}
}

// countingRequest stands for a Request that has to join the lines of a header for each call.
type countingRequest struct {
	route.Request
	calls int
}

func (r *countingRequest) Header(name string) (string, bool) {
	r.calls++
	return r.Request.Header(name)
}

func TestLongHeaderIsNotAskedForByEveryRoute(t *testing.T) {
	u, long := longRequest()
	r := &countingRequest{Request: long}
	table := readingTable(t, 100, func(n string) route.Conditions { return route.Conditions{Headers: one("Cookie", route.BeginsWith, n)} })
	table.Match(u, r)
	if r.calls > 2 {
		t.Errorf("the header was read %d times", r.calls)
	}
}

// Padding makes a lookup keep the values, which must not change its result.
func TestPaddingDoesNotChangeWhatConditionsRead(t *testing.T) {
	random := testseed.Rand(t, 98, 5)
	pick := func(texts ...string) string { return texts[random.IntN(len(texts))] }
	for range 200 {
		table := tableOfNumbered(t, beforeFallback(12, func(i int) numbered {
			test := []route.Test{route.Equals, route.Equals, route.BeginsWith, route.Matches}[random.IntN(4)]
			value := pick("", "1", "1 2", "1=2")
			when := route.Conditions{Query: one(pick("a", "b", "a b", "%zz+"), test, value)}
			if random.IntN(2) == 0 {
				when = route.Conditions{Cookies: one(pick("a", "b", "A"), test, value)}
			}
			return numbered{Pattern: route.Pattern{Priority: -i}, When: when}
		}), nil)
		for range 10 {
			var query, cookies string
			for range 3 {
				pair := pick("a", "%61", "b", "A", "a+b", "a%20b", "%zz+", "%25zz%2B", "") + pick("", "=", "=1", "=%31", "=1+2", "=1=2")
				query, cookies = query+"&"+pair, cookies+pick(";", "; ")+pair
			}
			find := func(padding string) uint32 {
				r := &fakeRequest{headers: map[string]string{"Cookie": padding + cookies}}
				got, _ := table.Match(&rewrite.URL{Path: "/", RawQuery: padding + query}, r)
				return got
			}
			if got, want := find("p="+strings.Repeat("x", 17_000)), find(""); got != want {
				t.Fatalf("%q, %q: route %d, want %d", query, cookies, got, want)
			}
		}
	}
}
