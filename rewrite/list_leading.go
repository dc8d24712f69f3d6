package rewrite

// A list with which a hook begins is searched before the machine is set up, because the commonest
// outcomes do not need one.

import (
	"slices"

	"github.com/readdress/readdress/internal/sieve"
)

// hasLeadingList reports whether the walk in Apply takes every path to a list.
func (hook *hookProgram) hasLeadingList() bool {
	walked := []Op{OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText, OpAddPathPrefix, OpStripPathSegments}
	i := slices.IndexFunc(hook.steps, func(s step) bool { return s.last || !slices.Contains(walked, s.op) })
	return i >= 0 && hook.steps[i].listed
}

// leavesURL reports whether no rule has matched, and the hook has no others.
func (q *listSearch) leavesURL() bool {
	return q.best.rank == sieve.None && q.list.start == 0 && q.list.end == len(q.hook.steps)
}

// writeByShortcut lets the shortcut of the expression that has matched rewrite u. It reports false if
// the machine has to do that. in is the list's instruction, at which the walk has cut off bytes.
func (q *listSearch) writeByShortcut(u *URL, in *inst, off int) (result Result, ok bool) {
	if in.text != "" { // where it meets the rest, there may be a dot-segment
		return result, false
	}
	path, query := q.shortcut.expand(q.url.path, u.RawQuery, q.match, q.s)
	if path == "" {
		q.match, q.err = q.sub.find(&q.url, q.s) // expand has modified it
		return result, false
	}
	if q.s.wantsRule {
		q.s.endedBy = q.hook.steps[q.best.step].asLastRule()
	}
	result.via = irreversible
	if q.best.outcome == onMatch {
		result.via, result.entry = in.pattern.trail, entryPoint{splice{cut: int32(off)}, q.best.step}
	}
	if path != u.Path {
		result.changed, u.Path = PathChanged, path
	}
	if query != u.RawQuery {
		result.changed, u.RawQuery = result.changed|QueryChanged, query
	}
	return result, true
}
