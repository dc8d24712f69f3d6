package rewritehttp

// The X-Forwarded headers, which tell an upstream the original URL.

import (
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/httpcopy"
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
// because upstreams read both headers as lists.
//
// It always removes the client's own values from pr.Out, including alternative
// spellings such as X_Forwarded_Prefix, so call it for every request if
// upstreams trust these headers. It also removes alternative spellings of
// X-Forwarded-For and X-Forwarded-Proto, but not those headers themselves. If [TrustHTTPS]
// has said that the client uses https, it sets X-Forwarded-Proto to that.
//
// It is for a proxy that you build by hand; [NewProxy] sets these headers itself. Call it after
// ProxyRequest.SetXForwarded, which would set the rewritten host, and the scheme of the connection even
// behind TrustHTTPS.
//
// If the upstream uses the prefix and you also use [ModifyResponse], [Handler] or [Mount],
// delete X-Forwarded-Prefix afterwards so that it is not added twice. In a mount, you can
// instead wrap the proxy in [Public].
func SetForwarded(pr *httputil.ProxyRequest) {
	out := pr.Out
	removeClaims(out.Header)
	if httpcopy.TrustsHTTPS(out.Context()) {
		out.Header.Set(forwardedProto, "https")
	}
	if w := httpcopy.RecordOf(out); w != nil {
		setUnlessList(out.Header, forwardedPrefix, removedPrefix(w, out))
		setUnlessList(out.Header, forwardedHost, w.First().Client().Host)
	}
}

// replaceForwarded sets the headers as NewProxy describes. pr.Out has a Record.
func replaceForwarded(pr *httputil.ProxyRequest) {
	out := pr.Out
	removeClaims(out.Header)
	isTrusted := httpcopy.TrustsHTTPS(out.Context())
	if isTrusted {
		out.Header[forwardedFor] = pr.In.Header[forwardedFor] // to which SetXForwarded appends
	}
	pr.SetXForwarded()
	if isTrusted {
		out.Header.Set(forwardedProto, "https")
	}
	w := httpcopy.RecordOf(out)
	if w.Mount() == nil {
		return
	}
	if host := w.First().Client().Host; host != pr.In.Host || strings.Contains(host, ",") {
		delete(out.Header, forwardedHost)
		setUnlessList(out.Header, forwardedHost, host)
	}
	if httpcopy.PublicKinds(out).Has(rewrite.MapLocation) {
		setUnlessList(out.Header, forwardedPrefix, removedPrefix(w, out))
	}
}

// removeClaims removes all spellings of the forwarded headers, except for the usual ones of
// X-Forwarded-For and X-Forwarded-Proto, which httputil removes and SetXForwarded sets.
func removeClaims(header http.Header) {
	for name := range header {
		if name != forwardedFor && name != forwardedProto &&
			slices.ContainsFunc(forwarded, func(own string) bool { return isAliasOf(name, own) }) {
			delete(header, name)
		}
	}
}

// removedPrefix returns what the rules have removed from the path of out, whose Record is w.
func removedPrefix(w *httpcopy.Record, out *http.Request) string {
	if w.Mount().Earlier() != nil { // the Inverse ends at the innermost mount
		return prefixOf(w)
	}
	return Inverse(out).Prefix()
}

// setUnlessList sets a header, unless the value is empty or an upstream would read it as several.
func setUnlessList(header http.Header, name, value string) {
	if value != "" && !strings.Contains(value, ",") {
		header.Set(name, value)
	}
}

// isAliasOf reports whether an upstream could confuse name with header. Servers
// that turn headers into environment variables ignore case and treat other
// punctuation like a hyphen.
func isAliasOf(name, header string) bool {
	if len(name) != len(header) {
		return false
	}
	for i := range len(name) {
		if n, h := name[i]|0x20, header[i]|0x20; n != h && !(header[i] == '-' && !isAlphanumeric(name[i])) {
			return false
		}
	}
	return true
}

func isAlphanumeric(c byte) bool {
	return '0' <= c && c <= '9' || 'a' <= c|0x20 && c|0x20 <= 'z'
}
