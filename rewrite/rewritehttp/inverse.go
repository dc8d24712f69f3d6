package rewritehttp

// Making the rewrite.Inverse that maps a request's response back. The entry point is the function Inverse.
//
// In all examples, the client asks shop.example for /shop/cart, and a rule removes /shop. An Inverse needs the URL
// on both sides. The client's is in rec, the Record that the rewrites have left in the request's context, with the
// path before them (rec.Client.Path) and after them (rec.NewPath, /cart). The upstream's depends on who asks:
//
//	inverseOfProxy    reads it from an outgoing request: http://web:9001/v2/cart
//	inverseOfHandler  reads it from the request of a handler in this process: /cart
//	inverseOfMount    has no request, since a mount (a Handler or Mount) maps from outside; it uses recorded values
//
// The /v2 is a "base path", the path of the proxy's target. Each of the three ends in rewrite.NewInverse, and each
// "if" before that serves one special set-up. aliases are further hosts that count as the upstream's, and x, an
// inspect.Exchange, holds the facts that NewInverse has no parameter for.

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
// backend's names are r.Host, r.URL.Host and the host[:port] aliases. If nothing
// has recorded a rewrite of r, as Middleware, [Handler], [Mount] and [WithInverse] do, the result is
// the zero Inverse. A request that [NewProxy] has sent always has a recorded rewrite.
//
// For NewProxy, it also recognizes a host name of the request with the target's scheme and port, as nginx
// writes it, unless the port is 80 or 443. Inside a mount, it recognizes the client's host as well.
//
// Behind [Handler] or [Mount], it undoes the rewrite of the innermost one and any later rewrites.
// The outer ones are left to their own handlers.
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
// The inverse also undoes a base path added by SetUpstream and the Forward rules run by
// NewProxy or [Transport]. It does not map paths after a rule that cannot be undone.
//
// With a base path, it also does not map them if a Forward rule has matched a path template, or has
// removed a part of the client's own path. Suppose that the client asks for /users/7, and the base path
// is /base. A Forward rule that trims /base is undone, but one that trims /base/users is not. Even then,
// a Handler or Mount around the proxy maps a Location below the base path, as if the Forward rules had
// not run: inside Mount("/shop"), /base/login becomes /shop/login.
//
// # WebDAV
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
	// r is a proxy's outgoing request if its URL names an upstream, or if NewProxy has made it (ProxiedOf). The
	// exception is a handler that has set http://shop.example just to build links. It edits the very url.URL that
	// the rewrite gave it (OwnsURL), whereas a proxy edits a copy.
	isOnlyForLinks := rec.OwnsURL(r) && strings.EqualFold(r.URL.Host, rec.Client.Host)
	if namesUpstream(r) && !isOnlyForLinks || httpcopy.ProxiedOf(r) != nil {
		return inverseOfProxy(rec, r, aliases).WithRouter(rec.Router)
	}
	return inverseOfHandler(rec, r, aliases).WithRouter(rec.Router)
}

// inverseOfProxy returns the inverse for a request that is sent to the upstream which its URL names.
func inverseOfProxy(rec *httpcopy.Record, r *http.Request, aliases []string) rewrite.Inverse {
	upstream := currentURL(r)
	if rec.IsOfMount() { // the latest rewrite is a mount's, but a handler may have edited the path since
		upstream.Path = withoutEdits(upstream.Path, rec.Mount())
	}
	x := exchangeOf(rec, r, upstream.Path)
	isMounted, isOfNewProxy := rec.Mount() != nil, httpcopy.ProxiedOf(r) != nil
	if isMounted || isOfNewProxy { // for the target http://web:9001, nginx writes http://shop.example:9001/login
		x.UpstreamPort = unusualPort(r.URL.Host)
	}
	// Inside a mount, however far out it is, NewProxy sends the client's host in X-Forwarded-Host. The backend may
	// then write http://shop.example/login even if a rule has set another Host.
	if isMounted && isOfNewProxy {
		asked := rec.First().Client
		aliases = append(slices.Clip(aliases), asked.Host, withoutDefaultPort(rec.BeforeBalancer(asked)))
	}
	return inrewrite.WithExchange(rewrite.NewInverse(urlBeforeBalancer(rec), upstream, rec.Result, aliases...), x)
}

// inverseOfHandler returns the inverse for the request of a handler in this process. That handler is the
// upstream, so the two sides are normally rec.Client, /shop/cart, and the URL of r, /cart. Four special cases
// correct them. Cases 2 to 4 each set upstream.Scheme, and the last one that applies wins.
func inverseOfHandler(rec *httpcopy.Record, r *http.Request, aliases []string) rewrite.Inverse {
	client, upstream := rec.Client, currentURL(r)
	// 1. The handler has edited its path, as gin does to redirect /cart to /cart/. Removing /shop does not give that
	// path, so the recorded /cart is used. Directly behind a mount, the recorded path is always used.
	handlerEditedPath := rec.OwnsURL(r) && !namesUpstream(r) && !strings.HasSuffix(upstream.Path, rec.NewPath)
	if handlerEditedPath || rec.IsOfMount() {
		upstream.Path = rec.NewPath
	}
	// 2. A balancer has ended TLS. The default port is then 443, so //shop.example:443/login names this host.
	if upstream.Scheme == "" && r.TLS == nil && httpcopy.TrustsHTTPS(rec) {
		upstream.Scheme, client.Host = "https", strings.TrimSuffix(client.Host, ":443")
	}
	x := exchangeOf(rec, r, upstream.Path)
	x.InProcess = true
	// 3. The handler is itself a proxy, and SetUpstream has recorded an https backend, whose URLs have to get the
	// client's scheme. An empty scheme stands for any, and replaces an "http" that the request line may have had.
	if rec.HasSecureBackend() {
		x.SecureBackend, upstream.Scheme = true, ""
	}
	// 4. The handler is a proxy inside a mount, where SetUpstream has recorded its target. So http://web:9001/login
	// can be mapped here. The mount could map it too, but would miss the prefix that a Middleware between the two
	// has removed. Only the mount can remove a base path, however, so a target that has one is left to the mount.
	if to := rec.Mount().Upstream(); to != nil && !to.HasBase() {
		aliases, x.UpstreamPort = append(slices.Clip(aliases), to.Address), unusualPort(to.Address)
		upstream.Scheme = to.Scheme
	}
	return inrewrite.WithExchange(rewrite.NewInverse(client, upstream, rec.Result, aliases...), x)
}

// inverseOfMount returns the inverse for the writer of a mount. to is where SetUpstream has sent the request,
// or nil if a handler has answered. It reads nothing of the request, which the next handler may have
// changed, or may still be changing behind http.TimeoutHandler.
func inverseOfMount(m *httpcopy.Mount, to *httpcopy.Upstream) rewrite.Inverse {
	rec := &m.Record
	client, upstream := urlBeforeBalancer(rec), rewrite.URL{Host: m.NewHost, Path: rec.NewPath}
	x := inspect.Exchange{Record: rec, InProcess: true}
	var aliases []string
	if to != nil {
		upstream.Scheme, upstream.Path = to.Scheme, joinPaths(to.Base, rec.NewPath)
		aliases, x.UpstreamPort = []string{to.Address, to.Host}, unusualPort(to.Address)
		x.SecureBackend, x.RestoresPrefix = rec.HasSecureBackend(), upstream.Path == client.Path
	}
	return inrewrite.WithExchange(rewrite.NewInverse(client, upstream, rec.Result, aliases...), x)
}

func currentURL(r *http.Request) rewrite.URL {
	return rewrite.URL{Scheme: r.URL.Scheme, Host: httpcopy.Host(r), Path: httpcopy.EscapedPath(r.URL, "")}
}

// exchangeOf returns the facts that a proxy and a handler share. sent is the upstream's path. With the target
// http://web/shop it is /shop/cart again, so the base path has restored the prefix that the rule removed.
func exchangeOf(rec *httpcopy.Record, r *http.Request, sent string) inspect.Exchange {
	x := inspect.Exchange{Record: rec, RestoresPrefix: sent == rec.Client.Path && sent != rec.NewPath}
	if rec.Mount() != nil {
		x.Public = uint8(httpcopy.PublicKinds(r))
	}
	return x
}

// urlBeforeBalancer returns the client's URL as it was in front of a balancer that has ended TLS.
func urlBeforeBalancer(rec *httpcopy.Record) rewrite.URL { return rec.BeforeBalancer(rec.Client) }

// withoutEdits returns the path that an upstream would have got in place of sent, had no handler changed
// it between m and SetUpstream. If a handler has made /x/cart of /cart, and the base path is /v2, then sent is
// /v2/x/cart and the result is /v2/cart. Otherwise the Inverse would take /v2/x for the base path.
func withoutEdits(sent string, m *httpcopy.Mount) string {
	to := m.Upstream()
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

// unusualPort returns the port of an address, or "" for 80 and 443, which the client's own URLs may have.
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
