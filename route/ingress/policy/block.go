package policy

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// HeaderBlock refuses requests with 403 by the value of a header, such as User-Agent.
// A header that is absent counts as empty. A value counts even if the proxy keeps it from the backend.
type HeaderBlock struct {
	Header string `json:"header"`
	// Values are compared with the whole value, without regard to letter case.
	Values []string `json:"values,omitempty"`
	// Patterns are regular expressions that may match any part of it.
	Patterns []string `json:"patterns,omitempty"`
}

// Kind returns "header_block".
func (*HeaderBlock) Kind() string { return "header_block" }

// Required returns true.
func (*HeaderBlock) Required() bool { return true }

// Validate implements [Spec].
func (b *HeaderBlock) Validate() error {
	switch {
	case b.Header == "":
		return errors.New("header is missing: write a name such as User-Agent")
	case len(b.Values)+len(b.Patterns) == 0:
		return errors.New("the list is empty: write the values or patterns to refuse")
	}
	for _, expr := range b.Patterns {
		if err := checkPattern(expr); err != nil {
			return at("patterns", err)
		}
	}
	return at("header", checkHeaders(b.Header))
}

// String implements [Spec].
func (b *HeaderBlock) String() string {
	return "refuse " + strings.ToLower(b.Header) + when(len(b.Values) > 0, " values %q", slices.Sorted(slices.Values(b.Values))) +
		when(len(b.Patterns) > 0, " patterns %q", slices.Sorted(slices.Values(b.Patterns)))
}

func checkPattern(expr string) error {
	if _, err := regexp.Compile(expr); err != nil {
		return fmt.Errorf("%.128v: use RE2 syntax", err)
	}
	return nil
}
