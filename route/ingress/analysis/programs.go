package analysis

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/rewrite"
)

// This file compares two programs without routes.

// ComparePrograms decides whether a and b, with their hooks run in order, rewrite alike every URL
// that the default [rewrite.Input] accepts. It compares the final URL, its reverse mapping, and
// "the URL for routing", which is the URL after the BeforeLocation hook. Either program may be nil.
//
// It finds one Difference for each What. For long lists of Last rules that differ in their order,
// or in a few rules, the time is about proportional to their length.
func ComparePrograms(a, b *rewrite.Program, opts *Options) Report[Difference] {
	c := &programComparison{prover: newProver(opts), programs: [2]*rewrite.Program{a, b}}
	var routing, whole [2]chain
	for side, program := range c.programs {
		routing[side] = chain(nil).then(program, rewrite.BeforeLocation)
		whole[side] = routing[side].then(program, rewrite.AfterLocation, rewrite.Forward)
	}
	c.compareAll(routing, whole)
	change := ""
	if c.reason != "" && c.found == nil && max(firstLongList(whole[0]), firstLongList(whole[1])) >= 0 {
		m := mergePrograms(c.programs)
		c.compareChanges(m)
		change = m.firstChange()
	}
	if c.reason == tooComplex || c.reason != "" && c.found == nil {
		c.gaps = []Gap{{Reason: c.reason + change}}
	}
	return c.prover.newReport(c.found)
}

type programComparison struct {
	*prover
	programs [2]*rewrite.Program
	reason   string // why there is no proof
	found    []Difference
}

// compareAll compares the URLs for routing, and the final ones.
func (c *programComparison) compareAll(routing, whole [2]chain) {
	c.reason = ""
	finished := c.within(min(whole[0].size(), maxStepByStep), func() {
		c.compare(whole, !c.opts.URLsOnly)
		if len(whole[0])+len(whole[1]) > len(routing[0])+len(routing[1]) {
			c.compare(routing, false)
		}
	})
	if !finished {
		c.reason = tooComplex
	}
}

// compareChanges repeats the comparison with only the steps that are relevant to the changes. It
// does nothing if those cannot be determined.
func (c *programComparison) compareChanges(m merger) {
	found := m.markNeeded()
	if !found {
		return
	}
	var routing, whole [2]chain
	for side := range whole {
		hooks := m.needed(side)
		routing[side] = chain(nil).thenSteps(hooks[0])
		whole[side] = routing[side].thenSteps(hooks[1]).thenSteps(hooks[2])
	}
	c.compareAll(routing, whole)
}

// compare compares the same hooks of both programs.
func (c *programComparison) compare(chains [2]chain, reverse bool) {
	q := question{paths: c.allPaths(cleanPaths), reverse: reverse}.with(chains[0], chains[1])
	schemes := []string{"http"}
	if q.has(usesScheme) {
		schemes = append(schemes, "https")
	}
	for _, scheme := range schemes {
		start := endpoint{scheme, asSent}
		q.sides[0].start, q.sides[1].start = start, start
		doubt := c.compareRewritings(q)
		c.reason = cmp.Or(c.reason, doubt.reason)
		for _, r := range doubt.requests(Request{URL: rewrite.URL{Scheme: scheme, Host: "other.example", Path: "/"}}) {
			c.try(r)
		}
	}
}

// try runs a request through both programs, and records a Difference unless one with the same What
// has been found already.
func (c *programComparison) try(r Request) {
	reverse := !c.opts.URLsOnly
	x, y := observeProgram(c.programs[0], r.URL, reverse), observeProgram(c.programs[1], r.URL, reverse)
	d := Difference{Request: r, Status: [2]int{x.status, y.status}}
	d.What, d.Values = new(Options).difference(x, y)
	if d.What != "" && !slices.ContainsFunc(c.found, func(known Difference) bool { return known.What == d.What }) {
		c.found = append(c.found, d)
	}
}

func observeProgram(p *rewrite.Program, client rewrite.URL, reverse bool) outcome {
	if new(rewrite.Input).Clean(&client, nil) != nil {
		return outcome{status: 400}
	}
	var all rewrite.Result
	u, located := client, client
	for _, hook := range rewrite.Hooks() {
		result, err := p.Apply(hook, &u, nil)
		if err != nil {
			return outcome{status: 400}
		}
		all = all.Then(result)
		if hook == rewrite.BeforeLocation {
			located = u
		}
	}
	sent := describeSent(client, u, rewrite.NewInverse(client, u, all), reverse)
	return outcome{aspects: slices.Concat([]aspect{{"scheme", u.Scheme}}, sent, []aspect{{"the URL for routing", located.String()}})}
}
