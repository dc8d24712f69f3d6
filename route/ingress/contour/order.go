package contour

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// regexFirst applies Contour's order: exact paths, then expressions from the
// longest to the shortest, then prefixes. That is a table's own order once the
// expressions are sorted. Priorities would also lift them above the exact paths of
// Ingresses on an HTTPProxy's host, such as cert-manager's.
func regexFirst(t *ingress.Translation) {
	var places []int
	var expressions []ingress.Entry
	first, contested := make(map[string]route.Pattern), make(map[string]bool) // by host
	for i, e := range t.Entries {
		if e.Source.Path < 0 && e.Source.Kind != proxyKind || e.Pattern.Type == route.Exact {
			continue
		}
		p := e.Pattern
		p.Host = strings.ToLower(p.Host)
		first[p.Host] = cmp.Or(first[p.Host], p)
		contested[p.Host] = contested[p.Host] || first[p.Host] != p
		if p.Type == route.Regex {
			e.Pattern.Type = route.RegexFirst
			places, expressions = append(places, i), append(expressions, e)
		}
	}
	reported := make(map[ingress.Source]bool)
	for _, e := range expressions {
		r, at := dialect.Report{Out: t, Source: e.Source}, rewrite.Origin{Key: "path"}
		if r.Source.Part = ""; r.Source.Kind == proxyKind {
			at.Key = fmt.Sprintf("spec.routes[%d].conditions", r.Source.Rule)
		}
		if contested[strings.ToLower(e.Pattern.Host)] && !reported[r.Source] {
			reported[r.Source] = true
			r.Note(CodeRegexFirst, at, "Contour tries this expression before prefixes and shorter expressions; Strict mode tries it after prefixes, in the order written")
		}
	}
	slices.SortStableFunc(expressions, func(a, b ingress.Entry) int {
		x, y := regex.Start(a.Pattern.Path), regex.Start(b.Pattern.Path)
		return cmp.Or(len(y)-len(x), cmp.Compare(y, x))
	})
	for i, place := range places {
		t.Entries[place] = expressions[i]
	}
}
