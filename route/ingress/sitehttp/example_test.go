package sitehttp_test

import (
	"context"
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// This is a whole gateway for the Ingresses, HTTPRoutes and HTTPProxies in a folder.
func Example() {
	var set manifests.Set
	if err := set.ReadPath("manifests"); err != nil { // a file or a folder
		log.Fatal(err)
	}
	for _, p := range set.Problems {
		log.Print(p)
	}
	s, problems := dialects.Load(&set, nil, nil)
	for _, p := range problems {
		log.Printf("%v: %v", set.Locate(p.Source, p.Origin), p)
	}
	server := sitehttp.NewServer(sitehttp.New(s, nil))
	server.Addr = "localhost:8080"
	log.Fatal(server.ListenAndServe())
}

// Middleware can enforce a guard that would otherwise close its path. Once an
// annotation is declared as handled, the caller must enforce it wherever it appears.
func Example_middleware() {
	var set manifests.Set
	err := set.Read("admin.yaml", strings.NewReader(`
kind: Ingress
metadata: {name: admin, annotations: {konghq.com/plugins: office-only}}
spec: {defaultBackend: {service: {name: admin, port: {number: 80}}}}
`))
	if err != nil {
		log.Fatal(err)
	}
	s, _ := dialects.Load(&set, nil, &dialects.Options{Handled: []string{"plugins"}})
	h := sitehttp.New(s, &sitehttp.Options{
		Middleware: func(route *site.Route, next http.Handler) http.Handler {
			if route.Entry.Source.Name != "admin" {
				return next
			}
			return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if addr := sitehttp.ClientOf(r).Addr; !addr.IsPrivate() {
					sitehttp.Error(w, r, http.StatusForbidden, fmt.Errorf("%v is not in the office", addr))
					return
				}
				next.ServeHTTP(w, r)
			})
		},
		Done: func(_ *http.Request, rec sitehttp.Record) { fmt.Println("log:", rec.Err) },
	})

	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	fmt.Println(w.Code, w.Body)
	// Output:
	// log: 192.0.2.1 is not in the office
	// 403 Forbidden
}

func ExampleHandler_Swap() {
	h := sitehttp.New(nil, nil)
	for _, location := range []string{"https://blue.example/", "https://green.example/"} {
		s, _ := site.New([]ingress.Entry{{Redirect: &ingress.Redirect{Status: 302, Location: location}}}, nil)
		h.Swap(s)

		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
		fmt.Println(w.Code, w.Header().Get("Location"))
	}
	// Output:
	// 302 https://blue.example/
	// 302 https://green.example/
}

func ExampleHandler_Drain() {
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt, syscall.SIGTERM)

	h := sitehttp.New(nil, nil)
	server := sitehttp.NewServer(h)
	server.Addr = "localhost:8080"
	go func() {
		if err := server.ListenAndServe(); err != http.ErrServerClosed {
			log.Fatal(err)
		}
	}()

	<-stop
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	if err := h.Drain(ctx, server); err != nil {
		log.Printf("some requests were cut off: %v", err)
	}
}

// Behind a load balancer, accept only the headers that it is known to overwrite.
func Example_forwarded() {
	pod := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		fmt.Println("the pod's X-Forwarded-Host is", r.Header.Get("X-Forwarded-Host"))
	}))
	defer pod.Close()
	s, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: pod.Listener.Addr().String(), Weight: 1}}}}, nil)
	h := sitehttp.New(s, &sitehttp.Options{
		Forwarded: ingress.Forwarded{
			TrustedProxies: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")},
			Pass:           []string{"X-Forwarded-Proto"},
			RequestID:      true,
		},
		Done: func(_ *http.Request, rec sitehttp.Record) {
			fmt.Printf("client %v, ID of %d digits, status %d in attempt %d\n", rec.Client.Addr, len(rec.RequestID), rec.UpstreamStatus, rec.Attempts)
		},
	})
	r := httptest.NewRequest("GET", "http://shop.example/", nil) // from 192.0.2.1
	r.Header.Set("X-Forwarded-For", "203.0.113.7")
	r.Header.Set("X-Forwarded-Host", "forged.example")
	h.ServeHTTP(httptest.NewRecorder(), r)
	// Output:
	// the pod's X-Forwarded-Host is shop.example
	// client 203.0.113.7, ID of 32 digits, status 200 in attempt 1
}

// A hash keeps each tenant on one pod. Requests without one go to the least busy pod.
func Example_balance() {
	var pods []string
	for range 3 {
		pod := httptest.NewServer(http.NotFoundHandler())
		defer pod.Close()
		pods = append(pods, pod.Listener.Addr().String())
	}
	used := make(map[string]bool)
	s, _ := site.New([]ingress.Entry{{Backends: []ingress.Backend{{Upstream: "web:80", Weight: 1}}}}, nil)
	h := sitehttp.New(s, &sitehttp.Options{
		Endpoints: func(*ingress.Backend) []string { return pods },
		Balance:   &ingress.Balance{Key: "$arg_tenant", LeastRequest: true},
		Done:      func(_ *http.Request, rec sitehttp.Record) { used[rec.Endpoint] = true },
	})
	for _, target := range []string{"/?tenant=blue", "/"} {
		clear(used)
		for range 6 {
			h.ServeHTTP(httptest.NewRecorder(), httptest.NewRequest("GET", target, nil))
		}
		fmt.Println(target, "uses", len(used), "of 3")
	}
	// Output:
	// /?tenant=blue uses 1 of 3
	// / uses 3 of 3
}
