package automata

import "testing"

func TestClassOfEveryRange(t *testing.T) {
	const beyondASCII = rune(140)
	for hi := range beyondASCII {
		for lo := range hi + 1 {
			c := newClass([]rune{lo, hi})
			table := c.bytes.table()
			for r := range beyondASCII {
				want := lo <= r && r <= hi
				if got := (&search[string]{text: string(r)}).memberWidth(&inst{class: &c}, 0) > 0; got != want || table[r] != c.bytes.has(byte(r)) {
					t.Fatalf("%q in %q-%q: %v, and %v in the table", r, lo, hi, got, table[r])
				}
			}
		}
	}
}
