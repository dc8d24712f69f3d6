package site

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/spelling"
)

// This file keeps requests for a guarded or closed path from reaching another route.
// Within one table, ingress.Translation.Protect has seen to that for the usual spelling.

var errDisguised = fmt.Errorf("site: a backend may take this for another spelling of a guarded or closed path: %w", rewrite.ErrRefused)

// protection summarizes the guarded and closed routes of a Site and its parts.
type protection struct {
	tables   int    // how many tables have any
	reserved string // the characters in their paths that a client could escape
}

func (p *protection) addReserved(text string) {
	for _, c := range spelling.Reserved {
		if strings.ContainsRune(text, c) && !strings.ContainsRune(p.reserved, c) {
			p.reserved += string(c)
		}
	}
}

// protect corrects a decision whose route, which is in the table of from, would bypass
// a protected one.
func (s *Site) protect(d *Decision, r *Request, from *Site, scratch *rewrite.Scratch) (err error) {
	if s.protected.tables > from.protected.tables {
		s.eachTable(r, func(part *Site) bool {
			if part == from || part.protected.tables == 0 {
				return true
			}
			// An error other than a miss is a path too long for an expression.
			u := d.Client
			if g, _, miss := part.table.Route(&u, r.Header, nil, nil); miss != route.ErrNoRoute && (miss != nil || g.overrules(d.Route)) {
				err = part.lookup(d, r, scratch)
			}
			return err == nil
		})
	}
	if err != nil || !d.Route.forwards {
		return err
	}
	if s.disguises(d.located, r, d.Route) || d.located.Path != d.Client.Path && s.disguises(d.Client, r, d.Route) {
		d.Route = nil
		return errDisguised
	}
	return nil
}

// overrules reports whether g gets a request that r, of an earlier table, matches too.
func (g *Route) overrules(r *Route) bool {
	switch {
	case !g.protected:
		return false
	case r.Entry.Closed == ingress.CodeBypass: // r only stands in for a route such as g
		return g.path.Compare(r.path) >= overlap.Same
	case !r.forwards || !g.restricts(r):
		return false
	}
	relation, guards := g.path.Compare(r.path), g.Entry.Policies
	if r.Entry.Exposes(g.Entry) {
		return relation > overlap.Same || relation == overlap.Same && guards.Guarded() && guards.Covers(r.Entry.Policies)
	}
	return relation == overlap.Narrower && (guards.Guarded() || g.Entry.Closed != "") && strings.EqualFold(g.Entry.Pattern.Host, r.Entry.Pattern.Host)
}

// restricts reports whether g, which is protected, refuses requests that r forwards.
func (g *Route) restricts(r *Route) bool {
	return !g.forwards || !r.Entry.Policies.Covers(g.Entry.Policies)
}

// disguises reports whether a backend may take u for the URL of a route that is more
// restricted than the chosen one.
func (s *Site) disguises(u rewrite.URL, r *Request, chosen *Route) bool {
	for _, u.Path = range spelling.Readings(u.Path, s.protected.reserved) {
		g := s.match(&Request{u, r.Header, r.Port})
		if g != nil && g.Entry.Redirect != nil && !g.protected && u.Scheme == "http" {
			// A redirect to https can stand in front of the guarded route.
			secure := u
			secure.Scheme = "https"
			g = s.match(&Request{URL: secure, Header: r.Header})
		}
		if g != nil && g.protected && g.restricts(chosen) {
			return true
		}
	}
	return false
}

// match returns the route for a clean request, or nil. It runs no rules.
func (s *Site) match(r *Request) (best *Route) {
	s.eachTable(r, func(part *Site) bool {
		if g, ok := part.table.Match(&r.URL, r.Header); ok && (best == nil || g.overrules(best)) {
			best = g
		}
		return true
	})
	return best
}
