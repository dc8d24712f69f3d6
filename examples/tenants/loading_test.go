package tenants_test

// The costly lists in the table of bench/README.md, and others that a search for worse ones has found.

import (
	"encoding/json"
	"fmt"
	"slices"
	"sort"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/route"
)

// A costlyList is rules, redirects or routes. load compiles them, and returns their Lint.
type costlyList struct {
	decoded any
	load    func() (lint func(), err error)
}

func costlyRedirects(rules []redirect.Rule) costlyList {
	return costlyList{rules, func() (func(), error) {
		list, err := redirect.Compile(rules, nil)
		return func() { list.Lint() }, err
	}}
}

func costlyRules(rules []rewrite.Rule) costlyList {
	return costlyList{rules, func() (func(), error) {
		program, err := rewrite.Compile(rules, nil)
		return func() { program.Lint() }, err
	}}
}

func costlyRoutes(routes []route.Route[int]) costlyList {
	return costlyList{routes, func() (func(), error) {
		table, err := route.NewTable(routes, nil)
		return func() { table.Lint() }, err
	}}
}

// longest returns the longest list that takes at most 64 KiB as JSON. Each of its items has an
// expression, in which N stands for the number of the item.
func longest[T any](expr string, list func(exprs []string) T) T {
	const most = 64 << 10
	var exprs []string
	for i := range most / len(expr) {
		exprs = append(exprs, strings.ReplaceAll(expr, "N", fmt.Sprint(i)))
	}
	fitting := sort.Search(len(exprs), func(i int) bool {
		text, _ := json.Marshal(list(exprs[:i+1]))
		return len(text) > most
	})
	return list(exprs[:fitting])
}

// inPaths returns redirects for expr, behind the given ones.
func inPaths(expr string, before ...redirect.Rule) costlyList {
	return costlyRedirects(longest(expr, func(exprs []string) []redirect.Rule {
		rules := slices.Clone(before)
		for _, expr := range exprs {
			rules = append(rules, redirect.Rule{Path: expr, To: "/"})
		}
		return rules
	}))
}

func inUnless(expr string) costlyList {
	return costlyRedirects(longest(expr, func(exprs []string) (rules []redirect.Rule) {
		for some := range slices.Chunk(exprs, 50) {
			rules = append(rules, redirect.Rule{Unless: some, To: "/"})
		}
		return rules
	}))
}

// inRules has a replacement that takes the most parses of the expression: $0 adds a group, and Lint looks into a colon.
func inRules(expr string) costlyList {
	return costlyRules(longest(expr, func(exprs []string) (rules []rewrite.Rule) {
		for _, expr := range exprs {
			rules = append(rules, rewrite.Rule{Action: rewrite.Last(rewrite.ReplacePathRegex(expr, "a:$0"))})
		}
		return rules
	}))
}

func inRoutes(expr string) costlyList {
	return costlyRoutes(longest(expr, func(exprs []string) (routes []route.Route[int]) {
		for _, expr := range exprs {
			routes = append(routes, route.Route[int]{Pattern: route.Pattern{Type: route.Regex, Path: expr}})
		}
		return routes
	}))
}

// slowToMiss returns n redirects that take long to try, and that no filter rules out.
func slowToMiss(n int, ending string) (rules []redirect.Rule) {
	for i := range n {
		rules = append(rules, redirect.Rule{Path: fmt.Sprint(strings.Repeat(".*", 10), `\b\B|\b\B`, i, ending), To: "/"})
	}
	return rules
}

// In these two, the escape with a letter takes a further parse of the expression.

func nestedGroups(groups, dots int) string {
	return "/N%aa" + strings.Repeat("(?:", groups) + strings.Repeat(".", dots) + strings.Repeat(").", groups)
}

var foldedRanges = "/N%aa(?i)[" + strings.Repeat(`A-\777`, 140) + "]"

func manyCaptures(n int) string { return "^/[a-p]N" + strings.Repeat("(x)", n) + "$" }

// mixture joins ranges, comparisons and loops. A few slow redirects use up the work that Lint has for
// the whole list, which leaves most of its bytes for expressions that are slow to parse.
func mixture() costlyList {
	rules := slowToMiss(100, "|/[a-o]$")
	for i := range 50 {
		rules = append(rules, redirect.Rule{Path: fmt.Sprintf("^/aaaaaaaaaa%d/[a-p]$", i), To: "/"})
	}
	rules = append(rules, redirect.Rule{Path: "^/(.*)", To: "/x$1"})
	return inPaths(foldedRanges, rules...)
}

var listsThatPass = map[string]func() costlyList{
	"ranges":        func() costlyList { return inRules(foldedRanges) },
	"ranges-routes": func() costlyList { return inRoutes(foldedRanges) },
	"nested":        func() costlyList { return inRules(nestedGroups(98, 490)) },
	"dots":          func() costlyList { return inRules("^/N%aa" + strings.Repeat(".", 980) + `\b\B`) },
	"options":       func() costlyList { return inPaths("/N%aa" + strings.Repeat(".?", 490) + `\b\B`) },
	"captures":      func() costlyList { return inUnless(manyCaptures(325)) },
	"escapes":       func() costlyList { return inUnless("^/[a-p]N" + strings.Repeat("%2f", 325) + "$") },
	"assertions":    func() costlyList { return inPaths(strings.Repeat(`(?:\b|\B|(?m:$)|$|^|.)`, 40) + " N") },
	"spaces": func() costlyList {
		return inRules("0" + strings.Repeat("x", 200) + `\b\B|x(?:` + strings.Repeat(".*", 100) + "y)?|yN")
	},
	"loops": func() costlyList {
		return inPaths("aaaaaaaaaaN", append(slowToMiss(550, ""), redirect.Rule{Path: "^/(.*)", To: "/x$1"})...)
	},
	"comparisons": func() costlyList { return inPaths("^/aaaaaaaaaaN/[a-p]$", slowToMiss(500, "|/[a-o]$")...) },
	"mixture":     mixture,
}

var listsThatAreRefused = map[string]func() costlyList{
	"unicode": func() costlyList {
		return costlyRedirects([]redirect.Rule{{Path: "(?i)[" + strings.Repeat(`B-\x{1e942}`, 363) + "]", To: "/"}})
	},
	"repeats":       func() costlyList { return inUnless("^.{0,96}N") },
	"fixed-repeats": func() costlyList { return inUnless("^/[a-p]Nx{188}$") },
	"long-nested":   func() costlyList { return inRules(nestedGroups(400, 1990)) },
	"long-captures": func() costlyList { return inUnless(manyCaptures(1300)) },
}

func TestWhichCostlyListsPassTheCheckOfTenants(t *testing.T) {
	for name, list := range listsThatPass {
		assert.NoError(t, checkTenant(list().decoded), name)
	}
	for name, list := range listsThatAreRefused {
		assert.ErrorContains(t, checkTenant(list().decoded), "the rules contain", name)
	}
}

func BenchmarkLoading(b *testing.B) {
	for _, lists := range []map[string]func() costlyList{listsThatPass, listsThatAreRefused} {
		for name, build := range lists {
			b.Run(name, func(b *testing.B) { benchmarkLoading(b, build()) })
		}
	}
}

func benchmarkLoading(b *testing.B, list costlyList) {
	b.Run("compile", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			_, err := list.load()
			require.NoError(b, err)
		}
	})
	b.Run("lint", func(b *testing.B) {
		lint, err := list.load()
		require.NoError(b, err)
		b.ReportAllocs()
		for b.Loop() {
			lint()
		}
	})
}
