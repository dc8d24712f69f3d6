package site

// This file limits the lookups of a walker where a table has to test many routes one after the other.

import (
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

const (
	minCrowd      = 64  // routes; a lookup among fewer costs little
	testsPerRoute = 128 // of the whole Site, for all lookups in crowds
)

// crowds knows the paths that have many routes which no index tells apart. One lookup for each of
// those routes would take quadratic time.
type crowds struct {
	sizes  *route.Table[int]
	budget int // routes to test
}

func newCrowds(routes []*Route, anyDepth bool) crowds {
	kinds := make(map[route.Pattern]map[string]bool)
	var patterns []route.Pattern
	for _, r := range routes {
		when := r.Entry.When
		if len(when.Headers)+len(when.Cookies)+len(when.Query) == 0 {
			continue
		}
		p := r.Entry.Pattern.Canonical()
		p.Priority = 0
		if kinds[p] == nil {
			kinds[p] = make(map[string]bool)
			patterns = append(patterns, p)
		}
		when.Headers, when.Cookies, when.Query = unindexed(when.Headers), unindexed(when.Cookies), unindexed(when.Query)
		kinds[p][when.Key()] = true
	}
	var sizes []route.Route[int]
	for _, p := range patterns {
		if len(kinds[p]) >= minCrowd {
			sizes = append(sizes, route.Route[int]{Pattern: p, Value: len(kinds[p])})
		}
	}
	table, _ := route.NewTable(sizes, &route.Options{AnyDepthWildcard: anyDepth, TryNextHost: true}) // Build has reported the invalid ones
	return crowds{table, testsPerRoute * len(routes)}
}

// unindexed returns conditions without the values by which a table finds their route at once.
func unindexed(conditions []route.Condition) []route.Condition {
	conditions = slices.Clone(conditions)
	for i := range conditions {
		if conditions[i].Test == route.Equals {
			conditions[i].Value = ""
		}
	}
	return conditions
}

// admit takes the cost of a lookup from the budget, and reports whether there was enough.
func (c *crowds) admit(u rewrite.URL) bool {
	size, _ := c.sizes.Lookup(u.Host, u.Path)
	if size > c.budget {
		return false
	}
	c.budget -= size
	return true
}
