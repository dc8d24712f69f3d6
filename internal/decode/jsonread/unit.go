package jsonread

import (
	"reflect"
	"strings"
	"unicode"
	"unicode/utf8"
)

// UnitAdvice returns what has to follow the advice to write a value of type t in place of text. It is
// empty unless t is a number and text has a unit, as 5m and 100/min do, which must not just be dropped.
func UnitAdvice(t reflect.Type, text string) string {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	zero := reflect.Zero(t)
	isNumeric := zero.CanInt() || zero.CanUint() || zero.CanFloat()
	n := NumberLen(text)
	next, _ := utf8.DecodeRuneInString(strings.TrimLeft(text[n:], " /"))
	if !isNumeric || n == 0 || !unicode.IsLetter(next) {
		return ""
	}
	return "; if this has a unit, convert the value to the unit of the field"
}
