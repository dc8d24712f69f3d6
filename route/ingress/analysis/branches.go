package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/hostname"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

// This file runs rules on whole sets of URLs.

// A branch is what rules do to the URLs for which the same of them match.
type branch struct {
	path  []regular.Machine // from the client's path to the pieces of the new one
	facts facts             // about the client's host and query
	endpoint
	name  hostName
	query queryState

	// outline is set once the path has several pieces, placeholders or odd escapes. Few expressions
	// can run on such a path, but its outline shows which of them cannot match.
	outline    string
	withValues bool // it has placeholders
	mixedCase  bool // it may have upper-case letters that the Machines cannot find
	lowered    bool // LowerPath has run on those
	sealed     bool // a hook has ended since it got an outline
	frozen     bool // no expression can run on it

	doubled bool // the path began with "//" when the hook did

	chosenHosts string            // which the allow list may have refused
	allowed     []regular.Machine // sets of paths for which it has not
	rest        string            // the steps that could not be followed
	unknown     bool              // they may change the path

	reverse inspect.Reverse
	applied []string // the steps that have changed the path
	lenient string   // whether each of them is
}

// An endpoint is the scheme and the port of a URL.
type endpoint struct{ scheme, port string }

// asSent stands for the port of the client's URL.
const asSent = "<sent>"

func (e *endpoint) omitDefaultPort() {
	if e.scheme == "http" && e.port == "80" || e.scheme == "https" && e.port == "443" {
		e.port = ""
	}
}

// A runner finds the branches of chains. Their placeholders have the same meaning.
type runner struct {
	*prover
	values   []value
	branches []branch
}

func (r *runner) run(c chain, start branch) []branch {
	r.branches = nil
	r.beginHook(start, c)
	return r.branches
}

// only returns b for the requests whose path is now in d. It reports whether there are any.
func (r *runner) only(b branch, d domain) (branch, bool) {
	b.path = []regular.Machine{b.path[0].Then(r.texts(d), &r.budget)}
	return b, len(b.path[0]) > 0
}

// stop ends a branch early. It can then only equal one with the same steps ahead of it.
func (r *runner) stop(b branch, steps []inspect.Step, later chain) {
	ahead := append(chain{steps}, later...)
	b.rest, b.unknown = fmt.Sprint(b.doubled, b.sealed, ahead), ahead.has(readsPath)
	mayUseTemplate := func(s *inspect.Step) bool { return s.Reverse == inspect.ByTemplate || hasOp(s, opList, opReplaced) }
	if b.reverse != inspect.Irreversible && ahead.has(mayUseTemplate) {
		b.reverse = inspect.ByTemplate
	}
	r.branches = append(r.branches, b)
}

func (r *runner) beginHook(b branch, c chain) {
	switch {
	case len(c) == 0:
		r.branches = append(r.branches, b)
	case b.sealed:
		r.step(b, c[0], c[1:])
	case !c[:1].has(readsPath):
		b.doubled = true // there will be no new slashes to drop
		r.step(b, c[0], c[1:])
	default:
		for i, d := range []domain{{without: "^//"}, {with: "^//"}} {
			if part, ok := r.only(b, d); ok {
				part.doubled = i == 1
				r.step(part, c[0], c[1:])
			}
		}
	}
}

var (
	supplySlash = inspect.Substitution{Expr: "^/?(.*)", Template: []inspect.Part{{Text: "/"}, {Group: 1}}}
	dropSlashes = inspect.Substitution{Expr: "^/*(.*)", Template: supplySlash.Template}
)

// endHook does what Apply does after the last rule. Whether Apply refuses the path follows
// from the path itself, so that matters only if a later hook changes it again.
func (r *runner) endHook(b branch, later chain) {
	b.query.endHook(len(later) == 0)
	if !b.doubled && !b.sealed && len(b.path) == 1 {
		b.path = r.substitute(b.path[0], dropSlashes)
	}
	b.sealed, b.frozen = b.outline != "", b.outline != ""
	ok := true
	if !b.sealed && later.has(readsPath) {
		if refused, some := r.only(b, domain{with: dotSegment}); some {
			r.stop(refused, nil, later)
			b, ok = r.only(b, domain{without: dotSegment})
		}
	}
	if ok {
		r.beginHook(b, later)
	}
}

// A position is a step with all that follows it.
type position struct {
	steps []inspect.Step // of its hook
	later chain
}

// afterMatch returns the steps of the hook that run if the first has matched.
func (at position) afterMatch() []inspect.Step {
	if at.steps[0].Last {
		return nil
	}
	return at.steps[1:]
}

func (r *runner) step(b branch, steps []inspect.Step, later chain) {
	if !r.budget.Spend(1 + len(steps)) {
		return
	}
	if len(steps) == 0 {
		r.endHook(b, later)
		return
	}
	switch s, at := &steps[0], (position{steps, later}); {
	case s.Paths != nil && !b.canRun(s):
		r.skipSubstitutions(b, at)
	case s.Paths != nil:
		r.trySubstitutions(b, at)
	case hasOp(s, rewrite.OpLowerPath):
		r.lowerPath(b, at)
	case hasOp(s, rewrite.OpReplaceHostSuffix):
		r.replaceHostSuffix(b, at)
	case hasOp(s, rewrite.OpDefaultQuery):
		r.addDefault(b, at)
	case hasOp(s, opReplaced) && b.applied != nil && b.applied[len(b.applied)-1] != loweredPath:
		r.step(b, steps[1:], later)
	case s.Op == 0:
		r.passOverQuery(b, at)
	case hasOp(s, rewrite.OpSetScheme, rewrite.OpSetHost, rewrite.OpSetHostname, rewrite.OpSetPort):
		b.setAuthority(s)
		r.step(b, at.afterMatch(), later)
	default:
		r.stop(b, steps, later)
	}
}

// miss continues with the branches that the step at a position does not match.
func (r *runner) miss(at position, branches ...branch) {
	if at.steps[0].Op == opFocus {
		return
	}
	for _, b := range branches {
		r.step(b, at.steps[1:], at.later)
	}
}

func (b *branch) setAuthority(s *inspect.Step) {
	switch rewrite.Op(s.Op) {
	case rewrite.OpSetScheme:
		b.scheme = s.Args[0]
	case rewrite.OpSetHost:
		b.name.cut = wholeName
		b.name.tail, b.port = hostname.Split(s.Args[0])
	case rewrite.OpSetHostname:
		b.name = hostName{wholeName, s.Args[0]}
	case rewrite.OpSetPort:
		b.port = s.Args[0]
		b.omitDefaultPort()
	}
}

func (r *runner) replaceHostSuffix(b branch, at position) {
	var labels []inspect.Part
	for _, label := range slices.Backward(splitLabels(at.steps[0].Args[0])) {
		labels = append(labels, inspect.Part{Text: label})
	}
	s := r.sort(b)
	s.requireLabels(labels)
	for _, m := range s.passed {
		if m.unsure {
			r.stop(m.branch, at.steps, at.later)
			continue
		}
		m.name = m.name.withSuffix(len(labels), at.steps[0].Args[1])
		r.step(m.branch, at.afterMatch(), at.later)
	}
	r.miss(at, s.failed...)
}

func (r *runner) passOverQuery(b branch, at position) {
	followed := b.query.apply(at.steps[0].Pass)
	if followed {
		r.step(b, at.afterMatch(), at.later)
	} else {
		r.stop(b, at.steps, at.later)
	}
}

func (r *runner) addDefault(b branch, at position) {
	name, pair := at.steps[0].Args[0], at.steps[0].Args[1]
	s := r.sort(b)
	s.requireParameter(name, 0, fact{grades: gradeAbsent})
	for _, m := range s.passed {
		if m.unsure {
			r.stop(m.branch, at.steps, at.later)
			continue
		}
		m.query.apply(inspect.QueryPass{Append: []string{pair}})
		r.step(m.branch, at.afterMatch(), at.later)
	}
	for _, given := range s.failed {
		r.step(given, at.afterMatch(), at.later)
	}
}

// upperCase matches a path with an upper-case letter outside its escapes.
const upperCase = `^(?:[^%]|%..)*[A-Z]`

const loweredPath = "lower case"

// lowerPath keeps apart the paths that LowerPath changes, because it is part of their way back.
func (r *runner) lowerPath(b branch, at position) {
	if b.outline != "" {
		b.outline = string(escape.AppendNormal(nil, strings.ToLower(b.outline), true))
	}
	if b.mixedCase {
		if !b.lowered {
			b.lowered, b.frozen, b.applied = true, true, append(slices.Clip(b.applied), loweredPath)
		}
		r.step(b, at.afterMatch(), at.later)
		return
	}
	if unchanged, ok := r.only(b, domain{without: upperCase}); ok {
		r.step(unchanged, at.afterMatch(), at.later)
	}
	if changed, ok := r.only(b, domain{with: upperCase}); ok {
		changed.path[0] = changed.path[0].Then(regular.LowerPath(), &r.budget)
		changed.applied = append(slices.Clip(changed.applied), loweredPath)
		r.step(changed, at.afterMatch(), at.later)
	}
}

// effects describe a branch apart from its path and its captures, so that equal values do the same.
type effects struct {
	endpoint
	name, query, chosenHosts, rest string
	lowered                        bool
}

// describe returns the effects of b on the requests with some facts, and the captures in them.
func (r *runner) describe(b *branch, known facts) (e effects, captures []regular.Machine) {
	e = effects{b.endpoint, b.name.tail, b.query.describe(known, b.rest == ""), b.chosenHosts, b.rest, b.lowered}
	if b.name.cut != wholeName && !known.isAbsent(field{label: b.name.cut}) {
		e.name = openMark + "from label " + strconv.Itoa(b.name.cut) + closeMark + e.name
	}
	if len(b.path) > 1 { // the slashes at its beginning have not been dropped
		e.rest = cmp.Or(e.rest, strconv.FormatBool(b.doubled))
	}
	for _, text := range []*string{&e.name, &e.query, &e.chosenHosts} {
		*text = r.withoutCaptures(*text, &captures)
	}
	return e, captures
}
