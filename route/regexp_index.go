package route

// Choosing among the regular expressions of a host without running each of them.

import (
	"encoding/binary"
	"math"

	"github.com/readdress/readdress/internal/automata"
)

// fewExpressions is the number of expressions up to which running each is about
// as fast as filtering them first.
const fewExpressions = 8

// An expressionIndex holds the regular expressions of one host.
type expressionIndex struct {
	first    uint32           // records[0], or noRecord
	records  []uint32         // in ascending order
	filter   *automata.Filter // yields indexes in records
	ordinary int              // the lowest Price.LongPathBytes of the expressions
}

// A filterCache lets hosts with the same list of expressions share a filter.
type filterCache struct {
	byList  map[string]*automata.Filter
	repeats automata.Repeats
}

func newFilterCache() filterCache {
	return filterCache{map[string]*automata.Filter{}, automata.Repeats{}}
}

func (x *index) indexExpressions(records []uint32, filters filterCache) expressionIndex {
	if len(records) == 0 {
		return expressionIndex{first: noRecord}
	}
	ei := expressionIndex{first: records[0], records: records, ordinary: math.MaxInt}
	key := make([]byte, 0, 4*len(records))
	for _, at := range records {
		id := x.records[at].path
		e := &x.exprs[id]
		key = binary.LittleEndian.AppendUint32(key, id)
		if !e.matchesAll {
			ei.ordinary = min(ei.ordinary, e.LongPathBytes())
		}
	}
	ei.filter = filters.byList[string(key)]
	if ei.filter == nil {
		b := automata.FilterBuilder{Repeats: filters.repeats}
		for _, at := range records {
			b.Add(x.exprs[x.records[at].path].anchored())
		}
		ei.filter = b.Filter()
		filters.byList[string(key)] = ei.filter
	}
	return ei
}

func (ei *expressionIndex) newPass(path string, steps int) automata.Pass {
	return automata.Pass{Before: len(ei.records), Thorough: len(path) >= ei.ordinary, Steps: steps}
}

// filterGivesUp reports whether host h has a filter, and that cannot decide on path.
func (x *index) filterGivesUp(h int32, path string) bool {
	table := x.hosts[h].pathTable
	if table == 0 || x.pathTables[table-1].merged == 0 {
		return false
	}
	ei := &x.merged[x.pathTables[table-1].merged-1].expressions
	pass := ei.newPass(path, filterSteps)
	if ei.filter != nil {
		ei.filter.Candidates(path, &pass, func(int) bool { return false })
	}
	return pass.GaveUp
}

// mergeExpressions tries the host's expressions and the remaining records of m in
// order of precedence.
func (x *index) mergeExpressions(m *matchCursor, req *request) (route int32, err error) {
	ei := &m.host.expressions
	given := req.budget.stepsForPass()
	pass := ei.newPass(m.path, given)
	goesOn := true
	ei.filter.Candidates(m.path, &pass, func(i int) bool {
		route, err = x.chooseUpTo(m, ei.records[i], req, !pass.GaveUp)
		goesOn = route < 0
		return goesOn
	})
	req.budget.steps += given - pass.Steps
	if goesOn {
		return x.chooseBefore(m, noRecord, req)
	}
	return route, err
}

// chooseUpTo tries the records of m that precede the expression at, and then that expression.
func (x *index) chooseUpTo(m *matchCursor, at uint32, req *request, useFilter bool) (int32, error) {
	route, err := x.chooseBefore(m, at, req)
	if route >= 0 {
		return route, err
	}
	matched, err := x.matches(&x.records[at], m.path, useFilter, &req.budget)
	if err != nil {
		return x.firstRoute(&x.records[at]), err
	}
	if !matched {
		return -1, nil
	}
	return x.chooseAt(m, at, req)
}
