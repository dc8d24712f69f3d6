package route

// Lookups on a host that mixes literal paths, templates and regular expressions, or has several priorities.
//
// On such a host the longest literal match need not win. Each of the three kinds has its own index, and
// findMerged merges what they find, so the host is called merged. The indexes yield records. A record is one
// pattern with its routes, and records are numbered in the order in which they must be tried:
//
//	record 0  RegexFirst  /users/[0-9]+$
//	record 1  Template    /users/{id}     only for POST
//	record 2  Prefix      /users
//	record 3  Regex       /.*[.]png
//
// For GET /users/bob, a cursor over the matching literals and templates starts at 1. Expression 0 comes
// before that and does not match. Record 1 fails on its method, so the cursor advances to 2, which wins.
//
// The functions return a route or -1. An error refuses the request, and always comes with the route at fault.
// A first reading can skip families and held routes, which only speed up many priorities on one path (family.go).

import (
	"cmp"
	"math"
	"slices"
)

// noRecord is greater than the number of every record.
const noRecord = math.MaxUint32

// A mergedHost holds the indexes of a host's templates and regular expressions. Its literal paths are in a hash
// table, the pathTable, whose entries are called cells. A path has one cell, but a record for each priority.
// So the target of a cell is the position in x.lists of a list of records, such as {2} for /users. The target of a
// record is its route or, with the flag hasMembers, a list of its routes and their conditions.
type mergedHost struct {
	expressions   expressionIndex
	templates     uint32 // the root of their tree, or 0
	firstTemplate uint32 // the best of their records, or noRecord
	hasLiterals   bool
	onePriority   bool // all literal paths have the same priority, so the longest match is best
	onlyTemplates bool // all records are templates, and none is in a family
}

// isMerged reports whether host h needs a mergedHost. The cheaper ways are to scan a small host in order, and
// to look up the longest match in a large one. Neither handles families, templates or many expressions.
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
	// What remains is a large host on which the longest match can lose, to a RegexFirst or to a higher priority.
	// regexTail is the first of the host's trailing Regex records. They do not count, since they are tried last anyway.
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
		onlyTemplates: len(templates) == len(x.recordsOf(h)), // false with a family, since the loop skipped records
	})
	pt.merged = uint32(len(x.merged)) // the index plus 1, because 0 means not merged

	// Give each literal path a cell in pt, with the list of its records.
	key := func(at uint32) uint64 {
		r := &x.records[at]
		return pathKey(r.path, r.pathType(), int(r.sizeAndType>>typeBits)) // the last is the length of the path
	}
	slices.SortFunc(literals, func(a, b uint32) int { // descending keys put / before /users, as addCell requires
		return cmp.Or(cmp.Compare(key(b), key(a)), cmp.Compare(a, b))
	})
	for samePath := range runs(literals, func(a, b uint32) bool { return key(a) == key(b) }) {
		x.addCell(pt, &x.records[samePath[0]], x.addList(samePath), x.hosts[h].longestPath())
	}
}

// addList stores a list of records in ascending order, after its length. It returns the position of the first
// record in x.lists, which is therefore never 0.
func (x *index) addList(records []uint32) uint32 {
	x.lists = append(append(x.lists, uint32(len(records))), records...)
	return uint32(len(x.lists) - len(records))
}

// nextInList returns the first record of a list that is at least from, or noRecord. list comes from addList.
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

// findMerged returns the best route of a merged host, or -1. longest is the length of the host's longest
// path. Regular expressions cost the most, so the records before the first expression are tried first.
func (x *index) findMerged(pt *pathTable, longest uint32, path string, req *request) (int32, error) {
	host := &x.merged[pt.merged-1]
	if host.onlyTemplates {
		return x.findTemplate(host.templates, path, req)
	}
	m := matchCursor{host: host, path: path, held: heldRoute{record: noRecord}}
	if m.host.hasLiterals {
		m.longestCell = x.longestMatch(pt, longest, path)
	}
	x.advance(&m, 0)
	first := m.host.expressions.first // the record of the first expression, or noRecord
	// The common case: the first match precedes all expressions and has no conditions, such as a method. Such a
	// record lacks the flag hasMembers, and its target is the route itself.
	if m.record < first && x.records[m.record].target&hasMembers == 0 {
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

// A matchCursor visits the literals and templates that match a path, in order: 1 and then 2 for /users/bob.
type matchCursor struct {
	host        *mergedHost
	path        string
	longestCell uint32    // 1 + the cell of the longest literal match that may have records left, or 0
	record      uint32    // the current one, or noRecord after the last
	held        heldRoute // a route from a family, which waits until the records before it have been tried
}

// advance moves m to the first matching record that is at least from, which must not decrease between calls.
// It visits all literal matches, the longest first: x.parents leads from a cell to the next shorter match.
func (x *index) advance(m *matchCursor, from uint32) {
	m.record = noRecord
	for at := m.longestCell; at != 0; at = x.parents[at-1] {
		m.record = min(m.record, x.nextInList(x.cells[at-1].target, from))
		if m.record == noRecord {
			m.longestCell = x.parents[at-1] // the cells so far are used up, so later calls skip them
		} else if m.host.onePriority {
			break // no shorter match can come first
		}
	}
	if m.host.firstTemplate < m.record {
		m.record = x.nextTemplate(m.host.templates, m.path, from, m.record)
	}
}

// chooseBefore tries the records of m that come before end, and returns the first route that matches, or -1.
// A family may yield a route whose record comes later. That route is held in m until its record's turn.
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
