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

// A branch is a set of URLs that the same rules of a chain match, together with what those rules
// have made of the URLs. A chain starts with one branch for all URLs in question, and each rule
// that matches only some of them splits it. TrimPathPrefix("/a"), for example, leaves one branch
// in which /a/b has become /b, and one for the paths outside /a, which are unchanged.
type branch struct {
	// path has transducers that accept the client's paths of this branch and write the new path.
	// Usually there is one. A template that reorders captures, such as /$2/$1, needs several,
	// whose outputs are the consecutive pieces of the new path.
	path  []regular.Machine
	facts facts // what the tests of rules have established about the client's host and query
	endpoint
	name  hostName
	query queryState

	// outline (see outlines.go) is set once the Machines no longer write the path just as the next
	// rule would see it: the path has several pieces, placeholders (see value) or escapes that are
	// not in normal form. Few expressions can run on such a path, but its outline still shows
	// which of them cannot match.
	outline    string
	withValues bool // the path has placeholders
	mixedCase  bool // the path may have upper-case letters that the Machines cannot find
	lowered    bool // LowerPath has run while mixedCase was set, which the Machines do not reflect
	sealed     bool // a hook has ended since outline was set
	frozen     bool // no expression at all can run on the path

	// doubled is set if the path began with "//" at the start of the hook, or if the hook leaves
	// the path alone. Otherwise the end of the hook reduces leading slashes to one.
	doubled bool

	// These decide, beside the path, whether Apply refuses a segment such as "..;"; see refusals.go.
	dots     inspect.DotEffect // the greatest of the steps that have matched
	spells   bool              // one of them has such a segment in its own text
	between  []regular.Machine // write the paths at the ends of earlier hooks
	kept     []regular.Machine // the same for the latest hook, until it is known to matter
	hookEnds []int             // the length of applied at the end of each hook that has added to it
	// afterHooks write the path at the end of each hook. One that is not exact is nil.
	afterHooks []regular.Machine

	chosenHosts string            // describes the hosts built from parts of the request, with their allow lists
	allowed     []regular.Machine // accept client paths from which such a host is on its allow list
	rest        string            // describes the steps that could not be followed; see runner.stop
	unknown     bool              // the steps in rest may change the path

	reverse inspect.Reverse // how the paths in responses are mapped back
	applied []string        // describes each step that has changed the path
	lenient string          // "true" or "false" for the Step.Lenient of each applied substitution
	merges  []int           // the length of applied wherever the end of a hook has dropped slashes; see endHook
}

// An endpoint is the scheme and the port of a URL.
type endpoint struct{ scheme, port string }

// asSent stands for the port of the client's URL.
const asSent = "<sent>"

// asSentUnlessDefault stands for that port too, but for none if it is the default of the client's scheme.
const asSentUnlessDefault = "<sent unless default>"

func (e *endpoint) omitDefaultPort() {
	if e.scheme == "http" && e.port == "80" || e.scheme == "https" && e.port == "443" {
		e.port = ""
	}
}

// A runner runs chains on sets of URLs and collects the resulting branches. Branches that are to be
// compared must come from one runner, because their placeholders are indexes into its values.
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

// only narrows b to the requests whose rewritten path is in d. It reports whether there are any.
func (r *runner) only(b branch, d domain) (branch, bool) {
	b.path = []regular.Machine{b.path[0].Then(r.texts(d), &r.budget)}
	return b, len(b.path[0]) > 0
}

// stop ends a branch at a step that cannot be followed, and records the remaining steps as text.
// The branch can then be proved equal only to one that has stopped before the same steps.
func (r *runner) stop(b branch, steps []inspect.Step, later chain) {
	b.mayChangeCount()
	ahead := append(chain{steps}, later...)
	b.rest, b.unknown = fmt.Sprint(b.doubled, b.sealed, ahead), ahead.has(readsPath)
	mayUseTemplate := func(s *inspect.Step) bool { return s.Reverse == inspect.ByTemplate || hasOp(s, opList, opReplaced) }
	if b.reverse != inspect.Irreversible && ahead.has(mayUseTemplate) {
		b.reverse = inspect.ByTemplate
	}
	r.branches = append(r.branches, b)
}

// beginHook runs the first hook of c on b, and then the others. Paths that begin with "//" get a
// branch of their own, because Program.Apply reduces leading slashes only where they are new.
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

// endHook does what Program.Apply does after the last rule of a hook, and goes on to the next hook.
//
// The slashes that it drops become a part of the prefix that is put back. A template in a later hook
// can hide that from the path, so the paths that lose slashes before one get a branch of their own.
func (r *runner) endHook(b branch, later chain) {
	usesTemplate := func(s *inspect.Step) bool { return s.Reverse == inspect.ByTemplate }
	if !b.mayLoseSlashes() || !later.has(usesTemplate) {
		r.finishHook(b, later)
		return
	}
	if doubled, ok := r.only(b, domain{with: "^//"}); ok {
		doubled.merges = append(slices.Clip(b.merges), len(b.applied))
		r.finishHook(doubled, later)
	}
	if single, ok := r.only(b, domain{without: "^//"}); ok {
		r.finishHook(single, later)
	}
}

func (b *branch) mayLoseSlashes() bool { return !b.doubled && !b.sealed && len(b.path) == 1 }

// innerMerges returns the merges that a further change of the path has followed.
func (b *branch) innerMerges() []int {
	n, _ := slices.BinarySearch(b.merges, len(b.applied))
	return b.merges[:n]
}

// finishHook is the rest of endHook.
//
// Apply refuses a path with new dot segments. Two sides that make the same path refuse alike, so
// such paths need a branch of their own only if a later hook could change them again.
func (r *runner) finishHook(b branch, later chain) {
	b.query.endHook(len(later) == 0)
	if b.mayLoseSlashes() {
		b.path = r.substitute(b.path[0], dropSlashes)
	}
	b.sealed, b.frozen = b.outline != "", b.outline != ""
	b.recordEndOfHook()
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

// A position is a place in a chain: the current step and all that follows it.
type position struct {
	steps []inspect.Step // the current step and the rest of its hook
	later chain          // the hooks after that
}

// afterMatch returns the steps of the hook that run if the first has matched.
func (at position) afterMatch() []inspect.Step {
	if at.steps[0].Last {
		return nil
	}
	return at.steps[1:]
}

// step runs steps, and then the later hooks, on b. The finished branches are added to r.branches.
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

// replaceHostSuffix splits b by whether its host has the suffix, and replaces it where it does.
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

// addDefault follows DefaultQuery: it splits b by whether the query has the parameter, and adds the
// default where it does not.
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

// loweredPath stands for LowerPath in branch.applied.
const loweredPath = "lower case"

// lowerPath follows LowerPath. The paths that it changes get a branch of their own, because only
// for those does it affect how responses are mapped back.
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

// effects describe what a branch does, apart from its path and the text of its captures. They can
// be compared with ==.
type effects struct {
	endpoint
	name, query, chosenHosts, rest string
	lowered                        bool
}

// describe returns the effects of b on the requests of which the known facts hold. It also returns
// the captures of the path that b has put into the host or the query, which the caller has to
// compare as Machines.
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
