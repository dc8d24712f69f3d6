package engine

// The tables of HTTPRoutes: one for each listener of each Gateway.

import (
	"cmp"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/site"
)

var defaultPorts = map[string]int{"http": 80, "https": 443}

// A gatewayTables is a Gateway with the table of each listener.
type gatewayTables struct {
	gateway.AttachedGateway
	tables []table
}

// attach adds the Gateways and HTTPRoutes. Listeners share the Site of an entry,
// so that it is counted, reported and converted once.
func (c *Config) attach(cluster ingress.Cluster, opts *Options) {
	cluster.Table = &route.Options{AnyDepthWildcard: true, TryNextHost: true}
	options := dialects.Gateway(opts.dialects())
	options.InferListeners = true
	a := gateway.Attach(c.Set.Gateways(), c.Set.HTTPRoutes(), &cluster, options)
	c.Problems = append(c.Problems, a.Problems...)
	c.gatewaysAt = len(c.tables)
	type key struct {
		ingress.Source
		route.Pattern
		open bool // a listener can close its entries
	}
	sites, reported := make(map[key]*Site), make(map[ingress.Source]bool)
	share := func(r *site.Route) *Site {
		e := r.Entry
		k := key{e.Source, e.Pattern, e.Redirect != nil || slices.ContainsFunc(e.Backends, func(b ingress.Backend) bool { return !b.Invalid })}
		if sites[k] == nil {
			sites[k] = c.addSite(r)
		}
		return sites[k]
	}
	for _, g := range a.Gateways {
		tables := make([]table, len(g.Listeners))
		for i, l := range g.Listeners {
			var problems []ingress.Problem
			tables[i], problems = c.newTable("HTTPRoute", l.Entries, &cluster, share)
			if g.Source.Kind != "" {
				tables[i].listener = l.Name + " of " + g.Source.String()
			}
			for _, p := range problems {
				if !reported[p.Source] {
					c.Problems, reported[p.Source] = append(c.Problems, p), true
				}
			}
		}
		c.gateways = append(c.gateways, gatewayTables{g, tables})
	}
	c.restrictSites()
	c.indexGateways()
}

// indexGateways lists each Gateway under the hosts of its routes, and under "" if
// one is a wildcard.
func (c *Config) indexGateways() {
	c.gatewaysOf = make(map[string][]int)
	for i, g := range c.gateways {
		for _, t := range g.tables {
			for _, s := range t.sites {
				host := s.Entry.Pattern.Host
				if strings.HasPrefix(host, "*") {
					host = ""
				}
				if list := c.gatewaysOf[host]; len(list) == 0 || list[len(list)-1] != i {
					c.gatewaysOf[host] = append(list, i)
				}
			}
		}
	}
}

// candidates returns the Gateways that can have a route for a host, in order.
func (c *Config) candidates(host string) (list []gatewayTables) {
	if len(c.gateways) < 2 {
		return c.gateways
	}
	host, _, _ = strings.Cut(strings.ToLower(host), ":")
	indexes := slices.Concat(c.gatewaysOf[strings.TrimSuffix(host, ".")], c.gatewaysOf[""])
	slices.Sort(indexes)
	for _, i := range slices.Compact(indexes) {
		list = append(list, c.gateways[i])
	}
	return list
}

// restrictSites records the scheme and port that a request needs to reach each
// site. It runs after the tables are built, where a scheme would affect precedence.
func (c *Config) restrictSites() {
	schemes := make(map[*Site]string)
	for _, g := range c.gateways {
		for i, l := range g.Listeners {
			scheme, port := strings.ToLower(l.Protocol), l.Port
			if port == g.port(scheme, defaultPorts[scheme]) {
				port = 0
			}
			if g.port("https", 443) == 0 { // TLS may end in front of the Gateway
				scheme = ""
			}
			for _, s := range g.tables[i].sites {
				if earlier, seen := schemes[s]; !seen {
					schemes[s], s.Port = scheme, port
				} else if earlier != scheme {
					schemes[s] = ""
				}
				if port == 0 {
					s.Port = 0
				}
			}
		}
	}
	for s, scheme := range schemes {
		s.Entry.When.Scheme = cmp.Or(s.Entry.When.Scheme, scheme)
	}
}

// port returns want if g listens there for the scheme. A load balancer may map
// ports, so it otherwise returns g's lowest port for the scheme, or 0.
func (g *gatewayTables) port(scheme string, want int) (port int) {
	for i := range g.Listeners {
		if l := &g.Listeners[i]; strings.EqualFold(l.Protocol, scheme) {
			if l.Port == want {
				return want
			}
			port = min(cmp.Or(port, l.Port), l.Port)
		}
	}
	return port
}

// tablesFor returns the tables to ask for a request, in order. Manifests do not
// say which Gateway a host resolves to, so it takes the one whose route names the
// host most closely, and then the one that listens on the request's port.
func (c *Config) tablesFor(u rewrite.URL, r *Request, gateways []gatewayTables) []table {
	if len(gateways) == 0 || new(rewrite.Input).Clean(&u, nil) != nil {
		return c.tables
	}
	_, digits, _ := net.SplitHostPort(u.Host)
	inURL, _ := strconv.Atoi(digits) // 0 if there is none
	want := cmp.Or(r.ListenerPort, inURL, defaultPorts[u.Scheme])
	var best *table
	var bestRank [2]int
	for _, g := range gateways {
		port := g.port(u.Scheme, want)
		i := g.Match(port, u.Host)
		if i < 0 || r.ListenerPort != 0 && port != want && g.Source.Kind != "" {
			continue
		}
		var rank [2]int
		if s, ok := g.tables[i].routes.Table().Match(&u, r.header()); ok {
			rank[0] = 1 + len(strings.TrimPrefix(s.Entry.Pattern.Host, "*"))
		}
		if port == want {
			rank[1] = 1
		}
		if best == nil || slices.Compare(rank[:], bestRank[:]) > 0 {
			best, bestRank = &g.tables[i], rank
		}
	}
	if best == nil {
		best = &table{name: "HTTPRoute", listener: "none for this scheme, port and host"}
	}
	return slices.Insert(slices.Clone(c.tables), c.gatewaysAt, *best)
}
