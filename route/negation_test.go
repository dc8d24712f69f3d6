package route_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

func ExampleCondition_negated() {
	notJSON := route.Condition{Name: "format", Test: route.NotEquals, Value: "json"}
	table, _ := route.NewTable([]route.Route[string]{
		{When: route.Conditions{Query: []route.Condition{notJSON}}, Value: "pages"},
		{Value: "api"},
	}, nil)
	for _, query := range []string{"format=json", "format=html", ""} {
		service, _ := table.Match(&rewrite.URL{Path: "/", RawQuery: query}, nil)
		fmt.Printf("%q goes to %s\n", query, service)
	}
	// Output:
	// "format=json" goes to api
	// "format=html" goes to pages
	// "" goes to pages
}

func TestNotIsTheOpposite(t *testing.T) {
	holds := func(test route.Test, query string) bool {
		value := "1"
		if test == route.Present || test == route.Absent {
			value = ""
		}
		table, err := route.NewTable([]route.Route[int]{{When: route.Conditions{Query: one("a", test, value)}}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, ok := table.Match(&rewrite.URL{Path: "/", RawQuery: query}, nil)
		return ok
	}
	for test := range route.NotMatches + 1 {
		for _, query := range queries {
			if holds(test, query) == holds(test.Not(), query) || test.Not().Not() != test {
				t.Errorf("%v is not the opposite of %v for %q", test.Not(), test, query)
			}
		}
	}
	if got := route.Test(-1).Not(); got != -1 {
		t.Errorf("the opposite of an unknown test is %v", got)
	}
}

// A value that is too long to be matched must not count as one that does not match.
func TestNotMatchesKeepsTheBudget(t *testing.T) {
	routes := []route.Route[int]{{When: route.Conditions{Query: one("a", route.NotMatches, "y*x")}}, {}}
	table, _ := route.NewTable(routes, &route.Options{Regexp: rewrite.RegexpLimits{Budget: 100}})
	for _, unit := range []string{"y", "%79"} {
		u := rewrite.URL{Path: "/", RawQuery: "a=" + strings.Repeat(unit, 500)}
		if _, _, err := table.Route(&u, nil, nil, nil); !errors.Is(err, rewrite.ErrBudget) {
			t.Errorf("%s: error %v, want ErrBudget", unit, err)
		}
	}
}

func TestWitnessOfNegatedConditions(t *testing.T) {
	when := route.Conditions{Query: []route.Condition{
		{Name: "a", Test: route.NotMatches, Value: ".*"},
		{Name: "b", Test: route.BeginsWith, Value: "v"}, {Name: "b", Test: route.NotEquals, Value: "v"},
		{Name: "c", Test: route.Present}, {Name: "c", Test: route.NotEquals},
	}}
	table, _ := route.NewTable([]route.Route[int]{{When: when}, {When: when}}, nil)
	if got, want := table.Conflicts()[0].Witness.RawQuery, "b=vx&c=x"; got != want {
		t.Errorf("the witness has the query %q, want %q", got, want)
	}
}
