// Package traits says what holds for all problems of a code. The traits stand in a comment
// behind the code's constant, from which gencodes writes table.go:
//
//	CodeDecodes ingress.Code = "nginx-decodes" // traits: Quirk, Comparison
package traits

// A Trait is a property of a code.
type Trait uint16

// These give a code its default ingress.Nature. A code without any is about mistakes.
const (
	Unsupported Trait = 1 << iota
	Quirk
	NoEffect
)

const (
	// Comparison marks notes that only say how a controller differs from this project.
	Comparison Trait = NoEffect << (iota + 1)
	// Universal marks what every proxy does alike, so that it is no concern of a conversion.
	Universal
	// Portable marks mistakes that a conversion neither causes nor makes worse.
	Portable
	// Unapplied marks settings that a controller acts on and that no entry shows.
	Unapplied
	// Unread marks objects whose routes or guards are missing altogether.
	Unread
	// Drops marks warnings that can be the reason why a path has no route.
	Drops
	// Misdirects marks routes that exist, but may miss their requests.
	Misdirects
	// Rivalry marks one object getting in the way of another.
	Rivalry
	// Naming marks problems with the name of an annotation or field, and not with its value.
	Naming
	// Overlaid marks values that a base often leaves for its overlays to fill in.
	Overlaid
	// PCRE marks expressions that the controller reads as PCRE.
	PCRE
	// Directive marks problems with one directive of a snippet, and not with having a snippet.
	Directive
)

// Has reports whether a code has a trait.
func Has[Code ~string](code Code, t Trait) bool { return table[string(code)]&t != 0 }
