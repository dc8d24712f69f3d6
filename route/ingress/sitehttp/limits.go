package sitehttp

// This file applies the limits of one route to a request that another has got; see
// site.Decision.OtherLimits.

import (
	"context"
	"net/http"
	"slices"

	"github.com/readdress/readdress/route/ingress/internal/enforcers"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// limitChecks are the enforced limits of a route, as handlers that end in proceed.
type limitChecks struct {
	// all is one chain, in which an enforcer can give back what a later limit refuses.
	all http.Handler
	// each serves a request whose own route shares some of the counters.
	each map[*policy.Policy]http.Handler
}

func (h *Handler) newLimitChecks(r *site.Route) (checks limitChecks) {
	if r.Entry.IsClosed() {
		return checks
	}
	for i, p := range slices.Backward(r.Entry.Policies) {
		e, _ := p.Enforcer.(*Enforcer)
		if e == nil || e.Wrap == nil || enforcers.LimitOf(p.Spec) == nil {
			continue
		}
		alone := e.wrap(r, http.HandlerFunc(h.proceed))
		if checks.all == nil {
			checks = limitChecks{all: alone, each: make(map[*policy.Policy]http.Handler)}
		} else {
			checks.all = e.wrap(r, checks.all)
		}
		checks.each[&r.Entry.Policies[i]] = alone
	}
	return checks
}

// checksFor returns the handlers that enforce limits, in order.
func (c *config) checksFor(limits []site.Limit) (list []http.Handler) {
	for len(limits) > 0 {
		owner, first := limits[0].Route, len(list)
		checks := c.routes[owner].limits
		for ; len(limits) > 0 && limits[0].Route == owner; limits = limits[1:] {
			if check := checks.each[limits[0].Policy]; check != nil { // or the caller handles it
				list = append(list, check)
			}
		}
		if n := len(list) - first; n > 1 && n == len(checks.each) {
			list = append(list[:first], checks.all)
		}
	}
	return list
}

// A remainder is what a request has before it once the current check admits it.
type remainder struct {
	call   *call
	checks []http.Handler
}

type remainderKey struct{}

// pass takes a request through the checks, and forwards it if all of them admit it.
func (c *call) pass(checks []http.Handler, w http.ResponseWriter, r *http.Request) {
	if len(checks) == 0 {
		c.forward(w, r)
		return
	}
	ctx := context.WithValue(r.Context(), remainderKey{}, remainder{c, checks[1:]})
	checks[0].ServeHTTP(w, r.WithContext(ctx))
}

// proceed gets the requests that a check admits.
func (h *Handler) proceed(w http.ResponseWriter, r *http.Request) {
	rest, ok := r.Context().Value(remainderKey{}).(remainder)
	if !ok {
		h.opts.ErrorPage(w, r, http.StatusInternalServerError, errContextLost)
		return
	}
	rest.call.pass(rest.checks, w, r)
}
