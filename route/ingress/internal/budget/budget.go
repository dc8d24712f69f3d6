// Package budget limits the number of routes that the objects of a namespace expand into. Aliases,
// snippets, middlewares, hostnames and includes are repeated for each path: 1,000 paths with 50
// aliases make 50,000 more routes. Without a limit, a few small objects could make more routes than
// a proxy has memory for.
//
// The package and its callers use these words:
//
//   - Each namespace has an account in the [Ledger]. The limit of that account is its budget.
//   - To pay for routes is to check with [Allowance.Pay] that they fit the budget, and to count them
//     if they do. Routes that do not fit are refused.
//   - Credit is cost that is not counted, such as [PerPath] for each path. Only the cost beyond the
//     credit is drawn from the account. Ordinary objects stay within their credit, and so are
//     served even if the budget is used up.
//   - A stage is one loop over the objects of a translation, such as the one in which a dialect
//     writes its paths.
package budget

import (
	"cmp"
	"fmt"
	"time"
)

// Default is the number of routes that a namespace may draw.
const Default = 25_000

// A Cost is roughly in bytes of memory.
type Cost int64

const (
	// Route is the cost of a route, and of a rule or an expression to compile.
	Route Cost = 2048
	// PerPath is the credit that each path brings.
	PerPath = 4 * Route
)

// Routes returns the cost of n routes.
func Routes(n int) Cost { return Cost(n) * Route }

// An Object is an Ingress, an HTTPRoute or an HTTPProxy.
type Object struct {
	Kind, Namespace, Name string
	Created               time.Time
}

// compare orders the objects from the oldest to the newest.
func compare(a, b Object) int {
	return cmp.Or(
		a.Created.Compare(b.Created),
		cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Kind, b.Kind),
	)
}

// A Payer is an object whose routes are counted, with the Ledger of the current translation.
type Payer struct {
	Ledger *Ledger
	Object
	// Partner, unless it is empty, is another namespace whose objects take part in the repetition,
	// as when one Ingress has the aliases and another the paths. See [Allowance.accounts].
	Partner string
}

// With returns p with namespace as its Partner, or without a Partner if that is its own namespace.
func (p Payer) With(namespace string) Payer {
	p.Partner = namespace
	if namespace == p.Namespace {
		p.Partner = ""
	}
	return p
}

// Budget describes the budget that applies to p, for use in a message.
func (p Payer) Budget() string {
	routes := p.Ledger.limit / Route
	if p.Partner != "" {
		return fmt.Sprintf("the budget for what namespaces %.64s and %.64s multiply together, which is at most %d routes", p.Namespace, p.Partner, routes/2)
	}
	return fmt.Sprintf("the budget of %d routes that the objects of namespace %.64s share", routes, p.Namespace)
}

// Allowance returns a new Allowance for routes that are served. stage names the loop that pays,
// which has to visit the objects from the oldest to the newest.
func (p Payer) Allowance(stage string) Allowance { return Allowance{payer: p, stage: stage} }

// Scratch returns a new Allowance for work that has to be done before it is known how many routes
// result. Those routes are paid for later through another Allowance, so each stage of such work has
// a separate account, and nothing counts twice against the same one.
func (p Payer) Scratch(stage string) Allowance {
	return Allowance{payer: p, stage: stage, purpose: stage}
}

// An Allowance is what one object has spent on one kind of repetition.
type Allowance struct {
	payer          Payer
	stage, purpose string // for purpose, see accountKey
	spent          Cost   // all costs minus all credits so far
	drawn          Cost   // what was drawn from the accounts, which is the most that spent has been
}

// Pay adds cost minus credit to what a has spent, and reports whether that fits the budget. If it
// does not, nothing is recorded. Credit that is left over counts towards later calls.
func (a *Allowance) Pay(cost, credit Cost) bool {
	spent := a.spent + cost - credit
	if spent > a.drawn {
		d := draft{object: a.payer.Object, stage: a.stage, amount: spent - a.drawn}
		accounts := a.accounts()
		for _, from := range accounts {
			if !from.covers(d) {
				return false
			}
		}
		for _, from := range accounts {
			from.draw(d)
		}
		a.drawn = spent
	}
	a.spent = spent
	return true
}

// accounts returns the accounts that a draws on, each for the full amount.
//
// Routes that two namespaces cause together count against a second account of each namespace, so
// that neither can use up what the other needs for its own objects. They also count against an
// account of the pair with half the limit, which leaves the other half to other partners.
func (a *Allowance) accounts() []*account {
	l, own, partner := a.payer.Ledger, a.payer.Namespace, a.payer.Partner
	if partner == "" {
		return []*account{l.account(accountKey{purpose: a.purpose, namespace: own}, l.limit)}
	}
	return []*account{
		l.account(accountKey{purpose: a.purpose, namespace: own, shared: true}, l.limit),
		l.account(accountKey{purpose: a.purpose, namespace: partner, shared: true}, l.limit),
		l.account(accountKey{purpose: a.purpose, namespace: min(own, partner), partner: max(own, partner)}, l.limit/2),
	}
}
