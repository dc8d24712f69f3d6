package ingress

// Dispatcher: which rewriter gets which Ingress.

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// dialects are the classes that are known even if their rewriter is not registered.
var dialects, _ = controllers.Dialects()

// A Dispatcher gives each Ingress to the first rewriter that claims it. It is
// immutable and safe for concurrent use. A nil Dispatcher and the zero one have
// no rewriters.
type Dispatcher struct {
	rewriters []Rewriter
	isUsers   []bool // for each rewriter, whether it is not built in
	known     []string
	notes     []string
}

// NewDispatcher returns a dispatcher that tries rewriters in priority order. An
// external rewriter replaces a built-in one of the same name, and a disabled
// name removes both. The error lists every registration that lacks a rewriter
// or name, or is a duplicate and not disabled.
func NewDispatcher(regs ...Registration) (*Dispatcher, error) {
	d := &Dispatcher{known: slices.Clone(dialects)}
	type slot struct {
		external bool
		name     string
	}
	var faults []error
	first, disabled := make(map[slot]int), make(map[string]bool)
	for i, r := range regs {
		if r.Rewriter == nil {
			faults = append(faults, fmt.Errorf("registration %d has no Rewriter", i))
			continue
		}
		name := r.Rewriter.Name()
		if name == "" || name != strings.ToLower(name) {
			faults = append(faults, fmt.Errorf("registration %d: %.64q is not a valid name: write one in lower case", i, name))
			continue
		}
		if !slices.Contains(d.known, name) {
			d.known = append(d.known, name)
		}
		if r.Disabled {
			if !disabled[name] {
				d.notes = append(d.notes, "Rewriter disabled: "+name)
			}
			disabled[name] = true
			continue
		}
		if j, ok := first[slot{r.External, name}]; ok {
			kind := "built-in"
			if r.External {
				kind = "external"
			}
			faults = append(faults, fmt.Errorf("registration %d: %q is the second %s rewriter of this name, after registration %d: leave one out", i, name, kind, j))
			continue
		}
		first[slot{r.External, name}] = i
	}
	if len(faults) > 0 {
		return nil, fmt.Errorf("ingress: %w", errors.Join(faults...))
	}

	kept, overridden := make([]Registration, 0, len(regs)), []string(nil)
	for _, r := range regs {
		name := r.Rewriter.Name()
		_, both := first[slot{!r.External, name}]
		switch {
		case disabled[name]:
		case both && !r.External:
			overridden = append(overridden, "Rewriter overrides built-in: "+name)
		default:
			kept = append(kept, r)
		}
	}
	slices.Sort(overridden)
	d.notes = append(d.notes, overridden...)
	slices.SortStableFunc(kept, func(a, b Registration) int {
		if c := cmp.Compare(a.priority(), b.priority()); c != 0 || a.External == b.External {
			return c
		}
		if a.External {
			return -1
		}
		return 1
	})
	for _, r := range kept {
		d.rewriters = append(d.rewriters, r.Rewriter)
		d.isUsers = append(d.isUsers, r.External || !slices.Contains(dialects, r.Rewriter.Name()))
	}
	return d, nil
}

// Notes returns a line for each disabled or overridden rewriter, such as
// "Rewriter disabled: traefik". The caller may modify the slice.
func (d *Dispatcher) Notes() []string {
	if d == nil {
		return nil
	}
	return slices.Clone(d.notes)
}

// Dispatch translates each Ingress with the first rewriter that claims it, and
// collects the entries and problems. Ingresses take precedence by creation
// time, namespace and name, regardless of their order in the slice. The input
// is not modified, nil Ingresses are skipped, and c may be nil.
//
// If an Ingress asks a known controller for a login, a client certificate or a list of addresses, and a
// rewriter that is not built in makes no guarded or closed entry of it, Dispatch closes its entries.
// If no rewriter claims such an Ingress, or one with plugins of Kong or Middlewares of Traefik,
// [Translation.Protect] keeps broader routes from serving its paths. Package dialects also knows snippets and firewalls.
func (d *Dispatcher) Dispatch(in []*Ingress, c *Cluster) *Result {
	if d == nil || d.known == nil {
		d = &Dispatcher{known: dialects}
	}
	c = c.withKnown(d.known)
	if budget.Carried(c) != nil { // a loader shares it with other kinds of objects
		return d.translate(in, c).finish(c)
	}
	ledger := budget.New(c.RouteBudget)
	budget.Carry(c, ledger)
	return ledger.Run(func() *Result { return d.translate(in, c) }).finish(c)
}

// translate returns what the rewriters make of the Ingresses, in one list.
func (d *Dispatcher) translate(in []*Ingress, c *Cluster) *Result {
	result := &Result{Decisions: slices.Grow([]Decision(nil), len(in))}
	won := make([][]*Ingress, len(d.rewriters))
	rank := make(map[Source]int, len(in))
	var outside []Entry
	withPaths := sync.OnceValue(func() map[string]bool { return hostsWithPaths(in) })
	for _, ing := range inPrecedence(in) {
		at := ing.Source()
		if _, ok := rank[at]; ok {
			result.Problems = append(result.Problems, Problem{
				Code: CodeDuplicateIngress, Source: at, Detail: "there is another Ingress of this namespace and name: this one is not served",
			})
			continue
		}
		rank[at] = len(rank)
		class, known := c.Class(ing)
		decision := Decision{Ingress: at, Class: class, Known: known}
		i := slices.IndexFunc(d.rewriters, func(r Rewriter) bool { return r.Match(ing, c) })
		if i >= 0 {
			won[i] = append(won[i], result.limitBareHosts(ing, withPaths, c.ledger()))
			decision.Rewriter = d.rewriters[i].Name()
		} else {
			result.Problems = append(result.Problems, unmatched(at, class, known))
			outside = append(outside, c.unclaimedGuards(ing)...)
		}
		result.Decisions = append(result.Decisions, decision)
	}

	var lists [][]Entry
	for i, r := range d.rewriters {
		if len(won[i]) == 0 {
			continue
		}
		own := *c
		own.foreignExpressions = sync.OnceValue(func() map[string]bool {
			return hostsWithExpressions(slices.Concat(won[:i], won[i+1:]))
		})
		t := r.Rewrite(won[i], &own)
		if d.isUsers[i] {
			t.Problems = slices.Concat(t.Problems, guardsUnreadBy(r, won[i], t.Entries))
		}
		lists = append(lists, t.Entries)
		result.Problems, outside = append(result.Problems, t.Problems...), append(outside, t.Outside...)
	}
	result.Outside = append(protectedOnly(result.Outside, lists), outside...)
	result.Entries = merge(lists, rank)
	if len(lists) > 1 {
		keepExactFirst(result.Entries, func(e *Entry) string { return result.Decisions[rank[e.Source.Object()]].Rewriter })
	}
	return result
}

// hostsWithExpressions returns the hosts, in lower case, on which a rewriter may read a path of
// these Ingresses as a regular expression.
func hostsWithExpressions(lists [][]*Ingress) map[string]bool {
	mayBeExpression := func(p Path) bool {
		return p.Type != "Exact" && p.Type != "Prefix" || regexp.QuoteMeta(p.Path) != p.Path
	}
	hosts := make(map[string]bool)
	for _, in := range slices.Concat(lists...) {
		for _, rule := range in.Rules {
			if slices.ContainsFunc(rule.Paths, mayBeExpression) {
				hosts[strings.ToLower(rule.Host)] = true
			}
		}
	}
	return hosts
}

// finish validates and protects the entries of r, and returns it.
func (r *Result) finish(c *Cluster) *Result {
	all := Translation{r.Entries, r.Problems, r.Outside}
	all.Validate(c)
	all.dropCompanions() // after Validate, because an entry that is left out shadows nothing
	all.excuseUnusedBackends()
	if !c.DeferProtection {
		all.Protect(nil, c)
	}
	r.Entries, r.Problems = all.Entries, all.Problems
	return r
}

// excuseUnusedBackends makes a note of the error for a backend that gets no request.
// Kubernetes demands a backend even for a path that always redirects.
func (t *Translation) excuseUnusedBackends() {
	var forwards map[Source]bool // by path
	for i := range t.Problems {
		p := &t.Problems[i]
		why, ok := p.Err.(*cause.Backend)
		if !ok || p.Code != CodeUnknownService && p.Code != CodeUnknownPort && p.Code != CodeUnresolvedPort {
			continue
		}
		if forwards == nil {
			forwards = make(map[Source]bool)
			for j := range t.Entries {
				e := &t.Entries[j]
				path := e.Source
				path.Part = ""
				leavesRequests := e.Redirect == nil || e.Redirect.Pattern != "" && len(e.Backends) > 0
				forwards[path] = forwards[path] || e.Response == nil && leavesRequests
			}
		}
		if used, served := forwards[p.Source]; served && !used {
			p.Severity, p.Status, p.Detail = Note, 0, why.Fault+", but the path forwards no request"
		}
	}
}

func unmatched(at Source, class string, known bool) Problem {
	p := Problem{Severity: Warning, Code: CodeUnmatched, Source: at, Detail: "no dialect claims it, so it is not served"}
	switch {
	case known:
		p.Code = CodeUnregistered
		p.Detail = fmt.Sprintf("the rewriter for class %q is not registered, so it is not served", class)
	case class != "":
		p.Remedy = Suggest(OptionClasses)
		p.Detail += fmt.Sprintf(": class %.64q is unknown; %v", class, p.Remedy)
	}
	return p
}

// inPrecedence returns the Ingresses by creation time, namespace and name.
func inPrecedence(in []*Ingress) []*Ingress {
	list := slices.DeleteFunc(slices.Clone(in), func(ing *Ingress) bool { return ing == nil })
	slices.SortStableFunc(list, func(a, b *Ingress) int {
		return cmp.Or(a.Created.Compare(b.Created), cmp.Compare(a.namespace(), b.namespace()), cmp.Compare(a.Name, b.Name))
	})
	return list
}

// merge joins lists of entries, each of which keeps its order: at every step the
// list goes on whose next entry's object is first in rank. Default backends are
// joined after all others.
func merge(lists [][]Entry, rank map[Source]int) []Entry {
	if len(lists) == 1 {
		return DefaultsLast(slices.Clone(lists[0]))
	}
	type place struct {
		entry *Entry
		rank  int // the highest so far in its list, which keeps the list in order
	}
	var places []place
	for _, list := range lists {
		places = slices.Grow(places, len(list))
		highest := 0
		for i := range list {
			r, ok := rank[list[i].Source.Object()]
			if !ok {
				r = len(rank)
			}
			if list[i].Source.isDefault() {
				r += len(rank) + 1
			}
			highest = max(highest, r)
			places = append(places, place{&list[i], highest})
		}
	}
	slices.SortStableFunc(places, func(a, b place) int { return cmp.Compare(a.rank, b.rank) })
	out := slices.Grow([]Entry(nil), len(places))
	for _, p := range places {
		out = append(out, *p.entry)
	}
	return DefaultsLast(out)
}

// withKnown returns a copy of c that knows these classes too.
func (c *Cluster) withKnown(known []string) *Cluster {
	var out Cluster
	if c != nil {
		out = *c
	}
	out.Known = append(slices.Clone(known), out.Known...)
	return &out
}

// A Decision records which rewriter claimed an Ingress.
type Decision struct {
	Ingress  Source
	Class    string // after Cluster.Classes; "" if it has none
	Known    bool   // whether Class belongs to a known controller
	Rewriter string // the name of the rewriter; "" if none claimed it
}

// A Result is the output of [Dispatcher.Dispatch].
type Result struct {
	Entries   []Entry    // validated, in order of precedence
	Problems  []Problem  // of the objects and of the entries
	Decisions []Decision // one for each Ingress, in order of precedence
	Outside   []Entry    `json:",omitzero"` // as in a Translation
}

// String returns a line for each unclaimed Ingress, in dekube's format:
// "Ingress 'default/web': no matching rewriter, skipped". A missing name is
// printed as "?".
func (r *Result) String() string {
	var b strings.Builder
	for _, d := range r.Decisions {
		if d.Rewriter == "" {
			fmt.Fprintf(&b, "Ingress '%s/%s': no matching rewriter, skipped\n", oneLine(d.Ingress.Namespace), cmp.Or(oneLine(d.Ingress.Name), "?"))
		}
	}
	return b.String()
}
