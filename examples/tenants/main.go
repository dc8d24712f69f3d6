// Tenants is a proxy for customers who upload their own redirects and rules, in CSV, YAML or JSON:
//
//	go run ./examples/tenants -backend http://localhost:9000
//	curl -T examples/tenants/site.yaml localhost:8081/acme/
//	curl -i -H 'Host: acme.localhost' localhost:8080/about
//
// A visitor's request for acme.localhost gets acme's redirects and rules, and then goes to /t/acme on the backend.
// Each upload replaces the one before, unless it has errors.
//
// The listener for uploads has no login, and the files are not stored. In your own service, take the
// tenant from the customer's session, save each file that loads, and load those again at the start.
package main

import (
	"flag"
	"log"
	"net/http"
	"net/url"
	"time"
)

func main() {
	backend := flag.String("backend", "http://localhost:9000", "the `URL` of the backend, which has a folder /t/NAME for each tenant")
	domain := flag.String("domain", "localhost", "the `domain` below which each tenant has its host")
	visitors := flag.String("listen", "localhost:8080", "the `address` for visitors")
	uploads := flag.String("uploads", "localhost:8081", "the `address` for uploads")
	flag.Parse()
	target, err := url.Parse(*backend)
	if err != nil {
		log.Fatal(err)
	}
	s := &service{backend: target, domain: *domain}
	mux := http.NewServeMux()
	mux.HandleFunc("PUT /{tenant}/{file}", s.upload)
	go listen(&http.Server{Addr: *uploads, Handler: mux, ReadTimeout: time.Minute})
	listen(&http.Server{Addr: *visitors, Handler: s, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute})
}

func listen(server *http.Server) {
	log.Print("listening on ", server.Addr)
	log.Fatal(server.ListenAndServe())
}
