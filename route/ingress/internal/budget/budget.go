// Package budget bounds what the objects of a namespace multiply. Aliases, snippets, middlewares,
// hostnames and includes are repeated for each path, so without a bound a few small objects could
// make more routes than a proxy has memory for.
//
// An object pays for each kind of repetition through an [Allowance]. Every path brings some credit,
// and only what exceeds that is drawn from the namespace's account in the [Ledger]. Ordinary
// objects draw nothing, and so are served even if the account is empty.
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

// A Payer is an object in one translation.
type Payer struct {
	Ledger *Ledger
	Object
	// Partner, unless it is empty, is another namespace whose objects take part in the repetition,
	// as when one Ingress has the aliases and another the paths. See [Allowance.accounts].
	Partner string
}

// With returns p for the repetitions in which the objects of a namespace take part.
func (p Payer) With(namespace string) Payer {
	p.Partner = namespace
	if namespace == p.Namespace {
		p.Partner = ""
	}
	return p
}

// Budget describes what p draws on, for a message.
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

// Scratch returns a new Allowance for work that has to be done before its routes can be paid for.
// Each such stage has an account of its own, so that nothing is counted twice.
func (p Payer) Scratch(stage string) Allowance {
	return Allowance{payer: p, stage: stage, purpose: stage}
}

// An Allowance is what one object has spent on one kind of repetition.
type Allowance struct {
	payer          Payer
	stage, purpose string
	spent          Cost // less the credit
	drawn          Cost // the most that spent has been
}

// Pay takes a cost and a credit if the accounts cover the difference, and reports whether they do.
func (a *Allowance) Pay(cost, credit Cost) bool {
	spent := a.spent + cost - credit
	if spent > a.drawn {
		d := draft{object: a.payer.Object, stage: a.stage, amount: spent - a.drawn, ofKind: spent}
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

// accounts returns those that a draws on. What two namespaces multiply together comes from a
// second account of each, so that neither can use up what the other needs for itself. The two may
// take only half of those, which leaves the rest to their other partners.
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
