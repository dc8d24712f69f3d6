package unread

// This file finds what limits the clients of a controller's load balancer.

import (
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A Balancer is the Service of a controller that not everybody can reach.
type Balancer struct {
	Service ingress.Source
	// Ranges are the fields and annotations that admit only some clients, and Internal are
	// those that give it a private address.
	Ranges, Internal []string
}

// Each cloud has annotations of its own, so these go by the words that they have in common.
var (
	rangesKey     = regexp.MustCompile(`source-ranges|ip-ranges|allow-rules|security-groups$|prefix-lists|service-tags|acl-id`)
	internalKey   = regexp.MustCompile(`internal($|-load-?balancer|-subnet)|disable-public`)
	internalValue = regexp.MustCompile(`(?i)^(internal|intranet|private)$`)
)

// RestrictedBalancers returns the Balancers among the objects of c.
func RestrictedBalancers(c *engine.Config) (list []Balancer) {
	for _, o := range newCensus(c, nil, "").list {
		if !o.ofInstallation || !o.is("Service") {
			continue
		}
		if b := balancerOf(o.Object); b.Ranges != nil || b.Internal != nil {
			list = append(list, b)
		}
	}
	return list
}

func balancerOf(o *manifests.Object) Balancer {
	var v struct {
		Spec struct {
			LoadBalancerSourceRanges          []string
			LoadBalancerIP, LoadBalancerClass string
		}
	}
	_ = o.Decode(&v) // a field of another type stays empty
	b := Balancer{Service: o.Source()}
	if limits(strings.Join(v.Spec.LoadBalancerSourceRanges, ",")) {
		b.Ranges = append(b.Ranges, "spec.loadBalancerSourceRanges")
	}
	if isPrivate(v.Spec.LoadBalancerIP) {
		b.Internal = append(b.Internal, "spec.loadBalancerIP")
	}
	if strings.Contains(v.Spec.LoadBalancerClass, "internal") {
		b.Internal = append(b.Internal, "spec.loadBalancerClass")
	}
	for _, key := range slices.Sorted(maps.Keys(o.Annotations)) {
		switch value := o.Annotations[key]; {
		case controllers.IsHarmless(key), strings.EqualFold(value, "false"):
		case rangesKey.MatchString(key) && limits(value):
			b.Ranges = append(b.Ranges, key)
		case internalKey.MatchString(key), internalValue.MatchString(value), isPrivate(value):
			b.Internal = append(b.Internal, key)
		}
	}
	return b
}

// limits reports whether a list with commas has anything but the networks of all addresses.
func limits(list string) bool {
	return slices.ContainsFunc(strings.Split(list, ","), func(item string) bool {
		item = strings.TrimSpace(item)
		return item != "" && !strings.HasSuffix(item, "/0")
	})
}

// isPrivate reports whether a list with commas begins with a private address.
func isPrivate(list string) bool {
	first, _, _ := strings.Cut(list, ",")
	addr, err := netip.ParseAddr(first)
	return err == nil && addr.IsPrivate()
}
