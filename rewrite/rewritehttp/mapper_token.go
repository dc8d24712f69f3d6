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

// copyIfNarrowed queues the copy of a token that v has turned into mapped, if that has taken the Path "/" away from it.
// mark is that of mapped.
func (m *mapper) copyIfNarrowed(v rewrite.Inverse, token, mapped string, mark httpcopy.Mark) {
	if inrewrite.CookieOf(token).Path != "/" || !hasNewPath(token, mapped) {
		return
	}
	wide, outcome := inrewrite.MapCookie(v.Without(rewrite.MapCookiePath), token) // which still maps the Domain
	if outcome == inspect.Explicit {                                              // the program has said which Path it wants
		return
	}
	mark.Path = httpcopy.Finished
	m.copies = append(m.copies, tokenCopy{wide, mark})
}

func hasNewPath(cookie, mapped string) bool {
	return mapped != "" && inrewrite.CookieOf(mapped).Path != inrewrite.CookieOf(cookie).Path
}

type tokenCopy struct {
	value string
	mark  httpcopy.Mark
}

// withCopies appends the queued copies to the values of Set-Cookie.
func (m *mapper) withCopies(cookies []string) []string {
	cookies = slices.Clip(cookies) // because other responses may share the array
	for _, c := range m.copies {
		cookies = append(cookies, c.value)
		m.note("Set-Cookie", c.value, c.value, c.mark, inspect.Unmapped)
	}
	return cookies
}
