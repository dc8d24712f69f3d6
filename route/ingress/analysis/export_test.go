package analysis

import (
	"testing"

	"github.com/readdress/readdress/rewrite"
)

// TakeAllForLists makes the paths of every host be divided by regions, until the test ends.
func TakeAllForLists(t *testing.T) {
	before := minListText
	minListText = 0
	t.Cleanup(func() { minListText = before })
}

// CompareChanges is the second attempt of ComparePrograms alone, for programs of any length.
func CompareChanges(a, b *rewrite.Program, opts *Options) Report[Difference] {
	c := &programComparison{prover: newProver(opts), programs: [2]*rewrite.Program{a, b}, reason: tooComplex}
	c.compareChanges(mergePrograms(c.programs))
	if c.reason != "" {
		c.gaps = []Gap{{Reason: c.reason}}
	}
	return newReport(c.prover, c.found)
}
