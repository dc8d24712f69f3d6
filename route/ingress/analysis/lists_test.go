package analysis_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

// listKinds has the kinds of long lists. Each function returns the action that rewrites old address
// number i to the given target.
var listKinds = map[string]func(i int, to string) rewrite.Action{
	"paths":       func(i int, to string) rewrite.Action { return rewrite.RewriteURL(fmt.Sprintf("/old/%d", i), to) },
	"one host":    func(i int, to string) rewrite.Action { return rewrite.RewriteURL(fmt.Sprintf("h.test/old/%d", i), to) },
	"whole hosts": func(i int, to string) rewrite.Action { return rewrite.RewriteURL(fmt.Sprintf("h%d.test/", i), to) },
	"queries": func(i int, to string) rewrite.Action {
		return rewrite.RewriteURL(fmt.Sprintf("/index.php?v=a&p=%d", i), to)
	},
	"prefixes":    func(i int, to string) rewrite.Action { return rewrite.ReplacePathPrefix(fmt.Sprintf("/old/%d", i), to) },
	"expressions": func(i int, to string) rewrite.Action { return rewrite.RewritePath(fmt.Sprintf("^/old/%d/?$", i), to) },
	"mixed expressions": func(i int, to string) rewrite.Action {
		forms := []string{`(?i)^/shop-%d/([a-z]+)\.aspx$`, `^/item-%d/(\d+)$`, `(?i)^/caf%%C3%%A9-%d/?$`, `(?i)^/old-%d/(.*?)$`}
		return rewrite.RewritePath(fmt.Sprintf(forms[i%4], i), to+[]string{"/$1", "/$1", "", "/$1"}[i%4])
	},
	"languages beside pages": func(i int, to string) rewrite.Action {
		return rewrite.RewriteURL(fmt.Sprintf([]string{"/{lang}/old/%d", "/page-%d"}[i%2], i), to)
	},
}

func listOf(n int, kind func(int, string) rewrite.Action) (rules []rewrite.Rule) {
	for i := range n {
		rules = append(rules, rewrite.Rule{Action: rewrite.Last(kind(i, fmt.Sprintf("/new/%d", i)))})
	}
	return rules
}

func reversed[T any](list []T) []T {
	list = slices.Clone(list)
	slices.Reverse(list)
	return list
}

func compareRules(a, b []rewrite.Rule) analysis.Report[analysis.Difference] {
	return analysis.ComparePrograms(rewrite.MustCompile(a, nil), rewrite.MustCompile(b, nil), nil)
}

func TestHeavyOneChangeInALongListIsDecided(t *testing.T) {
	optin.Heavy.Require(t)
	const n, middle = 1000, 500
	for name, kind := range listKinds {
		list, changed := listOf(n, kind), rewrite.Rule{Action: rewrite.Last(kind(middle, "/changed"))}
		insert := func(at int, r rewrite.Rule) []rewrite.Rule { return slices.Insert(slices.Clone(list), at, r) }
		replace := func(r ...rewrite.Rule) []rewrite.Rule {
			return slices.Replace(slices.Clone(list), middle, middle+1, r...)
		}
		for what, c := range map[string]struct {
			rules []rewrite.Rule
			shown string // text in the new path of the reported request, or empty if the lists are equal
		}{
			"reversing the list changes nothing":             {reversed(list), ""},
			"a changed target is found":                      {replace(changed), "/changed"},
			"a new rule in front of its rival is found":      {insert(0, changed), "/changed"},
			"a new rule behind its rival changes nothing":    {insert(n, changed), ""},
			"repeating a rule changes nothing":               {insert(7, list[middle]), ""},
			"removing Last changes nothing":                  {replace(rewrite.Rule{Action: list[middle].Action.Inner()}), ""},
			"moving a rule to a later hook changes nothing":  {replace(rewrite.Rule{Hook: rewrite.Forward, Action: list[middle].Action}), ""},
			"a catch-all rule at the end is found":           {insert(n, lastURL("/", "/changed")), "/changed"},
			"a catch-all rule in front is found":             {insert(0, lastURL("/", "/changed")), "/changed"},
			"a new rule without Last in the middle is found": {insert(middle, rewrite.Rule{Action: rewrite.AddPathPrefix("/changed")}), "/changed"},
			"a new rule in a later hook is found":            {insert(n, rewrite.Rule{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/changed")}), "/changed"},
		} {
			if what == "removing Last changes nothing" && name == "whole hosts" { // each of the later rules could match the new path
				continue
			}
			if what == "moving a rule to a later hook changes nothing" && (name == "whole hosts" || name == "queries") { // all rules match the same path
				continue
			}
			report := compareRules(list, c.rules)
			if c.shown == "" {
				assert.Equal(t, analysis.Proved, report.Verdict, "%s, %s: %v", name, what, report)
			} else if assert.Equal(t, analysis.Refuted, report.Verdict, "%s, %s", name, what) {
				assert.Contains(t, report.Found[0].Values[1], c.shown, "%s, %s", name, what)
				assert.Empty(t, report.Gaps, "%s, %s", name, what)
			}
		}
	}
}

func TestRulesThatDifferInCaseAreRivals(t *testing.T) {
	anyCase := rewrite.Rule{Action: rewrite.Last(rewrite.RewritePath(`(?i)^/about/(\d+)$`, "/any/$1"))}
	for _, other := range []rewrite.Rule{lastURL("/ABOUT/1", "/one"), {Action: rewrite.Last(rewrite.ReplacePathPrefix("/About", "/one"))}} {
		list := listOf(400, listKinds["mixed expressions"])
		report := compareRules(slices.Concat(list, []rewrite.Rule{anyCase, other}), slices.Concat(list, []rewrite.Rule{other, anyCase}))
		assert.Equal(t, analysis.Refuted, report.Verdict, "%v", other)
	}
}

func TestGapNamesTheChangedRule(t *testing.T) {
	list := listOf(400, listKinds["queries"])
	moved := slices.Clone(list)
	moved[7].Hook = rewrite.Forward
	report := compareRules(list, moved)
	require.Len(t, report.Gaps, 1)
	require.Contains(t, report.Gaps[0].Reason, "a rule for /index.php")
}

func TestGeneralRuleInFrontHidesManySpecificOnes(t *testing.T) {
	general := []rewrite.Rule{lastURL("/old/{n}", "/new?n={n}")}
	var both []rewrite.Rule
	for i := range 400 {
		both = append(both, lastURL(fmt.Sprintf("h.test/old/{n}?p=%d", i), fmt.Sprintf("/p/%d", i)))
	}
	require.Equal(t, "path", summary(compareRules(append(both, general...), append(general, both...))))
	require.Equal(t, "proved", summary(compareRules(append(general, both...), general)))
}

func TestListInARouteIsComparedOnlyForTheRoutesHosts(t *testing.T) {
	list := listOf(1000, listKinds["one host"])
	of := func(host string, rules []rewrite.Rule) *site.Site {
		return siteOf(t, entry{Pattern: route.Pattern{Host: host, Path: "/old"}, Rules: rules})
	}
	require.Equal(t, "proved", summary(analysis.Compare(of("h.test", list), of("h.test", reversed(list)), nil)))
	require.Equal(t, "path", summary(analysis.Compare(of("*.test", list), of("*.test", list[1:]), nil)))
	require.Equal(t, "proved", summary(analysis.Compare(of("other.test", list), of("other.test", list[1:]), nil)))
}

// redirects returns n routes that redirect, with paths made from format and their index, followed
// by a route for all other paths.
func redirects(n int, format string, pathType route.PathType) []entry {
	entries := make([]entry, n)
	for i := range entries {
		pattern := route.Pattern{Host: "h.test", Path: fmt.Sprintf(format, i), Type: pathType}
		entries[i] = entry{Pattern: pattern, Redirect: &ingress.Redirect{Location: fmt.Sprintf("https://n.test/%d", i)}}
	}
	return append(entries, entry{Pattern: route.Pattern{Host: "h.test", Path: "/"}})
}

// nested returns routes for the n prefixes /a, /a/a, /a/a/a and so on.
func nested(n int) []entry {
	entries := make([]entry, n)
	for i := range entries {
		entries[i] = entry{Pattern: route.Pattern{Path: strings.Repeat("/a", i+1)}}
	}
	return entries
}

func TestListsTakeLinearWork(t *testing.T) {
	c := cost.NewCounter(t)
	for _, name := range []string{"whole hosts", "queries", "languages beside pages", "mixed expressions"} {
		c.Linear(name, 310, func(n int) func() {
			list := listOf(n, listKinds[name])
			a, b := rewrite.MustCompile(list, nil), rewrite.MustCompile(reversed(list), nil)
			return func() { require.Equal(t, analysis.Proved, analysis.ComparePrograms(a, b, nil).Verdict) }
		})
	}
	c.Linear("templates that cross", 310, func(n int) func() {
		list := listOf(n, func(i int, to string) rewrite.Action {
			return rewrite.RewriteURL(fmt.Sprintf([]string{"/{lang}/old-%d", "/c%d/{x}/a"}[i%2], i), to)
		})
		a, b := rewrite.MustCompile(list, nil), rewrite.MustCompile(reversed(list), nil)
		return func() { require.Equal(t, analysis.Proved, analysis.ComparePrograms(a, b, nil).Verdict) }
	})
	compare := func(entries []entry) func() {
		a, b := siteOf(t, entries...), siteOf(t, reversed(entries)...)
		return func() { require.Equal(t, analysis.Proved, analysis.Compare(a, b, nil).Verdict) }
	}
	c.Linear("routes", 150, func(n int) func() {
		return compare(redirects(n, "/{lang}/"+strings.Repeat("library/", 14)+"page-%d", route.Template))
	})

	// The text of nested prefixes is quadratic itself, here 250 KB. Each route is looked up a few times.
	c.AtMost("nested prefixes", cost.Work{Statements: 60_000_000, Bytes: 40 << 20}, compare(nested(500)))
}

// movedPrefixes returns a Site with n routes that redirect by a rule: with to = "/new", /old/7/x
// goes to /new/7/x.
func movedPrefixes(t *testing.T, n int, to string) *site.Site {
	entries := redirects(n, "/old/%d", route.Prefix)[:n]
	for i, e := range entries {
		action := rewrite.ReplacePathPrefix(e.Pattern.Path, fmt.Sprintf("%s/%d", to, i))
		e.Redirect.Location, e.Redirect.Rules = "", []rewrite.Rule{{Action: action}}
	}
	return siteOf(t, entries...)
}

func TestRedirectsByRulesTakeLittleMemory(t *testing.T) {
	const n = 2000
	a := movedPrefixes(t, n, "/new")
	check := func(to string, differences int, allocations float64) {
		b := movedPrefixes(t, n, to)
		compare := func() { require.Len(t, analysis.Compare(a, b, nil).Found, differences) }
		require.Less(t, testing.AllocsPerRun(1, compare)/n, allocations)
	}
	check("/new", 0, 180)
	check("/changed", n, 500)
}

func BenchmarkCompareLists(b *testing.B) {
	list := listOf(100_000, listKinds["one host"])
	original := rewrite.MustCompile(list, nil)
	for name, rules := range map[string][]rewrite.Rule{"reversed": reversed(list), "one removed": list[1:]} {
		changed := rewrite.MustCompile(rules, nil)
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				analysis.ComparePrograms(original, changed, nil)
			}
		})
	}
}

// Dividing the paths by regions, as for long lists of routes, must give the same verdicts as
// dividing them with one automaton, as for short lists.
func TestHeavyRegionsAgreeWithOneAutomaton(t *testing.T) {
	for _, c := range []check{sites, {"lint", checkLint, 300}} {
		var want []analysis.Verdict
		for seed := range optin.Sample(t, c.tried(t)) {
			verdict, _ := c.run(testseed.Of(t, seed))
			want = append(want, verdict)
		}
		t.Run(c.name, func(t *testing.T) {
			analysis.TakeAllForLists(t)
			for seed, verdict := range want {
				got, err := c.run(testseed.Of(t, uint64(seed)))
				require.NoError(t, err)
				if verdict != analysis.Undecided {
					require.Equal(t, verdict, got, "seed %d", seed)
				}
			}
		})
	}
}

func TestRegionsFindUnreachableRoutes(t *testing.T) {
	entries := redirects(1000, "/library/reference/older/page-%d", route.Exact)
	add := func(path string, pathType route.PathType, priority int) {
		entries = append(entries, entry{Pattern: route.Pattern{Host: "h.test", Path: path, Type: pathType, Priority: priority}})
	}
	add(`/library/reference/older/page-99\d$`, route.Regex, -1) // exact routes win all ten paths that it matches
	add(`/library/reference/older/page-7$`, route.Regex, 1)
	add(`/library/{x}/older/{page}`, route.Template, 0)
	var dead []string
	report := analysis.Unreachable(siteOf(t, entries...), nil)
	for _, d := range report.Found {
		dead = append(dead, d.Route.Entry.Pattern.Path)
	}
	require.Empty(t, report.Gaps)
	require.ElementsMatch(t, []string{`/library/reference/older/page-99\d$`, "/library/reference/older/page-7"}, dead)
}

// The outlines of these rules are all the same, so each of them overlaps all others.
func TestHeavyChangedTargetAmongSimilarExpressionsIsDecided(t *testing.T) {
	optin.Heavy.Require(t)
	for _, form := range []string{`^/manual/([^/]+)/page-%d$`, `^/docs/2.9/topic-%d$`, `/page-%d$`} {
		kind := func(i int, to string) rewrite.Action { return rewrite.RewritePath(fmt.Sprintf(form, i), to) }
		list, changed := listOf(1000, kind), rewrite.Rule{Action: rewrite.Last(kind(500, "/changed"))}
		report := compareRules(list, slices.Replace(slices.Clone(list), 500, 501, changed))
		if assert.Equal(t, analysis.Refuted, report.Verdict, form) {
			assert.Contains(t, report.Found[0].Values[1], "/changed", form)
		}
		report = compareRules(list, slices.Insert(slices.Clone(list), 700, changed))
		assert.Equal(t, analysis.Proved, report.Verdict, "%s behind its twin: %v", form, report)
	}
}
