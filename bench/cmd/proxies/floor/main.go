// Command floor answers the workloads from memory, with net/http's defaults and no
// backend. It shows how much of a Go proxy's time goes to the server alone.
package main

import (
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"path"
	"strconv"
)

func main() {
	listen := flag.String("listen", "127.0.0.1:8080", "`address` for http")
	listenTLS := flag.String("listen-tls", "127.0.0.1:8443", "`address` for https")
	flag.Parse()
	files, err := os.ReadDir("v2")
	if err != nil {
		log.Fatal(err)
	}
	bodies := make(map[string][]byte)
	for _, f := range files {
		if bodies[f.Name()], err = os.ReadFile("v2/" + f.Name()); err != nil {
			log.Fatal(err)
		}
	}
	h := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		body := bodies[path.Base(r.URL.Path)]
		w.Header().Set("Content-Type", "text/plain")
		w.Header().Set("Content-Length", strconv.Itoa(len(body)))
		w.Write(body)
	})
	go func() { log.Fatal(http.ListenAndServeTLS(*listenTLS, "cert.pem", "key.pem", h)) }()
	log.Fatal(http.ListenAndServe(*listen, h))
}
