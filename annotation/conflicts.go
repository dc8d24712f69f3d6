package annotation

// This file has the checks that involve more than one annotation.

import (
	"strconv"

	"github.com/readdress/readdress/rewrite"
)

// checkConflicts records an error for each pair of mutually exclusive
// annotations, even if their values are invalid.
func (p *parser) checkConflicts() {
	for _, pair := range exclusivePairs {
		a, b := p.found[keywordIndex(pair[0])], p.found[keywordIndex(pair[1])]
		if a.key == "" || b.key == "" {
			continue
		}
		p.addError(&Error{
			Key: b.key, Index: -1, Offset: -1, Code: CodeConflict,
			Detail:  "cannot be combined with " + a.key + ", at any hook: remove one of the two",
			Related: []rewrite.Origin{{Key: a.key, Index: -1, Offset: -1}},
		})
	}
}

// checkTies finds actions that share a hook and an order but do not commute. It
// records them as errors, or returns them as warnings if Options.TableOrder is
// set. p.drafts must be sorted.
func (p *parser) checkTies() ErrorList {
	var ties ErrorList
	for start := 0; start < len(p.drafts); {
		end := start + 1
		for end < len(p.drafts) && sameOrder(&p.drafts[start].rule, &p.drafts[end].rule) {
			end++
		}
		ties = p.appendTies(ties, p.drafts[start:end])
		start = end
	}
	if p.opts != nil && p.opts.TableOrder {
		ties.sort()
		return ties
	}
	for _, e := range ties {
		p.addError(e)
	}
	return nil
}

func sameOrder(a, b *rewrite.Rule) bool { return a.Hook == b.Hook && a.Order == b.Order }

// appendTies appends the ties among drafts, which share a hook and an order. It
// reports each pair of annotations once.
func (p *parser) appendTies(ties ErrorList, drafts []draft) ErrorList {
	type pair struct{ a, b *keyword }
	var reported map[pair]bool
	for j := range drafts {
		b := &drafts[j]
		for i := range j {
			a := &drafts[i]
			keys := pair{a.keyword, b.keyword}
			needsOrder := a.keyword != b.keyword && !a.unordered && !b.unordered
			if !needsOrder || reported[keys] {
				continue
			}
			if mutuallyExclusive(a.keyword.name, b.keyword.name) || commute(a, b) {
				continue
			}
			if reported == nil {
				reported = make(map[pair]bool)
			}
			reported[keys] = true
			ties = append(ties, p.tieError(a, b))
		}
	}
	return ties
}

func (p *parser) tieError(a, b *draft) *Error {
	detail := "runs at " + b.rule.Hook.String() + " with order " + strconv.Itoa(b.rule.Order) + ", as " + a.rule.Origin.Key +
		" does, and the result depends on which is first"
	if p.opts != nil && p.opts.TableOrder {
		detail += ": it runs second"
	} else {
		detail += ": give them different orders"
	}
	o := b.rule.Origin
	return &Error{
		Key: o.Key, Index: o.Index, Offset: o.Offset, Code: CodeOrderTie,
		Detail: detail, Related: []rewrite.Origin{a.rule.Origin},
	}
}

// checkActionLimit records an error at the first action of each hook that
// exceeds maxActions.
func (p *parser) checkActionLimit() {
	var counts [len(hookNames)]int
	for i := range p.drafts {
		d := &p.drafts[i]
		if d.unordered {
			continue
		}
		n := &counts[hookIndex(d.rule.Hook)]
		*n++
		if *n == maxActions+1 {
			o := d.rule.Origin
			p.addError(&Error{
				Key: o.Key, Index: o.Index, Offset: o.Offset, Code: CodeLimit,
				Detail: "more than " + strconv.Itoa(maxActions) + " actions at " + d.rule.Hook.String() + ": remove some",
			})
		}
	}
}
