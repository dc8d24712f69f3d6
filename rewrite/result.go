package rewrite

// Result: what Apply did to a URL, kept so that an Inverse can map the URLs in the response back.
//
// Apply must not allocate, so a Result cannot list the changes to the path. It points to the hook that has made
// them, which an Inverse can run again; see inverse_replay.go. If only a prefix was replaced, it also has two byte
// counts, called a splice, which usually make that needless. Trimming /shop from /shop/cart cuts 5 bytes and puts 0.

import (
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

// String returns the names of the components in c, such as "host|path", or "none".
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
	changed Changes // its upper bits name the hooks that have changed something, but have left the path alone

	// With one more field, a Result would not stay in registers, which would slow down the cheapest actions.
	hook    *hookProgram // the last one whose rules have touched the path, or nil
	earlier *trail       // those before it, after Result.Then
	splice  splice       // what all of them have done, or rebuilt
}

// A splice replaces the first cut bytes of a path with put other bytes. Its
// fields are small so that a Result fits in registers.
type splice struct{ cut, put int32 }

// rebuilt stands for the splice of a path of which more than a prefix was replaced.
var rebuilt = splice{cut: -1}

// then returns the splice that has the effect of s followed by next.
func (s splice) then(next splice) splice {
	if s == rebuilt || next == rebuilt {
		return rebuilt
	}
	// next removes what s inserted before it removes anything else.
	overlap := min(s.put, next.cut)
	return splice{s.cut + next.cut - overlap, s.put + next.put - overlap}
}

// A trail is a list of hooks, with the latest first. Each hook has the trail of itself alone, so that joining
// the Results of two hooks needs no memory.
type trail struct {
	hook    *hookProgram
	earlier *trail
}

// untraced replaces the trail of three or more hooks that have only replaced prefixes.
var untraced = new(trail)

// hooks returns the hooks of r in the order in which they ran. It reports false if they are not known.
func (r Result) hooks() (hooks []*hookProgram, ok bool) {
	for t := (&trail{r.hook, r.earlier}); t != nil && r.hook != nil; t = t.earlier {
		if t == untraced {
			return nil, false
		}
		hooks = append(hooks, t.hook)
	}
	slices.Reverse(hooks)
	return hooks, true
}

// result makes the Result at the end of Apply. Unless the path is rebuilt, cut and put are its splice.
func (hook *hookProgram) result(changed Changes, isRebuilt bool, cut, put int) Result {
	switch {
	case isRebuilt || cut > math.MaxInt32:
		return Result{changed: changed, hook: hook, splice: rebuilt}
	case cut|put == 0:
		return hook.resultWithoutPath(changed)
	}
	return Result{changed: changed, hook: hook, splice: splice{int32(cut), int32(put)}}
}

// resultWithoutPath is result for rules that have not touched the path. A later RewriteURL may match the host or query
// that they have set, so an Inverse has to know of them. A bit names the hook, because a Result holds only two without allocating.
func (hook *hookProgram) resultWithoutPath(changed Changes) Result {
	if changed != 0 {
		changed |= hook.bit()
	}
	return Result{changed: changed}
}

// firstHookBit is the lowest bit of Result.changed that names a hook.
const firstHookBit = QueryChanged << 1

func (hook *hookProgram) bit() Changes { return firstHookBit << hook.name.index() }

// Changed returns the components whose bytes changed.
func (r Result) Changed() Changes { return r.changed & (firstHookBit - 1) }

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
	if r.splice == rebuilt {
		return 0, 0, false
	}
	return int(r.splice.cut), int(r.splice.put), true
}

// Then combines r with the Result of a later Apply on the same URL. The changed
// components are the union of both, even if the second undid the first. Then
// allocates only if three or more hooks have changed the path, and the result is no splice.
func (r Result) Then(next Result) Result {
	both := Result{changed: r.changed | next.changed, hook: next.hook, earlier: next.earlier, splice: r.splice.then(next.splice)}
	switch {
	case r.hook == nil:
	case next.hook == nil:
		both.hook, both.earlier = r.hook, r.earlier
	case r.earlier == nil && next.earlier == nil:
		both.earlier = &r.hook.alone
	case both.splice != rebuilt:
		both.earlier = untraced
	default:
		both.earlier = next.earlier.after(&trail{r.hook, r.earlier})
	}
	return both
}

// after returns the hooks of t behind those of first. t may be nil.
func (t *trail) after(first *trail) *trail {
	switch t {
	case nil:
		return first
	case untraced:
		return t
	}
	return &trail{t.hook, t.earlier.after(first)}
}
