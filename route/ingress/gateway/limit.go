package gateway

// The API limits each list, but not the product of hostnames, matches and listeners.

import (
	"maps"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

func (r *HTTPRoute) payer(ledger *budget.Ledger) budget.Payer {
	return budget.Payer{Ledger: ledger, Object: budget.Object{Kind: routeKind, Namespace: r.namespace(), Name: r.Name, Created: r.Created}}
}

// credit returns what the matches of r may cost without drawing on the budget.
func (r *HTTPRoute) credit() budget.Cost {
	matches := 0
	for _, rule := range r.Rules {
		matches += max(len(rule.Matches), 1)
	}
	return budget.Cost(min(max(matches, 1), maxTotal)) * budget.PerPath
}

// An expansion bounds the entries that are made before their listeners are known. A nil one does not.
type expansion struct {
	ledger   *budget.Ledger
	attaches func(*HTTPRoute) bool
	current  budget.Allowance
	// refused are the routes whose further matches have only one entry, without a host. That is
	// enough to protect their guarded paths.
	refused map[*HTTPRoute]bool
}

func (x *expansion) begin(r *HTTPRoute) {
	switch {
	case x == nil:
	case x.attaches(r):
		x.current = r.payer(x.ledger).Scratch("hostnames")
	default: // it must not use up what the routes need that are served
		x.current = r.payer(x.ledger).Scratch("hostnames without a listener")
	}
}

// allows reports whether so many entries may be made of one match of the current route.
func (x *expansion) allows(r *HTTPRoute, entries int) bool {
	if x == nil {
		return true
	}
	if x.refused[r] {
		return false
	}
	withinBudget := x.current.Pay(budget.Routes(entries), budget.PerPath)
	if !withinBudget {
		x.refused[r] = true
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

// fits pays for repeating the entries of r for its listeners, and reports whether it could.
func (a *attacher) fits(r *HTTPRoute, entries []ingress.Entry, listeners map[*AttachedListener]bool) bool {
	if a.expansion.refused[r] {
		return len(listeners) == 0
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

// A withheld is a Service to which the routes of one namespace may not lead on one Gateway.
type withheld struct {
	gateway   int
	namespace string
	to        ingress.Target
}

// refuse keeps other routes of some Gateways from serving the guarded paths of a route that they
// do not accept. If there are too many to repeat for each listener, it withholds their Services.
func (a *attacher) refuse(r *HTTPRoute, gateways map[int]bool, dropped []ingress.Entry) {
	allowance := r.payer(a.expansion.ledger).Scratch("refused routes")
	allowance.Pay(0, r.credit())
	for _, g := range slices.Sorted(maps.Keys(gateways)) {
		listeners := a.inferred
		if g < len(a.gateways) {
			listeners = a.gateways[g].Listeners
		}
		if !a.expansion.refused[r] {
			withinBudget := allowance.Pay(budget.Routes(len(dropped)*len(listeners)), 0)
			if withinBudget {
				a.refused[g] = append(a.refused[g], dropped...)
				continue
			}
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
			by, found = a.withheld[withheld{g, e.Source.Namespace, to}]
			if found && !b.Invalid {
				return by, true
			}
		}
	}
	return by, false
}
