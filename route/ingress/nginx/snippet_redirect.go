package nginx

// This file translates the directives of a snippet that redirect or answer.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

var redirectStatuses = []int{301, 302, 303, 307, 308}

// returns translates a return directive.
func (r *snippetReader) returns(d snippet.Directive) {
	status, text := 0, ""
	if n := len(d.Args); n == 1 || n == 2 {
		status, _ = strconv.Atoi(d.Args[0])
		if n == 2 || status == 0 {
			text = d.Args[n-1]
		}
	}
	to, f := parseReturn(text)
	if len(d.Args) == 1 && to.absolute {
		status = 302
	}
	switch redirects := slices.Contains(redirectStatuses, status); {
	case status < 200 || status > 599 || redirects && text == "":
		r.decline(class.Answer, CodeSnippet, "%s is unsupported: write a redirect status and a URL, or another status from 200 to 599", d)
	case !redirects:
		r.respond(d, status, text)
	case f != nil:
		r.fail(class.Answer, f.code, "%s: %s", d, f.text)
	case !to.captures():
		r.addRedirect(d, &redirectLine{to: to.returned(status, "", r.origin)})
	case r.captures == nil:
		r.fail(class.Answer, CodeVariable, "%s has captures but no regular expression for the path: use rewrite", d)
	default:
		rest, _ := r.captures.Rest()
		to.keepArgs = to.keepArgs || r.withQuery && strings.HasSuffix(text, capture(rest))
		r.addRedirect(d, &redirectLine{to: to.upTo(r.captures.Groups()).returned(status, r.captures.String(), r.origin)})
	}
}

// respond translates a return directive that does not redirect.
func (r *snippetReader) respond(d snippet.Directive, status int, text string) {
	if status == 204 || status == 205 || status == 304 {
		text = ""
	}
	switch {
	case r.unreachable(d):
	case strings.Contains(text, "$"):
		r.fail(class.Answer, CodeVariable, "%s has a variable, which is unsupported in a body: write plain text", d)
	case len(text) > maxText:
		r.fail(class.Answer, CodeValue, "%s has more than %d bytes: serve the text from a Service", d, maxText)
	case r.varies, len(r.lines) > 0 && (r.inside != "location" || r.chained):
		r.fail(class.Answer, CodeSnippetChain, "%s depends on the rewrites before it, which is unsupported: put it and them in a location block, with the flag last", d)
	default:
		r.clauses, r.structured = append(r.clauses, clause{at: r.at, response: &ingress.Response{Status: status, Text: text}}), true
	}
}

// rewriteToRedirect translates a rewrite directive that redirects.
func (r *snippetReader) rewriteToRedirect(d snippet.Directive, m matcher, to target, status int) {
	line := &redirectLine{matcher: m, to: to.redirect(status, m.expr.String(), r.origin)}
	switch {
	case m.expr.MatchesAll():
		line.matcher = matcher{}
	case m.exact:
		line.to = to.redirect(status, "", r.origin)
	default:
		text := m.expr.String()
		if !strings.HasPrefix(text, "^") || !m.expr.Anchored() || regex.HasAlternatives(text) {
			text = ".*?(?:" + text + ")" // nginx searches the whole path
		}
		line.branch = regex.FromPrefixMatch(text)
		if err := judge.Pattern(route.Pattern{Path: line.branch, Type: route.Regex}, r.o.cluster); err != nil {
			r.fail(class.Answer, CodeSnippet, "%s is invalid: %v", d, err.Err)
			return
		}
		if expr, template, ok := urlPattern(m.expr, to); ok {
			line.onURL = &ingress.Redirect{Status: status, Pattern: expr, Template: template}
		}
	}
	r.addRedirect(d, line)
}

func (r *snippetReader) addRedirect(d snippet.Directive, line *redirectLine) {
	switch err := judge.Redirect(line.to, r.o.cluster); {
	case r.unreachable(d):
	case len(r.lines) > 0, r.varies:
		r.fail(class.Answer, CodeSnippetChain, "%s depends on the rewrites before it, but a redirect sees the client's path: move it in front of them", d)
	case err != nil:
		r.fail(class.Answer, CodeSnippet, "%s is invalid: %v", d, judge.Reason(err))
	default:
		line.at = r.at
		r.redirects = append(r.redirects, line)
		r.clauses = append(r.clauses, clause{at: r.at, redirect: line.to}.within(line.area()))
	}
}

// urlPattern returns an expression and a template that do to a whole URL what
// e and to do to its path. The groups are the authority without the port, the
// path, those of e, and the query.
func urlPattern(e *regex.Expr, to target) (expr, template string, ok bool) {
	slash, group, ok := leadingSlash(e, to.path)
	path, fits := e.InURL(group)
	lacksSchemeOrHost := to.absolute && (to.scheme == "" || to.host == "")
	if !ok || !fits || to.query != "" || lacksSchemeOrHost {
		return "", "", false
	}
	var b strings.Builder
	if to.absolute {
		b.WriteString(to.scheme + "://" + to.host + slash)
	} else {
		b.WriteString("${1}" + slash)
	}
	for text, rest := "", to.path; rest != ""; {
		text, group, rest = cutCapture(rest)
		b.WriteString(text)
		if group > 0 {
			fmt.Fprintf(&b, "${%d}", group+2)
		}
	}
	if to.whole {
		b.WriteString("${2}")
	}
	if !to.dropArgs || to.whole {
		fmt.Fprintf(&b, "${%d}", e.Groups()+3)
	}
	return `^(https?://(?:\[[^]/?#]*\]|[^/?#:]*))[^/?#]*(` + path + `)(\?.*)?$`, b.String(), true
}

// leadingSlash returns the slash, if any, that must separate the authority from
// the template path, so that no part of a request ends up in the host. If group
// is not 0, that capture must not take a leading slash itself. ok is false if
// the answer depends on the request.
func leadingSlash(e *regex.Expr, path string) (slash string, group int, ok bool) {
	text, n, rest := cutCapture(path)
	switch {
	case path == "" || path[0] == '/':
		return "", 0, true
	case text != "":
		return "/", 0, true
	}
	g := e.Group(n)
	if g.Other && !(g.Leading && e.Anchored()) {
		slash = "/"
		if g.Slash && !g.Any {
			return "", 0, false
		} else if g.Slash {
			group = n
		}
	}
	return slash, group, !g.Empty || rest == "" || (rest[0] == '/') == (slash == "")
}
