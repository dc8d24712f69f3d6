package rewrite

// Mapping a path of the upstream back with a history. inverse_history.go has an example, and explains "skipping".

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/text/escape"
)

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

// undo is mapTarget for one spelling of a path. The path skips any change that cannot be undone. Whether the rule
// would really leave it alone, and no other rule take it then, is checked in the end by running them all.
func (h *history) undo(written, writtenQuery string) (path, query string, ok bool) {
	written = cmp.Or(written, "/")
	if !hasPlainSegments(written) {
		return "", "", false
	}
	path, query = written, writtenQuery
	hasSkipped, hasSkippedPrefix := false, false
	for _, c := range slices.Backward(h.changes) {
		if undone, undoneQuery := c.undo(path, query); undone != "" {
			path, query = undone, undoneQuery
		} else {
			hasSkipped, hasSkippedPrefix = true, hasSkippedPrefix || !c.isPageRule()
		}
	}
	// A rule that replaces /shop with /v2 is often reached only below /shop, so /login would lead to another route.
	mayLeaveRoute := hasSkippedPrefix && path == written
	if mayLeaveRoute || hasSkipped && !h.arrives(path, query, written, writtenQuery) {
		return "", "", false
	}
	return path, query, hasPlainSegments(path) // for /{id}.json, the path /...json gives id ".."
}

// skipsAChange reports whether a path that mapTarget accepts has skipped a change. Without stages, arrives refuses those.
func (h *history) skipsAChange(path, query string) bool {
	_, _, ok := (&history{changes: h.changes}).mapTarget(path, query)
	return !ok
}

// arrives reports whether the stages turn a client's path and query into the upstream's, and keep its host.
func (h *history) arrives(path, query, upstreamPath, upstreamQuery string) bool {
	u := URL{Scheme: h.client.Scheme, Host: h.client.Host, Path: asItArrives(path), RawQuery: query}
	if len(h.stages) == 0 || !escape.HasValidEscapes(u.Path) {
		return false
	}
	hasHostRules := false
	for _, s := range h.stages {
		if s.hook == nil {
			u.Host, u.Path = cmp.Or(s.host, u.Host), s.base+u.Path
			continue
		}
		_, err := s.hook.program.Apply(s.hook.name, &u, nil)
		if err != nil {
			return false
		}
		hasHostRules = hasHostRules || s.hook.touches&HostChanged != 0
	}
	keepsHost := !hasHostRules || equalFoldASCII(u.Host, h.sentHost)
	return keepsHost && samePath(u.Path, upstreamPath) && keepsPairs(u.RawQuery, upstreamQuery)
}
