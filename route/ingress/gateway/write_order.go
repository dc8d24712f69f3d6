package gateway

// This file compares two orders: the one in which a route.Table tries the entries given to Write,
// and the one in which a Gateway tries the rules that are written for them.

import (
	"cmp"
	"math"
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/export"
)

// forScheme returns the drafts that a request with the scheme can reach. A table
// tries a condition on the scheme first, so an entry that has only that
// condition hides the entries without it on the same pattern.
func forScheme(drafts []*draft, scheme string) []*draft {
	hidden := make(map[route.Pattern]bool)
	for _, d := range drafts {
		if d.When.Scheme == scheme && !d.isConditional() {
			hidden[patternKey(d.Pattern)] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(drafts), func(d *draft) bool {
		return d.When.Scheme != scheme && (d.When.Scheme != "" || hidden[patternKey(d.Pattern)])
	})
}

// patternKey is equal for patterns that a table takes to be the same. Unlike the
// canonical form, it ignores the names of parameters.
func patternKey(p route.Pattern) route.Pattern {
	p = p.Canonical()
	if p.Type == route.Template {
		p.Path = export.WithoutTemplate(p).String()
	}
	return p
}

// sortExpressions puts the regular expressions among drafts in a table's order,
// because the API does not rank them by length. The other drafts stay in place.
func sortExpressions(drafts []*draft) {
	sorted := slices.DeleteFunc(slices.Clone(drafts), func(d *draft) bool { return !d.matched.opaque })
	slices.SortFunc(sorted, func(a, b *draft) int { return a.rank - b.rank })
	for i, d := range drafts {
		if d.matched.opaque {
			drafts[i], sorted = sorted[0], sorted[1:]
		}
	}
}

func hostPrefix(host, prefix string) route.Pattern {
	return route.Pattern{Host: host, Path: prefix}.Canonical()
}

// prefixOwners returns the rank of the first entry that takes all requests for
// each host and prefix.
func prefixOwners(entries []ingress.Entry, rank []int) map[route.Pattern]int {
	owners := make(map[route.Pattern]int)
	for i := range entries {
		d, p := draft{Entry: &entries[i]}, export.WithoutTemplate(entries[i].Pattern)
		if d.isConditional() || d.When.Scheme != "" || p.Type != route.Prefix && p.Type != route.TextPrefix {
			continue
		}
		key := hostPrefix(p.Host, p.Path)
		if first, ok := owners[key]; !ok || rank[i] < first {
			owners[key] = rank[i]
		}
	}
	return owners
}

// specificity returns the numbers by which the API ranks matches, highest first.
func (d *draft) specificity() []int {
	length := len(d.matched.Text)
	if d.matched.Exact {
		length = math.MaxInt
	}
	return []int{length, min(len(d.When.Methods), 1), len(d.When.Headers) + len(d.When.Cookies), len(d.When.Query)}
}

// findOvertaken sets overtaken[d] = other if both drafts match some path, and a Gateway tries d
// first while a table tries other first. The drafts belong to one host and listener. Regular
// expressions are skipped, because the API leaves their precedence open.
func findOvertaken(drafts []*draft, overtaken map[*draft]*draft) {
	drafts = slices.DeleteFunc(drafts, func(d *draft) bool { return d.matched.opaque })
	slices.SortStableFunc(drafts, func(a, b *draft) int {
		return cmp.Or(slices.Compare(b.specificity(), a.specificity()), compareNamespaces(a.namespace(), b.namespace()))
	})
	later, byRank := make(export.Overlaps), make(map[int]*draft)
	for _, d := range slices.Backward(drafts) {
		if first := -later.Max("", d.matched.Path, -d.rank); first < d.rank {
			overtaken[d] = byRank[first]
		}
		later.Add("", d.matched.Path, -d.rank)
		byRank[d.rank] = d
	}
}

// whyBefore explains why a Gateway tries d before other, although a table does not.
func (d *draft) whyBefore(other *draft) string {
	switch {
	case d.Pattern.Priority != other.Pattern.Priority:
		return "an HTTPRoute cannot express the controller's priorities"
	case d.Pattern.Type == route.Template || other.Pattern.Type == route.Template:
		return "a template is ranked as the exact path or the prefix that it becomes"
	case d.matched.Path != other.matched.Path:
		return "a prefix is ranked by its length, and a regular expression is not"
	case d.namespace() != other.namespace() && slices.Equal(d.specificity(), other.specificity()):
		return "the names of namespaces decide between equal matches"
	}
	return "equal paths are ranked only by their conditions and their order"
}
