package regex_test

import (
	"regexp"
	"slices"
	"testing"
)

// Every expression of three tokens is compared with package regexp on all paths
// that are long enough for it.
func TestNeverMatchesIsExact(t *testing.T) {
	paths := []string{"/"}
	for i := 0; i < 1+5+25; i++ {
		for _, unit := range []string{"/", "a", "61", "%aa", "%a61"} {
			paths = append(paths, paths[i]+unit)
		}
	}
	tokens := []string{"", "^", "$", "/", "a", "%", "61", ".", `\b`, `\B`, "é", "é?", "(é|a)"}
	for _, a := range tokens {
		for _, b := range tokens {
			for _, c := range tokens {
				text := a + b + c
				reason, _ := parse(t, text).NeverMatches()
				if matches := slices.ContainsFunc(paths, regexp.MustCompile(text).MatchString); matches != (reason == "") {
					t.Errorf("%s: matches a path: %v, but the reason is %q", text, matches, reason)
				}
			}
		}
	}
}
