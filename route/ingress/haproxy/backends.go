package haproxy

// Both controllers make one backend of a Service's port, whichever Ingresses lead to it. Its
// snippets, and the headers of haproxy-ingress, therefore apply to the paths of all.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

type backendKey struct {
	community       bool
	namespace, name string
	port            int
}

func (r *reader) backendKey(p *ingress.PathRule) backendKey {
	s := p.Backend.Service
	return backendKey{r.community, s.Namespace, s.Name, s.Port}
}

// A sharedBackend has the readers of the Ingresses that configure one backend.
type sharedBackend struct {
	early, late, headers *reader            // for haproxy-ingress, the oldest Ingress with each of these settings
	snippets             []*reader          // for haproxytech, the Ingresses with a backend-config-snippet
	guard                *reader            // the oldest Ingress whose snippet can reject requests
	rejections           snippet.Rejections // what the snippets of all Ingresses can reject
	last                 *reader            // the Ingress that was added last, so that none is added twice
}

// isStandalone reports whether the Ingress has backends of its own.
func (r *reader) isStandalone() bool {
	return !r.community && cmp.Or(r.written("standalone-backend"), r.configured("standalone-backend")) == "true"
}

// shareBackends records what the Ingress of r sets for its backends. r comes from [rewriter.share].
func (r *reader) shareBackends(all map[backendKey]*sharedBackend) {
	ifSet := func(set bool) *reader {
		if set {
			return r
		}
		return nil
	}
	early, late := ifSet(r.Get("config-backend-early").Set), ifSet(r.Get("config-backend").Set || r.Get("config-backend-late").Set)
	headers, guard, hasSnippet := ifSet(r.Get("headers").Set), ifSet(r.rejections.Some()), r.Get("backend-config-snippet").Set
	if cmp.Or(early, late, headers, guard) == nil && !hasSnippet || r.isStandalone() {
		return
	}
	paths, _ := r.cluster.Paths(r.in)
	for i := range paths {
		if r.redirect != nil && r.community && !paths[i].Default {
			continue // the controller makes no backend for it
		}
		key := r.backendKey(&paths[i])
		b := cmp.Or(all[key], new(sharedBackend))
		all[key] = b
		b.early, b.late, b.headers = cmp.Or(b.early, early), cmp.Or(b.late, late), cmp.Or(b.headers, headers)
		b.guard = cmp.Or(b.guard, guard)
		if b.last == r {
			continue
		}
		b.last, b.rejections = r, b.rejections.With(r.rejections)
		if hasSnippet && len(b.snippets) <= maxItems {
			b.snippets = append(b.snippets, r)
		}
	}
}

// backendOf returns what other Ingresses set for the backend of p, or nil.
func (r *reader) backendOf(p *ingress.PathRule) *sharedBackend {
	if p.Backend.Service.Name == "" || r.isStandalone() {
		return nil
	}
	return r.shared.backends[r.backendKey(p)]
}

// withBackend returns r, which is the reader of p's Service, with the headers that other Ingresses
// set for the backend.
func (r *reader) withBackend(report *dialect.Report, p *ingress.PathRule) *reader {
	b := r.backendOf(p)
	if b == nil || !r.compat {
		return r
	}
	s := *r
	onService := func(names ...string) bool {
		return r.parent != nil && r.has(func(own string) bool { return slices.Contains(names, own) })
	}
	if b.early != nil && !onService("config-backend-early") {
		s.early = b.early.early
	}
	if b.late != nil && !onService("config-backend", "config-backend-late") {
		s.late = b.late.late
	}
	if b.headers != nil && !onService("headers") {
		s.headers, s.serviceHeaders = b.headers.headers, b.headers.serviceHeaders
	}
	for _, other := range b.snippets {
		if other.in != r.in {
			s.late = s.late.with(other.late, other.in.Name < r.in.Name)
		}
	}
	if len(b.snippets) > maxItems || len(b.snippets) > 0 && len(s.late.request)+len(s.late.response) > maxItems {
		report.Warn(CodeSnippet, pathField, "the snippets of Service %s have more than %d header rules in all, so only those of this Ingress apply: remove some", p.Backend.Service.Name, maxItems)
		return r
	}
	return &s
}

// with returns the rules of h and other, which run first if before is set.
func (h headerRules) with(other headerRules, before bool) headerRules {
	if before {
		h, other = other, h
	}
	return headerRules{slices.Concat(h.request, other.request), slices.Concat(h.response, other.response), slices.Concat(h.host, other.host)}
}
