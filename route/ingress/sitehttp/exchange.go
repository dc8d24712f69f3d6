package sitehttp

import (
	"cmp"
	"net/http"
	"slices"
	"sync"
	"time"

	"golang.org/x/net/http/httpguts"

	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress/site"
)

// An exchange is the state of one request. It is recycled, so neither the
// caller's code nor another goroutine may keep a reference into it.
type exchange struct {
	h        *Handler
	w        http.ResponseWriter
	r        *http.Request
	client   *downstream // below w and r.Body; nil if the request is the Handler's own
	rec      Record
	peer     peer
	received received
	decision site.Decision
	route    *route

	header    http.Header // for the backend, before the route's changes
	forwarded [8]string   // the values of the forwarding headers
	upgrade   string      // the protocols that the client offers to switch to
	body      []byte      // the request body, if it is short
	upload    *upload     // any other request body

	pin      uint64       // the hash in the affinity cookie that counts, or 0
	backend  *backend     // of the latest attempt
	target   site.Forward // of the latest attempt
	failed   []failure
	interim  int  // the number of 1xx responses so far
	repeated bool // it was sent again because a reused connection was closed
	brokeOff bool // a read of the response's body has failed

	unanswered bool // a secondary route has failed, and nothing was written
	keptStatus int  // of the error, if the response is a page with KeepStatus

	// These serve HTTP/1 backends.
	wire      []byte // the encoded request, and then the head of the response
	closes    bool   // the request is the last of its connection
	reply     http.Response
	replyBody replyBody
}

var exchanges = sync.Pool{New: func() any {
	return &exchange{header: make(http.Header), reply: http.Response{Header: make(http.Header)}}
}}

func (h *Handler) newExchange(w http.ResponseWriter, r *http.Request) *exchange {
	x := exchanges.Get().(*exchange)
	x.h, x.w, x.r = h, w, r
	return x
}

func (x *exchange) release() {
	if len(x.header) > 64 || len(x.reply.Header) > 64 {
		return // a map never shrinks, and a large one would slow down later requests
	}
	clear(x.header)
	clear(x.reply.Header)
	*x = exchange{header: x.header, wire: x.wire, reply: http.Response{Header: x.reply.Header}}
	exchanges.Put(x)
}

// ServeHTTP answers or forwards a request, as the current Site decides. It does
// not modify r.
func (h *Handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c, admitted := h.config.Load(), h.requests.take(1)
	if admitted {
		defer h.requests.give(1)
	}
	client, r := h.newDownstream(w, r)
	out := &recorder{ResponseWriter: client, client: client, draining: &h.draining, http10: !r.ProtoAtLeast(1, 1)}
	x := h.newExchange(out, r)
	defer x.finish(out)
	x.client, x.rec.Start = client, client.start
	if out.http10 && client.socket != nil {
		h.unframed.Store(client, nil)
		defer h.unframed.Delete(client)
	}

	x.decide(c)
	if x.route != nil {
		out.route, client.deadline = x.route, orNever(x.route.timeouts.Request)
		if r.TLS != nil {
			out.hsts = x.route.HSTS
		}
	}
	switch d := &x.decision; {
	case !admitted:
		x.route = nil // its error pages would be further requests
		x.fail(errBusy)
	case d.Response() != nil:
		x.respond(d.Response())
	case d.Err != nil:
		x.refuse(d.Status, d.Err)
	case d.Status != 0:
		if d.Location != "" {
			out.Header().Set("Location", d.Location)
		}
		applyOps(out.Header(), slices.Values(d.ResponseHeaders))
		out.WriteHeader(d.Status)
	case x.route.maxBodySize > 0 && r.ContentLength > x.route.maxBodySize:
		x.fail(&http.MaxBytesError{Limit: x.route.maxBodySize})
	case x.route.middleware != nil || len(d.OtherLimits()) > 0:
		x.prepareHeader()
		x.callMiddleware(out, c.junctionsOf(d.OtherLimits()))
	default:
		x.prepareHeader()
		x.forward()
	}
	out.end()
}

func (x *exchange) decide(c *config) {
	x.peer = x.h.peerOf(x.r)
	x.rec.Client.Addr = x.peer.client
	x.received.Request = rewritehttp.Of(x.r)
	x.identify()
	if x.r.Method == http.MethodOptions && x.r.RequestURI == "*" { // it asks about the server, not a route
		x.decision = site.Decision{Status: http.StatusOK}
		return
	}
	u, err := rewritehttp.URL(x.r)
	if x.r.ProtoMajor > 1 && !httpguts.ValidHeaderFieldName(x.r.Method) {
		err = errMethod // only the HTTP/1 server validates it
	}
	if err != nil {
		x.decision = site.Decision{Status: http.StatusBadRequest, Err: err}
		return
	}
	if x.peer.scheme != "" {
		u.Scheme = x.peer.scheme
	}
	c.site.DecideFor(x.peer.client, &x.decision, site.Request{URL: u, Header: &x.received, Port: x.h.opts.Port}, nil)
	x.rec.Client.URL, x.rec.Route = x.decision.Client, x.decision.Route
	x.route = c.routes[x.decision.Route]
	x.useForwardedHost()
}

func (x *exchange) finish(out *recorder) {
	if out.status != 0 && !out.ended { // something has panicked in the middle of the response
		x.client.breakOff()
	}
	defer x.client.finish(out.status == http.StatusSwitchingProtocols)
	if done := x.h.opts.Done; done != nil {
		x.rec.Err = cmp.Or(x.client.failure(), x.rec.Err)
		x.rec.Status = out.status
		x.rec.BytesOut += out.written
		x.rec.Duration = time.Since(x.rec.Start)
		done(x.client.r, x.rec)
	}
	x.release()
}
