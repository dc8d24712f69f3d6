package ingress

// Hosts that several objects, or several dialects, share.

import (
	"slices"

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
		if e.When.Scheme != "" && winner != nil && winner.Source.Object() != e.Source.Object() {
			t.Problems = append(t.Problems, Problem{
				Severity: Warning, Code: CodeShadowed, Source: e.Source, Related: []Source{winner.Source},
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
