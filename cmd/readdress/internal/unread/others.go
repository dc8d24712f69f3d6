package unread

// This file compares the objects that no route has to name.

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// Others are all objects of two configurations of manifests.
type Others struct{ a, b *census }

// NewOthers returns the Others of a and b.
func NewOthers(a, b *engine.Config, harmless Harmless) Others {
	chart := cmp.Or(chartOf(b.Set), chartOf(a.Set))
	return Others{newCensus(a, harmless, chart), newCensus(b, harmless, chart)}
}

// A Change is an object that is not the same on both sides.
type Change struct {
	Of ingress.Source
	// Rejected is set if Kubernetes would reject the object on a side, and there are no Fields then.
	Rejected    bool
	Fields      []Field
	OnBothSides bool
}

// Changes returns the objects that were changed, added or removed, and that may affect a request. If
// converted is set, the second side has no place for the objects of the first, and routes and Gateways of its own.
func (s Others) Changes(converted bool) (changes []Change) {
	seen := make(map[ingress.ObjectRef]bool)
	for _, o := range slices.Concat(s.b.list, s.a.list) {
		id := o.identity()
		if seen[id] || converted && s.b.copies[id] == nil {
			continue
		}
		seen[id] = true
		was, now := s.a.copies[id], s.b.copies[id]
		change := Change{Of: o.source(), OnBothSides: was != nil && now != nil}
		switch {
		case slices.EqualFunc(was, now, isSame) && s.a.rejected[o.source()] == s.b.rejected[o.source()]:
		case s.isRejected(o, converted):
			change.Rejected = true
		case converted && !o.isForeign():
		default:
			change.Fields = s.compare(o, was, now)
		}
		if change.Rejected || change.Fields != nil {
			changes = append(changes, change)
		}
	}
	return changes
}

func isSame(a, b *object) bool { return bytes.Equal(a.JSON, b.JSON) }

// isRejected leaves out what is only a note on the first side, such as an old version, since
// its cluster may have accepted that.
func (s Others) isRejected(o *object, converted bool) bool {
	_, isNow := s.b.rejected[o.source()]
	severity, was := s.a.rejected[o.source()]
	return isNow || was && severity != ingress.Note && !converted
}

// compare returns the fields in which the copies of o differ.
func (s Others) compare(o *object, was, now []*object) (fields []Field) {
	isRival := s.a.losers[o.source()] || s.b.losers[o.source()] || len(was) != len(now) && (s.a.leaders[o.source()] || s.b.leaders[o.source()])
	whole := s.a.counted[o.identity()] || s.b.counted[o.identity()] || isRival
	for i := range max(len(was), len(now)) {
		var before, after []Field
		if i < len(was) {
			before = s.a.fieldsOf(was[i], whole)
		}
		if i < len(now) {
			after = s.b.fieldsOf(now[i], whole)
		}
		fields = append(append(fields, Missing(before, after)...), Missing(after, before)...)
	}
	if len(was) == 1 && len(now) == 1 && slices.Contains(workloadKinds, o.Ref.Kind) {
		before, after := s.a.selectedPodLabels(was[0]), s.b.selectedPodLabels(now[0])
		fields = append(append(fields, Missing(before, after)...), Missing(after, before)...)
	}
	comesOrGoes := whole && len(was) != len(now)
	if o.is("Namespace") { // it has no effect by itself, but takes its objects with it when it goes
		comesOrGoes = now == nil && s.b.namespaces[o.Ref.Name]
	}
	if comesOrGoes && fields == nil {
		fields = []Field{{Of: o.source(), Name: "the number of its definitions"}}
	}
	for i, f := range fields {
		fields[i].Exemption = s.exemptionOf(f, slices.Concat(was, now))
		if s.b.isNeededByChart(o) && f.Why == "" {
			fields[i].Why = fmt.Sprintf(whyNeeded, s.b.chart)
		} else if isRival {
			fields[i].Why = whyRival
		}
	}
	return fields
}

// exemptionOf returns what exempts a field in all copies of its object, or "". If that counts
// only because another object names it, it is what exempts the other.
func (s Others) exemptionOf(f Field, copies []*object) string {
	if f.ofGuard || slices.ContainsFunc(copies, func(o *object) bool { return o.ofInstallation }) {
		return ""
	}
	o := copies[max(slices.IndexFunc(copies, func(o *object) bool { return o.Annotations[f.Name] != "" }), 0)]
	if own := s.b.exemptionOf(o, f.Name); own != "" {
		return own
	}
	if namer := cmp.Or(s.b.namers[o.identity()], s.a.namers[o.identity()]); namer != nil && s.b.routeWords()[o.Ref.Name] < anySecret {
		return s.b.exemptionOf(namer, "")
	}
	return ""
}

// HasBackends reports whether there are workloads that are not compared.
func (s Others) HasBackends() bool {
	isBackend := func(o *object) bool { return slices.Contains(workloadKinds, o.Ref.Kind) && !o.ofInstallation }
	return slices.ContainsFunc(s.a.list, isBackend) || slices.ContainsFunc(s.b.list, isBackend)
}
