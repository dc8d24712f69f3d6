package routehttp_test

import (
	"fmt"
	"log"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func ExampleRoute() {
	type service struct {
		upstream string
		program  *rewrite.Program
	}
	trim := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}}, nil)
	table, err := route.NewTable([]route.Route[service]{
		{Pattern: route.Pattern{Path: "/api"}, Value: service{"api.internal", trim}},
		{Pattern: route.Pattern{Path: "/assets"}, Value: service{"cdn.internal", nil}},
	}, nil)
	if err != nil {
		log.Fatal(err)
	}
	rules := func(s service) *rewrite.Program { return s.program }

	for _, target := range []string{"/api/cart", "/assets/logo.svg", "/api/../admin", "/other"} {
		s, r, err := routehttp.Route(table, rules, nil, httptest.NewRequest("GET", target, nil))
		if err != nil {
			fmt.Println(routehttp.Status(err), err)
			continue
		}
		fmt.Println(s.upstream, r.URL)
	}
	// Output:
	// api.internal /cart
	// cdn.internal /assets/logo.svg
	// 400 rewrite: path has a dot-segment
	// 404 route: no route matches
}

func ExampleRouteWithPattern() {
	type service struct {
		pattern route.Pattern
		program *rewrite.Program
	}
	users := service{
		pattern: route.Pattern{Path: "/users/{id}", Type: route.Template},
		program: rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.AddPathPrefix("/v2")}}, nil),
	}
	table, err := route.NewTable([]route.Route[service]{{Pattern: users.pattern, Value: users}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	rules := func(s service) *rewrite.Program { return s.program }
	pattern := func(s service) route.Pattern { return s.pattern }

	_, r, err := routehttp.RouteWithPattern(table, rules, pattern, nil, httptest.NewRequest("GET", "/users/ann%20lee", nil))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.URL, r.Pattern, r.PathValue("id"))
	// Output: /v2/users/ann%20lee /users/{id} ann lee
}

// A template cannot have text beside a parameter, or after {path...}. An expression can.
func ExampleRouteWithPattern_namedGroups() {
	reports := route.Pattern{Path: `/reports/(?P<name>[^/]+)\.json$`, Type: route.Regex}
	table, err := route.NewTable([]route.Route[route.Pattern]{{Pattern: reports, Value: reports}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	pattern := func(p route.Pattern) route.Pattern { return p }

	_, r, err := routehttp.RouteWithPattern(table, nil, pattern, nil, httptest.NewRequest("GET", "/reports/may%202026.json", nil))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.PathValue("name"))
	// Output: may 2026
}
