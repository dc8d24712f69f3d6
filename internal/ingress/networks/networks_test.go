package networks_test

import (
	"net/netip"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/ingress/networks"
	"github.com/readdress/readdress/internal/test/testseed"
)

func TestCoversAgreesWithATestOfEachAddress(t *testing.T) {
	rnd := testseed.Rand(t, 1, 2)
	random := func() netip.Prefix {
		return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 0, 0, byte(rnd.IntN(32))}), 28+rnd.IntN(5))
	}
	for range 5000 {
		var list []netip.Prefix
		for range rnd.IntN(10) {
			list = append(list, random())
		}
		p, want := random(), true
		for a := p.Masked().Addr(); p.Contains(a); a = a.Next() {
			want = want && slices.ContainsFunc(list, func(q netip.Prefix) bool { return q.Contains(a) })
		}
		require.Equal(t, want, networks.Merge(list).Covers(p), "%v in %v", p, list)
	}
}
