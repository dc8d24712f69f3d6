package rewrite_test

import (
	"fmt"
	"regexp/syntax"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
)

// Each early expression takes long to match all but the last of the 16 paths of a later one.
func TestWorkOfComparingRulesHasATotal(t *testing.T) {
	var list []rewrite.Action
	for i := range 100 {
		list = append(list, rewrite.Last(rewrite.RewritePath(fmt.Sprint(strings.Repeat(".*", 40), `\b\B|/[a-o]$|\b\B`, i), "/")))
	}
	for i := range 300 {
		list = append(list, rewrite.Last(rewrite.RewritePath(fmt.Sprint("^/a{60}", i, "/[a-p]$"), "/")))
	}
	p := program(list...)
	cost.NewCounter(t).AtMost("Lint", cost.Work{Statements: 1e9, Bytes: 50e6}, func() { p.Lint() })
}

func TestAlternativesThatBeginAlikeLeaveWorkForLaterRules(t *testing.T) {
	var list []rewrite.Action
	for i := range 500 {
		list = append(list, rewrite.Last(rewrite.RewritePath(fmt.Sprintf("^/q%d/[0-9]+$|^/s/[0-9]+", i/60)+strings.Repeat("/ab", i%60), "/")))
	}
	list = append(list, rewrite.Last(rewrite.RewritePath("^/users/(.*)", "/")), rewrite.Last(rewrite.RewritePath("^/users/[0-9]+/x", "/")))
	assert.ErrorContains(t, program(list...).Lint(), "of rule 500 matches first")
}

// The group that $0 adds to an expression must not hide that it matches every path.
func TestLintKnowsTheEndOfAHookThatInsertsTheMatch(t *testing.T) {
	p := program(rewrite.Last(rewrite.RewritePath("^/", "/a$0")), rewrite.SetPath("/b"))
	assert.ErrorContains(t, p.Lint(), "rule 0 ends the hook for every path")
}

// Several checks look at this expression, and parsing it allocates more often than all else.
func TestLintParsesAnExpressionOnce(t *testing.T) {
	expr := "20" + strings.Repeat("(?:a|b.)", 100)
	p := program(rewrite.ReplacePathRegex(expr, "{a}"))
	once := testing.AllocsPerRun(1, func() { _, _ = syntax.Parse(expr, syntax.Perl) })
	assert.Less(t, testing.AllocsPerRun(1, func() { p.Lint() }), 2*once)
}

// Each search reads the sample to its end, and then matches only one character of it.
func TestWorkOfLookingInsideEscapesHasATotal(t *testing.T) {
	p := program(rewrite.ReplacePathRegex("0"+strings.Repeat("x", 400)+`\b\B|x(?:`+strings.Repeat(".*", 200)+"y)?", "a"))
	cost.NewCounter(t).AtMost("Lint", cost.Work{Statements: 1e8, Bytes: 2e6}, func() { p.Lint() })
}

// Each parameter of the first rule could take a segment of the second.
func TestWorkOfFollowingParametersHasATotal(t *testing.T) {
	var parameters strings.Builder
	for i := range 3000 {
		fmt.Fprintf(&parameters, "/{p%d}", i)
	}
	p := program(
		rewrite.Last(rewrite.RewritePathTemplate(parameters.String(), "/")),
		rewrite.Last(rewrite.RewriteURL("a.example"+strings.Repeat("/a", 15_000), "/")),
	)
	cost.NewCounter(t).AtMost("Lint", cost.Work{Statements: 1e8, Bytes: 2e6}, func() { p.Lint() })
}

func TestWorkOfManyReferencesToAGroup(t *testing.T) {
	rules := []rewrite.Rule{{Action: rewrite.RewritePath("/(?P<a>.)"+strings.Repeat("(.)", 1000), "/"+strings.Repeat("$a", 5000))}}
	cost.NewCounter(t).AtMost("Validate", cost.Work{Statements: 1e7, Bytes: 3e6}, func() { _ = rewrite.Validate(rules, nil) })
}
