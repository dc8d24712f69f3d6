package analysis

import (
	"fmt"
	"reflect"
	"slices"
	"sort"

	"github.com/readdress/readdress/internal/automata/regular"
	"github.com/readdress/readdress/internal/inspect"
)

// This file finds out where two versions of a list of Last rules can choose different rules.

// A listRule is a rule of either version, or of both.
type listRule struct {
	step *inspect.Step
	footprint
	places [2]int // its index in each version, or missing

	// rivals are rules that may be the first match for a URL in one version, while this rule is the
	// first match in the other. If the rules for /a and /a/b change places, they are rivals. Only
	// one rule of such a pair has to list the other.
	rivals  []*listRule
	crowded bool // a rival could not be recorded, because both rules have maxRivals already
}

const (
	missing   = 1<<31 - 1 // the place of a rule that a version lacks, which is after all others
	maxRivals = 32
)

func (r *listRule) isInBoth() bool { return r.places[0] != missing && r.places[1] != missing }

// contends reports whether r comes before other in one version, and other before r in the other
// version. A rule that a version lacks counts as coming last there.
func (r *listRule) contends(other *listRule) bool {
	a, b := r.places, other.places
	return a[0] < b[0] && b[1] < a[1] || b[0] < a[0] && a[1] < b[1]
}

// newListRules returns the rules of two versions, each once: those of the first version in its
// order, and then the new ones. A repeated rule keeps its first place, because the repetition is
// never reached.
func newListRules(list versions) (rules []*listRule) {
	byText := make(map[string]*listRule, len(list[0]))
	for side, steps := range list {
		for i := range steps {
			text := fmt.Sprint(steps[i])
			r := byText[text]
			if r == nil || !reflect.DeepEqual(r.step, &steps[i]) {
				r = &listRule{step: &steps[i], places: [2]int{missing, missing}}
				r.footprint = footprint{len(rules), caselessOutlinesOf(r.step), literalsOf(r.step)}
				byText[text], rules = r, append(rules, r)
			}
			r.places[side] = min(r.places[side], i)
		}
	}
	return rules
}

// findRivals sets the rivals of all rules, which must be in the order of newListRules. Two rules
// that have both kept their order cannot be rivals, so a rule that has kept it is looked up only
// among those that have moved, come or gone.
func findRivals(rules []*listRule, budget *regular.Budget) {
	stayed := inOrder(rules)
	var all, moved []*footprint
	for _, r := range rules {
		all = append(all, &r.footprint)
		if !stayed[r] {
			moved = append(moved, &r.footprint)
		}
	}
	if moved == nil {
		return
	}
	indexOfAll, indexOfMoved := newFootprintIndex(all), newFootprintIndex(moved)
	for _, r := range rules {
		index := indexOfAll
		if stayed[r] {
			index = indexOfMoved
		}
		index.search(&r.footprint, budget, func(other *footprint) { r.addIfRival(rules[other.id]) })
	}
}

func (r *listRule) addIfRival(other *listRule) {
	if r.crowded || !r.contends(other) {
		return
	}
	known := slices.Contains(r.rivals, other) || slices.Contains(other.rivals, r)
	if known || !r.overlaps(&other.footprint) {
		return
	}
	switch {
	case len(r.rivals) < maxRivals:
		r.rivals = append(r.rivals, other)
	case len(other.rivals) < maxRivals:
		other.rivals = append(other.rivals, r)
	default:
		r.crowded = true
	}
}

// inOrder returns a largest set of rules that have the same order in both versions. It is a longest
// increasing subsequence of their places in the second version.
func inOrder(rules []*listRule) map[*listRule]bool {
	type sequence struct {
		last   *listRule
		before *sequence
	}
	best := []*sequence{nil} // of each length, the one that ends earliest in the second version
	for _, r := range rules {
		if !r.isInBoth() {
			continue
		}
		length := 1 + sort.Search(len(best)-1, func(i int) bool { return best[i+1].last.places[1] > r.places[1] })
		if length == len(best) {
			best = append(best, nil)
		}
		best[length] = &sequence{r, best[length-1]}
	}
	set := make(map[*listRule]bool, len(best))
	for s := best[len(best)-1]; s != nil; s = s.before {
		set[s.last] = true
	}
	return set
}

// neighbors returns r with its rivals, and with the most general of the other rules that overlap it.
func (r *listRule) neighbors(rules []*listRule) []*listRule {
	near := append([]*listRule{r}, r.rivals...)
	var others []*listRule
	for _, other := range rules {
		if r.overlaps(&other.footprint) && !slices.Contains(near, other) {
			others = append(others, other)
		}
	}
	return append(near, mostGeneral(others)...)
}

// mostGeneral returns the maxRivals rules with the least literal text. It reorders its argument.
func mostGeneral(rules []*listRule) []*listRule {
	specificity := func(r *listRule) int { return len(r.outlines[0]) + len(r.literals) }
	slices.SortStableFunc(rules, func(a, b *listRule) int { return specificity(a) - specificity(b) })
	return rules[:min(len(rules), maxRivals)]
}

// stepsOf returns the steps of the given rules in the order of one side's version, without the
// rules that this version lacks.
func stepsOf(rules []*listRule, side int) (steps []inspect.Step) {
	for _, r := range slices.SortedFunc(slices.Values(rules), func(a, b *listRule) int { return a.places[side] - b.places[side] }) {
		if r.places[side] != missing {
			steps = append(steps, *r.step)
		}
	}
	return steps
}
