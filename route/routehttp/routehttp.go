// Package routehttp routes and rewrites net/http requests with a [route.Table].
//
// It is for a proxy whose rules depend on the route. One that runs the same rules
// on every request needs only [rewritehttp.Middleware]. examples/proxy is a whole
// program with weighted backends and a reload.
package routehttp

import (
	"errors"
	"net/http"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
)

// Route cleans the URL of r with in, finds its route in t, and runs the
// BeforeLocation and AfterLocation rules of the program that rules returns for
// the route's value. As in [route.Table.Route], BeforeLocation rules may lead to a
// second route, whose AfterLocation rules then run instead. rules may be nil or
// return nil, and a nil in uses safe defaults.
//
// Route returns the value and a rewritten copy of r. The copy is made by
// [rewritehttp.WithInverse], so [rewritehttp.ModifyResponse] can map the response
// back. Forward rules are left to [rewritehttp.Transport]. r is not modified.
//
// The error is [route.ErrNoRoute] or matches [rewrite.ErrRefused], and the request
// is then nil. Respond with the error's [Status].
//
// Route is safe for concurrent use. It allocates once for the copy, and otherwise
// only as the rules do without a [rewrite.Scratch].
func Route[T any](t *route.Table[T], rules func(T) *rewrite.Program, in *rewrite.Input, r *http.Request) (T, *http.Request, error) {
	var none T
	client, err := rewritehttp.URL(r)
	if err != nil {
		return none, nil, err
	}
	if err := in.Clean(&client, nil); err != nil {
		return none, nil, err
	}
	u := client
	value, result, err := t.Route(&u, rewritehttp.Of(r), rules, nil)
	if err != nil {
		return none, nil, err
	}
	if rules != nil {
		after, err := rules(value).Apply(rewrite.AfterLocation, &u, nil)
		if err != nil {
			return none, nil, err
		}
		result = result.Then(after)
	}
	return value, rewritehttp.WithInverse(r, client, u, result), nil
}

// Status returns the status with which a proxy answers err: 404 if there is no
// route, 400 if the URL or its rewrite was refused, and 502 for anything else.
// Use it in the ErrorHandler of an httputil.ReverseProxy too, which gets the
// refusals of Forward rules among the failures of the upstream.
func Status(err error) int {
	switch {
	case errors.Is(err, route.ErrNoRoute):
		return http.StatusNotFound
	case errors.Is(err, rewrite.ErrRefused):
		return http.StatusBadRequest
	}
	return http.StatusBadGateway
}
