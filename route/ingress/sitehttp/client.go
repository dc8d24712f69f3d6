package sitehttp

import (
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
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

// A peer is the other end of a request's connection.
type peer struct {
	addr    netip.Addr
	trusted bool
	client  netip.Addr
	scheme  string // the client's, if a trusted peer names it
}

func (h *Handler) peerOf(r *http.Request) peer {
	addr := parseAddr(r.RemoteAddr)
	p := peer{addr: addr, client: addr, trusted: h.trusts(addr)}
	if !p.trusted {
		return p
	}
	// Each proxy appends to these lists, so only their ends can be believed.
	for hops := strings.Join(r.Header["X-Forwarded-For"], ","); hops != "" && h.trusts(p.client); {
		var hop string
		hops, hop = cutLast(hops)
		p.client = parseAddr(hop)
	}
	switch _, scheme := cutLast(strings.Join(r.Header["X-Forwarded-Proto"], ",")); strings.ToLower(scheme) {
	case "http", "ws":
		p.scheme = "http"
	case "https", "wss":
		p.scheme = "https"
	}
	return p
}

func (h *Handler) trusts(addr netip.Addr) bool {
	return slices.ContainsFunc(h.opts.TrustedProxies, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// cutLast splits the last element off a comma-separated list.
func cutLast(list string) (rest, last string) {
	i := strings.LastIndexByte(list, ',')
	return list[:max(i, 0)], strings.TrimSpace(list[i+1:])
}

// parseAddr parses an address with or without a port into the form that prefixes
// match. The result is invalid if s is neither.
func parseAddr(s string) netip.Addr {
	withPort, err := netip.ParseAddrPort(s)
	addr := withPort.Addr()
	if err != nil {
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

// setForwarded adds the forwarding headers to those of a trusted peer.
func (x *exchange) setForwarded() {
	free := x.forwarded[:]
	set := func(name, value string) {
		free[0] = value
		x.header[name], free = free[:1:1], free[1:]
	}
	given := func(name string) bool { return x.peer.trusted && len(x.header[name]) > 0 }

	u, client := &x.decision.Client, addrText(x.peer.client)
	set("X-Real-Ip", client)
	set("X-Forwarded-Proto", u.Scheme)
	if given("X-Forwarded-For") {
		set("X-Forwarded-For", strings.Join(x.header["X-Forwarded-For"], ", ")+", "+addrText(x.peer.addr))
	} else {
		set("X-Forwarded-For", client)
	}
	// A backend would read a host with a comma as a list.
	if !given("X-Forwarded-Host") && u.Host != "" && !strings.Contains(u.Host, ",") {
		set("X-Forwarded-Host", u.Host)
	}
	if !given("X-Forwarded-Port") {
		set("X-Forwarded-Port", x.clientPort())
	}
}

// clientPort returns the port that the client connected to.
func (x *exchange) clientPort() string {
	u := &x.decision.Client
	_, port, _ := strings.Cut(u.Host[strings.LastIndexByte(u.Host, ']')+1:], ":")
	switch {
	case x.h.opts.Port != 0 && x.peer.scheme == "":
		return strconv.Itoa(x.h.opts.Port)
	case port != "":
		return port
	case u.Scheme == "https":
		return "443"
	}
	return "80"
}
