package visibility

// This file lists the entries of an Index and the clients that can see them.

import (
	"iter"
	"slices"
	"strings"
)

// All iterates over the hosts sent to the data plane, sorted, each with the
// entries that some client may see, in order of precedence. On [Ambient] it
// omits an entry that is shadowed within its own namespace; on [Envoy] and
// [Gateway] it does not.
func (x *Index) All() iter.Seq2[string, Ref] {
	return func(yield func(string, Ref) bool) {
		if x == nil || x.entries == nil {
			return
		}
		slots := make([]*hostSlot, 0, x.hosts.len)
		for s := range x.hosts.all {
			slots = append(slots, s)
		}
		slices.SortFunc(slots, func(a, b *hostSlot) int { return strings.Compare(a.name, b.name) })
		for _, s := range slots {
			for _, r := range x.published(s.candidates) {
				if !yield(hostOf(s.name), r.Ref) {
					return
				}
			}
		}
	}
}

// Audience returns the client namespaces that may see an entry, or false if the
// entry is unknown. Such a client may still resolve the host to another entry;
// see [Index.Explain].
func (x *Index) Audience(ref Ref) (Scope, bool) {
	r := x.record(ref)
	if r == nil {
		return Scope{}, false
	}
	return r.scope, true
}

// VisibleFrom returns the entries that clients in a namespace may see, in the
// order of [Ref.Compare]: those whose Audience allows it. For the unknown
// client, "", it obeys [IndexOptions].Unknown. The cost is linear in entries.
func (x *Index) VisibleFrom(namespace string) []Ref {
	if x == nil || x.entries == nil {
		return nil
	}
	var refs []Ref
	for r := range x.entries.all {
		if x.visibleTo(r, namespace) {
			refs = append(refs, r.Ref)
		}
	}
	slices.SortFunc(refs, Ref.Compare)
	return refs
}
