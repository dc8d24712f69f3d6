package nginx

// This file writes the clauses of snippets as entries.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// route returns the pattern of b and the part that names its entry.
func (l *location) route(b branch, above int) (_ route.Pattern, part string) {
	p := b.paths.pattern(l.p.Host, l.pattern.Priority+above)
	if b.original {
		p.Priority = l.s.top
	}
	if l.Source.Path < 0 && (p.Type == route.Regex || b.paths == everywhere) {
		// ingress.DefaultsLast would take the plain form for the default backend itself.
		p.Path, p.Type = b.paths.expr+".*", route.RegexFirst
	}
	return p, strings.TrimPrefix(b.at.Key, prefix) + "@" + strconv.Itoa(b.at.Offset) + "." + strconv.Itoa(above)
}

func (l *location) writeAnswers() {
	for i, b := range l.answers {
		pattern, part := l.route(b, l.room()-i)
		l.emit(l.answer(b.clause, pattern), l.part, part)
		l.restrict(len(l.Out.Entries)-1, b.host)
	}
}

// answer returns the entry of a clause that does not forward.
func (l *location) answer(c clause, pattern route.Pattern) ingress.Entry {
	e := ingress.Entry{Pattern: pattern, When: c.when, Redirect: c.redirect, Response: c.response}
	server := cmp.Or(l.s.snippet, l.o.serverSnippet)
	inServer := c.at.Key == prefix+"server-snippet"
	l.setHeaders(&e, !inServer, c.body)
	switch {
	case c.closed:
		report := l.For(l.Source)
		report.Close(CodeSnippet)
		report.Finish(&e)
	case c.response != nil:
		e.Respond(c.response.Status, c.response.Text)
	case c.screens() && pattern.Path != "/":
		c.response = &ingress.Response{Status: 403}
		e.Respond(403, "") // the redirect comes first; this protects other spellings of the path
	}
	dependsOnHostOrScheme := c.host != nil || c.when.Scheme != ""
	protectsService := c.refuses() && !l.fallback && !dependsOnHostOrScheme
	switch {
	case !c.closed && !protectsService:
		e.Closed, e.Backends = "", nil // it protects no path of a Service under other hosts
	case l.block != nil && l.s.services != nil:
		e.Backends = l.s.services
	default:
		e.Backends[0].Service = l.p.Backend.Service
	}
	located := !inServer || l.block != nil && l.block.modifier != serverModifier
	e.Rules = c.rules
	if server != nil && located && !c.closed && !c.original {
		e.Rules = slices.Concat(server.rules, c.rules)
	}
	return e
}

// spareMethods limits e to the methods that all clauses spare, and writes the answer to the
// others behind it. It reports whether any are left.
func (l *location) spareMethods(e *ingress.Entry) bool {
	for _, s := range l.s.snippetsOf(l.o) {
		for _, c := range s.clauses {
			switch {
			case c.spared == nil || c.areas != nil || c.forwards():
			case e.When.Methods == nil:
				e.When.Methods, c.when = slices.Clone(c.spared), route.Conditions{}
				l.emit(l.answer(c, l.pattern), l.part, "other-methods")
			default:
				e.When.Methods = slices.DeleteFunc(e.When.Methods, func(m string) bool { return !slices.Contains(c.spared, m) })
			}
		}
	}
	return e.When.Methods == nil || len(e.When.Methods) > 0
}

// writeVariants writes a copy of e for each conditional rewrite.
func (l *location) writeVariants(e ingress.Entry) {
	for i, b := range l.variants {
		first, variant := len(l.Out.Entries), e
		pattern, part := l.route(b, len(l.variants)-i)
		variant.Pattern, variant.When, variant.Rules = pattern, b.when, slices.Concat(b.rules, e.Rules)
		if b.when.Methods == nil {
			variant.When.Methods = e.When.Methods
		}
		if b.screens() && pattern.Path != "/" {
			// The rewrite may lead to a login page, which other spellings of the path must not avoid.
			guard := &policy.Opaque{Name: strings.TrimPrefix(b.at.Key, prefix), Value: "conditional rewrite"}
			variant.Policies = append(slices.Clip(e.Policies), policy.Policy{Spec: guard, Handled: true})
		}
		l.setHeaders(&variant, true, b.body)
		l.writeBackends(variant, join(l.part, part))
		l.restrict(first, b.host)
	}
}
