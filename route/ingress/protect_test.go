package ingress_test

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
)

// beside returns n open and n closed entries for one Service, and a catch-all for it.
// Each pattern is made from a distinct number.
func beside(n int, open, closed func(i int) route.Pattern) []ingress.Entry {
	entry := func(i int, p route.Pattern) ingress.Entry {
		web := ingress.Backend{Service: ingress.Service{Name: "web"}, Upstream: "web:80", Weight: 1}
		return ingress.Entry{Source: ingress.Source{Kind: "Ingress", Name: strconv.Itoa(i)}, Pattern: p, Backends: []ingress.Backend{web}}
	}
	entries := []ingress.Entry{entry(-1, route.Pattern{Path: "/"})}
	for i := range n {
		e := entry(n+i, closed(n+i))
		e.Close(ingress.CodeCaller)
		entries = append(entries, entry(i, open(i)), e)
	}
	return entries
}

func numbered(host, path string, kind route.PathType) func(int) route.Pattern {
	return func(i int) route.Pattern {
		number := strings.NewReplacer("N", fmt.Sprintf("%05d", i))
		return route.Pattern{Host: number.Replace(host), Path: number.Replace(path), Type: kind}
	}
}

func TestProtectWorkIsLinear(t *testing.T) {
	c := cost.NewCounter(t)
	for _, host := range []string{"h", "hN"} {
		c.Linear(host, 100, func(n int) func() {
			entries := beside(n, numbered(host, "/N", route.Prefix), numbered(host, "/N/.*", route.Regex))
			return func() { (&ingress.Translation{Entries: slices.Clone(entries)}).Protect(nil, nil) }
		})
	}
}

func TestProtectIsIdempotent(t *testing.T) {
	once := ingress.Translation{Entries: beside(3, numbered("h", "/", route.Prefix), numbered("h", "/N/{id}", route.Template))}
	once.Protect(nil, nil)
	assert.Len(t, once.Problems, 3)
	twice := ingress.Translation{Entries: slices.Clone(once.Entries)}
	twice.Protect(nil, nil)
	assert.Equal(t, ingress.Translation{Entries: once.Entries}, twice)
}

func TestProtectClosesAHostWithTooManyDetours(t *testing.T) {
	all := ingress.Translation{Entries: beside(300, numbered("a.h", "/", route.Prefix), numbered("*.h", "/N", route.Prefix))}
	all.Protect(nil, nil)
	assert.Equal(t, ingress.CodeBypass, all.Entries[1].Closed)
	assert.Contains(t, codes(all.Problems), "error guard-bypass")
	assert.False(t, all.Entries[0].IsClosed(), "other hosts are not affected")
}

// A redirect keeps the requests for a path from a broader route, but not from a longer path.
func TestRedirectHidesOnlyTheRoutesThatItPrecedes(t *testing.T) {
	toWeb := func(name, path string) ingress.Entry {
		return ingress.Entry{
			Source:   ingress.Source{Kind: "Ingress", Name: name},
			Pattern:  route.Pattern{Host: "h", Path: path},
			Backends: []ingress.Backend{{Service: ingress.Service{Name: "web"}, Upstream: "web:80", Weight: 1}},
		}
	}
	refused := toWeb("refused", "/admin")
	refused.Role = ingress.RoleOverBudget
	refused.Close(ingress.CodeExpansion)

	redirect := toWeb("redirect", "/admin")
	redirect.Backends, redirect.Redirect = nil, &ingress.Redirect{Location: "https://login.example/"}

	for open, want := range map[string]bool{"/": false, "/admin/pages": true} {
		all := ingress.Translation{Entries: []ingress.Entry{redirect, toWeb("open", open)}, Outside: []ingress.Entry{refused}}
		all.Protect(nil, nil)
		hasStandIn := slices.ContainsFunc(all.Entries, func(e ingress.Entry) bool { return e.Closed == ingress.CodeBypass })
		assert.Equal(t, want, hasStandIn, "beside the open path %s", open)
	}
}
