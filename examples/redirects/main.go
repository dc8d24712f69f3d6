// Redirects serves a list of redirects from a CSV file:
//
//	go run ./examples/redirects -file examples/redirects/redirects.csv
//
// Each row has an old and a new address, and may have a status. Package redirectcsv describes the format.
package main

import (
	"flag"
	"fmt"
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/readdress/readdress/rewrite/redirect/redirectcsv"
)

func main() {
	file := flag.String("file", "redirects.csv", "the `file` of redirects")
	address := flag.String("listen", "localhost:8080", "the `address` to listen on")
	flag.Parse()
	list, err := load(*file)
	if err != nil { // browsers would remember a wrong redirect
		log.Fatal(err)
	}
	log.Printf("listening on %s to redirect from %s to %s", *address, list.From, list.To)
	server := http.Server{Addr: *address, Handler: list.Handler(nil), ReadTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}
	log.Fatal(server.ListenAndServe())
}

// load reads a sheet, and logs the warnings about it.
func load(file string) (*redirectcsv.List, error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	list, err := redirectcsv.Parse(data)
	if err != nil {
		return nil, fmt.Errorf("%s has errors:\n%w", file, err)
	}
	if warnings := list.Lint(); warnings != nil {
		for line := range strings.Lines(warnings.Error()) {
			log.Print(line)
		}
	}
	return list, nil
}
