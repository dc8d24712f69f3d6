package ingress

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/policy"
)

// This file closes the detours by which a request for a protected path would reach
// its Service under another host. protect_order.go deals with the routes of one host.

// Protect changes t, whose entries are valid and make up one table, so that no
// request for a guarded or closed path reaches its Service through a broader route.
// A more specific route stays open.
//
// A protected entry gets a higher priority than the routes that would take its
// requests. It is also repeated as a closed entry, with a warning, under each host
// where a broader route leads to its Service: an alias of its host, a host that its
// wildcard covers, and the unknown hosts of a default backend.
//
// others are entries outside the table whose paths are to be protected too. Those of
// another kind are not repeated under their own host, which site.Join takes care of,
// unless they are closed with [CodeDropped] or [CodeUnmatched].
//
// A Dispatcher and the translators of this module do this already. c may be nil.
func (t *Translation) Protect(others []Entry, c *Cluster) {
	if !hasProtected(t.Entries) && !hasProtected(others) {
		return
	}
	p := protector{options: c.table(), own: groupByHost(t.Entries), others: groupByHost(others), guards: make(map[guardKey][]*candidate)}
	p.indexGuards()
	p.findAliases(t.Entries)
	var added []Entry
	for _, name := range slices.Sorted(maps.Keys(p.own)) {
		h := p.own[name]
		detours := p.closeDetours(h)
		p.reorder(h, detours)
		for _, d := range detours {
			added = append(added, *d.Entry)
		}
	}
	t.Add(Translation{added, p.problems})
}

// isProtected reports whether the requests of e must not go to a broader route.
func (e *Entry) isProtected() bool { return e.Closed != "" || e.Policies.Guarded() }

func hasProtected(entries []Entry) bool {
	for i := range entries {
		if entries[i].isProtected() {
			return true
		}
	}
	return false
}

// Exposes reports whether e forwards to a Service of protected without all of its
// guards. A closed entry that does not name its Service stands for all Services of
// its namespace.
func (e *Entry) Exposes(protected *Entry) bool {
	return e.weakerThan(protected) && slices.ContainsFunc(e.Backends, func(b Backend) bool {
		return !b.Invalid && slices.ContainsFunc(protected.Backends, func(other Backend) bool {
			return slices.Contains(b.targets(), other.target(protected))
		})
	})
}

// weakerThan reports whether e forwards requests that protected would refuse.
func (e *Entry) weakerThan(protected *Entry) bool {
	if len(e.Backends) == 0 || e.IsClosed() {
		return false
	}
	return !e.Policies.Covers(protected.Policies) || protected.IsClosed() && !protected.Policies.Guarded()
}

// A target is a Service, or without a name all Services of a namespace. It has no
// port, because two ports often lead to one application.
type target struct{ namespace, name string }

func (b *Backend) target(of *Entry) target {
	if b.Service.Name == "" && b.Upstream == "" {
		return target{namespace: of.Source.Namespace}
	}
	return b.targets()[0]
}

// targets returns the targets that b is part of.
func (b *Backend) targets() []target {
	return []target{{b.Service.Namespace, cmp.Or(b.Service.Name, b.Upstream)}, {namespace: b.Service.Namespace}}
}

// A candidate is an entry with what Protect has learned about it.
type candidate struct {
	*Entry
	overlap.Path
	home     *hostRoutes // nil if Protect has added the entry
	rank     int         // its place in the table's order
	yieldsTo []*candidate
	placed   bool
}

func newCandidate(e *Entry, home *hostRoutes) *candidate {
	return &candidate{Entry: e, Path: overlap.Path{Of: &e.Pattern}, home: home}
}

// hostRoutes are the entries of one host.
type hostRoutes struct {
	name    string
	list    []*candidate
	index   func() overlap.Index[*candidate]
	aliasOf []string
	work    int // pairs of routes that were compared
}

func groupByHost(entries []Entry) map[string]*hostRoutes {
	hosts := make(map[string]*hostRoutes)
	for i := range entries {
		name := entries[i].host()
		h := hosts[name]
		if h == nil {
			h = &hostRoutes{name: name}
			h.index = sync.OnceValue(func() overlap.Index[*candidate] { return overlap.NewIndex(h.list) })
			hosts[name] = h
		}
		h.list = append(h.list, newCandidate(&entries[i], h))
	}
	return hosts
}

// A protector is the state of one call of Protect.
type protector struct {
	options     *route.Options
	own, others map[string]*hostRoutes
	guards      map[guardKey][]*candidate // the protected entries
	problems    []Problem
}

type guardKey struct {
	host string // or everyHost
	target
}

const everyHost = "*"

func (p *protector) indexGuards() {
	for _, hosts := range []map[string]*hostRoutes{p.own, p.others} {
		for _, name := range slices.Sorted(maps.Keys(hosts)) {
			for _, g := range hosts[name].list {
				if g.isProtected() && g.Closed != CodeBypass {
					p.addGuard(g)
				}
			}
		}
	}
}

func (p *protector) addGuard(g *candidate) {
	list := []*candidate{g}
	if pattern, ok := overlap.Decoded(g.Pattern); ok {
		decoded := *g.Entry
		decoded.Pattern = pattern
		decoded.Close(CodeDropped) // no table has this pattern
		list = append(list, newCandidate(&decoded, g.home))
	}
	for i := range g.Backends {
		for _, host := range []string{g.home.name, everyHost} {
			key := guardKey{host, g.Backends[i].target(g.Entry)}
			p.guards[key] = append(p.guards[key], list...)
		}
	}
}

// findAliases records the further hosts under which a dialect repeats a path.
func (p *protector) findAliases(entries []Entry) {
	first := make(map[Source]string)
	for i := range entries {
		e := &entries[i]
		if e.Source.Kind != "Ingress" || len(e.Backends) == 0 || e.Closed == CodeBypass {
			continue
		}
		path, h := e.Source, p.own[e.host()]
		path.Part = ""
		if main, ok := first[path]; !ok {
			first[path] = h.name
		} else if main != h.name && !slices.Contains(h.aliasOf, main) {
			h.aliasOf = append(h.aliasOf, main)
		}
	}
}

// guardsNear iterates over the protected entries that the table does not try for h,
// although a route of h leads to their Service and may get their requests.
func (p *protector) guardsNear(h *hostRoutes) iter.Seq[*candidate] {
	hosts := []string{everyHost}
	if h.name != "" {
		hosts = []string{""}
		for _, name := range append([]string{h.name}, h.aliasOf...) {
			hosts = append(hosts, name)
			for _, rest, ok := strings.Cut(name, "."); ok; _, rest, ok = strings.Cut(rest, ".") {
				hosts = append(hosts, "*."+rest)
				if p.options == nil || !p.options.AnyDepthWildcard {
					break
				}
			}
		}
	}
	return func(yield func(*candidate) bool) {
		for to := range h.targets {
			for _, host := range hosts {
				for _, g := range p.guards[guardKey{host, to}] {
					tried := g.home == h || g.home.name == h.name && g.Source.Kind != h.list[0].Source.Kind
					if (!tried || g.isUnserved()) && !yield(g) {
						return
					}
				}
			}
		}
	}
}

// targets iterates over the distinct targets of the host's valid backends.
func (h *hostRoutes) targets(yield func(target) bool) {
	seen := make(map[target]bool)
	for _, r := range h.list {
		for i := range r.Backends {
			for _, to := range r.Backends[i].targets() {
				if !r.Backends[i].Invalid && !seen[to] {
					if seen[to] = true; !yield(to) {
						return
					}
				}
			}
		}
	}
}

// closeDetours returns the entries to add to h: a closed one for each protected path
// that has a detour there, preceded by the open paths within those.
func (p *protector) closeDetours(h *hostRoutes) []*candidate {
	var open, closed []*candidate
	seen := make(map[route.Pattern]bool)
	add := func(to *[]*candidate, e Entry, from *candidate) {
		e.Source, e.Pattern = from.Source, h.patternOf(from)
		e.Source.Part = strings.TrimSpace(e.Source.Part + " under " + cmp.Or(h.name, "*") + e.Pattern.Path)
		if from.When.Scheme == "" {
			e.When = from.When
		}
		*to, seen[e.Pattern] = append(*to, newCandidate(&e, nil)), !e.isConditional()
	}
	for g := range p.guardsNear(h) {
		if h.work++; h.name != "" && len(closed) > maxDetours {
			h.work = maxWork + 1
		}
		if h.work > maxWork {
			return nil
		}
		if seen[h.patternOf(g)] {
			continue
		}
		detour := h.detour(g)
		if detour == nil {
			continue
		}
		e := *g.Entry
		e.Close(CodeBypass)
		e.When.Scheme, e.Backends[0].Service = "", detour.Backends[0].Service
		add(&closed, e, g)
		p.report(g, detour)
		for inner := range g.home.index().Near(g.Beginning()) {
			if h.work++; g.home != h && !seen[h.patternOf(inner)] && inner.Exposes(g.Entry) && !detour.weakerThan(inner.Entry) && inner.within(g) {
				add(&open, *detour.Entry, inner)
			}
		}
	}
	return append(open, closed...)
}

func (p *protector) report(g, detour *candidate) {
	code, remedy := CodeBypass, "serve the path there too, or narrow that route"
	if g.isUnserved() {
		code, remedy = CodeDropped, "correct what keeps the path from being served"
	}
	p.problems = append(p.problems, Problem{
		Severity: Warning, Code: code, Source: g.Source, Related: []Source{detour.Source},
		Detail: fmt.Sprintf("the route %.128q would forward its requests without its protection, so %.64q answers 500 under %s: %s",
			detour.Pattern, g.Pattern.Path, cmp.Or(detour.Pattern.Host, "unknown hosts"), remedy),
	})
}

// repeats reports whether e has a policy from each annotation or field that one of guards
// comes from, as the copy of an object has.
func (e *Entry) repeats(guards policy.List) bool {
	return !slices.ContainsFunc(guards, func(g policy.Policy) bool {
		return !slices.ContainsFunc(e.Policies, func(p policy.Policy) bool { return strings.HasSuffix(p.Origin, g.Origin) })
	})
}

// isUnserved reports whether e is in no table.
func (e *Entry) isUnserved() bool { return e.Closed == CodeDropped || e.Closed == CodeUnmatched }

func (h *hostRoutes) patternOf(c *candidate) route.Pattern {
	return route.Pattern{Host: h.name, Path: c.Pattern.Path, Type: c.Pattern.Type}
}

// detour returns a route of h that takes requests for the path of g to its Service.
func (h *hostRoutes) detour(g *candidate) (found *candidate) {
	for r := range h.index().Near(g.Beginning()) {
		h.work++
		exposes := r.Exposes(g.Entry)
		// Whoever writes the same path under another host means that route to differ.
		// That cannot be said of a default backend or an alias.
		accidental := exposes && (r.Source.isDefault() && h.name == "" || slices.Contains(h.aliasOf, g.home.name) ||
			g.Closed == CodeDropped && g.home.name == h.name && !r.repeats(g.Policies))
		if !accidental && h.patternOf(r) == h.patternOf(g) && (!r.isConditional() && r.When.Scheme == "" || r.When.Key() == g.When.Key()) {
			return nil
		}
		if found == nil && exposes {
			if relation := g.Compare(&r.Path); relation >= overlap.Crossing || relation == overlap.Same && accidental {
				found = r
			}
		}
	}
	return found
}
