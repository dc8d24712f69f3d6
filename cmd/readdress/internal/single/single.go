// Package single reads the tool's files that hold one document, such as a test table or the
// configuration of a mesh, and finds the place of a path in them.
package single

import (
	"cmp"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/document"
)

// A Document is the only document of a file.
type Document struct {
	JSON []byte
	file *document.File
	root *document.Node
	// place, if set, turns a position in file into one in the file that holds it as a string.
	place func(document.Position) document.Position
}

// Parse parses a file with one document. An empty file is null.
func Parse(name string, data []byte) (*Document, error) {
	f, err := document.Parse(name, data)
	if err != nil {
		return nil, err
	}
	if len(f.Documents) > 1 {
		return nil, f.Errorf(f.Documents[1], "this is a second document: write one file for each")
	}
	d := &Document{file: f, root: cmp.Or(f.Documents...)}
	d.JSON, err = f.JSON(d.root)
	if err != nil {
		return nil, err
	}
	return d, nil
}

// Find returns the only document or item of a List that has a value at a path. It returns
// nil if there is none or more than one, or if the file is malformed.
func Find(name string, data []byte, path ...string) *Document {
	f, err := document.Parse(name, data)
	if err != nil {
		return nil
	}
	var found []*document.Node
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
	return &Document{JSON: text, file: f, root: found[0]}
}

// Get returns the value at a path, or nil.
func (d *Document) Get(path ...string) *document.Node { return d.root.Get(path...) }

// Text returns the scalar at a path, or "".
func (d *Document) Text(path ...string) string { return d.root.Get(path...).Text() }

// Inner returns the document at a path, or nil if there is none. It may be written as
// a string, as in a ConfigMap. Its positions are those in the file of d.
func (d *Document) Inner(path ...string) (*Document, error) { return d.inner(d.root.Get(path...)) }

// InnerAt is like Inner for a path such as items[0].data.
func (d *Document) InnerAt(path string) (*Document, error) {
	_, n, whole := document.Follow(path, d.root)
	if !whole {
		return nil, nil
	}
	return d.inner(n)
}

func (d *Document) inner(n *document.Node) (*Document, error) {
	if n == nil {
		return nil, nil
	}
	if n.Kind() != document.String {
		text, _ := d.file.JSON(n) // it is part of d.JSON
		return &Document{JSON: text, file: d.file, root: n}, nil
	}
	place := func(p document.Position) document.Position {
		lines := strings.SplitAfter(n.Text(), "\n")
		before := strings.Join(lines[:min(max(p.Line-1, 0), len(lines))], "")
		return d.file.PositionIn(n, len(before)+max(p.Column-1, 0))
	}
	inner, err := Parse(d.file.Name, []byte(n.Text()))
	if fault, ok := errors.AsType[*document.Error](err); ok {
		return nil, &document.Error{Position: place(fault.Position), Detail: fault.Detail}
	}
	inner.place = place
	return inner, nil
}

// Locate returns the position of a path, or of as much of it as exists. The path
// starts at the top of the document or at one of the paths in below.
func (d *Document) Locate(path string, below ...string) document.Position {
	bases := []*document.Node{d.root}
	for _, base := range below {
		if _, n, whole := document.Follow(base, d.root); whole {
			bases = append(bases, n)
		}
	}
	_, n, _ := document.Follow(path, bases...)
	at := d.file.Position(cmp.Or(n, bases[len(bases)-1]))
	if d.place != nil {
		return d.place(at)
	}
	return at
}

// Decode decodes the document into the struct at v, which is made of structs with
// yaml tags, slices, maps, strings and numbers. A string takes any scalar as it is
// written. The error joins a [document.Error] for each unknown field, each wrong type,
// and each fraction in place of an integer.
func (d *Document) Decode(v any) error {
	return errors.Join(d.decode(d.root, reflect.ValueOf(v).Elem())...)
}

func (d *Document) decode(n *document.Node, out reflect.Value) (errs []error) {
	switch t := out.Type(); {
	case n.IsNull():
	case n.Kind() == document.Object && t.Kind() == reflect.Struct:
		return d.decodeFields(n, out)
	case n.Kind() == document.Object && t.Kind() == reflect.Map:
		out.Set(reflect.MakeMap(t))
		for key, value := range n.Members() {
			element := reflect.New(t.Elem()).Elem()
			errs = append(errs, d.decode(value, element)...)
			out.SetMapIndex(reflect.ValueOf(key.Text()), element)
		}
	case n.Kind() == document.List && t.Kind() == reflect.Slice:
		for item := range n.Items() {
			if !item.IsNull() { // an item whose contents are commented out
				out.Set(reflect.Append(out, reflect.Zero(t.Elem())))
				errs = append(errs, d.decode(item, out.Index(out.Len()-1))...)
			}
		}
	case n.Kind() != document.List && n.Kind() != document.Object && t.Kind() == reflect.String:
		out.SetString(n.Text())
	case n.Kind() == document.Number:
		return d.decodeNumber(n, out)
	default:
		return []error{d.file.Mismatch(n, t)}
	}
	return errs
}

func (d *Document) decodeNumber(n *document.Node, out reflect.Value) []error {
	number := yaml.Node{Kind: yaml.ScalarNode, Value: n.Text()}
	var written float64
	err := cmp.Or(number.Decode(out.Addr().Interface()), number.Decode(&written))
	if err != nil {
		return []error{d.file.Mismatch(n, out.Type())}
	}
	if !out.CanFloat() && written != math.Trunc(written) { // package yaml has cut the fraction off
		return []error{d.file.Errorf(n, "%.64q has a fraction: write a whole number", n.Text())}
	}
	return nil
}

func (d *Document) decodeFields(n *document.Node, out reflect.Value) (errs []error) {
	var names []string
	var fields []reflect.Value
	for f, field := range out.Fields() {
		if name, ok := f.Tag.Lookup("yaml"); ok {
			names, fields = append(names, name), append(fields, field)
		}
	}
	for key, value := range n.Members() {
		if i := slices.Index(names, key.Text()); i >= 0 {
			errs = append(errs, d.decode(value, fields[i])...)
		} else {
			errs = append(errs, d.file.Errorf(key, "field %.64s is unknown: write one of %s", key.Text(), strings.Join(names, ", ")))
		}
	}
	return errs
}
