package analysis

import (
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
)

// This file proves that two chains of rules, the two sides, rewrite alike although they have long lists of Last
// rules (whose match ends the hook, the rules that run together). It starts at compareWithLists. Running a list
// step by step is too slow, so the proof is divided into small questions, each about a few rules.
//
// Suppose that one side adds a rule for /a/b to a long list that has a rule for /a. First, both sides must
// reach the list with the same URL, and must do the same if no rule of it matches. After that, they can differ
// only where they choose different rules: on the URLs of a rule that one side lacks, or that has changed places
// with another. Its rivals are the rules that may get those URLs on the other side. So the rule for /a/b is
// compared together with just its rival for /a, on just the URLs that it matches.
//
// A question that fails returns a doubt, which has the reason and example URLs. The zero doubt is a proof.

const (
	// minLongList is how many consecutive Last rules make a long list.
	minLongList = 12
	// maxStepByStep is the most steps that a chain may have to be compared whole if the small questions fail.
	maxStepByStep = 300
)

// firstLongList returns the index of the first hook with a long list, or -1.
func firstLongList(c chain) int {
	return slices.IndexFunc(c, func(steps []inspect.Step) bool {
		from, to := longestRun(steps)
		return to-from >= minLongList
	})
}

// longestRun returns the bounds of the longest run of Last steps.
func longestRun(steps []inspect.Step) (from, to int) {
	start := 0
	for i := range steps {
		if !steps[i].Last {
			start = i + 1
		} else if i+1-start > to-from {
			from, to = start, i+1
		}
	}
	return from, to
}

// compareWithLists compares two chains of which at least one has a long list. If the small questions leave a
// doubt and the chains are short enough, it also compares them as a whole.
func (p *prover) compareWithLists(q question) (d doubt) {
	a, b := q.sides[0].chain, q.sides[1].chain
	finished := p.onOwnBudget(p.allowance(a.size()+b.size())+p.opts.MaxSteps, func() { d = p.compareHooks(q) })
	if !finished {
		d.reason = tooComplex
	}
	if d.reason == "" || max(a.size(), b.size()) > maxStepByStep {
		return d
	}
	var whole doubt
	finished = p.onOwnBudget(p.allowance(a.size())+p.opts.MaxSteps, func() { whole = p.compareStepByStep(q) })
	if finished {
		return whole
	}
	d.add(whole)
	return d
}

// compareHooks compares the hooks up to the first with a long list, and then the later ones.
func (p *prover) compareHooks(q question) doubt {
	hooks := [2]int{firstLongList(q.sides[0].chain), firstLongList(q.sides[1].chain)}
	var c listComparison
	var steps versions
	var later [2]chain
	for side, hook := range hooks {
		whole := q.sides[side].chain
		if hook < 0 { // only the other side has a long list
			hook = min(hooks[1-side], len(whole))
		}
		c.earlierHooks[side] = whole[:hook]
		if hook < len(whole) {
			steps[side], later[side] = whole[hook], whole[hook+1:]
		}
	}
	c.prover, c.question = p, q
	c.compare(align(steps[0], steps[1])) // the hook with the list, after the earlier ones

	// The later hooks are compared for all URLs, since the list may have made any of them.
	q = q.with(later[0], later[1])
	q.paths, q.host = p.allPaths(domain{with: normalPath}), ""
	for _, scheme := range []string{"http", "https"} {
		start := endpoint{scheme, asSent}
		q.sides[0].start, q.sides[1].start = start, start
		if scheme == "http" || q.has(usesScheme) {
			c.doubt.add(p.compareRewritings(q))
		}
	}
	return c.doubt
}

// versions holds corresponding steps of the two sides, such as the old and the new version of a list.
type versions [2][]inspect.Step

// A section is the steps of both sides that correspond to each other.
type section struct {
	steps  versions
	isList bool
}

// align divides the steps of two hooks into long lists and what stands between them.
func align(a, b []inspect.Step) []section {
	runsOfA, runsOfB := runs(a), runs(b)
	if len(runsOfA) == len(runsOfB) {
		sections := make([]section, len(runsOfA))
		for i := range sections {
			sections[i] = section{versions{runsOfA[i], runsOfB[i]}, max(len(runsOfA[i]), len(runsOfB[i])) >= minLongList}
		}
		return sections
	}
	// A rule without Last has come or gone, perhaps in the middle of a list, so the runs do not pair up. Cut
	// off the steps that both hooks begin and end with, or else cut at the longest runs, and align the parts.
	head, tail := 0, 0
	for head < min(len(a), len(b)) && reflect.DeepEqual(&a[head], &b[head]) {
		head++
	}
	for head+tail < min(len(a), len(b)) && reflect.DeepEqual(&a[len(a)-1-tail], &b[len(b)-1-tail]) {
		tail++
	}
	cutsOfA, cutsOfB := [2]int{head, len(a) - tail}, [2]int{head, len(b) - tail}
	if head+tail == 0 {
		cutsOfA[0], cutsOfA[1] = longestRun(a)
		cutsOfB[0], cutsOfB[1] = longestRun(b)
		if max(cutsOfA[1]-cutsOfA[0], cutsOfB[1]-cutsOfB[0]) < minLongList {
			return []section{{steps: versions{a, b}}}
		}
	}
	return slices.Concat(
		align(a[:cutsOfA[0]], b[:cutsOfB[0]]),
		align(a[cutsOfA[0]:cutsOfA[1]], b[cutsOfB[0]:cutsOfB[1]]),
		align(a[cutsOfA[1]:], b[cutsOfB[1]:]))
}

// runs splits steps at each step without Last. The result alternates between a run of Last steps,
// which may be empty, and a single step without Last. It begins and ends with a run.
func runs(steps []inspect.Step) (list [][]inspect.Step) {
	start := 0
	for i := range steps {
		if !steps[i].Last {
			list, start = append(list, steps[start:i], steps[i:i+1]), i+1
		}
	}
	return append(list, steps[start:])
}

// A listComparison compares one hook of each side, after the earlier hooks, which are short.
type listComparison struct {
	*prover
	question
	earlierHooks [2]chain
	doubt        doubt
	exhausted    bool // a question has taken too long, so no further ones are asked about rules
}

// compare asks all questions about the hook. Suppose that it has the steps A, list 0, B, list 1 and C. Each
// question compares the two sides on one of these shorter hooks. The marker opList stands for a list that is
// left out: it stops the URLs, which are then compared as they have arrived.
//
//	A, opList                       do both sides reach list 0 with the same URL?
//	A, B, opList                    and list 1, if no rule of list 0 matches?
//	A, B, C                         do they end alike if no list matches?
//	A, rules of list 0, B, opList   for each new, removed or moved rule, with its rivals; see compareList
//	A, B, rules of list 1, C        likewise for list 1
func (c *listComparison) compare(sections []section) {
	// between[i] has the steps that precede list i, and the last has those after all lists.
	var lists []versions
	between := make([]versions, 1)
	for _, s := range sections {
		if s.isList {
			lists, between = append(lists, s.steps), append(between, versions{})
		} else {
			between[len(lists)] = joined(between[len(lists)], s.steps)
		}
	}
	upToList := func(i int) versions { // between[i], and the marker for list i if there is one
		if i == len(lists) {
			return between[i]
		}
		return joined(between[i], onBothSides(inspect.Step{Op: opList, Args: []string{strconv.Itoa(i)}}))
	}
	var before versions // between[:i], joined
	for i := range between {
		d := c.ask(joined(before, upToList(i)))
		if d.reason != "" && i < len(lists) {
			d = c.followIntoList(d, joined(before, between[i]), lists[i], upToList(i+1))
		}
		c.doubt.add(d)
		if i > 0 { // the rules of list i-1, which stands between before and between[i]
			c.compareList(before, lists[i-1], upToList(i))
		}
		before = joined(before, between[i])
	}
}

// followIntoList tries again after the sides seemed to reach a list with different URLs (the doubt d). Suppose
// that one side drops Last from a rule before the list. The result of that rule now enters the list, which is
// harmless if no rule there matches it. So the question is repeated with the rules that may match such results.
func (c *listComparison) followIntoList(d doubt, before, list, after versions) doubt {
	var reachable versions
	isComplete := true
	for side := range list {
		var results footprint // simple patterns for the paths that the preceding steps can make
		for _, s := range slices.Concat(slices.Concat(c.earlierHooks[side]...), before[side]) {
			for _, sub := range s.Paths {
				results.outlines = append(results.outlines, strings.ToLower(outlineOfResult(sub)))
			}
		}
		c.budget.Spend(len(list[side]) * len(results.outlines))
		if c.budget.Exhausted() {
			return d
		}
		var rules []*listRule
		for i := range list[side] {
			s := &list[side][i]
			if f := (footprint{outlines: caselessOutlinesOf(s)}); results.overlaps(&f) {
				rules = append(rules, &listRule{step: s, footprint: f, places: [2]int{i, i}}) // i orders it for stepsOf
			}
		}
		// mostGeneral keeps at most maxRivals of the rules.
		reachable[side], isComplete = stepsOf(mostGeneral(rules), side), isComplete && len(rules) <= maxRivals
	}
	// The marker opReplaced lets only the URLs that a substitution has made go on, and stops the others.
	// A proof counts only if no rule that may match them was left out.
	retry := c.ask(joined(before, onBothSides(inspect.Step{Op: opReplaced}), reachable, after))
	if retry.reason == "" && isComplete {
		return retry
	}
	d.add(retry)
	return d
}

// compareList compares two versions of a list. before has the steps of the hook that precede the list,
// without other lists. after has the steps that follow, up to the next list.
func (c *listComparison) compareList(before, list, after versions) {
	rules := newListRules(list)
	findRivals(rules, &c.budget)
	for _, r := range rules {
		if r.isInBoth() && r.rivals == nil {
			continue
		}
		if c.doubt.isFull() {
			return
		}
		among := func(rules []*listRule) doubt {
			return c.ask(joined(before, focusOn(r.step), versions{stepsOf(rules, 0), stepsOf(rules, 1)}, after))
		}
		d := doubt{reason: tooComplex}
		if !r.crowded && !c.exhausted { // crowded means that it has too many rivals
			d = among(append([]*listRule{r}, r.rivals...))
		}
		if d.reason != "" && d.reason != tooComplex { // a rule that is no rival may take the doubtful URLs on both sides
			c.budget.Spend(len(rules))
			retry := among(r.neighbors(rules)) // so add the other rules that overlap r
			if retry.reason != tooComplex {
				d = retry
			}
		}
		if d.reason == tooComplex {
			d.suspects = append(d.suspects, suspect{steps: []inspect.Step{*r.step}})
		}
		c.doubt.add(d)
	}
}

// focusOn returns steps that let only the URLs pass which s matches.
func focusOn(s *inspect.Step) versions {
	if s.Paths == nil {
		return versions{}
	}
	return onBothSides(inspect.Step{Op: opFocus, Paths: s.Paths, URL: s.URL})
}

// ask compares the two sides step by step, with the earlier hooks in full and the given steps in
// place of the hook that has the list.
func (c *listComparison) ask(steps versions) (d doubt) {
	q := c.with(append(slices.Clip(c.earlierHooks[0]), steps[0]), append(slices.Clip(c.earlierHooks[1]), steps[1]))
	spent := c.opts.MaxSteps
	answered := c.onOwnBudget(c.opts.MaxSteps, func() {
		d = c.compareStepByStep(q)
		spent -= max(int(c.budget), 0) // in here, c.budget is what is left of the separate budget
	})
	withinBudget := c.budget.Spend(spent + len(steps[0]) + len(steps[1]))
	if !answered || !withinBudget {
		d.reason, c.exhausted = tooComplex, true
	}
	return d
}

func onBothSides(s inspect.Step) versions { return versions{{s}, {s}} }

func joined(parts ...versions) (all versions) {
	for _, part := range parts {
		all[0], all[1] = append(all[0], part[0]...), append(all[1], part[1]...)
	}
	return all
}
