package nginx

// This file reads configuration-snippet and server-snippet.

import (
	"slices"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// These limit a snippet, since every path repeats its directives.
const (
	maxDirectives = 100
	maxClauses    = 200
)

func (o *object) newSnippetReader(v value) *snippetReader {
	return &snippetReader{script: &script{origin: v.Origin(), text: v.Text}, o: o, report: &o.Report, server: v.Name == "server-snippet", at: v.Origin()}
}

func readSnippet(o *object, v value) *script {
	r := o.newSnippetReader(v)
	o.findAssigned()
	r.read(v.Raw, 0)
	r.offerAccess()
	size := len(r.clauses)
	for _, b := range r.blocks {
		size += len(b.clauses)
	}
	switch r.at = r.origin; {
	case size > maxClauses:
		r.fail(v.Class, CodeSnippet, "the blocks of a snippet may make %d routes: shorten it", maxClauses)
		r.clauses, r.blocks = nil, nil
	case r.structured:
		r.redirects = nil // the clauses have them too, in their place among the blocks
	default:
		r.clauses = nil
	}
	if !r.server {
		r.nestBlocks()
	}
	return r.script
}

// read translates the directives of text, which begins at an offset of the snippet.
func (r *snippetReader) read(text string, offset int) {
	list, bad := snippet.Nginx(text)
	if len(list) > maxDirectives {
		r.at.Offset = offset + list[maxDirectives].Offset
		r.fail(class.Snippet, CodeSnippet, "a snippet may have %d directives: shorten it", maxDirectives)
		return
	}
	for _, d := range list {
		r.at.Offset, d.BlockOffset = offset+d.Offset, offset+d.BlockOffset
		r.directive(d)
	}
	if bad >= 0 {
		r.at.Offset = offset + bad
		r.fail(class.Snippet, CodeSnippet, "the snippet is malformed here: check its semicolons, quotes and braces")
	}
	r.makeRules()
}

// hasReturn reports whether the block of d has a return directive.
func hasReturn(d snippet.Directive) bool {
	list, _ := snippet.Nginx(d.Block[1 : len(d.Block)-1])
	return slices.ContainsFunc(list, func(d snippet.Directive) bool { return d.Name == "return" })
}

// directive translates d, or else gives it the outcome of its class.
func (r *snippetReader) directive(d snippet.Directive) {
	switch c, simple := snippet.NginxClass(d), d.Block == ""; {
	case simple && d.Name == "rewrite":
		r.rewrite(d)
	case simple && d.Name == "return":
		r.returns(d)
	case simple && (d.Name == "allow" || d.Name == "deny") && r.inside != "if" && r.access.add(d, r.at):
	case simple && d.Name == "default_type" && len(d.Args) == 1:
		r.contentType = d.Args[0]
	case simple && r.inside == "" && !r.server && slices.Equal(d.Args, []string{"off"}) && r.o.turnOff(d.Name):
	case simple && d.Name == "break" && r.ends():
	case !simple && d.Name == "location" && r.inside == "" && r.locationBlock(d):
	case !simple && d.Name == "if" && r.inside != "if" && (c == class.Guard || hasReturn(d)) && r.ifBlock(d):
	case !simple && d.Name == "limit_except" && r.inside == "" && r.limitExcept(d):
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
		r.fail(class.Rewrite, CodeRegex, "%s: %v", d, err.WithoutAdvice())
		return
	}
	to, f := parseTarget(d.Args[1])
	if f != nil {
		r.fail(class.Rewrite, f.code, "%s: %s", d, f.text)
		return
	}
	r.tests, r.captures = true, nil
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
	case r.inside == "location" && flag == "break", r.inside == "if" && r.outer.inside != "":
		r.decline(class.Rewrite, CodeSnippet, "%s is unsupported here: in a location block, write it outside any if and with the flag last", d)
	default:
		r.chained = r.chained || flag == ""
		r.lines = append(r.lines, &rewriteLine{matcher: m, at: r.at, to: to, flag: flag})
	}
}
