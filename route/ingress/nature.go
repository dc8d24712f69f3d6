package ingress

import (
	"errors"

	"github.com/readdress/readdress/internal/ingress/traits"
)

// A Nature says whose fault a Problem is, whereas its Severity says how bad it is. The zero
// Nature is Mistake.
type Nature int8

const (
	Mistake     Nature = iota // the object is wrong for its own controller too
	Unsupported               // the object is valid, and this module does not apply all of it
	Quirk                     // the controller does something that its users rarely expect
	NoEffect                  // something in the object changes nothing
)

// String returns the nature in lower case.
func (n Nature) String() string {
	return nameOf(n, "Nature", "mistake", "unsupported", "quirk", "no effect")
}

// MarshalText returns what String returns.
func (n Nature) MarshalText() ([]byte, error) { return []byte(n.String()), nil }

// Nature returns the usual nature of the problems with code c. A single problem can have
// another, as a misspelled annotation is a Mistake although it has no effect.
func (c Code) Nature() Nature {
	switch {
	case traits.Has(c, traits.Unsupported):
		return Unsupported
	case traits.Has(c, traits.Quirk):
		return Quirk
	case traits.Has(c, traits.NoEffect):
		return NoEffect
	}
	return Mistake
}

// natureOf returns the nature of a problem that err has caused.
func natureOf(err error) Nature {
	if errors.Is(err, errors.ErrUnsupported) {
		return Unsupported
	}
	return Mistake
}
