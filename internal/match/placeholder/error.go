package placeholder

import (
	"errors"
	"fmt"

	"github.com/readdress/readdress/internal/faults/quoted"
	"github.com/readdress/readdress/internal/text/hostname"
)

// An Error is a mistake at a known position in a text. Its message is meant to follow the quoted text.
type Error struct {
	Found  string
	Offset int
	Remedy string // what to write instead

	IsFragment bool // the mistake is a "#"
}

// At returns the Error for something that was found at an offset.
func At(found string, offset int, remedy string) *Error {
	return &Error{Found: found, Offset: offset, Remedy: remedy}
}

func (e *Error) Error() string {
	return fmt.Sprintf("has %s at offset %d: write %s", e.Found, e.Offset, e.Remedy)
}

// Offset returns the position of the mistake that err is about, or -1.
func Offset(err error) int {
	if offset := offsetIn(err); offset != nil {
		return *offset
	}
	return -1
}

// Shifted returns err, whose offset refers to a text that begins n bytes into another, with the
// offset in that one.
func Shifted(err error, n int) error {
	if offset := offsetIn(err); offset != nil {
		*offset += n
	}
	return err
}

func offsetIn(err error) *int {
	if at, ok := errors.AsType[*Error](err); ok {
		return &at.Offset
	}
	if host, ok := errors.AsType[*hostname.Error](err); ok {
		return &host.Offset
	}
	return nil
}

// A hostError is formatted only when it is read, so that it can be Shifted.
type hostError struct{ error }

func (e hostError) Error() string { return "has an invalid host: " + e.error.Error() }
func (e hostError) Unwrap() error { return e.error }

func quote(s string) string { return quoted.Text(s, 64) }
