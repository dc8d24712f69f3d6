package dialect

// This file bounds what one object expands to. Aliases, snippets and middlewares are repeated for
// each path, so without a bound the routes would grow with the square of the object's size.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// An Allowance covers MaxRoutes routes, and routesPerPath more for each path that draws on it.
const (
	MaxRoutes     = 10_000
	routesPerPath = 4
)

// Costs are roughly in bytes. A rule or an expression to compile costs as much as a route.
const (
	RouteCost   = 2048
	problemCost = 256
	backendCost = 256
	fieldCost   = 64 // of a header or a condition, without its text
)

// A Meter tells what it costs to compile and keep entries, in their order.
type Meter struct{ last []rewrite.Rule }

// Cost returns the cost of the next entry.
func (m *Meter) Cost(e *ingress.Entry) int {
	cost := RouteCost + m.rules(e.Rules) + headerCost(e.RequestHeaders) + headerCost(e.ResponseHeaders)
	for i := range e.Backends {
		b := &e.Backends[i]
		cost += min(i, 1)*backendCost + m.rules(b.Rules) + headerCost(b.RequestHeaders) + headerCost(b.ResponseHeaders)
	}
	for _, t := range slices.Concat(e.RequestTemplates, e.ResponseTemplates) {
		cost += fieldCost + len(t.Name) + len(t.Value)
	}
	for _, c := range slices.Concat(e.When.Headers, e.When.Cookies, e.When.Query) {
		if cost += fieldCost + len(c.Name) + len(c.Value); c.Test == route.Matches || c.Test == route.NotMatches {
			cost += RouteCost
		}
	}
	return cost
}

// rules charges nothing for a repetition, because ingress.Build then shares the program.
func (m *Meter) rules(rules []rewrite.Rule) (cost int) {
	if len(rules) == 0 || slices.EqualFunc(rules, m.last, func(a, b rewrite.Rule) bool { return a.Action.Equal(b.Action) }) {
		return 0
	}
	m.last = rules
	for _, r := range rules {
		for _, arg := range r.Action.Args() {
			cost += len(arg)
		}
	}
	return cost + len(rules)*RouteCost
}

func headerCost(ops []ingress.HeaderOp) (cost int) {
	for _, h := range ops {
		cost += fieldCost + len(h.Name) + len(h.Value)
	}
	return cost
}

// An Allowance is what may be spent on one kind of repetition. The zero Allowance is full.
type Allowance struct{ spent int }

// Pay takes the cost of one path if there is enough left, and reports whether there was.
func (a *Allowance) Pay(cost int) bool {
	if !a.covers(1, cost) {
		return false
	}
	a.spent += cost - routesPerPath*RouteCost
	return true
}

func (a *Allowance) covers(paths, each int) bool {
	return int64(a.spent)+int64(paths)*int64(each-routesPerPath*RouteCost) <= MaxRoutes*RouteCost
}

// A Reading counts, by namespace, the bytes of the objects that are decoded again for each reference.
type Reading map[string]int64

// Add counts one reference, and reports whether the namespace is still within an allowance.
func (r Reading) Add(namespace string, size int) bool {
	r[namespace] += int64(size - routesPerPath*RouteCost)
	return r[namespace] <= MaxRoutes*RouteCost
}

// TooMuchReading is the message for a reference that [Reading.Add] refuses.
const TooMuchReading = "the routes of this namespace refer to large objects too often, so %.64s is not read: make them smaller, or refer to them less often"

// A Budget bounds the entries of one Ingress. [Reader.Open] makes it.
type Budget struct {
	object            Report
	routes, aliases   Allowance
	meter             Meter
	entries, problems int // how many the translation had at the last call of Admit
	started, exceeded bool
	copies            map[*Allowance][]int // the indexes of the entries that each has paid for
	refused           map[*Allowance]bool
}

// Admit is called before each path is written, with no other object's paths in between. It
// charges what the previous path has made, and passes that to [Budget.Spend].
func (b *Budget) Admit(path *Report) bool {
	out, cost := b.object.Out, 0
	if b.started {
		cost = problemCost * (len(out.Problems) - b.problems)
		for i := b.entries; i < len(out.Entries); i++ {
			if e := &out.Entries[i]; e.Pattern.Host == out.Entries[b.entries].Pattern.Host { // Repeat has charged the others
				cost += b.meter.Cost(e)
			}
		}
	}
	b.started, b.entries, b.problems = true, len(out.Entries), len(out.Problems)
	return b.Spend(path, cost)
}

// Spend charges a cost. If the budget is exceeded, it closes path and returns false.
func (b *Budget) Spend(path *Report, cost int) bool {
	if b.exceeded || !b.routes.Pay(cost) {
		b.Refuse(path)
	}
	return !b.exceeded
}

// Refuse closes path and all that are admitted later, with one error for the object.
func (b *Budget) Refuse(path *Report) {
	if !b.exceeded {
		b.object.Error(ingress.CodeExpansion, rewrite.Origin{}, "its paths, each with the settings that apply to it, cost more than %d routes, so the excess answers %d: "+
			"split the Ingress, or repeat less for each path", MaxRoutes, b.object.Status()).Status = b.object.Status()
	}
	if b.exceeded = true; !path.Omitted() {
		path.Close(ingress.CodeExpansion)
	}
}

// Repeat calls add for each alias under which the entries of one path are to be repeated, unless
// that costs too much. It refuses at once if so many paths could not have one route for each alias.
//
// lender is nil for the object's own aliases. It pays for those that another object gives the
// host, so that neither can use up what the other needs.
func (b *Budget) Repeat(entries []ingress.Entry, aliases []string, paths int, lender *Allowance, add func(alias string)) {
	if len(aliases) == 0 {
		return
	}
	if b.copies == nil {
		b.copies, b.refused = make(map[*Allowance][]int), make(map[*Allowance]bool)
	}
	out, payer := b.object.Out, cmp.Or(lender, &b.aliases)
	fits := b.copies[payer] != nil || payer.covers(paths, len(aliases)*RouteCost)
	if !b.refused[payer] && !(fits && payer.Pay(len(aliases)*copyCost(entries))) {
		b.refuseAliases(payer)
	}
	if !b.refused[payer] {
		first := len(out.Entries)
		for _, alias := range aliases {
			add(alias)
		}
		for i := first; i < len(out.Entries); i++ {
			b.copies[payer] = append(b.copies[payer], i)
		}
		return
	}
	// An object's own alias can be any host, where a broader route must not get a protected path.
	for _, e := range entries {
		if lender == nil && e.Protection() >= ingress.ClosedForCause {
			e.Pattern.Host = ""
			e.Close(ingress.CodeDropped)
			out.Outside = append(out.Outside, e)
		}
	}
}

// refuseAliases closes the copies so far, which would get the requests of the paths that have none.
func (b *Budget) refuseAliases(payer *Allowance) {
	b.refused[payer] = true
	b.object.Error(ingress.CodeExpansion, rewrite.Origin{}, "repeating its paths for each alias of their host costs more than %d routes, so they are not served under the aliases: "+
		"use fewer aliases or a wildcard host, or split the Ingress", MaxRoutes)
	for _, i := range b.copies[payer] {
		switch e := &b.object.Out.Entries[i]; {
		case e.Protection() >= ingress.ClosedForCause:
			e.Close(ingress.CodeExpansion)
		case len(e.Backends) > 0:
			e.Close(ingress.CodeBypass) // which closes nothing under other hosts
		}
	}
}

// copyCost returns the cost of entries that follow a copy of themselves.
func copyCost(entries []ingress.Entry) (cost int) {
	var m Meter
	for i := range entries {
		m.Cost(&entries[i])
	}
	for i := range entries {
		cost += m.Cost(&entries[i])
	}
	return cost
}
