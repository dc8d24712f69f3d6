package ingress

import (
	"fmt"
	"slices"
	"strings"
)

// The refusal of files that may have lost a guard.

// A LostGuardError is the Err of a problem with [CodeLostGuard], and the reason why a Site is refused.
type LostGuardError struct {
	// File, Line and Column say where the cause is. They are zero for entries, whose
	// position is in Cause.
	File         string
	Line, Column int
	Cause        Problem
}

// Error returns the position and the cause.
func (e *LostGuardError) Error() string {
	parts := []string{"nothing is served, because a guard may be lost", e.Cause.Source.String(), e.Cause.Origin.Key, e.Cause.Detail}
	text := strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), ": ")
	if e.Line == 0 {
		return text
	}
	return fmt.Sprintf("%s:%d:%d: %s", e.File, e.Line, e.Column, text)
}

// Unwrap returns the cause.
func (e *LostGuardError) Unwrap() error { return e.Cause }
