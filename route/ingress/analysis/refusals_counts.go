package analysis

// This file compares the numbers of segments such as "..;", where refusals.go finds that the paths
// between the hooks differ. Most hooks never add one, and then it does not matter where they end.

import (
	"slices"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/internal/inspect"
)

// anyDot matches a dot, which the text of a rule may have escaped.
const anyDot = `(?:\.|%2[eE])`

// tallies each write a slash for every segment of one kind, and nothing else.
var tallies = []inspect.Substitution{
	{Expr: `(?s)(/)` + anyDot + `;|.`, Template: []inspect.Part{{Group: 1}}, All: true},
	{Expr: `(?s)(/)` + anyDot + anyDot + `;|.`, Template: []inspect.Part{{Group: 1}}, All: true},
}

// countedAlike reports whether the hooks that may refuse a path see the same numbers in both branches.
func (r *runner) countedAlike(x, y *branch) bool {
	ours, isKnown := r.checkedPaths(x)
	theirs, isKnownToo := r.checkedPaths(y)
	mayExcuse := ours != nil && (x.writesDots || y.writesDots)
	return isKnown && isKnownToo && !mayExcuse && slices.EqualFunc(ours, theirs, r.haveEqualCounts)
}

// checkedPaths returns the paths before and after each hook of b that may add such a segment. If b has
// stopped in a hook, the path before that one comes last. ok is false if a path cannot be counted.
func (r *runner) checkedPaths(b *branch) (paths []regular.Machine, ok bool) {
	withSome, before := r.texts(domain{with: `/` + anyDot + `{1,2};`}), regular.All()
	for _, after := range b.afterHooks {
		if after == nil {
			return nil, false
		}
		if len(after.Then(withSome, &r.budget)) > 0 && !r.haveEqualCounts(before, after) {
			paths = append(paths, before, after)
		}
		before = after
	}
	if b.stoppedAt != "" {
		paths = append(paths, before)
	}
	return paths, true
}

// haveEqualCounts reports whether two Machines write as many such segments for each path that both accept.
func (r *runner) haveEqualCounts(m, n regular.Machine) bool {
	for _, tally := range tallies {
		ours, theirs := r.substitute(m, tally), r.substitute(n, tally)
		if len(ours) != 1 || len(theirs) != 1 { // the budget is used up
			return false
		}
		_, differences, _ := regular.Compare(ours[0], theirs[0], &r.budget)
		if differences != nil {
			return false
		}
	}
	return true
}
