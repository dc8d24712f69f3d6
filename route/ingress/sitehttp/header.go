package sitehttp

import (
	"iter"
	"maps"
	"net/http"
	"strings"

	"golang.org/x/net/http/httpguts"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/internal/text/vary"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// prepareHeader fills x.header with what the backend may see of the client's
// headers, and with the forwarding headers.
//
// Policies and middleware read x.header, so a client could hide a header from them by naming it in
// Connection. Their requests therefore keep such headers, as they do in nginx.
func (x *exchange) prepareHeader() {
	in := x.r.Header
	for name, values := range in {
		if x.peer.passes(name) {
			x.header[name] = values
		}
	}
	if !x.route.keepsListed && len(x.decision.OtherLimits()) == 0 {
		removeListed(x.header, in["Connection"])
	}
	if httpguts.HeaderValuesContainsToken(in["Te"], "trailers") {
		x.header.Set("Te", "trailers") // gRPC servers insist on it
	}
	x.upgrade = upgradeOf(x.r)
	if x.upgrade != "" {
		x.header.Set("Connection", "Upgrade")
		x.header.Set("Upgrade", x.upgrade)
	}
	x.setForwarded()
}

// requestHeader returns the headers of the current attempt, for reading only.
func (x *exchange) requestHeader() http.Header {
	if len(x.decision.RequestHeaders)+len(x.backend.RequestHeaders) == 0 && !x.route.SendPrefix {
		return x.header
	}
	replaced := make(map[string]bool)
	for op := range x.target.RequestHeaders() {
		if op.Op != ingress.AddHeader {
			replaced[string(token.Fold(nil, op.Name))] = true
		}
	}
	h := x.header.Clone()
	var buf [64]byte
	maps.DeleteFunc(h, func(name string, _ []string) bool { return replaced[string(token.Fold(buf[:0], name))] })
	applyOps(h, x.target.RequestHeaders())
	return h
}

func applyOps(h http.Header, ops iter.Seq[ingress.HeaderOp]) {
	for op := range ops {
		applyOp(h, op)
	}
}

func applyOp(h http.Header, op ingress.HeaderOp) {
	switch op.Op {
	case ingress.SetHeader:
		h.Set(op.Name, op.Value)
	case ingress.AddHeader:
		h.Add(op.Name, op.Value)
	case ingress.RemoveHeader:
		h[http.CanonicalHeaderKey(op.Name)] = nil // also keeps net/http from adding its own
	}
}

// joinVary makes one line of those that middleware, the backend and the route have put into Vary.
func joinVary(h http.Header) {
	lines := h["Vary"]
	if len(lines) > 1 || len(lines) == 1 && strings.Contains(lines[0], "*") {
		h["Vary"] = vary.Join(lines)
	}
}

// isHopByHop reports whether a header concerns only one connection (RFC 9110,
// section 7.6.1).
func isHopByHop(name string) bool {
	switch name {
	case "Connection", "Keep-Alive", "Proxy-Connection", "Proxy-Authenticate", "Proxy-Authorization",
		"Te", "Trailer", "Transfer-Encoding", "Upgrade", "Http2-Settings":
		return true
	}
	return false
}

// removeListed removes the headers that the values of Connection name.
func removeListed(h http.Header, connection []string) {
	for _, list := range connection {
		if list == "keep-alive" {
			continue
		}
		for name := range strings.SplitSeq(list, ",") {
			h.Del(strings.TrimSpace(name))
		}
	}
}

// passes reports whether a header from the peer may reach the backend.
func passes(name string, trusted bool) bool {
	var buf [64]byte
	folded := token.Fold(buf[:0], name)
	switch string(folded) {
	case "x-original-url", "x-rewrite-url": // some frameworks route by these instead of the path
		return false
	case "proxy": // CGI turns it into HTTP_PROXY
		return false
	case "content-length", "transfer-encoding": // each attempt frames the body anew
		return false
	case "script-name": // gunicorn reads it only with an underscore
		return trusted || !strings.EqualFold(name, "SCRIPT_NAME")
	}
	if token.IsForwarding(folded) {
		return trusted && strings.EqualFold(name, string(folded))
	}
	return !isHopByHop(name)
}

// copyEndToEnd moves a response's headers to dst, except the hop-by-hop ones. It also leaves out Alt-Svc,
// which would send clients past the proxy.
func copyEndToEnd(dst, src http.Header) {
	removeListed(src, src["Connection"])
	merge := len(dst) > 0
	for name, values := range src {
		switch {
		case isHopByHop(name), name == "Alt-Svc":
		case merge:
			dst[name] = append(dst[name][:len(dst[name]):len(dst[name])], values...)
		default:
			dst[name] = values
		}
	}
}

// inverse returns the reverse mapping of the current attempt.
func (x *exchange) inverse() rewrite.Inverse {
	v := x.target.Inverse(x.rec.Endpoint)
	// Middleware or a trusted proxy can also tell the backend its prefix.
	told := v.Prefix() != "" && v.Prefix() == strings.TrimRight(x.header.Get("X-Forwarded-Prefix"), "/")
	if told || x.h.opts.Verbatim {
		return v.Without(rewrite.MapLocation).Without(rewrite.MapCookiePath).Without(rewrite.MapCookieDomain)
	}
	return v
}
