package sitehttp

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
)

type errorPage struct {
	*ingress.ErrorPage
	route *route
}

// kept returns the status that the page has for an error, or 0 if that is up to its backend.
func (p *errorPage) kept(status int) int {
	if p.KeepStatus {
		return status
	}
	return 0
}

// asError gives the response with a page the status of the error. What a file server says about
// caching and ranges concerns its file, and would make a cache keep the error for the client's URL.
func asError(res *http.Response, status int) {
	res.StatusCode = status
	if res.Header == nil { // Options.Transport may leave it so
		res.Header = make(http.Header)
	}
	res.Header.Set("Cache-Control", "no-store")
	for _, name := range [...]string{"Expires", "Etag", "Last-Modified", "Accept-Ranges"} {
		delete(res.Header, name)
	}
}

// aside returns an exchange for a request of the Handler's own, to a secondary route.
// It has no body, and shares nothing with x that is recycled.
func (x *exchange) aside(ctx context.Context, w http.ResponseWriter, to *route, method string, u rewrite.URL) *exchange {
	r := &http.Request{Method: method, ProtoMajor: x.r.ProtoMajor, ProtoMinor: x.r.ProtoMinor, Body: http.NoBody}
	y := x.h.newExchange(w, r.WithContext(ctx))
	y.route, y.peer, y.rec.Start, y.header = to, x.peer, time.Now(), x.header.Clone()
	y.decision.Client, y.decision.Rewritten, y.decision.RequestHeaders = x.decision.Client, u, x.decision.RequestHeaders
	y.r.Header, y.received.Request = y.header, rewritehttp.Of(y.r)
	for _, name := range [...]string{"Connection", "Upgrade", "Expect"} {
		delete(y.header, name)
	}
	return y
}

// sendErrorPage answers with the route's page for a status, if it has one and its
// backend responds.
func (x *exchange) sendErrorPage(status int, fromBackend bool) bool {
	if x.route == nil {
		return false
	}
	i := slices.IndexFunc(x.route.pages, func(p errorPage) bool {
		return slices.Contains(p.Status, status) && (p.Intercept || !fromBackend)
	})
	if i < 0 {
		return false
	}
	if len(x.header) == 0 { // the request was refused before it needed them
		x.prepareHeader()
	}
	method := http.MethodGet
	if x.r.Method == http.MethodHead {
		method = http.MethodHead
	}
	u := x.decision.Client
	u.Path = "/"
	ctx := x.r.Context()
	if x.client.failure() != nil { // giving up on a client's body has canceled its request
		ctx = context.WithoutCancel(ctx)
	}
	y := x.aside(ctx, x.w, x.route.pages[i].route, method, u)
	defer y.release()
	y.keptStatus = x.route.pages[i].kept(status)
	y.decision.ResponseHeaders = x.decision.ResponseHeaders
	// The first two concern the resource that was asked for, and would cut the page short.
	maps.DeleteFunc(y.header, func(name string, _ []string) bool {
		return name == "Range" || strings.HasPrefix(name, "If-") || namesClient(x.route.Entry, name)
	})
	x.describeError(y.header, status)
	x.closeIfUnread()
	y.forward()
	return !y.unanswered
}

// namesClient reports whether one of the guards of e vouches for a header. In a request
// that has not passed them all, it may be forged.
func namesClient(e *ingress.Entry, header string) bool {
	same := func(name string) bool { return bytes.Equal(token.Fold(nil, name), token.Fold(nil, header)) }
	for _, p := range e.Policies {
		if spec, ok := p.Spec.(interface{ HeaderNames() []string }); ok && slices.ContainsFunc(spec.HeaderNames(), same) {
			return true
		}
	}
	return false
}

// describeError sets the headers that the backend of an error page expects.
func (x *exchange) describeError(h http.Header, status int) {
	var service ingress.Service
	if len(x.route.Backends) > 0 {
		service = x.route.Backends[0].Service
	}
	h["X-Format"] = h["Accept"]
	h.Set("X-Code", strconv.Itoa(status))
	h.Set("X-Original-Uri", string(x.decision.Client.AppendTarget(nil)))
	h.Set("X-Namespace", x.route.Source.Namespace)
	h.Set("X-Ingress-Name", x.route.Source.Name)
	h.Set("X-Service-Name", service.Name)
	h.Set("X-Service-Port", cmp.Or(service.PortName, strconv.Itoa(service.Port)))
}

// intercept answers with an error page in place of a backend's response, if there is one.
func (x *exchange) intercept(res *http.Response) bool {
	if challenge, h := res.Header["Www-Authenticate"], x.w.Header(); len(challenge) > 0 {
		// The page needs it too, or a browser would not ask for a password.
		h["Www-Authenticate"] = slices.Concat(h["Www-Authenticate"], challenge)
		delete(res.Header, "Www-Authenticate")
	}
	return x.sendErrorPage(res.StatusCode, true)
}
