package kong

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// order sets priorities on the hosts that have regular expressions. priorities
// has the regex-priority of each Ingress.
func order(t *ingress.Translation, priorities map[ingress.Source]int, compat bool) {
	hosts := dialect.Expressions(t.Entries)
	if compat && len(hosts) > 0 {
		hosts = withOtherPaths(t, hosts)
	}
	// Kong tries the higher tier first, and within a tier the higher weight.
	rank := func(e *ingress.Entry) (tier, weight int) {
		switch p := e.Pattern; {
		case e.Source.Path < 0: // a default backend
			return 0, 0
		case p.Type == route.Prefix:
			return 1, len(strings.TrimRight(p.Path, "/")) + len("/")
		case p.Type == route.TextPrefix:
			return 1, len(p.Path)
		}
		return 2, priorities[e.Source.Object()]
	}
	for _, indexes := range hosts {
		dialect.Prioritize(t.Entries, indexes, func(i, j int) int {
			tierI, weightI := rank(&t.Entries[i])
			tierJ, weightJ := rank(&t.Entries[j])
			return cmp.Or(tierJ-tierI, cmp.Compare(weightJ, weightI))
		})
	}
}

// withOtherPaths returns the indexes of all entries of the given hosts. Each
// Prefix there gains an Exact entry for its own path, which Kong ranks with the
// expressions.
func withOtherPaths(t *ingress.Translation, hosts map[string][]int) map[string][]int {
	all, entries := make(map[string][]int), make([]ingress.Entry, 0, len(t.Entries))
	for _, e := range t.Entries {
		if p := e.Pattern.Canonical(); hosts[p.Host] != nil {
			if p.Type != route.Regex {
				report := dialect.Report{Out: t, Source: e.Source}
				report.Note(CodeRegexFirst, pathField, "Kong tries the regular expressions of this host before %.64q; Strict mode tries them after it", e.Pattern.Path)
			}
			if path := strings.Trim(e.Pattern.Path, "/"); p.Type == route.Prefix && path != "" {
				itself := e
				itself.Source = dialect.Part(e.Source, "itself")
				itself.Pattern.Path, itself.Pattern.Type = "/"+path, route.Exact
				all[p.Host], entries = append(all[p.Host], len(entries)), append(entries, itself)
			}
			all[p.Host] = append(all[p.Host], len(entries))
		}
		entries = append(entries, e)
	}
	t.Entries = entries
	return all
}
