package analysis

import (
	"slices"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file decides whether two branches (sets of URLs with what a chain of rules makes of them; see
// branches.go) that make the same paths also refuse the same ones for a hidden dot-segment, such as "..;".
//
// Program.Apply counts such segments, and refuses a path that has more at the end of
// a hook than at its beginning. So it matters where the hooks end. Take one rule from ^/@(.+) to /u/$1 and
// another from ^/u/(.*) to /v$1. In one hook, they turn /@..;x into /v..;x. In two hooks, the request is
// refused, because the first hook ends with /u/..;x.
//
// Equal paths have equal counts, so refusedAlike compares the paths between the hooks too: /u/..;x on one
// side, and none on the other. If those differ, there is no proof.
//
// A path between hooks matters only if a later step may change the count, since the final paths are compared
// anyway. So /u/..;x waits in branch.pending, and moves to branch.between when the second rule matches.
// What a step can do to the count is, in rising order: KeepsDots, MovesDots (lower it), AddsDots (raise it).

// recordEndOfHook notes how many steps have been applied. The path becomes pending if a step may have changed
// its count. A path that is pending already stays, because it still has the current count: any step that may
// change the count clears b.pending.
func (b *branch) recordEndOfHook() {
	if len(b.applied) > 0 && !slices.Contains(b.hookEnds, len(b.applied)) {
		b.hookEnds = append(slices.Clip(b.hookEnds), len(b.applied))
	}
	if b.dots > inspect.KeepsDots && b.pending == nil { // some step so far may have changed the count
		b.pending = b.path
	}
}

// beforeCountChange is called before a step that may change the count, and moves the pending path to b.between.
func (b *branch) beforeCountChange() { b.between, b.pending = slices.Concat(b.between, b.pending), nil }

// refusedAlike reports whether x and y certainly refuse the same paths. The caller has found that they make
// the same URLs and, if they stopped early (stoppedAt is set), did so at the same steps.
func (r *runner) refusedAlike(x, y *branch) bool {
	effect, isFinished := max(x.dots, y.dots), x.stoppedAt == ""
	switch {
	case effect < inspect.AddsDots && isFinished:
		return true // no step can form such a segment from the request, so neither refuses anything
	case x.writesDots || y.writesDots: // a segment in a rule's own text is allowed, but only in that rule's hook
		return slices.Equal(x.applied, y.applied) && slices.Equal(x.hookEnds, y.hookEnds)
	}
	return slices.EqualFunc(x.between, y.between, func(m, n regular.Machine) bool {
		_, differences, _ := regular.Compare(m, n, &r.budget) // inputs for which the outputs may differ
		return differences == nil
	})
}

// pathsWithHiddenDots returns example paths that may show a difference. Each is in both branches and has
// no such segment, but gains one in x or y, at the end or between two hooks.
func (r *runner) pathsWithHiddenDots(x, y *branch) (paths []string) {
	withoutAny, withSome := r.texts(domain{without: hiddenDots}), r.texts(domain{with: hiddenDots})
	for _, both := range [][2]*branch{{x, y}, {y, x}} {
		for _, m := range slices.Concat(both[0].between, both[0].path) {
			creating := withoutAny.Then(m, &r.budget).Then(withSome, &r.budget)
			if path, _, ok := regular.Compare(creating, both[1].path[0], &r.budget); ok { // a path that both accept
				paths = append(paths, path)
			}
		}
	}
	return paths
}
