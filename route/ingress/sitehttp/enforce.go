package sitehttp

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/readdress/readdress/route/ingress/internal/enforcers"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// An Enforcer applies one policy of an entry. Put a pointer to it in the policy's
// Enforcer field, as package guard does. It then travels with the Site, so that
// [Handler.Swap] replaces routes and their guards together.
//
// A route answers 500 if one of its guards has no Enforcer and is not handled.
type Enforcer struct {
	// Wrap is called by New and Swap, once for each route with the policy. It follows the
	// rules of Options.Middleware.
	//
	// The handler of a rate or connection limit also gets the requests of
	// [site.Decision.OtherLimits], after the policies and the middleware of their own route.
	// next takes each request on its own way.
	Wrap func(route *site.Route, next http.Handler) http.Handler
}

// A chain builds the handlers of one route's policies.
type chain struct {
	h      *Handler
	route  *site.Route
	limits map[*policy.Policy]*junction // nil if none is enforced
}

// wrap puts the policy p, whose enforcer is e, in front of next.
func (c *chain) wrap(p *policy.Policy, e *Enforcer, next http.Handler) http.Handler {
	const source = "Enforcer.Wrap"
	if enforcers.LimitOf(p.Spec) == nil {
		return orFail(e.Wrap(c.route, next), source)
	}
	j := &junction{h: c.h, next: next}
	j.limit = orFail(e.Wrap(c.route, j), source)
	if c.limits == nil {
		c.limits = make(map[*policy.Policy]*junction)
	}
	c.limits[p] = j
	return j.limit
}

// enforce puts a route's policies in front of next.
func (c *chain) enforce(next http.Handler) http.Handler {
	entry := c.route.Entry
	if entry.Closed != "" {
		return next
	}
	for i, p := range slices.Backward(entry.Policies) {
		switch e, _ := p.Enforcer.(*Enforcer); {
		case e != nil && e.Wrap != nil:
			next = c.wrap(&entry.Policies[i], e, next)
		case p.Required() && !p.Handled:
			next = failWith(fmt.Errorf("sitehttp: nothing enforces the policy %q: load the routes with package guard", p))
		}
	}
	return next
}

// orFail returns h, unless it is nil: a guard that failed to build must not open its route.
func orFail(h http.Handler, source string) http.Handler {
	if h == nil {
		return failWith(fmt.Errorf("sitehttp: %s returned nil: return next to add nothing", source))
	}
	return h
}

func failWith(err error) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { Error(w, r, http.StatusInternalServerError, err) })
}
