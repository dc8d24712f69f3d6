package route

// Routes that never get a request because another is always tried first.
//
// The Regex /a/[0-9]+ is never chosen if there is also the Prefix /a. Table.Shadows finds such routes. It may
// miss one, but must never report a route that can be chosen.
//
// The search compares records. A record is one pattern with its routes, and records are numbered in the order
// in which they are tried. An outer record, here /a, covers an inner one if it matches all of the inner one's
// paths. checkRecord then compares the conditions of their routes. There are two ways to prove covering:
//
//   - covers starts from the literal beginnings of the two patterns, here /a and /a/.
//   - findContinued compares the texts of two expressions. /a/[0-9]+/x continues /a/[0-9]+, as it only
//     appends parts that narrow the match, so the shorter expression covers it.

import (
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
)

// A Shadow is a route that is never chosen, because a route that is tried before it matches all of its requests.
type Shadow struct {
	Route, By int         // indexes in the slice given to NewTable
	Equal     bool        // the two are also a Conflict
	Witness   rewrite.URL // a URL that both match, as in a Conflict
}

// Shadows returns the routes that can be proved never to be chosen, in the order
// of declaration: the losers of conflicts, and those whose paths and conditions
// one other route of their host covers, as a Prefix "/" covers every Regex.
//
// It does not find a route that only several others cover together. It compares two
// regular expressions by their literal beginnings, and by whether the text of one only
// continues the other's, as /users/[0-9]+/orders does /users/[0-9]+. To keep its time close to
// linear, it considers only the first 16 patterns that begin with the same text,
// and of each the first 16 routes and the last.
func (t *Table[T]) Shadows() []Shadow { return t.shadows(true) }

// shadows is Shadows, but looks for continued expressions only if compareTexts is set.
func (t *Table[T]) shadows(compareTexts bool) []Shadow {
	if t.empty() {
		return nil
	}
	s := shadowSearch{x: &t.index, continued: make(map[uint32][]uint32)}
	for _, c := range t.Conflicts() {
		s.found = append(s.found, Shadow{Route: c.Loser, By: c.Winner, Equal: true, Witness: c.Witness})
	}
	for h := range s.x.hostCount() {
		if compareTexts {
			s.searchContinued(h)
		}
		s.searchHost(h)
	}
	slices.SortFunc(s.found, func(a, b Shadow) int { return cmp.Compare(a.Route, b.Route) })
	return s.found
}

// maxCovers is the limit on patterns and on routes that Shadows documents.
const maxCovers = 16

// A span approximates the paths that a pattern matches by one exact path or one prefix. It
// includes every path that the pattern matches, and may include others unless precise is set.
type span struct {
	text    string
	kind    PathType // Exact, Prefix or TextPrefix
	fold    bool     // text matches in any letter case
	precise bool     // the pattern matches every path of the span
}

// spanOf returns the span of a path's regular expression. e has a Shape if it is literal text, followed by nothing
// or by a well-known tail such as .* or (/|$). The span is then precise, unless the text is no plain path.
func spanOf(e *regex.Expr) span {
	shape, ok := e.Shape()
	if !ok || !regex.IsPlainPath(shape.Prefix) { // /a/[0-9]+: only the beginning /a/ is known
		folded := e.FoldedPrefix()
		text, _, _ := strings.Cut(folded, "%") // an escape has several spellings
		return span{text: cmp.Or(text, "/"), kind: TextPrefix, fold: folded != e.Prefix(), precise: e.MatchesAll()}
	}
	s := span{text: shape.Prefix, kind: TextPrefix, fold: shape.Fold, precise: true} // /a or /a.*
	switch {
	case shape.Tail == regex.NoTail && shape.End: // /a$
		s.kind = Exact
	case shape.Tail == regex.BoundaryTail, shape.Tail == regex.SegmentTail, shape.Tail == regex.SubpathTail && shape.End:
		s.kind = Prefix // in the order of the three tails: /a(/|$), /a(/|$).* and /a(/.*)?$
	}
	return s
}

// span returns the span of any record. A template is stored as its outline, which has a mark in place of each
// parameter, and restMark for "whatever follows".
func (x *index) span(r *record) span {
	switch {
	case r.pathType().isRegex():
		return x.exprs[r.path].span
	case r.pathType() == Template:
		outline := x.pathOf(r)
		if text := literalStart(outline); text != outline { // /a/{x}, or /a/{x...}, which is precise
			return span{text: text, kind: TextPrefix, precise: outline[len(text):] == restMark}
		}
		return span{text: outline, kind: Exact, precise: true}
	case x.pathOf(r) == "": // the Prefix "/"
		return span{text: "/", kind: TextPrefix, precise: true}
	}
	return span{text: x.pathOf(r), kind: r.pathType(), precise: true}
}

// contains reports whether all paths of inner are in s.
func (s span) contains(inner span) bool {
	if s.fold {
		s.text, inner.text = strings.ToLower(s.text), strings.ToLower(inner.text)
	} else if inner.fold && strings.ToLower(s.text) != strings.ToUpper(s.text) { // s.text has letters
		return false // /(?i)a also matches /A, which /a does not
	}
	switch rest, ok := strings.CutPrefix(inner.text, s.text); {
	case !ok || s.kind == TextPrefix:
		return ok
	case rest == "": // for one text, Exact is within Prefix, and Prefix within TextPrefix
		return inner.kind == Exact || inner.kind == s.kind
	default: // the Prefix /a contains /a/b, but not /ab
		return s.kind == Prefix && rest[0] == '/'
	}
}

// covers reports whether outer provably matches every path that inner matches.
func (x *index) covers(outer, inner *record) bool {
	a, b := x.span(outer), x.span(inner)
	if a.precise { // the Prefix /a covers the Prefix /a/b
		return a.contains(b)
	}
	if outer.pathType() == Template { // /a/{x} covers the Exact /a/b
		return x.templateCovers(x.pathOf(outer), inner)
	}
	if inner.pathType().isRegex() && inner.path == outer.path { // one expression, with two types or priorities
		return true
	}
	// outer is an expression, so run it on the literal beginning of inner. A match is a proof in two cases:
	//  - That text is inner's only path: /[a-z]+$ covers the Exact /abc.
	//  - outer is open-ended, so it matches whatever follows too: /[a-z]+ covers the Prefix /abc.
	// One spelling proves nothing about others, so the text ends before an escape, and inner must not ignore case.
	text, _, hasEscapes := strings.Cut(b.text, "%")
	if isOnePath := b.kind == Exact && !hasEscapes; b.fold || !isOnePath && !x.exprs[outer.path].openEnded {
		return false
	}
	ok, _ := x.matches(outer, text, false, new(budget)) // exceeding the budget proves nothing
	return ok
}

// templateCovers reports whether the template with the given outline provably matches every path of inner.
// It tests the shortest of those paths. If inner is a template too, the marks of its parameters count as bytes of
// that path. Only a parameter of the outline can match them. So /a/{x} covers /a/{y}.png, but not the reverse.
func (x *index) templateCovers(outline string, inner *record) bool {
	s := x.span(inner)
	shortest, open := s.text, s.kind != Exact
	if inner.pathType() == Template {
		shortest, open = strings.CutSuffix(x.pathOf(inner), restMark)
	}
	if open && !strings.HasSuffix(outline, restMark) { // inner has longer paths too
		return false
	}
	if s.fold {
		return outlineMatches(outline, strings.ToLower(shortest)) && outlineMatches(outline, strings.ToUpper(shortest))
	}
	return outlineMatches(outline, shortest)
}

// implies reports whether d provably holds wherever c does.
func (c *conditions) implies(d *conditions) bool {
	return (d.scheme == "" || d.scheme == c.scheme) &&
		(len(d.methods) == 0 || len(c.methods) > 0 && isSubset(c.methods, d.methods, strings.Compare)) &&
		isSubset(d.headers, c.headers, condition.compare) &&
		isSubset(d.cookies, c.cookies, condition.compare) &&
		isSubset(d.query, c.query, condition.compare)
}

func isSubset[E any](list, sorted []E, compare func(a, b E) int) bool {
	return !slices.ContainsFunc(list, func(e E) bool {
		_, found := slices.BinarySearchFunc(sorted, e, compare)
		return !found
	})
}

// A shadowSearch avoids comparing all pairs of a host's records. It gives each record a text, and compares
// a record only with those whose text is a prefix of its own. It visits the texts in sorted order, and keeps
// those prefixes on a stack. For /, /a, /a/b and /b, the stack holds / and /a at /a/b, and only / at /b.
type shadowSearch struct {
	x             *index
	sorted, stack []keyedRecord
	continued     map[uint32][]uint32 // for a record, the earlier ones whose expression its own continues
	found         []Shadow
}

// A keyedRecord is a record with the text by which a shadowSearch sorts it.
type keyedRecord struct {
	text   string
	record uint32
}

// searchContinued fills s.continued for one host. The text of a record is the stem of its expression. That
// is the expression without a final .*, so that /a/[0-9]+ counts as continuing /a/.* too.
func (s *shadowSearch) searchContinued(h int32) {
	x := s.x
	for at := x.hosts[h].first; at < x.hosts[h+1].first; at++ {
		if r := &x.records[at]; r.pathType().isRegex() {
			s.sorted = append(s.sorted, keyedRecord{regex.Stem(x.exprs[r.path].text), at})
		}
	}
	s.visit(s.findContinued)
}

// searchHost finds the shadowed routes of one host. The text of a record is that of its span.
func (s *shadowSearch) searchHost(h int32) {
	x := s.x
	for at := x.hosts[h].first; at < x.hosts[h+1].first; at++ {
		s.sorted = append(s.sorted, keyedRecord{strings.ToLower(x.span(&x.records[at]).text), at})
	}
	s.visit(func(at uint32) { s.checkRecord(h, at) })
}

// visit calls check for each of s.sorted with its stack, and empties both.
func (s *shadowSearch) visit(check func(record uint32)) {
	slices.SortFunc(s.sorted, func(a, b keyedRecord) int {
		return cmp.Or(strings.Compare(a.text, b.text), cmp.Compare(a.record, b.record))
	})
	for _, next := range s.sorted {
		for len(s.stack) > 0 && !strings.HasPrefix(next.text, s.stack[len(s.stack)-1].text) {
			s.stack = s.stack[:len(s.stack)-1]
		}
		check(next.record)
		// Push the record, unless the stack has maxCovers records with this text already.
		if n := len(s.stack); n < maxCovers || s.stack[n-maxCovers].text != next.text {
			s.stack = append(s.stack, next)
		}
	}
	s.sorted, s.stack = s.sorted[:0], s.stack[:0]
}

// findContinued fills s.continued[at] from the records on the stack.
func (s *shadowSearch) findContinued(at uint32) {
	textOf := func(record uint32) string { return s.x.exprs[s.x.records[record].path].text }
	for _, outer := range s.stack[:min(len(s.stack), maxCovers)] {
		if outer.record < at && regex.Continues(textOf(at), textOf(outer.record)) {
			s.continued[at] = append(s.continued[at], outer.record)
		}
	}
}

// checkRecord finds the shadowed routes of one record.
func (s *shadowSearch) checkRecord(h int32, at uint32) {
	x, r := s.x, &s.x.records[at]
	// Collect the earlier records that cover r, by either proof.
	covering := s.continued[at]
	for _, outer := range s.stack {
		if outer.record < at && x.covers(&x.records[outer.record], r) {
			covering = append(covering, outer.record)
		}
	}
	slices.Sort(covering)
	covering = slices.Compact(covering)
	before := make([]member, 0, maxCovers) // their routes, which are tried before those of r
	for _, outer := range covering {
		routes := x.routesOf(&x.records[outer])
		last := len(routes) - 1 // a route without conditions would be the last, so that is always included
		before = append(append(before, routes[:min(last, maxCovers)]...), routes[last])
	}
	// A route is shadowed if its conditions imply those of a route before it, which may be in r too.
	for i, m := range x.routesOf(r) {
		when := &x.when[m.when]
		if by := slices.IndexFunc(before, func(b member) bool { return when.implies(&x.when[b.when]) }); by >= 0 {
			s.found = append(s.found, Shadow{Route: int(m.route), By: int(before[by].route), Witness: x.witness(h, r, when)})
		} else if i < maxCovers {
			before = append(before, m)
		}
	}
}
