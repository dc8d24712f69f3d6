package site

// This file picks backends and carries traffic splits across reloads.

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/split"
)

// A trafficSplit is the state of a route with several backends.
type trafficSplit struct {
	key      splitKey
	backends []split.Backend
	picker   *split.Picker
}

// A splitKey identifies a route across reloads. It omits the route's position in
// its object and its priority, which change when other routes are added.
type splitKey struct {
	object     ingress.Source
	host, path string
}

func newSplit(r *Route) (trafficSplit, error) {
	e := r.Entry
	backends := make([]split.Backend, len(e.Backends))
	for i, name := range r.BackendNames() {
		backends[i] = split.Backend{Name: name, Weight: e.Backends[i].Weight, Invalid: e.Backends[i].Invalid}
	}
	picker, err := split.New(backends, nil)
	return trafficSplit{splitKey{e.Source.Object(), e.Pattern.Host, e.Pattern.Path}, backends, picker}, err
}

// BackendNames returns a distinct name for each of the entry's backends:
// namespace/service:port, or the Upstream if it has no Service. A repeated name gets
// a suffix such as #2. The names identify backends in [Decision.Pick] and
// [Site.Continue]. Each call builds a new slice.
func (r *Route) BackendNames() []string {
	names, seen := make([]string, len(r.Entry.Backends)), make(map[string]int)
	for i := range names {
		name := backendName(&r.Entry.Backends[i])
		seen[name]++
		if seen[name] > 1 {
			name += "#" + strconv.Itoa(seen[name])
		}
		names[i] = name
	}
	return names
}

func backendName(b *ingress.Backend) string {
	if b.Service.Name == "" {
		return cmp.Or(b.Upstream, "(none)")
	}
	name := strings.TrimPrefix(b.Service.Namespace+"/"+b.Service.Name, "/")
	if b.Service.Port != 0 {
		name += ":" + strconv.Itoa(b.Service.Port)
	}
	return name
}

// Pick returns the index in Route.Entry.Backends of the backend for the request, or
// -1 if there is none. An invalid backend keeps its share of the picks.
//
// With hash 0, each call takes the next turn of the route's split. Any other hash,
// such as the [split.Hash] of a session ID, always gives the same backend.
func (d *Decision) Pick(hash uint64) int {
	backends := d.backends()
	switch {
	case len(backends) > 1:
		i, _ := d.picker.PickHash(hash) // Forward reports the error
		return i
	case len(backends) == 1 && backends[0].Weight > 0:
		return 0
	}
	return -1
}

// PickExcept returns a backend for a retry: one that is valid, has a positive
// weight and is not skipped, or -1. It does not take a turn from Pick. skip may be
// nil, and may be called twice for an index.
func (d *Decision) PickExcept(skip func(i int) bool) int {
	backends := d.backends()
	unusable := func(i int) bool { return backends[i].Invalid || skip != nil && skip(i) }
	switch {
	case len(backends) > 1:
		i, _ := d.picker.PickExcept(0, unusable) // every error comes with -1
		return i
	case len(backends) == 1 && backends[0].Weight > 0 && !unusable(0):
		return 0
	}
	return -1
}

// backends returns the route's backends if the request is to be forwarded.
func (d *Decision) backends() []ingress.Backend {
	if d.Route == nil || d.Status != 0 {
		return nil
	}
	return d.Route.Entry.Backends
}

// Continue returns a copy of s whose traffic splits continue from those of old,
// which may be nil. Without it, each reload would restart the splits, and frequent
// reloads would starve backends with small weights.
//
// Routes correspond if they have the same object, host and path. If their backends
// are equal too, both Sites share one split, so requests that still use old are
// counted. Otherwise the bounds of [split.Picker.With] apply.
//
// The copy has the same *Route values as s. Both s and old remain usable. The cost
// is linear in the routes that have several backends.
func (s *Site) Continue(old *Site) *Site {
	previous := make(map[splitKey][]*trafficSplit)
	for part := range old.walk {
		for i := range part.splits {
			t := &part.splits[i]
			previous[t.key] = append(previous[t.key], t)
		}
	}
	return s.continued(previous)
}

// continued copies s. Splits with equal keys take their predecessors in order.
func (s *Site) continued(previous map[splitKey][]*trafficSplit) *Site {
	if s == nil {
		return nil
	}
	next := *s
	next.splits, next.parts = slices.Clone(s.splits), slices.Clone(s.parts)
	for i := range next.splits {
		t := &next.splits[i]
		if queue := previous[t.key]; len(queue) > 0 {
			t.continueFrom(queue[0])
			previous[t.key] = queue[1:]
		}
	}
	for i, part := range next.parts {
		next.parts[i] = part.continued(previous)
	}
	return &next
}

func (t *trafficSplit) continueFrom(old *trafficSplit) {
	if slices.Equal(t.backends, old.backends) {
		t.picker = old.picker
		return
	}
	t.picker, _ = old.picker.With(t.backends) // split.New has accepted the same backends
}
