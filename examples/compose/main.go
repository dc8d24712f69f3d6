// Compose uses all five core packages to decide where a proxy sends requests. It
// needs no manifest and opens no connection:
//
//	go run ./examples/compose
package main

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

// newTable compiles the routes for a proxy that runs in the given namespace.
func newTable(namespace string) *route.Table[*service] {
	plan := must(annotation.Parse(map[string]string{
		annotation.DefaultPrefix + "path-prefix-trim": `[{"params": "/api"}]`,
		annotation.DefaultPrefix + "query-delete":     `[{"params": ["token"]}]`,
	}, nil))
	resolver := must(visibility.Compile(visibility.NamespaceOnly()))
	mesh := must(visibility.NewIndex(resolver, nil, []visibility.Entry{
		{Ref: visibility.Ref{Namespace: "shop", Name: "api"}, Hosts: []string{"v1.internal", "v2.internal"}},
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

// decide rewrites u and returns its backend. Requests can share the table.
func decide(table *route.Table[*service], u *rewrite.URL) (backend string, err error) {
	if err := new(rewrite.Input).Clean(u, nil); err != nil {
		return "", err // answer 400
	}
	s, ok := table.Lookup(u.Host, u.Path)
	if !ok {
		return "", route.ErrNoRoute // answer 404
	}
	if _, err := s.program.Apply(rewrite.AfterLocation, u, nil); err != nil {
		return "", err // answer 400
	}
	i, err := s.picker.Pick()
	if err != nil {
		return "", err // answer 500
	}
	return s.backends[i].Name, nil
}

func main() {
	table := newTable("shop")
	for _, path := range []string{"/api/cart", "/api/a%2Fb", "/api", "/apix", "/api/../admin"} {
		u := rewrite.URL{Scheme: "http", Host: "shop.example", Path: path, RawQuery: "token=x&page=2"}
		if backend, err := decide(table, &u); err != nil {
			fmt.Println(path, "fails:", err)
		} else {
			fmt.Println(path, "goes to", backend, "as", u)
		}
	}
}

// must exits on a configuration error. A proxy that reloads would keep its old table.
func must[T any](v T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return v
}
