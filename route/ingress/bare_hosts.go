package ingress

// This file bounds the rules that have a host and no paths. Each takes a few bytes, and yet
// a default backend and redirects make several routes of it.

import (
	"fmt"
	"slices"
	"strings"
)

const maxBareHosts = 2000

// limitBareHosts returns in without the hosts beyond the limit, and reports those. A host stays if
// any Ingress has paths for it, because in may have a guard for that whole host.
func (r *Result) limitBareHosts(in *Ingress, withPaths func() map[string]bool) *Ingress {
	if len(in.Rules) <= maxBareHosts {
		return in
	}
	limited, bare := *in, 0
	limited.Rules = slices.Clone(in.Rules)
	for i, rule := range in.Rules {
		if rule.Host != "" && !withPaths()[strings.ToLower(rule.Host)] {
			if bare++; bare > maxBareHosts {
				limited.Rules[i].Host = "" // the other rules keep their indexes
			}
		}
	}
	if bare > maxBareHosts {
		r.Problems = append(r.Problems, Problem{
			Code: CodeExpansion, Nature: Unsupported, Source: in.Source(),
			Detail: fmt.Sprintf("it has %d hosts without paths, and those beyond %d are ignored: use a wildcard, or split the Ingress", bare, maxBareHosts),
		})
	}
	return &limited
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
