// Package errlist is what lists of errors have in common.
package errlist

import (
	"fmt"
	"strings"
)

// MaxLines is how many errors a text has. One mistake in 15,000 generated rules would otherwise fill megabytes of a log.
const MaxLines = 100

// Lines returns the text of the first errors, each on a line of its own behind prefix, and counts the rest.
func Lines[E error](prefix string, list []E) string {
	var b strings.Builder
	for i, e := range list[:min(len(list), MaxLines)] {
		if i > 0 {
			b.WriteByte('\n')
		}
		b.WriteString(prefix)
		b.WriteString(e.Error())
	}
	if len(list) > MaxLines {
		fmt.Fprintf(&b, "\n%sand %d more", prefix, len(list)-MaxLines)
	}
	return b.String()
}

// Unwrap returns the errors as errors.Is and errors.As want them.
func Unwrap[E error](list []E) []error {
	errs := make([]error, len(list))
	for i, e := range list {
		errs[i] = e
	}
	return errs
}
