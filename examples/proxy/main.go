// Proxy is a reverse proxy with routes, rules and weighted backends from a YAML file.
// A request whose server cannot be reached goes to another one. The proxy also leaves out servers
// whose /healthz has no answer or a status of 500 or more, and logs each change.
// It reads the file again on SIGHUP. On SIGTERM, it gives open requests 30 seconds to finish.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
)

const shutdownLimit = 30 * time.Second

var (
	table     atomic.Pointer[route.Table[*service]]
	input     rewrite.Input                     // how URLs are cleaned
	transport = rewritehttp.NewProxyTransport() // has the connections to all servers
)

// serve is all that the proxy does for a request. Route cleans the URL, finds the route, and runs the hooks
// BeforeLocation and AfterLocation. The pool chooses a server, whose proxy runs the hook Forward, and
// maps Location and Set-Cookie back.
func serve(w http.ResponseWriter, r *http.Request) {
	routes := table.Load()
	s, rewritten, err := routehttp.RouteWithPattern(routes, (*service).rules, (*service).pattern, &input, r)
	if mergingChangesRoute(routes, r, s) {
		http.Error(w, "the path has a repeated slash, and another route without it", http.StatusBadRequest)
		return
	}
	if err != nil {
		status := routehttp.Status(err)
		http.Error(w, http.StatusText(status), status)
		return
	}
	s.handler.ServeHTTP(w, rewritten)
}

// mergingChangesRoute reports whether r would not get the route found if its slashes were merged. Many
// backends merge them, and would serve /api//admin past a route for /api/admin. Others need "//" as it is.
func mergingChangesRoute(routes *route.Table[*service], r *http.Request, found *service) bool {
	if !strings.Contains(r.URL.Path, "//") {
		return false
	}
	merging := input
	merging.MergeSlashes = true
	merged, _, _ := routehttp.Route(routes, (*service).rules, &merging, r.WithContext(context.Background())) // unseen by the access log
	return merged != found
}

// shutDown stops the server, and waits for its open requests. Shutdown alone would not wait for WebSockets.
func shutDown(server *http.Server, requests *sync.WaitGroup) {
	time.AfterFunc(shutdownLimit, func() { log.Fatalf("some requests were still open after %v", shutdownLimit) })
	err := server.Shutdown(context.Background())
	if err != nil {
		log.Print(err)
	}
	requests.Wait()
}

func main() {
	name := flag.String("routes", "routes.yaml", "the `file` of routes")
	address := flag.String("listen", "localhost:8080", "the `address` to listen on")
	flag.BoolVar(&input.Strict, "strict", false, "refuse %2F and backslashes in paths")
	flag.DurationVar(&transport.ResponseHeaderTimeout, "timeout", time.Minute, "how long to wait for the header of a response, or 0 for no limit")
	logsAccess := flag.Bool("access-log", true, "write a line for each request to standard output")
	flag.Parse()
	if transport.ResponseHeaderTimeout < 0 {
		log.Fatal("-timeout is negative: pass a duration such as 30s, or 0 for no limit")
	}
	hangup, terminate := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(hangup, syscall.SIGHUP)
	signal.Notify(terminate, syscall.SIGTERM)
	listener, err := net.Listen("tcp", *address)
	err = errors.Join(err, load(*name))
	if err != nil {
		log.Fatal(err)
	}
	log.Printf("process %d is listening on %v", os.Getpid(), listener.Addr())

	var handler http.Handler = http.HandlerFunc(serve)
	if *logsAccess {
		handler = observehttp.Handler(handler, observehttp.Log(slog.New(slog.NewTextHandler(os.Stdout, nil))))
	}
	var requests sync.WaitGroup
	server := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			defer requests.Done()
			handler.ServeHTTP(w, r)
		}),
		ReadHeaderTimeout: 10 * time.Second,
		IdleTimeout:       2 * time.Minute, // longer than most load balancers keep an idle connection
	}
	failed := make(chan error, 1)
	go func() { failed <- server.Serve(listener) }()
	for {
		select {
		case err := <-failed:
			log.Fatal(err)
		case <-terminate:
			log.Print("finishing the open requests")
			shutDown(server, &requests)
			return
		case <-hangup:
			err := load(*name)
			if err != nil {
				log.Print("keeping the old routes: ", err)
			}
		case <-time.After(healthInterval):
			checkHealth(table.Load())
		}
	}
}
