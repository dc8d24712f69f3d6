package readdress_test

import (
	"fmt"
	"log"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

// A service is the value of a route: how to rewrite a request and where to send it.
type service struct {
	program  *rewrite.Program
	backends []split.Backend
	picker   *split.Picker
}

func (s *service) rules() *rewrite.Program { return s.program }

// newTable compiles the routes for a proxy that runs in the given namespace.
func newTable(namespace string, annotations map[string]string) *route.Table[*service] {
	plan := must(annotation.Parse(annotations, nil))
	resolver := must(visibility.Compile(visibility.NamespaceOnly()))
	mesh := must(visibility.NewIndex(resolver, nil, []visibility.Entry{
		{Namespace: "shop", Name: "api", Hosts: []string{"v1.internal", "v2.internal"}},
	}, nil))

	backends := []split.Backend{{Name: "v1.internal", Weight: 2}, {Name: "v2.internal", Weight: 1}}
	for i, b := range backends {
		_, found := mesh.LookupHost(b.Name, namespace)
		backends[i].Invalid = !found // a hidden service is treated like a missing one
	}
	return must(route.NewTable([]route.Route[*service]{{
		Pattern: route.Pattern{Host: "shop.example", Path: "/api"},
		Value:   &service{must(plan.Compile()), backends, must(split.New(backends, nil))},
	}}, nil))
}

// decide rewrites u and returns its backend. It runs all three hooks, since an annotation can name
// any of them. Requests can share the table.
func decide(table *route.Table[*service], u *rewrite.URL) (backend string, err error) {
	err = new(rewrite.Input).Clean(u, nil)
	if err != nil {
		return "", err // answer 400
	}
	s, _, err := table.Route(u, nil, (*service).rules, nil) // runs BeforeLocation
	if err != nil {
		return "", err // answer 404 for route.ErrNoRoute, and otherwise 400
	}
	_, err = s.program.Apply(rewrite.AfterLocation, u, nil)
	if err != nil {
		return "", err // answer 400
	}
	i, err := s.picker.Pick()
	if err != nil {
		return "", err // answer 500
	}
	_, err = s.program.Apply(rewrite.Forward, u, nil)
	if err != nil {
		return "", err // answer 400
	}
	return s.backends[i].Name, nil
}

// This program uses all five packages to decide where requests go, without net/http.
// examples/compose puts them into a real proxy.
func Example() {
	table := newTable("shop", map[string]string{
		annotation.DefaultPrefix + "path-prefix-trim": `[{"params": "/api"}]`,
		annotation.DefaultPrefix + "query-delete":     `[{"params": ["token"]}]`,
	})
	for _, path := range []string{"/api/cart", "/api/a%2Fb", "/api", "/apix", "/api/../admin"} {
		u := rewrite.URL{Scheme: "http", Host: "shop.example", Path: path, RawQuery: "token=x&page=2"}
		backend, err := decide(table, &u)
		if err != nil {
			fmt.Println(path, "fails:", err)
		} else {
			fmt.Println(path, "goes to", backend, "as", u)
		}
	}
	// Output:
	// /api/cart goes to v1.internal as http://shop.example/cart?page=2
	// /api/a%2Fb goes to v2.internal as http://shop.example/a%2Fb?page=2
	// /api goes to v1.internal as http://shop.example/?page=2
	// /apix fails: route: no route matches
	// /api/../admin fails: rewrite: path has a dot-segment
}

// must exits on a configuration error. A proxy that reloads would keep its old table.
func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
