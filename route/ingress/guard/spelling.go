package guard

// This file rejects spellings such as //admin that lead around a guarded path.

import (
	"net/http"
	"strings"
	"sync"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// protection returns a value that is equal for entries with the same guards, and zero
// for those that are open to everyone.
func (r *Result) protection(e *ingress.Entry) ingress.Source {
	p := r.policies[e.Source.Object()]
	switch {
	case p == nil:
	case p.public[pathOf(e.Source)]:
		if p.byAddress {
			return pathOf(e.Source)
		}
	case p.restricts():
		return e.Source.Object()
	}
	return ingress.Source{}
}

// spellings finds the protection of a path in its normal spelling.
type spellings struct {
	hosts    map[string]bool // those with a protected route
	wildcard bool            // one of them stands for many hosts
	table    func() *route.Table[ingress.Source]
}

func newSpellings(r *Result, opts *route.Options) spellings {
	s := spellings{hosts: make(map[string]bool)}
	for i := range r.Entries {
		if e := &r.Entries[i]; r.protection(e) != (ingress.Source{}) {
			s.hosts[hostOf(e)], s.wildcard = true, s.wildcard || servesManyHosts(e)
		}
	}
	var routes []route.Route[ingress.Source]
	for i := range r.Entries {
		if e := &r.Entries[i]; s.concern(e) {
			routes = append(routes, route.Route[ingress.Source]{Pattern: e.Pattern, When: e.When, Value: r.protection(e)})
		}
	}
	// Few requests need the table, so a reload does not wait for it.
	s.table = sync.OnceValue(func() *route.Table[ingress.Source] {
		table, _ := route.NewTable(routes, opts) // Dispatch has validated the routes
		return table
	})
	return s
}

func hostOf(e *ingress.Entry) string { return route.Pattern{Host: e.Pattern.Host}.Canonical().Host }

func servesManyHosts(e *ingress.Entry) bool {
	return e.Pattern.Host == "" || strings.HasPrefix(e.Pattern.Host, "*")
}

// concern reports whether e may forward requests for a host with a protected route.
func (s spellings) concern(e *ingress.Entry) bool {
	return len(s.hosts) > 0 && e.Backends != nil && (s.wildcard || servesManyHosts(e) || s.hosts[hostOf(e)])
}

// check answers 400 if the normal spelling of a request's path has a protection other
// than own.
func (s spellings) check(own ingress.Source, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		u := sitehttp.ClientOf(r).URL
		for _, u.Path = range spelling.Readings(u.Path) {
			if other, _ := s.table().Match(&u, nil); other != own && other != (ingress.Source{}) {
				http.Error(w, http.StatusText(http.StatusBadRequest), http.StatusBadRequest)
				return
			}
		}
		next.ServeHTTP(w, r)
	})
}
