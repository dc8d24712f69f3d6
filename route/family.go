package route

// Routes that share a path but not a priority. A table has one record for each path and priority, and tries
// a host's records in order (see index.go), so a list of tenants with a priority each would be tried one by
// one. Such records form a family instead, whose conditions share one index. A lookup meets only the first
// record of a family, where it finds the best route of the whole family. But other records may lie between:
//
//	record 0  /api        priority 3  X-Tenant: a  the first of a family
//	record 1  /api/admin  priority 2
//	record 2  /api        priority 1  X-Tenant: b  in the family, as are many more tenants
//
// For tenant b, record 0 yields the route of record 2. That route must not win before record 1 has been
// tried, so the lookup only holds it. For /api/admin, record 1 matches and the held route loses. For /api/x,
// no record before 2 matches, and chooseBefore in merged.go returns the held route.
//
// Families also arise without priorities, from a tie between templates such as /{a}.{b} and /{a}-{b}. If
// their routes are declared alternately, each template needs several records to keep the routes in order.

import "slices"

// A family joins records that share a host and a path. Each of them has at least one route with conditions.
type family struct {
	members []member // the routes with their conditions, in order of precedence
	records []uint32 // for each member, the index of its record
	index   *memberIndex
}

// A heldRoute is the best route that a family has yielded. It wins unless an earlier record matches.
type heldRoute struct {
	record uint32 // of the route, or noRecord if none is held
	route  int32
	err    error // not nil if a condition of the route has refused the request
}

// findFamilies fills in x.families.
func (x *index) findFamilies() {
	// Only priorities and ties give one path several records, and only many routes are worth an index.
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
			if r := x.records[at]; r.target&hasMembers != 0 { // at least one route of the record has conditions
				r.target = 0 // what is left of this copy identifies the path and its type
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
		f.members = f.members[:i+1] // this member has no conditions, so no later one is chosen, or read from f.records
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

// followsInFamily reports whether a record is in a family and is not its first, so that lookups skip it.
func (x *index) followsInFamily(at uint32) bool {
	f := x.families[at]
	return f != nil && f.records[0] != at
}

// chooseAt returns the route that the conditions choose in a record whose path matches, or -1. For a
// family it always returns -1, and leaves the route in m.held.
func (x *index) chooseAt(m *matchCursor, at uint32, req *request) (int32, error) {
	var f *family
	if x.families != nil { // even a nil map costs a call
		f = x.families[at]
	}
	if f == nil {
		return x.chooseRoute(x.records[at].target, req)
	}
	i, err := x.chooseMember(f.members, f.index, req)
	if i >= 0 && f.records[i] <= m.held.record { // if another family's route is held, the earlier record wins
		m.held = heldRoute{f.records[i], int32(f.members[i].route), err}
	}
	return -1, nil
}
