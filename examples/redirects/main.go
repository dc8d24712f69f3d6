// Redirects serves a list of permanent redirects from a CSV file:
//
//	go run ./examples/redirects -file examples/redirects/redirects.csv
//
// Each row has an old and a new address, and each of those is a path or an http or https URL.
// An old address matches its exact path, and its host and query parameters if it has any. Its
// scheme and port are ignored.
package main

import (
	"flag"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

var input = &rewrite.Input{MergeSlashes: true}

func handler(table *route.Table[redirect]) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		found, _, err := routehttp.Route(table, nil, input, r)
		if err != nil {
			http.Error(w, err.Error(), routehttp.Status(err))
			return
		}
		w.Header().Set("Location", found.location)
		w.WriteHeader(http.StatusMovedPermanently)
	}
}

func main() {
	file := flag.String("file", "redirects.csv", "the `file` of redirects")
	address := flag.String("listen", "localhost:8080", "the `address` to listen on")
	flag.Parse()
	data, err := os.ReadFile(*file)
	if err != nil {
		log.Fatal(err)
	}
	table, err := build(read(data))
	if err != nil { // browsers would remember a wrong redirect
		log.Fatalf("%s has errors:\n%v", *file, err)
	}
	log.Print("listening on ", *address)
	server := http.Server{Addr: *address, Handler: handler(table), ReadHeaderTimeout: 10 * time.Second}
	log.Fatal(server.ListenAndServe())
}
