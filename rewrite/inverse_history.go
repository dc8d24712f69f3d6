package rewrite

// Mapping a response's path back if swapping two prefixes is not enough.
//
// retrace lists the changes that the rules made to the request's path, and mapTarget undoes them from last to
// first. Take the request /shop/items/7, and a response that redirects to item 8:
//
//	change                        makes of the request   undoing it gives
//	remove /shop                  /items/7               3. /shop/items/8
//	/items/{id} to /p/{id}.html   /p/7.html              2. /items/8
//	add /v2                       /v2/p/7.html           1. /p/8.html, from the Location /v2/p/8.html
//
// The Location /v2/login does not fit the template, so it "passes" that change, and becomes /shop/login.
//
// Apply does not keep that list, since few responses need it. retrace runs the hooks of the Result again, with
// the interpreter of Explain. Nothing is mapped unless that ends in the upstream's path.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/escape"
)

// A leg is one rewrite of a request, with its input.
type leg = inspect.Leg[URL, Result]

// A history is what has turned the client's path into the upstream's.
type history struct {
	changes []pathChange

	// For trying a mapped URL: the request, what has run on it, and the host that it got.
	client   URL
	stages   []stage
	sentHost string
}

// A stage is a hook, or else a base path that was put in front.
type stage struct {
	hook *hookProgram
	base string
}

// retrace returns the history of one or more legs, or nil if they do not lead to sentPath.
func retrace(legs []leg, sentPath string) *history {
	// If BeforeLocation only adds a query, its Result has no hook. With one Middleware for each hook, that query is
	// in the input of the second leg already. With a route that runs both hooks as one leg, it has to be added
	// again. Only a replay tells the two apart, unless the leg is the first.
	h := retraceOnce(legs, sentPath, false)
	if h == nil && len(legs) > 1 {
		h = retraceOnce(legs, sentPath, true)
	}
	return h
}

func retraceOnce(legs []leg, sentPath string, allLegsCatchUp bool) *history {
	h := &history{client: legs[0].Before}
	u := h.client
	for i, l := range legs {
		hooks, ok := l.Result.hooks()
		if !ok || len(hooks) > 0 && !h.addBase(u.Path, l.Before.Path) {
			return nil
		}
		if len(hooks) > 0 {
			u = l.Before
		}
		for _, hook := range hooks {
			if i == 0 || allLegsCatchUp {
				h.catchUp(hook, &u)
			}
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

// catchUp runs the earlier hooks of the same program that have left the path alone, and so are in no Result.
// A RewriteURL may match the host or query that they have set. A Result could name them too, but it holds only two
// hooks without allocating, and those would take the place of the hooks that have changed the path.
func (h *history) catchUp(hook *hookProgram, u *URL) {
	for _, name := range Hooks() {
		earlier := stage{hook: &hook.program.hooks[name.index()]}
		if earlier.hook == hook {
			return
		}
		if earlier.hook.touches == 0 || slices.Contains(h.stages, earlier) {
			continue
		}
		after := *u
		result, err := hook.program.Apply(name, &after, nil)
		if err == nil && result.hook == nil {
			*u, h.stages = after, append(h.stages, earlier)
		}
	}
}

// replay runs a hook on u, and records its changes to the path. It reports false if the hook refuses u.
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
			matches, e.spelled = append(matches, match{s, before, e.draft()}), e.spelled.Plus(s.spelled())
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
	case s.op == OpSetPath, sub != nil && sub.to == nil: // see reversePattern
		c.isOpaque = true
	case sub != nil && sub.url != nil:
		c.url, c.passesOthers = &urlChange{sub: sub, hook: hook, before: before, after: after}, true
	case sub != nil:
		c.from, c.to, c.passesOthers, c.movesPrefix = sub.back, sub.to, sub.template.ofURL, sub.regex != nil
		if c.movesPrefix {
			literal := c.from.parts[0].Text
			c.capturedPrefix = literal[max(len(literal)-int(sub.template.capturedLen), 0):]
		}
	default:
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
	return len(before) - len(after)
}

// hasPageRules reports whether h has changes other than those of prefixes. h may be nil.
func (h *history) hasPageRules() bool {
	return h != nil && slices.ContainsFunc(h.changes, func(c pathChange) bool { return c.isPageRule() })
}

// isOpaque reports whether a change of h cannot be undone. h may be nil.
func (h *history) isOpaque() bool {
	return h != nil && slices.ContainsFunc(h.changes, func(c pathChange) bool { return c.isOpaque })
}

// passesAllOthers reports whether each page rule is a RewriteURL that keeps the upstream.
func (h *history) passesAllOthers() bool {
	return !slices.ContainsFunc(h.changes, func(c pathChange) bool {
		return c.isPageRule() && (!c.passesOthers || c.url != nil && c.url.sub.url.toHost != nil)
	})
}

// prefixes returns the two prefixes that h has swapped, as if its page rules had not matched: /shop and /v2 in
// the example. An expression such as ^/shop/(.+) counts only for cookies, since a link to /shop/ would miss it.
func (h *history) prefixes(isForCookies bool) (removed, inserted string) {
	for _, c := range h.changes {
		inserted = c.extend(inserted, isForCookies)
	}
	for _, c := range slices.Backward(h.changes) {
		removed = c.reversed().extend(removed, isForCookies)
	}
	return removed, inserted
}

// extend returns what the changes up to c have inserted, given what those before it have.
func (c pathChange) extend(prefix string, isForCookies bool) string {
	if c.movesPrefix && isForCookies {
		c.removed, c.inserted = c.from.prefixBefore(c.capturedPrefix), c.to.prefixBefore(c.capturedPrefix)
	} else if c.isPageRule() { // the prefix counts only if the rule has left it in place
		if _, isKept := cutSegments(c.after, prefix); !isKept {
			return ""
		}
		return prefix
	}
	if n := len(c.removed); n <= len(prefix) && equalFoldASCII(prefix[:n], c.removed) { // LowerPath may have come between
		return c.inserted + prefix[n:]
	}
	return c.inserted
}

// prefixBefore returns the segments of a template such as /v2/api/{rest...} in front of a final text, such as api/.
func (p *pathPattern) prefixBefore(text string) string {
	prefix := strings.TrimSuffix(p.parts[0].Text, text)
	if !strings.HasSuffix(prefix, "/") && !strings.HasPrefix(text, "/") { // that would cut a segment
		prefix = p.parts[0].Text
	}
	return strings.TrimSuffix(prefix, "/")
}

// isForTrees reports whether each page rule is a template for a whole tree of pages.
func (h *history) isForTrees() bool {
	return !slices.ContainsFunc(h.changes, func(c pathChange) bool { return c.isPageRule() && !c.hasRest() })
}

// mapsTree reports whether the page rules lead from a public path to root and to all below it.
func (h *history) mapsTree(root string) bool {
	path, query, ok := h.mapTarget(root, "")
	return ok && h.isForTrees() && h.arrives(path, query, root, "")
}

// reversed returns changes whose undo maps the client's paths to the upstream's, as Inverse.Destination needs.
// It has no stages, so no path passes a change that refuses it. h may be nil.
func (h *history) reversed() *history {
	if h == nil {
		return nil
	}
	out := new(history)
	for _, c := range slices.Backward(h.changes) {
		out.changes = append(out.changes, c.reversed())
	}
	return out
}

// mapTarget returns the client's form of a path and query of the upstream, or false. h may be nil.
func (h *history) mapTarget(path, query string) (newPath, newQuery string, ok bool) {
	if h == nil {
		return "", "", false
	}
	escaped := asItArrives(path) // with bytes such as a space escaped, as they are in the templates
	newPath, newQuery, ok = h.undo(escaped, query)
	if !ok || escaped == path {
		return newPath, newQuery, ok
	}
	// Clients compare a cookie's Path byte by byte, so keep the upstream's spelling if that gives the same URL.
	rawPath, rawQuery, rawFits := h.undo(path, query)
	if rawFits && asItArrives(rawPath) == newPath && rawQuery == newQuery {
		newPath = rawPath
	}
	return newPath, newQuery, true
}

// undo is mapTarget for one spelling of a path. The path passes any change that cannot be undone. Whether the rule
// would really leave it alone, and no other rule take it then, is checked in the end by running them all.
func (h *history) undo(written, writtenQuery string) (path, query string, ok bool) {
	written = cmp.Or(written, "/")
	if !hasPlainSegments(written) {
		return "", "", false
	}
	path, query = written, writtenQuery
	hasPassed, hasPassedPrefix := false, false
	for _, c := range slices.Backward(h.changes) {
		if undone, undoneQuery := c.undo(path, query); undone != "" {
			path, query = undone, undoneQuery
		} else {
			hasPassed, hasPassedPrefix = true, hasPassedPrefix || !c.isPageRule()
		}
	}
	// A rule that replaces /shop with /v2 is often reached only below /shop, so /login would lead to another route.
	mayLeaveRoute := hasPassedPrefix && path == written
	if mayLeaveRoute || hasPassed && !h.arrives(path, query, written, writtenQuery) {
		return "", "", false
	}
	return path, query, hasPlainSegments(path) // for /{id}.json, the path /...json gives id ".."
}

// needsPassing reports whether a path has to pass a change, which is what a history without stages cannot do.
func (h *history) needsPassing(path, query string) bool {
	_, _, ok := (&history{changes: h.changes}).mapTarget(path, query)
	return !ok
}

// arrives reports whether the stages turn a client's path and query into the goal, for the same upstream.
func (h *history) arrives(path, query, goalPath, goalQuery string) bool {
	u := URL{Scheme: h.client.Scheme, Host: h.client.Host, Path: asItArrives(path), RawQuery: query}
	if len(h.stages) == 0 || !escape.HasValidEscapes(u.Path) {
		return false
	}
	hasHostRules := false
	for _, s := range h.stages {
		if s.hook == nil {
			u.Path = s.base + u.Path
			continue
		}
		_, err := s.hook.program.Apply(s.hook.name(), &u, nil)
		if err != nil {
			return false
		}
		hasHostRules = hasHostRules || s.hook.touches&HostChanged != 0
	}
	keepsHost := !hasHostRules || equalFoldASCII(u.Host, h.sentHost)
	return keepsHost && samePath(u.Path, goalPath) && keepsPairs(u.RawQuery, goalQuery)
}

func (hook *hookProgram) name() Hook {
	names := Hooks()
	return names[slices.IndexFunc(names[:], func(name Hook) bool { return &hook.program.hooks[name.index()] == hook })]
}
