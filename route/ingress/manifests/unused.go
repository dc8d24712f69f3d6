package manifests

// This file keeps what may reach a cluster although no route is read from it, so that the tool can
// compare it: the objects that a Set does not use, and what kustomizations do to objects of other kinds.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
)

func init() {
	inspect.Unused = func(set any) any { return set.(*Set).unusedObjects() }
	inspect.ConfiguresKustomize = func(object any) bool { return object.(*Object).configuresKustomize() }
	for name, k := range kinds {
		put(&inspect.KnownKinds, name, k.groups)
	}
}

func (s *Set) unusedObjects() []*Object {
	list := slices.Clone(s.unused)
	for i, o := range list {
		if o.JSON == nil {
			list[i] = new(*o)
			list[i].JSON, list[i].err = fmt.Appendf(nil, `{"contents": %q}`, new(digester).value("", o.root())), nil
		}
	}
	return list
}

// configuresKustomize reports whether o is a kustomization or one of kustomize's own transformers.
func (o *Object) configuresKustomize() bool {
	isBare := o.apiVersion == "" && o.Ref.Kind == "Kustomization"
	return isBare || o.apiVersion == "builtin" || o.Ref.Group == "kustomize.config.k8s.io"
}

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

// addLabels records each label on its own, because only those matter that a selector asks for.
func (k *kustomization) addLabels(at place, pairs *document.Node) {
	for key, value := range pairs.Members() {
		part := unknownField{place: at, value: value, text: key.Text(), dir: k.dir}
		k.targeted = append(k.targeted, targetedField{part, []target{{cause.Label, key.Text()}}})
	}
}

// targetsOf returns the targets of the edits, without those that only get labels. The labels of a
// Namespace count, because Gateways select by them.
func targetsOf(edits []edit) (targets []target) {
	for _, e := range edits {
		if e.kind == "Namespace" || !e.isBelow("metadata", "labels") {
			targets = append(targets, e.target)
		}
	}
	return slices.Compact(targets)
}

// addTargeted records a departure for each target of t.
func (s *Set) addTargeted(k *kustomization, t targetedField, digest string) {
	at := k.Position
	if t.node != nil {
		at = Position(k.file.Position(t.node))
	}
	for _, to := range t.targets {
		part := &cause.Unknown{Dir: k.dir, Field: t.field, Digest: digest, Target: cause.Ref{Kind: to.kind, Name: to.name}}
		s.departures = append(s.departures, Problem{at, ingress.Problem{Err: part}})
	}
}
