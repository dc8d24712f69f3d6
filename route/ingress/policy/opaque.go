package policy

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strconv"
	"strings"
)

// Opaque records a guard or a limit that this package has no model for, such as a
// firewall or a snippet, or one whose value is invalid. It cannot be enforced, but
// it shows in a comparison when it changes or disappears.
type Opaque struct {
	Name string `json:"name"` // of the annotation, field or kind of middleware
	// Value is the configuration as it was written. The dialects replace what they
	// recognize as a credential with a short digest.
	Value string `json:"value,omitempty"`
	// Limit is set if it limits traffic rather than keeping clients out.
	Limit bool `json:"limit,omitempty"`
}

// Kind returns "opaque".
func (*Opaque) Kind() string { return "opaque" }

// Required reports whether o is not a limit.
func (o *Opaque) Required() bool { return !o.Limit }

// Validate implements [Spec].
func (o *Opaque) Validate() error {
	if o.Name == "" {
		return errors.New("name is missing: write that of the annotation or field")
	}
	return nil
}

// String implements [Spec]. It abbreviates a long value and adds its digest.
func (o *Opaque) String() string {
	const shown = 200
	name := strings.Trim(strconv.Quote(o.Name), `"`)
	if len(o.Value) > shown {
		return fmt.Sprintf("%s %.*q (sha256 %.12x)", name, shown, o.Value, sha256.Sum256([]byte(o.Value)))
	}
	return name + when(o.Value != "", " %q", o.Value)
}
