package rewritehttp_test

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"sync/atomic"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// echo is a backend that answers with what it was asked for.
var echo = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
	fmt.Fprintf(w, "%s %s%s\n", r.Method, r.Host, r.RequestURI)
})

// start runs a server for h, as long as the tests run, and returns its URL.
func start(h http.Handler) *url.URL {
	u, err := url.Parse(httptest.NewServer(h).URL)
	if err != nil {
		panic(err)
	}
	return u
}

// get prints what the handler answers to a GET.
func get(h http.Handler, target string) {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
	fmt.Print(w.Code, " ", w.Body)
}

// A reverse proxy with fixed rules.
func Example() {
	backend := start(echo)

	program, err := rewrite.Compile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/api")},
		{Action: rewrite.SetQuery("via", "gateway")},
	}, nil)
	if err != nil {
		log.Fatal(err) // every fault of every rule
	}
	handler := rewritehttp.Handler(program, nil, rewritehttp.NewProxy(backend)) // backend is a *url.URL

	get(handler, "/api/a%2Fb?x=1;y=2")
	get(handler, "/apix")
	get(handler, "/api/../admin")
	// Output:
	// 200 GET example.com/a%2Fb?x=1;y=2&via=gateway
	// 200 GET example.com/apix?via=gateway
	// 400 rewrite: path has a dot-segment
}

func ExampleWith() {
	r := httptest.NewRequest("GET", "/a", nil)
	w := rewritehttp.With(r, rewrite.URL{Host: "b.internal", Path: "/x%2Fy", RawQuery: "q"})
	fmt.Println(r.Host, r.URL)
	fmt.Println(w.Host, w.URL, w.URL.Path)
	// Output:
	// example.com /a
	// b.internal /x%2Fy?q /x/y
}

// Apply needs a clean URL. Rewrite takes these steps in one call, and Handler also maps the response back.
func ExampleApply() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.TrimPathPrefix("/api")},
		{Action: rewrite.SetQuery("version", "2")},
	}, nil)
	for _, target := range []string{"/api/users?version=1", "/api/../admin"} {
		r := httptest.NewRequest("GET", target, nil)
		u, err := rewritehttp.URL(r)
		if err == nil {
			err = new(rewrite.Input).Clean(&u, nil)
		}
		if err != nil {
			fmt.Println(err) // a server would answer 400
			continue
		}
		r = rewritehttp.With(r, u) // a copy with the clean URL, which is ours to change
		result, err := rewritehttp.Apply(program, rewrite.AfterLocation, r)
		fmt.Println(r.URL, result.Changed(), err)
	}
	// Output:
	// /users?version=2 path|query <nil>
	// rewrite: path has a dot-segment
}

func ExampleMiddleware() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Action: rewrite.StripPathSegments(1)},
	}, nil)
	in := &rewrite.Input{MergeSlashes: true, Strict: true}
	handler := rewritehttp.Middleware(program, rewrite.AfterLocation, in, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, r.URL)
	}))
	get(handler, "/v1//users")
	get(handler, "/v1/a%2Fb")
	// Output:
	// 200 /users
	// 400 rewrite: path is malformed
}

// A reload stores a handler for the new rules, so that each request meets the
// rules of one configuration.
func ExampleHandler_reload() {
	var current atomic.Pointer[http.Handler]
	load := func(rules ...rewrite.Rule) {
		program, err := rewrite.Compile(rules, nil)
		if err != nil {
			fmt.Println(err) // what was there before stays
			return
		}
		h := rewritehttp.Handler(program, nil, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintln(w, r.Host, r.URL.RequestURI())
		}))
		current.Store(&h)
	}
	server := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		(*current.Load()).ServeHTTP(w, r)
	})

	load(rewrite.Rule{Action: rewrite.TrimPathPrefix("/v1")})
	get(server, "http://old.example/v1/users")
	load(rewrite.Rule{Action: rewrite.TrimPathPrefix("/v1/..")})
	get(server, "http://old.example/v1/users")
	load(
		rewrite.Rule{Hook: rewrite.BeforeLocation, Action: rewrite.SetHost("new.example")},
		rewrite.Rule{Action: rewrite.ReplacePathPrefix("/v1", "/v2")},
	)
	get(server, "http://old.example/v1/users")
	// Output:
	// 200 old.example /users
	// rewrite: rule 0: TrimPathPrefix: prefix[0]: "/v1/.." has the dot-segment ".." at offset 4: write the resolved path
	// 200 old.example /users
	// 200 new.example /v2/users
}

// The rules of an instance run when it is known, and again for the next one.
func ExampleTransport() {
	instance := start(echo)
	programs := map[string]*rewrite.Program{
		instance.Host: rewrite.MustCompile([]rewrite.Rule{
			{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/blue")},
			{Hook: rewrite.Forward, Action: rewrite.SetHost("blue.internal")},
		}, nil),
	}
	proxy := rewritehttp.NewProxy(instance)
	proxy.Transport = rewritehttp.Transport(func(r *http.Request) *rewrite.Program {
		return programs[r.URL.Host]
	}, proxy.Transport)
	get(proxy, "/users")
	// Output:
	// 200 GET blue.internal/blue/users
}

// In a client: the connection goes where the URL says.
func ExampleTransport_client() {
	program := rewrite.MustCompile([]rewrite.Rule{
		{Hook: rewrite.Forward, Action: rewrite.SetHost("canary.internal")},
	}, nil)
	client := &http.Client{Transport: rewritehttp.Transport(func(*http.Request) *rewrite.Program {
		return program
	}, nil)}
	res, err := client.Get(start(echo).JoinPath("users").String())
	if err != nil {
		fmt.Println(err)
		return
	}
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	fmt.Println(string(body), err)
	// Output:
	// GET canary.internal/users
	//  <nil>
}

func ExampleOf() {
	r := httptest.NewRequest("PUT", "/", nil)
	r.Header.Set("X-Tenant", "7")
	q := rewritehttp.Of(r)
	tenant, ok := q.Header("x-tenant")
	fmt.Println(q.Method(), tenant, ok)
	// Output:
	// PUT 7 true
}
