package routing

// The library and the standard library.

import (
	"net/http"
	"strings"
	"testing"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// Readdress is package route.
var Readdress = Peer{Name: "readdress", New: newTable, Most: Any(100_000)}

// tableOf returns a table whose values are the indexes of the patterns.
func tableOf(tb testing.TB, patterns []route.Pattern) *route.Table[int32] {
	routes := make([]route.Route[int32], len(patterns))
	for i, p := range patterns {
		routes[i] = route.Route[int32]{Pattern: p, Value: int32(i)}
	}
	table, err := route.NewTable(routes, nil)
	if err != nil {
		tb.Fatal(err)
	}
	return table
}

func newTable(tb testing.TB, patterns []route.Pattern, asked []Lookup) Find {
	table := tableOf(tb, patterns)
	return func(i int) int {
		index, ok := table.Lookup(asked[i].Host, asked[i].Path)
		if !ok {
			return -1
		}
		return int(index)
	}
}

// ReaddressHTTP is routehttp.NewHandler, which does the same job as the peers that are handlers.
var ReaddressHTTP = Peer{Name: "readdress-http", New: newHandler, Most: Any(100_000)}

func handlerOf(tb testing.TB, routes []route.Route[http.Handler]) http.Handler {
	h, err := routehttp.NewHandler(nil, routes...)
	if err != nil {
		tb.Fatal(err)
	}
	return h
}

func newHandler(tb testing.TB, patterns []route.Pattern, asked []Lookup) Find {
	return ServeHTTP(asked, func(handle func(int) http.HandlerFunc) http.Handler {
		routes := make([]route.Route[http.Handler], len(patterns))
		for i, p := range patterns {
			routes[i] = route.Route[http.Handler]{Pattern: p, Value: handle(i)}
		}
		return handlerOf(tb, routes)
	})
}

// ServeMux is that of net/http. It compares each new pattern that ends in a
// slash with all that it has, so that larger tables take minutes to build.
var ServeMux = Peer{Name: "ServeMux", New: newMux, Most: Any(10_000)}

func newMux(_ testing.TB, patterns []route.Pattern, asked []Lookup) Find {
	return ServeHTTP(asked, func(handle func(int) http.HandlerFunc) http.Handler {
		mux := http.NewServeMux()
		for i, p := range patterns {
			path := p.Path
			if p.Type == route.Prefix {
				path = strings.TrimSuffix(path, "/")
				if path != "" {
					mux.Handle(p.Host+path, handle(i))
				}
				path += "/"
			}
			mux.Handle(p.Host+path, handle(i))
		}
		return mux
	})
}
