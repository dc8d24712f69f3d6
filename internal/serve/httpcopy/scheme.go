package httpcopy

// Which scheme the client uses, if the connection does not show it.
//
// Behind a balancer that ends TLS, the connection is plain although the client uses https, and a Location has
// to get the client's scheme. A request can show "https" in four ways, of which only two are believed:
//
//	sign              set by                                   means that the client uses https
//	TrustsHTTPS       the user, with rewritehttp.TrustHTTPS    yes
//	hasHTTPSInURL     a middleware, in r.URL.Scheme            yes
//	ClaimsHTTPS       the client, in its request line          no, anybody can send it
//	HasSecureBackend  a proxy, in rewritehttp.SetUpstream      no, it is about the backend

import (
	"net/http"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// hasHTTPSInURL reports whether a middleware has set r.URL.Scheme to https on a plain connection, as some
// middlewares do in place of calling TrustHTTPS. A URL with another host names an upstream instead.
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

// IsBehindTLSBalancer reports whether the client of rec uses https, although its connection is plain. The
// context is searched here and not when the Record is made, because most requests never need the answer.
func (rec *Record) IsBehindTLSBalancer() bool {
	return rec.hadHTTPSInURL || rec.Client().Scheme != "https" && TrustsHTTPS(rec.Context)
}

// BeforeBalancer returns a URL of the request of rec as it was in front of a balancer that has ended TLS.
func (rec *Record) BeforeBalancer(u rewrite.URL) rewrite.URL {
	if rec.IsBehindTLSBalancer() {
		u.Scheme, u.Host = "https", strings.TrimSuffix(u.Host, ":80")
	}
	return u
}

// SetSecureBackend tells rec and its outer Records whether the backend uses https while the client, as far as
// is known, does not. If so, an https Location has only the backend's scheme, and is mapped to http.
func (rec *Record) SetSecureBackend(isSecure bool) {
	for ; rec != nil && rec.HasSecureBackend() != isSecure; rec = rec.Outer() {
		rec.hasSecureBackend.Store(isSecure)
	}
}

// HasSecureBackend returns what SetSecureBackend was last given.
func (rec *Record) HasSecureBackend() bool { return rec.hasSecureBackend.Load() }
