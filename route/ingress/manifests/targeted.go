package manifests

// This file records the parts of a kustomization that get no note, so that the tool can compare them.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/route/ingress"
)

// A targetedField is a part of a kustomization that changes no route, but other objects.
type targetedField struct {
	unknownField
	targets []target
}

func (k *kustomization) addTargeted(at place, value *document.Node, targets ...target) {
	targets = slices.DeleteFunc(targets, func(t target) bool { return t == target{} })
	if len(targets) > 0 {
		k.targeted = append(k.targeted, targetedField{unknownField{place: at, value: value, dir: k.dir}, targets})
	}
}

// addCompared records a part that has to be the same on both sides, and is too common for a note.
func (k *kustomization) addCompared(at place, value *document.Node, text string) {
	k.targeted = append(k.targeted, targetedField{unknownField{place: at, value: value, text: text, dir: k.dir}, []target{{}}})
}

// addOptions records the options of a generator, or of all. They decide the names of the generated
// objects, and kustomize does not know every reference to those.
func (k *kustomization) addOptions(at place, generator string, options *document.Node) {
	if !isEmpty(options) {
		k.addCompared(at, options, generator)
	}
}

// addPairs records each label or annotation on its own, because only some of them matter.
func (k *kustomization) addPairs(at place, kind string, pairs *document.Node) {
	for key, value := range pairs.Members() {
		part := unknownField{place: at, value: value, text: key.Text(), dir: k.dir}
		k.targeted = append(k.targeted, targetedField{part, []target{{kind, key.Text()}}})
	}
}

// addSelectors records labels that both the selectors and the pods get.
func (k *kustomization) addSelectors(at place, labels *document.Node) {
	if !isEmpty(labels) {
		k.addTargeted(at, labels, target{kind: cause.Selector})
	}
}

func (k *kustomization) addImage(at place, image *document.Node) {
	if image != nil {
		k.addTargeted(at, image, target{cause.Image, field(image, "name").Text()})
	}
}

// addReplicas records a scale to 0, which is also what a missing count means.
func (k *kustomization) addReplicas(at place, replica *document.Node) {
	if cmp.Or(field(replica, "count").Text(), "0") == "0" {
		k.addTargeted(at, replica, target{name: field(replica, "name").Text()})
	}
}

// targetsOf returns the targets of the edits, without those that only get labels. The labels of a
// Namespace count, because Gateways select by them. On the kinds that are read, a label or an
// annotation counts as it would if it were written there.
func targetsOf(edits []edit) (targets []target) {
	for _, e := range edits {
		if e.kind == "Namespace" || !e.isBelow("metadata", "labels") {
			targets = append(targets, e.target)
		}
		switch key := e.step(2); {
		case key == "", e.kind == "ConfigMap", e.kind != "" && !isKnown(ingress.ObjectRef{Kind: e.kind}):
		case e.isBelow("metadata", "labels"):
			targets = append(targets, target{cause.Label, key})
		case e.isBelow("metadata", "annotations"):
			targets = append(targets, target{cause.Annotation, key})
		}
	}
	return slices.Compact(targets)
}

// allTargetsOf returns the targets of t. A generated object has no document that could hold its new
// names, so each of those is a target too.
func (k *kustomization) allTargetsOf(t targetedField) []target {
	targets := slices.Clone(t.targets)
	if t.generates != "" {
		kind := targets[0].kind
		for _, r := range k.renamingsOf(kind, t.generates) {
			targets = append(targets, target{kind, r.name})
		}
	}
	return targets
}

// addTargeted records a departure for each target of t.
func (s *Set) addTargeted(k *kustomization, t targetedField, digest string) {
	at := k.Position
	if t.node != nil {
		at = Position(k.file.Position(t.node))
	}
	for _, to := range k.allTargetsOf(t) {
		part := &cause.Unknown{Dir: k.dir, Field: t.field, Digest: digest, Target: cause.Ref{Kind: to.kind, Name: to.name}}
		s.recordDeparture(at, part)
	}
}
