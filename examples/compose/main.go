// Compose is a reverse proxy that is built from all five core packages. The proxy is in proxy.go, and
// its routes are in config.yaml, which you can edit.
//
// Without arguments, it starts three backends, sends itself some requests, and prints what happens.
// With -listen, it serves your requests instead:
//
//	go run ./examples/compose
//	go run ./examples/compose -listen localhost:8080
package main

import (
	_ "embed"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
)

//go:embed config.yaml
var configText string

func main() {
	log.SetFlags(0)
	address := flag.String("listen", "", "keep serving on this `address`, such as localhost:8080")
	flag.Parse()
	if flag.NArg() > 0 {
		log.Fatalf("unexpected arguments %q: edit examples/compose/config.yaml, or pass -listen ADDRESS", flag.Args())
	}
	err := run(os.Stdout, configText, *address)
	if err != nil {
		log.Fatal(err)
	}
}

// run serves on the address, or else gives the demonstration.
func run(out io.Writer, configText, address string) error {
	c, err := readConfig(configText)
	if err != nil {
		return fmt.Errorf("config.yaml: %w", err)
	}
	err = checkRoutes(c.Routes)
	if err != nil {
		return fmt.Errorf("config.yaml: %w", err)
	}
	for _, warning := range warningsOf(&c) {
		log.Print("config.yaml: ", warning)
	}
	stop := startBackends(c.Services)
	defer stop()
	server, err := newServer(c)
	if err != nil {
		return fmt.Errorf("config.yaml: %w", err)
	}
	if address == "" {
		return demonstrate(out, c, server.Handler)
	}
	return listenAndServe(out, server, address)
}

func listenAndServe(out io.Writer, server *http.Server, address string) error {
	listener, err := net.Listen("tcp", address)
	if err != nil {
		return fmt.Errorf("%w: give -listen a host and a free port, as in localhost:8081", err)
	}
	fmt.Fprintf(out, "The proxy is listening on %v. Press Ctrl-C to stop it. In another terminal, try:\n\n", listener.Addr())
	fmt.Fprintf(out, "  curl -i 'http://%s%s'\n", reachable(listener.Addr().(*net.TCPAddr)), sampleTarget)
	return server.Serve(listener)
}

// reachable returns the address that a client on this machine dials.
func reachable(address *net.TCPAddr) string {
	if address.IP.IsUnspecified() {
		return fmt.Sprint("localhost:", address.Port)
	}
	return address.String()
}
