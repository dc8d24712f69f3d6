package analysis

import (
	"slices"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/internal/inspect"
)

// This file decides whether two branches that make the same paths also refuse the same ones for a
// segment such as "..;".
//
// Apply refuses a path that has more of them at the end of a hook than at its beginning. Unlike "..",
// a client may send such segments, so their mere presence decides nothing. The counts are equal
// wherever the paths are, so it is mostly enough to compare the paths between the hooks too.

// recordEndOfHook notes which steps the hook has applied. It also keeps the current path of b, unless
// the number of such segments in it equals that in the client's path, or in one that is kept already.
func (b *branch) recordEndOfHook() {
	if len(b.applied) > 0 && !slices.Contains(b.hookEnds, len(b.applied)) {
		b.hookEnds = append(slices.Clip(b.hookEnds), len(b.applied))
	}
	if b.dots > inspect.KeepsDots && b.kept == nil {
		b.kept = b.path
	}
	var exact regular.Machine
	if b.outline == "" {
		exact = b.path[0]
	}
	b.afterHooks = append(slices.Clip(b.afterHooks), exact)
}

// mayChangeCount notes that a step may now change the number of such segments. Only then does the kept
// path say more than the final one.
func (b *branch) mayChangeCount() { b.between, b.kept = slices.Concat(b.between, b.kept), nil }

// refusedAlike reports whether that is certain for two branches with equal paths and effects.
func (r *runner) refusedAlike(x, y *branch) bool {
	effect, isFinished := max(x.dots, y.dots), x.rest == ""
	switch {
	case effect < inspect.AddsDots && isFinished:
		return true // neither refuses anything
	case x.spells || y.spells: // what a rule spells out excuses a segment, but only in its own hook
		return slices.Equal(x.applied, y.applied) && slices.Equal(x.hookEnds, y.hookEnds)
	}
	return slices.EqualFunc(x.between, y.between, func(m, n regular.Machine) bool {
		_, differences, _ := regular.Compare(m, n, &r.budget)
		return differences == nil
	})
}

// pathsWithParameterDots returns paths of both branches from which one of them makes a path with
// such a segment, at the end or between two hooks.
func (r *runner) pathsWithParameterDots(x, y *branch) (paths []string) {
	withoutAny, withSome := r.texts(domain{without: parameterDots}), r.texts(domain{with: parameterDots})
	for _, both := range [][2]*branch{{x, y}, {y, x}} {
		for _, m := range slices.Concat(both[0].between, both[0].path) {
			creating := withoutAny.Then(m, &r.budget).Then(withSome, &r.budget)
			if path, _, ok := regular.Compare(creating, both[1].path[0], &r.budget); ok {
				paths = append(paths, path)
			}
		}
	}
	return paths
}
