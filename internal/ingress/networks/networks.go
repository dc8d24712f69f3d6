// Package networks compares sets of IP addresses.
package networks

import (
	"net/netip"
	"slices"
)

// A Set has the fewest networks that hold its addresses, in ascending order.
type Set []netip.Prefix

// Merge returns the addresses of a list, which it does not modify.
func Merge(list []netip.Prefix) (merged Set) {
	for _, p := range slices.SortedFunc(slices.Values(list), netip.Prefix.Compare) {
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
	return merged
}

// Covers reports whether s has every address of p, in logarithmic time.
func (s Set) Covers(p netip.Prefix) bool {
	p = p.Masked()
	i, found := slices.BinarySearchFunc(s, p, netip.Prefix.Compare)
	return found || i > 0 && s[i-1].Contains(p.Addr())
}
