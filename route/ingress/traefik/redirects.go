package traefik

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// newRedirect returns a redirect that, like Traefik's, preserves methods other
// than GET. Strict mode treats HEAD like GET.
func (r *router) newRedirect(permanent bool) *ingress.Redirect {
	if permanent {
		return &ingress.Redirect{Status: 301, StatusOther: 308, OnlyGET: r.compat}
	}
	return &ingress.Redirect{Status: 302, StatusOther: 307, OnlyGET: r.compat}
}

func schemeRules(scheme, port string, at rewrite.Origin) []rewrite.Rule {
	return []rewrite.Rule{{Action: rewrite.SetScheme(scheme), Origin: at}, {Action: rewrite.SetPort(port), Origin: at}}
}

var (
	otherScheme = map[string]string{"http": "https", "https": "http"}
	defaultPort = map[string]string{"http": "80", "https": "443"}
)

// answerPreflightsFirst puts the CORS settings of an earlier middleware before a redirect.
func (s step) answerPreflightsFirst() {
	if s.CORS != nil {
		s.CORS.BeforeRedirect = s.compat
	}
}

func redirectScheme(s step) {
	var c struct {
		Scheme, Port string
		Permanent    bool
		Unread       []string
	}
	switch {
	case !s.decode(&c, &c.Unread):
	case otherScheme[c.Scheme] == "":
		s.fail(CodeValue, "scheme is %.64q: write https or http", c.Scheme)
	case s.redirects.byScheme != nil, s.redirects.byURL != nil:
		s.fail(CodeOrder, "it follows another redirect: use one redirectScheme, and put it before redirectRegex")
	case s.valid(rewrite.SetPort(c.Port)):
		to := s.newRedirect(c.Permanent)
		to.Rules = slices.Concat(s.rules, schemeRules(c.Scheme, c.Port, s.at)) // it sees what earlier middlewares did
		s.redirects.byScheme, s.redirects.from = to, otherScheme[c.Scheme]
		if s.compat {
			s.redirects.cors, s.redirects.headers = s.CORS, s.response
			if port := cmp.Or(c.Port, defaultPort[c.Scheme]); port != defaultPort[c.Scheme] || s.refuses {
				s.redirects.port = port
			}
		}
		s.answerPreflightsFirst()
		s.overtakePolicies()
	}
}

func redirectRegex(s step) {
	var c struct {
		Regex, Replacement string
		Permanent          bool
		Unread             []string
	}
	if !s.decode(&c, &c.Unread) {
		return
	}
	switch to := s.redirectByURL(c.Regex, c.Replacement, s.at, c.Permanent); {
	case to == nil:
	case len(s.rules) > 0:
		s.fail(CodeOrder, "it follows a middleware that rewrites the URL: put it first")
	case s.redirects.byURL != nil:
		s.fail(CodeOrder, "it follows another redirectRegex: combine them into one")
	default:
		s.redirects.byURL = to
		s.answerPreflightsFirst()
		s.overtakePolicies()
	}
}

// overtakePolicies reports that a redirect is answered before the policies that precede it.
func (s step) overtakePolicies() {
	if len(s.Policies) > 0 {
		s.Note(CodeIgnored, s.at, "its place behind a guard or a limit is ignored: every client gets the redirect")
	}
}

// redirectByURL returns the redirect of the URLs that an expression matches, or
// fails the step and returns nil.
func (s step) redirectByURL(expression, with string, withAt rewrite.Origin, permanent bool) *ingress.Redirect {
	if expression == "" {
		s.fail(CodeValue, "regex is empty: write an expression for the whole URL")
		return nil
	}
	x := s.parse(expression)
	if x == nil {
		return nil
	}
	if x.Anchored() && !matchesSomeURL(expression) {
		s.warn(CodeNeverMatches, "%.64q never matches, because it is compared with the whole URL: begin it with ^https?://[^/]+/, or with ^https?://, the host and a slash", expression)
	}
	if text, missing := renumber(x, with); missing != "" {
		s.Warn(CodeNoGroup, withAt, noGroup, missing)
		with = text
	}
	to := s.newRedirect(permanent)
	to.Pattern, to.Template = expression, escapeLocation(with)
	if err := judge.Redirect(to, s.cluster); err != nil {
		s.fail(CodeValue, "%v", err)
		return nil
	}
	return to
}

// escapeLocation escapes spaces and non-ASCII bytes, as Traefik does in a Location.
func escapeLocation(s string) string {
	var b strings.Builder
	for _, c := range []byte(s) {
		if c == ' ' || c >= 0x80 {
			b.WriteString(percentEncode(c))
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}
