package rewrite

// Result: what Apply did to a URL.

import "strings"

// Changes is a set of URL components.
type Changes uint8

const (
	SchemeChanged Changes = 1 << iota
	HostChanged
	PathChanged
	QueryChanged
)

// String returns the names of the components in c, such as "host|path", or
// "none".
func (c Changes) String() string {
	if c == 0 {
		return "none"
	}
	var names []string
	for i, name := range [...]string{"scheme", "host", "path", "query"} {
		if c&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, "|")
}

// A Result describes what Apply did to a URL. The zero Result means no change.
type Result struct {
	changed Changes
	opaque  bool // the path is not a spliced form of the path before
	cut     int
	put     int
}

// Changed returns the components whose bytes changed.
func (r Result) Changed() Changes { return r.changed }

// Splice describes the path rewrite as a prefix replacement: the first cut
// bytes of the old escaped path became the first put bytes of the new one, so
//
//	after.Path == after.Path[:put] + before.Path[cut:]
//
// An untouched path gives 0, 0, true. A path produced by SetPath, or by a
// regular expression that is not a prefix rewrite, gives 0, 0, false and cannot
// be reverse-mapped. A slash added to an empty result counts in put: trimming
// /app from /app gives 4 and 1.
func (r Result) Splice() (cut, put int, ok bool) {
	if r.opaque {
		return 0, 0, false
	}
	return r.cut, r.put, true
}

// Then combines r with the Result of a later Apply on the same URL. The changed
// components are the union of both, even if the second undid the first.
func (r Result) Then(next Result) Result {
	out := Result{changed: r.changed | next.changed}
	if r.opaque || next.opaque {
		out.opaque = true
		return out
	}
	// What next cut is taken from what r put first, then from the input.
	if next.cut >= r.put {
		out.cut = r.cut + next.cut - r.put
		out.put = next.put
	} else {
		out.cut = r.cut
		out.put = next.put + r.put - next.cut
	}
	return out
}
