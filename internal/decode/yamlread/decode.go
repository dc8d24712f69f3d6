package yamlread

// Writing a Node (a YAML value, see node.go) as JSON, and naming the place of an error.
//
// Every scalar of a Node is text, but JSON has numbers and booleans too. So the caller supplies a form, which
// is a Go type that has the fields of the JSON. A scalar becomes a number or a boolean only if its field in the
// form is one, and otherwise a string:
//
//	form  struct{ Port int }
//	YAML  {port: 80, version: 1.10}
//	JSON  {"port":80,"version":"1.10"}

import (
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/names"
)

// An Error is a fault in a YAML value.
type Error struct {
	Line int    // on which the whole value begins; 0 if it is not known
	Path string // from there to the fault, such as backends[1].weight
	Err  error

	// Named is a path that Err names itself. Package rewriteyaml, which knows all lines, changes Line to that of this path.
	Named string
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

// UnknownKey returns the key if err, from [Node.Decode], is about an unknown key at the top level of the node.
// It reports false for a key that memberStep quotes, such as a.b.
func UnknownKey(err error) (key string, ok bool) {
	e, ok := errors.AsType[*Error](err)
	if !ok || !errors.Is(err, jsonread.ErrUnknownField) || strings.ContainsAny(e.Path, ".[") {
		return "", false
	}
	return e.Path, true
}

// A Flag is a boolean field of a form. Unlike for a bool, a word such as "maybe" is no error here. It becomes
// a JSON string, so that the caller's JSON reader can refuse it with better advice.
type Flag bool

// A Count is like a Flag for an integer: a scalar that does not begin with a digit or a sign becomes a string.
type Count int

// Forms gives the form of each nested type that has an UnmarshalJSON method, because the Go fields of such a
// type say nothing about its JSON. If such a type is not in the map, all of its scalars become strings,
// unless it is a struct with an UnmarshalYAML method.
type Forms map[reflect.Type]reflect.Type

// An unmarshaler reads its own YAML. Such a struct in a form decodes its node, and is then written as JSON.
type unmarshaler interface {
	UnmarshalYAML(func(any) error) error
}

var (
	unmarshalerType = reflect.TypeFor[unmarshaler]()
	jsonType        = reflect.TypeFor[json.Unmarshaler]()
	textType        = reflect.TypeFor[encoding.TextUnmarshaler]()
	stringType      = reflect.TypeFor[string]()
)

// Decode converts n to JSON and passes that to read. The form may leave out the fields that lead to no number
// or boolean. The error is an [*Error]. If read returns a *jsonread.Error, its offset in the JSON, which the
// user has never seen, is turned into a path.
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

// within returns err as an Error whose path begins with step, which is a key, an index such as [1], or "".
func within(step string, err error) *Error {
	if inner, ok := errors.AsType[*Error](err); ok {
		return &Error{Path: jsonread.Join(step, inner.Path), Err: inner.Err}
	}
	return &Error{Path: step, Err: err}
}

func itemStep(i int) string { return "[" + strconv.Itoa(i) + "]" }

// memberStep returns a key as a step of a path. A key that would be hard to read there is quoted, as in ["a.b"].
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

// A writer appends JSON to out. Each of its methods takes a node, and the part t of the form for that node.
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

// delegate lets value read n with its own UnmarshalYAML, and writes the JSON of the result.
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

// memberType returns the form for the value of a key in a mapping whose form is t.
func memberType(t reflect.Type, name string) reflect.Type {
	if t.Kind() == reflect.Map {
		return t.Elem()
	}
	if field, ok := jsonread.FieldType(t, name); ok {
		return field
	}
	// A JSON reader may take the key drop_query for the field DropQuery, so a Flag is also found by that spelling.
	joined, _ := jsonread.FieldType(t, names.Joined(name))
	if joined == reflect.TypeFor[Flag]() {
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
	case !strings.ContainsFunc(text, func(c rune) bool { return c < ' ' || c == '"' || c == '\\' }): // an encoder would take longer
		w.out = append(append(append(w.out, '"'), text...), '"')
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
