package rewritehttp

// Finding the inverse of the rewrites that a request went through.

import (
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
)

// WithInverse is like [With], but also records the rewrite so that
// [ModifyResponse] can map the response back. client and u are the URLs
// before and after the rewrite, and result is from Apply or Result.Then. It
// allocates once, for the request together with its URL and context, so
// work that keeps the context also keeps the request from being collected. As after With, the
// caller has to remove the files of an upload.
//
// If r already came from WithInverse, the original client URL is kept. The two
// results are combined if r's URL has not changed in between, or if the new
// result is not a prefix replacement (see [rewrite.Result.Splice]).
func WithInverse(r *http.Request, client, u rewrite.URL, result rewrite.Result) *http.Request {
	return new(httpcopy.Record).Copy(r, &httpcopy.Change{Before: client, After: u, Result: result}, "")
}

// Inverse returns the inverse of all rewrites applied to r, which is the request of a handler
// behind [Middleware], ProxyRequest.Out after [SetUpstream], or Response.Request. The
// backend's names are r.Host, r.URL.Host and the host[:port] aliases. If r did
// not pass through Middleware or [WithInverse], the result is the zero Inverse. A request that
// [NewProxy] has sent always has one.
//
// For NewProxy, it also recognizes a host name of the request with the target's port, as nginx
// writes it, unless the port is 80 or 443. Inside a mount, it recognizes the client's host as well.
//
// Behind [Handler] or [Mount], it undoes the rewrite of the innermost one and any later rewrites.
// The outer ones are left to their own handlers.
//
// The backend's scheme becomes the client's, which is that of the connection unless [TrustHTTPS]
// says otherwise. If it is http, an https Location is mapped like this:
//
//   - That of an http backend, or of a handler in the same process, stays https, because a balancer may
//     have ended TLS.
//   - That of an https backend becomes http. If only a mount or a [ResponseWriter] maps it, after
//     [SetUpstream], it stays https for a request with X-Forwarded-Proto: https. That includes one from
//     the proxy's ErrorHandler.
//   - A redirect to the request's own URL stays https, because http would make a loop. The proxy then
//     has to listen for https as well.
//
// It also undoes a base path added by SetUpstream and the Forward rules run by
// NewProxy or [Transport]. It does not map paths after a rule that cannot be undone.
//
// With a base path, it also does not map them if a Forward rule has matched a path template, or has
// removed a part of the client's own path. Suppose that the client asks for /users/7, and the base path
// is /base. A Forward rule that trims /base is undone, but one that trims /base/users is not. If a Location
// that is left alone for this reason lies below the base path, a Handler or Mount around the proxy
// still maps it, as if the Forward rules had not run.
//
// To map the Destination header of a WebDAV request, call this once inside each Mount or Handler, and
// refuse the request if the result is false:
//
//	if value := r.Header.Get("Destination"); value != "" {
//		to, ok := rewritehttp.Inverse(r).Destination(value)
//		if !ok {
//			http.Error(w, "invalid Destination", http.StatusBadGateway)
//			return
//		}
//		r.Header.Set("Destination", to)
//	}
//
// A handler knows neither the path of a proxy's target nor its Forward rules, so its result would lie
// outside them. With a proxy, the innermost call therefore has to move into the proxy's Transport. Set the
// header there on a clone of the request, and return an error if the result is false.
// The URLs in WebDAV's XML are not mapped, because bodies are never rewritten.
func Inverse(r *http.Request, aliases ...string) rewrite.Inverse {
	rec := httpcopy.RecordOf(r)
	if rec == nil {
		return rewrite.Inverse{}
	}
	if r.URL.Host != "" && r.URL.Host != httpcopy.Host(r) {
		aliases = append(slices.Clip(aliases), r.URL.Host)
	}
	isCompleted := rec.OwnsURL(r) && strings.EqualFold(r.URL.Host, rec.Client.Host) // by the handler, to make links of it
	if namesUpstream(r) && !isCompleted || httpcopy.ProxiedOf(r) != nil {
		return inverseOfProxy(rec, r, aliases).WithRouter(rec.Router)
	}
	return inverseOfHandler(rec, r, aliases).WithRouter(rec.Router)
}

// inverseOfProxy returns the inverse for a request that is sent to the upstream which its URL names.
func inverseOfProxy(rec *httpcopy.Record, r *http.Request, aliases []string) rewrite.Inverse {
	upstream := currentURL(r)
	if rec.IsOfMount() {
		upstream.Path = withoutEdits(upstream.Path, rec.Mount())
	}
	x := exchangeOf(rec, r, upstream.Path)
	isMounted, isOfNewProxy := rec.Mount() != nil, httpcopy.ProxiedOf(r) != nil
	if isMounted || isOfNewProxy {
		x.UpstreamPort = unusualPort(r.URL.Host)
	}
	if isMounted && isOfNewProxy { // which has sent that host in X-Forwarded-Host
		asked := rec.First().Client
		aliases = append(slices.Clip(aliases), asked.Host, withoutDefaultPort(rec.BeforeBalancer(asked)))
	}
	return inrewrite.WithExchange(rewrite.NewInverse(publicURL(rec), upstream, rec.Result, aliases...), x)
}

// inverseOfHandler returns the inverse for the request of a handler in this process. If that handler is
// a proxy, only what SetUpstream has recorded is known of its upstream.
func inverseOfHandler(rec *httpcopy.Record, r *http.Request, aliases []string) rewrite.Inverse {
	client, upstream := rec.Client, currentURL(r)
	// A handler may change the path that it was given, as gin does to redirect to a final slash.
	isEdited := rec.OwnsURL(r) && !namesUpstream(r) && !strings.HasSuffix(upstream.Path, rec.NewPath)
	if isEdited || rec.IsOfMount() {
		upstream.Path = rec.NewPath
	}
	if upstream.Scheme == "" && r.TLS == nil && httpcopy.TrustsHTTPS(rec) { // it decides which port is the default
		upstream.Scheme, client.Host = "https", strings.TrimSuffix(client.Host, ":443")
	}
	x := exchangeOf(rec, r, upstream.Path)
	x.InProcess = true
	if rec.HasSecureBackend() {
		x.SecureBackend, upstream.Scheme = true, "" // any other came from the request line
	}
	if to := rec.Mount().Upstream(); to != nil && !to.HasBase() { // or the mount would map it without the later rewrites
		aliases, x.UpstreamPort = append(slices.Clip(aliases), to.Address), unusualPort(to.Address)
		upstream.Scheme = to.Scheme
	}
	return inrewrite.WithExchange(rewrite.NewInverse(client, upstream, rec.Result, aliases...), x)
}

// inverseOfMount returns the inverse for the writer of a Handler, whose request has gone to an upstream
// unless to is nil. It reads nothing of the request, which the next handler may have changed, or may
// still be changing behind http.TimeoutHandler.
func inverseOfMount(m *httpcopy.Mount, to *httpcopy.Upstream) rewrite.Inverse {
	rec := &m.Record
	client, upstream := publicURL(rec), rewrite.URL{Host: m.NewHost, Path: rec.NewPath}
	x := inspect.Exchange{Record: rec, InProcess: true}
	var aliases []string
	if to != nil {
		upstream.Scheme, upstream.Path = to.Scheme, joinPaths(to.Base, rec.NewPath)
		aliases, x.UpstreamPort = []string{to.Address, to.Host}, unusualPort(to.Address)
		x.SecureBackend, x.RestoresPrefix = rec.HasSecureBackend(), upstream.Path == client.Path
	}
	return inrewrite.WithExchange(rewrite.NewInverse(client, upstream, rec.Result, aliases...), x)
}

// currentURL returns the scheme, Host header and path that r has now.
func currentURL(r *http.Request) rewrite.URL {
	return rewrite.URL{Scheme: r.URL.Scheme, Host: httpcopy.Host(r), Path: httpcopy.EscapedPath(r.URL, "")}
}

// exchangeOf returns what is known about r for both a proxy and a handler. sent is the upstream's path.
func exchangeOf(rec *httpcopy.Record, r *http.Request, sent string) inspect.Exchange {
	x := inspect.Exchange{Record: rec, RestoresPrefix: sent == rec.Client.Path && sent != rec.NewPath}
	if rec.Mount() != nil {
		x.Public = uint8(httpcopy.PublicKinds(r))
	}
	return x
}

// publicURL returns the client's URL as it was in front of a balancer that has ended TLS.
func publicURL(rec *httpcopy.Record) rewrite.URL { return rec.BeforeBalancer(rec.Client) }

// withoutEdits returns the path that an upstream would have got in place of sent, had no handler
// changed it between m and SetUpstream. Such a change must not be taken for a base path.
func withoutEdits(sent string, m *httpcopy.Mount) string {
	to := m.Upstream()
	if to == nil {
		return sent
	}
	addedLater, ok := strings.CutSuffix(sent, to.Path)
	if !ok {
		return sent
	}
	return addedLater + joinPaths(to.Base, m.Record.NewPath)
}

// withoutDefaultPort returns the host of u, with a port only if that is not the default of its scheme.
func withoutDefaultPort(u rewrite.URL) string {
	name, port := hostname.Split(u.Host)
	if port == hostname.DefaultPort(u.Scheme) {
		return name
	}
	return u.Host
}

// unusualPort returns the port of an address, unless the client's own URLs are likely to have it.
func unusualPort(address string) string {
	_, port := hostname.Split(address)
	if port == "80" || port == "443" {
		return ""
	}
	return port
}

// namesUpstream reports whether a proxy has given r a server to connect to. A scheme alone can come
// from a middleware that reads X-Forwarded-Proto, and a whole URL from the client's request line.
func namesUpstream(r *http.Request) bool {
	if r.URL.Scheme == "" || r.URL.Host == "" {
		return false
	}
	asked, err := rewrite.Parse(r.RequestURI)
	return err != nil || asked.Scheme != r.URL.Scheme || asked.Host != r.URL.Host
}
