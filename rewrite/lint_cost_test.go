package rewrite_test

import (
	"fmt"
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

// The group that $0 adds to an expression must not hide that it matches every path.
func TestLintKnowsTheEndOfAHookThatInsertsTheMatch(t *testing.T) {
	p := program(rewrite.Last(rewrite.RewritePath("^/", "/a$0")), rewrite.SetPath("/b"))
	assert.ErrorContains(t, p.Lint(), "rule 0 ends the hook for every path")
}
