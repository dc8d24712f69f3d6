package yamlread

// Writing a Node as JSON, and naming the place of an error.

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/internal/names"
)

// An Error is a fault in a YAML value.
type Error struct {
	Line int    // on which the whole value begins; 0 if it is not known
	Path string // from there to the fault, such as backends[1].weight
	Err  error
}

// Error returns the line, the path and the cause.
func (e *Error) Error() string {
	text := (&jsonread.Error{Path: e.Path, Err: e.Err}).Error()
	if e.Line > 0 {
		return fmt.Sprintf("line %d: %s", e.Line, text)
	}
	return text
}

func (e *Error) Unwrap() error { return e.Err }

// UnknownKey returns the key of the node itself that names no field, if err from [Node.Decode] is about one.
func UnknownKey(err error) (key string, ok bool) {
	e, ok := errors.AsType[*Error](err)
	if !ok || !errors.Is(err, jsonread.ErrUnknownField) || strings.ContainsAny(e.Path, ".[") {
		return "", false
	}
	return e.Path, true
}

// A Flag in a form is a boolean whose other spellings stay text, so that its reader can give its own advice.
type Flag bool

// A Count is like a Flag for an integer: what does not begin with a digit or a sign stays text.
type Count int

// Forms says which struct has the JSON fields of a type with an UnmarshalJSON method.
// The scalars of other such types are all text.
type Forms map[reflect.Type]reflect.Type

// An unmarshaler inside a form reads its own YAML, and is then written as JSON.
type unmarshaler interface {
	UnmarshalYAML(func(any) error) error
}

var (
	unmarshalerType = reflect.TypeFor[unmarshaler]()
	jsonType        = reflect.TypeFor[json.Unmarshaler]()
	textType        = reflect.TypeFor[encoding.TextUnmarshaler]()
	stringType      = reflect.TypeFor[string]()
)

// Decode calls read with n as JSON. The type form has the fields of that JSON, or at least
// those that lead to numbers and booleans. The error is an [*Error], whose path is that of
// the offset of a *jsonread.Error from read.
func (n *Node) Decode(form reflect.Type, forms Forms, read func(data []byte) error) error {
	w := writer{forms: forms}
	if fault := w.value(n, form); fault != nil {
		return n.Fault(fault)
	}
	err := read(w.out)
	if at, ok := errors.AsType[*jsonread.Error](err); ok {
		err = &Error{Path: pathAt(jsonread.Value{Raw: string(w.out)}, at.Offset), Err: at.Err}
	}
	return n.Fault(err)
}

// Fault returns err as an [*Error] with the line of n, or nil for nil.
func (n *Node) Fault(err error) error {
	if err == nil {
		return nil
	}
	e := within("", err)
	if n != nil && n.line != nil {
		e.Line = n.line()
	}
	return e
}

// within returns err as an Error with a step put before its path.
func within(step string, err error) *Error {
	if inner, ok := errors.AsType[*Error](err); ok {
		return &Error{Path: jsonread.Join(step, inner.Path), Err: inner.Err}
	}
	return &Error{Path: step, Err: err}
}

func itemStep(i int) string { return "[" + strconv.Itoa(i) + "]" }

func memberStep(name string) string {
	if name == "" || len(name) > 64 || strings.ContainsFunc(name, func(r rune) bool { return r <= ' ' || r > '~' || r == '.' || r == '[' }) {
		return fmt.Sprintf("[%.64q]", name)
	}
	return name
}

// pathAt returns the path of the innermost member or item of v that has the offset.
func pathAt(v jsonread.Value, offset int) string {
	for _, m := range v.Members() {
		if m.Key.Offset <= offset && offset < m.Value.End() {
			return jsonread.Join(memberStep(m.Name), pathAt(m.Value, offset))
		}
	}
	for i, item := range v.Items() {
		if item.Offset <= offset && offset < item.End() {
			return jsonread.Join(itemStep(i), pathAt(item, offset))
		}
	}
	return ""
}

type writer struct {
	forms Forms
	out   []byte
}

func (w *writer) value(n *Node, t reflect.Type) *Error {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch methods := reflect.PointerTo(t); {
	case n == nil || n.Kind == jsonread.Null:
		w.out = append(w.out, "null"...)
		return nil
	case w.forms[t] != nil:
		t = w.forms[t]
	case methods.Implements(unmarshalerType) && t.Kind() == reflect.Struct:
		return w.delegate(n, reflect.New(t).Interface().(unmarshaler))
	case methods.Implements(jsonType), methods.Implements(textType):
		t = stringType
	}
	switch n.Kind {
	case jsonread.List:
		return w.list(n, t)
	case jsonread.Object:
		return w.object(n, t)
	}
	return w.scalar(n.Text, t)
}

func (w *writer) delegate(n *Node, value unmarshaler) *Error {
	if err := value.UnmarshalYAML(n.Unmarshal); err != nil {
		return within("", err)
	}
	data, err := json.Marshal(value)
	if err != nil {
		return within("", err)
	}
	w.out = append(w.out, data...)
	return nil
}

func (w *writer) list(n *Node, t reflect.Type) *Error {
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	w.out = append(w.out, '[')
	for i, item := range n.Items {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		if fault := w.value(item, t); fault != nil {
			return within(itemStep(i), fault)
		}
	}
	w.out = append(w.out, ']')
	return nil
}

func (w *writer) object(n *Node, t reflect.Type) *Error {
	w.out = append(w.out, '{')
	for i, m := range n.Members {
		if i > 0 {
			w.out = append(w.out, ',')
		}
		fault := w.scalar(m.Name, stringType)
		w.out = append(w.out, ':')
		if fault == nil {
			fault = w.value(m.Value, memberType(t, m.Name))
		}
		if fault != nil {
			return within(memberStep(m.Name), fault)
		}
	}
	w.out = append(w.out, '}')
	return nil
}

func memberType(t reflect.Type, name string) reflect.Type {
	if t.Kind() == reflect.Map {
		return t.Elem()
	}
	if field, ok := jsonread.FieldType(t, name); ok {
		return field
	}
	joined, _ := jsonread.FieldType(t, names.Joined(name))
	if joined == reflect.TypeFor[Flag]() { // its reader judges the key, as in drop_query
		return joined
	}
	return stringType
}

func (w *writer) scalar(text string, t reflect.Type) *Error {
	switch zero := reflect.Zero(t); {
	case t.Kind() == reflect.Bool:
		value, ok := ParseBool(text)
		if !ok && t == reflect.TypeFor[Flag]() {
			return w.scalar(text, stringType)
		}
		if !ok {
			return &Error{Err: fmt.Errorf("write true or false, not %.64q", text)}
		}
		w.out = strconv.AppendBool(w.out, value)
	case t == reflect.TypeFor[Count]() && strings.IndexAny(text, "+-0123456789") != 0:
		return w.scalar(text, stringType)
	case zero.CanInt() || zero.CanUint() || zero.CanFloat():
		// Versions of YAML disagree about notations such as 010.
		if v, err := jsonread.Parse(text); err != nil || v.Kind() != jsonread.Number {
			return &Error{Err: fmt.Errorf("write %s in decimal digits, without a leading zero, not %.64q%s", jsonread.Wanted(t), text, jsonread.UnitAdvice(t, text))}
		}
		w.out = append(w.out, text...)
	case !utf8.ValidString(text):
		return &Error{Err: jsonread.ErrUTF8}
	default:
		quoted, _ := json.Marshal(text) // encoding a string cannot fail
		w.out = append(w.out, quoted...)
	}
	return nil
}

// ParseBool reads a word as YAML 1.1 does, the version that Kubernetes uses.
func ParseBool(word string) (value, ok bool) {
	switch word {
	case "true", "True", "TRUE", "y", "Y", "yes", "Yes", "YES", "on", "On", "ON":
		return true, true
	case "false", "False", "FALSE", "n", "N", "no", "No", "NO", "off", "Off", "OFF":
		return false, true
	}
	return false, false
}
