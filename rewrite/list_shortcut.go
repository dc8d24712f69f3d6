package rewrite

// The fast paths for a list to which the walk leads. Its commonest outcomes need no machine.

import (
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/sieve"
)

// applyList is Apply for a hook with a leading list, and a path that begins with a slash.
func (hook *hookProgram) applyList(u *URL, s *Scratch) (Result, error) {
	in, off, path := hook.start, 0, u.Path
	if in.op != codeList || in.text != "" {
		in, off = in.walk(hook.code, path, 0)
		path = in.path(path[off:], s)
	}
	mayWrite := in.text == "" // where that text meets the rest, there may be a dot-segment
	mayMatch := true
	if in.list.isFixed && mayWrite {
		b, found := in.list.whole.exact[path]
		if b.certain.isClean && len(b.text) <= hook.maxLength {
			return hook.writeListed(u, s, b.text, &b.certain, in, off), nil
		}
		mayMatch = found || strings.IndexByte(path, '%') >= 0
	}
	var q listSearch // a literal would be built aside and copied
	q.list, q.hook, q.s, q.budget, q.best.rank = in.list, hook, s, hook.budget, sieve.None
	q.url.host, q.url.path, q.url.query.text, q.url.query.noPairs = u.Host, path, u.RawQuery, u.RawQuery == ""
	if mayMatch {
		q.find()
	}
	switch {
	case q.leavesURL():
		return Result{}, nil
	case mayWrite && q.shortcut != nil:
		result, isWritten := q.writeByShortcut(u, in, off)
		if isWritten {
			return result, nil
		}
	case mayWrite && q.best.isClean && q.canUseStoredResult() && len(q.text) <= hook.maxLength:
		return hook.writeListed(u, s, q.text, &q.best, in, off), nil
	}
	return hook.applyMachine(u, s, in, off, &q)
}

// isCleanResult reports whether the final check would neither refuse nor repair a constant path.
func isCleanResult(path string) bool {
	hasValidBytes := scanPath(path)&(pathBad|pathEscape) == 0 && escape.HasValidEscapes(path)
	return hasValidBytes && !doubleSlash(path) && !mayHaveDots(path)
}

// leavesURL reports whether no rule has matched, and the hook has no others.
func (q *listSearch) leavesURL() bool {
	return q.best.rank == sieve.None && q.list.start == 0 && q.list.end == len(q.hook.steps)
}

// writeByShortcut lets the shortcut of the expression that has matched rewrite u. It reports false if
// the machine has to do that. in and off are as for writeListed.
func (q *listSearch) writeByShortcut(u *URL, in *inst, off int) (result Result, ok bool) {
	path, query := q.shortcut.expand(q.url.path, u, q.match, q.s)
	if path == "" {
		q.match, q.err = q.sub.find(&q.url, q.s) // expand has modified it
		return result, false
	}
	result = q.hook.writeListed(u, q.s, path, &q.best, in, off)
	if query != u.RawQuery {
		result.changed, u.RawQuery = result.changed|QueryChanged, query
	}
	return result, true
}

// writeListed gives u the path that the pattern e has made. in is the list's instruction, at which
// the walk has cut off bytes.
func (hook *hookProgram) writeListed(u *URL, s *Scratch, path string, e *listEntry, in *inst, off int) (result Result) {
	if s.wantsRule {
		s.endedBy = hook.steps[e.step].asLastRule()
	}
	result.via = irreversible
	if e.outcome == onMatch {
		result.via, result.entry = in.pattern.trail, entryPoint{splice{cut: int32(off)}, e.step}
	}
	if path != u.Path {
		result.changed, u.Path = PathChanged, path
	}
	return result
}
