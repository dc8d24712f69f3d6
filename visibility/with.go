package visibility

// This file updates an Index incrementally.

import (
	"fmt"
	"hash/maphash"
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// Changes is a batch of updates for [Index.With].
type Changes struct {
	// Namespaces holds new or relabelled namespaces. Nil labels remove one, which leaves
	// it only the label with its name; see [NewIndex].
	Namespaces map[string]map[string]string
	// Remove lists deleted entries. Unknown Refs are ignored.
	Remove []Ref
	// Set lists new or changed entries. It takes precedence over Remove.
	Set []Entry
}

// With returns an updated index, equivalent to rebuilding with [NewIndex]. x is
// unchanged and remains usable; swap the two through an atomic.Pointer.
//
// Errors are handled as in NewIndex, so replacing an entry with an invalid one
// removes it.
//
// The cost depends on the hosts and addresses of the affected entries,
// including those whose visibility a relabelling changes, and on how many other
// entries share them. The exportTo items of all these count as in NewIndex, in each
// call anew. The size of the index adds only one slice header copy per 64 entries or so.
func (x *Index) With(c Changes) (*Index, error) {
	if x == nil || x.entries == nil {
		return NewIndex(nil, c.Namespaces, c.Set, nil)
	}
	y := *x
	e := edit{Index: &y, removed: make(map[*record]bool), slots: make(map[slotKey]slot)}
	e.begin()
	added := e.parse(c.Set)
	for _, ref := range c.Remove {
		e.remove(ref)
	}
	for i := range c.Set {
		e.remove(c.Set[i].Ref)
	}
	for name, labels := range c.Namespaces {
		e.relabel(name, labels)
	}
	for _, r := range added {
		y.setVisibility(r, e.ensureNamespace(r.Namespace))
		e.added = append(e.added, r)
	}
	e.apply(c.Namespaces)
	return &y, e.errs.err()
}

// An edit is one call to With in progress. It collects the records to remove
// and to add, and then applies them to a copy of the Index.
type edit struct {
	*Index
	errs    Errors
	removed map[*record]bool
	added   []*record
	slots   map[slotKey]slot // those that sharedSlot has built
}

// A slotKey stands for the arguments of newSlot.
type slotKey struct {
	hash     uint64 // of the candidates
	headless bool
}

// begin replaces the tables shared with the old index by editable copies.
func (e *edit) begin() {
	e.namespaces = e.namespaces.edit()
	e.entries = e.entries.edit()
	e.hosts = e.hosts.edit()
	e.addresses = e.addresses.edit()
	e.wildcards = e.wildcards.edit()
	for i := range e.prefixes {
		e.prefixes[i] = e.prefixes[i].edit()
	}
}

// parse returns the records for the valid entries, and collects the errors.
func (e *edit) parse(entries []Entry) []*record {
	list := make([]*record, 0, len(entries))
	seen := make(map[Ref]int, len(entries))
	for i := range entries {
		path := fmt.Sprintf("entries[%d]", i)
		if first, twice := seen[entries[i].Ref]; twice {
			e.errs.addf(path, "%v duplicates entries[%d]: remove one", entries[i].Ref, first)
			continue
		}
		seen[entries[i].Ref] = i
		r, isValid := parseEntry(&entries[i], path, &e.errs)
		if e.isPlaneAssumed && e.resolver.restrictsExport(r.ExportTo) {
			e.errs.addf(path+".exportTo", "%v is restricted by exportTo or its default, which only some proxies obey: "+
				"set IndexOptions.DataPlane to Envoy for sidecars, to Gateway for gateways, or to Ambient for ztunnel, which ignores it", r.Ref)
		} else if isValid {
			list = append(list, r)
		}
		if e.plane != Ambient {
			for j, item := range entries[i].ExportTo {
				checkExportTo(item, fmt.Sprintf("%s.exportTo[%d]", path, j), &e.errs)
			}
		}
	}
	return list
}

func (e *edit) remove(ref Ref) {
	if r := e.record(ref); r != nil {
		e.removed[r] = true
	}
}

// relabel sets the labels of a namespace. If that changes its level or deciding
// policy, the records of its ServiceEntries are replaced.
func (e *edit) relabel(name string, labels map[string]string) {
	before := e.ensureNamespace(name)
	after := &namespace{name: name, labelled: labels != nil, records: before.records}
	after.level, after.policy = e.resolver.Resolve(withNameLabel(name, labels))
	e.namespaces.replace(e.hashName(name), before, after)
	if after.level == before.level && after.policy == before.policy {
		return
	}
	for r := range before.records.all {
		if r.Kind == Service || e.removed[r] {
			continue
		}
		replacement := *r
		e.setVisibility(&replacement, after)
		e.removed[r] = true
		e.added = append(e.added, &replacement)
	}
}

// withNameLabel returns the labels that a namespace has in a cluster. It does not
// change the caller's map.
func withNameLabel(name string, labels map[string]string) map[string]string {
	if _, given := labels[nameLabel]; given {
		return labels
	}
	all := map[string]string{nameLabel: name}
	maps.Copy(all, labels)
	return all
}

// ensureNamespace returns the named namespace, creating it if necessary.
func (e *edit) ensureNamespace(name string) *namespace {
	ns := e.namespace(name)
	if ns == nil {
		ns = &namespace{name: name, records: newTable[record]()}
		ns.level, ns.policy = e.resolver.Resolve(withNameLabel(name, nil))
		e.namespaces.replace(e.hashName(name), nil, ns)
	}
	return ns
}

// apply writes e.removed and e.added to the tables, rebuilds the slots that
// they affect, and drops namespaces that have neither labels nor entries.
func (e *edit) apply(relabelled map[string]map[string]string) {
	hosts := make(map[string][]*record)
	addresses := make(map[netip.Prefix][]*record)
	namespaces := make(map[string]*namespace)
	for r := range e.removed {
		hash := e.hashRef(r.Ref)
		e.entries.replace(hash, r, nil)
		e.editNamespace(namespaces, r.Namespace).records.replace(hash, r, nil)
		markDirty(hosts, r.hosts...)
		markDirty(addresses, r.addresses...)
	}
	for _, r := range e.added {
		hash := e.hashRef(r.Ref)
		e.entries.replace(hash, nil, r)
		e.editNamespace(namespaces, r.Namespace).records.replace(hash, nil, r)
		addPending(hosts, r, r.hosts...)
		addPending(addresses, r, r.addresses...)
	}
	for name, labels := range relabelled {
		if labels == nil {
			e.editNamespace(namespaces, name)
		}
	}
	for name, ns := range namespaces {
		if !ns.labelled && ns.records.len == 0 {
			e.namespaces.replace(e.hashName(name), ns, nil)
		}
	}
	for key, added := range hosts {
		e.rebuildHostSlot(key, added)
	}
	for key, added := range addresses {
		e.rebuildAddressSlot(key, added)
	}
	e.wildcards.finish()
	for i := range e.prefixes {
		e.prefixes[i].finish()
	}
}

// markDirty adds keys to m, which maps each slot to rebuild to its new records.
func markDirty[K comparable](m map[K][]*record, keys ...K) {
	for _, key := range keys {
		if _, ok := m[key]; !ok {
			m[key] = nil
		}
	}
}

// addPending is like markDirty, and also lists r as new under each key.
func addPending[K comparable](m map[K][]*record, r *record, keys ...K) {
	for _, key := range keys {
		m[key] = append(m[key], r)
	}
}

// merge returns the records of before that were not removed, together with
// added, in order of precedence.
func (e *edit) merge(before, added []*record) []*record {
	list := make([]*record, 0, len(before)+len(added))
	for _, r := range before {
		if !e.removed[r] {
			list = append(list, r)
		}
	}
	list = append(list, added...)
	slices.SortFunc(list, (*record).compare)
	return list
}

// editNamespace returns an editable copy of a namespace. It makes the copy on
// first use and keeps it in edited.
func (e *edit) editNamespace(edited map[string]*namespace, name string) *namespace {
	if ns := edited[name]; ns != nil {
		return ns
	}
	before := e.ensureNamespace(name)
	after := *before
	after.records = before.records.edit()
	e.namespaces.replace(e.hashName(name), before, &after)
	edited[name] = &after
	return &after
}

// sharedSlot is like newSlot, but builds only one slot for all the hosts and addresses
// that have the same candidates. A slot has an override for each namespace in a scope,
// so an entry would otherwise cost its hosts times its exportTo items.
func (e *edit) sharedSlot(candidates []*record, headless bool) slot {
	const fewClients = 8 // remembering the cheap slots too would slow down ordinary meshes
	hasManyClients := func(r *record) bool { return len(r.scope.names) > fewClients }
	if !slices.ContainsFunc(candidates, hasManyClients) {
		return e.newSlot(candidates, headless)
	}
	key := slotKey{headless: headless}
	for _, r := range candidates {
		key.hash += maphash.Comparable(e.seed, r)
	}
	s := e.slots[key]
	if !slices.Equal(s.candidates, candidates) {
		s = e.newSlot(candidates, headless)
		e.slots[key] = s
	}
	return s
}

func (e *edit) rebuildHostSlot(key string, added []*record) {
	before := e.host(key)
	var candidates []*record
	if before != nil {
		candidates = before.candidates
	}
	candidates = e.merge(candidates, added)
	var after *hostSlot
	if len(candidates) > 0 {
		after = &hostSlot{key, e.sharedSlot(candidates, strings.HasSuffix(key, e.serviceSuffix))}
	}
	e.hosts.replace(e.hashName(key), before, after)
	if strings.HasPrefix(key, ".") {
		e.wildcards.update(len(key), before != nil, after != nil)
	}
}

func (e *edit) rebuildAddressSlot(key netip.Prefix, added []*record) {
	before := e.address(key)
	var candidates []*record
	if before != nil {
		candidates = before.candidates
	}
	candidates = e.merge(candidates, added)
	var after *addressSlot
	if len(candidates) > 0 {
		after = &addressSlot{key, e.sharedSlot(candidates, true)}
	}
	e.addresses.replace(e.hashPrefix(key), before, after)
	if !key.IsSingleIP() {
		e.lengthsOf(key).update(key.Bits(), before != nil, after != nil)
	}
}
