package redirect_test

// What Lint costs on lists that are made to be slow, and what it still finds in long ordinary ones.

import (
	"fmt"
	"regexp/syntax"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite/redirect"
)

// slowToMiss returns an expression that takes long to miss a path, and that no filter rules out.
func slowToMiss(i int) string { return fmt.Sprint(strings.Repeat(".*", 40), `\b\B|/[a-o]$|\b\B`, i) }

// Without its totals of work, Lint executes billions of statements for each of these lists.
func TestWorkOfLintHasATotal(t *testing.T) {
	var walks, comparisons rules
	exceptions := rules{{Path: "^/" + strings.Repeat("a", 2000) + "/[a-p]$"}}
	for i := range 100 {
		walks = append(walks, redirect.Rule{Path: slowToMiss(i)})
		comparisons = append(comparisons, redirect.Rule{Path: slowToMiss(i)})
		exceptions[0].Unless = append(exceptions[0].Unless, slowToMiss(i))
	}
	walks = append(walks[:5], redirect.Rule{Path: "^/(.*)", To: "/x$1"})
	for i := range 300 {
		walks = append(walks, redirect.Rule{Path: fmt.Sprint("a{60}", i), To: "/"})
		comparisons = append(comparisons, redirect.Rule{Path: fmt.Sprint("^/a{60}", i, "/[a-p]$")})
	}
	c := cost.NewCounter(t)
	for name, list := range map[string]rules{"loops": walks, "earlier rules": comparisons, "Unless": exceptions} {
		compiled := compile(t, list, nil)
		c.AtMost(name, cost.Work{Statements: 1e9, Bytes: 50e6}, func() { compiled.Lint() })
	}
}

// The long targets make the search for loops need more than the work that every list has.
func TestLintReachesTheEndOfALongList(t *testing.T) {
	var list rules
	folder := "/" + strings.Repeat("new", 200) + "/"
	for i := range 5000 {
		list = append(list, redirect.Rule{Path: fmt.Sprint("^/old/", i, "/([^/]+)$"), To: fmt.Sprint(folder, i, "/$1")})
	}
	list = append(list, rules{{Path: "^/ping$", To: "/pong"}, {Path: "^/pong$", To: "/ping"}, {Path: "^/old/4999/a$"}}...)
	found := compile(t, list, nil).Lint()
	require.Len(t, found, 2)
	assert.ErrorContains(t, found[0], "rule 5000: to: the redirects never end")
	assert.ErrorContains(t, found[1], "of rule 4999 matches first")
}

func bytesAllocatedBy(f func()) float64 {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return float64(after.TotalAlloc - before.TotalAlloc)
}

// Parsing this expression allocates far more than all else that is done with it.
func TestCompileAndLintEachParseAnExpressionOnce(t *testing.T) {
	expr := "^/" + strings.Repeat("(?:", 300) + strings.Repeat(".", 500) + strings.Repeat(".)", 300)
	once := bytesAllocatedBy(func() { _, _ = syntax.Parse(expr, syntax.Perl) })
	rule := redirect.Rule{Path: expr, Unless: []string{expr}, Query: []string{expr}, Headers: map[string]string{"A": expr}, To: "/a$0"}
	var list *redirect.List
	assert.Less(t, bytesAllocatedBy(func() { list = compile(t, rules{rule}, nil) }), 2*once, "Compile")
	assert.Less(t, bytesAllocatedBy(func() { list.Lint() }), 2*once, "Lint")
}

func TestEqualExpressionsEachGetTheirFinding(t *testing.T) {
	found := compile(t, slices.Repeat(rules{{Path: "^/a", Unless: []string{"^/a/e\u0301"}}}, 3), nil).Lint()
	require.Len(t, found, 3)
	for i, e := range found {
		assert.Equal(t, i, e.Index)
		assert.Equal(t, "unless[0]", e.Param)
		assert.ErrorContains(t, e, "accent")
	}
}

func TestLintSaysOnceThatItHasStoppedLookingForLoops(t *testing.T) {
	var list rules
	for i := range 5 {
		list = append(list, redirect.Rule{Path: fmt.Sprint(strings.Repeat(".*", 40), `\b\B|/[a-o]$|\b\B`, i)})
	}
	for i := range 300 {
		list = append(list, redirect.Rule{Path: fmt.Sprint("^/a{60}", i), To: "/a$0"})
	}
	said := 0
	for _, e := range compile(t, list, nil).Lint() {
		said += strings.Count(e.Error(), "may have missed a loop")
	}
	assert.Equal(t, 1, said)
}
