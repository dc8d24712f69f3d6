package route

// Choosing among the regular expressions of a host without running each of them.
//
// indexExpressions builds one filter (automata.Filter) for them all, and mergeExpressions uses it in a lookup.
// The filter reads the path once, which is called a pass, and yields the candidates: the expressions that may
// match. Of /a/[0-9]+, /b/[0-9]+ and /c/[0-9]+, only the second is a candidate for /b/7. A filter never misses
// a match, but a candidate still has to be run. A pass gives up if it exceeds its limit of work, counted in
// steps, or meets a byte outside ASCII. It then rules out next to nothing.
//
// A record is one pattern with its routes, and records are numbered in the order in which they must be tried.
// The host's literal paths and templates lie between its expressions, and a matchCursor visits them (merged.go).

import (
	"encoding/binary"
	"math"

	"github.com/readdress/readdress/internal/match/automata"
)

// fewExpressions is the number of expressions up to which running each is about as fast as filtering them first.
const fewExpressions = 8

// An expressionIndex holds the regular expressions of one host.
type expressionIndex struct {
	first         uint32           // records[0], or noRecord
	records       []uint32         // in ascending order
	filter        *automata.Filter // yields indexes in records
	longPathBytes int              // from this path length on, some expression is costly to run; see newPass
}

// A filterCache lets hosts with the same list of expressions share a filter.
type filterCache struct {
	byList  map[string]*automata.Filter
	repeats automata.Repeats // lets later filters abbreviate a large repeat, such as {1,255}
}

func newFilterCache() filterCache {
	return filterCache{map[string]*automata.Filter{}, automata.Repeats{}}
}

// indexExpressions returns the index of the given records, which are the expressions of one host.
func (x *index) indexExpressions(records []uint32, filters filterCache) expressionIndex {
	if len(records) == 0 {
		return expressionIndex{first: noRecord}
	}
	ei := expressionIndex{first: records[0], records: records, longPathBytes: math.MaxInt}
	key := make([]byte, 0, 4*len(records)) // the IDs of the expressions, for the cache
	for _, at := range records {
		id := x.records[at].path
		e := &x.exprs[id]
		key = binary.LittleEndian.AppendUint32(key, id)
		if !e.matchesAll {
			ei.longPathBytes = min(ei.longPathBytes, e.LongPathBytes())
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

// newPass returns the settings for a pass. Pass.Before limits it to the first so many expressions, here all. On a short
// path, the filter may stop early and yield a doubtful candidate, because running it is as fast as reading on. On a
// long path, that run could exceed its budget and refuse the request, so a Thorough pass rules out all it can.
func (ei *expressionIndex) newPass(path string, steps int) automata.Pass {
	return automata.Pass{Before: len(ei.records), Thorough: len(path) >= ei.longPathBytes, Steps: steps}
}

// filterGivesUp reports whether host h has a filter whose pass over path gives up. It is for the code that
// explains a lookup, which tries the expressions one by one, but must set useFilter as mergeExpressions does.
func (x *index) filterGivesUp(h int32, path string) bool {
	table := x.hosts[h].pathTable
	if table == 0 || x.pathTables[table-1].merged == 0 { // both are an index plus 1, or 0 for none
		return false
	}
	ei := &x.merged[x.pathTables[table-1].merged-1].expressions
	pass := ei.newPass(path, maxStepsPerPass)
	if ei.filter != nil {
		ei.filter.Candidates(path, &pass, func(int) bool { return false })
	}
	return pass.GaveUp
}

// mergeExpressions tries the candidates in order, each after the records of m that precede it. If none of
// that decides, it tries the rest of m. It returns the first route that matches or refuses the request, or -1.
func (x *index) mergeExpressions(m *matchCursor, req *request) (route int32, err error) {
	ei := &m.host.expressions
	given := req.budget.stepsForPass()
	pass := ei.newPass(m.path, given)
	isUndecided := true
	ei.filter.Candidates(m.path, &pass, func(i int) bool {
		route, err = x.chooseUpTo(m, ei.records[i], req, !pass.GaveUp) // GaveUp is set before the first call
		isUndecided = route < 0
		return isUndecided // true asks for the next candidate
	})
	req.budget.steps += given - pass.Steps // pass.Steps is what is left
	if isUndecided {
		return x.chooseBefore(m, noRecord, req)
	}
	return route, err
}

// chooseUpTo tries the records of m that precede the record at, and then the expression of that record.
// Besides the host's filter, there is one for each expression alone (budget.rulesOut). useFilter allows that
// second filter, which is futile if the host's has given up.
func (x *index) chooseUpTo(m *matchCursor, at uint32, req *request, useFilter bool) (int32, error) {
	route, err := x.chooseBefore(m, at, req)
	if route >= 0 {
		return route, err
	}
	matched, err := x.matches(&x.records[at], m.path, useFilter, &req.budget)
	if err != nil {
		return x.firstRoute(&x.records[at]), err // a refusal names a route, which ends the search
	}
	if !matched {
		return -1, nil
	}
	return x.chooseAt(m, at, req)
}
