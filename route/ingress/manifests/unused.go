package manifests

// This file keeps the objects that a Set does not use. They may reach a cluster, so the tool compares them.

import (
	"fmt"
)

// recordUse notes o if it is not for a cluster, or if the Set does not use it.
func (s *Set) recordUse(o *Object, used bool) {
	record := s.forTool()
	switch {
	case o.configuresKustomize():
		put(&record.ForKustomize, o, true)
	case s.Survey && !used:
		record.Unused = append(record.Unused, o.withJSON)
	}
}

// withJSON returns o or, if that has no JSON, a copy that has a digest of its values as such.
func (o *Object) withJSON() *Object {
	if o.JSON != nil {
		return o
	}
	standIn := *o
	digest, _ := digestAsSent(o.file, o.root())
	standIn.JSON = fmt.Appendf(nil, `{"contents": %q}`, digest)
	standIn.err = nil
	return &standIn
}

// configuresKustomize reports whether o is a kustomization or one of kustomize's own transformers.
func (o *Object) configuresKustomize() bool {
	isBare := o.apiVersion == "" && o.Ref.Kind == "Kustomization"
	return isBare || o.apiVersion == "builtin" || o.Ref.Group == "kustomize.config.k8s.io"
}
