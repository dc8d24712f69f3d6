package nginx

// This file reads configuration-snippet and server-snippet.

import (
	"slices"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// maxDirectives limits a snippet, since every path repeats its directives.
const maxDirectives = 100

func readAllowSnippets(o *object, allow value) {
	for v := range o.All() {
		if v.Class == class.Snippet && !allow.Bool() {
			o.Warn(CodeNoEffect, v.Origin(), "the ConfigMap makes the controller reject this snippet, which is applied here: remove it, or set allow-snippet-annotations")
		}
	}
}

func readSnippet(o *object, v value) *script {
	r := &snippetReader{script: &script{origin: v.Origin()}, o: o, server: v.Name == "server-snippet", at: v.Origin()}
	list, bad := snippet.Nginx(v.Raw)
	if len(list) > maxDirectives {
		r.at.Offset = list[maxDirectives].Offset
		r.fail(v.Class, CodeSnippet, "a snippet may have %d directives: shorten it", maxDirectives)
		return r.script
	}
	for _, d := range list {
		r.at.Offset = d.Offset
		r.directive(d)
	}
	if bad >= 0 {
		r.at.Offset = bad
		r.fail(v.Class, CodeSnippet, "the snippet is malformed here: check its semicolons, quotes and braces")
	}
	r.makeRules()
	return r.script
}

// directive translates d, or else gives it the outcome of its class.
func (r *snippetReader) directive(d snippet.Directive) {
	switch c, simple := snippet.NginxClass(d), d.Block == ""; {
	case simple && d.Name == "rewrite":
		r.rewrite(d)
	case simple && d.Name == "return":
		r.returns(d)
	case simple && c != class.Guard && r.headers(d):
	case c == class.Harmless:
		r.fail(c, CodeIgnored, "%s is ignored: it does not affect routing or rewriting", d.Name)
	case c.Outcome() == class.Warned:
		r.fail(c, CodeRefused, "%s is unsupported (%s): %v", d, c.Effect(), dialect.Handle(""))
	default:
		r.fail(c, CodeSnippet, "%s is unsupported or malformed, and may restrict or divert requests: use an annotation, or %v", d, dialect.Handle(""))
	}
}

func (r *snippetReader) rewrite(d snippet.Directive) {
	flag := ""
	if len(d.Args) == 3 {
		flag = d.Args[2]
	}
	if len(d.Args) < 2 || len(d.Args) > 3 || !slices.Contains([]string{"", "last", "break", "redirect", "permanent"}, flag) {
		r.fail(class.Rewrite, CodeSnippet, "%s is malformed: write an expression, a replacement and optionally last, break, redirect or permanent", d)
		return
	}
	expr, err := regex.ParsePCRE(d.Args[0])
	if err != nil {
		r.fail(class.Rewrite, CodeRegex, "%s: %s", d, err.Detail)
		return
	}
	to, f := parseTarget(d.Args[1])
	if f != nil {
		r.fail(class.Rewrite, f.code, "%s: %s", d, f.text)
		return
	}
	r.tests = true
	if n := to.lastGroup(); n > expr.Groups() {
		r.o.Warn(CodeNoGroup, r.at, "$%d is empty, because %.64s has no group %[1]d", n, expr)
		to = to.upTo(expr.Groups())
	}
	switch m := newMatcher(expr); {
	case flag == "permanent":
		r.rewriteToRedirect(d, m, to, 301)
	case flag == "redirect" || to.absolute:
		r.rewriteToRedirect(d, m, to, 302)
	case r.unreachable(d):
	case to.whole:
		r.fail(class.Rewrite, CodeVariable, "%s: the request URI is supported only in a redirect: use a capture", d)
	default:
		r.lines = append(r.lines, &rewriteLine{matcher: m, at: r.at, to: to, flag: flag})
	}
}
