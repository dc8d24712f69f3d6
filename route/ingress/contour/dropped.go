package contour

// This file finds the guarded routes of the objects that are not served, so that no
// broader route takes their requests to the same Service.

import (
	"cmp"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// quiet returns f with a report whose entries and problems go nowhere.
func (f field) quiet() field {
	f = f.apart()
	f.Out = new(ingress.Translation)
	return f
}

// dropRoot records the guarded routes of a root that does not serve its host.
func (w *walk) dropRoot(spec field, root *object, host string) {
	w.begin(spec.quiet(), root, host)
	w.drop(spec, root, match{path: "/"})
}

// dropInclude records the guarded routes behind an include that is left out. m covers at
// least the requests that the include was meant for.
func (w *walk) dropInclude(f field, child *object, m match) {
	child.included = true
	if m.kind != kindPrefix {
		m.path, m.kind = m.beginning(), kindPrefix
	}
	withinBudget := w.pay(child, m)
	if withinBudget {
		served := w.prefixes
		w.prefixes = make(spellings)
		w.drop(f, child, m)
		w.prefixes = served
		return
	}
	// The routes of child are not read, so any of them may be guarded. A backend without a name
	// stands for all Services of child's namespace.
	e := m.entry()
	e.Source, e.Backends = f.Source, []ingress.Backend{{Service: ingress.Service{Namespace: child.source.Namespace}}}
	w.unpaid = append(w.unpaid, dialect.Refused(e, w.host))
}

// drop records the guarded routes of o and of what it includes.
func (w *walk) drop(spec field, o *object, inherited match) {
	spec = spec.quiet()
	spec.Source, spec.at.Key = o.source, "spec"
	spec.unread(o.Unread, nil)
	w.routes(spec, o.Routes, inherited, nil)
	w.dropped = append(w.dropped, dialect.Dropped(spec.Out.Entries...)...)
	o.visiting = true
	for i, in := range o.Includes {
		name := objectName{cmp.Or(in.Namespace, o.source.Namespace), in.Name}
		child, f := w.objects[name], spec.item("includes", i)
		if child != nil && !child.visiting && f.mayInclude(name) {
			m, _ := inherited.join(f, in.Conditions)
			w.dropInclude(f, child, m)
		}
	}
	o.visiting = false
}
