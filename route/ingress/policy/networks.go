package policy

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
)

// Networks is a set of client addresses.
type Networks []netip.Prefix

// Add adds an address or a network in CIDR notation.
func (n *Networks) Add(text string) error {
	p, err := parseNetwork(text)
	if err != nil {
		return err
	}
	p = p.Masked()
	if p.Addr().Is4In6() {
		p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-96)
	}
	*n = append(*n, p)
	return nil
}

// parseNetwork parses an address, or a network in CIDR notation.
func parseNetwork(text string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(text)
	if addr, addrErr := netip.ParseAddr(text); addrErr == nil && addr.Zone() == "" {
		p, err = addr.Prefix(addr.BitLen())
	}
	if err != nil {
		return p, fmt.Errorf("%.64q is not a valid network: write an address, or a network such as 192.0.2.0/24", text)
	}
	return p, nil
}

// Contains reports whether addr is in one of the networks. It ignores a zone, and
// treats an IPv4-mapped address as IPv4.
func (n Networks) Contains(addr netip.Addr) bool {
	addr = addr.Unmap().WithZone("")
	return slices.ContainsFunc(n, func(p netip.Prefix) bool { return p.Contains(addr) })
}

// String lists the fewest networks that have the same addresses, in ascending order.
func (n Networks) String() string {
	var merged Networks
	for _, p := range slices.SortedFunc(slices.Values(n), netip.Prefix.Compare) {
		if last := len(merged) - 1; last >= 0 && merged[last].Contains(p.Addr()) {
			continue
		}
		for p = p.Masked(); len(merged) > 0 && p.Bits() > 0; merged = merged[:len(merged)-1] {
			both := netip.PrefixFrom(p.Addr(), p.Bits()-1).Masked()
			if merged[len(merged)-1] != netip.PrefixFrom(both.Addr(), p.Bits()) {
				break
			}
			p = both
		}
		merged = append(merged, p)
	}
	texts := make([]string, len(merged))
	for i, p := range merged {
		texts[i] = p.String()
	}
	return strings.Join(texts, ", ")
}

func (n Networks) validate() error {
	for _, p := range n {
		switch {
		case !p.IsValid():
			return errors.New("a network is empty, and matches no client: write one such as 192.0.2.0/24")
		case p.Addr().Is4In6():
			return fmt.Errorf("the network %v matches no client: write one such as 192.0.2.0/24", p)
		}
	}
	return nil
}
