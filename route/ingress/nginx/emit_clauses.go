package nginx

// This file writes the clauses of nginx snippets as entries (routes). A clause is one thing that a snippet does
// to some requests, such as a return inside an if. A branch is a clause with the paths to which it applies in
// one location l, a path of the Ingress l.o on the host l.s. Priorities keep nginx's order: first come the
// branches that answer (writeAnswers), then those that rewrite and forward (writeVariants), and last l itself.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// route returns the pattern of b, with a priority that exceeds l's by above, and a unique name for its entry.
func (l *location) route(b branch, above int) (_ route.Pattern, part string) {
	p := b.paths.pattern(l.p.Host, l.pattern.Priority+above)
	if b.testsClientPath { // the test is of the path before any rewrite, so it precedes all paths of the host
		p.Priority = l.s.top
	}
	if l.Source.Path < 0 && (p.Type == route.Regex || b.paths == everywhere) {
		// l is a default backend. ingress.DefaultsLast would take a pattern such as "/" for l's own entry,
		// and make it rank last too. So the pattern becomes an equivalent RegexFirst.
		p.Path, p.Type = b.paths.expr+".*", route.RegexFirst
	}
	return p, strings.TrimPrefix(b.at.Key, prefix) + "@" + strconv.Itoa(b.at.Offset) + "." + strconv.Itoa(above)
}

func (l *location) writeAnswers() {
	for i, b := range l.answers {
		pattern, part := l.route(b, l.headroom()-i)
		l.emit(l.answer(b.clause, pattern), l.part, part)
		l.restrict(len(l.Out.Entries)-1, b.host) // if the clause tests the host, the entry exists only under the names that pass
	}
}

// answer returns the entry of a clause that does not forward: it redirects, has a fixed response, or is
// closed (answers 500) because it cannot be applied.
//
// An entry that refuses requests has a backend that is never used, and only names the Service to protect. A
// refusal of /admin then also keeps broader routes, and spellings such as //admin, from that Service.
func (l *location) answer(c clause, pattern route.Pattern) ingress.Entry {
	e := ingress.Entry{Pattern: pattern, When: c.when, Redirect: c.redirect, Response: c.response}
	server := cmp.Or(l.s.snippet, l.o.serverSnippet)
	inServer := c.at.Key == prefix+"server-snippet"
	l.setHeaders(&e, !inServer, c.body)
	switch {
	case c.closed:
		report := l.For(l.Source)
		report.Close(CodeSnippet)
		report.Finish(&e) // like Respond for a refusal, it adds that backend
	case c.response != nil:
		e.Respond(c.response.Status, c.response.Text)
	case c.screens() && pattern.Path != "/": // a redirect that tests a header or the query, perhaps for a login
		c.response = &ingress.Response{Status: 403} // makes c.refuses() true below
		e.Respond(403, "")                          // the redirect comes first; this protects other spellings of the path
	}
	// Choose the Services that the entry protects. A refusal for only some hosts or one scheme protects none.
	dependsOnHostOrScheme := c.host != nil || c.when.Scheme != ""
	protectsService := c.refuses() && !l.fallback && !dependsOnHostOrScheme
	switch {
	case !c.closed && !protectsService:
		e.Closed, e.Backends = "", nil // it protects nothing
	case l.block != nil && l.s.services != nil: // a block of a server-snippet guards all Services of the host
		e.Backends = l.s.services
	default:
		e.Backends[0].Service = l.p.Backend.Service
	}
	// nginx runs the rewrites of the server-snippet before it enters a location, so they precede its clauses.
	afterServerRules := !inServer || l.block != nil && l.block.modifier != serverModifier
	e.Rules = c.rules
	if server != nil && afterServerRules && !c.closed && !c.testsClientPath {
		e.Rules = slices.Concat(server.rules, c.rules)
	}
	return e
}

// spareMethods handles the clauses that answer all methods except some, the spared ones:
//
//	if ($request_method != GET) { return 405; }
//
// A route cannot exclude methods. So e is limited to the methods that all clauses spare, and the answer gets
// an entry for any method, which a table tries after e. spareMethods reports whether e has any method left.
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

// writeVariants writes a copy of e, the location's own entry, for each conditional rewrite.
func (l *location) writeVariants(e ingress.Entry) {
	for i, b := range l.variants {
		first, variant := len(l.Out.Entries), e
		pattern, part := l.route(b, len(l.variants)-i)
		variant.Pattern, variant.When, variant.Rules = pattern, b.when, slices.Concat(b.rules, e.Rules)
		if b.when.Methods == nil {
			variant.When.Methods = e.When.Methods
		}
		if b.screens() && pattern.Path != "/" {
			// The rewrite tests a header or the query, and may lead to a login page. A policy that does nothing
			// marks the path as guarded, so that other spellings of it cannot avoid the test.
			guard := &policy.Opaque{Name: strings.TrimPrefix(b.at.Key, prefix), Value: "conditional rewrite"}
			variant.Policies = append(slices.Clip(e.Policies), policy.Policy{Spec: guard, Handled: true})
		}
		l.setHeaders(&variant, true, b.body)
		l.writeBackends(variant, join(l.part, part))
		l.restrict(first, b.host)
	}
}
