package rewritehttp

// This file maps Link and Refresh, which hold URLs among other text, and the "passive" headers of headers.go, such as
// HX-Redirect, in which only some URLs are mapped. A "paging link" is one to the next, previous, first or last page.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// mapEach maps the URLs in one value. Its receiver is a copy, because the closure moves it to the heap, which a response
// without such a header should not pay for. So it returns the mapper to go on with.
func (m mapper) mapEach(h mappedHeader, value string) (string, mapper) {
	to := inrewrite.EditURLs(h.name, value, func(url, relations string) string {
		markName := h.name + pagingRelation(relations) // "Linknext" keeps a paging link from sharing its mark with another link
		isFollowed := h.name != "Link" || pagingRelation(relations) != ""
		mark := m.marks.of(markName, url)
		if h.isPassive && !m.mapsPassive(url, mark, isFollowed) {
			m.note(markName, url, url, mark, inspect.Unmapped) // a mark of its own keeps it from taking that of another link
			return url
		}
		return m.mapURL(markName, url, mark)
	})
	return to, m
}

// mapsPassive reports whether a URL of a passive header is to be mapped. The first of these that holds decides:
//
//  1. It is if it has the upstream's address, or if an earlier place has begun to map it.
//  2. It is not if clients do not follow it, as they follow a paging link.
//  3. It is if it has the very path that the backend was asked for, such as /api/v2/items after /api has become /api/v2.
//  4. It is not if its path has the client's prefix anywhere, which suggests that the backend has added that.
func (m *mapper) mapsPassive(url string, mark httpcopy.Mark, isFollowed bool) bool {
	if inrewrite.ShowsUpstream(m.inverse, url) || mark.Origin != httpcopy.Unmapped {
		return true
	}
	if !isFollowed {
		return false
	}
	path := pathOf(url)
	return inrewrite.WasSent(m.inverse, path) || !m.hasAnyPrefix(path)
}

// hasAnyPrefix reports whether path has the segments that this place or an outer one puts back.
func (m *mapper) hasAnyPrefix(path string) bool {
	if hasSegments(path, m.inverse.Prefix()) {
		return true
	}
	for outer := m.record.Mount().Earlier(); outer != nil; outer = outer.Mount().Earlier() {
		inverse := inverseOf(outer, outer.Client(), rewrite.URL{Path: outer.NewPath}, nil)
		if hasSegments(path, inverse.Prefix()) {
			return true
		}
	}
	return false
}

// pagingRelation returns the first relation of a paging link in text, or "". text may be a whole value of Link.
func pagingRelation(text string) string {
	for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return c <= '"' || c == '=' || c == ',' || c == ';' }) {
		isWord := func(relation string) bool { return len(word) == len(relation) && strings.EqualFold(word, relation) }
		if slices.ContainsFunc([]string{"next", "prev", "previous", "first", "last"}, isWord) {
			return word
		}
	}
	return ""
}
