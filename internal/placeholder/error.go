package placeholder

import (
	"fmt"

	"github.com/readdress/readdress/internal/quoted"
)

// An Error is a mistake at a known position in a text. Its message is meant to follow the quoted text.
type Error struct {
	Found  string
	Offset int
	Remedy string // what to write instead
}

// At returns the Error for something that was found at an offset.
func At(found string, offset int, remedy string) *Error {
	return &Error{Found: found, Offset: offset, Remedy: remedy}
}

func (e *Error) Error() string {
	return fmt.Sprintf("has %s at offset %d: write %s", e.Found, e.Offset, e.Remedy)
}

func quote(s string) string { return quoted.Text(s, 64) }
