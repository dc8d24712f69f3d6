package rewrite

// No-break spaces come with rules that are copied from a web page. They look like ordinary
// spaces, so errors name them.

import (
	"errors"
	"strconv"
	"strings"
)

const noBreakSpace = "\u00A0"

var errNoBreakSpace = errors.New("there is a no-break space (U+00A0): replace it with an ordinary space")

// outerNoBreakSpace returns the offset of a no-break space at either end of an argument, or -1.
func outerNoBreakSpace(arg string) int {
	switch {
	case strings.HasPrefix(arg, noBreakSpace):
		return 0
	case strings.HasSuffix(arg, noBreakSpace):
		return len(arg) - len(noBreakSpace)
	}
	return -1
}

// unquotedNoBreakSpace returns the offset of the first no-break space in text that is not in a Go
// string literal, or -1. It gives up at a literal that is not valid.
func unquotedNoBreakSpace(text string) int {
	for at := 0; at < len(text); {
		switch {
		case strings.HasPrefix(text[at:], noBreakSpace):
			return at
		case text[at] == '"' || text[at] == '`':
			literal, err := strconv.QuotedPrefix(text[at:])
			if err != nil {
				return -1
			}
			at += len(literal)
		default:
			at++
		}
	}
	return -1
}
