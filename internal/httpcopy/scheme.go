package httpcopy

// Which scheme the client uses, if the connection does not show it.

import (
	"net/http"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// hasHTTPSInURL reports whether a middleware has given the URL of a plain connection the scheme https, and
// no other host. Released programs and some libraries say in that way what rewritehttp.TrustHTTPS does.
func hasHTTPSInURL(r *http.Request) bool {
	if r.URL.Scheme != "https" || r.TLS != nil || ClaimsHTTPS(r) {
		return false
	}
	return r.URL.Host == "" || r.URL.Host == r.Host
}

// ClaimsHTTPS reports whether the request line on a plain connection has an https URL, from which
// net/http has set r.URL.Scheme. Any client can send that.
func ClaimsHTTPS(r *http.Request) bool {
	const scheme = "https:"
	return r.TLS == nil && len(r.RequestURI) >= len(scheme) && strings.EqualFold(r.RequestURI[:len(scheme)], scheme)
}

// IsBehindTLSBalancer reports whether the client of rec uses https, although its connection is plain. The context
// is searched only here, because most requests never need the answer.
func (rec *Record) IsBehindTLSBalancer() bool {
	return rec.hadHTTPS || rec.Client.Scheme != "https" && TrustsHTTPS(rec.Context)
}

// BeforeBalancer returns a URL of the request of rec as it was in front of a balancer that has ended TLS.
func (rec *Record) BeforeBalancer(u rewrite.URL) rewrite.URL {
	if rec.IsBehindTLSBalancer() {
		u.Scheme, u.Host = "https", strings.TrimSuffix(u.Host, ":80")
	}
	return u
}

// SetSecureBackend tells rec and its outer Records whether the https URLs in the response are those
// of a backend, rather than those of the client.
func (rec *Record) SetSecureBackend(isSecure bool) {
	for ; rec != nil && rec.HasSecureBackend() != isSecure; rec = rec.Outer() {
		rec.hasSecureBackend.Store(isSecure)
	}
}

// HasSecureBackend returns what SetSecureBackend was last given.
func (rec *Record) HasSecureBackend() bool { return rec.hasSecureBackend.Load() }
