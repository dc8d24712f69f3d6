package ingress

import "net/netip"

// Forwarded says what a listener believes about the client of a request, and what it
// tells backends. It applies before a route is chosen, so it is not part of an Entry.
// The zero value trusts no proxy.
type Forwarded struct {
	// TrustedProxies lists the peers that are believed about the client.
	TrustedProxies []netip.Prefix
	// AddressHeader is where they name the client. The default is X-Forwarded-For.
	AddressHeader string
	// Pass lists the only forwarding headers that are accepted from them besides AddressHeader, and "*"
	// stands for all. Nil selects X-Forwarded-Proto, and X-Forwarded-Host too if UseHost is set.
	Pass []string
	// UseHost makes an accepted X-Forwarded-Host the backend's Host and the host of a
	// redirect to https. The route is still chosen by Host.
	UseHost bool
	// ProxyProtocol says that the addresses of a connection come from the PROXY
	// protocol. Its local port is then the one that the client used, and 443 means https.
	ProxyProtocol bool

	// ClientOnly sends only the client's address in X-Forwarded-For, not the whole list.
	ClientOnly bool
	// RequestID adds a random X-Request-ID to each request that has none.
	RequestID bool
	// NginxHeaders adds what ingress-nginx sends: the scheme in X-Scheme and
	// X-Forwarded-Scheme, and the peer's unverified claims in X-Original-Forwarded-For
	// and X-Original-Forwarded-Host. X-Forwarded-Port is 443 for TLS, whatever Host says.
	NginxHeaders bool
	// DropUnderscores removes the request headers that have anything but letters,
	// digits and hyphens in their name, as nginx does.
	DropUnderscores bool
}
