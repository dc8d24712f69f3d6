package routehttp_test

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

func ExampleNewHandler() {
	users := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { fmt.Println("user", r.PathValue("id")) })
	app := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { fmt.Println("app", r.URL.Path) })

	handler, err := routehttp.NewHandler(nil,
		routehttp.On("GET /users/{id}", users),
		routehttp.On("*.shop.example/app/", rewritehttp.Mount("/app", app)),
	)
	if err != nil {
		log.Fatal(err) // names every faulty route, counting from 0
	}

	for _, target := range []string{"/users/ann%20lee", "/app/cart", "/app", "/app/../users/7"} {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("GET", "http://eu.shop.example"+target, nil))
		if w.Code != http.StatusOK {
			fmt.Println(w.Code, w.Header()["Location"])
		}
	}
	// Output:
	// user ann lee
	// app /cart
	// 307 [/app/]
	// 400 []
}

func ExampleOn() {
	stable := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { fmt.Println("stable") })
	canary := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { fmt.Println("canary") })

	beta := routehttp.On("/api/", canary)
	beta.When.Headers = []route.Condition{{Name: "X-Canary", Value: "always"}}
	handler, err := routehttp.NewHandler(nil, routehttp.On("/api/", stable), beta)
	if err != nil {
		log.Fatal(err)
	}

	for _, value := range []string{"never", "always"} {
		r := httptest.NewRequest("GET", "/api/cart", nil)
		r.Header.Set("X-Canary", value)
		handler.ServeHTTP(httptest.NewRecorder(), r)
	}
	// Output:
	// stable
	// canary
}

func ExampleRoute() {
	type service struct {
		backend string
		program *rewrite.Program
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
		fmt.Println(s.backend, r.URL)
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

// A template cannot restrict a parameter, or have text after {path...}. An expression can.
func ExampleRouteWithPattern_namedGroups() {
	reports := route.Pattern{Path: `/reports/(?P<name>.+)/edit$`, Type: route.Regex}
	table, err := route.NewTable([]route.Route[route.Pattern]{{Pattern: reports, Value: reports}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	pattern := func(p route.Pattern) route.Pattern { return p }

	_, r, err := routehttp.RouteWithPattern(table, nil, pattern, nil, httptest.NewRequest("GET", "/reports/sales/may%202026/edit", nil))
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(r.PathValue("name"))
	// Output: sales/may 2026
}
