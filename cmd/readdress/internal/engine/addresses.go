package engine

// This file tells which objects a cluster serves on the same address: that of an ingress
// class, or of a Gateway.

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
)

// An address is an ingress class, or a Gateway with one or all of its listeners.
type address struct{ name, listener string }

// RouteSource returns the source of an HTTPRoute.
func RouteSource(r *gateway.HTTPRoute) ingress.Source {
	return ingress.Source{Kind: "HTTPRoute", Namespace: cmp.Or(r.Namespace, "default"), Name: r.Name}.Object()
}

func proxySource(p *contour.HTTPProxy) ingress.Source {
	return ingress.Source{Kind: "HTTPProxy", Namespace: cmp.Or(p.Namespace, "default"), Name: p.Name}.Object()
}

func parentAddress(r *gateway.HTTPRoute, p gateway.ParentRef) address {
	return address{cmp.Or(p.Kind, "Gateway") + " " + cmp.Or(p.Namespace, r.Namespace, "default") + "/" + p.Name, p.SectionName}
}

// addressesOf leaves out the Ingresses that no dialect reads. One without a class counts as
// having the name of its dialect.
func (c *Config) addressesOf() map[ingress.Source][]address {
	addresses := make(map[ingress.Source][]address)
	for _, in := range c.Objects.Ingresses {
		class, _ := new(ingress.Cluster).Class(in)
		if dialect := c.DialectOf(in.Source()); dialect != "" {
			addresses[in.Source()] = []address{{name: "class " + cmp.Or(class, dialect)}}
		}
	}
	for _, r := range c.Objects.HTTPRoutes {
		for _, p := range r.Parents {
			addresses[RouteSource(r)] = append(addresses[RouteSource(r)], parentAddress(r, p))
		}
	}
	for _, p := range c.Objects.HTTPProxies {
		addresses[proxySource(p)] = []address{{name: "class " + p.Class()}}
	}
	return addresses
}

// Addresses returns the addresses of an object, such as "class nginx" or "Gateway infra/edge".
func (c *Config) Addresses(object ingress.Source) (names []string) {
	if c.addresses == nil {
		return nil
	}
	for _, at := range c.addresses()[object] {
		names = append(names, at.name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Apart reports whether the object of a has a class, a Gateway or a listener that the
// object of b lacks. In a cluster, b then cannot take all of its requests.
func (c *Config) Apart(a, b ingress.Source) bool {
	if c.addresses == nil {
		return false
	}
	theirs := c.addresses()[b.Object()]
	return theirs != nil && slices.ContainsFunc(c.addresses()[a.Object()], func(at address) bool {
		return !slices.ContainsFunc(theirs, func(other address) bool {
			return at.name == other.name && (at.listener == other.listener || at.listener == "" || other.listener == "")
		})
	})
}

// maxLayers bounds how often the manifests are loaded. Further addresses share the last layer.
const maxLayers = 16

// Layers divides the addresses of some configurations into the fewest groups in which no two
// share a host, so that none hides the routes of another. Each layer has one Config for each
// of the given ones.
func Layers(configs ...*Config) (layers [][]*Config) {
	hosts := make(map[string][]sideHost)
	for side, c := range configs {
		if c.addresses == nil {
			return [][]*Config{configs}
		}
		for object, name := range c.hosts() {
			for _, at := range c.Addresses(object) {
				hosts[at] = append(hosts[at], sideHost{side, name})
			}
		}
	}
	var taken []*hostSet
	layerOf := make(map[string]int)
	for _, at := range slices.Sorted(maps.Keys(hosts)) {
		i := slices.IndexFunc(taken, func(s *hostSet) bool { return !slices.ContainsFunc(hosts[at], s.overlaps) })
		if i < 0 && len(taken) < maxLayers {
			taken = append(taken, &hostSet{make(map[sideHost]bool), make(map[sideHost]bool)})
		}
		if i < 0 {
			i = len(taken) - 1
		}
		layerOf[at] = i
		taken[i].add(hosts[at])
	}
	if len(taken) < 2 {
		return [][]*Config{configs}
	}
	layers = make([][]*Config, len(taken))
	for i := range layers {
		for _, c := range configs {
			layers[i] = append(layers[i], c.Only(func(at string) bool { return layerOf[at] == i }))
		}
	}
	return layers
}

// hosts yields each object with the hosts of its routes. Those of an Ingress count as they are
// written too, since a canary has no routes of its own.
func (c *Config) hosts() iter.Seq2[ingress.Source, string] {
	return func(yield func(ingress.Source, string) bool) {
		for _, s := range c.Sites {
			if !yield(s.Entry.Source.Object(), s.Entry.Pattern.Canonical().Host) {
				return
			}
		}
		for _, in := range c.Objects.Ingresses {
			for _, rule := range in.Rules {
				if !yield(in.Source(), strings.ToLower(rule.Host)) {
					return
				}
			}
		}
		// A root that is left out for its class needs a layer of its own, as if it had every host.
		for _, p := range c.Problems {
			if p.Code == contour.CodeClass && !yield(p.Source.Object(), "") {
				return
			}
		}
	}
}

// A sideHost is a host in one of several configurations.
type sideHost struct {
	side int
	name string
}

// A hostSet has some hosts, and all patterns that match one of them.
type hostSet struct{ own, covering map[sideHost]bool }

func (s *hostSet) add(hosts []sideHost) {
	for _, h := range hosts {
		s.own[h] = true
		for name := range hostname.Wider(h.name) {
			s.covering[sideHost{h.side, name}] = true
		}
	}
}

func (s *hostSet) overlaps(h sideHost) bool {
	for name := range hostname.Wider(h.name) {
		if s.own[sideHost{h.side, name}] {
			return true
		}
	}
	return s.covering[h]
}

// Only returns c with the routes of some addresses. The Ingresses that no dialect reads stay,
// because they may guard a path.
func (c *Config) Only(has func(address string) bool) *Config {
	opts := c.opts
	opts.Select = func(o *dialects.Objects) {
		*o = *c.Objects
		o.Ingresses = slices.DeleteFunc(slices.Clone(o.Ingresses), func(in *ingress.Ingress) bool {
			at := c.Addresses(in.Source())
			return at != nil && !has(at[0])
		})
		o.Gateways = slices.DeleteFunc(slices.Clone(o.Gateways), func(g *gateway.Gateway) bool {
			return !has("Gateway " + cmp.Or(g.Namespace, "default") + "/" + g.Name)
		})
		o.HTTPProxies, o.HTTPRoutes = c.proxiesOf(has), nil
		for _, r := range c.Objects.HTTPRoutes {
			part := *r
			part.Parents = slices.DeleteFunc(slices.Clone(r.Parents), func(p gateway.ParentRef) bool { return !has(parentAddress(r, p).name) })
			if len(part.Parents) > 0 || len(r.Parents) == 0 && has("") {
				o.HTTPRoutes = append(o.HTTPRoutes, &part)
			}
		}
	}
	return c.reload(&opts)
}

// proxiesOf returns the roots of some addresses, and the objects that those include, whatever their class.
func (c *Config) proxiesOf(has func(address string) bool) (list []*contour.HTTPProxy) {
	parts := make(map[ingress.Source]*contour.HTTPProxy)
	for _, p := range c.Objects.HTTPProxies {
		if has("class " + p.Class()) {
			list = append(list, p)
		} else if p.VirtualHost == nil {
			parts[proxySource(p)] = p
		}
	}
	for i := 0; i < len(list); i++ {
		for _, in := range list[i].Includes {
			name := proxySource(&contour.HTTPProxy{Namespace: cmp.Or(in.Namespace, list[i].Namespace), Name: in.Name})
			if part := parts[name]; part != nil {
				list = append(list, inClassOf(list[i], part))
				delete(parts, name)
			}
		}
	}
	return list
}

// inClassOf returns part with the class of the object that includes it, if its own is the default.
// Beside an object of that class, the loader would leave out the roots of all others.
func inClassOf(including, part *contour.HTTPProxy) *contour.HTTPProxy {
	if part.Class() != new(contour.HTTPProxy).Class() {
		return part
	}
	adopted := *part
	adopted.IngressClassName, adopted.Annotations = including.Class(), nil
	return &adopted
}
