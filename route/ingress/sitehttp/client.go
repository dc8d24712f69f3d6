package sitehttp

import (
	"cmp"
	"iter"
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// A Client is the sender of a request, which may be behind trusted proxies.
type Client struct {
	// Addr is the nearest address that is not a trusted proxy. It is invalid if
	// that is not an IP address, as on a Unix socket.
	Addr netip.Addr
	// URL is what the client asked for, validated but not rewritten. It is zero if
	// it was refused.
	URL rewrite.URL
}

// SetForwarded replaces Options.Forwarded for the requests that arrive from now on.
func (h *Handler) SetForwarded(f ingress.Forwarded) {
	f.TrustedProxies = slices.Concat(f.TrustedProxies, h.opts.TrustedProxies)
	f.AddressHeader = http.CanonicalHeaderKey(cmp.Or(f.AddressHeader, "X-Forwarded-For"))
	if f.Pass == nil && f.UseHost {
		f.Pass = []string{"X-Forwarded-Proto", "X-Forwarded-Host"}
	} else if f.Pass == nil {
		f.Pass = []string{"X-Forwarded-Proto"}
	}
	f.Pass = append([]string{f.AddressHeader}, f.Pass...)
	for i, name := range f.Pass {
		f.Pass[i] = http.CanonicalHeaderKey(name)
	}
	h.forwarded.Store(&f)
}

// A peer is the other end of a request's connection.
type peer struct {
	rules   *ingress.Forwarded
	addr    netip.Addr
	trusted bool
	client  netip.Addr
	scheme  string // the client's, if a proxy names it
	port    int    // the one that the client connected to, if the PROXY protocol names it
}

func (h *Handler) peerOf(r *http.Request) peer {
	addr := parseAddr(r.RemoteAddr)
	p := peer{rules: h.forwarded.Load(), addr: addr, client: addr}
	if p.rules.ProxyProtocol {
		if local, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr); ok {
			p.port = local.Port
		}
		if p.port == 443 {
			p.scheme = "https"
		}
	}
	p.trusted = p.trusts(addr)
	if !p.trusted {
		return p
	}
	// Each proxy appends to these lists, so only their ends can be believed.
	for hop := range lastToFirst(r.Header[p.rules.AddressHeader]) {
		p.client = parseAddr(hop)
		if !p.trusts(p.client) {
			break
		}
	}
	if p.scheme == "" && p.accepts("X-Forwarded-Proto") {
		p.scheme = lastScheme(r.Header["X-Forwarded-Proto"])
	}
	return p
}

func (p *peer) trusts(addr netip.Addr) bool {
	return slices.ContainsFunc(p.rules.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// accepts reports whether the peer may send a forwarding header.
func (p *peer) accepts(name string) bool {
	return p.trusted && (slices.Contains(p.rules.Pass, name) || slices.Contains(p.rules.Pass, "*"))
}

// passes reports whether a header from the peer may reach the backend.
func (p *peer) passes(name string) bool {
	isOdd := func(c rune) bool { return c != '-' && !unicode.IsLetter(c) && !unicode.IsDigit(c) }
	if p.rules.DropUnderscores && strings.ContainsFunc(name, isOdd) || !p.trusted && name == p.rules.AddressHeader {
		return false
	}
	return passes(name, p.accepts(name))
}

// lastScheme returns the scheme at the end of a list, or "".
func lastScheme(values []string) string {
	var last string
	for last = range lastToFirst(values) {
		break
	}
	switch strings.ToLower(last) {
	case "http", "ws":
		return "http"
	case "https", "wss":
		return "https"
	}
	return ""
}

// lastToFirst iterates over the elements of a header's comma-separated lists. Empty ones
// do not count (RFC 9110, section 5.6.1).
func lastToFirst(values []string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for list := strings.Join(values, ","); list != ""; {
			i := strings.LastIndexByte(list, ',')
			if last := strings.TrimSpace(list[i+1:]); last != "" && !yield(last) {
				return
			}
			list = list[:max(i, 0)]
		}
	}
}

// parseAddr parses an address with or without a port into the form that prefixes
// match. The result is invalid if s is neither.
func parseAddr(s string) netip.Addr {
	withPort, err := netip.ParseAddrPort(s)
	addr := withPort.Addr()
	if err != nil {
		if len(s) > 2 && s[0] == '[' && s[len(s)-1] == ']' {
			s = s[1 : len(s)-1]
		}
		addr, _ = netip.ParseAddr(s)
	}
	return addr.Unmap().WithZone("")
}

func addrText(addr netip.Addr) string {
	if !addr.IsValid() {
		return "unknown" // RFC 7239, section 6.2
	}
	return addr.String()
}
