package diff

// This file compares the objects that belong to no class or Gateway.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

// CompareObjects adds a gap for each changed object that may affect a request although no route names
// it, or that Kubernetes would reject. It takes the two whole configurations, and leaves out the
// objects for which [Diff.CompareInput] has added a gap.
func (p Parts) CompareObjects(a, b *engine.Config) {
	if a.Objects == nil || b.Objects == nil {
		return
	}
	d := p[0]
	d.Assumptions = append(d.Assumptions, d.Harmless.Assumptions()...)
	// A conversion has no place for the sources of the first side.
	if gap, found := compareUnrendered(survey.Of(a.Set), survey.Of(b.Set)); found && d.Converted == nil {
		d.Gaps = append(d.Gaps, gap)
		return // no advice about a single object would help
	}
	var others unread.Others
	if d.others != nil {
		others = d.others()
	} else {
		others = unread.NewOthers(a, b, d.Harmless)
	}
	if others.HasBackends() {
		d.Assumptions = append(d.Assumptions, "the backends answer as before, because their workloads are not compared")
	}
	for _, c := range others.Changes(d.Converted != nil) {
		if c.Rejected {
			const reason = "%v changes, and Kubernetes would reject it or drop a field of it: check it with readdress lint and kubectl apply --dry-run=server"
			d.Gaps = append(d.Gaps, Gap{Reason: fmt.Sprintf(reason, c.Of)})
		} else if !slices.ContainsFunc(p, func(part *Diff) bool { return part.changed[c.Of] != nil }) {
			one := changes{byObject: make(map[ingress.Source]*change)}
			d.Gaps = append(d.Gaps, one.add(c.Fields)[0].gap(c.OnBothSides))
		}
	}
	d.Gaps = append(d.Gaps, compareMerged(survey.Of(a.Set), survey.Of(b.Set))...)
	if d.Converted == nil {
		d.Gaps = append(d.Gaps, compareValuesFiles(a.Set, b.Set)...)
		if move := others.FirstMove(); move != "" {
			const reason = ", which may be for another cluster: compare each folder on its own or, if all are for one cluster, each side as one file"
			d.Gaps = append(d.Gaps, Gap{Reason: move + reason})
		}
	}
}
