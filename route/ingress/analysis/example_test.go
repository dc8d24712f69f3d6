package analysis_test

import (
	"fmt"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

func ExampleCompare() {
	serve := func(expr string) *site.Site {
		s, _ := site.New([]ingress.Entry{{
			Pattern:  route.Pattern{Host: "shop.example", Path: expr, Type: route.Regex},
			Backends: []ingress.Backend{{Upstream: "users:80", Weight: 1}},
		}}, nil)
		return s
	}
	current := serve(`/users/\w+$`)
	for _, next := range []*site.Site{serve(`/users/[0-9A-Z_a-z]+$`), serve(`/users/[0-9A-Za-z]+$`)} {
		report := analysis.Compare(current, next, nil)
		fmt.Println(report.Verdict, report.Found)
	}
	// Output:
	// proved []
	// refuted [GET http://shop.example/users/_ differs in status: was forwarded, now 404]
}

func ExampleComparePrograms() {
	greedy := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewritePath(`^/files/(.+)-`, "/$1")}}, nil)
	lazy := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.RewritePath(`^/files/(.+?)-`, "/$1")}}, nil)
	fmt.Println(analysis.ComparePrograms(greedy, lazy, nil).Found[0])
	// Output: GET http://other.example/files/x-x- differs in path: was /x-x, now /x
}

func ExampleReplayer() {
	blue, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: "blue:80", Weight: 1}}}}, nil)
	green, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: "green:80", Weight: 1}}}}, nil)
	replay := analysis.Replayer(blue, green, nil)
	fmt.Println(replay(analysis.Request{URL: rewrite.URL{Scheme: "https", Host: "shop.example", Path: "/cart"}}))
	// Output: GET https://shop.example/cart differs in backends: was blue:80, now green:80
}

func ExampleUnreachable() {
	s, _ := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/v1"}},
		{Pattern: route.Pattern{Path: "/v2"}},
		{Pattern: route.Pattern{Path: "/v[12]/users", Type: route.Regex}},
	}, nil)
	for _, dead := range analysis.Unreachable(s, nil).Found {
		fmt.Println(dead.Route.Entry.Pattern, "loses", dead.Request.URL.Path, "to", dead.By[0].Entry.Pattern)
	}
	// Output: /v[12]/users Regex loses /v1/users to /v1 Prefix
}

func ExampleBypasses() {
	app := []ingress.Backend{{Upstream: "app:80", Weight: 1}}
	login := policy.List{{Spec: &policy.Opaque{Name: "login"}, Handled: true}}
	s, _ := site.New([]ingress.Entry{
		{Pattern: route.Pattern{Path: "/admin"}, Backends: app, Policies: login},
		{Pattern: route.Pattern{Path: "/public"}, Backends: app, Rules: []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/public")}}},
	}, nil)
	for _, b := range analysis.Bypasses(s, nil).Found {
		fmt.Println(b.OpenRequest.URL.Path, "reaches", b.Path, "of", b.Backend)
	}
	// Output: /public/admin reaches /admin of app:80
}
