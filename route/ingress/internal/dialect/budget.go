package dialect

// This file counts the entries of an Ingress against the route budget of its namespace, and closes
// the paths that exceed it. Package budget defines the words pay, credit, draw and stage.

import (
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// Ledger returns the Ledger of the translation that c belongs to. It returns a new one if c is nil,
// or if neither a Dispatcher nor the loader has given c one.
func Ledger(c *ingress.Cluster) *budget.Ledger {
	if c == nil {
		return budget.New(0)
	}
	return budget.LedgerOf(c, c.RouteBudget)
}

// WithoutLedger returns c, which may be nil, for a translation that is not charged to the current one.
func WithoutLedger(c *ingress.Cluster) *ingress.Cluster {
	if c == nil {
		return nil
	}
	c = new(*c)
	budget.Carry(c, nil)
	return c
}

// RaiseBudget returns the remedy for what the budget does not cover.
func RaiseBudget() *ingress.Remedy { return ingress.Suggest(ingress.OptionRouteBudget) }

// firstPathCredit is extra credit for the first path of an Ingress. The routes that annotations add
// to a single path have not been multiplied yet, so they need no limit.
const firstPathCredit = 16 * budget.Route

// A Budget counts the entries of one Ingress against the budget of its namespace. [Reader.Open]
// makes it. A dialect calls Admit before it writes each path, and Finish after the last, with no
// other object's paths in between.
type Budget struct {
	object Report
	payer  budget.Payer
	stage  string

	paths     budget.Allowance
	others    map[string]*budget.Allowance // by stage
	shared    []*Budget                    // the results of With, one for each other namespace
	byPartner map[string]*Budget
	exceeded  bool

	meter             Meter
	charged           bool // the first path has been paid for
	writing           bool // a path has been admitted, and not charged
	entries, problems int  // how many of each the translation had when the path was admitted

	repeats   []repeat
	noAliases bool
}

func newBudget(object Report, payer budget.Payer, stage string) *Budget {
	return &Budget{object: object, payer: payer, stage: stage, paths: payer.Allowance(stage)}
}

func budgetOf(in *ingress.Ingress, object Report, c *ingress.Cluster, stage string) *Budget {
	of := budget.Object{Kind: object.Source.Kind, Namespace: object.Source.Namespace, Name: in.Name, Created: in.Created}
	return newBudget(object, budget.Payer{Ledger: Ledger(c), Object: of}, stage)
}

// BudgetsOf returns a Budget for each object that has entries in t, for a stage that follows their translation.
func BudgetsOf(t *ingress.Translation, c *ingress.Cluster, stage string) map[ingress.Source]*Budget {
	ledger, budgets := Ledger(c), make(map[ingress.Source]*Budget)
	for i := range t.Entries {
		source := t.Entries[i].Source.Object()
		if budgets[source] == nil {
			of := budget.Object{Kind: source.Kind, Namespace: source.Namespace, Name: source.Name}
			budgets[source] = newBudget(Report{Out: t, Source: source}, budget.Payer{Ledger: ledger, Object: of}, stage)
		}
	}
	return budgets
}

// With returns the Budget for routes that the Ingress causes together with an object of another
// namespace, as when its paths are copied to that object's aliases. It returns b for the Ingress's
// own namespace, and for "".
func (b *Budget) With(namespace string) *Budget {
	payer := b.payer.With(namespace)
	if payer.Partner == "" {
		return b
	}
	if b.byPartner == nil {
		b.byPartner = make(map[string]*Budget)
	}
	if b.byPartner[namespace] == nil {
		b.byPartner[namespace] = newBudget(b.object, payer, b.stage)
		b.shared = append(b.shared, b.byPartner[namespace])
	}
	return b.byPartner[namespace]
}

// Admit begins a path, whose entries the caller writes next. If the budget is already exceeded, it
// closes path and returns false.
func (b *Budget) Admit(path *Report) bool {
	b.Charge()
	if b.exceeded {
		b.Refuse(path)
		return false
	}
	b.writing, b.entries, b.problems = true, len(b.object.Out.Entries), len(b.object.Out.Problems)
	return true
}

// Charge pays for the path that was admitted last. If it cannot, it closes those of its entries
// that forward, and returns false. Admit and Finish call it too.
func (b *Budget) Charge() bool {
	if !b.writing {
		return true
	}
	b.writing = false
	entries := b.object.Out.Entries[b.entries:]
	problems := len(b.object.Out.Problems) - b.problems
	cost := b.meter.costOfAll(entries) + problemCost*budget.Cost(problems)
	credit := budget.PerPath
	if !b.charged {
		credit += min(cost, firstPathCredit)
	}
	b.charged = true
	if b.paths.Pay(cost, credit) {
		return true
	}
	b.exceed()
	for i := range entries {
		if e := &entries[i]; len(e.Backends) > 0 && e.Closed == "" {
			e.Close(ingress.CodeExpansion)
		}
	}
	return false
}

// Spend counts the bytes of an annotation that has to be parsed again for a path. If they exceed
// the budget, it closes path and returns false.
func (b *Budget) Spend(path *Report, bytes int) bool {
	if b.exceeded || !b.paths.Pay(budget.Cost(bytes), budget.PerPath) {
		b.Refuse(path)
	}
	return !b.exceeded
}

// Pay counts routes that are made for one path or host outside Admit and Charge, and reports whether
// they fit the budget. stage names their kind, such as "blocks".
func (b *Budget) Pay(stage string, routes int) bool { return b.pay(stage, b.payer.Allowance, routes) }

// Prepare is like Pay for routes that are being planned, and that will be charged when they are written.
func (b *Budget) Prepare(stage string, routes int) bool {
	return !b.exceeded && b.pay(stage, b.payer.Scratch, routes)
}

func (b *Budget) pay(stage string, open func(stage string) budget.Allowance, routes int) bool {
	if b.others == nil {
		b.others = make(map[string]*budget.Allowance)
	}
	if b.others[stage] == nil {
		b.others[stage] = new(open(stage))
	}
	return b.others[stage].Pay(budget.Routes(routes), budget.PerPath)
}

// Refuse closes path and all that are admitted later, with one error for the object.
func (b *Budget) Refuse(path *Report) {
	b.exceed()
	if !path.Omitted() {
		path.Close(ingress.CodeExpansion)
	}
}

func (b *Budget) exceed() {
	if !b.exceeded {
		b.object.Error(ingress.CodeExpansion, rewrite.Origin{}, "its paths, each with the settings that apply to it, exceed %s, so the excess answers %d: "+
			"repeat less for each path, or %v", b.payer.Budget(), b.object.Status(), RaiseBudget()).Status = b.object.Status()
	}
	b.exceeded = true
}

// Finish charges the last path, and repeats the paths for their aliases.
func (b *Budget) Finish() {
	b.Charge()
	repeats := b.grantedRepeats()
	for _, shared := range b.shared {
		shared.Charge()
		repeats = append(repeats, shared.grantedRepeats()...)
	}
	insertCopies(b.object.Out, repeats)
}

// A Reading counts, by namespace, the bytes of the objects that are decoded again for each reference.
type Reading struct {
	limit budget.Cost
	spent map[string]budget.Cost
}

// NewReading returns a Reading that allows each namespace half of its budget. c may be nil.
func NewReading(c *ingress.Cluster) Reading {
	return Reading{Ledger(c).Limit() / 2, make(map[string]budget.Cost)}
}

// Add counts one reference, and reports whether the namespace is still within its limit.
func (r Reading) Add(namespace string, size int) bool {
	r.spent[namespace] += budget.Cost(size) - budget.PerPath
	return r.spent[namespace] <= r.limit
}

// TooMuchReading is the message for a reference that [Reading.Add] refuses. Its arguments are a name and [RaiseBudget].
const TooMuchReading = "the routes of this namespace refer to large objects too often, so %.64s is not read: make them smaller, refer to them less often, or %v"
