package dialect

// This file tells what entries cost.

import (
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

const (
	problemCost = 256
	backendCost = 256
	fieldCost   = 64 // of a header or a condition, without its text
)

// A Meter tells what it costs to compile and keep entries, in their order.
type Meter struct{ last []rewrite.Rule }

// Cost returns the cost of the next entry.
func (m *Meter) Cost(e *ingress.Entry) budget.Cost {
	cost := budget.Route + m.rules(e.Rules) + headerCost(e.RequestHeaders) + headerCost(e.ResponseHeaders)
	for i := range e.Backends {
		b := &e.Backends[i]
		cost += m.rules(b.Rules) + headerCost(b.RequestHeaders) + headerCost(b.ResponseHeaders)
		if i > 0 {
			cost += backendCost
		}
	}
	for _, t := range slices.Concat(e.RequestTemplates, e.ResponseTemplates) {
		cost += costOfField(t.Name, t.Value)
	}
	for _, c := range slices.Concat(e.When.Headers, e.When.Cookies, e.When.Query) {
		cost += costOfField(c.Name, c.Value)
		if c.Test == route.Matches || c.Test == route.NotMatches {
			cost += budget.Route
		}
	}
	return cost
}

// costOfAll returns the cost of the next entries.
func (m *Meter) costOfAll(entries []ingress.Entry) (cost budget.Cost) {
	for i := range entries {
		cost += m.Cost(&entries[i])
	}
	return cost
}

// rules charges nothing for a repetition, because ingress.Build then shares the program.
func (m *Meter) rules(rules []rewrite.Rule) budget.Cost {
	if len(rules) == 0 || slices.EqualFunc(rules, m.last, func(a, b rewrite.Rule) bool { return a.Action.Equal(b.Action) }) {
		return 0
	}
	m.last = rules
	cost := budget.Routes(len(rules))
	for _, r := range rules {
		for _, arg := range r.Action.Args() {
			cost += budget.Cost(len(arg))
		}
	}
	return cost
}

func headerCost(ops []ingress.HeaderOp) (cost budget.Cost) {
	for _, h := range ops {
		cost += costOfField(h.Name, h.Value)
	}
	return cost
}

func costOfField(name, value string) budget.Cost {
	return fieldCost + budget.Cost(len(name)+len(value))
}

// copyCost returns the cost of one more copy of entries. That can be less than the cost of the
// original, because a [Meter] does not charge again for the rules that it has seen last.
func copyCost(entries []ingress.Entry) budget.Cost {
	var m Meter
	m.costOfAll(entries)
	return m.costOfAll(entries)
}
