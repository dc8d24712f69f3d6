package rewrite

// The fast paths for a hook that begins with a list of Last rules (list_compile.go), or has only prefix
// actions before that list. Normally the machine, a general interpreter, runs the rules and then makes a final
// check of the new path for dot-segments and the like. applyList does without both in three common cases:
//
//   - Nothing matches, and the hook has no other rules.
//   - A prechecked entry matches, as in /old to /new. Its new path is a constant that Compile has found safe.
//   - An expression matches, and its shortcut (exec_shortcut.go) can write the new path.

import (
	"strings"

	"github.com/readdress/readdress/internal/match/sieve"
	"github.com/readdress/readdress/internal/text/escape"
)

// applyList is Apply for such a hook, and a path that begins with a slash. s may be nil only if the hook
// has no template or expression. writeListed reads s, but such a hook never calls it: no prefix is prechecked.
func (hook *hookProgram) applyList(u *URL, s *Scratch) (Result, error) {
	// Run any prefix actions, after which in is the list's instruction. They replace the first off bytes of the
	// path with in.text: TrimPathPrefix("/v1") leaves off = 3 and no text for /v1/old.
	in, off, path := hook.start, 0, u.Path
	if in.op != codeList || in.text != "" {
		in, off = in.walk(hook.code, path, 0) // runs the prefix actions
		path = in.path(path[off:], s)         // puts in.text in front
	}
	maySkipCheck := in.text == "" // added text may have formed a dot-segment, which only the final check would find
	needsSearch := true           // false once a lookup has shown that the search would find nothing
	// In a list of exact paths, one lookup usually decides.
	if in.list.hasOnlyExactPaths && maySkipCheck {
		b, found := in.list.whole.exact[path] // the zero bucket of a miss is not prechecked
		if b.certain.isPrechecked && len(b.text) <= hook.maxLength {
			return hook.writeListed(u, s, b.text, &b.certain), nil
		}
		needsSearch = found || strings.IndexByte(path, '%') >= 0 // /%6fld still matches the key /old
	}
	// Otherwise search the list. Unless a fast case applies, the machine takes over the finished search.
	var q listSearch // a composite literal would be built in a temporary and copied
	q.list, q.hook, q.s, q.budget, q.best.rank = in.list, hook, s, hook.budget, sieve.None
	q.url.host, q.url.path, q.url.query.text, q.url.query.noPairs = u.Host, path, u.RawQuery, u.RawQuery == ""
	if needsSearch {
		q.find()
	}
	switch {
	case q.leavesURL():
		return Result{}, nil
	case maySkipCheck && q.shortcut != nil:
		result, isWritten := q.writeByShortcut(u)
		if isWritten {
			return result, nil
		}
	case maySkipCheck && q.best.isPrechecked && q.canUseStoredResult() && len(q.text) <= hook.maxLength:
		return hook.writeListed(u, s, q.text, &q.best), nil
	}
	return hook.applyMachine(u, s, in, off, &q)
}

// isCleanResult reports whether the final check would neither refuse nor repair a constant path.
func isCleanResult(path string) bool {
	hasValidBytes := scanPath(path)&(pathBad|pathEscape) == 0 && escape.HasValidEscapes(path)
	return hasValidBytes && !doubleSlash(path) && !escape.CountDots(path).Any()
}

// leavesURL reports whether the URL stays as it is: nothing has matched, and the list is the whole hook.
func (q *listSearch) leavesURL() bool {
	return q.best.rank == sieve.None && q.list.start == 0 && q.list.end == len(q.hook.steps)
}

// writeByShortcut lets the shortcut of the expression that has matched rewrite u. It reports false if
// the machine has to do that.
func (q *listSearch) writeByShortcut(u *URL) (result Result, ok bool) {
	path, query := q.shortcut.expand(q.url.path, u, q.match, q.s)
	if path == "" {
		q.match, q.err = q.sub.find(&q.url, q.s) // expand has overwritten offsets that the machine needs
		return result, false
	}
	result = q.hook.writeListed(u, q.s, path, &q.best)
	if query != u.RawQuery {
		result.changed, u.RawQuery = result.changed|QueryChanged, query
	}
	return result, true
}

// writeListed gives u the path that the entry e has made.
func (hook *hookProgram) writeListed(u *URL, s *Scratch, path string, e *listEntry) (result Result) {
	if s.wantsRule { // the caller is ApplyIndex
		s.endedBy = hook.steps[e.step].asLastRule()
	}
	result.hook, result.splice = hook, rebuilt
	if path != u.Path {
		result.changed, u.Path = PathChanged, path
	}
	return result
}
