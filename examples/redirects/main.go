// Redirects serves a list of permanent redirects from a CSV file:
//
//	go run ./examples/redirects -file examples/redirects/redirects.csv
//
// Each row has an old and a new address, and each of those is a path or an http or https URL.
// An old address matches its exact path, and its host and query parameters if it has any. Its
// scheme and port are ignored.
package main

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

// A redirect is the value of a route.
type redirect struct {
	line     int
	from, to *url.URL
}

func handler(table *route.Table[redirect]) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		found, _, err := routehttp.Route(table, nil, nil, r)
		if err != nil {
			http.Error(w, err.Error(), routehttp.Status(err))
			return
		}
		w.Header().Set("Location", found.to.String())
		w.WriteHeader(http.StatusMovedPermanently)
	}
}

// load reports every faulty row at once, because browsers remember a wrong redirect.
func load(data []byte) (*route.Table[redirect], error) {
	reader := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(data, []byte("\uFEFF")))) // spreadsheets write that mark
	reader.FieldsPerRecord = 2
	var routes []route.Route[redirect]
	var faults []error
	for first := true; ; first = false {
		row, err := reader.Read()
		if err == io.EOF {
			break
		} else if err != nil {
			return nil, errors.Join(append(faults, err)...)
		}
		if first && !strings.Contains(row[0]+row[1], "/") {
			continue // the names of the columns
		}
		line, _ := reader.FieldPos(0)
		if r, err := newRoute(line, row[0], row[1]); err != nil {
			faults = append(faults, fmt.Errorf("line %d: %w", line, err))
		} else {
			routes = append(routes, r)
		}
	}

	table, err := route.NewTable(routes, &route.Options{TryNextHost: true}) // a row without a host is for all hosts
	invalid, _ := errors.AsType[route.RouteErrors](err)
	for _, e := range invalid {
		faults = append(faults, fmt.Errorf("line %d: %w", routes[e.Index].Value.line, e.Err))
	}
	for _, c := range table.Conflicts() {
		if winner, loser := routes[c.Winner].Value, routes[c.Loser].Value; winner.to.String() != loser.to.String() {
			faults = append(faults, fmt.Errorf("line %d: line %d redirects the same address elsewhere: remove one", loser.line, winner.line))
		}
	}
	for _, r := range routes {
		if loops(table, r.Value) {
			faults = append(faults, fmt.Errorf("line %d: the redirects from here do not end within %d steps: name the final address", r.Value.line, maxSteps))
		}
	}
	return table, errors.Join(faults...)
}

func newRoute(line int, from, to string) (r route.Route[redirect], err error) {
	r.Value.line = line
	if r.Value.from, err = parse(from); err != nil {
		return r, err
	}
	if r.Value.to, err = parse(to); err != nil {
		return r, err
	}
	r.Pattern = route.Pattern{Host: r.Value.from.Hostname(), Path: r.Value.from.EscapedPath(), Type: route.Exact}
	query, err := url.ParseQuery(r.Value.from.RawQuery)
	for name := range query {
		r.When.Query = append(r.When.Query, route.Condition{Name: name, Value: query.Get(name)})
	}
	return r, err
}

func parse(address string) (*url.URL, error) {
	u, err := url.Parse(strings.ReplaceAll(strings.TrimSpace(address), " ", "%20"))
	if err != nil {
		return nil, err
	}
	isPath := u.Scheme == "" && u.Host == "" && strings.HasPrefix(u.Path, "/")
	isURL := (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	if !isPath && !isURL {
		return nil, fmt.Errorf("%q is not an address: begin it with /, http:// or https://", address)
	}
	return u, nil
}

// maxSteps is the number of redirects that browsers follow.
const maxSteps = 20

// loops follows the redirects from r, as far as they are known to come back to this service.
func loops(table *route.Table[redirect], r redirect) bool {
	at := r.from
	for range maxSteps {
		left := r.to.Host != "" && !strings.EqualFold(r.to.Host, at.Host)
		at = at.ResolveReference(r.to)
		next, ok := table.Match(&rewrite.URL{Host: at.Host, Path: cmp.Or(at.EscapedPath(), "/"), RawQuery: at.RawQuery}, nil)
		if !ok || left && next.from.Host == "" { // another host is ours only if a row names it
			return false
		}
		r = next
	}
	return true
}

func main() {
	file := flag.String("file", "redirects.csv", "the `file` of redirects")
	address := flag.String("listen", "localhost:8080", "the `address` to listen on")
	flag.Parse()
	data, err := os.ReadFile(*file)
	if err != nil {
		log.Fatal(err)
	}
	table, err := load(data)
	if err != nil {
		log.Fatalf("%s has errors:\n%v", *file, err)
	}
	log.Print("listening on ", *address)
	server := http.Server{Addr: *address, Handler: handler(table), ReadHeaderTimeout: 10 * time.Second}
	log.Fatal(server.ListenAndServe())
}
