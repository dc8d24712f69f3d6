// Package blocklist decides on the values of a header as a policy.HeaderBlock describes. The guard
// that enforces it and the tool that predicts it share this code.
package blocklist

import (
	"regexp"
	"slices"
	"strings"
)

// A List is safe for concurrent use.
type List struct {
	values   map[string]bool
	patterns []*regexp.Regexp
}

// New returns the List of a policy, which must be valid.
func New(values, patterns []string) *List {
	l := &List{values: make(map[string]bool)}
	for _, value := range values {
		l.values[strings.ToLower(value)] = true
	}
	for _, expr := range patterns {
		l.patterns = append(l.patterns, regexp.MustCompile(expr))
	}
	return l
}

// Blocks reports whether l has one of the values that were sent. An absent header counts as empty.
func (l *List) Blocks(sent []string) bool {
	return slices.ContainsFunc(sent, l.has) || len(sent) == 0 && l.has("")
}

func (l *List) has(value string) bool {
	return l.values[strings.ToLower(value)] || slices.ContainsFunc(l.patterns, func(re *regexp.Regexp) bool { return re.MatchString(value) })
}

// A CallKey is the context key under which the gateway gives its policies a Call.
type CallKey struct{}

// A Call lets a block see a forwarding header that the backend does not get.
type Call interface{ ReceivedValues(header string) []string }
