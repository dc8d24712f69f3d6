package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file runs rewrite rules on whole sets of URLs, so that rewrites.go can prove that two configurations
// rewrite alike. It follows what rewrite.Program.Apply does to a single URL. A step is one rule, a hook is the
// steps of one call of Apply, and a chain is the hooks that a request passes.
//
// A run begins with one branch for all URLs, and a step that matches only some of them splits the branch.
// TrimPathPrefix("/a") leaves a branch in which /a/b has become /b, and one for the paths outside /a. Paths are
// held as Machines: automata that accept a set of the client's paths and write a new path for each. m.Then(n)
// feeds the output of m to n. The main line is run, beginHook, step (once for each step) and finishHook.
//
// While the budget of work lasts, every URL must end up in a branch, unless the marker opFocus leaves it out of
// the comparison. A step that cannot be followed exactly therefore never drops its URLs or guesses their result,
// but ends the branch with runner.stop.

// A branch is a set of URLs that the same steps match, together with what those steps have made of them. The
// first group of fields is that result. The others are for special cases, and can be skipped at first.
type branch struct {
	// path accepts the client's paths of this branch and writes the new path. It is one Machine, unless a
	// template such as /$2/$1 reorders captures. Then each Machine writes one piece of the new path.
	path  []regular.Machine
	facts facts // what the tests of rules have established about the client's host and query
	endpoint
	name  hostName
	query queryState

	// These fields are zero as long as path writes just what the next rule would see. That ends for good once the
	// path has several pieces, an escape such as %61 that Apply would normalize, or a placeholder for a query
	// value or a host label. outline is then set, and substitutions.go lets only a few expressions run.
	outline           string // a simple pattern for the paths, such as /posts/{x}; it rules out most matches
	withValues        bool   // the path has placeholders
	mixedCase         bool   // the path may have upper-case letters that the Machines cannot find
	lowered           bool   // LowerPath has run despite mixedCase, which path does not reflect
	pastHookEnd       bool   // a hook has ended since outline was set
	blocksExpressions bool   // no expression can run on the path; set whenever lowered or pastHookEnd is

	// doubled means that the end of the hook leaves leading slashes alone. Apply reduces only those that the hook
	// has made, so this holds if the path began the hook with "//", or if no step of the hook reads the path.
	doubled bool

	// Apply counts hidden dot-segments, and refuses a path that has gained one during a hook. These fields
	// only record what refusals.go and cuts.go need in order to compare refusals, and have no influence on the run.
	dots       inspect.DotEffect // the greatest effect of the steps that have matched
	writesDots bool              // one of those steps has such a segment in its own text
	between    []regular.Machine // paths between hooks, whose count a later step may have changed
	pending    []regular.Machine // such a path, while no step has followed that may change its count
	hookEnds   []int             // the length of applied at the end of each hook that has added to it
	cutters    []cutter          // the steps that refuse to separate the characters of an escape

	chosenHosts string            // describes the hosts built from parts of the request, with their allow lists
	allowed     []regular.Machine // accept client paths from which such a host is on its allow list
	stoppedAt   string            // describes the steps that could not be followed, or is empty; see runner.stop
	pathUnknown bool              // the steps in stoppedAt may change the path

	// Paths in responses are mapped back to the client's form. Branches with equal URLs can differ in that.
	reverse     inspect.Reverse // the greatest of the steps that have matched
	applied     []string        // describes each step that has changed the path
	lenient     string          // the Step.Lenient of each applied substitution, as text: "truefalse"
	undoable    []string        // applied, with an empty text for each step that cannot be undone
	upToUndo    []string        // applied, up to the last step that can be undone
	mayBePassed bool            // see inspect.Step.MayBePassed
	hookStarts  []int           // the length of applied at the start of each hook
	slashDrops  []int           // the length of applied wherever the end of a hook has dropped slashes
}

// An endpoint is the scheme and the port of a URL.
type endpoint struct{ scheme, port string }

// asSent stands for the port of the client's URL.
const asSent = "<sent>"

// asSentUnlessDefault is like asSent, but stands for no port if the client's is the default of its scheme.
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

// narrow limits b to the requests whose rewritten path matches the expression d.with and not d.without. It
// reports whether there are any.
func (r *runner) narrow(b branch, d domain) (branch, bool) {
	b.path = []regular.Machine{b.path[0].Then(r.texts(d), &r.budget)}
	return b, len(b.path[0]) > 0
}

// stop ends a branch at a step that cannot be followed, and records the remaining steps as text.
// The branch can then be proved equal only to one that has stopped before the same steps.
func (r *runner) stop(b branch, steps []inspect.Step, later chain) {
	b.beforeCountChange()
	ahead := append(chain{steps}, later...)
	b.stoppedAt, b.pathUnknown = fmt.Sprint(b.doubled, b.pastHookEnd, ahead), ahead.has(readsPath)
	mayUseTemplate := func(s *inspect.Step) bool {
		return s.Reverse != inspect.ByPrefix || s.MayBePassed || hasOp(s, opList, opReplaced)
	}
	if b.reverse != inspect.Irreversible && ahead.has(mayUseTemplate) { // a step ahead may be mapped back by its template
		b.reverse = inspect.ByTemplate
	}
	r.branches = append(r.branches, b)
}

// beginHook runs the first hook of c on b, and then the others. Paths that begin with "//" get a
// branch of their own, because Program.Apply reduces leading slashes only where they are new.
func (r *runner) beginHook(b branch, c chain) {
	b.hookStarts = append(slices.Clip(b.hookStarts), len(b.applied))
	switch {
	case len(c) == 0:
		r.branches = append(r.branches, b)
	case b.pastHookEnd: // the path cannot be tested for "//"
		r.step(b, c[0], c[1:])
	case !c[:1].has(readsPath):
		b.doubled = true // there will be no new slashes to drop
		r.step(b, c[0], c[1:])
	default:
		for i, d := range []domain{{without: "^//"}, {with: "^//"}} {
			if part, ok := r.narrow(b, d); ok {
				part.doubled = i == 1
				r.step(part, c[0], c[1:])
			}
		}
	}
}

// supplySlash adds a missing first slash to a path, and dropSlashes reduces leading slashes to one.
var (
	supplySlash = inspect.Substitution{Expr: "^/?(.*)", Template: []inspect.Part{{Text: "/"}, {Group: 1}}}
	dropSlashes = inspect.Substitution{Expr: "^/*(.*)", Template: supplySlash.Template}
)

// endHook usually just calls finishHook. The rest is for a rare case. TrimPathPrefix("/a") makes /x of both
// /a/x and /a//x, because the end of the hook drops a slash. But a response is mapped back with the prefix /a in
// one case and /a/ in the other. A later step that is not simply undone by its prefix could hide that difference,
// so then the paths that lose slashes get a branch of their own.
func (r *runner) endHook(b branch, later chain) {
	mayBeSkipped := func(s *inspect.Step) bool { return s.Reverse != inspect.ByPrefix || s.MayBePassed }
	if !b.mayLoseSlashes() || !later.has(mayBeSkipped) {
		r.finishHook(b, later)
		return
	}
	if doubled, ok := r.narrow(b, domain{with: "^//"}); ok {
		doubled.slashDrops = append(slices.Clip(b.slashDrops), len(b.applied))
		r.finishHook(doubled, later)
	}
	if single, ok := r.narrow(b, domain{without: "^//"}); ok {
		r.finishHook(single, later)
	}
}

func (b *branch) mayLoseSlashes() bool { return !b.doubled && !b.pastHookEnd && len(b.path) == 1 }

// innerSlashDrops returns those of b.slashDrops after which another step has changed the path.
func (b *branch) innerSlashDrops() []int {
	n, _ := slices.BinarySearch(b.slashDrops, len(b.applied))
	return b.slashDrops[:n]
}

// finishHook reduces the leading slashes of b, records the end of the hook, and begins the next hook.
func (r *runner) finishHook(b branch, later chain) {
	b.query.endHook(len(later) == 0)
	if b.mayLoseSlashes() {
		b.path = r.substitute(b.path[0], dropSlashes)
	}
	b.pastHookEnd, b.blocksExpressions = b.outline != "", b.outline != ""
	b.recordEndOfHook()
	// Apply refuses a path with a new "." or ".." segment. A later hook could remove that segment and so hide
	// the refusal. In that case the branch of such paths stops here.
	ok := true
	if !b.pastHookEnd && later.has(readsPath) {
		if refused, some := r.narrow(b, domain{with: dotSegment}); some {
			r.stop(refused, nil, later)
			b, ok = r.narrow(b, domain{without: dotSegment})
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
	case s.Paths != nil && !b.canRun(s): // b has an outline, and s cannot run on it
		r.skipSubstitutions(b, at)
	case s.Paths != nil: // the usual step, such as TrimPathPrefix("/a")
		r.trySubstitutions(b, at)
	case hasOp(s, rewrite.OpLowerPath):
		r.lowerPath(b, at)
	case hasOp(s, rewrite.OpReplaceHostSuffix):
		r.replaceHostSuffix(b, at)
	case hasOp(s, rewrite.OpDefaultQuery):
		r.addDefault(b, at)
	case hasOp(s, opReplaced) && b.applied != nil && b.applied[len(b.applied)-1] != loweredPath:
		// Rare: this marker (see followIntoList) passes only the URLs whose last change was a substitution.
		// The others reach the default case.
		r.step(b, steps[1:], later)
	case s.Op == 0: // a step with neither Paths nor Op changes only the query
		r.passOverQuery(b, at)
	case hasOp(s, rewrite.OpSetScheme, rewrite.OpSetHost, rewrite.OpSetHostname, rewrite.OpSetPort):
		b.setAuthority(s)
		r.step(b, at.afterMatch(), later)
	default:
		r.stop(b, steps, later)
	}
}

// miss continues with the branches that the current step does not match. If that step is the marker opFocus,
// which selects the URLs that a comparison is about, they are dropped.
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
	s := r.newSorting(b) // splits b into the URLs that pass a test (s.passed) and the others (s.failed)
	s.requireLabels(labels)
	for _, m := range s.passed {
		if m.unsure { // the test could not be decided for these URLs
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

// addDefault follows DefaultQuery: the URLs whose query lacks the parameter get the default.
func (r *runner) addDefault(b branch, at position) {
	name, pair := at.steps[0].Args[0], at.steps[0].Args[1]
	s := r.newSorting(b)
	s.requireParameter(name, 0, fact{grades: gradeAbsent}) // the URLs without the parameter pass; group 0 captures nothing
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
	if b.mixedCase { // the Machine cannot lower this path, so only record that it was lowered
		if !b.lowered {
			b.lowered, b.blocksExpressions, b.applied = true, true, append(slices.Clip(b.applied), loweredPath)
		}
		r.step(b, at.afterMatch(), at.later)
		return
	}
	if unchanged, ok := r.narrow(b, domain{without: upperCase}); ok {
		r.step(unchanged, at.afterMatch(), at.later)
	}
	if changed, ok := r.narrow(b, domain{with: upperCase}); ok {
		changed.path[0] = changed.path[0].Then(regular.LowerPath(), &r.budget)
		changed.applied = append(slices.Clip(changed.applied), loweredPath)
		r.step(changed, at.afterMatch(), at.later)
	}
}

// effects describe what a branch does, apart from its path and captures. They can be compared with ==.
type effects struct {
	endpoint
	name, query, chosenHosts, stoppedAt string
	lowered                             bool
}

// describe returns the effects of b on the requests of which the known facts hold. Captures of the path that b
// has put into the host or the query are not text, so it returns them as Machines for the caller to compare.
func (r *runner) describe(b *branch, known facts) (e effects, captures []regular.Machine) {
	e = effects{b.endpoint, b.name.tail, b.query.describe(known, b.stoppedAt == ""), b.chosenHosts, b.stoppedAt, b.lowered}
	if b.name.cut != wholeName && !known.isAbsent(field{label: b.name.cut}) { // labels of the client's host remain
		e.name = openMark + "from label " + strconv.Itoa(b.name.cut) + closeMark + e.name
	}
	if len(b.path) > 1 {
		// finishHook could not drop slashes, so both sides must agree on whether it would. The branch has
		// not stopped for that: stoppedAt is borrowed only to make the effects unequal if they disagree.
		e.stoppedAt = cmp.Or(e.stoppedAt, strconv.FormatBool(b.doubled))
	}
	for _, text := range []*string{&e.name, &e.query, &e.chosenHosts} {
		*text = r.withoutCaptures(*text, &captures)
	}
	return e, captures
}
