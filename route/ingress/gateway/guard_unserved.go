package gateway

// This file closes the guarded rules and matches that cannot be served. If they were left out, as those
// without a guard are, a broader route would get their requests.

import (
	"cmp"
	pathpkg "path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// mayBeGuarded reports whether a rule has a Middleware, before that has been read.
func (t *translator) mayBeGuarded(r *Rule) bool {
	return slices.ContainsFunc(r.Filters, func(f Filter) bool { return t.readsMiddleware(&f) })
}

// isGuarded reports whether a rule has a guard. Unlike mayBeGuarded it reads the Middlewares, since
// most guard nothing. It reports no problem.
func (t *translator) isGuarded(at field, r Rule) bool {
	for _, ref := range r.BackendRefs {
		if slices.ContainsFunc(ref.Filters, func(f Filter) bool { return f.mayGuard() }) {
			return true
		}
	}
	quiet, reader := t.trial(at)
	reader.read(quiet, r.Filters, t.c)
	return quiet.Policies.Guarded() || t.ruleGuards(quiet, &r).Policies.Guarded()
}

// closeIfGuarded is for a rule beyond the API's limits. If it is guarded, it keeps its requests and
// answers them with 500, so that no broader route gets them.
func (t *translator) closeIfGuarded(at field, r Rule) {
	if !t.isGuarded(at, r) {
		return
	}
	at.Error(CodeGuard, at.origin(), "the rule is beyond a limit and is guarded, so its requests answer 500: move it to a second HTTPRoute").Status = 500
	at.Close(CodeLimit)
	t.rule(at, r)
}

// isLeftOut reports whether Kong's rewriter has made no entries of a match, or entries that a table would reject.
func (t *translator) isLeftOut(entries []ingress.Entry) bool {
	return t.kong != nil && (len(entries) == 0 || judge.Route(entries[0].Pattern, entries[0].When, t.c) != nil)
}

// closeForKong returns closed copies of e, a guarded entry that is left out for one of Kong's annotations,
// for its host and its aliases. Kong's conditions would have replaced those of the match, so they have none.
func (t *translator) closeForKong(at field, e ingress.Entry, match PathMatch) []ingress.Entry {
	at.Error(CodeGuard, at.origin(), "an annotation of Kong is invalid and the rule is guarded, so all requests for %.64q answer 500: correct the annotation", e.Pattern.Path).Status = 500
	e.When, e.Backends = route.Conditions{}, nil
	e.Close(CodeGuard)
	const aliases = kongPrefix + "host-aliases"
	onlyAliases := *t.kong
	onlyAliases.annotations = map[string]string{aliases: t.kong.annotations[aliases]}
	if entries := onlyAliases.apply(at, e, match); !t.isLeftOut(entries) {
		return entries
	}
	return []ingress.Entry{e}
}

// isInvalidLiteral reports whether m has an unknown type, or is no expression and has an invalid value.
func (m PathMatch) isInvalidLiteral() bool {
	kind, isKnown := pathTypes[m.Type]
	return !isKnown || kind != route.Regex && checkPath(cmp.Or(m.Value, "/")) != nil
}

// covering returns a pattern for the paths that such a match may have meant, as /admin is for "admin"
// or "/admin/.*".
func (m PathMatch) covering(host string) route.Pattern {
	text, _, _ := strings.Cut(strings.TrimSpace(m.Value), "#")
	return overlap.DroppedPatterns(host, pathpkg.Clean("/"+text), false)[0]
}

// standIn returns a pattern that covers an invalid match of a guarded rule, so
// that no broader route gets its requests.
func standIn(at field, p route.Pattern, c *ingress.Cluster) (wider route.Pattern, ok bool) {
	if p.Type == route.Regex {
		p.Path, p.Type = cmp.Or(regex.Beginning(p.Path), "/"), route.TextPrefix
	}
	if ok = judge.Pattern(p, c) == nil; ok {
		at.Error(CodeGuard, at.origin(), "the match is invalid and its rule is guarded, so all requests for %.64q (%v) answer 500: correct the match", p.Path, p.Type).Status = 500
	}
	return p, ok
}
