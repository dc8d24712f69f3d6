package conventions_test

// The three searches for expressions that never get a request, side by side.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/texts"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/route"
)

// prepareSearches takes expressions without their ^. Each search returns the indexes of those that it calls dead.
func prepareSearches(t *testing.T, expressions []string) map[string]func() []int {
	var (
		rules     []rewrite.Rule
		redirects []redirect.Rule
		routes    []route.Route[int]
	)
	for _, text := range expressions {
		rules = append(rules, rewrite.Rule{Action: rewrite.Last(rewrite.RewritePath("^"+text, "/new"))})
		redirects = append(redirects, redirect.Rule{Path: "^" + text, Status: 410})
		routes = append(routes, route.Route[int]{Pattern: route.Pattern{Path: text, Type: route.Regex}})
	}
	program := rewrite.MustCompile(rules, nil)
	list, err := redirect.Compile(redirects, nil)
	require.NoError(t, err)
	table, err := route.NewTable(routes, nil)
	require.NoError(t, err)
	covered := func(findings rewrite.RuleErrors) (dead []int) {
		for _, f := range findings {
			if strings.Contains(f.Error(), "matches first") {
				dead = append(dead, f.Index)
			}
		}
		return dead
	}
	return map[string]func() []int{
		"rules":     func() []int { return covered(program.Lint()) },
		"redirects": func() []int { return covered(list.Lint()) },
		"routes": func() (dead []int) {
			for _, s := range table.Shadows() {
				dead = append(dead, s.Route)
			}
			return dead
		},
	}
}

// unrelated returns expressions that begin alike, and of which none covers another.
func unrelated(n int) (expressions []string) {
	for i := range n {
		expressions = append(expressions, fmt.Sprintf("/[a-z]+/page%d/", i))
	}
	return expressions
}

func TestAnExpressionThatContinuesAnEarlierOneIsDead(t *testing.T) {
	const others = 200
	for earlier, later := range map[string]string{
		"/users/[0-9]+":          "/users/[0-9]+/orders",
		"/.well-known/host-meta": "/.well-known/host-meta.json",
		"/v[0-9]+/(.*)":          "/v[0-9]+/admin/(.*)",
		"/(en|de)/blog/(.*)$":    "/(en|de)/blog/tag/(.*)$",
	} {
		for name, search := range prepareSearches(t, append(unrelated(others), earlier, later)) {
			assert.Equal(t, []int{others + 1}, search(), "%s: %s", name, later)
		}
		for name, search := range prepareSearches(t, []string{later, earlier}) {
			assert.Empty(t, search(), "%s: %s", name, earlier)
		}
	}
}

func TestNoExpressionThatRegexpReachesIsCalledDead(t *testing.T) {
	pieces := []string{"a", "b", "/", "[ab]", "[^/]+", "(a|b/)", "|^/b", "?", "*", "{0}", "{2}", "$", `\b`, "(?i)", ".*", "(.*)", "(.*)$"}
	r, paths := testseed.Rand(t, 3, 4), texts.UpTo("/", []string{"a", "b", "A", "/"}, 4)
	found := make(map[string]int)
	for range 600 {
		expressions := []string{"/[^b]"}
		var compiled []*regexp.Regexp
		for len(compiled) < 5 {
			text := expressions[r.IntN(len(expressions))] + pieces[r.IntN(len(pieces))] + pieces[r.IntN(len(pieces))]
			if re, err := regexp.Compile("^" + text); err == nil && !slices.Contains(expressions, text) {
				at := r.IntN(len(compiled) + 1)
				expressions, compiled = slices.Insert(expressions, at, text), slices.Insert(compiled, at, re)
			}
		}
		for name, search := range prepareSearches(t, expressions[:len(compiled)]) {
			dead := search()
			found[name] += len(dead)
			for _, path := range paths {
				first := slices.IndexFunc(compiled, func(re *regexp.Regexp) bool { return re.MatchString(path) })
				require.False(t, slices.Contains(dead, first), "%s: %s reaches number %d of %q", name, path, first, expressions)
			}
		}
	}
	for name, n := range found {
		assert.Greater(t, n, 100, name)
	}
}

func TestWorkOfFindingContinuedExpressions(t *testing.T) {
	c := cost.NewCounter(t)
	for _, name := range []string{"rules", "redirects", "routes"} {
		c.Linear(name, 200, func(n int) func() {
			expressions := unrelated(n)
			for _, text := range unrelated(n) {
				expressions = append(expressions, text+"?a", text+"b")
			}
			search := prepareSearches(t, expressions)[name]
			return func() { assert.Len(t, search(), n) }
		})
	}
}
