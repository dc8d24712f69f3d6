package route_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// Many routes share a few paths, and most have Equals conditions on a few names.
func TestHeavyIndexedConditionsAgainstReference(t *testing.T) {
	testsize.SkipRace(t)
	r := testseed.Rand(t, 3, 8)
	equals := func(names ...string) (list []route.Condition) {
		if r.IntN(2) == 0 {
			list = append(list, route.Condition{Name: pick(r, names), Value: pick(r, append(values, "12", "2"))})
		}
		return list
	}
	patterns := []route.Pattern{
		{Path: "/"}, {Path: "/a"}, {Path: "/", Type: route.TextPrefix}, {Path: "/{x}/", Type: route.Template},
		{Path: "/.*", Type: route.Regex}, {Path: "/[ab]", Type: route.RegexFirst}, {Path: "/a", Type: route.Exact},
	}
	for range optin.Sample(t, 150) {
		routes, priorities := make([]route.Route[int], 8+r.IntN(120)), pick(r, []int{1, 3, 1000})
		r.Shuffle(len(patterns), func(i, j int) { patterns[i], patterns[j] = patterns[j], patterns[i] })
		used := patterns[:1+r.IntN(3)]
		for i := range routes {
			routes[i] = route.Route[int]{Pattern: pick(r, used), Value: i}
			routes[i].Pattern.Priority = r.IntN(priorities)
			routes[i].When = route.Conditions{Headers: equals("x-a"), Cookies: equals("s"), Query: equals("a", "a", "b c", "%zz")}
			if r.IntN(8) == 0 {
				routes[i].When = randomWhen(r)
			}
			if w := &routes[i].When; priorities > 3 && r.IntN(20) > 0 { // or an early route would take every request
				w.Query = append(w.Query, route.Condition{Name: "a", Value: pick(r, values)})
			}
		}
		check := checkTable(t, routes, route.Options{})
		for range 30 {
			check(randomURL(r), randomRequest(r))
		}
	}
}

// byValue returns a table of n routes that differ in the value of a parameter, header or cookie,
// and a function that looks up a value.
func byValue(kind string, n int, common ...route.Condition) func(value, query string) (int, error) {
	routes := make([]route.Route[int], n)
	for i := range routes {
		routes[i] = route.Route[int]{Pattern: route.Pattern{Path: "/index.php", Type: route.Exact}, Value: i}
		w := &routes[i].When
		w.Query = common
		list := map[string]*[]route.Condition{"query": &w.Query, "header": &w.Headers, "cookie": &w.Cookies}[kind]
		*list = append(one("P", route.Equals, strconv.Itoa(i)), *list...)
	}
	table, err := route.NewTable(routes, nil)
	if err != nil {
		panic(err)
	}
	r := &fakeRequest{method: "GET", headers: map[string]string{}}
	return func(value, query string) (int, error) {
		r.headers["P"], r.headers["Cookie"] = value[len("P="):], value
		i, _, err := table.Route(&rewrite.URL{Path: "/index.php", RawQuery: query}, r, nil, nil)
		return i, err
	}
}

func TestIndexedConditionsWork(t *testing.T) {
	c := cost.NewCounter(t)
	for _, kind := range []string{"query", "header", "cookie"} {
		c.Growth(kind, 10, testsize.Of(t, 2_000, 100_000), 2, func(n int) func() {
			find, last := byValue(kind, n, route.Condition{Name: "A", Test: route.Matches, Value: "x+"}), "P="+strconv.Itoa(n-1)
			return func() {
				for range 1_000 {
					if i, err := find(last, "A=x&"+last); i != n-1 || err != nil {
						panic(err)
					}
					find("P=none", "A=x&P=none")
				}
			}
		})
		c.Linear("building, "+kind, 200, func(n int) func() { return func() { byValue(kind, n) } })
	}
}

func TestIndexedConditionsAllocateNothing(t *testing.T) {
	for _, kind := range []string{"query", "header", "cookie"} {
		find := byValue(kind, 100)
		if n := testing.AllocsPerRun(100, func() { find("P=99", "P=99") }); n != 0 {
			t.Errorf("%s: %v allocations", kind, n)
		}
	}
}

// A value that is too long for an expression is refused however many routes there are.
func TestIndexedConditionsKeepTheBudget(t *testing.T) {
	for _, n := range []int{2, 100} {
		find := byValue("query", n, route.Condition{Name: "A", Test: route.Matches, Value: "x+"})
		if _, err := find("P=none", "P=none&A="+strings.Repeat("x", 1<<21)); !errors.Is(err, rewrite.ErrBudget) {
			t.Errorf("%d routes: %v", n, err)
		}
	}
}

// With priorities, only the routes before the one that matches may refuse a long value.
func TestAFamilyKeepsTheBudgetInOrder(t *testing.T) {
	routes := tenants(20, route.Pattern{Path: "/"})
	routes[10].When.Query = one("q", route.Matches, "x+")
	routes[10].When.Headers = nil
	routes = append(routes, route.Route[uint32]{Pattern: route.Pattern{Path: "/open", Priority: routes[5].Pattern.Priority}, Value: 99})
	table, err := route.NewTable(routes, nil)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		path, tenant string
		want         uint32
		err          error
	}{{"/", "3", 3, nil}, {"/", "15", 0, rewrite.ErrBudget}, {"/open", "3", 3, nil}, {"/open", "7", 99, nil}, {"/open", "15", 99, nil}} {
		u := &rewrite.URL{Path: c.path, RawQuery: "q=" + strings.Repeat("x", 1<<21)}
		got, _, err := table.Route(u, &fakeRequest{headers: map[string]string{"X-Tenant": c.tenant}}, nil, nil)
		if got != c.want || !errors.Is(err, c.err) {
			t.Errorf("%s for tenant %s: got %d, %v", c.path, c.tenant, got, err)
		}
	}
}
