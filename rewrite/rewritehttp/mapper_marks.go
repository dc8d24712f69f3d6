package rewritehttp

// Finding the marks that earlier places have left. mapper.go explains those words.
//
// A place usually finds the same values in the same order as the one before it, and so reads that one's list from its start.
// A middleware may have changed a value in between. Its mark is then looked up by three keys, in this order:
//
//	key          still matches after
//	identity     a change of a URL's query or fragment, or of a cookie's value, as by signing it
//	path alone   a change of the scheme or the host, as from http to https
//	segments     a change from /shop/login to /shop/signin, or a new name for the cookie
//
// The last two know only the level of the path. The copy of a token has none of these keys, and is found only by its whole text.
// Otherwise another cookie with its name and Path=/ would be taken for it, and would not be narrowed.

import (
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
)

type markKey struct {
	by                  string // which of the keys it is
	header, cookie, url string
}

// A markReader finds the marks in a list and its earlier ones. Its zero value has none.
type markReader struct {
	latest *httpcopy.MarkList
	next   int // the result that is expected

	marks   map[markKey]httpcopy.Mark // of all lists; nil until a value was not the expected one
	longest int                       // of the segments in those keys
}

// of returns the mark of a cookie, or of a URL in another header.
func (r *markReader) of(header, value string) httpcopy.Mark {
	if r.latest == nil {
		return httpcopy.Unmarked
	}
	if rest := r.latest.Results[r.next:]; len(rest) > 0 && rest[0].Header == header && rest[0].To == value {
		r.next++
		return rest[0].Mark
	}
	if r.marks == nil {
		r.marks = map[markKey]httpcopy.Mark{}
		r.index(r.latest)
	}
	return r.search(header, value)
}

// identify returns the key "identity", and the value's path.
func identify(header, value string) (_ markKey, path string) {
	if header != "Set-Cookie" {
		return markKey{"identity", header, "", withoutTail(value)}, pathOf(value)
	}
	c := inrewrite.CookieOf(value)
	return markKey{"identity", header, c.Name, c.Path}, c.Path
}

// index adds the marks of a list after those of its earlier ones, which they replace.
func (r *markReader) index(list *httpcopy.MarkList) {
	if list.Earlier != nil {
		r.index(list.Earlier)
	}
	for _, result := range list.Results {
		if result.IsCopy {
			r.marks[markKey{"text", result.Header, result.To, ""}] = result.Mark
			continue
		}
		key, path := identify(result.Header, result.To)
		_, original := identify(result.Header, result.From)
		if _, isKnown := r.marks[key]; !isKnown || result.Mark != httpcopy.Unmarked { // of two equal links, the mapped one decides
			r.marks[key] = result.Mark
		}
		if path == original { // an unchanged path cannot tell this value from one that a middleware has added
			continue
		}
		ofPath := httpcopy.Mark{Path: result.Path, Origin: httpcopy.Unmapped}
		if result.Header != "Set-Cookie" {
			r.marks[markKey{"path alone", result.Header, "", path}] = ofPath
		}
		if result.IsDerived {
			segments := addedSegments(original, path, list.Prefix)
			r.marks[markKey{"segments", result.Header, "", segments}] = ofPath
			r.longest = max(r.longest, len(segments))
		}
	}
}

func (r *markReader) search(header, value string) httpcopy.Mark {
	key, path := identify(header, value)
	mark, ok := r.marks[markKey{"text", header, value, ""}]
	if !ok {
		mark, ok = r.marks[key]
	}
	if !ok {
		mark, ok = r.marks[markKey{"path alone", header, "", path}]
	}
	for end := min(len(path), r.longest); !ok && end > 0; end-- {
		if end == len(path) || path[end] == '/' {
			mark, ok = r.marks[markKey{"segments", header, "", path[:end]}]
		}
	}
	if !ok {
		return httpcopy.Unmarked
	}
	return mark
}

// addedSegments returns the fewest whole segments at the start of mapped that include the prefix, and with which original
// does not begin. That is /docs if /a has become /docs/a, but /docs/docs if /docs/a has become /docs/docs/a.
func addedSegments(original, mapped, prefix string) string {
	end, folder := 0, original+"/"
	for end < min(len(mapped), len(folder)) && mapped[end] == folder[end] {
		end++
	}
	if strings.HasPrefix(mapped, prefix) {
		end = max(end, len(prefix))
	}
	return mapped[:end+strings.IndexByte(mapped[end:]+"/", '/')]
}
