package unread

// This file compares the objects that no route has to name.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

// Others are all objects of two configurations of manifests.
type Others struct{ a, b *census }

// NewOthers returns the Others of a and b.
func NewOthers(a, b *engine.Config, harmless Harmless) Others {
	return Others{newCensus(a, harmless), newCensus(b, harmless)}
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
	whole := s.a.counted[o.identity()] || s.b.counted[o.identity()]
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
	isPatched := slices.Contains(ownKinds, o.Ref.Kind) && (s.a.patched[o.Ref.Name] || s.b.patched[o.Ref.Name])
	comesOrGoes := (whole || isPatched) && len(was) != len(now)
	if o.is("Namespace") { // it has no effect by itself, but takes its objects with it when it goes
		comesOrGoes = now == nil && s.b.namespaces[o.Ref.Name]
	}
	if comesOrGoes && fields == nil {
		fields = []Field{{Of: o.source(), Name: "the number of its definitions"}}
	}
	needer := s.neederOf(was, now)
	for i, f := range fields {
		fields[i].Exemption = s.exemptionOf(f, slices.Concat(was, now))
		if needer != "" && f.Why == "" {
			fields[i].Why = whyNeeded(needer)
		}
	}
	return fields
}

// neederOf returns what has values that may need one of the copies on its side, or "".
func (s Others) neederOf(was, now []*object) (needer string) {
	for _, o := range was {
		needer = cmp.Or(needer, s.a.neederOf(o))
	}
	for _, o := range now {
		needer = cmp.Or(needer, s.b.neederOf(o))
	}
	return needer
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

// Counts reports whether a part of a kustomization may affect a request through its target.
func (s Others) Counts(target cause.Ref) bool {
	switch target.Kind {
	case cause.Image:
		return isControllersImage(target.Name)
	case cause.Label:
		return s.a.selects(target.Name) || s.b.selects(target.Name) || isActiveLabel(target.Name)
	case cause.Annotation:
		return !s.b.isHarmless(new(object), target.Name)
	case cause.Selector:
		return s.a.selectsOtherPods() || s.b.selectsOtherPods()
	}
	if isReleaseName(target.Name) && target.Kind != "ConfigMap" { // the installation may be remote
		return true
	}
	if strings.ContainsAny(target.Name, `*+?|([\`) { // an expression may match any name
		target.Name = ""
	}
	for kind := range strings.SplitSeq(strings.Trim(target.Kind, "^()$"), "|") {
		target.Kind = kind
		if s.a.counts(target) || s.b.counts(target) {
			return true
		}
	}
	return false
}

func (c *census) counts(target cause.Ref) bool {
	switch {
	case c.targets[target], target.Kind == "Secret" && c.routeWords()[target.Name] >= anySecret:
		return true
	case c.hasUnseenRoutes && target.Name == "" && slices.Contains(workloadKinds, target.Kind): // a controller may come with them
		return true
	case isPassiveKind("", target.Kind): // the kustomization may generate it
		isNamed := c.words[target.Name] || c.needs.namerOf(target.Kind, pooled, target.Name) != ""
		return isNamed && target.Name != "" || c.routeData()[target]
	}
	isKnown := target.Kind == "" || isHarmlessKind("", target.Kind) || survey.IsRead("", target.Kind)
	return !isKnown && !c.harmless.hasKindInAnyGroup(target.Kind)
}
