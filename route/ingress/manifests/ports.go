package manifests

// This file finds the ports that a Service lacks only until a kustomization has patched it.

import (
	"cmp"
	"errors"
	"path"
	"slices"
	"strconv"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/route/ingress"
)

// A portPatch has the numbers and the names that a patch may give to the ports of a Service.
type portPatch map[string]bool

// addPortPatch records a patch if one of its edits sets ports. selector may be nil.
func (k *kustomization) addPortPatch(selector *document.Node, text string, edits []edit) {
	services := make(map[string]bool)
	for _, e := range edits {
		name := e.name
		if selector != nil { // the name in the patch means nothing then
			name = targetOf(selector).name
		}
		if !consistsOf(name, alnum+"-") { // an expression may match any
			name = ""
		}
		if cmp.Or(e.kind, "Service") == "Service" && e.isBelow("spec", "ports") {
			services[name] = true
		}
	}
	if len(services) == 0 {
		return
	}
	parsed, _ := document.Parse("", []byte(text)) // it has edits, so it is valid
	patch := make(portPatch)
	for _, root := range parsed.Documents {
		patch.add("", root)
	}
	for name := range services {
		put(&k.portPatches, name, append(k.portPatches[name], patch))
	}
}

// add records the fields port and name in n, which is the value of a key.
func (p portPatch) add(key string, n *document.Node) {
	if key == "port" || key == "name" {
		p[n.Text()] = true
	}
	for item := range n.Items() {
		p.add("", item)
	}
	for name, value := range n.Members() {
		key := name.Text()
		if key == "value" { // of a JSON patch
			key = path.Base(n.Get("path").Text())
		}
		p.add(key, value)
	}
}

// mayAdd reports whether a patch of k or of one of its components may give a Service the port.
func (k *kustomization) mayAdd(port *cause.Port) bool {
	word := cmp.Or(port.Name, strconv.Itoa(port.Number))
	for _, part := range append([]*kustomization{k}, k.parts...) {
		patches := slices.Concat(part.portPatches[port.Service], part.portPatches[""])
		if slices.ContainsFunc(patches, func(patch portPatch) bool { return patch[word] }) {
			return true
		}
	}
	return false
}

// patchBehindPort returns a kustomization that may add the port which p misses, or nil. The problem
// stands if one overlay has the route without such a patch.
func (s *Set) patchBehindPort(p Problem) *gap {
	backend, ok := errors.AsType[*cause.Backend](p.Err)
	if !ok || backend.Lacking == nil {
		return nil
	}
	port := backend.Lacking
	route, service := s.used(p.Source), s.used(ingress.Source{Kind: "Service", Namespace: port.Namespace, Name: port.Service})
	if route == nil || service == nil {
		return nil
	}
	var by *gap
	unpatched := route.listedBy.withOverlays()
	for _, k := range service.listedBy.withOverlays() {
		if !k.mayAdd(port) {
			continue
		}
		patched := k.withOverlays()
		if slices.Contains(patched, route.listedBy) {
			return &k.gap
		}
		if slices.Contains(unpatched, k) {
			by = &k.gap
			unpatched = slices.DeleteFunc(unpatched, func(other *kustomization) bool { return slices.Contains(patched, other) })
		}
	}
	if slices.ContainsFunc(unpatched, func(k *kustomization) bool { return k.overlays == nil }) {
		return nil
	}
	return by
}
