package analysis

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file follows a substitution, a step that replaces the path by an expression and a template, on a whole
// set of URLs at once. Such a set is a branch (branches.go). Its path is a Machine, an automaton that reads the
// client's path and writes the rewritten one. Start at trySubstitutions: it narrows the branch to the paths that
// match, and replace composes their Machine with the substitution. The matching URLs go on through runner.step,
// the others through runner.miss, and runner.stop gives up on URLs that cannot be followed.
//
// The rest is for a Machine that no longer writes the real path. After RewriteURL("/post?p={id}", "/posts/{id}")
// it writes "/posts/" and a placeholder for the unknown value of p. The branch then gets an outline, a simple
// pattern for its paths: /posts/{x}. The mark {x} (AnySegment) is one segment, and AnyRest is any ending.

// trySubstitutions divides b by which substitution of a step is the first to match.
func (r *runner) trySubstitutions(b branch, at position) {
	s := &at.steps[0]
	for _, sub := range s.Paths {
		if matching, ok := r.narrow(b, domain{with: sub.Expr}); ok {
			sorted := r.sortByURL(matching, s) // by the tests of the host and the query
			for _, m := range sorted.passed {
				r.applySubstitution(m, sub, at)
			}
			r.miss(at, sorted.failed...)
		}
		others, ok := r.narrow(b, domain{without: cmp.Or(sub.Expr, "^")}) // an empty "without" would exclude nothing
		if !ok {
			return
		}
		b = others
	}
	r.miss(at, b)
}

// canRun reports whether the expressions of s give the same result on the Machine of b as on the real paths.
// With an outline, that holds only if no expression depends on what a placeholder stands for. For /posts/{x}:
//
//	TrimPathPrefix("/posts")     runs: its text lies within the fixed beginning /posts/
//	TrimPathPrefix("/b")         runs: it cannot match the outline
//	TrimPathPrefix("/posts/7")   does not run: it depends on the value
func (b *branch) canRun(s *inspect.Step) bool {
	if b.outline == "" {
		return true
	}
	if b.blocksExpressions || slices.ContainsFunc(s.Prepend, func(p inspect.Part) bool { return p.Group > 0 }) {
		return false // the path allows no expression, or s copies a capture into the query
	}
	fixedBeginning := b.outline[:strings.IndexAny(b.outline+inspect.AnyRest, inspect.AnySegment+inspect.AnyRest)]
	// An expression is safe if, apart from its literal text, it tests only where the slashes are, as /u/{id} does
	// and ^/u/(\d+)$ does not. Look for one that is not, or whose text may reach into a placeholder.
	return !slices.ContainsFunc(s.Paths, func(sub inspect.Substitution) bool {
		return !sub.OnlyTestsSlashes || slices.ContainsFunc(sub.Outlines, func(outline string) bool {
			text := strings.TrimRight(outline, "/"+inspect.AnySegment+inspect.AnyRest)
			return !strings.HasPrefix(fixedBeginning, text) && outlinesOverlap(outline, b.outline)
		})
	})
}

// skipSubstitutions handles a step that cannot be run on b. The URLs that the step cannot match, to judge by
// b's outline, host and query, go on to the next step. The branch stops for the others.
func (r *runner) skipSubstitutions(b branch, at position) {
	s := &at.steps[0]
	if !slices.ContainsFunc(outlinesOf(s), func(outline string) bool { return outlinesOverlap(outline, b.outline) }) {
		r.miss(at, b)
		return
	}
	sorted := r.sortByURL(b, s)
	for _, m := range sorted.passed {
		r.stop(m.branch, at.steps, at.later)
	}
	r.miss(at, sorted.failed...)
}

func (r *runner) applySubstitution(m candidateMatch, sub inspect.Substitution, at position) {
	s := &at.steps[0]
	if s.Op == opFocus { // a marker (see chain.go), which selects URLs and changes nothing
		r.step(m.branch, at.steps[1:], at.later)
		return
	}
	b, ok := r.replace(m, s, sub)
	if ok {
		r.proceed(b, sub, at.afterMatch(), at.later)
	} else {
		r.stop(m.branch, at.steps, at.later)
	}
}

// proceed continues with the steps after a substitution. A substitution can cut an escape in two,
// or write one such as %61. The next expression would then see the normal form of the path, and not
// the text that the Machine writes, so such paths get a branch on which no expression is run.
func (r *runner) proceed(b branch, sub inspect.Substitution, steps []inspect.Step, later chain) {
	if b.outline != "" || !append(chain{steps}, later...).has(readsPath) {
		r.step(b, steps, later)
		return
	}
	if abnormal, ok := r.narrow(b, domain{without: normalPath}); ok {
		abnormal.outline, abnormal.blocksExpressions, abnormal.mixedCase = outlineOfResult(sub), true, true
		r.step(abnormal, steps, later)
	}
	if ordinary, ok := r.narrow(b, domain{with: normalPath}); ok {
		r.step(ordinary, steps, later)
	}
}

// replace returns the branch of m after a substitution that matches all its paths. m is a branch with what the
// step has captured from the host and the query, such as p. ok is false if the result cannot be worked out.
func (r *runner) replace(m candidateMatch, s *inspect.Step, sub inspect.Substitution) (b branch, ok bool) {
	if m.unsure || s.Prepend != nil && mayMatchAgain(sub) { // each match adds to the query
		return b, false
	}
	b, x := m.branch, expansion{runner: r, candidateMatch: m, expr: sub.Expr} // x fills in the templates
	if s.URL.ToHost != nil {
		x.setHost(&b, &s.URL)
	}
	followed := b.query.apply(s.Pass)
	if s.Prepend != nil {
		b.query.prepend(strings.Join(x.texts(s.Prepend, intoQuery), ""))
	}
	// Record the step, for comparing how responses are mapped back and which paths are refused.
	b.reverse, b.applied = max(b.reverse, s.Reverse), append(slices.Clip(b.applied), describeApplied(s, sub))
	b.mayBePassed, b.undoable = b.mayBePassed || s.MayBePassed, append(slices.Clip(b.undoable), "")
	if s.Reverse != inspect.Irreversible {
		b.undoable[len(b.undoable)-1] = b.applied[len(b.applied)-1]
		b.upToUndo = b.applied
		b.lenient += fmt.Sprint(s.Lenient)
	}
	b.dots, b.writesDots = max(b.dots, s.Dots), b.writesDots || s.WritesDots
	if s.Dots > inspect.KeepsDots {
		b.beforeCountChange()
	}
	b.recordCutter(s, sub)

	// Rewrite the path, with placeholders for what was captured from the host or the query.
	filled := sub
	filled.Template = x.pathTemplate(sub.Template)
	b.path = r.substitute(b.path[0], filled)
	if len(b.path) == 1 {
		b.path = r.substitute(b.path[0], supplySlash)
	}
	b.withValues = b.withValues || slices.ContainsFunc(filled.Template, func(p inspect.Part) bool { return hasPlaceholder(p.Text) })
	// With placeholders, or with several pieces as for /$2/$1, no Machine writes the real path, so b gets an outline.
	// No expression can run on several pieces, or on a path with an escape such as %61, which Apply would normalize.
	// Such a path may also have capitals that the Machines cannot find, and so may a value from the query.
	if len(b.path) > 1 || b.withValues {
		b.outline = outlineOfResult(filled)
		b.blocksExpressions = len(b.path) > 1 || slices.ContainsFunc(filled.Template, func(p inspect.Part) bool { return normal(p.Text) != p.Text })
		b.mixedCase = b.mixedCase || b.blocksExpressions || slices.ContainsFunc(filled.Template, r.isFromQuery)
	}
	return b, followed && !x.failed && b.path != nil
}

func mayMatchAgain(sub inspect.Substitution) bool {
	if !sub.All {
		return false
	}
	expr, err := regex.Parse(sub.Expr)
	return err != nil || !expr.MatchesOnce()
}

func (r *runner) isFromQuery(part inspect.Part) bool {
	v, isValue := r.valueOf(part.Text)
	return isValue && !v.isLabel()
}

// describeApplied describes a substitution. Two with the same description map responses back in the same way.
func describeApplied(s *inspect.Step, sub inspect.Substitution) string {
	u := &s.URL
	if u.Host == nil && u.ToHost == nil && s.Pass.Fates == nil { // only the path is mapped back
		return fmt.Sprintf("%#v", sub)
	}
	return fmt.Sprintf("%#v", []any{sub, *u, s.Pass, s.Prepend})
}

// An expansion fills in the templates of a step that has matched.
type expansion struct {
	*runner
	candidateMatch
	expr   string
	failed bool // the text of some group could not be worked out
}

// texts returns the parts of a template for the host or the query, with a placeholder for each group.
func (x *expansion) texts(parts []inspect.Part, to component) (texts []string) {
	for _, part := range parts {
		text, ok := part.Text, true
		if param, isParam := x.params[part.Group]; isParam { // captured from the host or the query
			text, ok = x.move(param, to) // escapes it for its new place
		} else if part.Group > 0 {
			capture := x.capture(part.Group)
			text, ok = x.placeholder(value{capture: capture, in: to}), capture != nil
		}
		texts, x.failed = append(texts, text), x.failed || !ok
	}
	return texts
}

// capture returns the Machine from the client's path to the text of a group, or nil.
func (x *expansion) capture(group int) regular.Machine {
	pieces := x.substitute(x.path[0], inspect.Substitution{Expr: x.expr, Template: []inspect.Part{{Group: group}}})
	if pieces == nil {
		return nil
	}
	return pieces[0]
}

// pathTemplate fills in the groups of a template that were captured from the host or the query, so
// that only the groups of the path remain.
func (x *expansion) pathTemplate(template []inspect.Part) []inspect.Part {
	filled := slices.Clone(template)
	for i, part := range filled {
		if param, isParam := x.params[part.Group]; isParam {
			text, ok := x.move(param, intoPath)
			filled[i], x.failed = inspect.Part{Text: text}, x.failed || !ok
		}
	}
	return filled
}

// setHost gives b the host that u builds. If the host has a capture of the path, b.allowed gets paths whose
// capture is on the allow list. They make good examples of a difference, since the rule does not refuse them.
func (x *expansion) setHost(b *branch, u *inspect.URLTemplates) {
	b.name, b.port = hostName{wholeName, strings.Join(x.texts(u.ToHost, intoHost), ".")}, u.ToPort
	if slices.ContainsFunc(u.ToHost, func(p inspect.Part) bool { return p.Group > 0 }) {
		b.chosenHosts += fmt.Sprintf("%s:%s of %q ", b.name.tail, b.port, u.Allowed)
	}
	hints := allowedLabels(u)
	for _, part := range u.ToHost {
		if _, isParam := x.params[part.Group]; !isParam && hints[part.Group] != "" {
			hinted := x.runner.texts(domain{with: "^" + regexp.QuoteMeta(hints[part.Group]) + "$"}) // accepts only that label
			b.allowed = append(slices.Clip(b.allowed), x.capture(part.Group).Then(hinted, &x.budget))
		}
	}
}

// outlineOfResult returns an outline of the paths that a substitution makes. If the outline of its source has
// n marks AnySegment, groups 1 to n lie within one segment. Any later group may have slashes. So /u/{id} to
// /v/{id} gives /v/{x}, while ^/u/(.+) to /v/$1 gives /v/ followed by AnyRest.
func outlineOfResult(sub inspect.Substitution) string {
	segments, text := strings.Count(sub.Outlines[0], inspect.AnySegment), ""
	for _, part := range sub.Template {
		switch {
		case part.Group > segments:
			text += inspect.AnyRest
		case part.Group > 0:
			text += inspect.AnySegment
		default:
			literal := placeholders.ReplaceAllLiteralString(part.Text, inspect.AnySegment)
			text += string(escape.AppendNormal(nil, literal, true))
		}
	}
	if sub.All || !strings.HasPrefix(text, "/") {
		return inspect.AnyRest
	}
	// A mark must stand for a whole segment or for the end, so widen each segment that has one.
	outline := ""
	for segment := range strings.SplitSeq(text[1:], "/") {
		if before, _, isOpen := strings.Cut(segment, inspect.AnyRest); isOpen {
			before, _, _ = strings.Cut(before, inspect.AnySegment)
			return outline + "/" + before + inspect.AnyRest
		}
		if strings.Contains(segment, inspect.AnySegment) {
			segment = inspect.AnySegment
		}
		outline += "/" + segment
	}
	return outline
}

// substitute applies sub to the output of m, and returns a Machine for each piece of the result;
// see branch.path. It returns nil if [regular.Regexp.Replace] does not support sub.
func (p *prover) substitute(m regular.Machine, sub inspect.Substitution) (pieces []regular.Machine) {
	type key string
	for _, piece := range p.remember(key(fmt.Sprintf("%#v", sub)), func() []regular.Machine {
		return p.compile(sub.Expr).Replace(sub.Template, sub.All, &p.budget)
	}) {
		pieces = append(pieces, m.Then(piece, &p.budget))
	}
	return pieces
}
