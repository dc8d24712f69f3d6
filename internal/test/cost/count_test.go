package cost

import (
	"slices"
	"testing"

	"github.com/readdress/readdress/internal/test/testseed"
)

func TestWithinBoundsStatementsAndBytes(t *testing.T) {
	base := Work{Statements: 100, Bytes: 1 << 20}
	for w, want := range map[Work]bool{
		{Statements: 300, Bytes: 7 << 20}:   true,
		{Statements: 301}:                   false,
		{Statements: 100, Bytes: 7<<20 + 1}: false,
	} {
		if got := w.within(3, base); got != want {
			t.Errorf("%v is within three times %v: got %t, want %t", w, base, got, want)
		}
	}
}

func TestCounterTellsLinearFromQuadraticWork(t *testing.T) {
	c := NewCounter(t)
	for _, tt := range []struct {
		name   string
		linear bool
		run    func(list []int)
	}{
		{"one search", true, func(list []int) { _ = slices.Contains(list, -1) }},
		{"sort (a/b)", true, slices.Sort[[]int]},
		{"a search for each", false, func(list []int) {
			for _, v := range list {
				_ = slices.Contains(list, v)
			}
		}},
		{"a copy for each", false, func(list []int) {
			for range list {
				list = slices.Clone(list)
			}
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := testseed.Rand(t, 1, 1)
			small, large := r.Perm(500), r.Perm(5000)
			w := c.measure(t, func() { tt.run(small) }, func() { tt.run(large) })
			if got := w[1].within(20, w[0]); got != tt.linear || w[0].Statements < 400 {
				t.Errorf("%v, then %v: linear is %t, want %t", w[0], w[1], got, tt.linear)
			}
		})
	}
}
