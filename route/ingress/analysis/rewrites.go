package analysis

import (
	"cmp"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file compares two chains of rules on a set of URLs.

// A rewriting is one side of a question: a chain of rules, with the scheme and port of the URLs
// that it starts from.
type rewriting struct {
	chain
	start    endpoint
	redirect bool // the result is a Location, in which a default port makes no difference
}

// A question asks whether two rewritings do the same to a set of URLs.
type question struct {
	sides [2]rewriting
	scope
}

// A scope says which URLs a question is about, and what has to be equal.
type scope struct {
	paths   *pathSet
	host    string // the host pattern of a route, or empty for all hosts
	reverse bool   // responses must also be mapped back alike
}

func (q *question) has(ok func(*inspect.Step) bool) bool {
	return q.sides[0].has(ok) || q.sides[1].has(ok)
}

// with returns q for other chains.
func (q question) with(a, b chain) question {
	q.sides[0].chain, q.sides[1].chain = a, b
	return q
}

// compareRewritings returns the zero doubt if it proves that both sides of q do the same, and
// otherwise says why it could not.
func (p *prover) compareRewritings(q question) doubt {
	switch {
	case reflect.DeepEqual(q.sides[0], q.sides[1]):
		return doubt{}
	case firstLongList(q.sides[0].chain) >= 0 || firstLongList(q.sides[1].chain) >= 0:
		return p.compareWithLists(q)
	}
	return p.compareStepByStep(q)
}

// compareStepByStep is compareRewritings for short chains. Its time is at least quadratic in their steps.
func (p *prover) compareStepByStep(q question) doubt {
	a, b := &q.sides[0], &q.sides[1]
	if reflect.DeepEqual(a, b) {
		return doubt{}
	}
	// Leave out of the cache key what the rules do not read, so that many cells share one answer.
	if !q.has(readsPath) {
		q.paths = nil
	}
	if !q.has(readsHost) {
		q.host = ""
	}
	if !a.redirect && !q.has(usesScheme) {
		a.start.scheme, b.start.scheme = "", ""
	}
	type key struct {
		scope
		chains   [2]string
		starts   [2]endpoint
		redirect bool
	}
	return p.remember(key{q.scope, [2]string{a.String(), b.String()}, [2]endpoint{a.start, b.start}, a.redirect}, func() (d doubt) {
		r := &runner{prover: p}
		ours, theirs := r.branchesOf(a, q.scope), r.branchesOf(b, q.scope)
		for i := range ours {
			for j := range theirs {
				r.compareBranches(&d, &ours[i], &theirs[j], &q)
				if d.isFull() || p.budget.Exhausted() {
					return d
				}
			}
		}
		return d
	})
}

// branchesOf runs one side of a question on all URLs of its scope.
func (r *runner) branchesOf(side *rewriting, s scope) []branch {
	start := branch{path: []regular.Machine{regular.All()}, facts: factsOfHost(s.host), endpoint: side.start}
	if s.paths != nil {
		start.path[0] = s.paths.texts()
	}
	branches := r.run(side.chain, start)
	for i := range branches {
		b := &branches[i]
		if side.redirect {
			b.omitDefaultPort()
		}
		keepsScheme := b.scheme == side.start.scheme && b.stoppedAt == ""
		if keepsScheme && b.port == asSentUnlessDefault {
			b.port = asSent // a default port makes no difference
		}
	}
	return branches
}

// compareBranches adds to d unless x and y do the same to the URLs that they have in common.
func (r *runner) compareBranches(d *doubt, x, y *branch, q *question) {
	r.budget.Spend(1 + len(x.facts))
	known, ok := x.facts.and(y.facts)
	if !ok {
		return
	}
	common, paths, ok := regular.Compare(x.path[0], y.path[0], &r.budget)
	if !ok {
		return
	}
	ours, ourCaptures := r.describe(x, known)
	theirs, theirCaptures := r.describe(y, known)
	m, n := slices.Concat(x.path[1:], ourCaptures), slices.Concat(y.path[1:], theirCaptures)
	for i := range min(len(m), len(n)) {
		_, more, _ := regular.Compare(m[i], n[i], &r.budget)
		paths = append(paths, more...)
	}
	areUnlike := paths != nil || ours != theirs || len(x.path) != len(y.path) || len(m) != len(n)
	if !areUnlike {
		paths = append(r.pathsCutOnlyBy(x, y), r.pathsCutOnlyBy(y, x)...)
	}
	switch {
	case areUnlike:
		d.reason = "the rewrites are written too differently"
	case paths != nil:
		d.reason = "the rewrites are equal, but may differ in which paths they refuse because a match begins or ends inside an escape"
	case !r.refusedAlike(x, y):
		d.reason = `the rewrites are equal, but may differ in which paths with a hidden dot-segment such as "..;" they refuse`
		paths = r.pathsWithHiddenDots(x, y)
	case q.reverse && !reversedAlike(x, y, q):
		d.reason = cmp.Or(d.reason, "the rewrites are equal, but are reversed in different ways")
	default:
		return
	}
	s := suspect{facts: known}
	if ours != theirs {
		s.steps = slices.Concat(slices.Concat(q.sides[0].chain, q.sides[1].chain)...)
	}
	if q.paths != nil {
		s.paths = append(r.allowedPaths(x, y), common)
		for _, path := range paths {
			s.paths = append(s.paths, spell(path))
		}
		s.paths = append(s.paths, common+"y", common+"y/z") // the shortest path tends to capture nothing
	}
	d.suspects = append(d.suspects, s)
}

// reversedAlike reports whether two branches that make the same URLs also map the URLs in responses
// back alike.
func reversedAlike(x, y *branch, q *question) bool {
	if x.reverse != y.reverse {
		return false
	}
	cannotPass := x.reverse == inspect.ByPrefix && !x.mayBePassed && !y.mayBePassed
	if !cannotPass && !triedAlike(x, y, q) {
		return false
	}
	dropAlike := slices.Equal(x.innerSlashDrops(), y.innerSlashDrops())
	// A path that passes one step still gets the others undone, so it matters how the change is divided among them.
	if x.reverse != inspect.ByTemplate {
		// Undoing a step puts back what those before it have written, so they count even if they cannot be undone.
		isDividedAlike := slices.Equal(x.undoable, y.undoable) && slices.Equal(x.upToUndo, y.upToUndo) && dropAlike
		return cannotPass || x.isOneChange() && y.isOneChange() || isDividedAlike && x.lenient == y.lenient
	}
	return slices.Equal(x.applied, y.applied) && dropAlike && x.lenient == y.lenient
}

// triedAlike reports whether two branches try a path that has skipped a step with the same rules. Those are the hooks that
// have changed the request's path, so either these or the others, which are left out, have to be the same on both sides.
func triedAlike(x, y *branch, q *question) bool {
	ourActive, ourIdle := x.divide(q.sides[0].chain)
	theirActive, theirIdle := y.divide(q.sides[1].chain)
	return reflect.DeepEqual(ourIdle, theirIdle) || reflect.DeepEqual(ourActive, theirActive)
}

// divide returns the hooks of c that have changed the path of b, and those with rules for paths that have run and have not.
func (b *branch) divide(c chain) (active, idle chain) {
	for i := range len(b.hookStarts) - 1 {
		if b.hookStarts[i] < b.hookStarts[i+1] {
			active = append(active, c[i])
		} else if c[i : i+1].has(readsPath) {
			idle = append(idle, c[i])
		}
	}
	return active, idle
}

// isOneChange reports whether b has at most one step, or none that can be undone.
func (b *branch) isOneChange() bool {
	return len(b.undoable) <= 1 || strings.Join(b.undoable, "") == ""
}

// allowedPaths returns example paths that are in both branches, and from which one of the branches
// builds a host that is on its allow list. Other paths tend to be refused by both sides, which
// hides a difference.
func (r *runner) allowedPaths(x, y *branch) (paths []string) {
	for _, both := range [][2]*branch{{x, y}, {y, x}} {
		for _, allowed := range both[0].allowed {
			if path, _, ok := regular.Compare(allowed, both[1].path[0], &r.budget); ok {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
