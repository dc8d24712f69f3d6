package route

// The layout of a table in memory. A host has a range of records, one for each
// distinct pattern. A record leads to a route, or to a list of members if
// conditions choose among several. These refer to each other by index instead of by
// pointer, so the garbage collector does not scan them.

import "sync"

// An index is a Table without its values.
type index struct {
	text string // host names, canonical paths and outlines of templates, each stored once

	hosts           []host    // in declaration order, followed by a sentinel
	names           hostTable // finds a host by its name
	anyHost         int32     // the host with the empty name, or -1
	wildcardLengths lengthSet // saves hashing a suffix that no wildcard can equal

	records      []record // host by host, in order of precedence
	members      []member
	memberStarts []uint32     // list n is members[memberStarts[n]:memberStarts[n+1]]
	when         []conditions // the first is empty, and always holds
	exprs        []expression

	memberIndexes map[uint32]*memberIndex // by target, for long lists of members
	families      map[uint32]*family      // by each of their records
	groups        map[string]*namedGroups // by the text of their expression
	testedNames   map[string]string       // of cookies and query parameters; each maps to itself, to get a string without allocating

	// Hosts that are not scanned share these arrays for their indexes.
	pathTables  []pathTable
	tags        []uint64 // by group of eight cells: one byte of the hash of each
	cells       []cell
	parents     []uint32 // by cell: the next best cell that matches its path, plus 1; 0 if none does
	merged      []mergedHost
	lists       []uint32     // lists of records, each preceded by its length
	nodes       []node       // the trees of templates
	suffixNodes []suffixNode // the trees of their mixed segments
	forms       []form       // of those trees
	slots       []uint32     // of the forks in both kinds of tree

	// Only reports need these.
	duplicates []duplicate       // sorted by loser
	priorities []int             // by record; nil if all are 0
	templates  map[uint32]string // by route: its template with the names of the parameters
	slips      []routeSlip

	seed     uint64 // of all hashes
	budget   int64  // Options.Regexp.Budget, or its default
	anyDepth bool   // Options.AnyDepthWildcard
	tryNext  bool   // Options.TryNextHost
	hasTies  bool   // the routes of some templates alternate, so one template can have several records
}

// A host owns the records from its first up to the first of the next host.
type host struct {
	name      uint32 // offset in index.text
	lengths   uint32 // longestPath<<nameBits | nameLen
	first     uint32
	regexTail uint32 // the record from which on all are of type Regex
	pathTable uint32 // index in index.pathTables, plus 1; 0 if the records are scanned
}

// nameBits is the number of bits that the length of a host name needs.
const nameBits = 8

// nameLen returns the length of the host's name.
func (h *host) nameLen() uint32 { return h.lengths & (1<<nameBits - 1) }

// longestPath returns the length of the host's longest path, regular expressions
// aside.
func (h *host) longestPath() uint32 { return h.lengths >> nameBits }

// A record is one pattern of a host.
type record struct {
	path        uint32 // offset in index.text, or index in index.exprs for a regular expression
	sizeAndType uint32 // len(path)<<typeBits | PathType
	tail        uint32 // the last four bytes of the path, which rule out most records in a scan
	target      uint32 // the index of the route, or hasMembers | the number of a list of members
}

const (
	typeBits   = 3
	typeMask   = 1<<typeBits - 1
	hasMembers = 1 << 31
	maxRoutes  = hasMembers - 1
)

// A member is one of the routes that share a record, with its conditions.
type member struct {
	route uint32
	when  uint32 // index in index.when
}

// A duplicate is a route that lost to another with the same pattern and conditions.
type duplicate struct {
	winner, loser uint32
	record, when  uint32 // of the winner
	priority      int    // of the loser
}

func (r *record) pathType() PathType { return PathType(r.sizeAndType & typeMask) }

// pathOf returns the canonical path of a record, or the outline of its template. It
// must not be called for a regular expression.
func (x *index) pathOf(r *record) string {
	return x.text[r.path : r.path+r.sizeAndType>>typeBits]
}

func (x *index) nameOf(h int32) string {
	host := &x.hosts[h]
	return x.text[host.name : host.name+host.nameLen()]
}

// recordsOf returns the records of a host.
func (x *index) recordsOf(h int32) []record {
	return x.records[x.hosts[h].first:x.hosts[h+1].first]
}

// routesOf returns the routes of a record, best first.
func (x *index) routesOf(r *record) []member {
	if r.target&hasMembers == 0 {
		return []member{{route: r.target}}
	}
	return x.membersOf(r.target)
}

// firstRoute returns the best route of a record.
func (x *index) firstRoute(r *record) int32 { return int32(x.routesOf(r)[0].route) }

// membersOf returns the routes of a target that has the flag hasMembers, best first.
func (x *index) membersOf(target uint32) []member {
	g := target &^ hasMembers
	return x.members[x.memberStarts[g]:x.memberStarts[g+1]]
}

func (x *index) priority(record uint32) int {
	if x.priorities == nil {
		return 0
	}
	return x.priorities[record]
}

// pattern returns the canonical pattern of a route in record i of host h.
func (x *index) pattern(h int32, i int, route uint32) Pattern {
	r := &x.recordsOf(h)[i]
	p := Pattern{Host: hostPattern(x.nameOf(h)), Type: r.pathType(), Priority: x.priority(x.hosts[h].first + uint32(i))}
	switch {
	case p.Type.isRegex():
		p.Path = x.exprs[r.path].text
	case p.Type == Template:
		p.Path = x.templates[route]
	case r.sizeAndType>>typeBits == 0:
		p.Path = "/"
	default:
		p.Path = x.pathOf(r)
	}
	return p
}

// hostCount returns the number of hosts, without the sentinel.
func (x *index) hostCount() int32 { return int32(len(x.hosts) - 1) }

// hostOf returns the host of a record.
func (x *index) hostOf(record uint32) int32 {
	low, high := int32(0), x.hostCount() // its host is in [low, high)
	for high-low > 1 {
		if mid := (low + high) / 2; x.hosts[mid].first <= record {
			low = mid
		} else {
			high = mid
		}
	}
	return low
}

// buffers has memory for decoded paths and query values. It is no field of index, because the runtime
// refers to a used Pool, which would keep a replaced table alive through the next collection. It takes
// back buffers of any size, so that long paths do not allocate either.
var buffers = sync.Pool{New: func() any { return new([]byte) }}
