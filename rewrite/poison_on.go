//go:build race && !purego

package rewrite

// Under the race detector, Reuse overwrites the memory that it takes back.

// poisons makes the arena track its chunks and overwrite them on every rewind.
const poisons = true

// poison overwrites memory that may still be visible through a string that
// outlived a call of Reuse. It copies, because the detector checks a range much
// faster than each of its bytes.
func poison(b []byte) {
	for done := copy(b, "!"); done < len(b); done *= 2 {
		copy(b[done:], b[:done])
	}
}
