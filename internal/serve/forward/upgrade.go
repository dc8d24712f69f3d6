package forward

// Offers to upgrade a connection to another protocol.

import (
	"net/http"
	"strings"
)

// OffersHTTP reports whether the value of an Upgrade header names a protocol in which the connection would go on with
// HTTP, such as h2c, HTTP/2.0 or TLS/1.2. A proxy has to withdraw that offer, because the requests in such a tunnel
// would meet no route, rule or guard. It looks for parts of names, so as to find lists and drafts such as h2-14 too.
func OffersHTTP(offer string) bool {
	offer = strings.ToLower(offer)
	return strings.Contains(offer, "h2") || strings.Contains(offer, "http/") || strings.Contains(offer, "tls/")
}

// needsHTTP1 reports whether r has an offer that would fail if t chose HTTP/2, which has no upgrades. The transport
// avoids that by itself only for WebSocket.
func needsHTTP1(t *http.Transport, r *http.Request) bool {
	speaksBoth := t.Protocols == nil || t.Protocols.HTTP1() && t.Protocols.HTTP2()
	if r.URL.Scheme != "https" || !speaksBoth {
		return false
	}
	offer := r.Header.Get("Upgrade")
	return offer != "" && !strings.EqualFold(offer, "websocket") && !OffersHTTP(offer) // which a proxy built by hand may have kept
}

// cloneForHTTP1 returns a transport with the settings of t that speaks nothing else. The caller has to close its connections.
func cloneForHTTP1(t *http.Transport) *http.Transport {
	clone := t.Clone()
	clone.Protocols = new(http.Protocols)
	clone.Protocols.SetHTTP1(true)
	if clone.TLSClientConfig != nil {
		clone.TLSClientConfig.NextProtos = nil // where the original has added h2
	}
	return clone
}
