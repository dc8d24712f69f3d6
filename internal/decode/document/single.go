package document

// Files that hold one document and are not Kubernetes objects.

import (
	"cmp"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
)

// A Single is the only document of a file.
type Single struct {
	JSON []byte
	file *File
	root *Node
	// place, if set, turns a position in file into one in the file that holds it as a string.
	place func(Position) Position
}

// ParseSingle parses a file with one document. An empty file is null.
func ParseSingle(name string, data []byte) (*Single, error) {
	f, err := Parse(name, data)
	if err != nil {
		return nil, err
	}
	if len(f.Documents) > 1 {
		return nil, f.Errorf(f.Documents[1], "this is a second document: write one file for each")
	}
	d := &Single{file: f, root: cmp.Or(f.Documents...)}
	if d.JSON, err = f.JSON(d.root); err != nil {
		return nil, err
	}
	return d, nil
}

// FindSingle returns the only document or item of a List that has a value at a path. It returns
// nil if there is none or more than one, or if the file is malformed.
func FindSingle(name string, data []byte, path ...string) *Single {
	f, err := Parse(name, data)
	if err != nil {
		return nil
	}
	var found []*Node
	for _, root := range f.Documents {
		for _, n := range append(slices.Collect(root.Get("items").Items()), root) {
			if n.Get(path...) != nil {
				found = append(found, n)
			}
		}
	}
	if len(found) != 1 {
		return nil
	}
	text, err := f.JSON(found[0])
	if err != nil {
		return nil
	}
	return &Single{JSON: text, file: f, root: found[0]}
}

// Get returns the value at a path, or nil.
func (d *Single) Get(path ...string) *Node { return d.root.Get(path...) }

// Text returns the scalar at a path, or "".
func (d *Single) Text(path ...string) string { return d.root.Get(path...).Text() }

// Inner returns the document at a path, or nil if there is none. It may be written as
// a string, as in a ConfigMap. Its positions are those in the file of d.
func (d *Single) Inner(path ...string) (*Single, error) { return d.inner(d.root.Get(path...)) }

// InnerAt is like Inner for a path such as items[0].data.
func (d *Single) InnerAt(path string) (*Single, error) {
	_, n, whole := Follow(path, d.root)
	if !whole {
		return nil, nil
	}
	return d.inner(n)
}

func (d *Single) inner(n *Node) (*Single, error) {
	if n == nil {
		return nil, nil
	}
	if n.Kind() != String {
		text, _ := d.file.JSON(n) // it is part of d.JSON
		return &Single{JSON: text, file: d.file, root: n}, nil
	}
	place := func(p Position) Position {
		lines := strings.SplitAfter(n.text, "\n")
		before := strings.Join(lines[:min(max(p.Line-1, 0), len(lines))], "")
		return d.file.PositionIn(n, len(before)+max(p.Column-1, 0))
	}
	inner, err := ParseSingle(d.file.Name, []byte(n.text))
	if fault, ok := errors.AsType[*Error](err); ok {
		return nil, &Error{place(fault.Position), fault.Detail}
	}
	inner.place = place
	return inner, nil
}

// Locate returns the position of a path, or of as much of it as exists. The path
// starts at the top of the document or at one of the paths in below.
func (d *Single) Locate(path string, below ...string) Position {
	bases := []*Node{d.root}
	for _, base := range below {
		if _, n, whole := Follow(base, d.root); whole {
			bases = append(bases, n)
		}
	}
	_, n, _ := Follow(path, bases...)
	at := d.file.Position(cmp.Or(n, bases[len(bases)-1]))
	if d.place != nil {
		return d.place(at)
	}
	return at
}

// Decode decodes the document into the struct at v, which is made of structs with
// yaml tags, slices, maps, strings and numbers. A string takes any scalar as it is
// written. The error joins an *Error for each unknown field and each wrong type.
func (d *Single) Decode(v any) error {
	return errors.Join(d.decode(d.root, reflect.ValueOf(v).Elem())...)
}

func (d *Single) decode(n *Node, out reflect.Value) (errs []error) {
	switch t := out.Type(); {
	case n.IsNull():
	case n.kind == Object && t.Kind() == reflect.Struct:
		return d.decodeFields(n, out)
	case n.kind == Object && t.Kind() == reflect.Map:
		out.Set(reflect.MakeMap(t))
		for key, value := range n.Members() {
			element := reflect.New(t.Elem()).Elem()
			errs = append(errs, d.decode(value, element)...)
			out.SetMapIndex(reflect.ValueOf(key.text), element)
		}
	case n.kind == List && t.Kind() == reflect.Slice:
		for item := range n.Items() {
			if !item.IsNull() { // an item whose contents are commented out
				out.Set(reflect.Append(out, reflect.Zero(t.Elem())))
				errs = append(errs, d.decode(item, out.Index(out.Len()-1))...)
			}
		}
	case n.kind != List && n.kind != Object && t.Kind() == reflect.String:
		out.SetString(n.text)
	case n.kind != Number || !parseNumber(n.text, out.Addr().Interface()):
		return []error{d.file.Mismatch(n, t)}
	}
	return errs
}

func (d *Single) decodeFields(n *Node, out reflect.Value) (errs []error) {
	var names []string
	var fields []reflect.Value
	for f, field := range out.Fields() {
		if name, ok := f.Tag.Lookup("yaml"); ok {
			names, fields = append(names, name), append(fields, field)
		}
	}
	for key, value := range n.Members() {
		if i := slices.Index(names, key.text); i >= 0 {
			errs = append(errs, d.decode(value, fields[i])...)
		} else {
			errs = append(errs, d.file.Errorf(key, "field %.64s is unknown: write one of %s", key.text, strings.Join(names, ", ")))
		}
	}
	return errs
}

// Mismatch returns the error for a node that cannot be decoded into a type.
func (f *File) Mismatch(n *Node, want reflect.Type) *Error {
	subject := "this"
	if n.Text() != "" {
		subject = fmt.Sprintf("%.64q", n.text)
	}
	hint := Hint(n.Text())
	if k := want.Kind(); hint == "" && (k == reflect.Map || k == reflect.Struct) && missingSpace.MatchString(n.Text()) {
		hint = ", with a space after the colon"
	}
	return f.Errorf(n, "%s is %v: write %s%s", subject, n.Kind(), jsonread.Wanted(want), hint)
}

// YAML returns n for an UnmarshalYAML method, or the error of the first Invalid node in it.
func (f *File) YAML(n *Node) (*yamlread.Node, *Error) {
	switch n.Kind() {
	case Null:
		return nil, nil
	case Invalid:
		return nil, f.Errorf(n, "%s", n.text)
	case Bool, Number, String:
		return &yamlread.Node{Kind: jsonread.String, Text: n.text}, nil
	}
	children := make([]*yamlread.Node, len(n.children))
	for i := range children {
		var err *Error
		if children[i], err = f.YAML(&n.children[i]); err != nil {
			return nil, err
		}
	}
	if n.kind == List {
		return &yamlread.Node{Kind: jsonread.List, Items: children}, nil
	}
	out := &yamlread.Node{Kind: jsonread.Object}
	for pair := range slices.Chunk(children, 2) {
		out.Members = append(out.Members, yamlread.Member{Name: pair[0].Text, Value: pair[1]})
	}
	return out, nil
}
