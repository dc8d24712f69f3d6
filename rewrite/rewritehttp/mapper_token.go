package rewritehttp

// Keeping a token against forged requests readable for the pages outside a prefix. mapper.go explains places and marks.
//
// An API gives such a token to scripts in a cookie like "XSRF-TOKEN=7; Path=/", and they copy it into a header. A script
// sees only the cookies whose Path covers its page, so a page at / cannot read one that has been narrowed to /api. The
// place that narrows a token therefore adds a copy with Path=/, whose mark keeps the outer places from narrowing it too.
//
// The narrow cookie is still sent. A browser may hold one from earlier, which would otherwise hide each new value.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
)

// isToken reports whether a cookie is one that scripts can read, with a name such as XSRF-TOKEN or csrftoken.
func isToken(cookie string) bool {
	pair, attributes, _ := strings.Cut(cookie, ";")
	name, _, _ := strings.Cut(pair, "=")
	if !strings.Contains(name, "srf") && !strings.Contains(name, "SRF") {
		return false
	}
	for attribute := range strings.SplitSeq(attributes, ";") {
		key, _, _ := strings.Cut(attribute, "=")
		if strings.EqualFold(strings.TrimSpace(key), "HttpOnly") {
			return false
		}
	}
	return true
}

// decideOnCopy queues the copy of a token if v has narrowed it from Path=/. mapped and mark are the token's new text and mark.
// It reports false if the token still has the application's Path, so that an outer place may be the one that narrows it.
func (m *mapper) decideOnCopy(v rewrite.Inverse, token, mapped string, mark httpcopy.Mark) (isDecided bool) {
	wide, outcome := inrewrite.MapCookie(v.Without(rewrite.MapCookiePath), token) // which still maps the Domain
	if outcome == inspect.Explicit || mapped == "" {                              // a Mapping says which Path is wanted, or the token has been removed
		return true
	}
	path := inrewrite.CookieOf(token).Path
	if inrewrite.CookieOf(mapped).Path == path {
		return false
	}
	if path == "/" {
		mark.Path = httpcopy.Finished
		mark.IsCopyDecided = true
		m.copies = append(m.copies, httpcopy.Marked{Header: "Set-Cookie", From: token, To: wide, Mark: mark, IsCopy: true})
	}
	return true
}

// withCopies appends the queued copies to the values of Set-Cookie, and their marks to the results.
func (m *mapper) withCopies(cookies []string) []string {
	cookies = slices.Clip(cookies) // because other responses may share the array
	for _, c := range m.copies {
		cookies = append(cookies, c.To)
	}
	if m.hasLaterPlace() {
		m.results = append(m.results, m.copies...)
	}
	return cookies
}
