package ingress

// This file bounds the rules that have a host and no paths. Each takes a few bytes, and yet
// a default backend and redirects make several routes of it.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/budget"
)

// freeBareHosts is how many of them an Ingress has without drawing on the budget.
const freeBareHosts = 4

// limitBareHosts returns in without the hosts that the budget does not cover, and reports those.
// It adds them to Outside, for [protectedOnly]. Each pays for the credit that it gets as a path. A
// host stays if any Ingress has paths for it, because in may have a guard for that whole host.
func (r *Result) limitBareHosts(in *Ingress, withPaths func() map[string]bool, ledger *budget.Ledger) *Ingress {
	if len(in.Rules) <= freeBareHosts {
		return in
	}
	payer := budget.Payer{Ledger: ledger, Object: budget.Object{Kind: "Ingress", Namespace: in.namespace(), Name: in.Name, Created: in.Created}}
	allowance := payer.Allowance("hosts without paths")
	allowance.Pay(0, freeBareHosts*budget.PerPath)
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

// protectedOnly returns the refused hosts of those Ingresses that have a protected entry.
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
