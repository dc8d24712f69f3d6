package policy

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/networks"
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
	merged := networks.Merge(n)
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
