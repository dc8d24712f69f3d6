package dialect

import (
	"maps"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file describes the guarded paths that are not served, for ingress.Translation.Protect.

// Dropped returns closed copies of the guarded ones among entries.
func Dropped(entries ...ingress.Entry) (list []ingress.Entry) {
	for _, e := range entries {
		if e.Policies.Guarded() {
			e.Close(ingress.CodeDropped)
			list = append(list, e)
		}
	}
	return list
}

// Protect adds a result of [Dropped] to t, with a note for each path, and protects t unless
// the caller will.
func Protect(t *ingress.Translation, dropped []ingress.Entry, c *ingress.Cluster) {
	t.Outside = append(t.Outside, dropped...)
	if !Defers(c) {
		t.Protect(nil, c)
	}
	for _, e := range dropped {
		report := Report{Out: t, Source: e.Source}
		report.Note(ingress.CodeDropped, rewrite.Origin{}, "the path is guarded, so no broader route may serve it")
	}
}

// Defers reports whether the caller protects the tables. c may be nil.
func Defers(c *ingress.Cluster) bool { return c != nil && c.DeferProtection }

// GuardsAmong returns the annotations of an Ingress that restrict access in any
// controller, for an object that no dialect reads.
func GuardsAmong(annotations map[string]string) policy.List {
	var r Report
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		if slices.ContainsFunc(guards[key], func(g guard) bool { return g.inForce(Ingress, key, annotations) }) {
			r.Record(rewrite.Origin{Key: key}, key, annotations[key], false)
		}
	}
	return r.Policies
}

// GuardsService reports whether an annotation of a Service restricts access in any controller.
func GuardsService(key, value string) bool {
	return slices.ContainsFunc(guards[key], func(g guard) bool { return g.inForce(Service, key, map[string]string{key: value}) })
}
