package sitehttp

// This file applies the limits of one route to a request that another has got; see
// site.Decision.OtherLimits. A limit has one handler, which serves both kinds of request.

import (
	"net/http"
	"slices"

	"github.com/readdress/readdress/route/ingress/site"
)

// A junction gets the requests that a limit admits. Those of the limit's route go on to its next
// policy or middleware, and those of another route to their next limit or their backend.
type junction struct {
	h     *Handler
	limit http.Handler // which leads to this junction
	next  http.Handler // for the requests of its own route
}

// Next returns the handler to which r goes on. Package guard uses it to see that two limits follow
// each other, so that the first can give back what the second refuses.
func (j *junction) Next(r *http.Request) http.Handler {
	c, ok := r.Context().Value(callKey{}).(*call)
	if !ok {
		return forwarder{j.h} // it reports the lost context
	}
	if i := slices.Index(c.limits, j); i >= 0 {
		return c.passing(c.limits[i+1:])
	}
	return j.next
}

func (j *junction) ServeHTTP(w http.ResponseWriter, r *http.Request) { j.Next(r).ServeHTTP(w, r) }

// passing returns the handler that takes a request through the remaining limits of other routes,
// and then forwards it.
func (c *call) passing(remaining []*junction) http.Handler {
	if len(remaining) == 0 {
		return c
	}
	return remaining[0].limit
}

// junctionsOf returns the junctions of those limits that are enforced. The caller handles the others.
func (c *config) junctionsOf(limits []site.Limit) (list []*junction) {
	for _, l := range limits {
		if j := c.routes[l.Route].limits[l.Policy]; j != nil {
			list = append(list, j)
		}
	}
	return list
}
