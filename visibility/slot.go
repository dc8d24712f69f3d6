package visibility

// This file precomputes which entry each client gets when several claim the
// same host or address.

import "net/netip"

// A slot holds the records that claim one host or address. It is immutable.
type slot struct {
	view       view
	dns        *view     // omits records without an address; nil if view serves DNS too
	candidates []*record // all records, including hidden ones, in order of precedence
}

// A hostSlot is the slot for a host or wildcard. Its name comes from hostKey.
type hostSlot struct {
	name string
	slot
}

// An addressSlot is the slot of a canonical prefix.
type addressSlot struct {
	prefix netip.Prefix
	slot
}

// A view is the precomputed result of a lookup for every client, so that hidden
// entries add no cost.
type view struct {
	canonical    *record     // the result for clients without an override; may be nil
	overrides    overrideMap // clients that get another record, or one from their own namespace
	firstVisible *record     // the first record that some client can see, for UnknownAll
}

// viewOf returns the view for LookupHost or for LookupDNS.
func (s *slot) viewOf(dns bool) *view {
	if dns && s.dns != nil {
		return s.dns
	}
	return &s.view
}

// pick returns the record for a client, or nil, and whether it was preferred
// for being in the client's namespace. hash is the hash of client. If
// unknownAll is set and there is no canonical record, the unknown client gets
// v.firstVisible.
func (v *view) pick(client string, hash uint64, unknownAll bool) (r *record, own bool) {
	if o := v.overrides.find(client, hash); o != nil {
		return o.record, o.own
	}
	if v.canonical == nil && unknownAll && client == "" {
		return v.firstVisible, false
	}
	return v.canonical, false
}

// newSlot returns the slot for candidates, which must be in order of
// precedence. If headless is set, LookupDNS also finds entries without an
// address.
func (x *Index) newSlot(candidates []*record, headless bool) slot {
	s := slot{candidates: candidates}
	published := x.published(candidates)
	s.view = x.newView(published)
	if headless {
		return s
	}
	answers := make([]*record, 0, len(published))
	for _, r := range published {
		if len(r.addresses) > 0 {
			answers = append(answers, r)
		}
	}
	if len(answers) < len(published) {
		v := x.newView(answers)
		s.dns = &v
	}
	return s
}

// published returns the candidates that are sent to the data plane, which are
// those that some client can see. Ambient allows one service per host and
// namespace, so it gets only the first from each namespace.
func (x *Index) published(candidates []*record) []*record {
	list := make([]*record, 0, len(candidates))
	var seen map[string]bool
	if x.plane == Ambient && len(candidates) > 1 {
		seen = make(map[string]bool, len(candidates))
	}
	for _, r := range candidates {
		if r.scope.isEmpty() || seen[r.Namespace] {
			continue
		}
		if seen != nil {
			seen[r.Namespace] = true
		}
		list = append(list, r)
	}
	return list
}

// newView computes the view for the published records. Each client gets the
// first visible one in its own namespace, or else the first that it can see.
func (x *Index) newView(published []*record) view {
	var v view
	var hasService map[string]bool // on Gateway, namespaces whose public Service outranks their own entries
	for _, r := range published {
		if v.firstVisible == nil {
			v.firstVisible = r
		}
		if r.scope.everyone {
			if v.canonical == nil {
				v.canonical = r
			}
			if x.plane != Gateway {
				v.prefer(r.Namespace, x.hashName(r.Namespace), r, true)
			} else if r.Kind == Service {
				if hasService == nil {
					hasService = make(map[string]bool)
				}
				hasService[r.Namespace] = true
			}
			continue
		}
		for _, client := range r.scope.names {
			own := client == r.Namespace && (r.Kind == Service || !hasService[client])
			if own || v.canonical == nil {
				v.prefer(client, x.hashName(client), r, own)
			}
		}
	}
	return v
}

// prefer sets a client's override to r. An earlier override stays, unless only
// r is from the client's own namespace.
func (v *view) prefer(client string, hash uint64, r *record, own bool) {
	o := v.overrides.find(client, hash)
	switch {
	case o == nil:
		v.overrides.add(override{hash, r, client, own})
	case own && !o.own:
		o.record, o.own = r, true
	}
}

// An override is the result of a lookup for one client namespace.
type override struct {
	hash   uint64 // hash of client
	record *record
	client string
	own    bool // record is preferred because it is in the client's namespace
}

// An overrideMap holds overrides by client. Most views have only one, which is
// stored inline. Two or more go in a hash table with linear probing. A Go map would
// be shorter, but makes lookups in large meshes slower. BenchmarkLookupHost measures those.
type overrideMap struct {
	only override
	many []override // the length is a power of two; at most half full
	len  int
}

func (s *overrideMap) find(client string, hash uint64) *override {
	if s.many == nil {
		if s.only.hash == hash && s.only.client == client && s.only.record != nil {
			return &s.only
		}
		return nil
	}
	if o := s.cell(client, hash); o.record != nil {
		return o
	}
	return nil
}

// cell returns the client's cell in s.many, or the empty cell where it belongs.
func (s *overrideMap) cell(client string, hash uint64) *override {
	for i := int(hash); ; i++ {
		o := &s.many[i&(len(s.many)-1)]
		if o.record == nil || o.hash == hash && o.client == client {
			return o
		}
	}
}

// add inserts o, whose client must not have an override yet.
func (s *overrideMap) add(o override) {
	s.len++
	if s.len == 1 {
		s.only = o
		return
	}
	if 2*s.len > len(s.many) {
		old := s.many
		if old == nil {
			old = []override{s.only}
		}
		s.many = make([]override, max(4, 2*len(s.many)))
		for _, o := range old {
			if o.record != nil {
				*s.cell(o.client, o.hash) = o
			}
		}
	}
	*s.cell(o.client, o.hash) = o
}

// all yields the overrides in unspecified order.
func (s *overrideMap) all(yield func(*override) bool) {
	if s.len == 1 {
		yield(&s.only)
		return
	}
	for i := range s.many {
		if s.many[i].record != nil && !yield(&s.many[i]) {
			return
		}
	}
}
