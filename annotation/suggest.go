package annotation

// This file suggests corrections for misspelled names.

import (
	"cmp"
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

// adviseKey returns the message for a key that has an unknown name after its prefix.
func adviseKey(prefix, name string) string {
	lower := strings.ToLower(name)
	meant := cmp.Or(commonMisnames[lower], names.Mistyped(name, keywordNames))
	endsInWord := strings.TrimRight(prefix, "/.-_") == prefix
	switch {
	case endsInWord && strings.HasPrefix(name, "/"):
		return `unknown key, because Options.Prefix lacks its final slash: in the program, set that to "` + prefix + `/"`
	case endsInWord && strings.HasPrefix(name, "."):
		return `unknown key, because Options.Prefix lacks its final dot: in the program, set that to "` + prefix + `."`
	case meant != "" && meant == lower:
		return "keys are case-sensitive: write " + prefix + meant
	case meant != "":
		return "unknown key: write " + prefix + meant
	case lower == "query-set", lower == "set-query", lower == "query-replace": // query-add alone keeps the client's value
		return `unknown key: to replace a value, write query-delete for its name, and query-add with a higher "order"`
	}
	return "unknown key: after " + prefix + " write " + keywordList
}

// resemblesKeyword reports whether name is probably meant as one of the keywords, even if it is unclear which.
func resemblesKeyword(name string) bool {
	return commonMisnames[strings.ToLower(name)] != "" || names.Resembles(name, keywordNames)
}

// suggestName returns the advice for an unknown name: the candidate that was mistyped, or
// else list, which names them all.
func suggestName(name, list string, candidates []string) string {
	near := names.Mistyped(name, candidates)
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
