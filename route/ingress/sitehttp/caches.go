package sitehttp

// This file keeps a cache in front from giving a response to clients that it was not meant for.

import (
	"net/http"
	"slices"

	"github.com/readdress/readdress/internal/serve/httpedit"
	"github.com/readdress/readdress/internal/text/vary"
	routing "github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/site"
)

// choosingHeaders returns the headers that choose among the routes of each host and path.
func choosingHeaders(s *site.Site) map[routing.Pattern][]string {
	names := make(map[routing.Pattern][]string)
	add := func(r *site.Route, name string) {
		if key := hostAndPath(r); !slices.Contains(names[key], name) {
			names[key] = append(names[key], name)
		}
	}
	for r := range s.Routes() {
		for _, c := range r.Entry.When.Headers {
			add(r, http.CanonicalHeaderKey(c.Name))
		}
		if len(r.Entry.When.Cookies) > 0 {
			add(r, "Cookie")
		}
	}
	return names
}

func hostAndPath(r *site.Route) routing.Pattern {
	p := r.Entry.Pattern.Canonical()
	p.Priority = 0
	return p
}

// describeForCaches adds to a response of r which headers have chosen r, and whether it is behind a guard.
func (r *route) describeForCaches(h http.Header) {
	if r.choosers != nil {
		h["Vary"] = vary.Join(h["Vary"], r.choosers...)
	}
	if r.isGuarded {
		httpedit.MakePrivate(h)
	}
}
