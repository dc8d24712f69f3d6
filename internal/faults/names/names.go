// Package names finds the name that was meant.
package names

import (
	"math"
	"slices"
	"strings"
	"unicode"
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

// Advice says what to write in place of an unknown key. It names the one that was [Mistyped], or else
// lists them all.
func Advice(key string, keys []string) string {
	if meant := Mistyped(key, keys); meant != "" {
		return "did you mean " + meant + "?"
	}
	return "write one of " + strings.Join(keys, ", ")
}

// Mistyped returns the candidate that differs from name by at most one typing slip, apart from letter case
// and the separators between words. It is "" if there is none, or if several fit equally well. Only such
// a name is safe to advise, since one that is merely near can be the opposite, as add is of del.
func Mistyped(name string, candidates []string) string {
	if len(name) > longest {
		return ""
	}
	typed := fold(name)
	var similar []string
	for _, c := range candidates {
		extra := foldedLength(c) - len(typed)
		hasSimilarLength := -1 <= extra && extra <= 1       // this rules out most names without folding them
		if hasSimilarLength && Edits(typed, fold(c)) <= 2 { // a swap is two edits
			similar = append(similar, c)
		}
	}
	for _, fits := range []func(typed, meant string) bool{strings.EqualFold, hasSwap, hasOneEdit} {
		fitting := slices.DeleteFunc(slices.Clone(similar), func(c string) bool { return !fits(typed, fold(c)) })
		switch len(fitting) {
		case 0:
		case 1:
			return fitting[0]
		default:
			return ""
		}
	}
	return ""
}

// fold puts name in lower case, and joins its words. It keeps a leading "-", which may be meant to negate.
func fold(name string) string {
	first := min(1, len(name))
	return strings.ToLower(name[:first] + Joined(name[first:]))
}

// Joined returns name without the underscores and hyphens between its words.
func Joined(name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(name, "_", ""), "-", "")
}

// foldedLength returns len(fold(name)) for a name in ASCII.
func foldedLength(name string) int {
	rest := name[min(1, len(name)):]
	return len(name) - strings.Count(rest, "_") - strings.Count(rest, "-")
}

// hasSwap reports whether two neighboring bytes have changed places.
func hasSwap(typed, meant string) bool {
	for i := 1; i < len(typed) && len(typed) == len(meant); i++ {
		if typed[i-1] != meant[i-1] {
			return typed[i-1] == meant[i] && typed[i] == meant[i-1] && typed[i+1:] == meant[i+1:]
		}
	}
	return false
}

// hasOneEdit reports whether one byte is missing, added or wrong, unless that can be on purpose: !Exists
// and nin are negations, post is not a misspelt host, and neither is ipv4 a misspelt ipv6.
func hasOneEdit(typed, meant string) bool {
	if Edits(typed, meant) != 1 || strings.Contains(typed, "!") || maskDigits(typed) == maskDigits(meant) {
		return false
	}
	return len(typed) < len(meant) || strings.HasPrefix(meant, typed[:1])
}

func maskDigits(name string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return '0'
		}
		return r
	}, name)
}

// Resembles reports whether less than two thirds of the bytes differ between name and some candidate, in
// any letter case.
func Resembles(name string, candidates []string) bool {
	name = strings.ToLower(name)
	return closest(name, candidates, func(c string) (edits, limit int) {
		return Edits(name, strings.ToLower(c)), (2*max(len(name), len(c)) - 1) / 3
	}) != ""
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
