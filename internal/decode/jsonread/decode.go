package jsonread

// Decoding into Go values.

import (
	"cmp"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/faults/names"
)

// ErrNull is the cause of the error for a null in place of a struct with an
// Unread field. Decoded as a zero value, a null condition would match every
// request.
var ErrNull = errors.New("null stands for an item of a list: write the item, or leave it out if none is meant")

// ErrUnknownField is the cause of an error for a member without a field, as from [UnmarshalStrict].
var ErrUnknownField = errors.New("unknown field")

// A NameError is the [ErrUnknownField] of a struct.
type NameError struct {
	Name   string   // of the member
	Fields []string // the names that the struct has
}

func (e *NameError) Error() string {
	return fmt.Sprintf("%v %.64q: %s", ErrUnknownField, e.Name, names.Advice(e.Name, e.Fields))
}

func (e *NameError) Unwrap() error { return ErrUnknownField }

// Unmarshal decodes data into *out by the rules of json.Unmarshal, for structs,
// pointers, slices, maps with strings or integers as keys, strings, booleans, integers and
// unmarshalers. It replaces all of *out, or nothing on error. The error is an
// [*Error]; for a value of the wrong type it wraps a *json.UnmarshalTypeError.
//
// A field of type [Value] receives the value undecoded.
//
// A struct with a field "Unread []string" receives there the sorted paths of the
// non-null members that have no field, in itself and in nested structs without an
// Unread field of their own. Its UnmarshalJSON method is not called, so that the
// method can be a call of Unmarshal. Two struct tags add to Unread:
//
//	read:"nonzero"  the member is "" or 0, which would look as if it were absent
//	known:"a,b"     the field unmarshals itself, and has members besides a and b
//
// Several members for one field are decoded over each other, so the last scalar wins, but two objects are
// merged. If the field has the tag read:"once", a second member is an error.
func Unmarshal[T any](data []byte, out *T) error { return unmarshal(data, out, mode{}) }

// UnmarshalStrict is like Unmarshal, but a member without a field is an error.
func UnmarshalStrict[T any](data []byte, out *T) error {
	return unmarshal(data, out, mode{strict: true})
}

// Decode is like Unmarshal for a Value. The zero Value is decoded as null.
func Decode[T any](v Value, out *T) error { return decode(v, out, mode{}) }

// DecodeStrict is like UnmarshalStrict for a Value.
func DecodeStrict[T any](v Value, out *T) error { return decode(v, out, mode{strict: true}) }

// DecodeOnce is like DecodeStrict, but treats every field as if it had the tag read:"once".
func DecodeOnce[T any](v Value, out *T) error {
	return decode(v, out, mode{strict: true, once: true})
}

// UnmarshalLenient is like UnmarshalStrict, but also takes what [Value.Unquoted] does, and a string for which
// isItem holds in place of a list of strings. A repeated key is an error, because whoever writes one with
// single values means all of them.
func UnmarshalLenient[T any](data []byte, out *T, isItem func(string) bool) error {
	return unmarshal(data, out, mode{strict: true, once: true, isItem: isItem})
}

// A mode says how decoding differs from that of json.Unmarshal.
type mode struct {
	strict bool              // a member without a field is an error
	once   bool              // so is a second member for any field
	isItem func(string) bool // only for UnmarshalLenient
}

func unmarshal[T any](data []byte, out *T, m mode) error {
	v, err := Parse(string(data))
	if err != nil {
		return err
	}
	return decode(v, out, m)
}

func decode[T any](v Value, out *T, m mode) error {
	d := decoder{s: Scanner{Text: cmp.Or(v.Raw, "null")}, base: v.Offset, mode: m, path: make(path, 0, 12), owner: -1}
	var fresh T
	if !d.value(reflect.ValueOf(&fresh).Elem()) {
		return d.err
	}
	*out = fresh
	return nil
}

// A decoder decodes valid JSON in one pass. Its methods return false after
// setting err.
type decoder struct {
	s    Scanner
	base int // offset of the scanner's text
	mode
	path   path   // of the current value
	owner  int    // length of the path of the innermost struct with Unread, or -1
	unread []path // relative to that struct
	err    *Error
}

func (d *decoder) next() Value {
	v, _ := d.s.Value()
	v.Offset += d.base
	return v
}

// check records err, if there is one, as an error at v.
func (d *decoder) check(v Value, err error) bool {
	if err == nil {
		return true
	}
	d.err = &Error{Offset: v.Offset, Path: d.path.String(), Err: err}
	if inner, ok := err.(*Error); ok { // from an UnmarshalJSON that was given v alone
		d.err.Offset += inner.Offset
		d.err.Path, d.err.Err = Join(d.err.Path, inner.Path), inner.Err
	}
	return false
}

func (d *decoder) child(s step, out reflect.Value) bool {
	d.path = append(d.path, s)
	ok := d.value(out)
	d.path = d.path[:len(d.path)-1]
	return ok
}

func (d *decoder) value(out reflect.Value) bool {
	c, kind := d.s.Peek(), out.Kind()
	if kind == reflect.Struct && layoutOf(out.Type()).unread != nil {
		return d.withUnread(out)
	}
	switch p := out.Addr().Interface().(type) {
	case *Value:
		*p = d.next()
		return true
	case json.Unmarshaler:
		v := d.next()
		return d.check(v, p.UnmarshalJSON([]byte(v.Raw)))
	case encoding.TextUnmarshaler:
		v := d.next()
		if v.Kind() != String {
			return v.Kind() == Null || d.mismatch(v, reflect.TypeFor[string]())
		}
		return d.check(v, p.UnmarshalText([]byte(v.Text())))
	}
	switch {
	case c == 'n':
		if kind == reflect.Pointer || kind == reflect.Slice || kind == reflect.Map {
			out.SetZero()
		}
		return d.s.Skip()
	case kind == reflect.Pointer:
		if out.IsNil() {
			out.Set(reflect.New(out.Type().Elem()))
		}
		return d.value(out.Elem())
	case kind == reflect.Struct && c == '{':
		return d.fields(out)
	case kind == reflect.Map && c == '{':
		return d.entries(out)
	case kind == reflect.Slice && c == '[':
		return d.items(out)
	}
	v := d.next()
	if d.isItem != nil && v.Kind() == String && kind != reflect.String {
		return d.otherForm(out, v)
	}
	return setScalar(out, v) || d.mismatch(v, out.Type())
}

// otherForm decodes a string into a value of another type.
func (d *decoder) otherForm(out reflect.Value, v Value) bool {
	switch {
	case out.Type() == reflect.TypeFor[[]string]() && d.isItem(v.Text()):
		out.Set(reflect.ValueOf([]string{strings.Clone(v.Text())}))
		return true
	case setScalar(out, v.Unquoted()):
		return true
	case out.CanInt():
		return d.check(v, fmt.Errorf("write a whole number%s, not %.64q", PlainDigits, v.Text()))
	}
	return d.mismatch(v, out.Type())
}

func setScalar(out reflect.Value, v Value) bool {
	switch {
	case v.Kind() == String && out.Kind() == reflect.String:
		out.SetString(strings.Clone(v.Text())) // so that it does not keep the whole text alive
		return true
	case v.Kind() == Bool && out.Kind() == reflect.Bool:
		out.SetBool(v.Raw == "true")
		return true
	case out.CanInt():
		n, err := strconv.ParseInt(v.Raw, 10, out.Type().Bits())
		out.SetInt(n)
		return err == nil
	case out.CanFloat():
		n, err := strconv.ParseFloat(v.Raw, out.Type().Bits())
		out.SetFloat(n)
		return err == nil
	case out.CanUint():
		n, err := strconv.ParseUint(v.Raw, 10, out.Type().Bits())
		out.SetUint(n)
		return err == nil
	}
	return false
}

func (d *decoder) items(out reflect.Value) bool {
	out.SetLen(0)
	ok := d.s.List(func(i int) bool {
		out.Grow(1)
		out.SetLen(i + 1)
		return d.child(step{index: i}, out.Index(i))
	})
	if out.Len() == 0 {
		out.Set(reflect.MakeSlice(out.Type(), 0, 0))
	}
	return ok
}

// entries decodes a map in the order of its keys, so that the error does not
// depend on the order in which a program wrote them.
func (d *decoder) entries(out reflect.Value) bool {
	object, _ := d.s.Value()
	members := object.Members()
	slices.SortStableFunc(members, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	if out.IsNil() {
		out.Set(reflect.MakeMapWithSize(out.Type(), len(members)))
	}
	key, value := reflect.New(out.Type().Key()).Elem(), reflect.New(out.Type().Elem()).Elem()
	for i, m := range members {
		if d.isItem != nil && i > 0 && members[i-1].Name == m.Name {
			m.Key.Offset += d.base
			return d.check(m.Key, writtenTwice(strconv.Quote(m.Name)))
		}
		d.s.Pos = m.Value.Offset
		value.SetZero()
		if !d.child(step{m.Name, mapKey}, value) {
			return false
		}
		if key.Kind() == reflect.String {
			key.SetString(strings.Clone(m.Name))
		} else if !setScalar(key, Value{Raw: m.Name}) {
			m.Key.Offset += d.base
			return d.check(m.Key, fmt.Errorf("write %s as the key, not %.64q", Wanted(key.Type()), m.Name))
		}
		out.SetMapIndex(key, value)
	}
	d.s.Pos = object.End()
	return true
}

func (d *decoder) fields(out reflect.Value) bool {
	l := layoutOf(out.Type())
	var seen []*field // those that must not occur again
	return d.s.Object(func(key Value) bool {
		name, start := step{key.Text(), fieldName}, d.s.Pos
		f := l.find(name.name)
		if f == nil {
			if d.strict {
				key.Offset += d.base
				return d.check(key, &NameError{name.name, FieldNames(out.Type())})
			}
			if d.next().Kind() != Null {
				d.noteUnread(name)
			}
			return true
		}
		if slices.Contains(seen, f) {
			key.Offset += d.base
			return d.check(key, writtenTwice(f.name))
		}
		if d.once || f.once {
			seen = append(seen, f)
		}
		if !d.child(name, out.FieldByIndex(f.index)) {
			return false
		}
		d.applyTags(f, name, Value{Raw: d.s.Text[start:d.s.Pos]})
		return true
	})
}

func writtenTwice(key string) error {
	return fmt.Errorf("%.64s is written twice: keep one, with all that should apply", key)
}

// applyTags notes what the tags of a field add to Unread.
func (d *decoder) applyTags(f *field, name step, v Value) {
	if f.nonzero && (v.Raw == `""` || v.Raw == "0") {
		d.noteUnread(name)
	}
	if f.known == nil {
		return
	}
	for _, m := range v.Members() {
		known := slices.ContainsFunc(f.known, func(k string) bool { return strings.EqualFold(k, m.Name) })
		if !known && m.Value.Kind() != Null {
			d.noteUnread(name, step{m.Name, fieldName})
		}
	}
}

func (d *decoder) noteUnread(steps ...step) {
	if d.owner >= 0 {
		d.unread = append(d.unread, slices.Concat(d.path[d.owner:], steps))
	}
}

// withUnread decodes a struct that has an Unread field.
func (d *decoder) withUnread(out reflect.Value) bool {
	if c := d.s.Peek(); c == 'n' {
		return d.check(d.next(), ErrNull)
	} else if c != '{' {
		return d.mismatch(d.next(), out.Type())
	}
	owner, unread := d.owner, d.unread
	d.owner, d.unread = len(d.path), nil
	out.SetZero()
	ok := d.fields(out)
	slices.SortFunc(d.unread, path.compare)
	names := out.FieldByIndex(layoutOf(out.Type()).unread).Addr().Interface().(*[]string)
	for _, p := range slices.CompactFunc(d.unread, slices.Equal) {
		*names = append(*names, strings.Clone(p.String()))
	}
	d.owner, d.unread = owner, unread
	return ok
}

func (d *decoder) mismatch(v Value, want reflect.Type) bool {
	found := [...]string{Bool: "bool", Number: "number", String: "string", List: "array", Object: "object"}[v.Kind()]
	if zero := reflect.Zero(want); v.Kind() == Number && (zero.CanInt() || zero.CanUint()) {
		found = fmt.Sprintf("number %.64s", v.Raw)
	}
	return d.check(v, typeError{&json.UnmarshalTypeError{Value: found, Type: want, Offset: int64(v.End()), Field: d.path.String()}, UnitAdvice(want, v.Text())})
}

// A typeError words the error of encoding/json for people who do not write Go.
type typeError struct {
	cause  *json.UnmarshalTypeError
	advice string
}

func (e typeError) Unwrap() error { return e.cause }

func (e typeError) Error() string {
	article := "a"
	if e.cause.Value == "array" || e.cause.Value == "object" {
		article = "an"
	}
	return fmt.Sprintf("write %s, not %s %s%s", Wanted(e.cause.Type), article, e.cause.Value, e.advice)
}

// Wanted says what to write for a value of type t, as in "a list".
func Wanted(t reflect.Type) string {
	switch t.Kind() {
	case reflect.Pointer:
		return Wanted(t.Elem())
	case reflect.String:
		return "a string, in quotes"
	case reflect.Slice, reflect.Array:
		return "a list"
	case reflect.Map, reflect.Struct:
		return "an object"
	case reflect.Bool:
		return "true or false"
	case reflect.Float32, reflect.Float64:
		return "a number"
	case reflect.Uint32:
		return "a whole number from 0 up"
	}
	return "a whole number"
}
