package rewritehttp

// Link and Refresh, whose URLs are parts of a value, and the passive headers of headers.go, in which only the URLs that
// isDue accepts are mapped.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// mapEach maps those URLs in a value that are due. Its receiver is a copy, which the closure moves to the heap,
// so it returns the mapper to go on with.
func (m mapper) mapEach(h mappedHeader, value string) (string, mapper) {
	to := inrewrite.EditURLs(h.name, value, func(url, relations string) string {
		markName := h.name + pageRelation(relations) // so that a link which turns a page shares its mark with no other kind
		mark := m.marks.of(markName, url)
		isFollowed := markName != "Link" // which holds for all but a link that turns no page
		if h.isPassive && !m.isDue(url, mark, isFollowed) {
			m.note(markName, url, url, mark, inspect.Unmapped) // a mark of its own keeps it from taking that of another link
			return url
		}
		return m.mapURL(markName, url, mark)
	})
	return to, m
}

// isDue reports whether a URL of a passive header is to be mapped. It is if it has the upstream's address, or if an earlier
// place has begun to map it. One that clients follow is due too, unless its path has the prefix of this place or an outer one.
func (m *mapper) isDue(url string, mark httpcopy.Mark, isFollowed bool) bool {
	if inrewrite.ShowsUpstream(m.inverse, url) || mark.Origin != httpcopy.Unmapped {
		return true
	}
	isDue := isFollowed && !hasSegments(pathOf(url), m.inverse.Prefix())
	for outer := m.record.Mount().Earlier(); isDue && outer != nil; outer = outer.Mount().Earlier() {
		isDue = !hasSegments(pathOf(url), inverseOf(outer, outer.Client(), rewrite.URL{Path: outer.NewPath}, nil).Prefix())
	}
	return isDue
}

// pageRelation returns a relation in text by which a client turns a page, or "". text may be a whole value of Link.
func pageRelation(text string) string {
	for word := range strings.FieldsFuncSeq(text, func(c rune) bool { return c <= '"' || c == '=' || c == ',' || c == ';' }) {
		isWord := func(relation string) bool { return len(word) == len(relation) && strings.EqualFold(word, relation) }
		if slices.ContainsFunc([]string{"next", "prev", "previous", "first", "last"}, isWord) {
			return word
		}
	}
	return ""
}
