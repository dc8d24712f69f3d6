package analysis

import (
	"fmt"
	"reflect"
	"slices"
	"sort"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file finds out where two versions of a list of Last rules can choose different rules.

// A listRule is a rule of either version, or of both.
type listRule struct {
	step *inspect.Step
	footprint
	places [2]int // its index in each version, or missing
	// caughtBy is the place in each version after which none of its URLs is left: the first of any
	// rule with the same pattern, or missing.
	caughtBy *[2]int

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

// contends reports whether r can win over other in one version, and other over r in the other version.
// A rule whose target has changed thus contends only with its new form, and not with all later rules.
func (r *listRule) contends(other *listRule) bool {
	return r != other && (r.beats(other, 0) && other.beats(r, 1) || other.beats(r, 0) && r.beats(other, 1))
}

// beats reports whether a URL of both rules can get as far as r in one side's version.
func (r *listRule) beats(other *listRule, side int) bool {
	return r.places[side] != missing && r.places[side] <= other.caughtBy[side]
}

// newListRules returns the rules of two versions, each once: those of the first version in its
// order, and then the new ones. A repeated rule keeps its first place, because the repetition is
// never reached.
func newListRules(list versions) (rules []*listRule) {
	byText := make(map[string]*listRule, len(list[0]))
	byPattern := make(map[string]*[2]int, len(list[0]))
	for side, steps := range list {
		for i := range steps {
			text := fmt.Sprint(steps[i])
			r := byText[text]
			if r == nil || !reflect.DeepEqual(r.step, &steps[i]) {
				r = &listRule{step: &steps[i], places: [2]int{missing, missing}}
				r.footprint = footprint{len(rules), caselessOutlinesOf(r.step), literalsOf(r.step)}
				r.caughtBy = placesOfPattern(r.step, byPattern)
				byText[text], rules = r, append(rules, r)
			}
			r.places[side] = min(r.places[side], i)
			r.caughtBy[side] = min(r.caughtBy[side], i)
		}
	}
	return rules
}

// placesOfPattern returns the listRule.caughtBy for s, which is shared through known by the rules that
// ask for nothing but the same expression.
func placesOfPattern(s *inspect.Step, known map[string]*[2]int) *[2]int {
	fresh := &[2]int{missing, missing}
	if len(s.Paths) != 1 || s.URL.Host != nil || s.URL.Pairs != nil {
		return fresh
	}
	expr := s.Paths[0].Expr
	if known[expr] == nil {
		known[expr] = fresh
	}
	return known[expr]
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

// neighbors returns r with its rivals, the first rule with its pattern, and the most general of the
// other rules that overlap it.
func (r *listRule) neighbors(rules []*listRule) []*listRule {
	near := append([]*listRule{r}, r.rivals...)
	var others []*listRule
	for _, other := range rules {
		catchesAll := other.caughtBy == r.caughtBy && (other.beats(r, 0) || other.beats(r, 1))
		switch {
		case !r.overlaps(&other.footprint) || slices.Contains(near, other):
		case catchesAll:
			near = append(near, other)
		default:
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
