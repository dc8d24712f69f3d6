package annotation

// What was likely meant by a name that there is not.

import (
	"strings"

	"github.com/readdress/readdress/internal/names"
)

// keywordNames are the names in keywords, allKeywords is their list.
var keywordNames, allKeywords = func() ([]string, string) {
	names := make([]string, len(keywords))
	for i := range keywords {
		names[i] = keywords[i].name
	}
	last := len(names) - 1
	return names, strings.Join(names[:last], ", ") + " or " + names[last]
}()

// nearestKeyword returns the keyword that name most likely means, or "".
func nearestKeyword(name string) string {
	if to, ok := slips[strings.ToLower(name)]; ok {
		return to
	}
	return names.Guess(name, keywordNames)
}

// instead says what to write for a name that is none of candidates, which are
// listed in the sentence list.
func instead(name, list string, candidates []string) string {
	near := names.Guess(name, candidates)
	switch {
	case near == "":
		return "write " + list
	case strings.EqualFold(near, name):
		return "names are case-sensitive: write " + near
	}
	return "write " + near
}

// diverges returns the first byte of s that is in none of candidates with the
// same beginning; len(s) if s is the beginning of one.
func diverges(s string, candidates []string) int {
	n := 0
	for _, c := range candidates {
		i := 0
		for i < len(s) && i < len(c) && s[i] == c[i] {
			i++
		}
		n = max(n, i)
	}
	return n
}
