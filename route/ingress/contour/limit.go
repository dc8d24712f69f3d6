package contour

import (
	"reflect"

	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// An object can be included many times, by objects that are themselves included
// many times. The budget keeps the work linear. An object is measured in parts: the
// items of all lists, and long strings by their length.
const (
	maxDepth  = 32
	partBytes = 256
	partCost  = budget.Route / 4
	// creditPerPart is what a namespace gets for each part that it has written or includes.
	creditPerPart = 4 * partCost
	freeTests     = 2                // of headers and parameters, that a route may inherit
	testCost      = 2 * budget.Route // of each further one, which may be an expression to compile
)

// parts returns the number of parts in a value of an HTTPProxy.
func parts(v reflect.Value) (n int) {
	switch v.Kind() {
	case reflect.String:
		return v.Len() / partBytes
	case reflect.Pointer:
		return parts(v.Elem())
	case reflect.Slice:
		for i := range v.Len() {
			n += 1 + parts(v.Index(i))
		}
	case reflect.Struct:
		for i := range v.NumField() {
			n += parts(v.Field(i))
		}
	}
	return n
}

func (p *HTTPProxy) parts() int {
	return 1 + len(p.Unread) + parts(reflect.ValueOf(&p.Includes)) + parts(reflect.ValueOf(&p.Routes))
}

// A freeInclude is the first of an object by the roots of one namespace.
type freeInclude struct {
	namespace string
	of        *object
}

// payerFor returns the current root, as it pays for including o.
func (w *walk) payerFor(o *object) budget.Payer { return w.payer.With(o.source.Namespace) }

// pay charges the root for including o, which is free the first time that its namespace
// does so. Each route of o repeats the conditions of m, of which only the usual few are free.
func (w *walk) pay(o *object, m match) bool {
	items, tests := len(o.Routes)+len(o.Includes), max(m.tests()-freeTests, 0)
	cost, credit := budget.Cost(items)*budget.Cost(tests)*testCost, budget.Cost(0)
	if first := (freeInclude{w.root.Namespace, o}); w.free[first] {
		cost += max(budget.Routes(len(o.Routes)), budget.Cost(o.size)*partCost)
	} else {
		credit, w.free[first] = budget.Cost(o.size)*creditPerPart, true
	}
	allowance := w.allowances[o.source.Namespace]
	if allowance == nil {
		allowance = new(w.payerFor(o).Allowance(proxyKind))
		credit += w.credit
		w.credit = 0
		w.allowances[o.source.Namespace] = allowance
	}
	allowance.Pay(0, credit)
	return allowance.Pay(cost, 0)
}
