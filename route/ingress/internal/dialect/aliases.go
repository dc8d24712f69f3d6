package dialect

// This file copies the paths of an Ingress to the aliases of their host. The copies are made only
// once the cost of all of them is known, so that none are made if they exceed the route budget.

import (
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// Aliases are the additional names of a host. All Ingresses that use them share one Aliases value.
type Aliases struct {
	Names  []string
	marked bool // Refuse has added an entry to Translation.Outside for each name
}

// Refuse is for entries that are not copied to the aliases, because that would exceed the budget.
// If such an entry is guarded or closed, Refuse keeps other routes from serving its path under the
// aliases. To keep the number of entries linear, only the first alias gets one for each such path.
// The other aliases get one for the first path, by which ingress.Translation.Protect finds the rest.
func (a *Aliases) Refuse(out *ingress.Translation, entries []ingress.Entry) {
	for _, e := range entries {
		if len(a.Names) == 0 || e.Protection() < ingress.ClosedForCause {
			continue
		}
		names := a.Names
		if a.marked {
			names = names[:1]
		}
		a.marked = true
		for _, name := range names {
			out.Outside = append(out.Outside, Refused(e, name))
		}
	}
}

// Refused returns the entry for Outside that stands for the protected e under a host which the
// budget does not cover. See [ingress.RoleOverBudget].
func Refused(e ingress.Entry, host string) ingress.Entry {
	backends := e.Backends
	e.Close(ingress.CodeDropped)
	e.Backends = e.Backends[:1] // Close keeps the others only if e is guarded
	for i := 1; i < len(backends); i++ {
		e.Backends = append(e.Backends, ingress.Backend{Service: backends[i].Service, Weight: 1, Invalid: true})
	}
	e.Pattern.Host = host
	e.Source.Part, e.Role = budget.Refused, ingress.RoleOverBudget
	return e
}

// A repeat holds the entries of one path until Finish copies them to the aliases.
type repeat struct {
	entries []ingress.Entry
	aliases *Aliases
	add     func(alias string)
	at      int // the index in the translation at which its copies belong
}

// Repeat arranges for the entries of one path to be copied to the aliases. If the copies fit the
// budget, Finish calls add for each alias, and add appends the copies for that alias. They end up
// directly after the entries that have been written so far, so the indexes of later entries change.
// Repeat retains entries.
func (b *Budget) Repeat(entries []ingress.Entry, aliases *Aliases, add func(alias string)) {
	if len(aliases.Names) > 0 && len(entries) > 0 {
		b.repeats = append(b.repeats, repeat{entries, aliases, add, len(b.object.Out.Entries)})
	}
}

// RefuseAliases keeps Finish from copying any path to an alias, with one error for the object.
func (b *Budget) RefuseAliases() {
	if !b.noAliases {
		b.object.Error(ingress.CodeExpansion, rewrite.Origin{}, "the copies of its paths for each alias of their host exceed %s, so they are not served under the aliases: "+
			"use fewer aliases or a wildcard host, or %v", b.payer.Budget(), RaiseBudget())
	}
	b.noAliases = true
}

// grantedRepeats returns the repeats of b if all of them fit the budget, and otherwise refuses all.
func (b *Budget) grantedRepeats() []repeat {
	if len(b.repeats) == 0 || !b.noAliases && b.payForRepeats() {
		return b.repeats
	}
	b.RefuseAliases()
	for _, r := range b.repeats {
		r.aliases.Refuse(b.object.Out, r.entries)
	}
	return nil
}

// insertCopies makes the copies of each repeat at its place among the entries of out.
func insertCopies(out *ingress.Translation, repeats []repeat) {
	if len(repeats) == 0 {
		return
	}
	slices.SortStableFunc(repeats, func(a, b repeat) int { return a.at - b.at })
	done := repeats[0].at
	rest := slices.Clone(out.Entries[done:])
	out.Entries = out.Entries[:done]
	for _, r := range repeats {
		out.Entries = append(out.Entries, rest[:r.at-done]...)
		rest, done = rest[r.at-done:], r.at
		for _, alias := range r.aliases.Names {
			r.add(alias)
		}
	}
	out.Entries = append(out.Entries, rest...)
}

func (b *Budget) payForRepeats() bool {
	var cost budget.Cost
	for _, r := range b.repeats {
		cost += budget.Cost(len(r.aliases.Names)) * copyCost(r.entries)
	}
	allowance := b.payer.Allowance(b.stage)
	return allowance.Pay(cost, budget.Cost(len(b.repeats))*budget.PerPath)
}
