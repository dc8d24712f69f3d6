package main

// This file is the whole proxy, and needs no other. Pass a config to newServer, set the server's Addr,
// and call its ListenAndServe. Read SECURITY.md before you serve real traffic.

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/routehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/visibility"
)

type config struct {
	Namespace string
	Mesh      visibility.Config `yaml:"meshConfig"`
	Services  []service
	Routes    []destination
}

type service struct{ Host, Namespace, URL string }

// A destination is one route of the configuration, and what is compiled from it.
type destination struct {
	route.Pattern `yaml:",inline"`
	Annotations   map[string]string
	Backends      []split.Backend // each Name is the host of a service

	program *rewrite.Program
	picker  *split.Picker
	proxies []http.Handler // one for each backend
}

func (d *destination) rules() *rewrite.Program { return d.program }

// Backends such as nginx merge slashes, so without this option /api//admin would get past a route for /api/admin.
var input = rewrite.Input{MergeSlashes: true}

func serve(table *route.Table[*destination], w http.ResponseWriter, r *http.Request) {
	d, rewritten, err := routehttp.Route(table, (*destination).rules, &input, r) // runs BeforeLocation and AfterLocation
	if err != nil {
		http.Error(w, err.Error(), routehttp.Status(err))
		return
	}
	i, err := d.picker.Pick()
	if errors.Is(err, split.ErrNoBackend) {
		http.Error(w, "the route has no backend", http.StatusInternalServerError)
		return
	}
	if err != nil {
		http.Error(w, "the proxy's namespace sees no service for this request", http.StatusInternalServerError)
		return
	}
	d.proxies[i].ServeHTTP(w, rewritten) // runs Forward, and maps redirects and cookies back
}

func newServer(c config) (*http.Server, error) {
	index, proxies, err := indexServices(c)
	if err != nil {
		return nil, err
	}
	var routes []route.Route[*destination]
	for _, d := range c.Routes {
		err := errors.Join(d.compileRules(), d.resolveBackends(index, c.Namespace, proxies))
		if err != nil {
			return nil, fmt.Errorf("route %q: %w", d.Host+d.Path, err)
		}
		routes = append(routes, route.Route[*destination]{Pattern: d.Pattern, Value: &d})
	}
	table, err := route.NewTable(routes, nil)
	if err != nil {
		return nil, err
	}
	if duplicates := table.Conflicts(); len(duplicates) > 0 {
		return nil, errors.New(duplicates[0].String())
	}
	routing := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { serve(table, w, r) })
	handler := rewritehttp.Handler(nil, &input, routing) // which lets the proxies drop silent clients
	return &http.Server{Handler: handler, ReadHeaderTimeout: 10 * time.Second, IdleTimeout: 2 * time.Minute}, nil
}

// indexServices returns an index of who sees which service, and a proxy to each of them.
func indexServices(c config) (*visibility.Index, map[visibility.Ref]http.Handler, error) {
	resolver, err := visibility.Compile(&c.Mesh)
	if err != nil {
		return nil, nil, err
	}
	transport := rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = 30 * time.Second
	var entries []visibility.Entry
	proxies := make(map[visibility.Ref]http.Handler)
	for _, s := range c.Services {
		target, err := url.Parse(s.URL)
		isHTTP := err == nil && (target.Scheme == "http" || target.Scheme == "https")
		if !isHTTP || target.Hostname() == "" || target.User != nil {
			return nil, nil, fmt.Errorf("service %s: give it a url like http://127.0.0.1:9001", s.Host)
		}
		ref := visibility.Ref{Namespace: s.Namespace, Name: s.Host}
		proxy := rewritehttp.NewProxy(target)
		proxy.Transport = transport
		proxies[ref] = proxy
		entries = append(entries, visibility.Entry{Ref: ref, Hosts: []string{s.Host}})
	}
	index, err := visibility.NewIndex(resolver, nil, entries, nil)
	return index, proxies, err
}

func (d *destination) compileRules() error {
	plan, err := annotation.Parse(d.Annotations, nil)
	if err != nil {
		return err
	}
	d.program, err = plan.Compile()
	return err
}

// resolveBackends marks a hidden backend as invalid. As in the Gateway API, its share of the requests fails.
func (d *destination) resolveBackends(index *visibility.Index, namespace string, proxies map[visibility.Ref]http.Handler) (err error) {
	var backends []split.Backend
	for _, b := range d.Backends {
		ref, isVisible := index.LookupHost(b.Name, namespace)
		if !isVisible && index.Explain(b.Name, namespace).Reason == visibility.Absent {
			return fmt.Errorf("the backend %q is unknown: write the host of a service", b.Name)
		}
		b.Invalid = b.Invalid || !isVisible
		backends = append(backends, b)
		d.proxies = append(d.proxies, proxies[ref])
	}
	d.picker, err = split.New(backends, nil)
	return err
}
