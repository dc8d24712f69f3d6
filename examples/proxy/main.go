// Proxy is a reverse proxy with routes, rules and weighted backends from a YAML file.
// It leaves out backends whose /healthz has no answer or a status of 500 or more, and logs each change.
// It reads the file again on SIGHUP. On SIGTERM, it gives open requests 30 seconds to finish.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"maps"
	"net"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
	"github.com/readdress/readdress/split"
)

const (
	healthInterval  = time.Second
	healthRedirects = 10
	shutdownLimit   = 30 * time.Second
)

// A service is one route of the file, and what is compiled from it.
type service struct {
	route.Pattern `yaml:",inline"`
	When          route.Conditions
	Rules         []rewrite.Rule
	Backends      []split.Backend // each Name is a host:port

	program *rewrite.Program
	picker  atomic.Pointer[split.Picker]
	proxies []http.Handler // one for each backend
}

func (s *service) rules() *rewrite.Program { return s.program }

var (
	table atomic.Pointer[route.Table[*service]]
	input rewrite.Input // how URLs are cleaned
)

// serve is all that the proxy does for a request. Route cleans the URL, finds the route, and runs the hooks
// BeforeLocation and AfterLocation. The backend's proxy runs the hook Forward, and maps Location and
// Set-Cookie back.
func serve(w http.ResponseWriter, r *http.Request) {
	routes := table.Load()
	s, rewritten, err := routehttp.Route(routes, (*service).rules, &input, r)
	if mergingChangesRoute(routes, r, s) {
		err = rewrite.ErrRefused
	}
	if err != nil {
		status := routehttp.Status(err)
		http.Error(w, http.StatusText(status), status)
		return
	}
	i, err := s.picker.Load().Pick()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	s.proxies[i].ServeHTTP(w, rewritten)
}

// mergingChangesRoute reports whether r would not get the route found if its slashes were merged. Many
// backends merge them, and would serve /api//admin past a route for /api/admin. Others need "//" as it is.
func mergingChangesRoute(routes *route.Table[*service], r *http.Request, found *service) bool {
	if !strings.Contains(r.URL.Path, "//") {
		return false
	}
	merging := input
	merging.MergeSlashes = true
	merged, _, _ := routehttp.Route(routes, (*service).rules, &merging, r)
	return merged != found
}

// load replaces the table, unless the file has an error. Programs, tables and pickers are safe for
// concurrent use, but cannot be changed, so it builds new ones and stores one pointer.
func load(name string, down downBackends) error {
	text, err := os.ReadFile(name)
	if err != nil {
		return err
	}
	services, err := decode(text)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	var routes []route.Route[*service]
	for i := range services {
		s := &services[i]
		err := s.compile(func(warning any) { log.Printf("%s: %v: %v", name, s.Pattern, warning) })
		if err != nil {
			return fmt.Errorf("%s: %v: %w", name, s.Pattern, err)
		}
		routes = append(routes, route.Route[*service]{Pattern: s.Pattern, When: s.When, Value: s})
	}
	t, err := route.NewTable(routes, nil)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for _, warning := range t.Lint() {
		log.Printf("%s: %v", name, warning)
	}
	for _, duplicate := range t.Conflicts() {
		log.Printf("%s: %v", name, duplicate)
	}
	inheritPickers(t, table.Load())
	checkHealth(t, down)
	table.Store(t)
	return nil
}

func decode(text []byte) (services []service, err error) {
	err = rewriteyaml.Unmarshal(text, &services)
	return services, err
}

// inheritPickers gives each route the picker of the old one with the same pattern and conditions. If every
// reload restarted its cycle, a small canary might never have its turn. The pickers still have the old
// backends, so checkHealth has to continue them before the routes are used.
func inheritPickers(routes, old *route.Table[*service]) {
	type identity struct {
		pattern route.Pattern
		when    string
	}
	pickers := make(map[identity]*split.Picker)
	for pattern, s := range old.All() {
		pickers[identity{pattern, s.When.Key()}] = s.picker.Load()
	}
	for pattern, s := range routes.All() {
		if picker, ok := pickers[identity{pattern, s.When.Key()}]; ok {
			s.picker.Store(picker)
		}
	}
}

// compile fills in the program, the picker and the proxies of s.
func (s *service) compile(warn func(any)) error {
	program, ruleErr := rewrite.Compile(s.Rules, nil)
	picker, weightErr := split.New(s.Backends, nil)
	err := errors.Join(ruleErr, weightErr)
	if err != nil {
		return err
	}
	if len(s.Backends) > 0 && picker.Cycle() == 0 {
		return errors.New("give a backend a weight of 1 or more")
	}
	for _, warning := range program.Lint() {
		warn(warning)
	}
	s.program = program
	s.picker.Store(picker)
	for i, b := range s.Backends {
		var proxy http.Handler = http.HandlerFunc(badGateway)
		if target := targetOf(b.Name); target != nil {
			proxy = rewritehttp.NewProxy(target)
		}
		if !isAddress(b.Name) && !b.Invalid {
			warn(fmt.Sprintf("backend %d counts as down, because its name is no address: write a host and a port, such as 127.0.0.1:9001", i))
		}
		s.proxies = append(s.proxies, proxy)
	}
	return nil
}

// targetOf returns the URL of a backend, or nil if its name is no address. NewProxy would panic on that.
func targetOf(name string) *url.URL {
	if strings.HasPrefix(name, ":") {
		name = "localhost" + name
	}
	target := &url.URL{Scheme: "http", Host: name}
	if target.Hostname() == "" || strings.ContainsAny(name, "/@?# ") {
		return nil
	}
	return target
}

// isAddress reports whether a name can get a health check, for which its port has to be a number.
func isAddress(name string) bool {
	target := targetOf(name)
	if target == nil {
		return false
	}
	_, err := url.Parse(target.String())
	return err == nil
}

func badGateway(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, http.StatusText(http.StatusBadGateway), http.StatusBadGateway)
}

// checkHealth continues each picker with its healthy backends, or with all if none is healthy. It asks
// each backend once, and all of them at once, so that frozen ones cost only one timeout.
func checkHealth(routes *route.Table[*service], down downBackends) {
	var asking sync.WaitGroup
	healthy := make(map[string]*bool)
	for _, s := range routes.All() {
		for _, b := range s.Backends {
			if healthy[b.Name] == nil {
				answer := new(bool)
				healthy[b.Name] = answer
				asking.Go(func() { *answer = isHealthy(targetOf(b.Name)) })
			}
		}
	}
	asking.Wait()
	down.update(healthy)
	for _, s := range routes.All() {
		backends := split.Renormalize(s.Backends, func(i int) bool { return *healthy[s.Backends[i].Name] })
		picker, _ := s.picker.Load().With(backends) // compile has checked the weights
		s.picker.Store(picker)
	}
}

// downBackends says for the name of each backend whether it has failed its last check.
type downBackends map[string]bool

// update logs each change once. It leaves out a name that is no address, since that may hold a password.
func (down downBackends) update(healthy map[string]*bool) {
	for name, isUp := range healthy {
		switch {
		case *isUp && down[name]:
			log.Printf("backend %q is healthy again", name)
		case !*isUp && !down[name] && isAddress(name):
			log.Printf("backend %q has failed its health check, so each route that has a healthy backend leaves it out", name)
		}
		down[name] = !*isUp
	}
	maps.DeleteFunc(down, func(name string, _ bool) bool { return healthy[name] == nil }) // no route has it any more
}

// healthTransport ignores HTTP_PROXY, as the proxies do. It keeps no connection, which could be the only one
// that a small backend serves at a time.
var healthTransport = &http.Transport{DisableKeepAlives: true}

var healthTimeout = time.Second // for a check with all its redirects

// isHealthy follows redirects within the backend, as to /healthz/. Any other, as to https, is its answer.
func isHealthy(target *url.URL) bool {
	if target == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), healthTimeout)
	defer cancel()
	page := target.JoinPath("healthz")
	for followed := 0; ; followed++ {
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, page.String(), nil)
		if err != nil {
			return false
		}
		res, err := healthTransport.RoundTrip(r)
		if err != nil {
			return false
		}
		res.Body.Close()
		page, err = res.Location()
		isRedirect := res.StatusCode/100 == 3 && err == nil
		if !isRedirect || !isSameOrigin(page, target) || followed == healthRedirects {
			return res.StatusCode < http.StatusInternalServerError
		}
	}
}

func isSameOrigin(a, b *url.URL) bool {
	return a.Scheme == b.Scheme && strings.EqualFold(a.Hostname(), b.Hostname()) && cmp.Or(a.Port(), "80") == cmp.Or(b.Port(), "80")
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
	flag.Parse()
	hangup, terminate := make(chan os.Signal, 1), make(chan os.Signal, 1)
	signal.Notify(hangup, syscall.SIGHUP)
	signal.Notify(terminate, syscall.SIGTERM)
	down := make(downBackends)
	listener, err := net.Listen("tcp", *address)
	err = errors.Join(err, load(*name, down))
	if err != nil {
		log.Fatal(err)
	}
	log.Printf("process %d is listening on %v", os.Getpid(), listener.Addr())

	var requests sync.WaitGroup
	server := &http.Server{
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			requests.Add(1)
			defer requests.Done()
			serve(w, r)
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
			err := load(*name, down)
			if err != nil {
				log.Print("keeping the old routes: ", err)
			}
		case <-time.After(healthInterval):
			checkHealth(table.Load(), down)
		}
	}
}
