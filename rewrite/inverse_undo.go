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
	w := h.walkBack(written, writtenQuery)
	// A rule that replaces /shop with /v2 is often reached only below /shop, so /login would lead to another route.
	if w.hasSkippedPrefix && w.path == written {
		return "", "", false
	}
	if w.hasSkipped && !h.arrives(w.path, w.query, written, writtenQuery) {
		return "", "", false
	}
	return w.path, w.query, hasPlainSegments(w.path) // for /{id}.json, the path /...json gives id ".."
}

// A wayBack is what undoing the changes of a history has made of a path and query.
type wayBack struct {
	path, query       string
	hasSkipped        bool // a change could not be undone
	hasSkippedPrefix  bool // one of those had replaced a prefix
	hasRegainedPrefix bool // a prefix that a rule had removed has been put back
}

// walkBack undoes the changes, the last first, and skips each that does not fit.
func (h *history) walkBack(path, query string) wayBack {
	w := wayBack{path: path, query: query}
	for _, c := range slices.Backward(h.changes) {
		isPrefixRule := !c.isPageRule()
		undone, undoneQuery := c.undo(w.path, w.query)
		if undone == "" {
			w.hasSkipped = true
			w.hasSkippedPrefix = w.hasSkippedPrefix || isPrefixRule
			continue
		}
		w.path = undone
		w.query = undoneQuery
		w.hasRegainedPrefix = w.hasRegainedPrefix || (isPrefixRule && c.removed != "")
	}
	return w
}

// mayLeaveBackend reports whether the result of mapTarget may belong to another application. That is so if the path has
// skipped a change, as /login skips a template for /p/{id}, unless it has got back a prefix such as /shop, below
// which all paths are the application's.
func (h *history) mayLeaveBackend(path, query string) bool {
	w := h.walkBack(cmp.Or(asItArrives(path), "/"), query)
	return w.hasSkipped && !w.hasRegainedPrefix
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
