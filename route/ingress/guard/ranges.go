package guard

import (
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// ranges is a list of networks.
type ranges []netip.Prefix

func (list ranges) contains(addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	return slices.ContainsFunc(list, func(p netip.Prefix) bool { return p.Contains(addr) })
}

func (o *object) readRanges() {
	allow := o.take(o.names.allow...)
	o.policy.allow, o.policy.deny = o.parseRanges(allow), o.parseRanges(o.take(o.names.deny...))
	o.policy.byAddress = o.policy.deny != nil || allow.Set && !dialect.AdmitsEveryone(strings.Split(allow.Text, ","))
}

func (o *object) parseRanges(v dialect.Value) (list ranges) {
	const advice = "write addresses or networks, such as 192.0.2.0/24, separated by commas"
	for at, item := range v.Items(",") {
		p, err := netip.ParsePrefix(item)
		if addr, addrErr := netip.ParseAddr(item); addrErr == nil && addr.Zone() == "" {
			p, err = addr.Prefix(addr.BitLen())
		}
		if err != nil {
			o.refuse(at, "%.64q is not a valid network: "+advice, item)
			return nil
		}
		if p = p.Masked(); p.Addr().Is4In6() {
			p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
		}
		list = append(list, p)
	}
	if v.Set && list == nil {
		o.refuse(v.Origin(), "the list is empty: "+advice)
	}
	return list
}

// checkAddressHeader refuses ranges that are meant for an address in a header.
// Applied to the load balancer's address instead, they could admit everyone.
func (o *object) checkAddressHeader() {
	name := o.names.addressHeader
	if name == "" || !o.policy.byAddress {
		return
	}
	set := o.get(name).Set || o.config[name] != ""
	for _, p := range o.paths {
		set = set || o.names.find(dialect.ServiceAnnotations(o.reader.cluster, p.Backend.Service), name) != nil
	}
	if set {
		at := o.get(slices.Concat(o.names.allow, o.names.deny)...).Origin()
		o.refuse(at, "the option %s is unsupported: remove it from the Ingress, its Services and the ConfigMap, and configure trusted proxies instead", name)
	}
}
