package route_test

import (
	"errors"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

type numbered = route.Route[uint32]

// beforeFallback returns n routes with their numbers as values, and then one for all other requests.
func beforeFallback(n int, at func(i int) numbered) []numbered {
	routes := make([]numbered, n+1)
	for i := range n {
		routes[i] = at(i)
		routes[i].Value = uint32(i)
	}
	routes[n] = numbered{Pattern: route.Pattern{Priority: -2 * n}, Value: uint32(n)}
	return routes
}

func tableOfNumbered(t *testing.T, routes []numbered, opts *route.Options) *route.Table[uint32] {
	t.Helper()
	table, err := route.NewTable(routes, opts)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// futile returns an expression that never matches, although only running it shows that.
func futile(i int) string { return fmt.Sprintf(`/.*a\b\B(?:%d)?`, i) }

func futilePath(i int) numbered {
	return numbered{Pattern: route.Pattern{Path: futile(i), Type: route.RegexFirst}}
}

var smallBudget = &route.Options{Regexp: rewrite.RegexpLimits{Budget: 4_000}, AnyDepthWildcard: true, TryNextHost: true}

func TestLookupBeyondItsBudgetIsRefused(t *testing.T) {
	indexed := func(i int) route.Conditions {
		return route.Conditions{Headers: append(one("A", route.Equals, "1"), one("B", route.Matches, futile(i))...)}
	}
	for name, at := range map[string]func(int) numbered{
		"paths": futilePath,
		"hosts": func(i int) numbered {
			r := futilePath(i)
			r.Pattern.Host = "*" + strings.Repeat(".a", 2+i/4)
			return r
		},
		"headers": func(i int) numbered {
			return numbered{When: route.Conditions{Headers: one("B", route.Matches, futile(i))}}
		},
		"negated cookies": func(i int) numbered {
			return numbered{When: route.Conditions{Cookies: one("c", route.NotMatches, futile(i)+"|.*")}}
		},
		"escaped parameters": func(i int) numbered {
			return numbered{When: route.Conditions{Query: one("q", route.Matches, futile(i))}}
		},
		"indexed conditions": func(i int) numbered { return numbered{When: indexed(i)} },
		"priorities":         func(i int) numbered { return numbered{Pattern: route.Pattern{Priority: -i}, When: indexed(i)} },
	} {
		table := tableOfNumbered(t, beforeFallback(200, at), smallBudget)
		for length, want := range map[int]route.Code{20: route.Chosen, 180: route.LostEnd} {
			text := "/" + strings.Repeat("a", length)
			u := &rewrite.URL{Host: strings.Repeat("a.", 60) + "a", Path: text, RawQuery: "q=%2F" + text}
			r := &fakeRequest{headers: map[string]string{"A": "1", "B": text, "Cookie": "c=" + text}}
			_, _, err := table.Route(u, r, nil, nil)
			_, found := table.Match(u, r)
			fallback := slices.Collect(table.Explain(u, r))[200]
			isRefused := want == route.LostEnd
			if errors.Is(err, rewrite.ErrBudget) != isRefused || found == isRefused || fallback.Code != want {
				t.Errorf("%s, %d bytes: error %v, found %t, %v", name, length, err, found, fallback)
			}
		}
	}
	table := tableOfNumbered(t, beforeFallback(200, futilePath), smallBudget)
	if got, found := table.Lookup("", "/"+strings.Repeat("a", 180)); found {
		t.Errorf("Lookup has found route %d", got)
	}
}

func TestLookupBudgetWork(t *testing.T) {
	backtracking := func(i int) numbered {
		return numbered{Pattern: route.Pattern{Path: fmt.Sprintf(`/[ab]*[ac]*!\b\B(?:%d)?`, i), Type: route.Regex}}
	}
	cost.NewCounter(t).Growth("expressions that the filter cannot tell apart", 100, 500, 1.5, func(n int) func() {
		return matching(beforeFallback(n, backtracking), smallBudget, "", "/"+strings.Repeat("a", 220)+"!")
	})
}

func TestOrdinaryTablesStayWithinTheBudget(t *testing.T) {
	const n = 1_000
	long := strings.Repeat("a-long/text.", 340)
	r := &fakeRequest{headers: map[string]string{
		"X-Tenant": "t999-eu", "Authorization": "Bearer " + long, "Cookie": "s=" + long + "; tenant=999", "Referer": "https://store999/" + long,
	}}
	for name, when := range map[string]func(id string) []route.Condition{
		"Equals":     func(id string) []route.Condition { return one("X-Tenant", route.Equals, "t"+id+"-eu") },
		"BeginsWith": func(id string) []route.Condition { return one("X-Tenant", route.BeginsWith, "t"+id+"-") },
		"a long header": func(id string) []route.Condition {
			return one("Cookie", route.Matches, "(?i)(.*; )?tenant="+id+"(;.*)?")
		},
		"alternatives": func(id string) []route.Condition {
			return one("Referer", route.Matches, "(?i)https://(shop"+id+"|store"+id+")/.*")
		},
		"a shared condition": func(id string) []route.Condition {
			return append(one("Authorization", route.Matches, `Bearer (?:[a-z]+\W)+`), one("X-Tenant", route.Matches, "t"+id+"-(eu|us)")...)
		},
	} {
		for _, step := range []int{0, -1} {
			table := tableOfNumbered(t, beforeFallback(n, func(i int) numbered {
				path := []string{`/api/v[0-9]+/(.*)$`, `/api/(.+?)\.$`}[i%2]
				pattern := route.Pattern{Path: path, Type: route.RegexFirst, Priority: step * i}
				return numbered{Pattern: pattern, When: route.Conditions{Headers: when(fmt.Sprint(i))}}
			}), nil)
			for _, path := range []string{"/api/v1/" + long, "/%61pi/v1/" + long} {
				got, _, err := table.Route(&rewrite.URL{Path: path}, r, nil, nil)
				if got != n-1 || err != nil {
					t.Errorf("%s, priorities in steps of %d: route %d, error %v", name, step, got, err)
				}
			}
		}
	}
}

func TestConditionsThatFailAtOnceDoNotPayForALongHeader(t *testing.T) {
	const n = 20_000
	table := tableOfNumbered(t, beforeFallback(n, func(i int) numbered {
		return numbered{When: route.Conditions{Headers: one("Token", route.Matches, fmt.Sprint(i, ":.*"))}}
	}), nil)
	r := &fakeRequest{headers: map[string]string{"Token": fmt.Sprint(n-1, ":", strings.Repeat("a", 8_000))}}
	got, _, err := table.Route(&rewrite.URL{Path: "/"}, r, nil, nil)
	if got != n-1 || err != nil {
		t.Errorf("route %d, error %v", got, err)
	}
}

// What a costly lookup remembers never changes its result.
func TestCostlyLookupAgreesWithRegexp(t *testing.T) {
	random := testseed.Rand(t, 89, 5)
	join := func(pieces ...string) (text string) {
		for range 3 {
			text += pieces[random.IntN(len(pieces))]
		}
		return text
	}
	for range 20 {
		var references []*regexp.Regexp
		routes := beforeFallback(400, func(i int) numbered {
			expr := join("a", "ab", "(?i:k1)", "(b)+", "1?", "(?:a|1)", `\x{FFFD}`)
			references = append(references, regexp.MustCompile("^"+expr+"$"))
			when := []route.Conditions{{Headers: one("V", route.Matches, expr)}, {Query: one("V", route.Matches, expr)}}[i%2]
			return numbered{Pattern: route.Pattern{Priority: -i}, When: when}
		})
		table := tableOfNumbered(t, routes, &route.Options{Regexp: rewrite.RegexpLimits{Budget: 600}})
		for range 50 {
			pieces := []string{"a", "ab", "b", "K1", "\u212A1", "1", "\xff"}
			values := [2]string{join(pieces...), join(pieces...)}
			want := 0
			for want < len(references) && !references[want].MatchString(values[want%2]) {
				want++
			}
			u := &rewrite.URL{Path: "/", RawQuery: "V=" + url.QueryEscape(values[1])}
			got, _, err := table.Route(u, &fakeRequest{headers: map[string]string{"V": values[0]}}, nil, nil)
			if int(got) != want || err != nil {
				t.Fatalf("%q: route %d, error %v, want %v", values, got, err, routes[want])
			}
		}
	}
}

// These expressions backtrack at every byte, and must still be charged less than their worst case.
func TestPreviewsChosenByAnExpressionForAllCookies(t *testing.T) {
	const n = 150
	table := tableOfNumbered(t, beforeFallback(n, func(i int) numbered {
		return numbered{When: route.Conditions{Headers: one("Cookie", route.Matches, fmt.Sprintf(`^(.*?;)?(env=pr%d)(;.*)?$`, i))}}
	}), nil)
	for _, count := range []int{70, 100} {
		cookies := strings.Repeat("c="+strings.Repeat("7", 76)+";", count)
		for last, want := range map[string]uint32{"env=pr149": n - 1, "env=main": n} {
			got, _, err := table.Route(&rewrite.URL{Path: "/"}, &fakeRequest{headers: map[string]string{"Cookie": cookies + last}}, nil, nil)
			if got != want || err != nil {
				t.Errorf("%d bytes and %s: route %d, error %v", len(cookies), last, got, err)
			}
		}
	}
}
