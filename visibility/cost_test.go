// How the cost of lookups and updates grows with the mesh.

package visibility_test

import (
	"fmt"
	"net/netip"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/visibility"
)

type lookup func(host, client string) (visibility.Ref, bool)

// asking asks all queries in turn.
func asking(queries []query, f lookup) cost.Setup {
	return func() func(int) {
		i := 0
		return func(n int) {
			for range n {
				q := &queries[i]
				f(q.host, q.client)
				i++
				if i == len(queries) {
					i = 0
				}
			}
		}
	}
}

// BenchmarkRatio compares lookups in larger meshes with those in the smallest,
// which fits the processor's cache, and the index with a plain scan.
func BenchmarkRatio(b *testing.B) {
	var smallest cost.Setup
	for i, size := range worlds {
		w := newWorld(size.namespaces, size.entries, size.hot)
		index := asking(w.queries, w.index(b).LookupHost)
		if i == 0 {
			smallest = index
		} else {
			cost.Ratio(b, size.name+" to "+worlds[0].name, smallest, index)
		}
		cost.Ratio(b, size.name+" to scan", asking(w.queries, newScan(w).lookup), index)
	}
}

// A lookup depends neither on the size of the mesh nor on how many namespaces
// declare the host.
func TestLookupWork(t *testing.T) {
	c := cost.NewCounter(t)
	lookups := func(w *world, queries []query) func() {
		loop := asking(queries, w.index(t).LookupHost)()
		return func() { loop(100_000) }
	}
	c.Growth("entries", 1_000, 20_000, 1.5, func(n int) func() {
		w := newWorld(n/10, n, n/20)
		return lookups(w, w.queries)
	})
	c.Growth("owners, asked by one of them", 10, 1_000, 3, func(n int) func() {
		return lookups(newWorld(n, n, n), ownQueries(n))
	})
	c.Growth("owners, asked by another", 10, 1_000, 3, func(n int) func() {
		return lookups(newWorld(n, n, n), []query{{host: hotHost, client: "elsewhere"}})
	})
}

func ownQueries(namespaces int) []query {
	list := make([]query, namespaces)
	for i := range list {
		list[i] = query{host: hotHost, client: nsName(i)}
	}
	return list
}

// An update does not redo the work for entries that it leaves alone.
func TestUpdateWork(t *testing.T) {
	c, rounds := cost.NewCounter(t), testsize.Of(t, 400, 2_000)
	updates := func(x *visibility.Index, changes ...visibility.Changes) func() {
		return func() {
			for i := range rounds {
				if _, err := x.With(changes[i%len(changes)]); err != nil {
					t.Error(err)
				}
			}
		}
	}
	label := func(level string) visibility.Changes {
		return visibility.Changes{Namespaces: map[string]map[string]string{nsName(1): {"level": level}}}
	}
	c.Growth("relabel one of n namespaces", 50, 1_000, 3, func(n int) func() {
		return updates(newWorld(n, 20*n, 50).index(t), label("PUBLIC"), label("NAMESPACE"))
	})
	const entries = 10_000
	c.Growth("add to a namespace of n entries", 50, entries, 2, func(n int) func() {
		all := make([]visibility.Entry, entries)
		for i := range all {
			all[i] = serviceEntry(nsName(i/n), fmt.Sprint("x", i), int64(i), fmt.Sprintf("h%d.example.com", i))
		}
		one := visibility.Changes{Set: []visibility.Entry{serviceEntry(nsName(0), "more", 1, "more.example.com")}}
		return updates(mustIndex(t, byLabel(t), nil, nil, all...), one)
	})
}

// wideEntry returns an entry with n hosts and n addresses that is exported to n namespaces.
func wideEntry(namespace string, n int) visibility.Entry {
	e := serviceEntry(namespace, "wide", 1)
	for i := range n {
		e.Hosts = append(e.Hosts, fmt.Sprintf("h%d.example.com", i))
		e.Addresses = append(e.Addresses, netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 0, byte(i >> 8), byte(i)}), 32))
		e.ExportTo = append(e.ExportTo, nsName(i))
	}
	return e
}

// An entry costs the sum of its hosts, addresses and exportTo items, and not their product.
func TestWideEntryWork(t *testing.T) {
	c, r := cost.NewCounter(t), byLabel(t)
	index := func(plane visibility.DataPlane, entries ...visibility.Entry) *visibility.Index {
		return mustIndex(t, r, nil, &visibility.IndexOptions{DataPlane: plane}, entries...)
	}
	planes := map[string]visibility.DataPlane{"Envoy": visibility.Envoy, "Gateway": visibility.Gateway, "Ambient": visibility.Ambient}
	for name, plane := range planes {
		c.Linear("two entries that overlap on "+name, 100, func(n int) func() {
			whole, half := wideEntry("a", n), wideEntry("b", n/2)
			half.Addresses = nil // so that the shared hosts need a second view, for DNS
			return func() { index(plane, whole, half) }
		})
	}
	c.Linear("relabel the owner", 100, func(n int) func() {
		x := index(visibility.Envoy, wideEntry("a", n))
		return func() {
			_, err := x.With(visibility.Changes{Namespaces: map[string]map[string]string{"a": {"level": "PUBLIC"}}})
			if err != nil {
				t.Error(err)
			}
		}
	})
}
