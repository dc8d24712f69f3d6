package convert

// This file finds the redirects of the output that lead to a port on which it does not listen.

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
)

// remarkPorts names those ports. They are only worth a remark, because the old redirect led there too,
// and a load balancer may map them.
func (c *conversion) remarkPorts() {
	const most = 3
	if c.form != "httproute" {
		return
	}
	lack := "no listener of the output has it"
	if c.opts.Class == "" {
		lack = "your Gateway may have no listener for it"
	}
	routes := c.routesByUnservedPort()
	for _, port := range slices.Sorted(maps.Keys(routes)) {
		c.result.remark(fmt.Sprintf("a redirect of %s leads to port %d, but %s: %s", listSome(routes[port], most), port, lack, c.remedyFor(port)))
	}
}

// haproxyPort is the one to which HAProxy redirects by default.
const haproxyPort = 8443

func (c *conversion) remedyFor(port int) string {
	const general = "add a listener if clients reach that port, or else "
	isDefaultOfHAProxy := func(p ingress.Problem) bool { return p.Code == haproxy.CodePort }
	switch {
	case port == ports["https"]:
		return "give the host a certificate, so that it gets an https listener"
	case port == haproxyPort && slices.ContainsFunc(c.source.Problems, isDefaultOfHAProxy):
		return general + `set haproxy.org/ssl-redirect-port: "443" on the Ingress in place of HAProxy's default, and convert again`
	}
	return general + "remove the port from the redirect"
}

// routesByUnservedPort returns the HTTPRoutes of the output that redirect to such a port. The ports of
// a host that the output does not name belong to another server.
func (c *conversion) routesByUnservedPort() map[int][]string {
	hosts, listening := sitesByHost(c.usual.Sites), c.listeningPorts()
	isOwn := func(host string) bool { return host != "" && hosts[host] != nil }
	routes := make(map[int][]string)
	for _, s := range c.usual.Sites {
		if s.Entry.Redirect == nil {
			continue
		}
		host, port := authorityOf(s.Entry.Redirect)
		staysHere := host == "" || slices.ContainsFunc(slices.Collect(hostname.Wider(host)), isOwn)
		if port != 0 && !listening[port] && staysHere {
			routes[port] = append(routes[port], s.Entry.Source.Object().String())
		}
	}
	return routes
}

// listeningPorts returns the ports of the written Gateways. One that is not written is taken to have the usual ones.
func (c *conversion) listeningPorts() map[int]bool {
	if c.opts.Class == "" {
		return map[int]bool{ports["http"]: true, ports["https"]: true}
	}
	listening := make(map[int]bool)
	for _, g := range c.usual.Objects.Gateways {
		for _, l := range g.Listeners {
			listening[l.Port] = true
		}
	}
	return listening
}

// portInURL captures the host and the port of a URL or of a template for one.
var portInURL = regexp.MustCompile(`^[^/]*//([^/:?#]*):(\d+)`)

// authorityOf returns the host that a redirect names, or "" for that of the request, and the port, or 0.
func authorityOf(r *ingress.Redirect) (host string, port int) {
	digits := ""
	if m := portInURL.FindStringSubmatch(cmp.Or(r.Location, r.Template)); m != nil {
		host, digits = m[1], m[2]
	}
	for _, rule := range r.Rules {
		switch rule.Action.Op() {
		case rewrite.OpSetHostname:
			host = rule.Action.Args()[0]
		case rewrite.OpSetPort:
			digits = rule.Action.Args()[0]
		}
	}
	if strings.Contains(host, "$") { // a group of the request's URL
		host = ""
	}
	port, _ = strconv.Atoi(digits) // no digits are no port
	return strings.ToLower(host), port
}
