// Package vary writes the header Vary so that every cache reads all of it.
package vary

import (
	"slices"
	"strings"
)

// maxCompared bounds the search for a repeated name, which is harmless, so that a long header takes linear time.
const maxCompared = 32

// Join returns the names in lines and more as a header of one line, or nil if there are none. It modifies neither
// argument, because a handler may give the same slice to every response.
//
// nginx 1.22 reads only the last line of Vary, and obeys "*" only if that stands alone. With any other form, its
// cache could give one user's page to another.
func Join(lines []string, more ...string) []string {
	names := make([]string, 0, maxCompared)
	for _, list := range [...][]string{lines, more} {
		for _, line := range list {
			names = appendNames(names, line)
		}
	}
	switch {
	case len(names) == 0:
		return nil
	case slices.Contains(names, "*"):
		return []string{"*"}
	}
	return []string{strings.Join(names, ", ")}
}

// appendNames appends the names in line that are new.
func appendNames(names []string, line string) []string {
	for name := range strings.SplitSeq(line, ",") {
		name = strings.Trim(name, " \t")
		compared := names[:min(len(names), maxCompared)]
		isRepeated := slices.ContainsFunc(compared, func(other string) bool { return strings.EqualFold(name, other) })
		if name != "" && !isRepeated {
			names = append(names, name)
		}
	}
	return names
}
