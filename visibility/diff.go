package visibility

// Finding the names that resolve differently in two indexes, and for which clients. A client is the namespace from
// which a lookup is made. The entry point is Diff. Arrays of two hold the old state and then the new one.
//
// An index has a "view" of each name: at most one "canonical" entry, which every client can see, and "overrides" for
// single clients. A lookup tries the name's "exact" view, and then the "wider" views of wildcards or prefixes.
// Say that namespace a makes its public api.example.com private, and that b has a private *.example.com:
//
//	        exact view (api.example.com)  wider view (*.example.com)
//	before  canonical entry of a          override for b
//	after   only an override for a        override for b
//
// Then a keeps its entry, b falls back on its wildcard, and all other clients lose the host. Trying every client
// is too slow, so Diff asks once for all the others (defaultClient), and once each for a and b (specialClients).

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
)

// A Change reports that a host or address resolves differently for some clients.
type Change struct {
	// Name is a host, a wildcard such as *.example.com, an address or a prefix. A wildcard or prefix covers
	// only the names or addresses that have no more specific match before or after.
	Name string `json:",case:ignore"`
	// DNS marks a change of [Index.LookupDNS], which is listed only where it
	// differs from the change of [Index.LookupHost].
	DNS bool `json:",case:ignore"`
	// Before and After are the old and new results. The zero Ref means not found.
	Before, After Ref `json:",case:ignore"`
	// Only lists the affected client namespaces, sorted. If it is nil, all are affected but those in Except.
	Only []string `json:",omitzero,case:ignore"`
	// Except lists the other client namespaces in that case, sorted.
	Except []string `json:",case:ignore"`
}

// Affects reports whether the change applies to clients in a namespace.
func (c *Change) Affects(client string) bool {
	if c.Only != nil {
		return slices.Contains(c.Only, client)
	}
	return !slices.Contains(c.Except, client)
}

// Diff reports how lookups change for clients in known namespaces when after replaces before. Use it to preview
// a new configuration or a new set of entries. Either index may be nil, and they may be for different data
// planes. Changes are sorted by name, hosts first. The cost is linear in the result, and in the hosts and
// addresses times the namespaces that own them or appear in exportTo. If one index comes from the other by
// [Index.With], a host or single address that the changes have not touched costs only one lookup.
func Diff(before, after *Index) []Change {
	indexes := [2]*Index{before, after}
	for i, x := range indexes {
		if x == nil || x.entries == nil {
			indexes[i], _ = NewIndex(nil, nil, nil, nil)
		}
	}
	// A slot that With has shared between the indexes gives each client the same entry in both, so no change has
	// its name. That does not hold for a prefix, which can lose a client to a wider one; see diffAddress.
	hosts := make(map[string]bool)
	addresses := make(map[netip.Prefix]bool)
	for i, x := range indexes {
		other := indexes[1-i]
		for s := range x.hosts.all {
			if other.host(s.name) != s {
				hosts[s.name] = true
			}
		}
		for s := range x.addresses.all {
			if !s.prefix.IsSingleIP() || other.address(s.prefix) != s {
				addresses[s.prefix] = true
			}
		}
	}
	var list []Change
	for _, key := range slices.Sorted(maps.Keys(hosts)) {
		list = append(list, diffHost(key, indexes)...)
	}
	changedOwnersOf := make(map[netip.Prefix][]string, len(addresses))
	for p := range addresses {
		if clients := changedOwners(p, indexes); len(clients) > 0 {
			changedOwnersOf[p] = clients
		}
	}
	for _, p := range slices.SortedFunc(maps.Keys(addresses), netip.Prefix.Compare) {
		list = append(list, diffAddress(p, indexes, changedOwnersOf)...)
	}
	return list
}

// diffHost returns the changes for one host: those of LookupHost, and then those of LookupDNS that differ from
// them. The key is the host as an index stores it, such as ".example.com" for *.example.com.
func diffHost(key string, indexes [2]*Index) []Change {
	name := hostOf(key)
	host := comparison{[2]probe{hostProbe(indexes[0], key, false), hostProbe(indexes[1], key, false)}, nil}
	clients := host.specialClients()
	list := groupChanges(name, clients, host.changed)
	dns := comparison{[2]probe{hostProbe(indexes[0], key, true), hostProbe(indexes[1], key, true)}, nil}
	if dns.sameViews(&host) {
		return list
	}
	maps.Copy(clients, dns.specialClients())
	for _, c := range groupChanges(name, clients, func(client string) (outcome, bool) {
		o, changed := dns.changed(client)
		asHost, _ := host.resolve(client)
		return o, changed && o != asHost
	}) {
		c.DNS = true
		list = append(list, c)
	}
	return list
}

// diffAddress returns the changes for one prefix. changedOwnersOf holds changedOwners of every prefix.
func diffAddress(p netip.Prefix, indexes [2]*Index, changedOwnersOf map[netip.Prefix][]string) []Change {
	c := comparison{[2]probe{addressProbe(indexes[0], p), addressProbe(indexes[1], p)}, nil}
	name := p.String()
	if p.IsSingleIP() {
		name = p.Addr().String()
	} else {
		// A client's own entry for a wider prefix beats another namespace's entry for p. If namespace a gains
		// an entry for 10.0.0.0/8, it no longer gets the public entry for 10.1.0.0/16, so that prefix changes too.
		c.changedWiderOwners = make(map[string]bool)
		for bits := range p.Bits() {
			for _, client := range changedOwnersOf[netip.PrefixFrom(p.Addr(), bits).Masked()] {
				c.changedWiderOwners[client] = true
			}
		}
	}
	return groupChanges(name, c.specialClients(), c.changed)
}

// changedOwners returns the namespaces that gain or lose their own entry for p: one that is in that very namespace.
func changedOwners(p netip.Prefix, indexes [2]*Index) []string {
	var own [2]map[string]bool
	for i, x := range indexes {
		own[i] = make(map[string]bool)
		if s := x.address(p); s != nil {
			for o := range s.view.overrides.all {
				if o.own {
					own[i][o.client] = true
				}
			}
		}
	}
	var clients []string
	for i := range own {
		for client := range own[i] {
			if !own[1-i][client] {
				clients = append(clients, client)
			}
		}
	}
	return clients
}

// A probe looks up one host or prefix in one index, for any client.
type probe struct {
	index *Index
	exact *view   // view of the host or prefix itself; nil if no entry has that name
	wider []*view // views of the wildcards or prefixes that contain it
	find  func(client string) *record
}

func hostProbe(x *Index, key string, dns bool) probe {
	p := probe{index: x, find: func(client string) *record { return resolveName(x, key, client, dns) }}
	for wider := range searchKeys(key) {
		switch s := x.host(wider); {
		case s == nil:
		case wider == key:
			p.exact = s.viewOf(dns)
		default:
			p.wider = append(p.wider, s.viewOf(dns))
		}
	}
	return p
}

func addressProbe(x *Index, prefix netip.Prefix) probe {
	p := probe{index: x, find: func(client string) *record { return x.resolvePrefix(prefix, client) }}
	if s := x.address(prefix); s != nil {
		p.exact = &s.view
	}
	for _, bits := range x.lengthsOf(prefix).inUse {
		if bits >= prefix.Bits() {
			continue
		}
		if s := x.address(netip.PrefixFrom(prefix.Addr(), bits).Masked()); s != nil {
			p.wider = append(p.wider, &s.view)
		}
	}
	return p
}

// resolve returns the entry that a client gets, and whether it comes from the exact view rather than a wider one.
func (p *probe) resolve(client string) (ref Ref, exact bool) {
	r := p.find(client)
	if r == nil {
		return Ref{}, false
	}
	if p.exact != nil {
		picked, _ := p.exact.pick(client, p.index.hashName(client), false)
		exact = picked == r
	}
	return r.Ref, exact
}

// hasCanonical reports whether the exact view has an entry that every client can see.
func (p *probe) hasCanonical() bool { return p.exact != nil && p.exact.canonical != nil }

// An outcome is the entry that a client gets from each index.
type outcome struct{ before, after Ref }

// A comparison probes the same host or prefix in both indexes.
type comparison struct {
	probes [2]probe
	// changedWiderOwners is nil for a host or a single address, where an entry of the exact view always wins. For
	// a prefix it is not nil, and holds the namespaces that gain or lose their own entry for a wider prefix.
	changedWiderOwners map[string]bool
}

// resolve returns a client's outcome, and whether at least one of its two entries comes from an exact view.
func (c *comparison) resolve(client string) (o outcome, exact bool) {
	before, exactBefore := c.probes[0].resolve(client)
	after, exactAfter := c.probes[1].resolve(client)
	return outcome{before, after}, exactBefore || exactAfter
}

// changed is like resolve, but here the result exact means two things: an entry comes from an exact view, and the two
// entries differ. Diff then lists the outcome under this name. If both come from wider views, a wider name lists it.
func (c *comparison) changed(client string) (o outcome, exact bool) {
	o, exact = c.resolve(client)
	return o, exact && o.before != o.after
}

// sameViews reports whether c and other consult the same views, and so have the same outcomes.
func (c *comparison) sameViews(other *comparison) bool {
	for i := range c.probes {
		if c.probes[i].exact != other.probes[i].exact || !slices.Equal(c.probes[i].wider, other.probes[i].wider) {
			return false
		}
	}
	return true
}

// defaultClient stands for all clients without an override. It is not a valid
// namespace name, so it never has one itself.
const defaultClient = "*"

// specialClients returns the clients whose outcome may differ from that of defaultClient: those with an override in
// an exact view, such as a, and some with one in a wider view, such as b. Adding all of the latter for every name
// would make Diff quadratic. It does no harm to add a client that shares the default outcome; groupChanges drops it.
func (c *comparison) specialClients() map[string]bool {
	set := make(map[string]bool)
	add := func(v *view) {
		for o := range v.overrides.all {
			set[o.client] = true
		}
	}
	for i := range c.probes {
		if c.probes[i].exact != nil {
			add(c.probes[i].exact)
		}
	}
	if !c.probes[0].hasCanonical() && !c.probes[1].hasCanonical() {
		return set // the other clients use wider views both times, so their changes are listed under a wider name
	}
	o, _ := c.resolve(defaultClient)
	// The overrides of the wider views matter if defaultClient sees a change that they can alter. There are two cases:
	//   - Only one index has a canonical entry. That is the example, in which b has a fallback.
	//   - The name is a prefix such as 10.1.0.0/16 (changedWiderOwners is not nil), and its canonical entry is
	//     replaced. A client that has its own 10.0.0.0/8 uses neither the old entry nor the new one.
	if c.probes[0].hasCanonical() != c.probes[1].hasCanonical() || c.changedWiderOwners != nil && o.before != o.after {
		for _, p := range c.probes {
			if p.hasCanonical() && c.changedWiderOwners == nil {
				continue // as "before" in the example: a lookup ends at the canonical entry, and needs no wider view
			}
			for _, v := range p.wider {
				add(v)
			}
		}
	} else {
		// Both indexes have a canonical entry. For a host or single address, no wider view matters then. For a
		// prefix, the entry is the same, so only a client that gains or loses its own wider prefix sees a change.
		maps.Copy(set, c.changedWiderOwners)
	}
	return set
}

// groupChanges returns one Change for each distinct outcome that changed reports. In the example, the Change of
// defaultClient comes first, with Except a and b. The second Change has Only b.
func groupChanges(name string, clients map[string]bool, changed func(client string) (outcome, bool)) []Change {
	defaultOutcome, defaultChanged := changed(defaultClient)
	var except []string
	groups := make(map[outcome][]string)
	for _, client := range slices.Sorted(maps.Keys(clients)) {
		o, ok := changed(client)
		if defaultChanged && ok && o == defaultOutcome {
			continue
		}
		if defaultChanged {
			except = append(except, client)
		}
		if ok {
			groups[o] = append(groups[o], client)
		}
	}
	var list []Change
	if defaultChanged {
		list = append(list, Change{Name: name, Before: defaultOutcome.before, After: defaultOutcome.after, Except: except})
	}
	for _, o := range slices.SortedFunc(maps.Keys(groups), func(a, b outcome) int {
		return cmp.Or(a.before.Compare(b.before), a.after.Compare(b.after))
	}) {
		list = append(list, Change{Name: name, Before: o.before, After: o.after, Only: groups[o]})
	}
	return list
}
