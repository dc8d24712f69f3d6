package routing

// Whole handlers: from ServeHTTP to a route's handler that has read its parameters.

import (
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// A HandlerPeer is a router that is an http.Handler.
type HandlerPeer struct {
	Name string
	// Prepare makes the handlers of the operations, which fill in got. build makes a router of them.
	Prepare func(tb testing.TB, operations []Operation, got *Served) (build func() http.Handler)
	// Shapes has the names of the APIs that the router can hold, or nil for all.
	Shapes []string
}

// Served is the template of a request, and the total length of the values of its parameters.
type Served struct {
	Template string
	Size     int
}

// Readers returns a handler for each operation, which reads all of its parameters with value.
func Readers(operations []Operation, got *Served, value func(r *http.Request, name string) string) []http.HandlerFunc {
	handlers := make([]http.HandlerFunc, len(operations))
	for i, o := range operations {
		names := parameter.FindAllStringSubmatch(o.Path, -1)
		handlers[i] = func(_ http.ResponseWriter, r *http.Request) {
			got.Template = o.Path
			for _, name := range names {
				got.Size += len(value(r, name[1]))
			}
		}
	}
	return handlers
}

// resourceNumber matches where the number in a result of serviceName begins.
var resourceNumber = regexp.MustCompile(`s-(\d)`)

var requestKinds = []string{"parameters", "japanese", "fixed", "miss"}

// requestsOfKind selects or changes requests. A miss asks for a resource that does not exist, and gets 404.
func requestsOfKind(kind string, all []apiLookup) (asked []apiLookup) {
	for _, l := range all {
		switch {
		case kind == "miss":
			asked = append(asked, apiLookup{Operation: Operation{l.Method, resourceNumber.ReplaceAllString(l.Path, "s-x$1")}})
		case kind == "japanese" && l.size > 0:
			l.Path, l.size = strings.Replace(l.Path, "/id-", "/"+measure.Japanese+"id-", 1), l.size+len(measure.Japanese)
			asked = append(asked, l)
		case kind == "fixed" && l.size == 0, kind == "parameters" && l.size > 0:
			asked = append(asked, l)
		}
	}
	return asked
}

func (p HandlerPeer) eachAPI(f func(name string, operations []Operation, asked []apiLookup)) {
	for i, shape := range apiShapes {
		if p.Shapes == nil || slices.Contains(p.Shapes, shape.name) {
			operations, asked := generatedAPI(i)
			f(shape.name, operations, asked)
		}
	}
}

// loop returns a loop over the requests, which checks what is served.
func (p HandlerPeer) loop(tb testing.TB, operations []Operation, asked []apiLookup) measure.Loop {
	got := new(Served)
	h := p.Prepare(tb, operations, got)()
	w, blank, r := NewDiscard(), Request(), new(http.Request)
	targets := make([]string, len(asked))
	for i, l := range asked {
		targets[i] = (&url.URL{Path: l.Path}).EscapedPath()
	}
	return func(n int) {
		for i := range n {
			at := i % len(asked)
			l := &asked[at]
			*r, *got = *blank, Served{} // a request that is used again would keep its map of path values
			*r.URL = url.URL{Path: l.Path}
			r.Method, r.Host, r.RequestURI = l.Method, "api.example.com", targets[at]
			h.ServeHTTP(w, r)
			clear(w.header)
			if *got != (Served{l.template, l.size}) {
				tb.Fatalf("%s serves %+v for %+v", p.Name, got, l)
			}
		}
	}
}

// CheckServe tests that a router serves the right operations and parameters.
func CheckServe(t *testing.T, p HandlerPeer) {
	p.eachAPI(func(_ string, operations []Operation, all []apiLookup) {
		for _, kind := range requestKinds {
			asked := requestsOfKind(kind, all)
			p.loop(t, operations, asked)(len(asked))
		}
	})
}

// BenchServe measures random requests of each kind.
func BenchServe(b *testing.B, p HandlerPeer) {
	for _, kind := range requestKinds {
		p.eachAPI(func(shape string, operations []Operation, all []apiLookup) {
			if asked := requestsOfKind(kind, all); len(asked) > 0 {
				measure.Run(b, measure.Name("request", kind, "shape", shape, "by", p.Name),
					func(tb testing.TB) measure.Loop { return p.loop(tb, operations, asked) })
			}
		})
	}
}

// BenchBuildHandler measures the making of routers.
func BenchBuildHandler(b *testing.B, p HandlerPeer) {
	p.eachAPI(func(shape string, operations []Operation, _ []apiLookup) {
		measure.Run(b, measure.Name("shape", shape, "by", p.Name), func(tb testing.TB) measure.Loop {
			build := p.Prepare(tb, operations, new(Served))
			return func(n int) {
				for range n {
					build()
				}
			}
		})
	})
}

// ReaddressHandler is routehttp.NewHandler.
var ReaddressHandler = HandlerPeer{Name: "readdress-http", Prepare: prepareHandler}

func prepareHandler(tb testing.TB, operations []Operation, got *Served) func() http.Handler {
	handlers := Readers(operations, got, (*http.Request).PathValue)
	return func() http.Handler {
		routes := make([]route.Route[http.Handler], len(operations))
		for i, o := range operations {
			routes[i] = routehttp.On(o.Method+" "+o.Path, handlers[i])
		}
		return handlerOf(tb, routes)
	}
}

// ServeMuxHandler is the ServeMux of net/http, which cannot have text beside a parameter.
var ServeMuxHandler = HandlerPeer{Name: "ServeMux", Shapes: []string{"flat", "groups"},
	Prepare: func(_ testing.TB, operations []Operation, got *Served) func() http.Handler {
		handlers := Readers(operations, got, (*http.Request).PathValue)
		return func() http.Handler {
			mux := http.NewServeMux()
			for i, o := range operations {
				mux.Handle(o.Method+" "+o.Path, handlers[i])
			}
			return mux
		}
	},
}
