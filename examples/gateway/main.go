// Command gateway is a reverse proxy configured by Ingress manifests:
//
//	go run ./examples/gateway                       # run a demo, then keep serving it
//	go run ./examples/gateway -manifest shop.yaml   # serve your own
//
// config.go builds the route table, and proxy.go takes these steps for a
// request:
//
//	rewritehttp.URL   get the URL as the client wrote it
//	Input.Clean       validate and normalize it
//	Table.Route       match a route, running the BeforeLocation rules
//	Redirect          send the route's redirect, if any
//	CORS              answer a preflight, or choose the response's CORS headers
//	AfterLocation     apply the route's rules
//	pick              choose a backend by weight
//	Forward           apply the backend's rules
//	ModifyResponse    reverse-map Location and Set-Cookie
//
// An invalid Ingress is reported and the others are served. SIGHUP reloads the
// manifest. If that cannot be parsed or has no Ingress, the old configuration
// stays.
//
// An Ingress with TLS usually redirects to https, which needs -cert and -key.
// The example reads no Secrets, does not trust X-Forwarded-Proto, and serves no
// routes other than Ingresses.
//
// It does not apply an entry's Timeouts, Retry or Affinity, or a backend's Protocol:
// all routes share one HTTP/1.1 transport, so gRPC backends do not work.
package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"syscall"
	"time"
)

func main() {
	s := parseFlags()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal kills
	reload := make(chan os.Signal, 1)
	signal.Notify(reload, syscall.SIGHUP) // exists on Windows too, where it never comes
	if err := run(ctx, s, reload, os.Stdout, os.Stderr); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

// run serves until ctx is done. Each value from reload reads the manifest again.
func run(ctx context.Context, s *settings, reload <-chan os.Signal, stdout, stderr io.Writer) error {
	demo := s.manifest == ""
	if demo {
		stop, err := startServices(&s.loader)
		if err != nil {
			return err
		}
		defer stop()
	}
	transport := newTransport()
	defer transport.CloseIdleConnections()
	g := &gateway{log: log.New(stderr, "", 0)}
	s.loader.transport, s.loader.log = transport, g.log
	if err := s.load(g); err != nil {
		return err
	}
	if s.once && !demo {
		if g.config.Load().faulty {
			return errors.New("not all of the manifest can be served")
		}
		return nil
	}

	listener, err := s.open(g.log)
	if err != nil {
		return err
	}
	server := newServer(g)
	served := make(chan error, 2)
	go func() { served <- server.Serve(listener) }()
	defer server.Close()

	if demo {
		if err := demonstrate(ctx, stdout, listener.Addr().String()); err != nil {
			return err
		}
	}
	if s.once {
		return shutDown(server)
	}
	fmt.Fprintf(stdout, "listening on http://%s\n", listener.Addr())
	if s.cert != "" || s.key != "" || s.listenTLS != "" {
		secure, err := s.openTLS()
		if err != nil {
			return err
		}
		go func() { served <- server.Serve(secure) }()
		fmt.Fprintf(stdout, "listening on https://%s\n", secure.Addr())
	}
	for {
		select {
		case <-reload:
			if err := s.load(g); err != nil {
				g.log.Printf("%v\nnot reloaded: the old configuration stays", err)
			} else {
				g.log.Print("reloaded")
			}
		case err := <-served:
			return err
		case <-ctx.Done():
			return shutDown(server)
		}
	}
}

// newServer returns the server of g. A client that says nothing for too long is
// hung up on, before its first request or between two; bodies may take their time.
func newServer(g *gateway) *http.Server {
	return &http.Server{Handler: g, ReadHeaderTimeout: time.Minute, IdleTimeout: 2 * time.Minute, ErrorLog: g.log}
}

// open returns what to serve on: where the user said, or the usual port. The
// demonstration alone, and one that finds the usual port taken, need any port.
func (s *settings) open(log *log.Logger) (net.Listener, error) {
	const usual, free = "127.0.0.1:8080", "127.0.0.1:0"
	if s.once {
		return net.Listen("tcp", free)
	}
	listener, err := net.Listen("tcp", cmp.Or(s.listen, usual))
	if err != nil && s.listen == "" {
		log.Printf("%v: using a free port instead; set one with -listen", err)
		return net.Listen("tcp", free)
	}
	return listener, err
}

// openTLS returns the listener for https.
func (s *settings) openTLS() (net.Listener, error) {
	cert, err := tls.LoadX509KeyPair(s.cert, s.key)
	if err != nil {
		return nil, fmt.Errorf("https needs the PEM files -cert and -key: %w", err)
	}
	return tls.Listen("tcp", cmp.Or(s.listenTLS, "127.0.0.1:8443"), &tls.Config{Certificates: []tls.Certificate{cert}})
}

// load compiles the manifest, prints what is wrong with it and swaps the
// configuration of g, or changes nothing if there is nothing to serve.
func (s *settings) load(g *gateway) error {
	file, manifest := "demo.yaml", demoManifest
	if s.manifest != "" {
		var err error
		if manifest, err = os.ReadFile(s.manifest); err != nil {
			return err
		}
		file = s.manifest
	}
	c, err := s.loader.load(file, manifest)
	if err != nil {
		return err
	}
	for _, p := range c.problems {
		g.log.Print(p)
	}
	if err := c.carryOver(g.config.Load()); err != nil {
		return err
	}
	g.config.Store(c)
	return nil
}

// shutDown lets running requests end, but not for ever.
func shutDown(server *http.Server) error {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	return server.Shutdown(ctx)
}
