package route

// Finding a route among many that share a pattern, by the values that their Equals
// conditions ask for.

import (
	"slices"

	"github.com/readdress/readdress/internal/sieve"
)

// manyMembers is the number of routes with one pattern from which on they are indexed.
const manyMembers = 8

// A memberIndex narrows down a list of members.
type memberIndex struct {
	sieve   *sieve.Sieve
	budgets []fieldBudget // one for each field that an expression tests
}

// A fieldBudget is the expression that tolerates the shortest values of a field.
type fieldBudget struct {
	field sieve.Field
	expr  *expression
}

// indexMembers indexes the long lists of members.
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
	needs, tightest := make([][]sieve.Need, len(members)), map[sieve.Field]*expression{}
	for i, m := range members {
		when := &x.when[m.when]
		for kind, tests := range [...][]condition{sieve.Header: when.headers, sieve.Cookie: when.cookies, sieve.Parameter: when.query} {
			for j := range tests {
				c, field := &tests[j], sieve.Field{Kind: sieve.Kind(kind), Name: tests[j].Name}
				if c.Test == Equals {
					needs[i] = append(needs[i], sieve.Need{Field: field, Value: c.Value})
				} else if c.expr.tooLong != nil && (tightest[field] == nil || c.expr.CoveredBytes < tightest[field].CoveredBytes) {
					tightest[field] = &c.expr
				}
			}
		}
	}
	if !slices.ContainsFunc(needs, func(n []sieve.Need) bool { return n != nil }) {
		return nil
	}
	mi := &memberIndex{sieve: sieve.New(needs)}
	for field, expr := range tightest {
		mi.budgets = append(mi.budgets, fieldBudget{field, expr})
	}
	return mi
}

// canSkip reports whether no expression can find a value of req too long. Otherwise a route
// that the sieve rules out might refuse the request first, as it does in a short list.
func (mi *memberIndex) canSkip(x *index, req *request) bool {
	for _, b := range mi.budgets {
		if value, ok := x.value(req, b.field); ok && len(value) >= b.expr.CoveredBytes {
			return false
		}
	}
	return true
}

// choose is chooseMember for a request that canSkip accepts.
func (mi *memberIndex) choose(x *index, members []member, req *request) (int, error) {
	var refusal error // of the member that the sieve returns, which is the last to end the search
	value := func(f sieve.Field) (string, bool) { return x.value(req, f) }
	i := mi.sieve.First(value, func(i int) bool {
		lost, _, err := x.firstFailure(&x.when[members[i].when], req)
		if lost != "" && err == nil {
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
