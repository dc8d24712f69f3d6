package redirect_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
)

// siteOf returns n rules without a host, with a tenth as many hosts among them. Each has a condition.
func siteOf(n int) (list rules) {
	for i := range n {
		list = append(list, redirect.Rule{Path: fmt.Sprintf(`^/docs/%d/(.*)$`, i), Unless: []string{`\.pdf$`}, To: fmt.Sprintf("/docs/%d/$1", i+1)})
		if i%10 == 0 {
			list = append(list, redirect.Rule{Scheme: "https", Host: fmt.Sprintf("{x}.brand%d.example", i), Path: `^/$`, To: "/docs/0/"})
		}
	}
	return list
}

func TestWorkGrowsWithTheRulesOnlyAtCompileTime(t *testing.T) {
	c := cost.NewCounter(t)
	c.Linear("Compile", 1000, func(n int) func() {
		list := siteOf(n)
		return func() { compile(t, list, nil) }
	})
	c.Linear("Lint", 100, func(n int) func() {
		list := compile(t, siteOf(n), nil)
		return func() { list.Lint() }
	})
	c.Linear("Lint of rules that are all passed over", 100, func(n int) func() {
		list := compile(t, slices.Repeat(rules{{Path: `^/(.*)`, Unless: []string{`^/a`}, To: "/a/$1"}}, n), nil)
		return func() { list.Lint() }
	})
	c.Growth("Find", 20, 2000, 2, func(n int) func() {
		list, u := compile(t, siteOf(n), nil), request(t, fmt.Sprintf("https://a.brand10.example/docs/%d/a", n-1))
		return func() {
			for range 20_000 {
				list.Find(u)
			}
		}
	})
}

func TestRulesThatArePassedOverAreBounded(t *testing.T) {
	exempting := func(n int, path string) *redirect.List {
		return compile(t, append(slices.Repeat(rules{{Path: path, Unless: []string{path}}}, n), redirect.Rule{Status: 410}), nil)
	}
	list := exempting(1000, `^/(.*)$`)
	got, err := list.Find(request(t, "/a"))
	require.NoError(t, err)
	assert.Equal(t, redirect.Answer{Rule: 1000, Status: 410}, got)

	_, err = list.Find(request(t, "/"+strings.Repeat("a", 40_000)))
	assert.Equal(t, rewrite.ErrBudget, err, "beyond the budget")
	_, err = exempting(16_385, `^/$`).Find(request(t, "/"))
	assert.ErrorIs(t, err, rewrite.ErrBudget)
	assert.ErrorIs(t, err, rewrite.ErrRefused)
	assert.ErrorContains(t, err, "more than 16,384 rules")
	_, err = exempting(16_384, `^/$`).Find(request(t, "/"))
	assert.NoError(t, err)
}

func BenchmarkCompile(b *testing.B) {
	list := siteOf(10_000)
	b.ReportAllocs()
	for b.Loop() {
		compile(b, list, nil)
	}
}
