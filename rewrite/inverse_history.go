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
// The Location /v2/login does not fit the template, so it "skips" that change, and becomes /shop/login.
//
// A "page rule" is any change other than a replaced prefix, such as the template here. This file has the list and the
// questions about it. inverse_replay.go makes the list, and inverse_undo.go maps a path with it.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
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

// A stage is a hook, or else a change outside these hooks: a base path was put in front, or a host was set.
type stage struct {
	hook       *hookProgram
	base, host string
}

// hasPageRules reports whether h has changes other than those of prefixes. h may be nil.
func (h *history) hasPageRules() bool {
	return h != nil && slices.ContainsFunc(h.changes, func(c pathChange) bool { return c.isPageRule() })
}

// isOpaque reports whether a change of h cannot be undone. h may be nil.
func (h *history) isOpaque() bool {
	return h != nil && slices.ContainsFunc(h.changes, func(c pathChange) bool { return c.isOpaque })
}

// leavesOtherPathsAlone reports whether each page rule is a RewriteURL that keeps the upstream. Then the
// same backend serves all other pages, and a cookie for all of them is safe to map.
func (h *history) leavesOtherPathsAlone() bool {
	return !slices.ContainsFunc(h.changes, func(c pathChange) bool {
		return c.isPageRule() && (!c.passesOthers || c.url != nil && c.url.sub.url.toHost != nil)
	})
}

// prefixes returns the two prefixes that h has swapped, as if its page rules had not matched: /shop and /v2 in
// the example. An expression such as ^/shop/(.+) counts only for cookies, since a link to /shop/ would miss it.
func (h *history) prefixes(isForCookies bool) (removed, inserted string) {
	for _, c := range h.changes {
		inserted = c.insertedSoFar(inserted, isForCookies)
	}
	for _, c := range slices.Backward(h.changes) {
		removed = c.reversed().insertedSoFar(removed, isForCookies) // what was removed is what the reversed changes insert
	}
	return removed, inserted
}

// insertedSoFar returns the prefix that the changes up to c have inserted, given that of those before it. /v2 and then
// adding /eu give /eu/v2.
func (c pathChange) insertedSoFar(prefix string, isForCookies bool) string {
	if c.movesPrefix && isForCookies { // read the expression as a replaced prefix; c is a copy
		c.removed, c.inserted = c.from.literalPrefixWithout(c.capturedPrefix), c.to.literalPrefixWithout(c.capturedPrefix)
	} else if c.isPageRule() { // the prefix counts only if the rule has left it in place
		if _, isKept := cutSegments(c.after, prefix); !isKept {
			return ""
		}
		return prefix
	}
	if n := len(c.removed); n <= len(prefix) && equalFoldASCII(prefix[:n], c.removed) { // LowerPath may have come between
		return c.inserted + prefix[n:]
	}
	return c.inserted // c has removed all that was inserted before it
}

// literalPrefixWithout returns the literal start of p without the suffix text. For /v2/api/{rest...} and "api/", that is /v2.
func (p *pathPattern) literalPrefixWithout(text string) string {
	prefix := strings.TrimSuffix(p.parts[0].Text, text)
	if !strings.HasSuffix(prefix, "/") && !strings.HasPrefix(text, "/") { // that would cut a segment
		prefix = p.parts[0].Text
	}
	return strings.TrimSuffix(prefix, "/")
}

// hasOnlyTreeRules reports whether each page rule is a template for a whole tree of pages.
func (h *history) hasOnlyTreeRules() bool {
	return !slices.ContainsFunc(h.changes, func(c pathChange) bool { return c.isPageRule() && !c.hasRest() })
}

// mapsTree reports whether the page rules lead from a public path to root and to all below it.
func (h *history) mapsTree(root string) bool {
	path, query, ok := h.mapTarget(root, "")
	return ok && h.hasOnlyTreeRules() && h.arrives(path, query, root, "")
}

// reversed returns changes whose undo maps the client's paths to the upstream's, as Inverse.Destination needs.
// It has no stages, so no path skips a change that refuses it. h may be nil.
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
