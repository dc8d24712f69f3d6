package splithttp_test

import (
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"time"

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

// A server that is taken out stays out, although a reload makes new proxies.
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

// serverCalled starts a server that answers with its name, and with healthStatus to /healthz.
func serverCalled(name string, healthStatus int) (*httptest.Server, *httputil.ReverseProxy) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/healthz" {
			w.WriteHeader(healthStatus)
		}
		io.WriteString(w, name)
	}))
	return server, rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: server.Listener.Addr().String()})
}

// answersTo sends eight requests for a target, and counts who has answered.
func answersTo(h http.Handler, target string) map[string]int {
	answers := map[string]int{}
	for range 8 {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", target, nil))
		answers[w.Body.String()]++
	}
	return answers
}

// The large server gets three requests of four, a session stays on one server, and the standby waits for an outage.
func ExamplePool_SetServers() {
	first, large := serverCalled("large", http.StatusOK)
	second, small := serverCalled("small", http.StatusOK)
	third, spare := serverCalled("spare", http.StatusOK)
	defer third.Close()

	pool := &splithttp.Pool{SessionOf: func(r *http.Request) string { return r.URL.Query().Get("session") }}
	pool.SetServers(nil, nil, map[string]splithttp.Server{
		"large": {Proxy: large, Weight: 3},
		"small": {Proxy: small},
		"spare": {Proxy: spare, IsStandby: true},
	})
	fmt.Println(answersTo(pool, "/"))
	fmt.Println(answersTo(pool, "/?session=ann"))
	first.Close()
	second.Close()
	fmt.Println(answersTo(pool, "/"))
	// Output:
	// map[large:6 small:2]
	// map[large:8]
	// map[spare:8]
}

// Server b fails its check, and gets no requests although its pages work.
func ExamplePool_Check() {
	first, a := serverCalled("a", http.StatusOK)
	second, b := serverCalled("b", http.StatusServiceUnavailable)
	defer first.Close()
	defer second.Close()
	var pool splithttp.Pool
	pool.Set(nil, nil, map[string]*httputil.ReverseProxy{"a": a, "b": b})

	err := pool.Check("/healthz", 10*time.Second) // a program repeats this every few seconds
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(answersTo(&pool, "/"))
	for _, s := range pool.Servers() {
		fmt.Println(s.Name, "has a fault:", s.Err != nil)
	}
	// Output:
	// map[a:8]
	// a has a fault: false
	// b has a fault: true
}

// Server a finishes its requests before it is restarted, and is put back afterwards.
func ExamplePool_Drain() {
	first, a := serverCalled("a", http.StatusOK)
	second, b := serverCalled("b", http.StatusOK)
	defer first.Close()
	defer second.Close()
	var pool splithttp.Pool
	pool.Set(nil, nil, map[string]*httputil.ReverseProxy{"a": a, "b": b})

	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	err := pool.Drain(ctx, "a")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(answersTo(&pool, "/"))
	pool.SetOut("a", false)
	fmt.Println(answersTo(&pool, "/"))
	// Output:
	// map[b:8]
	// map[a:4 b:4]
}
