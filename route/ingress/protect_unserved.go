package ingress

// This file closes a guarded path that is not served, where a wider host would get its requests.
// If the guarded Ingress for admin.shop.example is rejected, the table lacks that host, and an open
// *.shop.example takes its place. A stand-in under the wildcard would close the path for all other
// hosts too, so it has to be under the path's own host.
//
// Most tables stay with one host, so in those the stand-in would hide the wildcard from the host's
// other paths. In any table it would also take the requests for other Services. So where tables are
// joined, it goes into a last one, from which it overrules only the routes that expose it.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// A lastTable is iningress.LastTable. It is nil if t is served alone.
type lastTable = func(unserved, standIn *Entry) (isAdded bool)

// closeUnserved protects the unserved paths among outside from the wider hosts of t.
func (t *Translation) closeUnserved(outside []Entry, options *route.Options, addToLast lastTable) {
	p := protector{options: options}
	_, p.hosts = groupByHost(t.Entries, options)
	hosts, _ := groupByHost(outside, options)
	isAlone := addToLast == nil
	closesHost := func(g *candidate) bool { return g.isWholeHost() && p.widerDetour(g) != nil }
	for _, h := range hosts {
		paths, priority := h.unserved(), p.hosts[h.name].priorityBehind()
		isClosedWhole := isAlone && slices.ContainsFunc(paths, closesHost)
		for _, g := range paths {
			detour := p.widerDetour(g)
			if detour == nil || route.Validate(g.Pattern, g.When, options) != nil {
				continue
			}
			standIn := h.copyOf(g, Entry{Closed: CodeDropped})
			standIn.standIn(g, detour)
			isOwnKind := g.Source.Kind == detour.Source.Kind // a Gateway can be served without the other tables
			switch {
			case options.TryNextHost && (isAlone || isOwnKind), isClosedWhole:
				standIn.Pattern.Priority = priority
				t.Add(Translation{Entries: []Entry{*standIn.Entry}, Problems: []Problem{closedBelow(g, detour)}})
			case isAlone:
				t.Problems = append(t.Problems, openBelow(g, detour))
			default:
				isAdded := addToLast(g.Entry, standIn.Entry)
				if isAdded {
					t.Problems = append(t.Problems, closedBelow(g, detour))
				}
			}
		}
	}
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
		taker := h.firstToTake(g)
		detour := h.detourBefore(taker, g)
		if detour != nil || taker != nil {
			return detour
		}
	}
	return nil
}

// detourBefore returns a route of h that exposes g and is not tried after taker, which may be nil.
func (h *hostRoutes) detourBefore(taker, g *candidate) *candidate {
	var some *candidate
	for to := range g.targets {
		some = cmp.Or(some, h.routeTo(to))
	}
	if some == nil || h.work > maxWork { // past the limit, any route to the Service counts
		return some
	}
	for r := range h.index().Near(g.Beginning()) {
		h.work++
		isExposed := r.Exposes(g.Entry) && g.Compare(&r.Path) != overlap.Apart
		if isExposed && (taker == nil || !h.triesBefore(taker, r)) {
			return r
		}
	}
	return nil
}

// firstToTake returns the first route of h that plainly gets all remaining requests for the path of g, or nil.
func (h *hostRoutes) firstToTake(g *candidate) (first *candidate) {
	for r := range h.index().Near(g.Beginning()) {
		h.work++
		if len(r.Beginning()) > len(g.Beginning()) || h.work > maxWork { // the shorter ones come first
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

// priorityBehind returns a priority that is below those of the routes of h, which may be nil.
func (h *hostRoutes) priorityBehind() (priority int) {
	if h != nil {
		for _, r := range h.list {
			priority = min(priority, r.Pattern.Priority-1)
		}
	}
	return priority
}

func closedBelow(g, detour *candidate) Problem {
	p := openBelow(g, detour)
	p.Status, p.Detail = 500, closedDetail(g, detour, g.home.name, remedyForUnserved)
	return p
}

func openBelow(g, detour *candidate) Problem {
	return Problem{
		Severity: Warning, Code: CodeDropped, Nature: CodeDropped.Nature(), Source: g.Source, Related: []Source{detour.Source},
		Detail: fmt.Sprintf("%s forwards the requests for %.64q under %s without its protection: %s",
			detour.describe(), g.Pattern.Path, g.home.name, remedyForUnserved),
	}
}
