package nginx

// This file describes what the controller does before a request has a route.

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A Listener holds the settings of the ConfigMap that belong to no route. A proxy that
// sets [Options].DropIn has to apply them.
type Listener struct {
	// With ProxyProtocol, each connection begins with a PROXY header, which has to arrive
	// within ProxyProtocolTimeout. It names the client if the peer is in ProxyProtocolFrom.
	ingress.Forwarded
	ProxyProtocolTimeout time.Duration
	ProxyProtocolFrom    policy.Networks

	// MinTLS, MaxTLS and Ciphers have the values of package crypto/tls. Ciphers applies
	// up to TLS 1.2, and is nil for the proxy's default.
	MinTLS, MaxTLS uint16
	Ciphers        []uint16
	HTTP2          bool
	RejectUnknown  bool // a handshake for a name that no Ingress has fails
}

// ListenerOf returns the settings of m, which may be nil. It skips invalid values, which
// a translation reports.
func ListenerOf(m *ingress.ConfigMap) Listener {
	s := settings(cmp.Or(m, new(ingress.ConfigMap)).Data)
	l := Listener{Ciphers: parseCiphers(s.text("ssl-ciphers")), HTTP2: s.on("use-http2", true), RejectUnknown: s.on("ssl-reject-handshake", false)}
	l.MinTLS, l.MaxTLS, _ = parseVersions(s.text("ssl-protocols"))
	l.Forwarded = ingress.Forwarded{
		ProxyProtocol: s.on("use-proxy-protocol", false), AddressHeader: s.text("forwarded-for-header"), ClientOnly: true, NginxHeaders: true,
		RequestID:       s.on("generate-request-id", true),
		DropUnderscores: !s.on("enable-underscores-in-headers", false) && s.on("ignore-invalid-headers", true),
	}
	var trusted policy.Networks
	for item := range strings.SplitSeq(cmp.Or(s.text("proxy-real-ip-cidr"), "0.0.0.0/0"), ",") {
		_ = trusted.Add(strings.TrimSpace(item)) // checkTrusted reports it
	}
	switch {
	case s.on("use-forwarded-headers", false):
		l.TrustedProxies, l.UseHost, l.ClientOnly = trusted, true, !s.on("compute-full-forwarded-for", false)
		l.Pass = []string{"*"}
	case s.on("enable-real-ip", false) && !l.ProxyProtocol:
		l.TrustedProxies, l.Pass = trusted, []string{}
	}
	if l.ProxyProtocol {
		timeout, _ := time.ParseDuration(s.text("proxy-protocol-header-timeout"))
		l.ProxyProtocolFrom, l.ProxyProtocolTimeout = trusted, cmp.Or(max(timeout, 0), 5*time.Second)
	}
	return l
}

// settings is the data of the ConfigMap, or the annotations of an Ingress.
type settings map[string]string

func (s settings) text(key string) string { return strings.TrimSpace(s[key]) }

func (s settings) on(key string, usual bool) bool {
	if s[key] == "" {
		return usual
	}
	on, err := strconv.ParseBool(s[key])
	return on || err != nil && usual
}

// A Host says how to answer a TLS handshake for a host, an alias, or the other name of
// from-to-www-redirect.
type Host struct {
	Name string // may be a wildcard, or empty for all other names
	// Secrets are in the namespace of Source, the oldest Ingress that has both a rule for
	// the host and spec.tls. Serve the first whose certificate is valid for Name, or else
	// the default certificate.
	Source  ingress.Source
	Secrets []string
	Ciphers []uint16 // replaces Listener.Ciphers unless it is nil

	// ClientCA, unless it is empty, has the authorities to name when asking for the
	// client's certificate. Accept any or none: the policies of the routes verify it.
	ClientCA []policy.Secret

	// Passthrough, if set, gets the unopened connections of the clients that Admits
	// accepts. It is set only with Options.DropIn.
	Passthrough *ingress.Backend
	access      []*policy.Access
}

// Admits reports whether the source ranges of h let a client connect to Passthrough.
func (h *Host) Admits(client netip.Addr) bool {
	return !slices.ContainsFunc(h.access, func(a *policy.Access) bool { return a.Decide(client) != policy.Admitted })
}
