package analysis

import (
	"testing"

	"github.com/readdress/readdress/rewrite"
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
	return newReport(c.prover, c.found)
}
