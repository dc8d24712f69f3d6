package route

// Lookups on "merged" hosts. A host is merged if it has templates, a family or many regular
// expressions, or if it has many paths and its priorities or RegexFirst routes mean that the longest
// match need not win. Literal paths, templates and expressions each have an index that yields records
// in ascending order, which is their order of precedence, and the lookup merges the three.

import (
	"cmp"
	"math"
	"slices"
)

const noRecord = math.MaxUint32

// A mergedHost holds the indexes of a merged host's templates and regular expressions. Its literal
// paths are in the host's pathTable, where each cell refers to a list of the records with that
// path, one for each priority.
type mergedHost struct {
	expressions   expressionIndex
	templates     uint32 // the root of their tree, or 0
	firstTemplate uint32 // the best of their records, or noRecord
	hasLiterals   bool
	onePriority   bool // all literal paths have the same priority, so the longest match is best
	onlyTemplates bool // all records are templates, and none is in a family
}

// isMerged reports whether a host needs a mergedHost.
func (x *index) isMerged(h int32) bool {
	var count [len(pathTypeNames)]int
	for at := x.hosts[h].first; at < x.hosts[h+1].first; at++ {
		if x.families[at] != nil {
			return true
		}
		count[x.records[at].pathType()]++
	}
	if count[Template] > 0 || count[Regex]+count[RegexFirst] > fewExpressions {
		return true
	}
	host := &x.hosts[h]
	return host.regexTail-host.first > fewRecords && (count[RegexFirst] > 0 || x.priority(host.first) != x.priority(host.regexTail-1))
}

// indexMerged builds the indexes of a host, whose hash table pt is still empty.
func (x *index) indexMerged(pt *pathTable, h int32, filters filterCache) {
	var literals, templates, expressions []uint32
	for at := x.hosts[h].first; at < x.hosts[h+1].first; at++ {
		if x.followsInFamily(at) {
			continue
		}
		switch x.records[at].pathType() {
		case Regex, RegexFirst:
			expressions = append(expressions, at)
		case Template:
			templates = append(templates, at)
		default:
			literals = append(literals, at)
		}
	}
	firstTemplate := uint32(noRecord)
	if len(templates) > 0 {
		firstTemplate = templates[0]
	}
	x.merged = append(x.merged, mergedHost{
		expressions:   x.indexExpressions(expressions, filters),
		templates:     x.indexTemplates(templates),
		firstTemplate: firstTemplate,
		hasLiterals:   len(literals) > 0,
		onePriority:   len(literals) > 0 && x.priority(literals[0]) == x.priority(literals[len(literals)-1]),
		onlyTemplates: len(templates) == len(x.recordsOf(h)), // which lack all but the first of a family
	})
	pt.merged = uint32(len(x.merged))

	key := func(at uint32) uint64 {
		r := &x.records[at]
		return pathKey(r.path, r.pathType(), int(r.sizeAndType>>typeBits))
	}
	slices.SortFunc(literals, func(a, b uint32) int { // parents first
		return cmp.Or(cmp.Compare(key(b), key(a)), cmp.Compare(a, b))
	})
	for samePath := range runs(literals, func(a, b uint32) bool { return key(a) == key(b) }) {
		x.addCell(pt, &x.records[samePath[0]], x.addList(samePath), x.hosts[h].longestPath())
	}
}

// addList stores a list of records in ascending order, and returns a reference to
// it that is never 0.
func (x *index) addList(records []uint32) uint32 {
	x.lists = append(append(x.lists, uint32(len(records))), records...)
	return uint32(len(x.lists) - len(records))
}

// nextInList returns the first record of a list that is at least from, or noRecord.
func (x *index) nextInList(list, from uint32) uint32 {
	if x.lists[list] >= from {
		return x.lists[list]
	}
	records := x.lists[list:][:x.lists[list-1]]
	if i, _ := slices.BinarySearch(records, from); i < len(records) {
		return records[i]
	}
	return noRecord
}

// findMerged is findInHost for a merged host. Regular expressions cost the most, so they
// are left alone until one of them outranks the next match of another kind.
func (x *index) findMerged(pt *pathTable, longest uint32, path string, req *request) (int32, error) {
	host := &x.merged[pt.merged-1]
	if host.onlyTemplates {
		return x.findTemplate(host.templates, path, req)
	}
	m := matchCursor{host: host, path: path, held: heldRoute{record: noRecord}}
	if m.host.hasLiterals {
		m.chain = x.longestMatch(pt, longest, path)
	}
	x.advance(&m, 0)
	first := m.host.expressions.first
	if m.record < first && x.records[m.record].target&hasMembers == 0 { // the common case saves two calls
		return int32(x.records[m.record].target), nil
	}
	route, err := x.chooseBefore(&m, first, req)
	if route >= 0 || first == noRecord {
		return route, err
	}
	return x.mergeExpressions(&m, req)
}

// findTemplate is findMerged for a host that has nothing to merge with its templates, as that of an API.
func (x *index) findTemplate(root uint32, path string, req *request) (int32, error) {
	for from := uint32(0); ; {
		at := x.nextTemplate(root, path, from, noRecord)
		if at == noRecord {
			return -1, nil
		}
		route, err := x.chooseRoute(x.records[at].target, req)
		if route >= 0 {
			return route, err
		}
		from = at + 1
	}
}

// A matchCursor visits the records that match a path, other than regular
// expressions, in order of precedence.
type matchCursor struct {
	host   *mergedHost
	path   string
	chain  uint32 // the cell of the longest literal match that is left, plus 1
	record uint32 // the current one, or noRecord after the last
	held   heldRoute
}

// advance moves m to the first matching record that is at least from.
func (x *index) advance(m *matchCursor, from uint32) {
	m.record = noRecord
	for at := m.chain; at != 0; at = x.parents[at-1] {
		m.record = min(m.record, x.nextInList(x.cells[at-1].target, from))
		if m.record == noRecord {
			m.chain = x.parents[at-1]
		} else if m.host.onePriority {
			break
		}
	}
	if m.host.firstTemplate < m.record {
		m.record = x.nextTemplate(m.host.templates, m.path, from, m.record)
	}
}

// chooseBefore tries the records of m that come before end, and the route that it holds.
func (x *index) chooseBefore(m *matchCursor, end uint32, req *request) (int32, error) {
	for ; m.record < min(end, m.held.record); x.advance(m, m.record+1) {
		route, err := x.chooseAt(m, m.record, req)
		if route >= 0 {
			return route, err
		}
	}
	if m.held.record < end {
		return m.held.route, m.held.err
	}
	return -1, nil
}
