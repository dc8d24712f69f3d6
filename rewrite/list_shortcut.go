package rewrite

// The fast path for a hook that begins with a list of regular expressions.

import (
	"strings"

	"github.com/readdress/readdress/internal/sieve"
)

// A listShortcut searches a list and lets the shortcut of the rule that matches write the result.
// Like that shortcut, it leaves a request to the machine if anything may have to be refused or repaired.
type listShortcut struct {
	list   *ruleList
	steps  []step
	rules  []*shortcut // one for each step of the list
	trail  *trail      // for the Result of a reversible rule
	onMiss *inst       // nil if a miss leaves the URL unchanged

	endedOnMiss lastRule // a later rule that matches every URL
}

// findListShortcut returns the listShortcut of a compiled hook, or nil if it has none. A list with
// prefixes or fixed addresses has none, because the machine would have to search again for those.
func findListShortcut(hook *hookProgram) *listShortcut {
	in := hook.start
	if in.op != codeList || in.text != "" || in.pattern.stages > 0 {
		return nil
	}
	l := in.list
	c := &listShortcut{list: l, steps: hook.steps, trail: in.pattern.trail, endedOnMiss: in.endedBy[onMiss]}
	for i := l.start; i < l.end; i++ {
		s := &hook.steps[i]
		if s.engine() == nil {
			return nil
		}
		c.rules = append(c.rules, newShortcut(&inst{sub: s.sub}, nil, hook.maxLength))
	}
	if l.end < len(hook.steps) {
		c.onMiss = &hook.code[in.next[onMiss]]
	}
	return c
}

// apply rewrites the path and query of u. s must not be nil.
func (c *listShortcut) apply(u *URL, s *Scratch) (Result, shortcutStatus) {
	path := u.Path
	if path == "" || path[0] != '/' || len(path) > maxShortcutOutput {
		return Result{}, declined
	}
	if i := strings.IndexByte(path, '%'); i >= 0 && !isNormal(path[i:]) {
		return Result{}, declined
	}
	best, matches := c.find(path, s)
	if best == nil {
		s.endedBy = c.endedOnMiss
		return Result{}, missed
	}
	if len(matches) == 0 {
		return Result{}, declined
	}
	path, query := c.rule(best).expand(path, u.RawQuery, matches, s)
	if path == "" {
		return Result{}, declined
	}
	if s.wantsRule {
		s.endedBy = c.steps[best.step].asLastRule()
	}
	result := Result{via: irreversible}
	if best.outcome == onMatch {
		result.via, result.entry.step = c.trail, best.step
	}
	if path != u.Path {
		result.changed, u.Path = PathChanged, path
	}
	if query != u.RawQuery {
		result.changed, u.RawQuery = result.changed|QueryChanged, query
	}
	return result, replaced
}

func (c *listShortcut) rule(e *candidate) *shortcut { return c.rules[int(e.step)-c.list.start] }

// find returns the first entry that may match a path in normal form, or nil. It returns no matches
// with it if the path is too long for its shortcut.
func (c *listShortcut) find(path string, s *Scratch) (best *candidate, matches []int) {
	rank := int32(sieve.None)
	offsets := s.offsets // a search appends to those of earlier matches, so that a miss does not overwrite them
	c.list.visitFolded(path, func(entries []candidate) {
		for i := 0; i < len(entries) && entries[i].rank < rank; i++ {
			e, rule := &entries[i], c.rule(&entries[i])
			if len(path) > rule.maxPath {
				best, rank, matches = e, e.rank, nil
				return
			}
			before := len(offsets)
			offsets = e.sub.regex.re.AppendStringMatches(offsets, path, rule.searches)
			if len(offsets) > before {
				best, rank, matches = e, e.rank, offsets[before:]
			}
		}
	})
	s.keepOffsets(offsets)
	return best, matches
}
