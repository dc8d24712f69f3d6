// Proxy is a reverse proxy with routes, rules and weighted backends from a YAML file.
// It leaves out backends whose /healthz fails, and reads the file again on SIGHUP.
package main

import (
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
	"time"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
	"github.com/readdress/readdress/split"
)

// A service is one route of the file, and what is compiled from it.
type service struct {
	route.Pattern `yaml:",inline"`
	When          route.Conditions
	Rules         []rewrite.Rule
	Backends      []split.Backend // each Name is a host:port

	program *rewrite.Program
	picker  atomic.Pointer[split.Picker]
}

var table atomic.Pointer[route.Table[*service]]

func serve(w http.ResponseWriter, r *http.Request) {
	s, rewritten, err := routehttp.Route(table.Load(), func(s *service) *rewrite.Program { return s.program }, nil, r)
	if err != nil {
		fail(w, r, err)
		return
	}
	i, err := s.picker.Load().Pick()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	proxy := httputil.ReverseProxy{
		Rewrite: func(pr *httputil.ProxyRequest) {
			rewritehttp.SetUpstream(pr, &url.URL{Scheme: "http", Host: s.Backends[i].Name})
			pr.SetXForwarded()
		},
		Transport:      rewritehttp.Transport(func(*http.Request) *rewrite.Program { return s.program }, nil),
		ModifyResponse: rewritehttp.ModifyResponse(nil),
		ErrorHandler:   fail,
	}
	proxy.ServeHTTP(w, rewritten)
}

func fail(w http.ResponseWriter, r *http.Request, err error) {
	log.Printf("%s %q: %v", r.Method, r.RequestURI, err)
	http.Error(w, http.StatusText(routehttp.Status(err)), routehttp.Status(err))
}

// load replaces the table, unless the file has an error.
func load(name string) error {
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	var services []service
	decoder := yaml.NewDecoder(file)
	decoder.KnownFields(true)
	if err := decoder.Decode(&services); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	var routes []route.Route[*service]
	for i := range services {
		s := &services[i]
		program, ruleErr := rewrite.Compile(s.Rules, nil)
		picker, weightErr := split.New(s.Backends, nil)
		if err := errors.Join(ruleErr, weightErr); err != nil {
			return fmt.Errorf("%s: %v: %w", name, s.Pattern, err)
		}
		if len(s.Backends) > 0 && picker.Cycle() == 0 {
			return fmt.Errorf("%s: %v: give a backend a weight of 1 or more", name, s.Pattern)
		}
		for _, warning := range program.Lint() {
			log.Printf("%s: %v: %v", name, s.Pattern, warning)
		}
		s.program = program
		s.check(picker)
		routes = append(routes, route.Route[*service]{Pattern: s.Pattern, When: s.When, Value: s})
	}
	t, err := route.NewTable(routes, nil)
	if err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	for _, warning := range t.Lint() {
		log.Printf("%s: %v", name, warning)
	}
	table.Store(t)
	return nil
}

// check continues picker with the healthy backends, or with all if none is healthy.
func (s *service) check(picker *split.Picker) {
	client := http.Client{Timeout: time.Second}
	picker, _ = picker.With(split.Renormalize(s.Backends, func(i int) bool { // load has checked the weights
		res, err := client.Get("http://" + s.Backends[i].Name + "/healthz")
		return err == nil && res.Body.Close() == nil && res.StatusCode < 500
	}))
	s.picker.Store(picker)
}

func main() {
	name := flag.String("routes", "routes.yaml", "the `file` of routes")
	address := flag.String("listen", "localhost:8080", "the `address` to listen on")
	flag.Parse()
	hangup := make(chan os.Signal, 1)
	signal.Notify(hangup, syscall.SIGHUP)
	listener, err := net.Listen("tcp", *address)
	if err := errors.Join(err, load(*name)); err != nil {
		log.Fatal(err)
	}
	log.Printf("process %d is listening on %v", os.Getpid(), listener.Addr())
	server := http.Server{Handler: http.HandlerFunc(serve), ReadHeaderTimeout: 10 * time.Second}
	go func() { log.Fatal(server.Serve(listener)) }()
	for {
		select {
		case <-hangup:
			if err := load(*name); err != nil {
				log.Print("keeping the old routes: ", err)
			}
		case <-time.After(time.Second):
			for _, s := range table.Load().All() {
				s.check(s.picker.Load())
			}
		}
	}
}
