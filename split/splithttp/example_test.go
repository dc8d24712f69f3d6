package splithttp_test

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// One of the two stable servers is down. Every order is answered, and the canary keeps its tenth.
func ExampleHandler() {
	start := func(version string) (*httptest.Server, *httputil.ReverseProxy) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, version) }))
		return server, rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: server.Listener.Addr().String()})
	}
	first, stable1 := start("stable")
	second, stable2 := start("stable")
	third, canary := start("canary")
	first.Close()
	defer second.Close()
	defer third.Close()

	picker, err := split.New([]split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}, nil)
	if err != nil {
		log.Fatal(err)
	}
	handler := splithttp.Handler(picker, nil, []*httputil.ReverseProxy{stable1, stable2}, []*httputil.ReverseProxy{canary})

	answers := map[string]int{}
	for range 100 {
		w := httptest.NewRecorder()
		handler.ServeHTTP(w, httptest.NewRequest("POST", "/orders", strings.NewReader("one book")))
		answers[w.Body.String()]++
	}
	fmt.Println(answers)
	// Output:
	// map[canary:10 stable:90]
}

// A server is drained before it is stopped. It stays out although a reload makes new proxies.
func ExamplePool() {
	var servers []*httptest.Server
	for _, name := range []string{"a", "b"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, name) }))
		defer server.Close()
		servers = append(servers, server)
	}
	var pool splithttp.Pool
	load := func() {
		pool.Set(nil, nil, map[string]*httputil.ReverseProxy{
			"a": rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: servers[0].Listener.Addr().String()}),
			"b": rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: servers[1].Listener.Addr().String()}),
		})
	}
	load()
	pool.SetOut("a", true)
	load()

	w := httptest.NewRecorder()
	for range 3 {
		pool.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	}
	fmt.Println(w.Body)
	for _, s := range pool.Servers() {
		fmt.Println(s.Name, "is out:", s.IsOut, "active:", s.Active)
	}
	// Output:
	// bbb
	// a is out: true active: 0
	// b is out: false active: 0
}
