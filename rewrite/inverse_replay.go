package rewrite

// Finding out what the rules have done to a path, for the history that inverse_history.go describes.
//
// Apply does not keep that list, since few responses need it. retrace runs the hooks of the Result again, with
// the interpreter of Explain. Nothing is mapped unless that ends in the upstream's path.
//
// A Result lists only the hooks that have changed the path. For one that has changed only the host or the query, which
// a later RewriteURL may match, it has no more than a bit; see resultWithoutPath.

import (
	"slices"
	"strings"
)

// retrace returns the history of one or more legs, or nil if they do not lead to sentPath.
func retrace(legs []leg, sentPath string) *history {
	if h := retraceHooks(legs, sentPath, true); h != nil { // first assume that the earlier hooks of each program have run
		return h
	}
	return retraceHooks(legs, sentPath, false) // they have not if the request has changed its route
}

func retraceHooks(legs []leg, sentPath string, withEarlier bool) *history {
	h := &history{client: legs[0].Before}
	u := h.client
	for i, l := range legs {
		hooks, isKnown := l.Result.hooks()
		if isKnown && len(hooks) == 0 { // the leg has left the path alone
			continue
		}
		if !isKnown || !h.addBase(u.Path, l.Before.Path) { // a proxy between two legs may have added a base path
			return nil
		}
		if l.Before.Host != u.Host {
			h.stages = append(h.stages, stage{host: l.Before.Host})
		}
		u = l.Before
		// In the first leg, try each earlier hook. A later leg's input has the effect of some, so run only those with a bit in its Result.
		mayHaveRun := func(e *hookProgram) bool { return withEarlier && (i == 0 || l.Result.changed&e.bit() != 0) }
		for _, hook := range hooks {
			h.runEarlierHooks(hook, mayHaveRun, &u)
			if !h.replay(hook, &u) {
				return nil
			}
		}
	}
	h.sentHost = u.Host
	if !h.addBase(u.Path, sentPath) {
		return nil
	}
	return h
}

// addBase records what was put in front of before to give after, and reports false if there is more to it.
func (h *history) addBase(before, after string) bool {
	_, base, ok := splicedPrefixes(before, after, 0)
	if base != "" {
		h.changes = append(h.changes, pathChange{inserted: base, before: before, after: after})
		h.stages = append(h.stages, stage{base: base})
	}
	return ok
}

// runEarlierHooks runs those hooks before hook in its program that may have run, and change only the host or the query.
func (h *history) runEarlierHooks(hook *hookProgram, mayHaveRun func(*hookProgram) bool, u *URL) {
	for i := range hook.name.index() {
		earlier := stage{hook: &hook.program.hooks[i]}
		if !mayHaveRun(earlier.hook) || earlier.hook.touches == 0 || slices.Contains(h.stages, earlier) {
			continue
		}
		after := *u
		result, err := hook.program.Apply(earlier.hook.name, &after, nil)
		if err == nil && result.hook == nil { // it has left the path alone
			*u, h.stages = after, append(h.stages, earlier)
		}
	}
}

// replay runs a hook on u, and records its changes to the path. It reports false if the hook makes none, or refuses u.
func (h *history) replay(hook *hookProgram, u *URL) bool {
	type match struct {
		step          *step
		before, after draft
	}
	var matches []match
	e := newExplainer(hook, *u)
	e.brief = true
	for i, hasEnded := e.next(0, false), false; i < len(hook.steps) && isRooted(e.url.Path); i = e.next(i+1, hasEnded) {
		s, before := &hook.steps[i], e.draft()
		matched, err := e.step(s)
		if err != nil {
			return false
		}
		if matched && s.touches()&PathChanged != 0 {
			matches = append(matches, match{s, before, e.draft()})
			e.spelled = e.spelled.Plus(s.spelled()) // checkResult allows the dots that a rule itself has written
		}
		hasEnded = matched && s.last
	}
	if len(matches) == 0 || e.checkResult() != nil {
		return false
	}
	// The end of a hook reduces a leading "//" to one slash, which counts as part of its last change. LowerPath
	// is replayed, but not undone.
	matches = slices.DeleteFunc(matches, func(m match) bool { return m.step.op == OpLowerPath })
	for i, m := range matches {
		if i == len(matches)-1 && !doubleSlash(e.url.Path) && doubleSlash(m.after.path) {
			m.after.path = "/" + strings.TrimLeft(m.after.path, `/\`)
		}
		h.changes = append(h.changes, m.step.change(hook, m.before, m.after))
	}
	*u, h.stages = e.url, append(h.stages, stage{hook: hook})
	return true
}

// change describes what s has done to one URL.
func (s *step) change(hook *hookProgram, before, after draft) pathChange {
	c := pathChange{before: before.path, after: after.path}
	switch sub := s.sub; {
	case s.op == OpSetPath, sub != nil && sub.to == nil: // no pattern leads back; see reversePattern
		c.isOpaque = true
	case sub != nil && sub.url != nil:
		c.url, c.passesOthers = &urlChange{sub: sub, hook: hook, before: before, after: after}, true
	case sub != nil:
		c.from, c.to, c.passesOthers, c.movesPrefix = sub.back, sub.to, sub.template.ofURL, sub.regex != nil
		if c.movesPrefix {
			literal := c.from.parts[0].Text
			c.capturedPrefix = literal[max(len(literal)-int(sub.template.capturedLen), 0):]
		}
	default: // a prefix action, AddPathPrefix, StripPathSegments or HostFromPathPrefix
		cut := s.cutFrom(c.before, c.after)
		for cut < len(c.before) && c.before[cut] == '/' && !strings.HasSuffix(c.after, c.before[cut:]) { // a reduced "//"
			cut++
		}
		removed, inserted, isBySegments := splicedPrefixes(c.before, c.after, cut)
		c.removed, c.inserted, c.isOpaque = removed, inserted, !isBySegments
	}
	return c
}

// cutFrom returns how many bytes a prefix action has removed from before, to give after.
func (s *step) cutFrom(before, after string) int {
	for arg := range s.match {
		if n, ok := s.cutPrefix(before, arg); ok {
			return n
		}
	}
	switch {
	case s.op == OpAddPathPrefix:
		return 0
	case !strings.HasSuffix(before, after): // nothing is left, so the slash is new
		return len(before)
	}
	return len(before) - len(after) // StripPathSegments and HostFromPathPrefix leave a suffix of before
}
