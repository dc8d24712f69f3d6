package manifests

// This file records the parts of a kustomization that change no route, such as a new image for a Deployment.
// Users get no problem for them. But the Deployment may be that of the ingress controller, so readdress diff
// gets a digest of each part with its "targets", which say what the part changes. If a target may affect a
// request, diff requires the digest to be the same in both versions. A target has one of three forms:
//
//	{"Deployment", "web"}   objects by kind and name, of which one may be empty
//	{cause.Label, "team"}   no object, but a label; likewise cause.Annotation, cause.Image and cause.Selector
//	{}                      the part is always compared

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/route/ingress"
)

// A targetedField is a part of a kustomization that changes no route, but other objects.
type targetedField struct {
	unknownField // where the part is, and what goes into its digest
	targets      []target
}

// addTargeted records a part with its targets. It drops a target without a kind and a name, which would be
// taken for "always compare". Only addAlwaysCompared asks for that.
func (k *kustomization) addTargeted(at place, value *document.Node, targets ...target) {
	targets = slices.DeleteFunc(targets, func(t target) bool { return t == target{} })
	if len(targets) > 0 {
		k.targeted = append(k.targeted, targetedField{unknownField{place: at, value: value, dir: k.dir}, targets})
	}
}

// addAlwaysCompared records a part that has to be the same in both versions, but is too common for a note.
func (k *kustomization) addAlwaysCompared(at place, value *document.Node, text string) {
	k.targeted = append(k.targeted, targetedField{unknownField{place: at, value: value, text: text, dir: k.dir}, []target{{}}})
}

// addOptions records the options of a generator of ConfigMaps or Secrets, or of all if generator is "". They
// decide the names of the generated objects, and kustomize does not update every reference to such a name.
func (k *kustomization) addOptions(at place, generator string, options *document.Node) {
	if !isEmpty(options) {
		k.addAlwaysCompared(at, options, generator)
	}
}

// addPairs records each label or annotation on its own, because only some of them matter.
func (k *kustomization) addPairs(at place, kind string, pairs *document.Node) {
	for key, value := range pairs.Members() {
		part := unknownField{place: at, value: value, text: key.Text(), dir: k.dir}
		k.targeted = append(k.targeted, targetedField{part, []target{{kind, key.Text()}}})
	}
}

// addSelectors records labels that kustomize adds both to the selectors of Services and to pods.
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

// addReplicas records an item of replicas. It has a target only if it stops all pods: its count is 0 or missing.
func (k *kustomization) addReplicas(at place, replica *document.Node) {
	to, count := target{name: field(replica, "name").Text()}, cmp.Or(field(replica, "count").Text(), "0")
	k.replicas = append(k.replicas, change{to, []string{"spec", "replicas"}, count})
	if count == "0" {
		k.addTargeted(at, replica, to)
	}
}

// targetsOf returns the targets of the edits of a patch. An edit sets one field in the objects of e.target.
func targetsOf(edits []edit) (targets []target) {
	for _, e := range edits {
		// The object is a target, unless it only gets a label. But Gateways select a Namespace by its labels.
		if e.kind == "Namespace" || !e.isBelow("metadata", "labels") {
			targets = append(targets, e.target)
		}
		// The key of a label or an annotation is a target too, if the object may be of a kind that this package
		// reads, other than a ConfigMap.
		switch key := e.step(2); { // the path is metadata, labels, KEY
		case key == "", e.kind == "ConfigMap", e.kind != "" && !isKnown(ingress.ObjectRef{Kind: e.kind}):
		case e.isBelow("metadata", "labels"):
			targets = append(targets, target{cause.Label, key})
		case e.isBelow("metadata", "annotations"):
			targets = append(targets, target{cause.Annotation, key})
		}
	}
	return slices.Compact(targets)
}

// allTargetsOf returns the targets of t. If t generates a ConfigMap or Secret, the names that prefixes, suffixes
// and patches give to it are targets too. An object in a file needs no such help: diff knows its new names.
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

// addTargeted hands t to diff, as one record for each target. It runs once all files have been read.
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
