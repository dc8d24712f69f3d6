package bfe

// The order of routes that differ only in router.cookie and router.header.

import (
	"slices"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// A rewriter translates each Ingress on its own, and then orders their routes.
type rewriter struct{ ingress.Rewriter }

func (r rewriter) Rewrite(list []*ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	t := r.Rewriter.Rewrite(list, c)
	preferCookies(t.Entries)
	return t
}

// preferCookies gives the entries of each pattern BFE's order: cookie and header, cookie, header.
// A table counts header conditions first, so where both kinds meet, each entry with a cookie also
// asks for the Cookie header, which its requests have anyway. A priority would not do, because
// it also outranks longer paths.
func preferCookies(entries []ingress.Entry) {
	byHeader := make(map[route.Pattern]bool)
	for i := range entries {
		if e := &entries[i]; len(e.When.Headers) > 0 && len(e.When.Cookies) == 0 {
			byHeader[e.Pattern.Canonical()] = true
		}
	}
	contested := make(map[route.Pattern]bool)
	for i := range entries {
		if e := &entries[i]; len(e.When.Headers) == 0 && len(e.When.Cookies) > 0 && byHeader[e.Pattern.Canonical()] {
			contested[e.Pattern.Canonical()] = true
		}
	}
	for i := range entries {
		if e := &entries[i]; len(e.When.Cookies) > 0 && contested[e.Pattern.Canonical()] {
			e.When.Headers = append(slices.Clip(e.When.Headers), route.Condition{Name: "Cookie", Test: route.Present})
		}
	}
}
