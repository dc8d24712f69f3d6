package site

// This file keeps a client from avoiding the limit of a path by spelling it in another way.

import (
	"slices"
	"sync"

	"github.com/readdress/readdress/route/ingress/internal/enforcers"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A Limit is a rate or connection limit of a route. It is comparable, and can be the key of a map.
type Limit struct {
	Route  *Route
	Policy *policy.Policy // an element of Route.Entry.Policies
}

// OtherLimits returns the limits of other routes that the request has to pass, after the policies of
// its own. If /login has a limit, then //login and /login;x go to a broader route, but count against
// that limit too, because many backends would take them for /login. An escaped slash in a
// parameter of /api/projects/{id} does not count against /api if that is open and has another backend.
//
// The list has only limits that are handled or have an enforcer, and none whose counters the request
// passes anyway. Those of one route stand together, in their order. It is empty for an ordinary path
// and for a request that is not forwarded, and must not be modified.
func (d *Decision) OtherLimits() []Limit {
	if d.Status != 0 {
		return nil
	}
	return d.otherLimits
}

// An appliedLimit is a policy of a route, with the name of its counters.
type appliedLimit struct {
	policy  *policy.Policy
	counter func() enforcers.CounterName // few are ever needed, and one can have a long list of addresses
}

// appliedLimits returns the limits that the requests of r count against.
func appliedLimits(r *Route) (limits []appliedLimit) {
	if !r.forwards {
		return nil
	}
	for i := range r.Entry.Policies {
		p := &r.Entry.Policies[i]
		if p.Applied() && enforcers.LimitOf(p.Spec) != nil {
			counter := func() enforcers.CounterName { return enforcers.CounterOf(p.Spec, r.Entry.Pattern) }
			limits = append(limits, appliedLimit{p, sync.OnceValue(counter)})
		}
	}
	return limits
}

// findOtherLimits sets what OtherLimits returns.
func (s *Site) findOtherLimits(d *Decision, r *Request) error {
	var limited []*Route
	for _, read := range s.allReadings(s.limited, d, r) {
		g, err := s.matchBehindRedirect(read, r)
		if err != nil {
			return err
		}
		hasFurtherLimits := g != nil && g != d.Route && len(g.limits) > 0 && !slices.Contains(limited, g)
		if hasFurtherLimits && !s.isHarmless(read, g, d) {
			limited = append(limited, g)
		}
	}
	if len(limited) > 0 {
		d.otherLimits = limitsBeyond(d.Route, limited)
	}
	return nil
}

// matchBehindRedirect is like match, but looks behind a route that redirects http, because the limit
// of its path is on the route for https.
func (s *Site) matchBehindRedirect(read reading, r *Request) (*Route, error) {
	g, err := s.match(read, r)
	if g == nil || !g.redirectsHTTP() || len(g.limits) > 0 {
		return g, err
	}
	read.url.Scheme = "https"
	return s.match(read, r)
}

// limitsBeyond returns one limit for each counter that the others have and own lacks.
func limitsBeyond(own *Route, others []*Route) (limits []Limit) {
	counted := make(map[enforcers.CounterName]bool)
	for _, l := range own.limits {
		counted[l.counter()] = true
	}
	for _, g := range others {
		for _, l := range g.limits {
			if !counted[l.counter()] {
				counted[l.counter()] = true
				limits = append(limits, Limit{g, l.policy})
			}
		}
	}
	return limits
}
