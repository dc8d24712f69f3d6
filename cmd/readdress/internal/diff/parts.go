package diff

// This file compares each class and Gateway on its own.

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/impact"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
)

// Parts compare two configurations together. There is at least one.
type Parts []*Diff

// ByAddress returns the Diffs of the classes and Gateways of a and b, so that none hides the
// routes of another. If routes move between those, a single Diff compares each with its counterpart.
func ByAddress(a, b *engine.Config, port int, harmless unread.Harmless) (parts Parts) {
	others := sync.OnceValue(func() unread.Others { return unread.NewOthers(a, b, harmless) })
	change := impact.New(a, b, others)
	for _, layer := range engine.Layers(a, b) {
		d := New(layer[0], layer[1])
		d.change, d.others = change, others
		parts = append(parts, d)
	}
	if len(parts) == 1 {
		return parts
	}
	var moved []*engine.Site
	for _, d := range parts {
		for _, found := range analysis.Compare(d.A.Served(), d.B.Served(), d.options(port)).Found {
			if slices.ContainsFunc(parts, func(other *Diff) bool { return other != d && other.hasCounterpart(found) }) {
				moved = append(moved, cmp.Or(d.B.SiteOf(found.Routes[1]), d.A.SiteOf(found.Routes[0])))
			}
		}
	}
	if moved == nil {
		return parts
	}
	whole := New(a, b)
	whole.change, whole.others = change, others
	whole.Gaps = []Gap{{
		Sites:  slices.DeleteFunc(moved, func(s *engine.Site) bool { return s == nil }),
		Reason: "the route changes beside one of another class or Gateway, and the two are compared as one: check who can reach each",
	}}
	return Parts{whole}
}

// hasCounterpart reports whether d differs for the same request, or has a route for it on the
// side where another part has none.
func (d *Diff) hasCounterpart(other analysis.Difference) bool {
	own := d.replay(other.Request)
	hasMissingRoute := func(side int) bool { return other.Routes[side] == nil && own.Routes[side] != nil }
	return own.What != "" || hasMissingRoute(0) || hasMissingRoute(1)
}

// For returns the part that should compare a request: one that differs, or else has a route.
func (p Parts) For(r *engine.Request) *Diff {
	best := p[0]
	for i := 0; i < len(p) && len(p) > 1; i++ {
		switch result, _ := p[i].askBoth(r); { // Compare reports the error
		case result.What != "":
			return p[i]
		case result.A != nil && result.A.Entry.Source.Kind != ingress.KindController:
			best = p[i]
		}
	}
	return best
}

// Total returns the sum of the results.
func (p Parts) Total() *Result {
	total := &Result{proved: true, defaults: make(map[string]bool)}
	for _, d := range p {
		total.Requests += d.Requests
		total.Different += d.Different
		total.Unrouted += d.Unrouted
		total.Refused += d.Refused
		total.Closed += d.Closed
		total.proved = total.proved && d.proved
		total.Unchanged = total.Unchanged || d.Unchanged
		total.Reformatted = total.Reformatted || d.Reformatted
		total.Gaps, total.groups = append(total.Gaps, d.Gaps...), append(total.groups, d.groups...)
		maps.Copy(total.defaults, d.defaults)
		for _, text := range d.Assumptions {
			if !slices.Contains(total.Assumptions, text) {
				total.Assumptions = append(total.Assumptions, text)
			}
		}
	}
	if total.Unchanged {
		total.Assumptions = append(total.Assumptions, assumeUnchanged)
	}
	return total
}
