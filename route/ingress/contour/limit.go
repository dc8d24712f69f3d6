package contour

import (
	"reflect"

	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// An object can be included many times, by objects that are themselves included many times.
// Charging each include to a budget (see package budget) keeps the work linear. The size of an
// object is measured in parts: one for each item of a list, and one for each partBytes of a string.
const (
	maxDepth  = 32
	partBytes = 256
	partCost  = budget.Route / 4
	// creditPerPart is the credit for each part of a root, and of an object when it is first included.
	creditPerPart = 4 * partCost
	freeTests     = 2                // how many header and query conditions a route may inherit at no cost
	testCost      = 2 * budget.Route // the cost of each further condition, which may be an expression to compile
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
		for _, field := range v.Fields() {
			n += parts(field)
		}
	}
	return n
}

func (p *HTTPProxy) parts() int {
	return 1 + len(p.Unread) + parts(reflect.ValueOf(&p.Includes)) + parts(reflect.ValueOf(&p.Routes))
}

// A freeInclude identifies an object together with a namespace whose roots include it. The first
// such include is not charged for the size of the object.
type freeInclude struct {
	namespace string
	of        *object
}

// payerFor returns the budget.Payer that is charged when the current root includes o.
func (w *walk) payerFor(o *object) budget.Payer { return w.payer.With(o.source.Namespace) }

// pay charges the current root for including o, and reports whether the budget covers that. The size
// of o is charged unless this is the first time that a root of this namespace includes it. Each route
// and include of o also inherits the conditions of m, and those beyond freeTests are always charged.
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
