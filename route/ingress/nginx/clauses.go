package nginx

// This file makes routes of the clauses of snippets.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A branch is a clause together with the paths of one location to which it applies.
type branch struct {
	clause
	paths area
}

// area returns the paths that l matches.
func (l *location) area() area {
	switch {
	case l.block != nil:
		return l.block.area
	case l.shape != nil:
		return literalArea(pathType(l.shape), l.shape.Prefix, l.o.foldsCase)
	case l.expr == nil:
		return literalArea(l.pattern.Type, l.literal, false)
	case l.expr.MatchesAll():
		return everywhere
	}
	return area{route.Regex, regex.Beginning(l.text), l.o.foldsCase, l.pattern.Path}
}

// narrow returns the paths of l that are in all areas, or more of its paths and false.
func (l *location) narrow(wide bool, areas ...area) (paths area, exact bool) {
	paths, exact = l.area(), true
	for _, a := range areas {
		both, ok := paths.and(a, wide)
		if ok && judge.Pattern(both.pattern("", 0), l.o.cluster) == nil {
			paths = both
		} else {
			exact = false
		}
	}
	return paths, exact || paths == area{}
}

// addClauses gives l those of the clauses that some of its requests reach.
func (l *location) addClauses(clauses []clause) {
	for _, c := range clauses {
		if l.answered || l.always {
			return
		}
		paths, exact := l.narrow(c.refuses(), c.areas...)
		if c.original && c.refuses() && len(c.areas) == 1 && c.areas[0] != (area{}) && l.s.moves && l.block == nil {
			// A request can come to l from any path, and is then no longer matched by that.
			l.Warn(CodeSnippetChain, c.at, "a snippet of this host rewrites requests between paths, so this test of $request_uri applies to the whole host: test $uri")
			l.answers = append(l.answers, branch{c, c.areas[0]})
			continue
		}
		if !exact {
			report := l.For(l.Source)
			report.Fail(class.Guard, CodeSnippet, c.at, "this directive's expression cannot be combined with that of %.64s: make one of the two a plain prefix", l.text)
			c = clause{at: c.at, condition: c.condition, closed: true}
		}
		switch c.original = false; {
		case paths == area{}:
		case c.forwards():
			l.variants = append(l.variants, branch{c, paths})
		default:
			l.answers, l.answered = append(l.answers, branch{c, paths}), paths == l.area() && c.always()
		}
	}
}

// appendBlocks adds a location for each block of o's server-snippet, and one for the
// clauses that nginx runs before it chooses among them.
func appendBlocks(list []*location, o *object, s *server, first *ingress.PathRule) []*location {
	own := o.serverSnippet
	blocks, answers := own.blocks, slices.DeleteFunc(slices.Clone(own.clauses), clause.forwards)
	ignored := o.rejected || o.hostWideSnippet && s.snippet != own
	if ignored {
		answers = closeClauses(own.clauses)
	}
	if len(answers) > 0 && s.hoists(o) {
		blocks = append([]*block{{area: everywhere, modifier: serverModifier, clauses: answers}}, blocks...)
	}
	if own.closes && s.snippet == own || s.placed == own.text {
		return list // the host is closed, or a chart repeats the snippet on each Ingress
	}
	s.placed = cmp.Or(s.placed, own.text)
	for _, b := range blocks {
		l := &location{Report: o.For(first.Source), o: o, s: s, p: first, text: b.expr, literal: b.text, block: new(*b), pattern: b.pattern(first.Host, 0)}
		if l.Outcome, l.Policies = class.Served, nil; ignored {
			l.block.clauses = closeClauses(b.clauses)
		}
		if b.modifier == "" && l.allRegex() {
			l.Warn(CodeHostWide, b.clauses[0].at, "on a host with regular expressions, the controller never reaches location %.64s, and here it applies only if it refuses requests: write location ^~", b.text)
			if !b.refuses() {
				continue
			}
		}
		l.addClauses(l.block.clauses)
		list = append(list, l)
	}
	return list
}

// closeClauses returns what remains of clauses that the controller does not run. Their
// author meant to keep the requests from the Service, so these answer 500.
func closeClauses(list []clause) (closed []clause) {
	for _, c := range list {
		if c.screens() || !c.forwards() && (c.body != nil || c.redirect == nil) {
			closed = append(closed, clause{at: c.at, condition: c.condition, areas: c.areas, closed: true})
		}
	}
	return closed
}

// room returns how many priorities above its own the clauses of l need. Variants also
// need one for the redirect to https, which precedes them.
func (l *location) room() int { return len(l.answers) + len(l.variants) + min(len(l.variants), 1) }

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
	switch {
	case !c.closed && (l.fallback || c.host != nil || c.when.Scheme != "" || !c.refuses()):
		e.Closed, e.Backends = "", nil // it protects no path of a Service under other hosts
	case l.block != nil && l.s.services != nil:
		e.Backends = l.s.services
	default:
		e.Backends[0].Service = l.p.Backend.Service
	}
	located := !inServer || l.block != nil && l.block.modifier != serverModifier
	if e.Rules = c.rules; server != nil && located && !c.closed && !c.original {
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
