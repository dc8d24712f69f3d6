// Package names finds the name that was meant.
package names

import (
	"math"
	"slices"
	"strings"
)

// longest is the number of bytes of a name for which a near one is looked for.
const longest = 64

// Nearest returns the candidate that name becomes with the fewest bytes put in,
// taken out or replaced, the first of several. It is "" if all are further than
// a third of the name, or two bytes, or if name is longer than any name would be.
// Its time is linear in the candidates' bytes.
func Nearest(name string, candidates []string) string {
	return closest(name, candidates, func(c string) (edits, limit int) {
		limit = max(2, len(name)/3)
		if least := max(len(c)-len(name), len(name)-len(c)); least > limit {
			return least, limit
		}
		return Edits(name, c), limit
	})
}

// Advice says what to write in place of an unknown key, among keys in lower case. It names
// the one that was probably meant, or else lists them all.
func Advice(key string, keys []string) string {
	key = strings.ToLower(key)
	meant := swapped(key, keys)
	if near := Nearest(key, keys); meant == "" && 2*Edits(near, key) < len(key) { // port is not a misspelt host
		meant = near
	}
	if meant != "" {
		return "did you mean " + meant + "?"
	}
	return "write one of " + strings.Join(keys, ", ")
}

// swapped returns the candidate that name becomes if two neighbouring bytes change places, or "".
// That takes two edits, so that hots would be nearer to hsts than to host.
func swapped(name string, candidates []string) string {
	if len(name) > longest {
		return ""
	}
	for i := 1; i < len(name); i++ {
		other := name[:i-1] + name[i:i+1] + name[i-1:i] + name[i+1:]
		if slices.Contains(candidates, other) {
			return other
		}
	}
	return ""
}

// Guess is like Nearest, for a handful of candidates of which one must have been
// meant. It ignores letter case, and gives up only if two thirds of the bytes differ.
func Guess(name string, candidates []string) string {
	name = strings.ToLower(name)
	return closest(name, candidates, func(c string) (edits, limit int) {
		return Edits(name, strings.ToLower(c)), (2*max(len(name), len(c)) - 1) / 3
	})
}

func closest(name string, candidates []string, distance func(string) (edits, limit int)) string {
	if len(name) > longest {
		return ""
	}
	best, least := "", math.MaxInt
	for _, c := range candidates {
		if edits, limit := distance(c); edits <= limit && edits < least {
			best, least = c, edits
		}
	}
	return best
}

// Edits returns how many bytes must be put in, taken out or replaced to make b of
// a: Levenshtein's distance. It takes time in proportion to the product of their
// lengths, and does not allocate for a of at most 64 bytes.
func Edits(a, b string) int {
	var space [longest + 1]int
	row := space[:] // from each beginning of a to what of b is read
	if len(a) > longest {
		row = make([]int, len(a)+1)
	}
	for i := range len(a) {
		row[i+1] = i + 1
	}
	for j := range len(b) {
		corner := row[0]
		row[0]++
		for i := range len(a) {
			replaced := corner
			if a[i] != b[j] {
				replaced++
			}
			corner = row[i+1]
			row[i+1] = min(replaced, row[i+1]+1, row[i]+1)
		}
	}
	return row[len(a)]
}
