package engine

// This file serves Gateways as an implementation does whose listeners share the routes of their port.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// ByPort returns c with only the routes of its Gateways, in tables that all listeners of a port share.
// Which listener gets a request, if any, is still decided by c. The function order is given the
// entries of the listeners, and returns those of their table.
func (c *Config) ByPort(order func([]ingress.Entry) []ingress.Entry) *Config {
	own := *c
	own.Sites, own.tables, own.gateways = nil, nil, nil
	cluster := &ingress.Cluster{Rewrite: c.rewrite, Table: &route.Options{AnyDepthWildcard: true}}
	cluster.DeferProtection = true // the tables show the order of a real controller, which protects nothing
	var tables []*site.Site
	tableOf := make(map[*site.Site]int)
	for i, group := range c.listenersByPort() {
		routes, _ := site.New(order(c.entriesOf(group)), &site.Options{Cluster: cluster}) // c has the problems
		own.addTable("HTTPRoute", routes, own.addSite)
		tables = append(tables, routes)
		for _, l := range group {
			tableOf[l.routes] = i
		}
	}
	choose := func(r site.Request) int {
		for part := range c.site.Parts(r) {
			if i, ok := tableOf[part]; ok {
				return i
			}
		}
		return -1
	}
	layout := insite.LayoutOf(c.site)
	own.site = site.Switch(choose, tables...).Declare(layout.Listeners...)
	return &own
}

// A listener is one of a Gateway, for http or https.
type listener struct {
	scheme string
	port   int
	routes *site.Site
}

// listenersByPort returns groups that have the listeners of at most one port for each scheme. The
// schemes are not kept apart, because a guard on https also makes a table refuse other spellings
// of its path on http, as the table of Ingresses does.
func (c *Config) listenersByPort() (groups [][]listener) {
	var all []listener
	for _, g := range c.gateways {
		for i, l := range g.Listeners {
			if scheme := strings.ToLower(l.Protocol); defaultPorts[scheme] != 0 {
				all = append(all, listener{scheme, l.Port, g.Sites[i]})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b listener) int { return a.port - b.port })
	ports := make(map[string][]int)
	for _, l := range all {
		ports[l.scheme] = slices.Compact(append(ports[l.scheme], l.port))
		i := len(ports[l.scheme]) - 1
		if i == len(groups) {
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], l)
	}
	return groups
}

// entriesOf returns each entry of some listeners once, limited to the schemes that they serve it for.
func (c *Config) entriesOf(listeners []listener) (entries []ingress.Entry) {
	index := make(map[*Site]int)
	for _, l := range listeners {
		for _, s := range c.tables[l.routes].sites {
			switch i, seen := index[s]; {
			case s.Entry.When.Scheme != "" && s.Entry.When.Scheme != l.scheme:
			case !seen:
				e := *s.Entry
				e.When.Scheme = l.scheme
				index[s], entries = len(entries), append(entries, e)
			case entries[i].When.Scheme != l.scheme:
				entries[i].When.Scheme = ""
			}
		}
	}
	return entries
}
