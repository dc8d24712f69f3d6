package rewritehttp

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// SetUpstream routes pr.Out to target, like ProxyRequest.SetURL: it sets the
// scheme and address and prepends target's path and query, preserving escapes.
// Unlike SetURL it keeps the Host header. target is not modified.
//
// It also restores the query that [Middleware] or [With] produced, from which
// httputil has dropped parameters it cannot parse, such as "a=1;b=2". Edit
// Out's query only after this call, and note that URL.Query may not show all of
// it. The query is not restored if pr.In did not come from With, if pr.Out did,
// or if [Apply] ran query rules on pr.Out.
//
// A [Handler] or [Mount] around the proxy learns of target, and maps its URLs back.
//
// Forward rules in [Transport] see the joined path, and target's host if
// Out.Host is empty. To avoid that, use a target without a path and add the
// prefix with a rule.
func SetUpstream(pr *httputil.ProxyRequest, target *url.URL) {
	out := pr.Out.URL
	if httpcopy.FromSameCopy(pr.In, pr.Out) {
		out.RawQuery = pr.In.URL.RawQuery
	}
	if target.RawQuery != "" && out.RawQuery != "" {
		out.RawQuery = target.RawQuery + "&" + out.RawQuery
	} else {
		out.RawQuery += target.RawQuery
	}
	base := httpcopy.EscapedPath(target, "")
	httpcopy.SetPath(out, joinPaths(base, httpcopy.EscapedPath(out, "")))
	out.Scheme, out.Host = target.Scheme, target.Host
	noteUpstream(pr, base)
}

// noteUpstream tells the writers around a proxy where the request goes, since they never see pr.Out.
func noteUpstream(pr *httputil.ProxyRequest, base string) {
	w, out := httpcopy.RecordOf(pr.Out), pr.Out.URL
	if w == nil {
		return
	}
	w.SetSecureBackend(out.Scheme == "https" && publicURL(w).Scheme != "https" && !isForwardedFromHTTPS(pr.In))
	if m := w.Mount(); m != nil {
		path := httpcopy.EscapedPath(out, "")
		m.SetUpstream(&httpcopy.Upstream{Scheme: out.Scheme, Address: out.Host, Host: pr.Out.Host, Base: base, Path: path})
	}
}

// isForwardedFromHTTPS reads a header that any client can send. So it may only keep a URL from
// becoming http, and must never make one https.
func isForwardedFromHTTPS(r *http.Request) bool {
	first, _, _ := strings.Cut(r.Header.Get(forwardedProto), ",")
	return strings.EqualFold(strings.TrimSpace(first), "https")
}

// joinPaths joins two escaped paths at one slash.
func joinPaths(base, path string) string {
	base = strings.TrimSuffix(base, "/")
	if base != "" && base[0] != '/' {
		base = "/" + base
	}
	if path[0] != '/' {
		base += "/"
	}
	return base + path
}

// Transport returns a RoundTripper that applies Forward rules to a copy of each
// request and passes it to next, or to http.DefaultTransport if next is nil.
// forward returns the program for the request's backend and may be called
// concurrently. If that is nil or has no Forward rules, the request is passed
// on unchanged. Retry logic should wrap this RoundTripper and set URL.Host for
// each attempt.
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
	if p.Touches(rewrite.Forward) == 0 {
		return t.next.RoundTrip(r)
	}
	u, err := URL(r)
	before := u
	var result rewrite.Result
	if err == nil {
		result, err = p.Apply(rewrite.Forward, &u, nil)
	}
	if err != nil {
		if r.Body != nil {
			r.Body.Close()
		}
		return nil, err
	}
	if httpcopy.RecordOf(r) != nil {
		return t.next.RoundTrip(new(httpcopy.Record).CopyForward(r, &httpcopy.Change{Before: before, After: u, Result: result}))
	}
	return t.next.RoundTrip(With(r, u))
}

// CloseIdleConnections is what http.Client.CloseIdleConnections calls.
func (t *transport) CloseIdleConnections() {
	if c, ok := t.next.(interface{ CloseIdleConnections() }); ok {
		c.CloseIdleConnections()
	}
}
