package engine

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file adds the routes of Gateways, which have one table for each listener.

var defaultPorts = map[string]int{"http": 80, "https": 443}

// addGateways adds the listeners' tables. They share the Site of an entry, so that it is
// counted, reported and converted once.
func (c *Config) addGateways(gateways []dialects.CompiledGateway) {
	type key struct {
		ingress.Source
		route.Pattern
		policies int // a listener can add a guard to its entries
	}
	sites, schemes := make(map[key]*Site), make(map[*Site]string)
	for _, g := range gateways {
		for i, l := range g.Listeners {
			scheme, port := addressOf(&g, &l.Listener)
			t := c.addTable("HTTPRoute", g.Sites[i], func(r *site.Route) *Site {
				k := key{r.Entry.Source, r.Entry.Pattern, len(r.Entry.Policies)}
				s := sites[k]
				if s == nil {
					s = c.addSite(r)
					sites[k], schemes[s], s.Port = s, scheme, port
				}
				if schemes[s] != scheme {
					schemes[s] = ""
				}
				if port == 0 {
					s.Port = 0
				}
				return s
			})
			if g.Source.Kind != "" {
				t.listener = l.Name + " of " + g.Source.String()
			}
		}
	}
	// Outside its listener's table, an entry has to say which scheme it is for.
	for s, scheme := range schemes {
		e := *s.Entry
		e.When.Scheme = cmp.Or(e.When.Scheme, scheme)
		s.Route = &site.Route{Entry: &e, Compiled: s.Compiled}
	}
	c.gateways = gateways
}

// addressOf returns the scheme and the port that a URL has to name to reach a listener.
// They are zero where any will do.
func addressOf(g *dialects.CompiledGateway, l *gateway.Listener) (scheme string, port int) {
	scheme, port = strings.ToLower(l.Protocol), l.Port
	if port == g.MappedPort(scheme, defaultPorts[scheme]) {
		port = 0
	}
	if g.MappedPort("https", 443) == 0 { // TLS may end in front of the Gateway
		scheme = ""
	}
	return scheme, port
}

// tablesFor returns the tables that can be asked about a request, in order.
func (c *Config) tablesFor(u rewrite.URL, r *Request) (tables []*table) {
	hasListener := false
	for part := range c.site.Parts(r.forSite(u)) {
		t := c.tables[part]
		hasListener = hasListener || t.name == "HTTPRoute"
		if t.name == "HTTPProxy" && len(c.gateways) > 0 && !hasListener {
			tables = append(tables, &table{name: "HTTPRoute", listener: "none for this scheme, port and host"})
		}
		if len(t.sites) > 0 || t.name == "HTTPRoute" {
			tables = append(tables, t)
		}
	}
	return tables
}
