package sitehttp

import (
	"fmt"
	"net/http"
	"slices"

	"github.com/readdress/readdress/route/ingress/site"
)

// An Enforcer applies one policy of an entry. Put a pointer to it in the policy's
// Enforcer field, as package guard does. It then travels with the Site, so that
// [Handler.Swap] replaces routes and their guards together.
//
// A route answers 500 if one of its guards has no Enforcer and is not handled.
type Enforcer struct {
	// Wrap is called by New and Swap for each route with the policy. It follows the
	// rules of Options.Middleware.
	//
	// For a rate or connection limit it is called up to three times with the same route. The
	// further handlers get the requests of [site.Decision.OtherLimits], after the policies and
	// the middleware of their own route, and should use the same counters.
	Wrap func(route *site.Route, next http.Handler) http.Handler
	// AfterMiddleware lets Options.Middleware see a request before the policy does.
	AfterMiddleware bool
}

func (e *Enforcer) wrap(r *site.Route, next http.Handler) http.Handler {
	return orFail(e.Wrap(r, next), "Enforcer.Wrap")
}

// enforce puts those of a route's policies in front of next that run after the
// caller's middleware, or those that run before it.
func enforce(r *site.Route, next http.Handler, afterMiddleware bool) http.Handler {
	if r.Entry.Closed != "" {
		return next
	}
	for _, p := range slices.Backward(r.Entry.Policies) {
		switch e, _ := p.Enforcer.(*Enforcer); {
		case e != nil && e.Wrap != nil:
			if e.AfterMiddleware == afterMiddleware {
				next = e.wrap(r, next)
			}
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
