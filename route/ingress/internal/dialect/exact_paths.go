package dialect

import (
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// YieldToExact is for the entries of one table, among which a dialect has added an Exact entry to that
// of a prefix, because a request for just the prefix needs other rules. Such an entry must not take
// the requests of a path that was written as Exact. So it is removed if that path has no conditions,
// unless staysAhead is true for it.
func YieldToExact(entries []ingress.Entry, staysAhead func(*ingress.Entry) bool) []ingress.Entry {
	pathOf := func(e *ingress.Entry) ingress.Source {
		path := e.Source
		path.Part = ""
		return path
	}
	if !slices.ContainsFunc(entries, func(e ingress.Entry) bool { return e.Pattern.Type == route.Exact }) {
		return entries
	}
	isPrefix, isWritten := make(map[ingress.Source]bool), make(map[route.Pattern]bool)
	for i := range entries {
		if e := &entries[i]; e.Pattern.Type == route.Prefix || e.Pattern.Type == route.TextPrefix {
			isPrefix[pathOf(e)] = true
		}
	}
	for i := range entries {
		e := &entries[i]
		takesAll := !IsConditional(e) && e.When.Scheme == ""
		if e.Pattern.Type == route.Exact && takesAll && !isPrefix[pathOf(e)] {
			isWritten[e.Pattern.Canonical()] = true
		}
	}
	return slices.DeleteFunc(entries, func(e ingress.Entry) bool {
		isAdded := e.Pattern.Type == route.Exact && isPrefix[pathOf(&e)]
		return isAdded && isWritten[e.Pattern.Canonical()] && !staysAhead(&e)
	})
}
