package annotation

// This file suggests corrections for misspelled names.

import (
	"strings"

	"github.com/readdress/readdress/internal/names"
)

// keywordNames are the names in keywords, and keywordList joins them for a
// message.
var keywordNames, keywordList = func() ([]string, string) {
	names := make([]string, len(keywords))
	for i := range keywords {
		names[i] = keywords[i].name
	}
	last := len(names) - 1
	return names, strings.Join(names[:last], ", ") + " or " + names[last]
}()

// nearestKeyword returns the keyword that name most likely means, or "".
func nearestKeyword(name string) string {
	if to, ok := commonMisnames[strings.ToLower(name)]; ok {
		return to
	}
	return names.Guess(name, keywordNames)
}

// suggestName returns the advice for an unknown name: the closest candidate, or
// else list, which names them all.
func suggestName(name, list string, candidates []string) string {
	near := names.Guess(name, candidates)
	switch {
	case near == "":
		return "write " + list
	case strings.EqualFold(near, name):
		return "names are case-sensitive: write " + near
	}
	return "write " + near
}

// firstMismatch returns the offset at which s stops matching any candidate,
// which is the length of the longest prefix that it shares with one.
func firstMismatch(s string, candidates []string) int {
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
