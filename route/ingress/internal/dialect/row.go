// Package dialect reads annotations for all controllers.
//
// A controller is a [Table] of rows, one for each annotation, and the functions
// that the rows name. A [Reader] finds the annotations of one object under the
// controller's prefixes and aliases, converts their values, and reports unknown
// names and the guards of other controllers. An annotation that cannot be
// applied gets the outcome of its class.
package dialect

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/class"
)

// A Row describes one annotation. S is what the controller's functions fill in.
type Row[S any] struct {
	// Name follows one of the controller's prefixes, or is a whole key if it has a
	// slash. A final "*" stands for any ending.
	Name    string
	Aliases []string // other names; Name wins if both are set
	Class   class.Class
	Type    *Type  // nil is text
	Default string // applies if the annotation is absent or not of its type
	On      Scope  // zero is the table's
	// With makes this an option of another annotation. It has that one's class,
	// and that one's function reads it with [Reader.Get].
	With string
	// Off lists the values that switch the annotation off, or the one of which it
	// is an option.
	Off []string
	// Code replaces the table's code for an invalid or unsupported value.
	Code ingress.Code
	// Exact says for which values the entries show all that the annotation means on an
	// Ingress. If it is nil they never do, and no change of the annotation is proved harmless.
	Exact Exactness
	// HostWide is set if the controller lets the annotation decide for the other Ingresses
	// of its host, or take a further host.
	HostWide bool
	// Borrowed is set for another controller's guard, which has a row only so that it closes the path.
	// Under the shared prefix it may be meant for that controller. Under any other it is a mistake, and
	// [Table.Misnomers] has to list its aliases, so that none of them is suggested.
	Borrowed bool
	Doc      string
	// Read applies the annotation, if it is set or has a default. A row without
	// Read or With is unsupported and gets the outcome of its class.
	Read func(S, Value)
	// Policy takes the place of Read for a guard or a limit. If nothing enforces the
	// policy, the row counts as unsupported. A row with only Name, Policy, Exact and
	// HostWide completes one of the controller's Guards.
	Policy PolicyFunc
	// Support replaces what the reference page derives from the other fields.
	Support string
}

// A Scope is a set of the kinds of objects on which an annotation is read.
type Scope uint8

// The kinds of objects.
const (
	Ingress Scope = 1 << iota
	Service
	ConfigMap // of the controller
)

func (s Scope) String() string {
	var kinds []string
	for i, kind := range []string{"Ingress", "Service", "ConfigMap"} {
		if s&(1<<i) != 0 {
			kinds = append(kinds, kind)
		}
	}
	return strings.Join(kinds, ", ")
}

// A Value is an annotation of one object, converted to the type of its row.
type Value struct {
	Key   string // as written; if the annotation is absent, as it would be written
	Name  string // of the row, with the actual ending in place of a "*"
	Class class.Class
	Set   bool   // it is present, here or in the ConfigMap, and of its type
	Raw   string // as written
	Text  string // Raw without surrounding white space, or the default
	Int   int    // what the type made of Text
}

// Bool returns the value of a boolean.
func (v Value) Bool() bool { return v.Int != 0 }

// Origin returns the position of the annotation as a whole.
func (v Value) Origin() rewrite.Origin { return rewrite.Origin{Key: v.Key} }

// At returns the position of a byte of Text.
func (v Value) At(offset int) rewrite.Origin {
	return rewrite.Origin{Key: v.Key, Offset: max(strings.Index(v.Raw, v.Text), 0) + offset}
}

// A Type converts the text of a value to a number. Zero means that an
// unsupported annotation asks for nothing, as a guard that admits everyone does.
type Type struct {
	Name  string // for documentation
	Want  string // what to write instead of an invalid value
	Parse func(text string) (n int, ok bool)
}

// The types that several controllers have.
var (
	Bool = Switch("boolean", `"true" or "false"`, func(s string) (on, ok bool) {
		on, err := strconv.ParseBool(s)
		return on, err == nil
	})
	Int = &Type{"integer", "an integer", func(s string) (int, bool) {
		n, err := strconv.Atoi(s)
		return n, err == nil
	}}
	// List is on if it has an item.
	List = onIf("list", func(s string) bool { return strings.Trim(s, " ,") != "" })
	// AllowList is on unless it admits every address.
	AllowList = onIf("CIDR list", func(s string) bool { return !AdmitsEveryone(strings.Split(s, ",")) })
)

// Switch returns a type whose values are on or off.
func Switch(name, want string, parse func(string) (on, ok bool)) *Type {
	return &Type{name, want, func(s string) (int, bool) {
		on, ok := parse(s)
		if on {
			return 1, ok
		}
		return 0, ok
	}}
}

// OneOf returns a type whose values are the given ones. One that is a number,
// such as a status code, is converted to it, and any other to 1.
func OneOf(name string, values ...string) *Type {
	return &Type{name, "one of " + strings.Join(values, ", "), func(s string) (int, bool) {
		n, err := strconv.Atoi(s)
		if err != nil {
			n = 1
		}
		return n, slices.Contains(values, s)
	}}
}

// onIf returns a Switch that accepts any text.
func onIf(name string, on func(string) bool) *Type {
	return Switch(name, "", func(s string) (bool, bool) { return on(s), true })
}

// AdmitsEveryone reports whether an allow list has all IPv4 and all IPv6
// addresses. It does not if an item is an exception or malformed.
func AdmitsEveryone(ranges []string) bool {
	var v4, v6 bool
	for _, item := range ranges {
		item = strings.TrimSpace(item)
		if p, err := netip.ParsePrefix(item); err == nil {
			v4 = v4 || p.Bits() == 0 && p.Addr().Is4()
			v6 = v6 || p.Bits() == 0 && p.Addr().Is6()
		} else if _, err := netip.ParseAddr(item); err != nil {
			return false
		}
	}
	return v4 && v6
}

// isOff reports whether text makes the row ask for nothing.
func (row *Row[S]) isOff(text string) bool {
	if text == "" || slices.Contains(row.Off, text) {
		return true
	}
	if row.Type == nil {
		return false
	}
	n, ok := row.Type.Parse(text)
	return ok && n == 0
}
