package rewriting

import (
	"testing"

	"github.com/readdress/readdress/bench/internal/measure"
	"github.com/readdress/readdress/rewrite"
)

func TestActions(t *testing.T) {
	for _, c := range actionCases {
		ours, _ := rewrite.Parse(c.in)
		theirs := ours
		_, err := program(t, &Scenario{Actions: []rewrite.Action{c.action}}).Apply(rewrite.AfterLocation, &ours, nil)
		c.std(&theirs)
		if err != nil || ours.String() != c.want || theirs != ours {
			t.Errorf("%s: got %v, %v and %v, want %s", c.name, ours, err, theirs, c.want)
		}
	}
}

func BenchmarkActions(b *testing.B) {
	for _, c := range actionCases {
		in, _ := rewrite.Parse(c.in)
		p, u := program(b, &Scenario{Actions: []rewrite.Action{c.action}}), new(rewrite.URL)
		run := func(by string, loop measure.Loop) {
			measure.Run(b, measure.Name("case", c.name, "by", by), func(testing.TB) measure.Loop { return loop })
		}
		run("readdress", reuseLoop(p, in))
		run("readdress-heap", heapLoop(p, in))
		run("std", func(n int) {
			for range n {
				*u = in
				c.std(u)
			}
		})
	}
}
