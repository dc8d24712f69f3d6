package nginx

// This file decides which requests a path matches.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/policy"
)

var atPath = rewrite.Origin{Key: "path"}

// A location is what nginx makes of a path of an Ingress.
type location struct {
	dialect.Report
	o        *object
	s        *server
	p        *ingress.PathRule
	text     string // the path in nginx's configuration
	part     string // tells the two locations of one path apart
	guarded  bool   // its Ingress or host is closed
	fallback bool   // it is the default location; see server.hasDefaultLocation

	// Which requests it matches.
	pattern route.Pattern
	literal string       // what all of their paths begin with
	expr    *regex.Expr  // nil if the path is plain text
	shape   *regex.Shape // nil unless expr is a prefix in disguise
	match   string       // expr as a rewrite needs it
	groups  int

	overtookCatchAll bool // compare puts it after a catch-all, and overtakeCatchAll has moved it ahead

	// What happens to them.
	rules                 []rewrite.Rule
	forwardedPrefix       *string
	redirect              *ingress.Redirect
	redirectKey           string          // of the snippet, if redirect answers only some requests
	always                bool            // redirect answers every request
	regexRedirects, exact []*redirectLine // redirects that are routes of their own
	canary                *object
	canaryBackend         *ingress.Backend

	block             *block   // set if it is a block of a server-snippet, and p only names its source
	answers, variants []branch // the clauses that answer requests, and those that rewrite them
	lostGuards        bool     // clauses that keep requests from the Service exceed the route budget
	answered          bool     // the clauses answer every request, so none is forwarded

	// only has the entries that apply under just some names of the host. It maps an index in
	// Out.Entries to a function that selects those names.
	only map[int]func(host string) bool
}

func newLocation(o *object, s *server, p *ingress.PathRule, text string) *location {
	l := &location{Report: o.For(p.Source), o: o, s: s, p: p, text: text}
	if l.Policies != nil && !l.Closed() && l.staysBelow(o.publicPaths) {
		l.Policies = slices.Concat(o.publicPolicies)
	}
	if s.snippet != nil && s.snippet != o.serverSnippet && s.snippet.policies != nil {
		l.Policies = slices.Concat(s.snippet.policies, l.Policies)
	}
	l.placeCertificates()
	if l.closedByHost() || o.needsLogin && !l.staysBelow(o.publicPaths) {
		l.Close(CodeAccess)
	} else if s.guards(o) && !l.Closed() {
		l.Note(CodeAccess, atPath, "this path is an exception: the controller serves it without authentication, so it is open here too")
	}
	l.guarded = l.Closed()
	return l
}

// closedByHost reports whether an unsupported guard of the whole host closes l.
func (l *location) closedByHost() bool {
	o, s := l.o, l.s
	if s.guardedBy == nil {
		return false
	}
	coversOtherIngresses := o.hostWideGuards || o.hostWideCertificate && s.guardedBy.guardsHost || s.uncheckedBy[o.certificateScope()] != nil
	snippetCloses := s.snippet != nil && s.snippet.closes
	// ACME challenges arrive over http, where the host's client certificates do not apply.
	exempt := l.staysBelow(acmePath) && !snippetCloses
	return coversOtherIngresses && !exempt
}

// addsToHost reports whether the app-root and from-to-www-redirect of l's Ingress may apply to the
// host. In Compat they do even if l is closed, because the controller redirects before it checks
// any guard.
func (l *location) addsToHost() bool { return !l.guarded || l.o.redirectsBeforeGuards && !l.o.rejected }

// budget returns the route budget that the entries of l count against. If the server-snippet or
// canary of another namespace adds to those entries, it is the budget that the two namespaces
// share, so that the other one cannot use up the budget of l's own namespace.
func (l *location) budget() *dialect.Budget {
	for _, other := range []*object{l.s.snippetBy, l.canary} {
		if other != nil && other.Source.Namespace != l.o.Source.Namespace {
			return l.o.Budget.With(other.Source.Namespace)
		}
	}
	return l.o.Budget
}

// protects reports whether l keeps any requests from its Service.
func (l *location) protects() bool {
	return l.Protected() || l.o.locationSnippet.withholds() || !l.o.hostWideSnippet && l.o.serverSnippet.withholds()
}

// staysBelow reports whether l is a plain path, not rewritten, that begins with one of the listed
// prefixes.
func (l *location) staysBelow(prefixes string) bool {
	return dialect.HasListedPrefix(l.p.Path, prefixes) && isPlainPath(l.p.Path) && l.o.target == nil
}

// allRegex reports whether all paths of the host are expressions.
func (l *location) allRegex() bool { return l.o.hostWideRegex && l.s.regexBy != nil }

// split returns the locations of a path. On a host with regular expressions, the controller makes
// two of a Prefix /a that is not rewritten: /a/ and /a. The second is left out if the host also has
// an Exact /a.
func split(o *object, s *server, p *ingress.PathRule) []*location {
	l := newLocation(o, s, p, p.Path)
	rewritten := o.useRegex || o.target != nil && o.target.Text != p.Path
	if !l.allRegex() || rewritten || p.Type == "Exact" || strings.HasSuffix(p.Path, "/") {
		return []*location{l}
	}
	below := newLocation(o, s, p, p.Path+"/")
	if s.paths[pathKey{path: p.Path, exact: true}] != nil {
		return []*location{below}
	}
	l.part = "exact"
	return []*location{below, l}
}

// setPattern decides what l matches.
func (l *location) setPattern() {
	o, p := l.o, l.p
	l.pattern = route.Pattern{Host: p.Host, Path: l.text}
	meantRegex := (o.useRegex || o.target != nil) && looksRegex(p.Path)
	typed := p.Type == "Exact" || p.Type == "Prefix" || p.Type == "" && o.validatePaths
	switch {
	case p.Default:
		l.literal = "/"
	case typed && o.validatePaths && !isPlainPath(p.Path):
		l.noPattern(CodePathType, 0, `the admission webhook rejects path %.64s with %s: use ImplementationSpecific, or set strict-validate-path-type: "false" in the ConfigMap`, p.Path, o.WrittenType(p))
	case typed && !o.hostWideRegex && meantRegex:
		l.noPattern(CodePathType, 0, "path %.64s cannot be used with %s: use ImplementationSpecific", p.Path, o.WrittenType(p))
	case l.allRegex() || !o.hostWideRegex && meantRegex:
		l.setRegex(meantRegex)
	default:
		l.setLiteral()
	}
}

func (l *location) setLiteral() {
	advice := `add use-regex: "true" and use pathType ImplementationSpecific` + slip.AsRegex(l.p.Path)
	if l.p.Type == "Exact" {
		l.pattern.Type = route.Exact
	}
	l.literal = normalize(l.text)
	if l.pattern.Type == route.Prefix {
		l.literal = cmp.Or(strings.TrimRight(l.literal, "/"), "/")
	}
	switch err := l.checkPattern(); {
	case err != nil && looksRegex(l.text):
		l.noPattern(CodePathType, 0, "path %.64s looks like a regular expression and is invalid as text (%v): %s", l.text, err.Err, advice)
	case err != nil:
		l.noPattern(ingress.CodeBadEntry, 0, "%v", err.Err)
	case looksRegex(l.text):
		l.Warn(CodePathType, atPath, "path %.64s looks like a regular expression but is matched as text: %s", l.text, advice)
	}
}

// checkPattern validates the path of l. Dispatch validates the host.
func (l *location) checkPattern() *route.RouteError {
	return judge.Pattern(route.Pattern{Path: l.pattern.Path, Type: l.pattern.Type}, l.o.cluster)
}

func (l *location) setRegex(meant bool) {
	expr, err := regex.ParsePCRE(l.text)
	if err != nil {
		l.noPattern(CodeRegex, err.Offset, "path %.128s: %v", l.text, err)
		return
	}
	if l.o.foldsCase && strings.HasPrefix(l.text[1:], "{") {
		l.noPattern(CodeRegex, 1, "path %.128s repeats its first slash: write that slash once", l.text)
		return
	}
	l.expr, l.groups, l.shape = expr, expr.Groups(), prefixShape(expr)
	text := l.text
	if l.o.foldsCase { // nginx ignores the case of ASCII letters only
		text = regex.EscapedText(text)
	}
	if l.shape != nil && l.shape.Tail == regex.SubpathTail && !l.shape.End {
		text += "$"
		l.Warn(CodeOptionalSlash, atPath, "path %.64s also matches %selse in nginx, but not here: end it with $", l.text, l.shape.Prefix)
	}
	l.match, l.pattern.Type = regex.Anchor(text), route.Regex
	switch {
	case l.o.foldsCase:
		l.match, l.pattern.Path = "(?i)"+l.match, regex.Fold(text)
	case l.shape != nil:
		l.literal, l.pattern.Path, l.pattern.Type = l.shape.Prefix, l.shape.Prefix, pathType(l.shape)
	default:
		l.literal = expr.Prefix()
	}
	if err := l.checkPattern(); err != nil {
		l.noPattern(CodeRegex, 0, "%v", err.Err)
		return
	}
	l.lintRegex(meant)
}

// prefixShape returns the shape of expr if a route can match it as plain text.
func prefixShape(expr *regex.Expr) *regex.Shape {
	s, ok := expr.Shape()
	if !ok || s.Anchored || !isPrefixShape(&s) {
		return nil
	}
	return &s
}

// lintRegex warns if the expression matches other paths than it seems to.
func (l *location) lintRegex(meant bool) {
	if regex.HasAlternatives(l.text) {
		l.Warn(CodeAlternation, atPath, "nginx anchors only the first alternative of %.64s, but here all are anchored: write one path for each", l.text)
	}
	l.checkEscapes()
	if bounded := l.shape != nil && l.shape.Tail == regex.SegmentTail; meant && !bounded {
		_, toEnd := l.expr.Rest()
		switch {
		case !l.expr.IgnoresCase():
			l.o.quirk(&l.Report, warnIf(!toEnd), CodeRegexPrefix, atPath, "the expression ignores letter case and matches a prefix unless it ends in $", "letter case matters")
		case !toEnd:
			l.Add(warnIf(l.o.notesQuirks), CodeRegexPrefix, atPath, "the expression matches a prefix: end it with $ unless that is meant")
		}
	}
	if l.shape != nil && l.shape.Tail == regex.OptionalSlashTail {
		l.Warn(CodeOptionalSlash, atPath, "path %.64s also matches %selse: write %[2]s(/|$)(.*) and $2", l.text, l.shape.Prefix)
	}
}

// checkEscapes looks at an expression with a character that a path has only as an escape. A route matches that
// escape, but nginx matches the decoded bytes, which can differ. That is too uncertain for a guard.
func (l *location) checkEscapes() {
	r, found := l.expr.Unescaped()
	if !found {
		return
	}
	at := dialect.Advance(atPath, max(0, strings.IndexRune(l.text, r)))
	if l.protects() {
		l.Warn(CodeEscapes, at, "nginx decodes a path before it looks for %q, so this expression may guard fewer paths here: "+
			"use a plain prefix, or %s", r, l.expr.EscapeRemedy(r, normalize(string(r))))
		l.closeBelow(CodeEscapes, regex.Beginning(l.text))
	} else if problem, _ := l.expr.NeverMatches(); problem != "" {
		l.Warn(CodeEscapes, at, "the expression %s", problem)
	}
}

// noPattern reports a path that no pattern can express. It is left out, unless
// it is protected: then every path that begins like it is closed.
func (l *location) noPattern(code ingress.Code, offset int, format string, args ...any) {
	at, beginning := dialect.Advance(atPath, offset), regex.Beginning(l.text)
	if code == ingress.CodeBadEntry {
		beginning = withSlash(l.literal)
	}
	if l.protects() {
		l.closeBelow(code, beginning)
		l.Error(code, at, format+"; every path that begins with %s answers %d", append(args, l.literal, l.Status())...).Status = l.Status()
		return
	}
	problem := l.Fail(class.Route, code, at, format, args...)
	problem.Err = &ingress.LeftOutError{Pattern: route.Pattern{Host: l.p.Host, Path: l.text, Type: route.Regex}}
}

// closeBelow closes l and makes it match the paths that begin with text. The pattern is an
// expression, since text need not be a valid prefix.
func (l *location) closeBelow(code ingress.Code, text string) {
	if !l.Closed() {
		l.Fail(class.Guard, code, atPath, "%.64q cannot be matched, and its requests could reach a route without guards: correct the path", l.text)
	}
	l.literal = dialect.Beginning(text)
	l.pattern.Path, l.pattern.Type = regexp.QuoteMeta(l.literal), route.Regex
	if l.o.foldsCase {
		l.pattern.Path = regex.Fold(l.pattern.Path)
	}
}

// isRoot reports whether l matches every path.
func (l *location) isRoot() bool {
	return l.pattern.Type == route.Prefix && l.literal == "/" || l.pattern.Type == route.Regex && l.text == "/"
}

// covers reports whether l matches every path that begins with text.
func (l *location) covers(text string) bool {
	switch {
	case l.isRoot():
		return true
	case l.pattern.Type == route.TextPrefix:
		return strings.HasPrefix(text, l.literal)
	case l.pattern.Type == route.Prefix:
		return strings.HasPrefix(text, l.literal+"/")
	}
	return false
}

// toHTTPS reports whether requests over http are redirected to https.
func (l *location) toHTTPS() bool {
	return l.o.wantsHTTPS(l.s) && !dialect.HasListedPrefix(l.p.Path, l.o.plainPaths)
}

// placeCertificates puts the client certificates of l and of its host before its other
// policies, so that an authentication service gets their headers.
func (l *location) placeCertificates() {
	var first policy.List
	if i := slices.IndexFunc(l.Policies, isCertificate); i >= 0 {
		first = policy.List{l.Policies[i]}
	}
	if p := l.s.clientCertificates[l.o.certificateScope()]; p != nil && (first == nil || p.Required() && first[0].String() != p.String()) {
		first = append(first, *p)
	}
	if first == nil {
		return
	}
	if l.staysBelow(acmePath) && dialect.HasListedPrefix(l.p.Path, l.o.plainPaths) { // challenges arrive over http
		first = l.o.withPolicy(nil, &policy.Access{Withhold: (&policy.ClientCertificate{Headers: true}).HeaderNames()}, first[0])
	}
	l.Policies = append(first, slices.DeleteFunc(slices.Clone(l.Policies), isCertificate)...)
}

// A branch is a clause together with the paths of one location to which it applies.
type branch struct {
	clause
	paths area
}
