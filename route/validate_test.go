package route_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/readdress/readdress/route"
)

func ExampleValidate() {
	fmt.Println(route.Validate(route.Pattern{Path: "api"}, route.Conditions{}, nil))
	// Output: route 0: Pattern.Path: "api" does not begin with a slash: write "/api"
}

func ExampleConditions_Key() {
	a := route.Conditions{Methods: []string{"GET", "PUT"}}
	b := route.Conditions{Methods: []string{"PUT", "GET"}}
	fmt.Println(a.Key() == b.Key())
	// Output: true
}

// checkValidate checks that Validate finds the faults that NewTable returned.
func checkValidate(t *testing.T, routes []route.Route[int], opts route.Options, err error) {
	t.Helper()
	var got route.RouteErrors
	for i, r := range routes {
		faults, _ := errors.AsType[route.RouteErrors](route.Validate(r.Pattern, r.When, &opts))
		for _, fault := range faults {
			fault.Index = i
		}
		got = append(got, faults...)
	}
	if want, _ := errors.AsType[route.RouteErrors](err); got.Error() != want.Error() {
		t.Fatalf("Validate finds %v, and NewTable %v", got, want)
	}
}

// A table puts anchors around an expression, which can take it over the limit of package regexp.
func TestValidateKnowsTheLimitOnNesting(t *testing.T) {
	for _, form := range []string{"/%s", "/x|%s", "/.*|%s"} {
		var faults []string
		for depth := 995; depth <= 998; depth++ {
			text := fmt.Sprintf(form, strings.Repeat("(", depth)+"%2f+"+strings.Repeat(")", depth))
			routes := []route.Route[int]{
				{Pattern: route.Pattern{Path: text, Type: route.Regex}},
				{When: route.Conditions{Headers: []route.Condition{{Name: "X-Team", Test: route.Matches, Value: text}}}},
			}
			_, err := route.NewTable(routes, nil)
			checkValidate(t, routes, route.Options{}, err)
			faults = append(faults, fmt.Sprint(err))
		}
		if faults[0] != "<nil>" || !strings.Contains(faults[3], "nests too deeply") {
			t.Errorf("%s: the depths do not cross the limit: %q", form, faults)
		}
	}
}
