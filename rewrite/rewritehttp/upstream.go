package rewritehttp

// Sending a request to an upstream.

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"net/http/httputil"
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// SetUpstream routes pr.Out to target, like ProxyRequest.SetURL: it sets the
// scheme and address and prepends target's path and query, preserving escapes.
// Unlike SetURL it keeps the Host header. target is not modified.
//
// It is a part for a proxy that you build by hand; [NewProxy] is a whole one. Give yours a
// [NewProxyTransport], because the default transport obeys HTTP_PROXY, and a forward proxy would
// connect to the Host that the client has chosen. As NewProxy does, SetUpstream withdraws an offer to
// upgrade to HTTP or TLS, and closes the backend's connection after a login by NTLM, Negotiate or Kerberos. It also
// closes that after an offer with a body, which a backend that declines the offer may read as another request.
// It wraps the body of an HTTP/1 request, so that [ModifyResponse] can treat an early answer.
//
// It refuses a request whose Connection header names another of its headers that is not hop-by-hop, because a
// middleware may have set that one, and one with an invalid method or trailer. It then cancels the context of pr.Out, which is never sent. Let your
// ErrorHandler answer 400 if its error, or the [context.Cause] of its request, matches [rewrite.ErrRefused].
//
// It also restores the query that [Middleware] or [With] produced, from which
// httputil has dropped parameters it cannot parse, such as "a=1;b=2". Edit
// Out's query only after this call, and note that URL.Query may not show all of
// it. The query is not restored if pr.In did not come from With, if pr.Out did,
// or if [Apply] ran query rules on pr.Out. Unlike NewProxy, it restores the query even if a
// middleware has checked the request's Form, which lacks those parameters.
//
// A [Handler] or [Mount] around the proxy learns of target, and maps its URLs back. If the backend uses another
// name for itself, [Inverse] has to get that as an alias. Only [ModifyResponse] keeps a redirect that cannot be
// mapped from showing the backend's address.
//
// Forward rules in [Transport] see the joined path, and target's host if
// Out.Host is empty. To avoid that, use a target without a path and add the
// prefix with a rule.
func SetUpstream(pr *httputil.ProxyRequest, target *url.URL) {
	if refusal := checkRequest(pr); refusal != nil {
		makeUnsendable(pr.Out, refusal)
		return
	}
	restoreQuery(pr)
	if httpcopy.IsCopyOrMove(pr.Out) && httpcopy.RecordOf(pr.Out) == nil { // without which a ProxyTransport would not know of target's path
		u, _ := URL(pr.Out) // which is zero for an invalid one, and so maps nothing
		*pr.Out = *pr.Out.WithContext(WithInverse(pr.Out, u, u, rewrite.Result{}).Context())
	}
	sendTo(pr, target)
	withdrawOfferOfHTTP(pr.Out.Header)
	forward.IsolateConnection(pr)
	if pr.In.ProtoMajor < 2 {
		forward.WrapUpload(pr)
	}
	if ctx := pr.Out.Context(); httptrace.ContextClientTrace(ctx) != nil { // which callersInterimHook has to find
		*pr.Out = *pr.Out.WithContext(context.WithValue(ctx, httpcopy.OutKey{}, &pr.Out))
	}
}

// restoreQuery gives pr.Out the exact query of pr.In, under the conditions that SetUpstream names.
func restoreQuery(pr *httputil.ProxyRequest) {
	if httpcopy.FromSameCopy(pr.In, pr.Out) {
		pr.Out.URL.RawQuery = pr.In.URL.RawQuery
	}
}

// sendTo gives pr.Out the scheme and address of target, and puts its path and query in front.
func sendTo(pr *httputil.ProxyRequest, target *url.URL) {
	out := pr.Out.URL
	if target.RawQuery != "" && out.RawQuery != "" {
		out.RawQuery = target.RawQuery + "&" + out.RawQuery
	} else {
		out.RawQuery += target.RawQuery
	}
	httpcopy.RefreshQuery(pr.Out)
	base, path := httpcopy.SentPath(target), httpcopy.EscapedPath(out, "")
	httpcopy.SetPath(out, joinPaths(base, path))
	out.Scheme, out.Host = target.Scheme, target.Host
	noteUpstream(pr, base)
}

// noteUpstream tells the writers around a proxy where the request goes, since they never see pr.Out.
func noteUpstream(pr *httputil.ProxyRequest, base string) {
	rec, out := httpcopy.RecordOf(pr.Out), pr.Out.URL
	if rec == nil {
		return
	}
	rec.SetSecureBackend(out.Scheme == "https" && urlBeforeBalancer(rec).Scheme != "https" && !isForwardedFromHTTPS(pr.In))
	if m := rec.Mount(); m != nil {
		path := httpcopy.EscapedPath(out, "")
		m.SetHop(&httpcopy.Hop{Scheme: out.Scheme, Address: out.Host, Host: pr.Out.Host, Base: base, Path: path})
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
