package sheet

import (
	"fmt"

	"github.com/readdress/readdress/internal/faults/errlist"
)

// Findings are the faults of a file, or the warnings about it.
type Findings []error

// Addf adds a finding, which it formats as [fmt.Errorf] does.
func (f *Findings) Addf(format string, args ...any) { *f = append(*f, fmt.Errorf(format, args...)) }

// Error returns one line for each of the first hundred findings, and counts the rest.
func (f Findings) Error() string { return errlist.Lines("", f) }

// Unwrap returns all findings.
func (f Findings) Unwrap() []error { return f }
