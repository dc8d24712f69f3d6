package route

// Choosing among the regular expressions of a host without running each of them.

import (
	"encoding/binary"
	"math"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/rewrite"
)

// fewExpressions is the number of expressions up to which running each is about
// as fast as filtering them first.
const fewExpressions = 8

// An expressionIndex holds the regular expressions of one host.
type expressionIndex struct {
	first    uint32           // records[0], or noRecord
	records  []uint32         // in ascending order
	filter   *automata.Filter // yields indexes in records
	tightest []uint32         // records with a lower lengthLimit than all earlier ones
}

// A filterCache lets hosts with the same list of expressions share a filter.
type filterCache map[string]*automata.Filter

func (x *index) indexExpressions(records []uint32, filters filterCache) expressionIndex {
	if len(records) == 0 {
		return expressionIndex{first: noRecord}
	}
	ei := expressionIndex{first: records[0], records: records}
	sources, key, limit := make([]string, len(records)), make([]byte, 0, 4*len(records)), math.MaxInt
	for i, at := range records {
		id := x.records[at].path
		e := &x.exprs[id]
		sources[i], key = e.source, binary.LittleEndian.AppendUint32(key, id)
		if !e.matchesAll && e.lengthLimit < limit {
			ei.tightest, limit = append(ei.tightest, at), e.lengthLimit
		}
	}
	ei.filter = filters[string(key)]
	if ei.filter == nil {
		ei.filter = automata.NewFilter(sources)
		filters[string(key)] = ei.filter
	}
	return ei
}

// mergeExpressions tries the host's expressions and the remaining records of m in
// order of precedence. As in a scan, the lookup ends at the first expression for
// which the path is too long, whether or not that expression could match.
func (x *index) mergeExpressions(m *matchCursor, req *request) (int32, error) {
	ei := &m.host.expressions
	end := x.firstOverBudget(ei, m.path)
	if end == ei.first {
		return -1, rewrite.ErrBudget
	}
	var buf automata.Buffer
	for _, i := range x.filterPath(ei.filter, &buf, m.path) {
		at := ei.records[i]
		if at >= end {
			break
		}
		if route, err := x.chooseBefore(m, at, req); route >= 0 || err != nil {
			return route, err
		}
		matched, err := x.matches(&x.records[at], m.path)
		if err != nil {
			return -1, err
		}
		if !matched {
			continue
		}
		if route, err := x.chooseAt(m, at, req); route >= 0 || err != nil {
			return route, err
		}
	}
	if route, err := x.chooseBefore(m, end, req); route >= 0 || err != nil || end == noRecord {
		return route, err
	}
	return -1, rewrite.ErrBudget
}

// firstOverBudget returns the first record for which path is too long, or noRecord.
func (x *index) firstOverBudget(ei *expressionIndex, path string) uint32 {
	first := uint32(noRecord)
	for i := len(ei.tightest) - 1; i >= 0 && !x.exprs[x.records[ei.tightest[i]].path].withinBudget(path); i-- {
		first = ei.tightest[i]
	}
	return first
}

// filterPath runs a filter on the normal form of path.
func (x *index) filterPath(filter *automata.Filter, buf *automata.Buffer, path string) []uint32 {
	if !hasEscapedUnreserved(path) {
		return filter.StringCandidates(buf, path)
	}
	normal := x.buffer()
	defer x.buffers.Put(normal)
	*normal = escape.AppendNormal((*normal)[:0], path, false)
	return filter.Candidates(buf, *normal)
}
