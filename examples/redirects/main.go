// Redirects serves a list of redirects from a CSV file:
//
//	go run ./examples/redirects -file examples/redirects/redirects.csv
//
// Each row has an old and a new address, and each of those is a path or an http or https URL.
// An old address matches its exact path, and its host and query parameters if it has any. Its
// scheme and port are ignored, and a ":", "*" or "{slug}" in it is literal text.
//
// Commas, semicolons or tabs separate the cells. The old address comes first, unless the names of both
// columns say otherwise, as in "to,from" or "New URL;URL". One such name is enough if all old addresses
// are then paths, and all new ones full URLs. A column "status" may say 301, which is the default, 302,
// 307, 308, or 410 for a page that is gone and has no new address.
//
// Titles above the header, empty rows and further columns are skipped. So are comments, which begin
// with "#" and are counted in the log. A redirect whose "#" is in a further column, as in
// "#N/A,/old,/new", is no comment.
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
		w.Header().Set("Location", found.location)
		w.WriteHeader(found.status)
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
	server := http.Server{Addr: *address, Handler: handler(table), ReadHeaderTimeout: 10 * time.Second}
	log.Fatal(server.ListenAndServe())
}
