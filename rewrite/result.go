package rewrite

// Result: what Apply did to a URL, kept so that an Inverse can map the URLs in the response back.
//
// Apply must not allocate, so a Result cannot list the changes to the path. It has two cheaper means:
//   - A replaced prefix is stored as two byte counts, called a splice.
//   - For path templates, it points to the first one that matched. The Inverse runs the rules again from there
//     (see inverse_template.go). What it points to is called a trail.
//
// For the request /shop/items/7:
//
//	rule                                                path afterwards   field of the Result
//	TrimPathPrefix("/shop")                             /items/7          entry: cut 5, put 0
//	RewritePathTemplate("/items/{id}", "/p/{id}.html")  /p/7.html         via: the trail to this rule
//	AddPathPrefix("/v2")                                /v2/p/7.html      splice: cut 0, put 3

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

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
//
// A Result may refer to its Program. To compare those of two Programs, compare what
// [Result.Changed] and [Result.Splice] return.
type Result struct {
	changed Changes

	// The path went through these three in order. With one more field, a Result would not stay in
	// registers, which would slow down the cheapest actions.
	entry  entryPoint // the prefix replacement before the first template; zero if no template matched
	via    *trail     // the templates that matched, if any; see trail
	splice splice     // the prefix replacement after the last template, or the only change
}

// An entryPoint is the prefix replacement that comes before a template, like the removal of /shop.
type entryPoint struct {
	splice
	step int32 // which rule the template is, for when several rules were compiled into one instruction
}

// A splice replaces the first cut bytes of a path with put other bytes. Its
// fields are small so that a Result fits in registers.
type splice struct{ cut, put int32 }

// then returns the splice that has the effect of s followed by next.
func (s splice) then(next splice) splice {
	// next removes what s inserted before it removes anything else.
	overlap := min(s.put, next.cut)
	return splice{s.cut + next.cut - overlap, s.put + next.put - overlap}
}

// A trail tells an Inverse which rules to run again. One Apply runs one hook, or phase, of a Program, and
// gives at most one leg of a trail. Result.Then joins the legs of several hooks. Result.via is one of these:
//   - a trail with legs, if templates matched.
//   - nil, or Program.spliced, a trail that only names the program, if at most a prefix was replaced.
//   - irreversible, if the change is not recorded, as after SetPath.
//
// So that Apply need not allocate, Compile makes a trail for each template that can be the first to match.
type trail struct {
	program *Program   // that changed the path, or one of several; for the check in inverse_arrival.go
	legs    []trailLeg // one for each hook in which a template matched, in order
}

// isSplice reports whether nothing but a prefix of the path was replaced. t may be nil.
func (t *trail) isSplice() bool { return t == nil || t != irreversible && t.legs == nil }

// A trailLeg is the part of one hook to run again: from the first template that matched to the hook's end.
// LowerPath and an expression such as ^/api/(.+) count as templates here.
type trailLeg struct {
	hook  *hookProgram
	pc    int32      // the index of that template's instruction in hook.code
	entry entryPoint // applied since the previous leg; the first leg uses Result.entry
}

// irreversible is the trail of a path that cannot be mapped back.
var irreversible = new(trail)

// result makes the Result at the end of Apply. source says what, apart from prefix rules, has produced the path,
// and cut and put are the final splice. m, the interpreter that ran the rules, is read only after a template.
func (p *Program) result(changed Changes, source pathSource, m *machine, cut, put int) Result {
	r := Result{changed: changed, splice: splice{int32(cut), int32(put)}}
	switch {
	case source == fromIrreversible || cut > math.MaxInt32:
		return Result{changed: changed, via: irreversible}
	case source == fromTemplate:
		r.via, r.entry = m.trail, m.entry
	case cut|put != 0: // only a prefix was replaced
		r.via = p.spliced
	}
	return r
}

// Changed returns the components whose bytes changed.
func (r Result) Changed() Changes { return r.changed }

// Splice describes the path rewrite as a prefix replacement: the first cut
// bytes of the old escaped path became the first put bytes of the new one, so
//
//	after.Path == after.Path[:put] + before.Path[cut:]
//
// An untouched path gives 0, 0, true. A path that LowerPath changed, or that
// was produced by SetPath, or by a regular expression or template that is not a prefix
// rewrite, gives 0, 0, false. A slash added to an empty result counts in put: trimming /app from /app
// gives 4 and 1.
func (r Result) Splice() (cut, put int, ok bool) {
	if !r.via.isSplice() {
		return 0, 0, false
	}
	return int(r.splice.cut), int(r.splice.put), true
}

// Then combines r with the Result of a later Apply on the same URL. The changed
// components are the union of both, even if the second undid the first. Then
// allocates only if both have changed the path with a path template, LowerPath, or an
// expression such as ^/api/(.+).
func (r Result) Then(next Result) Result {
	r.changed |= next.changed
	// If r ends by removing /shop, and next removes /en before its first template, between cuts /shop/en.
	switch between := (entryPoint{r.splice.then(next.entry.splice), next.entry.step}); {
	case r.via == irreversible || next.via == irreversible:
		return Result{changed: r.changed, via: irreversible}
	case next.via.isSplice(): // next has no template
		r.via, r.splice = cmp.Or(r.via, next.via), r.splice.then(next.splice)
	case r.via.isSplice(): // only next has templates
		r.entry, r.via, r.splice = between, next.via, next.splice
	default: // both have
		both := slices.Concat(r.via.legs, next.via.legs)
		both[len(r.via.legs)].entry = between
		r.via, r.splice = &trail{r.via.program, both}, next.splice
	}
	return r
}
