package rewritehttp

// The X-Forwarded headers, which tell an upstream the original URL.

import (
	"net"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

const (
	forwardedPrefix = "X-Forwarded-Prefix"
	forwardedHost   = "X-Forwarded-Host"
	forwardedFor    = "X-Forwarded-For"
	forwardedProto  = "X-Forwarded-Proto"
)

var forwarded = []string{forwardedPrefix, forwardedHost, forwardedFor, forwardedProto}

// SetForwarded sets X-Forwarded-Prefix to the path prefix that the rules
// removed and X-Forwarded-Host to the client's host, as recorded by
// [Middleware] or [WithInverse]. The prefix keeps the client's escaping and is
// omitted if it starts with "//". A prefix or host with a comma is omitted too,
// because backends read both headers as lists.
//
// It always removes the client's own values from pr.Out, including alternative
// spellings such as X_Forwarded_Prefix, so call it for every request if
// backends trust these headers. It also removes alternative spellings of
// X-Forwarded-For and X-Forwarded-Proto, but not those headers themselves. If [TrustHTTPS]
// has said that the client uses https, it sets X-Forwarded-Proto to that.
//
// It is for a proxy that you build by hand; [NewProxy] sets these headers itself. Call it after
// ProxyRequest.SetXForwarded, which would set the rewritten host, and the scheme of the connection even
// behind TrustHTTPS.
//
// If the backend uses the prefix and you also use [ModifyResponse], [Handler] or [Mount],
// delete X-Forwarded-Prefix afterwards so that it is not added twice. In a mount, you can
// instead wrap the proxy in [Public].
func SetForwarded(pr *httputil.ProxyRequest) {
	out := pr.Out
	removeForwarded(out.Header)
	if httpcopy.TrustsHTTPS(out.Context()) {
		out.Header.Set(forwardedProto, "https")
	}
	rec := httpcopy.RecordOf(out)
	if rec == nil {
		return
	}
	if prefix := unlessList(removedPrefix(rec, out)); prefix != "" {
		out.Header.Set(forwardedPrefix, prefix)
	}
	if host := unlessList(rec.First().Before.Host); host != "" {
		out.Header.Set(forwardedHost, host)
	}
}

// replaceForwarded sets the headers as NewProxy describes. pr.Out has a Record. It does not call
// SetXForwarded, which takes three allocations, and would have to be corrected afterwards.
func replaceForwarded(pr *httputil.ProxyRequest) {
	in, header, rec := pr.In, pr.Out.Header, httpcopy.RecordOf(pr.Out)
	removeForwarded(header)
	values := make([]string, 0, len(forwarded))
	set := func(name, value string) {
		if value != "" {
			values = append(values, value)
			header[name] = slices.Clip(values[len(values)-1:])
		}
	}

	isTrusted := httpcopy.TrustsHTTPS(in.Context())
	addresses := peerOf(in)
	removeClientClaims(header, isTrusted, addresses)
	if isTrusted {
		addresses = joinLists(strings.Join(in.Header[forwardedFor], ", "), addresses)
	}
	set(forwardedFor, addresses)
	if isTrusted || in.TLS != nil {
		set(forwardedProto, "https")
	} else {
		set(forwardedProto, "http")
	}
	if rec.Mount() == nil {
		set(forwardedHost, in.Host)
		return
	}
	set(forwardedHost, unlessList(rec.First().Before.Host))
	if httpcopy.PublicKinds(pr.Out).Has(rewrite.MapLocation) {
		set(forwardedPrefix, unlessList(removedPrefix(rec, pr.Out)))
	}
}

// peerOf returns the address from which r has come, or "" if there is none, as on a Unix socket.
// A middleware such as chi's RealIP leaves it without a port, and may have copied it from a header.
func peerOf(r *http.Request) string {
	host, _, err := net.SplitHostPort(r.RemoteAddr)
	if err == nil {
		return host
	}
	bare := strings.Trim(r.RemoteAddr, "[]")
	_, err = netip.ParseAddr(bare)
	if err != nil {
		return ""
	}
	return unlessList(bare) // the zone of an IPv6 address can be any text
}

// joinLists joins two values of a header, either of which may be empty.
func joinLists(a, b string) string {
	if a == "" || b == "" {
		return a + b
	}
	return a + ", " + b
}

// removeForwarded removes all spellings of the forwarded headers, except for the usual ones of
// X-Forwarded-For and X-Forwarded-Proto, which httputil has removed and the caller may have set.
func removeForwarded(header http.Header) {
	for name := range header {
		mayBeClaim := name != "" && name[0]|0x20 == 'x' && name != forwardedFor && name != forwardedProto
		if mayBeClaim && isAliasOfAny(name, forwarded) {
			delete(header, name)
		}
	}
}

// removedPrefix returns what the rules have removed from the path of out, whose Record is rec.
func removedPrefix(rec *httpcopy.Record, out *http.Request) string {
	if rec.Mount().Earlier() != nil { // the Inverse ends at the innermost mount
		return prefixOf(rec)
	}
	return Inverse(out).Prefix()
}

// unlessList returns value, or "" if an upstream would read it as several.
func unlessList(value string) string {
	if strings.Contains(value, ",") {
		return ""
	}
	return value
}
