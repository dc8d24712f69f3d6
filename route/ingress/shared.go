package ingress

// Hosts that several objects, or several dialects, share.

import (
	"cmp"
	"slices"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route"
)

// dropCompanions leaves out entries for one scheme, such as a redirect to https,
// whose object has lost the pattern and the other conditions to an earlier
// object. A table would prefer them for their condition on the scheme, and a
// newer Ingress would redirect what an older one serves.
func (t *Translation) dropCompanions() {
	if !slices.ContainsFunc(t.Entries, func(e Entry) bool { return e.When.Scheme != "" }) {
		return
	}
	type match struct {
		pattern route.Pattern
		when    string // without the scheme
	}
	winners := make(map[match]*Entry, len(t.Entries)/2) // of the entries for both schemes
	kept := t.Entries[:0]
	for i := range t.Entries {
		e := &t.Entries[i]
		when := e.When
		when.Scheme = ""
		key := match{e.Pattern.Canonical(), when.Key()}
		winner := winners[key]
		if e.When.Scheme != "" && winner != nil && winner.Source.Object() != e.Source.Object() && !e.isProtected() {
			t.Problems = append(t.Problems, Problem{
				Severity: Warning, Code: CodeShadowed, Nature: NoEffect, Source: e.Source, Related: []Source{winner.Source}, Err: cause.ErrDuplicate,
				Detail: "an earlier object has the same host, path and conditions: it gets all requests, of either scheme",
			})
			continue
		}
		kept = append(kept, *e)
		if e.When.Scheme == "" && winner == nil {
			winners[key] = &kept[len(kept)-1]
		}
	}
	t.Entries = kept
}

// keepExactFirst raises the exact paths of a dialect without priorities on a host
// where another has positive ones, which are only meant to order its own paths.
func keepExactFirst(entries []Entry, dialect func(*Entry) string) {
	highest := make(map[string]int) // by host
	priorities := make(map[route.Pattern]int)
	ordered := make(map[[2]string]bool) // by host and dialect
	for i := range entries {
		if e := &entries[i]; e.Pattern.Priority > 0 {
			p := e.Pattern.Canonical()
			p.Priority = 0
			highest[p.Host] = max(highest[p.Host], e.Pattern.Priority)
			priorities[p] = max(priorities[p], e.Pattern.Priority)
			ordered[[2]string{p.Host, dialect(e)}] = true
		}
	}
	for i := range entries {
		e := &entries[i]
		if len(ordered) > 0 && e.Pattern.Type == route.Exact && e.Pattern.Priority == 0 && !ordered[[2]string{e.host(), dialect(e)}] {
			// Equal paths get equal priorities, so that the older one wins.
			e.Pattern.Priority = cmp.Or(priorities[e.Pattern.Canonical()], highest[e.host()])
		}
	}
}
