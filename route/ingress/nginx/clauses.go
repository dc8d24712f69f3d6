package nginx

// This file attaches the clauses of snippets to a location: a path of an Ingress (repeatClauses) or a location
// block (appendBlocks). A snippet is nginx configuration in an annotation. A clause is one thing that it does to
// some requests, such as if ($uri ~ "\.php$") { return 403; }. l.o is a location's Ingress, and l.s its host.
//
// Each clause becomes a route of its own, ahead of its location, for the area (set of paths) that both share.
// It either answers its requests (l.answers), or rewrites and forwards them (l.variants). A refusal must never
// be lost: where it cannot be expressed, more requests are closed, which means that they get 500.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

func (l *location) area() area {
	switch {
	case l.block != nil: // a location block of a server-snippet
		return l.block.area
	case l.shape != nil: // an expression that is only a prefix, such as /a(/|$)(.*)
		return literalArea(pathType(l.shape), l.shape.Prefix, l.o.foldsCase)
	case l.expr == nil: // plain text
		return literalArea(l.pattern.Type, l.literal, false)
	case l.expr.MatchesAll():
		return everywhere
	}
	return area{route.Regex, regex.Beginning(l.text), l.o.foldsCase, l.pattern.Path}
}

// narrow returns the paths of l that are in all areas. If a route cannot express that, it returns more of l's
// paths and false. wide asks for too many paths, not too few, where only one side ignores letter case.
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

// repeatClauses adds clauses to l, or closes l if they exceed the budget, a limit on the number of routes. It
// checks the budget first, because combining their paths with that of l is most of the work.
func (l *location) repeatClauses(clauses []clause) {
	if len(clauses) > 0 && !l.budget().Prepare("clauses", len(clauses)) {
		l.budget().Refuse(&l.Report)
		return
	}
	l.addClauses(clauses)
}

// addClauses gives l those of the clauses that some of its requests reach.
func (l *location) addClauses(clauses []clause) {
	for _, c := range clauses {
		if l.answered || l.always { // an earlier clause or a redirect takes every request
			return
		}
		paths, exact := l.narrow(c.refuses(), c.areas...)
		hasOnePathTest := len(c.areas) == 1 && c.areas[0] != area{}
		refusesByClientPath := c.testsClientPath && c.refuses() && hasOnePathTest
		reachedByRewrites := l.s.moves && l.block == nil // moves: a snippet rewrites one path to another
		if refusesByClientPath && reachedByRewrites {
			// The clause tests the path that the client sent, and a rewrite can bring a request
			// to l from any path. The test therefore cannot be narrowed to the paths of l.
			l.Warn(CodeSnippetChain, c.at, "a snippet of this host rewrites requests between paths, so this test of $request_uri applies to the whole host: test $uri")
			l.answers = append(l.answers, branch{c, c.areas[0]})
			continue
		}
		if !exact { // paths has too many, so close them all instead of applying the clause
			report := l.For(l.Source)
			report.Fail(class.Guard, CodeSnippet, c.at, "this directive's expression cannot be combined with that of %.64s: make one of the two a plain prefix", l.text)
			c = clause{at: c.at, condition: c.condition, closed: true}
		}
		c.testsClientPath = false // from here on, the clause is bound to the paths of l
		switch {
		case paths == area{}: // the clause concerns no path of l
		case c.forwards():
			l.variants = append(l.variants, branch{c, paths})
		default:
			l.answers = append(l.answers, branch{c, paths})
			l.answered = paths == l.area() && c.always()
		}
	}
}

// appendBlocks adds a location for each location block in the server-snippet of the Ingress o, such as
// location /admin { return 403; }. s is the host, and first is o's first path on it.
//
// In Compat mode (o.hostWideSnippet), as in the controller, only the oldest server-snippet of a host applies,
// which is s.snippet. Ignoring a younger one must not make /admin public, so what an ignored snippet would keep
// from the Service is closed; see [closeClauses].
func appendBlocks(list []*location, o *object, s *server, first *ingress.PathRule) []*location {
	own := o.serverSnippet
	blocks := own.blocks
	answers := slices.DeleteFunc(slices.Clone(own.clauses), clause.forwards)
	// The controller ignores the snippet if it rejects the Ingress, or has another one for the host.
	ignored := o.rejected || o.hostWideSnippet && s.snippet != own
	if ignored {
		answers = closeClauses(own.clauses)
	}
	// Clauses outside the blocks may apply to the whole host. They then form a made-up first block, which
	// serverModifier marks.
	if len(answers) > 0 && s.appliesHostWide(o) {
		blocks = append([]*block{{area: everywhere, modifier: serverModifier, clauses: answers}}, blocks...)
	}
	if own.closes && s.snippet == own || s.addedSnippetText == own.text {
		return list // the whole host is closed, or another Ingress has added the same snippet
	}
	s.addedSnippetText = cmp.Or(s.addedSnippetText, own.text)
	overBudget := !s.payForBlocks(o, first, countClauses(blocks))
	if overBudget {
		// The blocks that exceed the budget might guard any path, so the whole host is closed.
		blocks = []*block{{area: everywhere, modifier: serverModifier, clauses: []clause{{at: own.origin, closed: true}}}}
	}
	for _, b := range blocks {
		l := &location{
			Report:  o.For(first.Source),
			o:       o,
			s:       s,
			p:       first,
			text:    b.expr,
			literal: b.text,
			block:   new(*b),
			pattern: b.pattern(first.Host, 0),
		}
		l.lostGuards = overBudget && own.withholds() // the snippet would have kept requests from the Service
		l.Outcome, l.Policies = class.Served, nil
		if ignored {
			l.block.clauses = closeClauses(b.clauses)
		}
		if b.modifier == "" && l.allRegex() { // a plain prefix block, without =, ^~ or ~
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

// payForBlocks counts the routes of o's blocks against the route budget, once for the host and once
// for each alias. It reports whether those for the host fit. If any do not fit, it sets
// s.aliasesRefused, because an alias must not serve paths without the blocks that guard them.
func (s *server) payForBlocks(o *object, first *ingress.PathRule, routes int) bool {
	// The budget of o's namespace may pay, or one that it shares with another namespace on the host. With only
	// the first, o could close the paths of the other namespace by using its budget up. With only the shared
	// one, the other namespace could do the same to o.
	shared := o.Budget.With(s.namespaceBeside(o))
	pay := func(stage string, routes int) bool {
		return o.Budget.Pay(stage, routes) || shared != o.Budget && shared.Pay(stage, routes)
	}
	if !pay("blocks", routes) {
		shared.Refuse(new(o.For(first.Source)))
		s.aliasesRefused = true
		return false
	}
	if !s.aliasesRefused && !pay("blocks under aliases", routes*len(s.allAliases.Names)) {
		shared.RefuseAliases()
		s.aliasesRefused = true
	}
	return true
}

// headroom returns how many priorities above its own l needs: one for each clause and, if it has
// variants, one for the redirect to https, which precedes them.
func (l *location) headroom() int { return len(l.answers) + len(l.variants) + min(len(l.variants), 1) }
