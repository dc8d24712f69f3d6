package route

// The errors of NewTable and Table.Route.

import (
	"errors"
	"fmt"

	"github.com/readdress/readdress/internal/faults/errlist"
)

// ErrNoRoute is returned by [Table.Route] if no route matches. Respond with 404
// Not Found.
var ErrNoRoute = errors.New("route: no route matches")

// A RouteError describes an invalid route.
type RouteError struct {
	Index int    // index in the slice passed to NewTable
	Field string // such as "Pattern.Host" or "When.Headers[1].Value"
	Err   error  // what is wrong and what to write instead
}

// Error returns one line that names the route and the field.
func (e *RouteError) Error() string {
	return fmt.Sprintf("route %d: %s: %v", e.Index, e.Field, e.Err)
}

// Unwrap returns e.Err.
func (e *RouteError) Unwrap() error { return e.Err }

// RouteErrors lists all errors found by [NewTable], or the findings of [Table.Lint], ordered by route.
type RouteErrors []*RouteError

// Error returns one line for each of the first hundred errors, and counts the rest.
func (l RouteErrors) Error() string { return errlist.Lines("", l) }

// Unwrap returns the individual errors, for errors.Is and errors.As.
func (l RouteErrors) Unwrap() []error { return errlist.Unwrap(l) }
