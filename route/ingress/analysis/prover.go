package analysis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/route/ingress/internal/regular"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file holds what all analyses share: the budget, the gaps and the sets of texts.

// A prover is the state of one analysis. It does its work in tasks, such as exploring one host.
// Each task has its own budget of steps, so that one host that is too complex does not leave the
// others undecided.
type prover struct {
	opts    Options
	budget  regular.Budget // of the current task
	reserve int            // steps left for the tasks that need more than their allowance

	gaps        []Gap
	assumptions []string

	memo  map[any]any // the cache of remember
	spent int         // steps since memo was cleared
}

func newProver(opts *Options) *prover {
	p := &prover{opts: *cmp.Or(opts, &Options{}), assumptions: []string{assumeOrdinary}, memo: make(map[any]any)}
	if p.opts.MaxSteps <= 0 {
		p.opts.MaxSteps = 2_000_000
	}
	p.opts.MaxSteps = min(p.opts.MaxSteps, maxBudget/5)
	p.reserve = 5 * p.opts.MaxSteps
	return p
}

const (
	maxBudget     = 1 << 30 // fits an int
	maxRemembered = 500_000 // steps after which the cache is cleared before the next task
	maxMemos      = 5_000
	tooComplex    = "the expressions and conditions overlap in too many ways"
)

// within runs a task that concerns the given number of routes, and reports whether it finished
// within its budget. The budget is the allowance for those routes, plus up to MaxSteps from the
// reserve that all tasks share.
func (p *prover) within(routes int, task func()) bool {
	if p.spent > maxRemembered {
		p.memo, p.spent = make(map[any]any), 0
	}
	own := p.allowance(routes)
	all := own + min(p.reserve, p.opts.MaxSteps)
	p.budget = regular.Budget(all)
	task()
	spent := all - max(int(p.budget), 0)
	p.spent, p.reserve = p.spent+spent, p.reserve-max(spent-own, 0)
	return !p.budget.Exhausted()
}

// allowance returns the steps that a task gets for n routes or rules without using the reserve.
func (p *prover) allowance(n int) int {
	return int(min(int64(n)*int64(p.opts.MaxSteps/100), maxBudget))
}

// onOwnBudget runs a part of a task on a separate budget of steps, and reports whether that was enough.
// The budget of the task itself is not charged.
func (p *prover) onOwnBudget(steps int, part func()) bool {
	outer := p.budget
	p.budget = regular.Budget(steps)
	part()
	enough := !p.budget.Exhausted()
	p.budget = outer
	return enough
}

// remember returns the cached result for key, or else calls compute. A result is not cached if the
// budget has run out, because it may be incomplete. All callers share one map, so each must use its
// own type of key.
func (p *prover) remember[V any](key any, compute func() V) V {
	v, ok := p.memo[key].(V)
	if !ok {
		if len(p.memo) >= maxMemos { // one task can go through a long list
			clear(p.memo)
		}
		v = compute()
		if !p.budget.Exhausted() {
			p.memo[key] = v
		}
	}
	return v
}

// assume adds a clause to Report.Assumptions, unless it is there already.
func (p *prover) assume(clause string) {
	if !slices.Contains(p.assumptions, clause) {
		p.assumptions = append(p.assumptions, clause)
	}
}

// giveUp records a Gap for routes whose requests could not all be explored.
func (p *prover) giveUp(host, reason string, routes []*site.Route) {
	p.gaps = append(p.gaps, Gap{Host: host, Reason: reason, Routes: routes, Unexplored: true})
}

func (p *prover) newReport[T any](found []T) Report[T] {
	r := Report[T]{Found: found, Gaps: p.gaps, Assumptions: p.assumptions}
	if found != nil {
		r.Verdict = Refuted
	} else if p.gaps == nil {
		r.Verdict = Proved
	}
	return r
}

// compile returns the compiled expression. If the expression is too large for package regexp, it
// exhausts the budget, so that the current task ends without a proof.
func (p *prover) compile(expr string) *regular.Regexp {
	type key string
	return p.remember(key(expr), func() *regular.Regexp {
		re, err := regular.Compile(expr)
		if err != nil {
			p.budget = -1
			re, _ = regular.Compile("")
		}
		return re
	})
}

// A domain describes a set of texts by two regular expressions: the texts that match with, and do
// not match without. An empty expression imposes nothing, so the zero value is the set of all
// texts.
type domain struct{ with, without string }

// texts returns the Machine that accepts the texts of d.
func (p *prover) texts(d domain) regular.Machine {
	return p.remember(d, func() regular.Machine {
		set, _ := p.compile(d.with).Split(regular.All(), &p.budget)
		if d.without != "" {
			_, set = p.compile(d.without).Split(set, &p.budget)
		}
		return set
	})
}

// divide splits the texts of d into the sets that the same expressions match.
func (p *prover) divide(d domain, exprs []string) []*regular.Cell {
	type key struct {
		domain
		exprs string
	}
	return p.remember(key{d, fmt.Sprintf("%q", exprs)}, func() []*regular.Cell {
		compiled := make([]*regular.Regexp, len(exprs))
		for i, expr := range exprs {
			compiled[i] = p.compile(expr)
		}
		return regular.Divide(p.texts(d), compiled, &p.budget)
	})
}

// A pathSet is a set of paths. Its automaton is built only when texts is called, because one
// example is enough for routes without rewrites.
type pathSet struct {
	example string
	texts   func() regular.Machine
}

// allPaths returns the set of all paths in a domain.
func (p *prover) allPaths(d domain) *pathSet {
	type key domain
	return p.remember(key(d), func() *pathSet { return &pathSet{"/", func() regular.Machine { return p.texts(d) }} })
}

const (
	// normalPath matches paths as expressions see them: no unreserved character is escaped.
	normalPath = `^/(?:[-\w.~!$&'()*+,;=:@/\[\]]|%(?i:[0189a-f][0-9a-f]|2[0-9a-cf]|3[a-f]|[46]0|5[b-e]|7[b-df]))*$`
	dotSegment = `/\.\.?(?:/|$)`

	// A hidden dot-segment ends with a disputed separator, or else begins with one. See rewrite.DotSegments.
	escapedSlash = `%(?i:2f|5c)`
	disputedEnd  = `(?:;|%(?i:2f|5c|3b))`
	hiddenParent = `(?:/|` + escapedSlash + `)\.\.` + disputedEnd + `|` + escapedSlash + `\.\.(?:/|$)`
	hiddenDots   = `(?:/|` + escapedSlash + `)\.\.?` + disputedEnd + `|` + escapedSlash + `\.\.?(?:/|$)`
)

var cleanPaths = domain{normalPath, dotSegment}

// spell turns a text that [regular.Compare] suspects of showing a difference into a path. An
// unreserved character that is marked with [regular.Respelled] is written as an escape, such as %61
// for "a", unless it is itself a digit of an escape.
func spell(suspect string) string {
	var path []byte
	for _, r := range suspect {
		if c := byte(r); r >= regular.Respelled && escape.IsUnreserved(c) && !strings.Contains(string(path[max(len(path)-2, 0):]), "%") {
			path = escape.Append(path, c)
		} else {
			path = append(path, c)
		}
	}
	return string(path)
}
