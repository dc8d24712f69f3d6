package rewrite

// The fast paths for a hook that begins with a list of Last rules (list_compile.go), or has only prefix
// actions before that list. Three common outcomes need no machine, which is the general interpreter:
//
//   - Nothing matches, and the hook has no other rules.
//   - A prechecked entry matches. Its new path is a constant that Compile has found safe.
//   - An expression matches, and its shortcut (exec_shortcut.go) can write the new path.
//
// In all other cases the machine takes over the finished search.

import (
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/sieve"
)

// applyList is Apply for such a hook, and a path that begins with a slash. s may be nil only if the hook
// has no template or expression, and then writeListed is never reached.
func (hook *hookProgram) applyList(u *URL, s *Scratch) (Result, error) {
	in, off, path := hook.start, 0, u.Path
	if in.op != codeList || in.text != "" { // run the prefix actions before the list
		in, off = in.walk(hook.code, path, 0)
		path = in.path(path[off:], s) // they have replaced the first off bytes with in.text
	}
	// If those actions have put text before the path, they may have formed a dot-segment, which only the
	// machine's final check would find.
	mayWrite := in.text == ""
	mayMatch := true // false once a lookup has shown that the search would find nothing
	if in.list.hasOnlyExactPaths && mayWrite {
		b, found := in.list.whole.exact[path] // the zero bucket of a miss is not prechecked
		if b.certain.isPrechecked && len(b.text) <= hook.maxLength {
			return hook.writeListed(u, s, b.text, &b.certain, in, off), nil
		}
		mayMatch = found || strings.IndexByte(path, '%') >= 0 // /%6fld still matches the key /old
	}
	var q listSearch // a composite literal would be built in a temporary and copied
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
	case mayWrite && q.best.isPrechecked && q.canUseStoredResult() && len(q.text) <= hook.maxLength:
		return hook.writeListed(u, s, q.text, &q.best, in, off), nil
	}
	return hook.applyMachine(u, s, in, off, &q)
}

// isCleanResult reports whether the final check would neither refuse nor repair a constant path.
func isCleanResult(path string) bool {
	hasValidBytes := scanPath(path)&(pathBad|pathEscape) == 0 && escape.HasValidEscapes(path)
	return hasValidBytes && !doubleSlash(path) && !mayHaveDots(path)
}

// leavesURL reports whether the URL stays as it is: nothing has matched, and the list is the whole hook.
func (q *listSearch) leavesURL() bool {
	return q.best.rank == sieve.None && q.list.start == 0 && q.list.end == len(q.hook.steps)
}

// writeByShortcut lets the shortcut of the expression that has matched rewrite u. It reports false if
// the machine has to do that. in and off are as for writeListed.
func (q *listSearch) writeByShortcut(u *URL, in *inst, off int) (result Result, ok bool) {
	path, query := q.shortcut.expand(q.url.path, u, q.match, q.s)
	if path == "" {
		q.match, q.err = q.sub.find(&q.url, q.s) // expand has overwritten offsets that the machine needs
		return result, false
	}
	result = q.hook.writeListed(u, q.s, path, &q.best, in, off)
	if query != u.RawQuery {
		result.changed, u.RawQuery = result.changed|QueryChanged, query
	}
	return result, true
}

// writeListed gives u the path that the entry e has made. in is the list's instruction, and off is how
// many bytes the prefix actions before it have removed. The Result records both for mapping responses back.
func (hook *hookProgram) writeListed(u *URL, s *Scratch, path string, e *listEntry, in *inst, off int) (result Result) {
	if s.wantsRule { // the caller is ApplyIndex
		s.endedBy = hook.steps[e.step].asLastRule()
	}
	result.via = irreversible
	if e.outcome == onMatch { // the rule can be reversed
		result.via, result.entry = in.pattern.trail, entryPoint{splice{cut: int32(off)}, e.step}
	}
	if path != u.Path {
		result.changed, u.Path = PathChanged, path
	}
	return result
}
