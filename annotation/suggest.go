package annotation

// This file suggests corrections for misspelled names.

import (
	"cmp"
	"strings"

	"github.com/readdress/readdress/internal/faults/names"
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

// marks are the characters other than letters and digits that the key of an annotation can have.
const marks = "/.-_"

// hasMistypedPrefix reports whether key begins with prefix in another letter case, or is one of the keywords
// behind another last mark of the prefix, as rewrite-url-path is for rewrite-url.path.
func hasMistypedPrefix(key, prefix string) bool {
	last := len(prefix) - 1
	if len(key) <= len(prefix) || !strings.EqualFold(key[:last], prefix[:last]) {
		return false
	}
	areMarks := strings.IndexByte(marks, key[last]) >= 0 && strings.IndexByte(marks, prefix[last]) >= 0
	return strings.EqualFold(key[:len(prefix)], prefix) || areMarks && keywordIndex(strings.ToLower(key[len(prefix):])) >= 0
}

// adviseKey returns the message for a key that has an unknown name after its prefix, or a mistyped prefix.
func adviseKey(prefix, key string) string {
	name := key[len(prefix):]
	lower := strings.ToLower(name)
	meant := cmp.Or(commonMisnames[lower], names.Mistyped(name, keywordNames))
	endsInWord := strings.TrimRight(prefix, marks) == prefix
	switch {
	case endsInWord && strings.HasPrefix(name, "/"):
		return `unknown key, because Options.Prefix lacks its final slash: in the program, set that to "` + prefix + `/"`
	case endsInWord && strings.HasPrefix(name, "."):
		return `unknown key, because Options.Prefix lacks its final dot: in the program, set that to "` + prefix + `."`
	case meant != "" && strings.EqualFold(key, prefix+meant):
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
