package rewritetest_test

import (
	"fmt"
	"testing"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testurl"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritetest"
)

func expressionList(n int) []rewrite.Rule {
	rules := make([]rewrite.Rule, n)
	for i := range rules {
		rules[i].Action = rewrite.Last(rewrite.RewritePath(fmt.Sprintf(`(?i)^/item-%d/(\d+)$`, i), "/items/$1"))
	}
	return rules
}

// About one URL in 500 reaches a rule in the middle of the list, so 4,000 miss some rule for one seed in 80.
// They miss four, or 16,000 miss any, for about one seed in a billion.
func TestURLsReachEveryRuleOfALongList(t *testing.T) {
	r, rules, reached := testseed.Rand(t, 67, 3), expressionList(100), map[int]bool{}
	p := rewrite.MustCompile(rules, nil)
	tried := 0
	for _, goal := range []struct{ urls, rules int }{{4000, len(rules) - 3}, {16_000, len(rules)}} {
		for ; tried < goal.urls && len(reached) < goal.rules; tried++ {
			u := rewritetest.CleanURLFor(r, rules)
			_, index, _ := p.ApplyIndex(rewrite.AfterLocation, &u, nil)
			if index >= 0 {
				reached[index] = true
			}
		}
		if len(reached) < goal.rules {
			t.Fatalf("%d URLs have reached %d of %d rules", tried, len(reached), len(rules))
		}
	}
}

func TestWorkOnALongList(t *testing.T) {
	cost.NewCounter(t).Growth("generating and checking", 500, 5000, 2, func(n int) func() {
		r, rules := testseed.Rand(t, 67, 4), expressionList(n)
		p := rewrite.MustCompile(rules, nil)
		return func() {
			for range 50 {
				in := testurl.For(r, rules)
				out := in
				result, err := p.Apply(rewrite.AfterLocation, &out, nil)
				if err := rewritetest.Check(p, rewrite.AfterLocation, in, out, result, err); err != nil {
					t.Error(err)
				}
			}
		}
	})
}
