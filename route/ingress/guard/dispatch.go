package guard

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// A Result is a translation whose entries carry their guards.
type Result struct {
	ingress.Result
}

// Dispatch translates Ingresses with all dialects, and leaves open the paths whose
// guards it can enforce. It does not modify its arguments, and c and opts may be nil.
//
// Unlike a [Guard], it enforces no limits, its guards run after the proxy's other
// middleware, and basic authentication needs both Options.Secret and Options.ParseHash.
// JSON cannot hold what enforces a guard, so a guarded entry is written as a closed one.
//
// Deprecated: pass [Guard.Enforce] to the loader in package dialects, as Options.Enforce.
func Dispatch(list []*ingress.Ingress, c *ingress.Cluster, opts *Options) *Result {
	o := *cmp.Or(opts, &Options{})
	o.NoLimits = true
	g := New(&o)
	o.Dialects.Enforce = func(spec policy.Spec, c *ingress.Cluster) (any, error) {
		if a, ok := spec.(*policy.Access); ok && a.Basic != nil && (o.Secret == nil || o.ParseHash == nil) {
			return nil, errors.New("basic authentication is not enabled in this proxy: set Options.Secret and Options.ParseHash")
		}
		enforcer, err := g.Enforce(spec, c)
		if e, ok := enforcer.(*sitehttp.Enforcer); ok {
			e.Wrap, e.AfterMiddleware = once(e.Wrap), true
		}
		return enforcer, err
	}
	objects := dialects.Objects{Ingresses: list}
	return &Result{*objects.Dispatch(c, &o.Dialects)}
}

// Middleware puts the guards of a route in front of next. Use it within
// sitehttp.Options.Middleware to run other middleware after the guards; package
// sitehttp enforces them without it too. It takes them from the route, so it also
// works for the entries of a later call of Dispatch. It is safe for concurrent use.
func (*Result) Middleware(route *site.Route, next http.Handler) http.Handler {
	for _, p := range slices.Backward(route.Entry.Policies) {
		if e, ok := p.Enforcer.(*sitehttp.Enforcer); ok && e.AfterMiddleware && route.Entry.Closed == "" {
			next = e.Wrap(route, next)
		}
	}
	return next
}

// once returns middleware that checks a request once, however often it is in the chain.
func once(wrap middleware) middleware {
	key := &wrap
	return func(route *site.Route, next http.Handler) http.Handler {
		checked := wrap(route, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			next.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), key, route)))
		}))
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.Context().Value(key) == route {
				next.ServeHTTP(w, r)
			} else {
				checked.ServeHTTP(w, r)
			}
		})
	}
}
