package ingress

// This file limits bare hosts, which are the rules of an Ingress that have a host and no paths. Each takes a
// few bytes, and yet a default backend and redirects make several routes of it.
//
// The routes that the objects of a namespace expand into are limited by its route budget (package budget).
// But each path may make a few routes for free, which are worth budget.PerPath, and a bare host counts as a
// path. Bare hosts would thus escape the budget, so each is charged budget.PerPath here in advance. When the
// budget is used up, the remaining ones are refused, which means that they are not served.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// freeBareHosts is how many bare hosts an Ingress has without drawing on the budget.
const freeBareHosts = 4

// limitBareHosts returns the Ingress without the bare hosts that the budget does not cover, and reports those.
// If the Ingress has a default backend, each refused host gets a closed entry in r.Outside, so that Protect
// keeps wider hosts from taking its requests to that Service. A host for which any Ingress has paths is never
// refused, because this Ingress may have a guard for that whole host.
func (r *Result) limitBareHosts(in *Ingress, withPaths func() map[string]bool, ledger *budget.Ledger) *Ingress {
	if len(in.Rules) <= freeBareHosts {
		return in
	}
	payer := budget.Payer{Ledger: ledger, Kind: "Ingress", Namespace: in.namespace(), Name: in.Name, Created: in.Created}
	allowance := payer.Allowance("hosts without paths")
	allowance.Pay(0, freeBareHosts*budget.PerPath) // Pay takes a cost and a credit, so this is a deposit
	var refused []int
	for i, rule := range in.Rules {
		isBare := rule.Host != "" && len(rule.Paths) == 0 && !withPaths()[strings.ToLower(rule.Host)]
		if isBare && !allowance.Pay(budget.PerPath, 0) {
			refused = append(refused, i)
		}
	}
	if refused == nil {
		return in
	}

	limited := *in
	limited.Rules = slices.Clone(in.Rules)
	for _, i := range refused {
		limited.Rules[i].Host = "" // the other rules keep their indexes
		if in.Default != nil {
			r.Outside = append(r.Outside, Entry{
				Source: in.At(i, -1, budget.Refused), Role: RoleOverBudget,
				Pattern: route.Pattern{Host: in.Rules[i].Host, Path: "/"}, Closed: CodeDropped,
				Backends: []Backend{{Service: Service{Namespace: in.namespace(), Name: in.Default.Service}, Weight: 1, Invalid: true}},
			})
		}
	}
	remedy := Suggest(OptionRouteBudget)
	r.Problems = append(r.Problems, Problem{
		Code: CodeExpansion, Nature: Unsupported, Source: in.Source(), Remedy: remedy,
		Detail: fmt.Sprintf("its hosts without paths exceed %v, so the last %d are ignored: use a wildcard, or %v", payer.Budget(), len(refused), remedy),
	})
	return &limited
}

// protectedOnly keeps those entries for refused hosts whose Ingress has turned out to have a guarded or closed
// entry among the translated ones. The other Ingresses have nothing to protect.
func protectedOnly(refused []Entry, translated [][]Entry) []Entry {
	if len(refused) == 0 {
		return nil
	}
	protected := make(map[Source]bool)
	for _, entries := range translated {
		for i := range entries {
			if entries[i].isProtected() {
				protected[entries[i].Source.Object()] = true
			}
		}
	}
	return slices.DeleteFunc(refused, func(e Entry) bool { return !protected[e.Source.Object()] })
}

func hostsWithPaths(list []*Ingress) map[string]bool {
	hosts := make(map[string]bool)
	for _, in := range list {
		for i := 0; in != nil && i < len(in.Rules); i++ {
			if len(in.Rules[i].Paths) > 0 {
				hosts[strings.ToLower(in.Rules[i].Host)] = true
			}
		}
	}
	return hosts
}
