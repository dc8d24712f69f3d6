// Command gateway is a reverse proxy configured by Kubernetes manifests, or by a file of entries:
//
//	go run ./examples/gateway                       # run a demo, then keep serving it
//	go run ./examples/gateway -manifest shop.yaml   # serve your own
//
// It serves Ingresses of every dialect, HTTPRoutes and HTTPProxies, which package dialects
// compiles, or entries such as those in entries.yaml, which package site compiles. Package
// sitehttp does the proxying; this program adds flags, listeners, logs and signals.
//
// An invalid object or entry is reported and the others are served. SIGHUP reloads the file,
// the certificates and the htpasswd files. The old routes stay if no Ingress, HTTPRoute or
// HTTPProxy can be read from a manifest, if a file of entries has an error, if a guard may be lost, or if the reload
// panics. SIGTERM gives requests and WebSockets ten seconds to finish.
//
// An Ingress with TLS usually redirects to https, which needs -cert and -key, or
// -trusted-proxy behind a load balancer that terminates TLS. For a Gateway, http
// counts as port 80 and https as 443. Repeat -cert and -key for several hosts: a client gets
// the certificate for the name that it asks for, or else the last.
//
// A path with an allow list or a login answers 500 unless you pass -enforce, which
// also applies rate limits. The Secrets of basic authentication go in the manifest,
// and -htpasswd supplies the users of entries.
package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"syscall"
	"time"

	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func main() {
	s := parseFlags()
	// The live heap is so small that the collector would run every few hundred requests.
	// These bytes are never touched, and allow as much more garbage between two runs.
	defer runtime.KeepAlive(make([]byte, 16<<20))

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
	logger := log.New(stderr, "", 0)
	c, err := s.load(logger)
	if err != nil {
		return err
	}
	certs, err := s.certificates(logger)
	if err != nil {
		return err
	}
	if s.once && !demo {
		if c.faulty {
			return errors.New("not all of the manifest can be served")
		}
		if certs != nil && certs.faulty {
			return errors.New("not all of the certificates can be served")
		}
		return nil
	}

	listener, err := s.open(logger)
	if err != nil {
		return err
	}
	handler := sitehttp.New(c.site, s.options(logger, stdout))
	server := sitehttp.NewServer(handler)
	server.ErrorLog = logger
	served := make(chan error, 2)
	go func() { served <- server.Serve(handler.Listener(listener)) }()
	defer server.Close()

	if demo {
		if err := demonstrate(ctx, stdout, listener.Addr().String()); err != nil {
			return err
		}
	}
	if s.once {
		return server.Shutdown(ctx)
	}
	fmt.Fprintf(stdout, "listening on http://%s\n", listener.Addr())
	if certs != nil {
		secure, err := net.Listen("tcp", cmp.Or(s.listenTLS, "127.0.0.1:8443"))
		if err != nil {
			return err
		}
		go func() { served <- server.Serve(tls.NewListener(handler.Listener(secure), certs.tlsConfig())) }()
		fmt.Fprintf(stdout, "listening on https://%s\n", secure.Addr())
	}
	for {
		select {
		case <-reload:
			s.reload(handler, certs, logger)
		case err := <-served:
			return err
		case <-ctx.Done():
			return drain(handler, server)
		}
	}
}

// options returns the options of the Handler.
func (s *settings) options(logger *log.Logger, stdout io.Writer) *sitehttp.Options {
	access := slog.New(slog.NewJSONHandler(stdout, nil))
	return &sitehttp.Options{
		Endpoints:      s.loader.endpoints,
		TrustedProxies: s.trusted,
		ClientTimeout:  s.clientTimeout,
		MaxConns:       int(s.maxConns),
		MaxRequests:    int(s.maxRequests),
		Buffers:        s.buffers,
		Forwarded:      s.forwarded,
		Balance:        &s.balance,
		Verbatim:       s.verbatim,
		Done: func(r *http.Request, rec sitehttp.Record) {
			logFailure(logger, r, rec)
			if s.accessLog {
				logAccess(access, r, rec)
			}
		},
	}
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

// reload reads the files again. What cannot be used leaves its predecessor in place.
func (s *settings) reload(handler *sitehttp.Handler, certs *certificates, logger *log.Logger) {
	defer func() {
		if cause := recover(); cause != nil { // a bug that one object triggers must not end all the others
			logger.Printf("panic: %v\n%snot reloaded: the old configuration stays", cause, debug.Stack())
		}
	}()
	err := certs.read(logger)
	if err != nil {
		logger.Printf("%v\nthe old certificate stays", err)
	}
	c, err := s.load(logger)
	switch {
	case err != nil:
		logger.Printf("%v\nnot reloaded: the old configuration stays", err)
	case c.unfit:
		logger.Print("not reloaded: the old configuration stays")
	default:
		handler.Swap(c.site)
		logger.Print("reloaded")
	}
}

// load compiles the manifest and prints its problems.
func (s *settings) load(logger *log.Logger) (c *config, err error) {
	manifest := demoManifest
	if s.manifest != "" {
		if manifest, err = readFile(s.manifest); err != nil {
			return nil, err
		}
	}
	if c, err = s.loader.load(cmp.Or(s.manifest, "demo.yaml"), manifest); err != nil {
		return nil, err
	}
	for _, p := range c.problems {
		logger.Print(p)
	}
	return c, nil
}

// drain gives requests in progress time to finish.
func drain(handler *sitehttp.Handler, server *http.Server) error {
	const grace = 10 * time.Second
	ctx, cancel := context.WithTimeout(context.Background(), grace)
	defer cancel()
	if err := handler.Drain(ctx, server); err != nil {
		return fmt.Errorf("closed the connections that were still active after %v: %w", grace, err)
	}
	return nil
}
