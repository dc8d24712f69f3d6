package route

// Finding a route among many that share a pattern, by the values that their Equals conditions ask for.
//
// Such routes are called members, and the first member whose conditions hold wins. If 1,000 members each
// ask for another value of the header X-Tenant, trying them in turn is slow. A sieve (package sieve) hashes
// the request's X-Tenant, and yields only the members that ask for that value or for none. Their conditions
// are then tested in full. A field is one header, cookie or query parameter.
//
// The sieve must not change the result. But a member that it skips may have a regular expression that
// would have refused the request, because a value is too much work. So a request with a value that is long
// enough for that does not use the sieve, and tries every member.

import (
	"slices"

	"github.com/readdress/readdress/internal/match/sieve"
)

// manyMembers is the number of routes with one pattern from which on they are indexed.
const manyMembers = 8

// A memberIndex narrows down a list of members.
type memberIndex struct {
	sieve  *sieve.Sieve
	limits []fieldLimit // one for each field that an expression tests
}

// A fieldLimit is the expression with the lowest CoveredBytes among those that test a field. A value
// shorter than that is within the budget of each of them, even in the worst case.
type fieldLimit struct {
	field sieve.Field
	expr  *expression
}

// indexMembers indexes the long lists of members. The key of an index is the record.target of its list.
func (x *index) indexMembers() {
	for list := range uint32(max(len(x.memberStarts)-1, 0)) {
		mi := x.newMemberIndex(x.membersOf(list))
		if mi == nil {
			continue
		}
		if x.memberIndexes == nil {
			x.memberIndexes = map[uint32]*memberIndex{}
		}
		x.memberIndexes[list|hasMembers] = mi
	}
}

// newMemberIndex returns an index of members, or nil if they are few or have no Equals condition.
func (x *index) newMemberIndex(members []member) *memberIndex {
	if len(members) < manyMembers {
		return nil
	}
	// needs[i] has the values that fields must have for member i to match.
	needs, strictest := make([][]sieve.Need, len(members)), map[sieve.Field]*expression{}
	for i, m := range members {
		when := &x.when[m.when]
		for kind, tests := range [...][]condition{sieve.Header: when.headers, sieve.Cookie: when.cookies, sieve.Parameter: when.query} {
			for j := range tests {
				c, field := &tests[j], sieve.Field{Kind: sieve.Kind(kind), Name: tests[j].Name}
				if c.Test == Equals {
					needs[i] = append(needs[i], sieve.Need{Field: field, Value: c.Value})
				} else if c.expr.tooLong != nil && (strictest[field] == nil || c.expr.CoveredBytes < strictest[field].CoveredBytes) {
					strictest[field] = &c.expr // tooLong is set only if c has a regular expression
				}
			}
		}
	}
	if !slices.ContainsFunc(needs, func(n []sieve.Need) bool { return n != nil }) {
		return nil
	}
	mi := &memberIndex{sieve: sieve.New(needs)}
	for field, expr := range strictest {
		mi.limits = append(mi.limits, fieldLimit{field, expr})
	}
	return mi
}

// canUseSieve reports whether every value of req is too short for a member's expression to exceed its budget.
func (mi *memberIndex) canUseSieve(x *index, req *request) bool {
	for _, b := range mi.limits {
		if value, ok := x.value(req, b.field); ok && len(value) >= b.expr.CoveredBytes {
			return false
		}
	}
	return true
}

// choose returns the position of the first member whose conditions hold or refuse the request, or -1.
// canUseSieve must have accepted the request.
func (mi *memberIndex) choose(x *index, members []member, req *request) (int, error) {
	var refusal error // of the member that First returns, which is the last one that the callback accepts
	value := func(f sieve.Field) (string, bool) { return x.value(req, f) }
	i := mi.sieve.First(value, func(i int) bool {
		lost, _, err := x.firstFailure(&x.when[members[i].when], req)
		if lost != "" && err == nil { // a condition does not hold
			return false
		}
		refusal = err
		return true
	})
	if i == sieve.None {
		return -1, nil
	}
	return i, refusal
}

// value returns a field as the request spells it.
func (x *index) value(req *request, f sieve.Field) (string, bool) {
	switch f.Kind {
	case sieve.Header:
		return req.header(f.Name)
	case sieve.Cookie:
		return x.cookie(req, f.Name)
	}
	return x.parameter(req, f.Name)
}
