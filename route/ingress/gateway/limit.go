package gateway

// This file keeps an HTTPRoute from expanding without bound. The API limits the length of each list, but a route
// makes an entry for every combination of a hostname, a match and a listener. Those entries are charged to the
// budget of the route's namespace, at up to three points:
//
//  1. expansion.allows charges the copies of each match for the hostnames, before they are made.
//  2. attacher.fits charges the copies for the listeners. If 1 or 2 fails, all its Gateways reject the route.
//  3. Where a Gateway rejects a route, for whatever reason, no other route may serve its guarded /admin.
//     attacher.protectRejected charges the closed copies of such paths. If that fails too, the namespace's
//     routes to the Service of /admin are closed on that Gateway: the Service is withheld.
//
// Allowance.Pay(cost, credit) reports whether the cost beyond the credit fits the budget. Each match brings
// credit for a few entries, so ordinary routes draw nothing. Only 2 counts entries that are served. 1 and 3 each
// charge a separate account with the same limit (Scratch), so an entry that 2 counts too is not paid for twice.

import (
	"maps"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

func (r *HTTPRoute) payer(ledger *budget.Ledger) budget.Payer {
	return budget.Payer{Ledger: ledger, Kind: routeKind, Namespace: r.namespace(), Name: r.Name, Created: r.Created}
}

// credit returns what the matches of r may cost without drawing on the budget. Matches beyond the API's limit
// (maxTotal) bring none.
func (r *HTTPRoute) credit() budget.Cost {
	matches := 0
	for _, rule := range r.Rules {
		matches += max(len(rule.Matches), 1)
	}
	return budget.Cost(min(max(matches, 1), maxTotal)) * budget.PerPath
}

// An expansion limits how many entries are made by repeating matches for hostnames, which happens
// before the listeners are known. For begin and allows, nil sets no limit. An attacher always has one.
type expansion struct {
	ledger   *budget.Ledger
	attaches func(*HTTPRoute) bool
	current  budget.Allowance // of the route that is being translated
	// unserved are the routes whose hostnames have exceeded the budget. Each of their remaining matches gets
	// only one entry, without a host, which is enough to protect the match if it is guarded.
	unserved map[*HTTPRoute]bool
}

func (x *expansion) begin(r *HTTPRoute) {
	switch {
	case x == nil:
	case x.attaches(r):
		x.current = r.payer(x.ledger).Scratch("hostnames")
	default: // a separate account, so that a route without a listener takes nothing from the others
		x.current = r.payer(x.ledger).Scratch("hostnames without a listener")
	}
}

// allows reports whether so many entries may be made of one match of the current route.
func (x *expansion) allows(r *HTTPRoute, entries int) bool {
	if x == nil {
		return true
	}
	if x.unserved[r] {
		return false
	}
	withinBudget := x.current.Pay(budget.Routes(entries), budget.PerPath)
	if !withinBudget {
		x.unserved[r] = true
	}
	return withinBudget
}

// attaches reports whether r may get a listener.
func (a *attacher) attaches(r *HTTPRoute) bool {
	inferAll := a.opts.InferListeners && len(a.gateways) == 0
	hosts, listeners := readHosts(r.unreported(), r.Hostnames), make(map[*AttachedListener]bool)
	return inferAll || slices.ContainsFunc(r.Parents[:min(len(r.Parents), maxParents)], func(p ParentRef) bool {
		parent := r.parent(p)
		if g, known := a.index[parent]; known {
			return a.bind(listeners, &a.gateways[g], p, r.namespace(), hosts).holds()
		}
		return a.opts.InferListeners && parent.Kind != gatewayKind
	})
}

// fits reports whether the budget covers a copy of the entries of r on each listener, and charges it.
func (a *attacher) fits(r *HTTPRoute, entries []ingress.Entry, listeners map[*AttachedListener]bool) bool {
	if a.expansion.unserved[r] {
		return len(listeners) == 0 // without listeners it makes no copies, and needs no error about the budget
	}
	var meter dialect.Meter
	byHost, total := make(map[string]budget.Cost), budget.Cost(0)
	for i := range entries {
		byHost[entries[i].Pattern.Host] += meter.Cost(&entries[i])
	}
	for l := range listeners {
		for host, cost := range byHost {
			if l.intersects(host) {
				total += cost
			}
		}
	}
	allowance := r.payer(a.expansion.ledger).Allowance(routeKind)
	return allowance.Pay(total, r.credit())
}

// A withheld is a Service that the routes of one namespace must not reach on one Gateway, because
// a rejected route guards it, and the budget does not suffice to protect that route's paths one by one.
type withheld struct {
	gateway   int
	namespace string
	to        ingress.Target
}

// dropped returns closed copies of the guarded entries of a route that is not served. They name only the
// Services that the route may refer to, or anybody could close the paths of another namespace.
func (a *attacher) dropped(entries []ingress.Entry) []ingress.Entry {
	list := dialect.Dropped(entries...)
	for i := range list {
		e := &list[i]
		e.Backends = slices.DeleteFunc(e.Backends, func(b ingress.Backend) bool {
			return b.Service.Name != "" && !mayRefer(e.Source.Namespace, b.Service, a.c)
		})
	}
	return slices.DeleteFunc(list, func(e ingress.Entry) bool { return len(e.Backends) == 0 })
}

// protectRejected keeps other routes from serving the guarded paths of r on the Gateways that reject r, which
// are given by index. dropped are closed copies of those paths, and each listener will need its own.
func (a *attacher) protectRejected(r *HTTPRoute, gateways map[int]bool, dropped []ingress.Entry) {
	allowance := r.payer(a.expansion.ledger).Scratch("refused routes")
	allowance.Pay(0, r.credit()) // deposits the credit once for all Gateways
	for _, g := range slices.Sorted(maps.Keys(gateways)) {
		listeners := a.inferred // the index after the last Gateway stands for the inferred listeners
		if g < len(a.gateways) {
			listeners = a.gateways[g].Listeners
		}
		if !a.expansion.unserved[r] {
			withinBudget := allowance.Pay(budget.Routes(len(dropped)*len(listeners)), 0)
			if withinBudget {
				a.unserved[g] = append(a.unserved[g], dropped...) // protected later, with the listeners
				continue
			}
		}
		// The budget does not cover the copies, or did not cover the hostnames of r. Withhold whole Services.
		for i := range dropped {
			e := &dropped[i]
			for j := range e.Backends {
				a.withheld[withheld{g, e.Source.Namespace, e.Backends[j].Target(e.Source)}] = e.Source.Object()
			}
		}
	}
}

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

// withholder reports whether e leads to a Service that is withheld on Gateway g, and returns the
// rejected route that guards the Service.
func (a *attacher) withholder(g int, e *ingress.Entry) (by ingress.Source, found bool) {
	for i := range e.Backends {
		b := &e.Backends[i]
		// A Target without a name stands for all Services of its namespace.
		for _, to := range []ingress.Target{b.Target(e.Source), {Namespace: b.Service.Namespace}} {
			by, found = a.withheld[withheld{g, e.Source.Namespace, to}]
			if found && !b.Invalid {
				return by, true
			}
		}
	}
	return by, false
}
