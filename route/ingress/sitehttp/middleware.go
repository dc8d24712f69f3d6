package sitehttp

import (
	"context"
	"errors"
	"iter"
	"maps"
	"net/http"
	"net/netip"
	"sync/atomic"

	"github.com/readdress/readdress/internal/ingress/blocklist"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

var errContextLost = errors.New("sitehttp: middleware replaced the request's context: derive the new one from r.Context()")

// A call carries a request through the caller's middleware, which may call the
// next handler never, twice, or on a goroutine that outlives the request.
type call struct {
	h        *Handler
	decision site.Decision
	route    *route
	limits   []*junction // of other routes
	peer     peer
	received received
	before   Record
	header   http.Header // as received
	client   *downstream
	passed   atomic.Bool
	after    atomic.Pointer[Record]
}

type callKey = blocklist.CallKey

var _ blocklist.Call = (*call)(nil)

func (c *call) ReceivedValues(header string) []string { return c.header.Values(header) }

// ClientOf returns the client of a request within Options.Middleware. For any
// other request it returns the zero Client.
func ClientOf(r *http.Request) Client {
	if c, ok := r.Context().Value(callKey{}).(*call); ok {
		return c.before.Client
	}
	return Client{}
}

// ClaimedAddrs iterates over the addresses in a header such as X-Forwarded-For, as a
// request within Options.Middleware arrived with it. It yields nothing if a trusted
// proxy has named the client, and the zero Addr for text that is not an address.
//
// Anybody can claim an address, so use these only to refuse a request.
func ClaimedAddrs(r *http.Request, header string) iter.Seq[netip.Addr] {
	return func(yield func(netip.Addr) bool) {
		c, ok := r.Context().Value(callKey{}).(*call)
		if !ok || c.peer.client != c.peer.addr {
			return
		}
		for hop := range lastToFirst(c.header.Values(header)) {
			if !yield(parseAddr(hop)) {
				return
			}
		}
	}
}

// Error answers a request within Options.Middleware with the route's error page or
// Options.ErrorPage, and reports err to Options.Done. Any other request gets the
// default page, whose text is the result of err's ClientText method if it has one.
//
// If err is [context.Canceled] because the client has left, the status is 499 instead.
func Error(w http.ResponseWriter, r *http.Request, status int, err error) {
	c, ok := r.Context().Value(callKey{}).(*call)
	if !ok {
		plainErrorPage(w, r, status, err)
		return
	}
	x := c.resume(w, r)
	defer x.release()
	left := errors.Is(err, context.Canceled) && x.clientLeft()
	rec := *c.after.Load()
	rec.Err = err
	if left {
		rec.Err = errClientLeft
	}
	c.after.Store(&rec)
	x.decision.ResponseHeaders = nil // the recorder applies them
	if left {
		w.WriteHeader(statusClientLeft)
	} else if !x.sendErrorPage(status, false) {
		c.h.opts.ErrorPage(w, r, status, err)
	}
}

// middleware returns the handler with a route's policies and the caller's middleware,
// or nil if they add nothing. It also returns the limits within that handler.
func (h *Handler) middleware(r *site.Route) (http.Handler, map[*policy.Policy]*junction) {
	var next http.Handler = forwarder{h}
	if h.opts.Middleware != nil {
		next = orFail(h.opts.Middleware(r, next), "Options.Middleware")
	}
	policies := chain{h: h, route: r}
	next = policies.enforce(next)
	if next == (forwarder{h}) {
		return nil, nil
	}
	return next, policies.limits
}

func (x *exchange) callMiddleware(out *recorder, limits []*junction) {
	c := &call{
		h: x.h, decision: x.decision, route: x.route, limits: limits,
		peer: x.peer, received: x.received, client: x.client, before: x.rec, header: x.r.Header,
	}
	c.after.Store(&c.before)
	defer func() { x.rec = *c.after.Load() }()
	out.call = c

	r := x.r.WithContext(context.WithValue(x.r.Context(), callKey{}, c))
	r.Header = x.header.Clone()
	r.Body = x.limitedBody()
	if x.route.middleware != nil {
		x.route.middleware.ServeHTTP(out, r)
	} else {
		c.passing(limits).ServeHTTP(out, r)
	}
	out.begin()
}

// A forwarder is the handler that middleware wraps.
type forwarder struct{ h *Handler }

func (f forwarder) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c, ok := r.Context().Value(callKey{}).(*call)
	if !ok {
		f.h.opts.ErrorPage(w, r, http.StatusInternalServerError, errContextLost)
		return
	}
	c.passing(c.limits).ServeHTTP(w, r)
}

// ServeHTTP forwards a request that has passed all policies and middleware.
func (c *call) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c.passed.Store(true)
	x := c.resume(w, r)
	defer func() {
		c.after.Store(new(x.rec))
		x.release()
	}()
	x.forward()
}

// resume returns an exchange for the request as middleware has left it.
func (c *call) resume(w http.ResponseWriter, r *http.Request) *exchange {
	x := c.h.newExchange(w, r)
	x.peer, x.received = c.peer, c.received
	x.decision, x.route, x.rec, x.upgrade = c.decision, c.route, c.before, upgradeOf(r)
	x.client = c.client
	maps.Copy(x.header, r.Header)
	return x
}
