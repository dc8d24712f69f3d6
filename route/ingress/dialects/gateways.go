package dialects

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file compiles the listeners of Gateways, and chooses among them.

// A CompiledGateway is a Gateway with the status and the routes of its listeners. To
// serve it on an address of its own, use site.Select(g.Match, g.Sites...).
type CompiledGateway struct {
	gateway.AttachedGateway
	Sites []*site.Site // one for each listener
}

// MappedPort returns port if g listens there for the scheme. Otherwise it returns the
// port to which a load balancer would forward: the lowest for the scheme, or 0.
func (g *CompiledGateway) MappedPort(scheme string, port int) (mapped int) {
	for i := range g.Listeners {
		if l := &g.Listeners[i]; strings.EqualFold(l.Protocol, scheme) {
			if l.Port == port {
				return port
			}
			mapped = min(cmp.Or(mapped, l.Port), l.Port)
		}
	}
	return mapped
}

// gatewayCluster returns the cluster with the Gateway API's ranking of hosts.
func (l *loader) gatewayCluster() *ingress.Cluster {
	c := l.cluster
	c.Table = new(*cmp.Or(c.Table, &route.Options{}))
	c.Table.AnyDepthWildcard, c.Table.TryNextHost = true, true
	return &c
}

func (l *loader) gatewayOptions() *gateway.Options {
	opts := Gateway(&l.opts)
	opts.InferListeners = !l.opts.RequireGateways
	opts.BackendTLSPolicies = l.BackendTLSPolicies
	return opts
}

func (l *loader) compileGateways(attached []gateway.AttachedGateway) (gateways []CompiledGateway, problems []ingress.Problem) {
	type finding struct {
		code            ingress.Code
		source, related ingress.Source
	}
	c, reported := l.gatewayCluster(), make(map[finding]bool)
	for _, g := range attached {
		compiled := CompiledGateway{g, make([]*site.Site, len(g.Listeners))}
		for i := range g.Listeners {
			listener := &g.Listeners[i]
			t := l.finish(listener.Entries, listener.Outside, c)
			var found []ingress.Problem
			compiled.Sites[i], found = l.newSite(t.Entries, c)
			listener.Entries = t.Entries
			for _, p := range slices.Concat(t.Problems, found, compiled.httpsLoops(i)) {
				if key := (finding{p.Code, p.Source, cmp.Or(p.Related...)}); !reported[key] { // a route can have several listeners
					problems, reported[key] = append(problems, p), true
				}
			}
		}
		gateways = append(gateways, compiled)
	}
	return gateways, problems
}

func (l *loader) joinGateways(gateways []CompiledGateway) *site.Site {
	if l.opts.GuessListener && len(gateways) > 0 {
		g := newGuesser(gateways)
		return site.Switch(g.choose, g.sites...).Declare(listenersOf(gateways...)...)
	}
	var parts []*site.Site
	for _, g := range gateways {
		parts = append(parts, site.Select(g.Match, g.Sites...).Declare(listenersOf(g)...))
	}
	return site.Join(parts...)
}

func listenersOf(gateways ...CompiledGateway) (list []site.Listener) {
	for _, g := range gateways {
		for _, l := range g.Listeners {
			// Listeners of other protocols have no routes, but can take a host from the others.
			listener := site.Listener{Scheme: "http", Host: l.Hostname, Port: 80}
			if scheme := strings.ToLower(l.Protocol); defaultPorts[scheme] != 0 {
				listener.Scheme, listener.Port = scheme, l.Port
			}
			list = append(list, listener)
		}
	}
	return list
}

// A guesser implements Options.GuessListener.
type guesser struct {
	gateways []CompiledGateway
	sites    []*site.Site     // of all listeners
	first    []int            // the index in sites of each Gateway's first listener
	byHost   map[string][]int // indexes of the Gateways with a route for a host; "" for a wildcard or no host
}

func newGuesser(gateways []CompiledGateway) *guesser {
	g := &guesser{gateways: gateways, byHost: map[string][]int{"": {0}}}
	for i := range gateways {
		g.first, g.sites = append(g.first, len(g.sites)), append(g.sites, gateways[i].Sites...)
		for r := range site.Join(gateways[i].Sites...).Routes() {
			host := r.Entry.Pattern.Host
			if strings.HasPrefix(host, "*") {
				host = ""
			}
			if list := g.byHost[host]; len(list) == 0 || list[len(list)-1] != i {
				g.byHost[host] = append(list, i)
			}
		}
	}
	return g
}

var defaultPorts = map[string]int{"http": 80, "https": 443}

// choose prefers the listener whose route names the host most closely, and then one
// that is on the request's port.
func (g *guesser) choose(r site.Request) int {
	u := r.URL
	if new(rewrite.Input).Clean(&u, nil) != nil {
		u = r.URL // the listener's Site decides what to refuse
	}
	name, digits := hostname.Split(strings.ToLower(u.Host))
	inURL, _ := strconv.Atoi(digits) // 0 if there is none
	want := cmp.Or(r.Port, inURL, defaultPorts[u.Scheme])
	candidates := slices.Concat(g.byHost[strings.TrimSuffix(name, ".")], g.byHost[""])
	slices.Sort(candidates)
	best, bestRank := -1, -1
	for _, i := range slices.Compact(candidates) {
		gw := &g.gateways[i]
		port := gw.MappedPort(u.Scheme, want)
		listener := gw.Match(port, u.Host)
		if listener < 0 || r.Port != 0 && port != want && gw.Source.Kind != "" {
			continue
		}
		rank := 0
		if found, ok := gw.Sites[listener].Table().Match(&u, r.Header); ok {
			rank = 2 + 2*len(strings.TrimPrefix(found.Entry.Pattern.Host, "*"))
		}
		if port == want {
			rank++
		}
		if rank > bestRank {
			best, bestRank = g.first[i]+listener, rank
		}
	}
	return best
}
