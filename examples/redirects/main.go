// Redirects serves a list of redirects from a CSV file:
//
//	go run ./examples/redirects -file examples/redirects/redirects.csv
//
// Each row has an old and a new address, and may have a status. README.md describes the format.
package main

import (
	"flag"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/readdress/readdress/examples/redirects/internal/sheet"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

var input = &rewrite.Input{MergeSlashes: true}

func handler(table *route.Table[redirect]) http.HandlerFunc {
	tests := testsOf(table)
	return func(w http.ResponseWriter, r *http.Request) {
		found, _, err := routehttp.Route(table, nil, input, r)
		if err != nil {
			http.Error(w, err.Error(), routehttp.Status(err))
			return
		}
		if found.status == http.StatusGone {
			http.Error(w, "this page has been removed", found.status)
			return
		}
		w.Header().Set("Location", found.locationFor(r, tests))
		w.WriteHeader(found.statusFor(r.Method))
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
	list, faults := sheet.Read(data)
	table, err := build(newRoutes(list, faults))
	if err != nil { // browsers would remember a wrong redirect
		log.Fatalf("%s has errors:\n%v", *file, err)
	}
	log.Printf("listening on %s to redirect from %s to %s", *address, list.From, list.To)
	server := http.Server{Addr: *address, Handler: handler(table), ReadTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	log.Fatal(server.ListenAndServe())
}
