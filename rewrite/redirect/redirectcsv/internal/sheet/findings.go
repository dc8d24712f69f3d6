package sheet

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/faults/errlist"
)

// Findings are the faults of a file, or the warnings about it.
type Findings []error

// Addf adds a finding, which it formats as [fmt.Errorf] does.
func (f *Findings) Addf(format string, args ...any) { *f = append(*f, fmt.Errorf(format, args...)) }

// AddAt is Addf for a finding about one line of the file.
func (f *Findings) AddAt(line int, format string, args ...any) {
	*f = append(*f, &atLine{line, fmt.Errorf(format, args...)})
}

type atLine struct {
	line int
	err  error
}

func (e *atLine) Error() string { return fmt.Sprintf("line %d: %v", e.line, e.err) }
func (e *atLine) Unwrap() error { return e.err }

// Sort puts the findings into the order of the file, behind those that are not about one line.
func (f Findings) Sort() {
	lineOf := func(finding error) int {
		if e, ok := finding.(*atLine); ok {
			return e.line
		}
		return 0
	}
	slices.SortStableFunc(f, func(a, b error) int { return cmp.Compare(lineOf(a), lineOf(b)) })
}

// Error returns one line for each of the first hundred findings, and counts the rest.
func (f Findings) Error() string { return errlist.Lines("", f) }

// Unwrap returns all findings.
func (f Findings) Unwrap() []error { return f }
