// Backend is an upstream for trying a proxy. It answers with its address and the
// URL that it got, and /login sets a cookie and redirects. It listens on each
// address that it is given.
//
//	go run ./examples/proxy/backend 127.0.0.1:9001
package main

import (
	"fmt"
	"log"
	"net/http"
	"os"
)

func serve(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "text/plain")
	if r.URL.Path == "/login" {
		http.SetCookie(w, &http.Cookie{Name: "session", Value: "1", Path: "/"})
		http.Redirect(w, r, "/home", http.StatusFound)
	}
	fmt.Fprintf(w, "%v got %s%s\n", r.Context().Value(http.LocalAddrContextKey), r.Host, r.RequestURI)
}

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: backend HOST:PORT...")
	}
	failed := make(chan error)
	for _, address := range os.Args[1:] {
		go func() { failed <- http.ListenAndServe(address, http.HandlerFunc(serve)) }()
	}
	log.Fatal(<-failed)
}
