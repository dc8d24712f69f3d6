package site_test

import (
	"fmt"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func Example() {
	s, problems := site.New([]ingress.Entry{{
		Pattern:  route.Pattern{Host: "shop.example", Path: "/api"},
		Rules:    []rewrite.Rule{{Action: rewrite.TrimPathPrefix("/api")}},
		Backends: []ingress.Backend{{Upstream: "catalog:8080", Weight: 1}},
	}}, nil)
	for _, p := range problems {
		fmt.Println(p)
	}

	var d site.Decision
	for _, path := range []string{"/api/items", "/api/../admin"} {
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "https", Host: "shop.example", Path: path}}, nil)
		if d.Status != 0 {
			fmt.Println(d.Status, d.Err)
			continue
		}
		f := d.Forward(d.Pick(0), nil)
		if f.Status != 0 {
			fmt.Println(f.Status, f.Err)
			continue
		}
		fmt.Println("send", f.URL, "to", f.Backend.Upstream)
		location, _ := f.Inverse().Location("http://catalog:8080/login")
		fmt.Println("its login page is", location)
	}
	// Output:
	// send http://shop.example/items to catalog:8080
	// its login page is https://shop.example/api/login
	// 400 rewrite: path has a dot-segment
}

func ExampleJoin() {
	api, _ := site.New([]ingress.Entry{{Pattern: route.Pattern{Path: "/api"}, Backends: []ingress.Backend{{Upstream: "api:80", Weight: 1}}}}, nil)
	rest, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: "web:80", Weight: 1}}}}, nil)

	var d site.Decision
	site.Join(api, rest).Decide(&d, site.Request{URL: rewrite.URL{Path: "/about"}}, nil)
	fmt.Println(d.Route.BackendNames())
	// Output: [web:80]
}

func ExampleSelect() {
	admin, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: "admin:80", Weight: 1}}}}, nil)
	s := site.Select(func(port int, host string) int {
		if port == 9000 {
			return 0
		}
		return -1
	}, admin)

	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Path: "/"}, Port: 80}, nil)
	fmt.Println(d.Status)
	// Output: 404
}

// The canary gets its share although every request follows a reload.
func ExampleSite_Continue() {
	entries := []ingress.Entry{{Backends: []ingress.Backend{{Upstream: "stable:80", Weight: 2}, {Upstream: "canary:80", Weight: 1}}}}
	var current *site.Site
	for range 3 {
		next, _ := site.New(entries, nil)
		current = next.Continue(current)

		var d site.Decision
		current.Decide(&d, site.Request{URL: rewrite.URL{Path: "/"}}, nil)
		fmt.Println(d.Forward(d.Pick(0), nil).Backend.Upstream)
	}
	// Output:
	// stable:80
	// canary:80
	// stable:80
}
