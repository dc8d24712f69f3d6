package engine

// This file tells which objects a cluster serves on the same address.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// An address is an ingress class, or a Gateway with one or all of its listeners.
type address struct{ name, listener string }

func addressesOf(set *manifests.Set) map[ingress.Source][]address {
	addresses := make(map[ingress.Source][]address)
	for _, in := range set.Ingresses() {
		if class := cmp.Or(in.ClassName, in.Annotations["kubernetes.io/ingress.class"]); class != "" {
			addresses[in.Source()] = []address{{name: strings.ToLower(class)}}
		}
	}
	for _, r := range set.HTTPRoutes() {
		source := ingress.Source{Kind: "HTTPRoute", Namespace: cmp.Or(r.Namespace, "default"), Name: r.Name}.Object()
		for _, p := range r.Parents {
			addresses[source] = append(addresses[source], address{cmp.Or(p.Namespace, source.Namespace) + "/" + p.Name, p.SectionName})
		}
	}
	return addresses
}

// Apart reports whether the object of a has a class, a Gateway or a listener that the
// object of b lacks. In a cluster, b then cannot take all of its requests.
func (c *Config) Apart(a, b ingress.Source) bool {
	if c.addresses == nil {
		return false
	}
	return exceeds(c.addresses()[a.Object()], c.addresses()[b.Object()])
}

// Moves reports whether an object has a class, a Gateway or a listener in only one of c and next.
func (c *Config) Moves(object ingress.Source, next *Config) bool {
	if c.addresses == nil || next.addresses == nil {
		return false
	}
	was, now := c.addresses()[object], next.addresses()[object]
	return exceeds(was, now) || exceeds(now, was)
}

// exceeds reports whether ours has an address that theirs lacks. No address stands for any.
func exceeds(ours, theirs []address) bool {
	return theirs != nil && slices.ContainsFunc(ours, func(at address) bool {
		return !slices.ContainsFunc(theirs, func(other address) bool {
			return at.name == other.name && (at.listener == other.listener || at.listener == "" || other.listener == "")
		})
	})
}
