package manifests

// This file keeps the objects that a Set does not use. They may reach a cluster, so the tool compares them.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/inspect"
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
