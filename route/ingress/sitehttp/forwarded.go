package sitehttp

// This file tells backends about the client.

import (
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// received is the request as conditions and templates see it.
type received struct {
	rewritehttp.Request
	id string
}

// RequestID returns the value of $request_id, which is made when it is first needed.
func (r *received) RequestID() string {
	if r.id == "" {
		var random [16]byte
		binary.BigEndian.PutUint64(random[:], rand.Uint64())
		binary.BigEndian.PutUint64(random[8:], rand.Uint64())
		r.id = hex.EncodeToString(random[:])
	}
	return r.id
}

// identify records the request's ID, if requests are to have one.
func (x *exchange) identify() {
	if !x.peer.rules.RequestID {
		return
	}
	x.rec.RequestID = x.r.Header.Get("X-Request-Id")
	if x.rec.RequestID == "" {
		x.rec.RequestID = x.received.RequestID()
	}
}

// useForwardedHost puts the host that a trusted proxy names in place of the one that
// chose the route. Guards still see the latter.
func (x *exchange) useForwardedHost() {
	if !x.peer.rules.UseHost || x.route == nil || !x.peer.accepts("X-Forwarded-Host") {
		return
	}
	host, _, _ := strings.Cut(x.r.Header.Get("X-Forwarded-Host"), ",")
	host = strings.TrimSpace(host)
	if host == "" || !hostname.Check(host) {
		return
	}
	d := &x.decision
	if rest, ok := strings.CutPrefix(d.Location, "https://"); ok && d.Client.Scheme == "http" {
		target, _ := hostname.Split(rest[:strings.IndexAny(rest+"/", "/?#")])
		if inner, _ := hostname.Split(d.Client.Host); strings.EqualFold(target, inner) {
			outer, _ := hostname.Split(host)
			d.Location = "https://" + outer + rest[len(target):]
		}
	}
	setsHost := func(r rewrite.Rule) bool { return r.Action.Op() == rewrite.OpSetHost }
	if d.Rewritten.Host == d.Client.Host && !slices.ContainsFunc(x.route.Rules, setsHost) {
		d.Rewritten.Host = host
	}
	d.Client.Host = host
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
	if given("X-Forwarded-For") && !x.peer.rules.ClientOnly {
		hops := strings.TrimRight(strings.Join(x.header["X-Forwarded-For"], ", "), ", \t")
		set("X-Forwarded-For", strings.TrimPrefix(hops+", "+addrText(x.peer.addr), ", "))
	} else {
		set("X-Forwarded-For", client)
	}
	// A backend would read a host with a comma as a list.
	if (!given("X-Forwarded-Host") || x.peer.rules.UseHost) && u.Host != "" && !strings.Contains(u.Host, ",") {
		set("X-Forwarded-Host", u.Host)
	}
	if !given("X-Forwarded-Port") {
		set("X-Forwarded-Port", x.clientPort())
	}
	if x.rec.RequestID != "" {
		set("X-Request-Id", x.rec.RequestID)
	}
	if x.peer.rules.NginxHeaders {
		set("X-Scheme", u.Scheme)
		set("X-Forwarded-Scheme", u.Scheme)
		x.header["X-Original-Forwarded-For"] = x.r.Header[x.peer.rules.AddressHeader]
		x.header["X-Original-Forwarded-Host"] = x.r.Header["X-Forwarded-Host"]
	}
}

// clientPort returns the port that the client connected to.
func (x *exchange) clientPort() string {
	u := &x.decision.Client
	_, port, _ := strings.Cut(u.Host[strings.LastIndexByte(u.Host, ']')+1:], ":")
	switch {
	case x.peer.port != 0:
		return strconv.Itoa(x.peer.port)
	case x.h.opts.Port != 0 && x.peer.scheme == "":
		return strconv.Itoa(x.h.opts.Port)
	case port != "" && !(x.peer.rules.NginxHeaders && x.r.TLS != nil):
		return port
	case u.Scheme == "https":
		return "443"
	}
	return "80"
}
