package lint

// This file finds the open routes that kustomizations move away from all guards.

import (
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

// destinations has the namespaces to which kustomizations move objects, where "" is unknown.
type destinations struct {
	of      map[ingress.Source]string
	guarded map[string]bool // those with the backend of a guarded route
}

func destinationsOf(c *engine.Config) destinations {
	d := destinations{of: make(map[ingress.Source]string), guarded: make(map[string]bool)}
	documents := survey.Of(c.Set).Documents
	for _, doc := range slices.Backward(documents) { // of two with one name, the first is used
		d.of[doc.Object.Source()] = doc.Destination
	}
	hasGuard := make(map[ingress.Source]bool)
	for _, s := range c.Sites {
		if s.Entry.Protection() == ingress.Restricted {
			d.guarded[d.ofBackends(s.Entry)], hasGuard[s.Entry.Source.Object()] = true, true
		}
	}
	for _, doc := range documents { // the second is not read, and probably has the guard too
		if hasGuard[doc.Object.Source()] {
			d.guarded[doc.Destination] = true
		}
	}
	return d
}

// ofBackends returns the namespace to which all backends of e move with it, or "".
func (d destinations) ofBackends(e *ingress.Entry) string {
	isElsewhere := func(b ingress.Backend) bool { return b.Service.Namespace != e.Source.Namespace }
	if slices.ContainsFunc(e.Backends, isElsewhere) || len(e.Mirrors) > 0 {
		return ""
	}
	return d.of[e.Source.Object()]
}

// leavesAllGuards reports whether the backends of e move to a namespace without a guarded one. It is not
// enough to leave the guard that a finding names, because one finding stands for all that are like it.
func (d destinations) leavesAllGuards(e *ingress.Entry) bool {
	own := d.ofBackends(e)
	return own != "" && !d.guarded[own] && !d.guarded[""]
}
