package dialect

// This file repeats the paths of an Ingress for the aliases of their host. That waits until the cost
// of all of them is known, so that nothing is made of aliases that are refused.

import (
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// Aliases are the further names of a host.
type Aliases struct {
	Names []string
	// Own is set if the Ingress has written them itself. Otherwise the paths of the one that has
	// show ingress.Translation.Protect which host they stand for.
	Own bool
}

// A repeat is the entries of one path, which are waiting for their aliases.
type repeat struct {
	entries []ingress.Entry
	aliases Aliases
	add     func(alias string)
	at      int // the index in the translation at which its copies belong
}

// Repeat has Finish call add for each alias, to append copies of the entries of one path. Those end
// up behind what has been written so far, and later entries move. It keeps entries.
func (b *Budget) Repeat(entries []ingress.Entry, aliases Aliases, add func(alias string)) {
	if len(aliases.Names) > 0 && len(entries) > 0 {
		b.repeats = append(b.repeats, repeat{entries, aliases, add, len(b.object.Out.Entries)})
	}
}

// RefuseAliases keeps Finish from repeating any path, with one error for the object.
func (b *Budget) RefuseAliases() {
	if !b.noAliases {
		b.object.Error(ingress.CodeExpansion, rewrite.Origin{}, "the copies of its paths for each alias of their host exceed %s, so they are not served under the aliases: "+
			"use fewer aliases or a wildcard host, or %v", b.payer.Budget(), RaiseBudget())
	}
	b.noAliases = true
}

// grantedRepeats returns the repeats of b if it can pay for all of them.
func (b *Budget) grantedRepeats() []repeat {
	if len(b.repeats) == 0 || !b.noAliases && b.payForRepeats() {
		return b.repeats
	}
	b.RefuseAliases()
	b.protectAliases()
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

// protectAliases keeps broader routes from getting the protected paths under the refused aliases,
// which can be any host. See [budget.RefusedAlias].
func (b *Budget) protectAliases() {
	out, first := b.object.Out, true
	for _, r := range b.repeats {
		for _, e := range r.entries {
			if !r.aliases.Own || e.Protection() < ingress.ClosedForCause {
				continue
			}
			names := r.aliases.Names
			if !first {
				names = names[:1]
			}
			first = false
			e.Close(ingress.CodeDropped)
			e.Source.Part = budget.RefusedAlias
			for _, name := range names {
				e.Pattern.Host = name
				out.Outside = append(out.Outside, e)
			}
		}
	}
}
