package gateway

// The API limits each list, but not the product of hostnames, matches and listeners.

import (
	"maps"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// fits reports whether the entries of one route may be repeated for its listeners.
func fits(entries []ingress.Entry, listeners map[*AttachedListener]bool) bool {
	var meter dialect.Meter
	byHost, total := make(map[string]int), int64(0)
	for i := range entries {
		byHost[entries[i].Pattern.Host] += meter.Cost(&entries[i])
	}
	for l := range listeners {
		for host, cost := range byHost {
			if l.intersects(host) {
				total += int64(cost)
			}
		}
	}
	return total <= dialect.MaxRoutes*dialect.RouteCost
}

// A withheld is a Service to which the routes of one namespace may not lead on one Gateway.
type withheld struct {
	gateway   int
	namespace string
	to        ingress.Target
}

// refuse keeps other routes of some Gateways from serving the guarded paths of a route that they
// do not accept. If there are too many to repeat for each listener, it withholds their Services.
func (a *attacher) refuse(gateways map[int]bool, dropped []ingress.Entry) {
	left := dialect.MaxRoutes
	for _, g := range slices.Sorted(maps.Keys(gateways)) {
		listeners := a.inferred
		if g < len(a.gateways) {
			listeners = a.gateways[g].Listeners
		}
		if left -= len(dropped) * len(listeners); left >= 0 {
			a.refused[g] = append(a.refused[g], dropped...)
			continue
		}
		for i := range dropped {
			e := &dropped[i]
			a.withheld[withheld{g, e.Source.Namespace, e.Backends[0].Target(e.Source)}] = e.Source.Object()
		}
	}
}

// closeWithheld closes the entries of Gateway g that lead to a withheld Service.
func (a *attacher) closeWithheld(g int, listeners []AttachedListener) {
	reported := make(map[ingress.Source]bool)
	for i := 0; i < len(listeners) && len(a.withheld) > 0; i++ {
		for j := range listeners[i].Entries {
			e := &listeners[i].Entries[j]
			by, found := a.withholder(g, e)
			if !found {
				continue
			}
			if report := a.spec(e.Source.Object()); !reported[report.Source] {
				reported[report.Source] = true
				report.Error(ingress.CodeBypass, rewrite.Origin{}, "a route that is not served has too many guarded paths to check, so the rules that may lead to their Services answer 500: correct that route").Status = 500
				report.Relate(by)
			}
			e.Close(ingress.CodeBypass)
		}
	}
}

// withholder returns the route for whose sake e has to be closed.
func (a *attacher) withholder(g int, e *ingress.Entry) (by ingress.Source, found bool) {
	for i := range e.Backends {
		b := &e.Backends[i]
		for _, to := range []ingress.Target{b.Target(e.Source), {Namespace: b.Service.Namespace}} {
			if by, found = a.withheld[withheld{g, e.Source.Namespace, to}]; found && !b.Invalid {
				return by, true
			}
		}
	}
	return by, false
}
