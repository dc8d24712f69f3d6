package lint

// This file finds the Services that lead to the same pods.

import (
	"cmp"
	"fmt"
	"maps"
	"math/bits"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// samePods maps each Service of a route to the one with the widest selector that has all of its
// pods. An ExternalName stands for the Service or the host that it names.
func samePods(c *engine.Config) map[ingress.Target]ingress.Target {
	selectors, aliases := make(map[ingress.Target]map[string]string), make(map[ingress.Target]ingress.Target)
	for _, o := range c.Set.OfKind("", "Service") {
		var service struct {
			Spec struct {
				Selector     map[string]string
				ExternalName string
			}
		}
		if target := (ingress.Target{Namespace: o.Ref.Namespace, Name: o.Ref.Name}); o.Decode(&service) == nil {
			selectors[target] = service.Spec.Selector
			if service.Spec.ExternalName != "" {
				aliases[target] = targetOf(service.Spec.ExternalName)
			}
		}
	}
	same, first := make(map[ingress.Target]ingress.Target), make(map[string]ingress.Target)
	for _, s := range c.Sites {
		for _, b := range s.Entry.Backends {
			own := b.Target(s.Entry.Source)
			to := own
			for range 4 { // a name may lead to another, or in a circle
				to = cmp.Or(aliases[to], to)
			}
			same[own] = to
			if len(selectors[to]) > 0 {
				key := keyOf(to.Namespace, selectors[to], ^uint(0))
				first[key] = cmp.Or(first[key], to)
			}
		}
	}
	for own, to := range same {
		same[own] = cmp.Or(widest(to.Namespace, selectors[to], first), to)
	}
	return same
}

// clusterName matches the name of a Service in the cluster's DNS.
var clusterName = regexp.MustCompile(`^([^.]+)\.([^.]+)(\.svc(\..*)?)?$`)

func targetOf(externalName string) ingress.Target {
	name := strings.ToLower(strings.TrimSuffix(externalName, "."))
	if m := clusterName.FindStringSubmatch(name); m != nil {
		return ingress.Target{Namespace: m[2], Name: m[1]}
	}
	return ingress.Target{Name: name}
}

// maxLabels is the size of the largest selector whose subsets are tried.
const maxLabels = 6

// widest returns the Service whose selector is the smallest subset of the given one.
func widest(namespace string, selector map[string]string, bySelector map[string]ingress.Target) ingress.Target {
	found, size := bySelector[keyOf(namespace, selector, ^uint(0))], len(selector)
	for subset := uint(1); len(selector) <= maxLabels && subset < 1<<len(selector); subset++ {
		if wider, ok := bySelector[keyOf(namespace, selector, subset)]; ok && bits.OnesCount(subset) < size {
			found, size = wider, bits.OnesCount(subset)
		}
	}
	return found
}

// keyOf identifies the labels of a selector for which a bit is set, in alphabetical order.
func keyOf(namespace string, selector map[string]string, subset uint) string {
	for i, name := range slices.Sorted(maps.Keys(selector)) {
		if subset>>min(i, maxLabels)&1 == 1 {
			namespace += fmt.Sprintf(" %q=%q", name, selector[name])
		}
	}
	return namespace
}
