package manifests

// This file finds the ports that a Service lacks only until a kustomization has patched it.

import (
	"cmp"
	"errors"
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/mention"
	"github.com/readdress/readdress/route/ingress"
)

// A portPatch has the words of a patch that sets the ports of a Service. Each may be the number or the name of one.
type portPatch map[string]bool

// addPortPatch records a patch if one of its edits sets ports.
func (k *kustomization) addPortPatch(text string, edits []edit) {
	services := make(map[string]bool)
	for _, e := range edits {
		if e.kind == "Service" && e.isBelow("spec", "ports") {
			services[e.name] = true
		}
	}
	if len(services) == 0 {
		return
	}
	patch := make(portPatch)
	for word := range mention.In(text) {
		patch[word] = true
	}
	for name := range services {
		put(&k.portPatches, name, append(k.portPatches[name], patch))
	}
}

// mayAdd reports whether a patch of k itself may give a Service the port.
func (k *kustomization) mayAdd(port *cause.Port) bool {
	word := cmp.Or(port.Name, strconv.Itoa(port.Number))
	hasWord := func(patch portPatch) bool { return patch[word] }
	return slices.ContainsFunc(k.portPatches[port.Service], hasWord) || slices.ContainsFunc(k.portPatches[""], hasWord)
}

// patchBehindPort returns the kustomization that may add the port which p misses, or nil.
func (s *Set) patchBehindPort(p Problem) *gap {
	backend, ok := errors.AsType[*cause.Backend](p.Err)
	if !ok || backend.Lacking == nil {
		return nil
	}
	port := backend.Lacking
	service := s.used(ingress.Source{Kind: "Service", Namespace: port.Namespace, Name: port.Service})
	if service == nil {
		return nil
	}
	mayAdd := func(k *kustomization) bool { return k.mayAdd(port) }
	for _, k := range service.listedBy.withOverlays() {
		if mayAdd(k) || slices.ContainsFunc(k.parts, mayAdd) {
			return &k.gap
		}
	}
	return nil
}
