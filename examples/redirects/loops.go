package main

// This file has package site follow the redirects.

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// loops returns the indexes of the routes whose redirects never end. Of a long loop, it has the
// first few.
func loops(routes []route.Route[redirect]) (indexes []int) {
	_, problems := site.New(entriesOf(routes), &site.Options{Cluster: &ingress.Cluster{Table: tableOptions}, Input: input})
	for _, p := range problems {
		if p.Code != ingress.CodeRedirectLoop {
			continue
		}
		for _, source := range append(p.Related, p.Source) {
			indexes = append(indexes, source.Rule)
		}
	}
	slices.Sort(indexes)
	return slices.Compact(indexes)
}

// entriesOf returns an entry for each route, whose index is the Rule of its Source. A route whose
// clients do not come back to this service has no redirect.
func entriesOf(routes []route.Route[redirect]) []ingress.Entry {
	// A table ignores ports, but on another one the same host may be another server.
	own := map[string]bool{"": true}
	for _, r := range routes {
		own[strings.ToLower(r.Value.from.Host)] = true
		own[originOf(r.Value.from)] = true
	}
	entries := make([]ingress.Entry, len(routes))
	for i, r := range routes {
		e := &entries[i]
		e.Source, e.Pattern, e.When = ingress.Source{Kind: "Row", Rule: i}, r.Pattern, r.When
		to := r.Value.to
		if to == nil || !own[strings.ToLower(to.Host)] && !own[originOf(to)] {
			e.Response = &ingress.Response{Status: r.Value.status}
			continue
		}
		location := to.RequestURI()
		if to.Host != "" {
			location = "//" + to.Hostname() + location
		}
		e.Redirect = &ingress.Redirect{Status: r.Value.status, Location: location}
	}
	return entries
}

var defaultPorts = map[string]string{"http": "80", "https": "443"}

// originOf returns the host and port of u in one spelling.
func originOf(u *url.URL) string {
	return strings.ToLower(strings.TrimSuffix(u.Hostname(), ".")) + ":" + cmp.Or(u.Port(), defaultPorts[u.Scheme])
}
