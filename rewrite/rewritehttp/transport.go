package rewritehttp

// Running Forward rules for each attempt.

import (
	"net/http"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/serve/notes"
	"github.com/readdress/readdress/rewrite"
)

// Transport returns a RoundTripper that applies Forward rules to a copy of each
// request and passes it to next, or to http.DefaultTransport if next is nil.
// forward returns the program for the request's backend and may be called
// concurrently. If that is nil or has no Forward rules, the request is passed
// on unchanged. A client's retry logic should wrap this RoundTripper and set URL.Host
// for each attempt. For a proxy, use package splithttp.
//
// [NewProxy] runs the Forward rules of a route by itself, and Transport then skips that program. Use
// Transport for rules that belong to a backend, or in a proxy or client of your own. In a proxy, pass a
// [NewProxyTransport] as next: http.DefaultTransport obeys HTTP_PROXY, which lets the Host header choose
// the destination.
//
// It does not clean the URL. The response's Request is the copy, and
// CloseIdleConnections is forwarded to next.
//
// If the rewrite is rejected, it closes the body and returns an error that
// matches [rewrite.ErrRefused]. ReverseProxy.ErrorHandler should then respond
// with 400, not 502.
func Transport(forward func(*http.Request) *rewrite.Program, next http.RoundTripper) http.RoundTripper {
	if next == nil {
		next = http.DefaultTransport
	}
	return &transport{forward, next}
}

type transport struct {
	forward func(*http.Request) *rewrite.Program
	next    http.RoundTripper
}

func (t *transport) RoundTrip(r *http.Request) (*http.Response, error) {
	p := t.forward(r)
	if !httpcopy.HasForwardRules(p) || httpcopy.ProxiedOf(r).HasForwarded(p) {
		return t.next.RoundTrip(r)
	}
	rewritten, err := withForwardRules(p, r)
	if err != nil {
		return nil, refuse(r, err)
	}
	return t.next.RoundTrip(rewritten)
}

// refuse does what a RoundTripper owes a request that it does not send, and returns err.
func refuse(r *http.Request, err error) error {
	if r.Body != nil {
		r.Body.Close()
	}
	notes.Fail(r, err)
	return err
}

// CloseIdleConnections is what http.Client.CloseIdleConnections calls.
func (t *transport) CloseIdleConnections() {
	if c, ok := t.next.(interface{ CloseIdleConnections() }); ok {
		c.CloseIdleConnections()
	}
}

// withForwardRules returns a copy of r on which those of p have run.
func withForwardRules(p *rewrite.Program, r *http.Request) (*http.Request, error) {
	before, err := URL(r)
	if err != nil {
		return nil, err
	}
	u := before
	result, err := notes.Apply(r, p, rewrite.Forward, &u)
	if err != nil {
		return nil, err
	}
	mustParse := httpcopy.HasParsedForm(r) && httpcopy.ProxiedOf(r) != nil // NewProxy has counted too early for these rules
	if mustParse && hasTooManyPairs(r, u.RawQuery) {
		return nil, errTooManyPairs
	}
	if httpcopy.RecordOf(r) == nil {
		return With(r, u), nil
	}
	return new(httpcopy.Record).CopyForward(r, &httpcopy.Change{Before: before, After: u, Result: result}), nil
}
