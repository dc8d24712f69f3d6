package ingress

// This file closes a guarded path that is not served, where a wider host would get its requests.
// If the guarded Ingress for admin.shop.example is rejected, the table lacks that host, and an open
// *.shop.example takes its place. A stand-in under the wildcard would close the path for all other
// hosts too, so it has to be under the path's own host.
//
// Most tables stay with one host, so in those the stand-in would hide the wildcard from the host's
// other paths. It then belongs into a later table, from which it overrules the wildcard; see site.Join.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// closeUnserved protects the unserved paths among outside from the wider hosts of t. If hasLaterTable
// is set, it returns the stand-ins that belong there. Otherwise it reports the paths that stay open.
func (t *Translation) closeUnserved(outside []Entry, options *route.Options, hasLaterTable bool) (later []Entry) {
	type key struct {
		Source
		match
	}
	p := protector{options: options}
	_, p.hosts = groupByHost(t.Entries, nil, options)
	hosts, _ := groupByHost(outside, nil, options)
	seen := make(map[key]bool) // a path can be both in t.Outside and among the others
	for _, h := range hosts {
		for _, g := range h.unserved() {
			detour, k := p.widerDetour(g), key{g.Source, h.matchOf(g)}
			if detour == nil || seen[k] || route.Validate(g.Pattern, g.When, options) != nil {
				continue
			}
			seen[k] = true
			standIn := h.copyOf(g, Entry{Closed: CodeDropped})
			standIn.standIn(g, detour)
			standIn.Pattern.Priority = p.hosts[h.name].lowestPriority() - 1
			isClosed := true
			switch {
			case options.TryNextHost, !hasLaterTable && g.isWholeHost():
				t.Entries = append(t.Entries, *standIn.Entry)
			case hasLaterTable:
				later = append(later, *standIn.Entry)
			default:
				isClosed = false
			}
			t.Problems = append(t.Problems, reportUnserved(g, detour, isClosed))
		}
	}
	return later
}

// unserved returns the guarded paths of h that are in no table. Those of a refused host are left to
// protect_refused.go.
func (h *hostRoutes) unserved() (list []*candidate) {
	for _, g := range h.list {
		if g.isUnserved() && !g.isRefused() {
			list = append(list, g.withDecoded()...)
		}
	}
	return list
}

// widerDetour returns a route of a wider host that takes requests for g to its Service, or nil. Even a
// more specific route counts, because it would never get a request for that host if g were served.
func (p *protector) widerDetour(g *candidate) *candidate {
	if own := p.hosts[g.home.name]; own != nil && (!p.options.TryNextHost || own.firstToTake(g) != nil) {
		return nil
	}
	for _, h := range p.widerHosts(g.home.name, p.hosts) {
		if h.name == g.home.name {
			continue
		}
		if h.work > maxWork {
			return h.list[0] // unchecked, and so taken for a detour
		}
		taker := h.firstToTake(g)
		for r := range h.index().Near(g.Beginning()) {
			h.work++
			isExposed := r.Exposes(g.Entry) && g.Compare(&r.Path) != overlap.Apart
			if isExposed && (taker == nil || !h.triesBefore(taker, r)) {
				return r
			}
		}
		if taker != nil {
			return nil
		}
	}
	return nil
}

// firstToTake returns the first route of h that plainly gets all remaining requests for the path of g, or nil.
func (h *hostRoutes) firstToTake(g *candidate) (first *candidate) {
	for r := range h.index().Near(g.Beginning()) {
		h.work++
		if h.work > maxWork {
			break
		}
		if r.takesAllOf(g) && (first == nil || h.triesBefore(r, first)) {
			first = r
		}
	}
	return first
}

// takesAllOf reports whether r has no conditions, and has the path of g or is a prefix above it.
func (r *candidate) takesAllOf(g *candidate) bool {
	isSame := r.Pattern.Path == g.Pattern.Path && r.Pattern.Type == g.Pattern.Type
	isPrefix := r.Pattern.Type == route.Prefix || r.Pattern.Type == route.TextPrefix
	isAbove := isPrefix && strings.HasPrefix(g.Beginning(), strings.TrimSuffix(r.Beginning(), "/")+"/")
	return !r.isConditional() && r.When.Scheme == "" && (isSame || isAbove && r.Covers(&g.Path))
}

func (g *candidate) isWholeHost() bool {
	return g.Beginning() == "/" && !g.isConditional() && (g.Pattern.Type == route.Prefix || g.Pattern.Type == route.TextPrefix)
}

// lowestPriority returns that of the routes of h, which may be nil, or 1 if that is lower.
func (h *hostRoutes) lowestPriority() int {
	if h == nil {
		return 1
	}
	return slices.MinFunc(h.list, func(a, b *candidate) int { return a.Pattern.Priority - b.Pattern.Priority }).Pattern.Priority
}

func reportUnserved(g, detour *candidate, isClosed bool) Problem {
	p := Problem{Severity: Warning, Code: CodeDropped, Nature: CodeDropped.Nature(), Source: g.Source, Related: []Source{detour.Source}}
	p.Detail = fmt.Sprintf("%s forwards the requests for %.64q under %s without its protection: %s",
		detour.describe(), g.Pattern.Path, g.home.name, remedyForUnserved)
	if isClosed {
		p.Status, p.Detail = 500, closedDetail(g, detour, g.home.name, remedyForUnserved)
	}
	return p
}
