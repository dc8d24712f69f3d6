package route

// Choosing among the regular expressions of a host without running each of them.

import (
	"encoding/binary"
	"math"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/escape"
)

// fewExpressions is the number of expressions up to which running each is about
// as fast as filtering them first.
const fewExpressions = 8

// An expressionIndex holds the regular expressions of one host.
type expressionIndex struct {
	first       uint32           // records[0], or noRecord
	records     []uint32         // in ascending order
	filter      *automata.Filter // yields indexes in records
	lengthLimit int              // the lowest of the expressions
}

// A filterCache lets hosts with the same list of expressions share a filter.
type filterCache map[string]*automata.Filter

func (x *index) indexExpressions(records []uint32, filters filterCache) expressionIndex {
	if len(records) == 0 {
		return expressionIndex{first: noRecord}
	}
	ei := expressionIndex{first: records[0], records: records, lengthLimit: math.MaxInt}
	sources, key := make([]string, len(records)), make([]byte, 0, 4*len(records))
	for i, at := range records {
		id := x.records[at].path
		e := &x.exprs[id]
		sources[i], key = e.source, binary.LittleEndian.AppendUint32(key, id)
		if !e.matchesAll {
			ei.lengthLimit = min(ei.lengthLimit, e.lengthLimit)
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
// order of precedence.
func (x *index) mergeExpressions(m *matchCursor, req *request) (int32, error) {
	ei := &m.host.expressions
	var buf automata.Buffer
	for _, i := range x.candidateExpressions(ei, &buf, m.path) {
		at := ei.records[i]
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
	return x.chooseBefore(m, noRecord, req)
}

// candidateExpressions returns the indexes in ei.records of the expressions that have to be tried.
func (x *index) candidateExpressions(ei *expressionIndex, buf *automata.Buffer, path string) []uint32 {
	if len(path) >= ei.lengthLimit {
		return ei.filter.All() // as in a scan, an expression may refuse a long path that it does not match
	}
	if !hasEscapedUnreserved(path) {
		return ei.filter.StringCandidates(buf, path)
	}
	normal := x.buffer()
	defer x.buffers.Put(normal)
	*normal = escape.AppendNormal((*normal)[:0], path, false)
	return ei.filter.Candidates(buf, *normal)
}
