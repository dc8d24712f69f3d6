package analysis

import (
	"testing"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/site"
)

// TakeAllForLists makes the analysis treat the routes of every host as a long list, and so divide
// their paths by regions, until the test ends.
func TakeAllForLists(t *testing.T) {
	before := minListText
	minListText = 0
	t.Cleanup(func() { minListText = before })
}

// CompareChanges runs only the second attempt of ComparePrograms, which keeps just the steps that
// are relevant to the changes. Unlike ComparePrograms, it does so for short programs too.
func CompareChanges(a, b *rewrite.Program, opts *Options) Report[Difference] {
	c := &programComparison{prover: newProver(opts), programs: [2]*rewrite.Program{a, b}, reason: tooComplex}
	c.compareChanges(mergePrograms(c.programs))
	if c.reason != "" {
		c.gaps = []Gap{{Reason: c.reason}}
	}
	return c.prover.newReport(c.found)
}

// SpoilSteps passes each step that the analysis reads through spoil, until the test ends.
func SpoilSteps(t *testing.T, spoil func(*inspect.Step)) {
	before := stepsOfHook
	stepsOfHook = func(p *rewrite.Program, h rewrite.Hook) []inspect.Step {
		steps := before(p, h)
		for i := range steps {
			spoil(&steps[i])
		}
		return steps
	}
	t.Cleanup(func() { stepsOfHook = before })
}

// SpoilLayouts is like SpoilSteps for the layouts of Sites.
func SpoilLayouts(t *testing.T, spoil func(*insite.Layout)) {
	before := layoutOf
	layoutOf = func(s *site.Site) insite.Layout {
		l := before(s)
		spoil(&l)
		return l
	}
	t.Cleanup(func() { layoutOf = before })
}
