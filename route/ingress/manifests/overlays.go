package manifests

// This file follows a kustomization up to the overlays that include it.

import (
	"cmp"
	"path"
	"slices"
	"sync"

	"github.com/readdress/readdress/internal/ingress/survey"
)

// withOverlays returns k, which may be nil, and all kustomizations above it.
func (k *kustomization) withOverlays() []*kustomization {
	if k == nil {
		return nil
	}
	all, seen := []*kustomization{k}, map[*kustomization]bool{k: true}
	for i := 0; i < len(all); i++ {
		for _, overlay := range all[i].overlays {
			if !seen[overlay] {
				all, seen[overlay] = append(all, overlay), true
			}
		}
	}
	return all
}

// A destination has the namespaces that kustomizations give to some objects, where "" is none. It is nil
// if they are not known.
type destination []string

// maxDestinations keeps the work for an object independent of the number of overlays.
const maxDestinations = 8

// destination returns that of the resources of k. The namespace of an overlay replaces that of its base.
func (k *kustomization) destination() destination {
	if k.goesTo != nil {
		return *k.goesTo
	}
	k.goesTo = new(destination) // it stays unknown for an overlay that includes itself
	var to destination
	if k.overlays == nil {
		to = destination{k.namespace}
	}
	for _, overlay := range k.overlays {
		outer := overlay.destination()
		for _, namespace := range outer {
			to = append(to, cmp.Or(namespace, k.namespace))
		}
		slices.Sort(to)
		to = slices.Compact(to)
		if outer == nil || len(to) > maxDestinations {
			return nil
		}
	}
	*k.goesTo = to
	return to
}

// only returns the namespace if there is exactly one, and otherwise "".
func (d destination) only() string {
	if len(d) != 1 {
		return ""
	}
	return d[0]
}

// namespacesOf returns those that o ends up in, or nil if one is not known.
func (d destination) namespacesOf(o *surveyed) (namespaces []string) {
	for _, namespace := range d {
		if namespace == "" && !o.hasNamespace { // Flux and Argo CD set one from outside
			return nil
		}
		namespaces = append(namespaces, cmp.Or(namespace, o.Ref.Namespace))
	}
	return namespaces
}

// impose records what a component or a transformer does to the resources of k.
func (f *folder) impose(k *kustomization, namespace, prefix, suffix string) {
	record := f.set.forTool()
	record.Impositions = append(record.Impositions, survey.Imposition{Dir: k.dir, Namespace: namespace, Prefix: prefix, Suffix: suffix})
}

// dirsOf returns a function for the directories from which a file is deployed. k lists it, or is nil.
func dirsOf(file string, k *kustomization) func() []string {
	return sync.OnceValue(func() []string {
		dirs := []string{path.Dir(file)}
		for _, overlay := range k.withOverlays() {
			dirs = append(dirs, overlay.dir)
		}
		return dirs
	})
}

// A renaming is a name that an object has in a kustomization.
type renaming struct {
	by   *kustomization
	name string
}

// maxRenamings ends a cycle of kustomizations, in which a name would grow for ever.
const maxRenamings = 256

// renamingsOf returns the names that k and the overlays above it give to an object.
func (k *kustomization) renamingsOf(kind, name string) (list []renaming) {
	seen := make(map[renaming]bool)
	var visit func(k *kustomization, name string)
	visit = func(k *kustomization, name string) {
		if seen[renaming{k, name}] || len(seen) == maxRenamings {
			return
		}
		seen[renaming{k, name}] = true
		renamed := k.prefix + cmp.Or(k.newNames[[2]string{kind, name}], name) + k.suffix
		if renamed != name {
			list = append(list, renaming{k, renamed})
		}
		for _, overlay := range k.overlays {
			visit(overlay, renamed)
		}
	}
	visit(k, name)
	return list
}
