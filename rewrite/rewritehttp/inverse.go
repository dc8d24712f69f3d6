package rewritehttp

// Making the rewrite.Inverse that maps a request's response back. The entry point is the function Inverse.
//
// In all examples, the client asks shop.example for /shop/cart, and a rule removes /shop. An Inverse needs the URL
// on both sides. The client's is in the Records that the rewrites have left in the request's context. The upstream's
// has one of three sources:
//
//	inverseOfProxy    an outgoing request: http://web:9001/v2/cart
//	inverseOfHop      the Hop that SetUpstream has recorded for the handlers around a proxy, which never see that request
//	inverseOfHandler  the request of a handler in this process, which is itself the upstream: /cart
//
// The /v2 is a "base path", the path of the proxy's target. aliases are further hosts that count as the upstream's.

import (
	"net/http"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
)

// WithInverse is like [With], but also records the rewrite so that
// [ModifyResponse] can map the response back. client and u are the URLs
// before and after the rewrite, and result is from Apply or Result.Then. It
// allocates once, for the request together with its URL and context, so
// work that keeps the context also keeps the request from being collected. As after With, the
// caller has to remove the files of an upload.
//
// If r already came from WithInverse, both rewrites are undone, provided that r's path has not changed in between,
// or has only got a prefix.
func WithInverse(r *http.Request, client, u rewrite.URL, result rewrite.Result) *http.Request {
	return new(httpcopy.Record).Copy(r, &httpcopy.Change{Before: client, After: u, Result: result}, "")
}

// Inverse returns the inverse of all rewrites applied to r, which is the request of a handler
// behind [Middleware], ProxyRequest.Out after [SetUpstream], or Response.Request. The
// backend's names are r.Host, r.URL.Host and the host[:port] aliases. If nothing
// has recorded a rewrite of r, as Middleware, [Handler], [Mount] and [WithInverse] do, the result is
// the zero Inverse. A request that [NewProxy] has sent always has a recorded rewrite.
//
// For NewProxy, it also recognizes a host name of the request with the target's scheme and port, as nginx
// writes it, or with that port and the client's https, unless the port is 80 or 443. Inside a mount, it recognizes the client's host as well.
//
// Behind [Handler] or [Mount], it undoes the rewrite of the innermost one and any later rewrites.
// The outer ones are left to their own handlers. For the request of a NewProxy, a Handler that it looks through does not count.
//
// # Schemes
//
// The backend's scheme becomes the client's, which is that of the connection unless [TrustHTTPS]
// says otherwise. If the client uses http, an https Location is mapped like this:
//
//   - From an http backend, or from a handler in the same process, it stays https, because a balancer
//     may have ended TLS.
//   - From an https backend, it becomes http. But it stays https if the request has X-Forwarded-Proto: https
//     and only a mount or a [ResponseWriter] maps it, after [SetUpstream]. A Location from the
//     proxy's ErrorHandler counts as the backend's here.
//   - A redirect to the request's own URL stays https, because http would make a loop. The proxy then
//     has to listen for https as well.
//
// # Base paths and Forward rules
//
// The inverse also undoes a base path added by SetUpstream, and the Forward rules run by
// NewProxy or [Transport].
//
// # WebDAV
//
// A [ProxyTransport] maps the Destination header of a WebDAV request by itself. For a server in this process,
// call this once inside each Mount or Handler, and refuse the request if the result is false:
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
// Do not do that in front of a proxy, whose transport then leaves the header alone. A handler knows neither the
// path of the proxy's target nor its Forward rules, so its result would lie outside them.
// The URLs in WebDAV's XML are not mapped, because bodies are never rewritten.
func Inverse(r *http.Request, aliases ...string) rewrite.Inverse {
	rec := httpcopy.RecordOf(r)
	if rec == nil {
		return rewrite.Inverse{}
	}
	if r.URL.Host != "" && r.URL.Host != httpcopy.Host(r) {
		aliases = append(slices.Clip(aliases), r.URL.Host)
	}
	// r is a proxy's outgoing request if its URL names an upstream, or if NewProxy has made it (ProxiedOf). The
	// exception is a handler that has set http://shop.example just to build links. It edits the very url.URL that
	// the rewrite gave it (OwnsURL), whereas a proxy edits a copy.
	isOnlyForLinks := rec.OwnsURL(r) && strings.EqualFold(r.URL.Host, rec.Client().Host)
	var v rewrite.Inverse
	switch hop := rec.Mount().Hop(); {
	case namesUpstream(r) && !isOnlyForLinks || httpcopy.ProxiedOf(r) != nil:
		v = inverseOfProxy(rec, r, aliases)
	case hop != nil:
		v = inverseOfHop(rec, httpcopy.Host(r), hop, aliases)
	default:
		v = inverseOfHandler(rec, r, aliases)
	}
	x := inrewrite.Exchange(v)
	if rec.Mount() != nil {
		x.Public = uint8(httpcopy.PublicKinds(r))
	} else {
		x.Referer = r.Header.Get("Referer")
	}
	return inrewrite.WithExchange(v, x).WithRouter(rec.Router)
}

// inverseOfProxy returns the inverse for a request that is sent to the upstream which its URL names.
func inverseOfProxy(rec *httpcopy.Record, r *http.Request, aliases []string) rewrite.Inverse {
	upstream, x := currentURL(r), exchangeOf(rec)
	if rec.IsOfMount() { // the latest rewrite is a mount's, but a handler may have edited the path since
		upstream.Path = withoutEdits(upstream.Path, rec.Mount())
	}
	isMounted, isOfNewProxy := rec.Mount() != nil, httpcopy.ProxiedOf(r) != nil
	if isMounted || isOfNewProxy { // for the target http://web:9001, nginx writes http://shop.example:9001/login
		x.UpstreamPort = hostname.UnusualPort(r.URL.Host)
	}
	// Inside a mount, however far out it is, NewProxy sends the client's host in X-Forwarded-Host. The backend may
	// then write http://shop.example/login even if a rule has set another Host.
	if isMounted && isOfNewProxy {
		aliases = append(slices.Clip(aliases), x.PublicHost, withoutDefaultPort(publicURL(rec)))
	}
	return inrewrite.WithExchange(inverseOf(rec, urlBeforeBalancer(rec), upstream, aliases), x)
}

// inverseOfHop returns the inverse for a handler that has had the given Host, and has called a proxy. Its response
// may also be from this process, as from an ErrorHandler. If hop is nil, it is.
func inverseOfHop(rec *httpcopy.Record, host string, hop *httpcopy.Hop, aliases []string) rewrite.Inverse {
	upstream, x := rewrite.URL{Host: host, Path: rec.NewPath}, exchangeOf(rec)
	x.InProcess = true
	if hop != nil {
		upstream.Scheme, upstream.Path = hop.Scheme, joinPaths(hop.Base, rec.NewPath)
		aliases = append(slices.Clip(aliases), hop.Address, hop.Host)
		x.UpstreamPort, x.SecureBackend = hostname.UnusualPort(hop.Address), rec.HasSecureBackend()
	}
	return inrewrite.WithExchange(inverseOf(rec, urlBeforeBalancer(rec), upstream, aliases), x)
}

// inverseOfMount reads nothing of the request, which the next handler may have changed, or may still be changing
// behind http.TimeoutHandler.
func inverseOfMount(m *httpcopy.Mount, hop *httpcopy.Hop) rewrite.Inverse {
	return inverseOfHop(&m.Record, m.NewHost, hop, nil)
}

// inverseOfHandler returns the inverse for a handler that has recorded no Hop.
func inverseOfHandler(rec *httpcopy.Record, r *http.Request, aliases []string) rewrite.Inverse {
	client, upstream, x := rec.Client(), currentURL(r), exchangeOf(rec)
	x.InProcess = true
	// The handler may have edited its path, as gin does to redirect /cart to /cart/. Removing /shop does not give that
	// path, so the recorded /cart is used. Directly behind a mount, the recorded path is always used.
	handlerEditedPath := rec.OwnsURL(r) && !namesUpstream(r) && !strings.HasSuffix(upstream.Path, rec.NewPath)
	if handlerEditedPath || rec.IsOfMount() {
		upstream.Path = rec.NewPath
	}
	// If a balancer has ended TLS, the default port is 443, so //shop.example:443/login names this host.
	if upstream.Scheme == "" && r.TLS == nil && httpcopy.TrustsHTTPS(rec) {
		upstream.Scheme, client.Host = "https", strings.TrimSuffix(client.Host, ":443")
	}
	// Outside a mount, SetUpstream records only whether the backend uses https. Its URLs then have to get the
	// client's scheme. An empty scheme stands for any, and replaces an "http" that the request line may have had.
	if rec.HasSecureBackend() {
		x.SecureBackend, upstream.Scheme = true, ""
	}
	return inrewrite.WithExchange(inverseOf(rec, client, upstream, aliases), x)
}

// inverseOf returns the inverse of the rewrites of rec and of its outer Records.
func inverseOf(rec *httpcopy.Record, client, upstream rewrite.URL, aliases []string) rewrite.Inverse {
	if rec.Outer() == nil {
		return rewrite.NewInverse(client, upstream, rec.Result, aliases...)
	}
	legs := make([]inrewrite.Leg, 0, 2)
	for ; rec != nil; rec = rec.Outer() {
		legs = append(legs, inrewrite.Leg{Before: rec.Before, NewPath: rec.NewPath, Result: rec.Result})
	}
	slices.Reverse(legs)
	return inrewrite.NewInverse(client, upstream, legs, aliases...)
}

func currentURL(r *http.Request) rewrite.URL {
	return rewrite.URL{Scheme: r.URL.Scheme, Host: httpcopy.Host(r), Path: httpcopy.EscapedPath(r.URL, "")}
}

func exchangeOf(rec *httpcopy.Record) inspect.Exchange {
	x := inspect.Exchange{Record: rec, PublicHost: rec.First().Before.Host}
	if mount := rec.Mount(); mount != nil {
		x.Referer = mount.Referer
	}
	return x
}

// publicURL returns the URL that the client has asked for, in front of all mounts and of a balancer.
func publicURL(rec *httpcopy.Record) rewrite.URL { return rec.BeforeBalancer(rec.First().Before) }

// urlBeforeBalancer returns the client's URL as it was in front of a balancer that has ended TLS.
func urlBeforeBalancer(rec *httpcopy.Record) rewrite.URL { return rec.BeforeBalancer(rec.Client()) }

// withoutEdits returns the path that an upstream would have got in place of sent, had no handler changed
// it between m and SetUpstream. If a handler has made /x/cart of /cart, and the base path is /v2, then sent is
// /v2/x/cart and the result is /v2/cart. Otherwise the Inverse would take /v2/x for the base path.
func withoutEdits(sent string, m *httpcopy.Mount) string {
	to := m.Hop()
	if to == nil {
		return sent
	}
	addedLater, ok := strings.CutSuffix(sent, to.Path) // a prefix that was added after SetUpstream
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

// namesUpstream reports whether a proxy has given r a server to connect to. A scheme alone can come
// from a middleware that reads X-Forwarded-Proto, and a whole URL from the client's request line.
func namesUpstream(r *http.Request) bool {
	if r.URL.Scheme == "" || r.URL.Host == "" {
		return false
	}
	asked, err := rewrite.Parse(r.RequestURI)
	return err != nil || asked.Scheme != r.URL.Scheme || asked.Host != r.URL.Host
}
