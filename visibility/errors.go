package visibility

// This file defines the errors for configurations and entries.

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/errlist"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/internal/faults/quoted"
)

// An Error describes an invalid field.
type Error struct {
	// Path locates the field, such as policies[0].matchingRules[1] or
	// entries[3].hosts[0]. It is empty for the input as a whole.
	Path string
	Err  error // what is wrong and what to write instead
}

// Error returns one line that names the path.
func (e *Error) Error() string {
	if e.Path == "" {
		return "visibility: " + e.Err.Error()
	}
	return "visibility: " + e.Path + ": " + e.Err.Error()
}

// Unwrap returns e.Err.
func (e *Error) Unwrap() error { return e.Err }

var errUnknownField = errors.New("the field is unknown")

// isForeignKey reports whether e is about an unknown field at the top level, which is neither a
// misspelt nor a misplaced one of ours.
func (e *Error) isForeignKey() bool {
	_, isOurs := nearest(e.Path, ownNames)
	return errors.Is(e.Err, errUnknownField) && !strings.ContainsAny(e.Path, ".[") && !isOurs
}

// Errors lists all errors in input order, with map keys sorted.
type Errors []*Error

// Error returns one line for each of the first hundred errors, and counts the rest.
func (l Errors) Error() string { return errlist.Lines("", l) }

// Unwrap returns the individual errors, for errors.Is and errors.As.
func (l Errors) Unwrap() []error { return errlist.Unwrap(l) }

// err returns l as an error, nil if it is empty.
func (l Errors) err() error {
	if len(l) == 0 {
		return nil
	}
	return l
}

func (l *Errors) add(path string, err error) {
	*l = append(*l, &Error{path, err})
}

func (l *Errors) addf(path, format string, args ...any) {
	l.add(path, fmt.Errorf(format, args...))
}

// unknownName returns the error for a value s that is not one of names.
func unknownName(s string, names []string) error {
	return fmt.Errorf("%s is unknown: %s", quote(s), suggest(s, names))
}

// suggest returns the advice for an unknown name s: the choice that was mistyped, or
// else all of them.
func suggest(s string, choices []string) string {
	return "write " + cmp.Or(names.Mistyped(s, choices), oneOf(choices))
}

// adviseMoving spells out a dotted path, because a key with dots would be ignored.
func adviseMoving(path string) string {
	objects := strings.Split(path, ".")
	slices.Reverse(objects)
	return "move it into the object " + strings.Join(objects, ", which is inside ")
}

// oneOf joins names as in "a, b or c".
func oneOf(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " or " + names[last]
}

// quote quotes s for a message, truncating it if it is long.
func quote(s string) string {
	const limit = 80
	if len(s) > limit {
		return fmt.Sprintf("%q… (%d bytes)", quoted.Beginning(s, limit), len(s))
	}
	return strconv.Quote(s)
}

// nearest returns the name that s is a misspelling of, if there is one.
func nearest(s string, candidates []string) (string, bool) {
	const longest = 40 // a longer s cannot be close to any field name
	if len(s) > longest {
		return "", false
	}
	best, bestDistance := "", 3 // accept at most two edits
	for _, name := range candidates {
		if strings.EqualFold(name, s) {
			return name, true
		}
		if d := names.Edits(strings.ToLower(s), strings.ToLower(name)); d < bestDistance && d < len(name)/2 {
			best, bestDistance = name, d
		}
	}
	return best, best != ""
}
