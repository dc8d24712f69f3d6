package budget

// This file keeps the accounts of the namespaces. If a budget is too small for all objects, the
// oldest ones get it.

import (
	"maps"
	"slices"
)

// A Ledger has the accounts of one translation. It is not safe for concurrent use.
type Ledger struct {
	limit    Cost
	accounts map[accountKey]*account
	// Protection is the work that ingress.Translation.Protect has spent on the guards of each
	// namespace, in all tables. It has a limit of its own, so that no new object can keep an older
	// one from being protected by using up the account.
	Protection map[string]int64
}

// unlimited is more routes than any machine holds, and few enough for their cost to fit.
const unlimited = 1 << 40

// New returns a Ledger in which each namespace may draw the given number of routes. 0 stands for
// the default, and a negative number for no limit.
func New(routes int) *Ledger {
	limit := min(Cost(routes), unlimited)
	switch {
	case routes == 0:
		limit = Default
	case routes < 0:
		limit = unlimited
	}
	return &Ledger{limit: limit * Route}
}

// Limit returns what a namespace may draw.
func (l *Ledger) Limit() Cost { return l.limit }

// Run returns the result of translate, which pays for its routes through l. It may call translate
// twice.
//
// A translation takes one dialect and one kind of object after the other, so a newer object may
// pay before the cost of an older one is known. In the first round each stage may therefore draw
// the whole limit. If the stages together have overdrawn an account, Run divides its limit among the
// objects, oldest first, and a second round lets each object draw only what it was granted.
func (l *Ledger) Run[T any](translate func() T) T {
	first := translate()
	if !slices.ContainsFunc(slices.Collect(maps.Values(l.accounts)), (*account).isOverdrawn) {
		return first
	}
	for key, a := range l.accounts {
		l.accounts[key] = newAccount(a.limit, a.grants())
	}
	return translate()
}

type accountKey struct {
	purpose            string // the stage for [Payer.Scratch], and empty for routes that are served
	namespace, partner string // partner is set only for the account of a pair of namespaces
	shared             bool   // it is the second account of namespace; see [Allowance.accounts]
}

func (l *Ledger) account(key accountKey, limit Cost) *account {
	if l.accounts == nil {
		l.accounts = make(map[accountKey]*account)
	}
	if l.accounts[key] == nil {
		l.accounts[key] = newAccount(limit, nil)
	}
	return l.accounts[key]
}

type account struct {
	limit    Cost
	total    Cost
	byStage  map[string]Cost
	byObject map[Object]Cost
	granted  map[Object]Cost // what each object may draw in the second round of Run; nil if not overdrawn
}

func newAccount(limit Cost, granted map[Object]Cost) *account {
	return &account{limit: limit, byStage: make(map[string]Cost), byObject: make(map[Object]Cost), granted: granted}
}

// A draft is a request to draw on an account.
type draft struct {
	object Object
	stage  string
	amount Cost
}

func (a *account) covers(d draft) bool {
	own := a.byObject[d.object] + d.amount
	if a.granted != nil && own > a.granted[d.object] {
		return false
	}
	return own <= a.limit && a.byStage[d.stage]+d.amount <= a.limit
}

func (a *account) draw(d draft) {
	a.total += d.amount
	a.byStage[d.stage] += d.amount
	a.byObject[d.object] += d.amount
}

func (a *account) isOverdrawn() bool { return a.total > a.limit }

// grants divides an overdrawn account among its objects. From the oldest to the newest, each is
// granted what it has drawn if that still fits the limit. It returns nil if the account is not overdrawn.
func (a *account) grants() map[Object]Cost {
	if !a.isOverdrawn() {
		return nil
	}
	granted, total := make(map[Object]Cost), Cost(0)
	for _, o := range slices.SortedFunc(maps.Keys(a.byObject), compare) {
		if drawn := a.byObject[o]; total+drawn <= a.limit {
			granted[o] = drawn
			total += drawn
		}
	}
	return granted
}

// A Carrier is embedded in ingress.Cluster, which takes a Ledger to the translators without
// showing it in its API.
type Carrier struct{ ledger *Ledger }

func (c *Carrier) carrier() *Carrier { return c }

type cluster interface{ carrier() *Carrier }

// Carried returns the Ledger of an *ingress.Cluster, or nil.
func Carried(c cluster) *Ledger { return c.carrier().ledger }

// Carry sets the Ledger of an *ingress.Cluster, which must be the caller's own copy.
func Carry(c cluster, l *Ledger) { c.carrier().ledger = l }

// LedgerOf returns the Ledger that c carries, or else New(routes).
func LedgerOf(c cluster, routes int) *Ledger {
	if l := Carried(c); l != nil {
		return l
	}
	return New(routes)
}

// Refused is the Source.Part of the entries with ingress.RoleOverBudget.
const Refused = "over budget"
