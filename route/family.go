package route

// Routes that share a path but not a priority. Each priority has a record of its own, so a
// first-match list of tenants would be tried one by one. Its records form a family instead, whose
// conditions share one index. A lookup meets only the family's first record, where it finds the
// best of all its routes. It holds that route until it has tried the records that come before it.
//
// The same happens if the routes of two templates that tie are declared in turns.

import "slices"

// A family has the routes of all records of one host and path that have conditions.
type family struct {
	members []member // in order of precedence
	records []uint32 // of each member
	index   *memberIndex
}

// A heldRoute is the outcome of a family, which counts unless an earlier record matches.
type heldRoute struct {
	record uint32 // noRecord if there is no outcome
	route  int32
	err    error
}

// findFamilies fills in x.families.
func (x *index) findFamilies() {
	if x.priorities == nil && !x.hasTies || len(x.members) < manyMembers {
		return
	}
	for h := range x.hostCount() {
		first, end := x.hosts[h].first, x.hosts[h+1].first
		if first == end || x.priority(first) == x.priority(end-1) && !x.hasTies {
			continue
		}
		byPath := map[record][]uint32{}
		for at := first; at < end; at++ {
			if r := x.records[at]; r.target&hasMembers != 0 {
				r.target = 0
				byPath[r] = append(byPath[r], at)
			}
		}
		for _, records := range byPath {
			if len(records) > 1 {
				x.addFamily(records)
			}
		}
	}
}

// addFamily makes a family of records, if an index would help.
func (x *index) addFamily(records []uint32) {
	f := new(family)
	for _, at := range records {
		for _, m := range x.routesOf(&x.records[at]) {
			f.members, f.records = append(f.members, m), append(f.records, at)
		}
	}
	if i := slices.IndexFunc(f.members, func(m member) bool { return m.when == 0 }); i >= 0 {
		f.members = f.members[:i+1] // it takes every request
	}
	f.index = x.newMemberIndex(f.members)
	if f.index == nil {
		return
	}
	if x.families == nil {
		x.families = map[uint32]*family{}
	}
	for _, at := range records {
		x.families[at] = f
	}
}

// followsInFamily reports whether an earlier record stands for this one in a lookup.
func (x *index) followsInFamily(at uint32) bool {
	f := x.families[at]
	return f != nil && f.records[0] != at
}

// chooseAt is chooseRoute for a record whose path matches. For a family it returns -1, and
// leaves the outcome with m.
func (x *index) chooseAt(m *matchCursor, at uint32, req *request) (int32, error) {
	var f *family
	if x.families != nil { // even a nil map costs a call
		f = x.families[at]
	}
	if f == nil {
		return x.chooseRoute(x.records[at].target, req)
	}
	i, err := x.chooseMember(f.members, f.index, req)
	if i >= 0 && f.records[i] <= m.held.record {
		m.held = heldRoute{f.records[i], int32(f.members[i].route), err}
	}
	return -1, nil
}
