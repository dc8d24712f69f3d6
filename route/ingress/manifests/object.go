package manifests

// The objects of one file.

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strings"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/ingress/survey"
	"github.com/readdress/readdress/route/ingress"
)

const (
	maxObjects   = 1 << 20
	maxListDepth = 8
)

// An Object is a Kubernetes object of any kind, as [Parse] and [Set] return it.
type Object struct {
	Ref         ingress.ObjectRef
	Labels      map[string]string
	Annotations map[string]string
	// JSON is the whole object. It is nil if the object cannot be converted, for
	// example because of a duplicate key; Decode then says why.
	JSON []byte

	file       *document.File
	node       *document.Node // nil once it is released; see root
	reparse    func() *document.Node
	apiVersion string
	err        *Error           // why JSON is nil
	asStrings  []*document.Node // words such as yes that the Set takes for strings
	rejected   bool             // by the Set
	value      any              // decoded by the Set, for the kinds that it interprets
}

// root returns the tree of the object.
func (o *Object) root() *document.Node {
	if o.reparse != nil {
		return o.reparse()
	}
	return o.node
}

// release frees the tree of an object in JSON, which is most of its memory, until a position
// in it is asked for. The tree of an object in YAML stays in memory.
func (o *Object) release() {
	if len(o.asStrings) == 0 { // those point into the tree
		o.node, o.reparse = nil, o.file.Lazy(o.node)
	}
}

// Parse returns the documents of a file in order, with lists replaced by their
// items. It validates nothing but the syntax, so it also suits files that hold
// plain configuration: a document without a kind has a zero Ref.
//
// The name appears in positions. The error is an [*Error].
func Parse(name string, data []byte) ([]*Object, error) {
	objects, err := parse(name, data)
	if err != nil {
		return nil, err
	}
	return objects, nil
}

func parse(name string, data []byte) ([]*Object, *Error) {
	f, err := document.Parse(name, data)
	if err != nil {
		return nil, newError(err)
	}
	var objects []*Object
	for _, n := range f.Documents {
		objects = appendObjects(objects, &Object{file: f, node: n}, 0)
	}
	if len(objects) > maxObjects {
		return nil, &Error{Position{File: name}, fmt.Sprintf("the file has more than %d objects: split the file", maxObjects)}
	}
	return objects, nil
}

// appendObjects completes o and appends it or, if it is a list, its items. On
// entry o has the kind and version that the enclosing list implies.
func appendObjects(objects []*Object, o *Object, depth int) []*Object {
	if o.root().IsNull() || len(objects) > maxObjects {
		return objects
	}
	o.apiVersion = cmp.Or(o.root().Get("apiVersion").Text(), o.apiVersion)
	o.Ref.Kind = cmp.Or(o.root().Get("kind").Text(), o.Ref.Kind)
	itemKind, isList := strings.CutSuffix(o.Ref.Kind, "List")
	items := o.root().Get("items")
	if depth == 0 && o.root().Kind() == document.List {
		isList, items = true, o.root()
	}
	o.readMetadata()
	var err *document.Error
	switch {
	case !isList || items == nil:
		o.JSON, err = o.file.JSON(o.root())
	case items.Kind() != document.List && !items.IsNull():
		err = o.file.Errorf(items, "items is %v: write a list of objects", items.Kind())
	case depth == maxListDepth:
		err = o.file.Errorf(o.root(), "Lists are nested more than %d deep: write one List", maxListDepth)
	default:
		for n := range items.Items() {
			item := &Object{file: o.file, node: n}
			if itemKind != "" {
				item.Ref.Kind, item.apiVersion = itemKind, o.apiVersion
			}
			objects = appendObjects(objects, item, depth+1)
		}
		if err = o.checkKeys(); err == nil {
			return objects
		}
	}
	if err != nil {
		o.err = newError(err)
	}
	return append(objects, o)
}

// checkKeys reports a duplicate key of a List. Two dumps that were concatenated
// would otherwise lose the items of the second.
func (o *Object) checkKeys() *document.Error {
	for key := range o.root().Members() {
		if _, err := o.file.JSON(key); err != nil {
			return err
		}
	}
	return nil
}

func (o *Object) readMetadata() {
	if o.Ref.Kind == "" {
		return
	}
	if group, _, ok := strings.Cut(o.apiVersion, "/"); ok {
		o.Ref.Group = group
	}
	metadata := o.root().Get("metadata")
	o.Ref.Name = metadata.Get("name").Text()
	o.Ref.Namespace = cmp.Or(metadata.Get("namespace").Text(), defaultNamespace(o.Ref.Kind))
	o.Labels = stringMap(metadata.Get("labels"))
	o.Annotations = stringMap(metadata.Get("annotations"))
}

func defaultNamespace(kind string) string {
	if survey.IsClusterWide(kind) {
		return ""
	}
	return "default"
}

func stringMap(n *document.Node) map[string]string {
	var m map[string]string
	for key, value := range n.Members() {
		if m == nil {
			m = make(map[string]string)
		}
		m[key.Text()] = value.Text()
	}
	return m
}

// Source returns the Source that problems use for the object as a whole.
func (o *Object) Source() ingress.Source {
	if o.Ref.Kind == "" {
		return ingress.Source{}
	}
	return ingress.Source{Kind: o.Ref.Kind, Namespace: o.Ref.Namespace, Name: o.Ref.Name, Rule: -1, Path: -1}
}

// Position returns where the object begins.
func (o *Object) Position() Position { return o.position(o.root()) }

// Locate returns the position of the value at a path, such as spec.rules[0].host
// or metadata.labels["example.com/team"], or of as much of the path as exists.
func (o *Object) Locate(path string) Position {
	_, n, _ := document.Follow(path, o.root())
	return o.position(n)
}

// position returns where a node of o begins, or o itself if n is nil.
func (o *Object) position(n *document.Node) Position {
	if o.file == nil {
		return Position{}
	}
	return Position(o.file.Position(cmp.Or(n, o.root())))
}

func (o *Object) errorf(n *document.Node, format string, args ...any) *Error {
	return &Error{o.position(n), fmt.Sprintf(format, args...)}
}

// Decode decodes the object into v as [json.Unmarshal] does. The error is an
// [*Error]. It points at the offending value if that is known, and otherwise at
// the object. It does not quote a value that does not fit v if that is in a Secret, or meant for a []byte.
func (o *Object) Decode(v any) error {
	if _, err := o.decode(v); err != nil {
		return err
	}
	return nil
}

// decode also returns the value at fault, if a string was expected in its place.
func (o *Object) decode(v any) (notString *document.Node, _ *Error) {
	if o.err != nil {
		return nil, o.err
	}
	var err error
	self, decodesItself := v.(json.Unmarshaler)
	if decodesItself && v == o.value {
		err = self.UnmarshalJSON(o.JSON) // json.Unmarshal would first scan it twice
	} else {
		err = json.Unmarshal(o.JSON, v)
	}
	if err == nil {
		return nil, nil
	}
	// An offset counts from the start of whatever the failing decoder was given.
	var n *document.Node
	mismatch, _ := errors.AsType[*json.UnmarshalTypeError](err)
	if placed, ok := errors.AsType[*jsonread.Error](err); ok && decodesItself {
		n, err = o.root().AtJSON(placed.Offset, o.asStrings...), placed
	} else if !ok && mismatch != nil {
		n = o.root().AtJSON(int(mismatch.Offset)-1, o.asStrings...)
	}
	if n == nil || mismatch == nil {
		return nil, o.errorf(n, "%v", err)
	}
	if mismatch.Type.Kind() == reflect.String {
		notString = n
	}
	return notString, o.mismatch(n, mismatch.Type)
}

// mismatch returns the error for a node that cannot be decoded into a type. It quotes nothing that may be a password.
func (o *Object) mismatch(n *document.Node, want reflect.Type) *Error {
	switch {
	case want.Kind() == reflect.Slice && want.Elem().Kind() == reflect.Uint8:
		return o.errorf(n, "this is not a string in base64: encode the value in that, and put the result in quotes")
	case o.Ref.Kind == "Secret":
		return o.errorf(n, "this is %v: write %s", n.Kind(), jsonread.Wanted(want))
	}
	return newError(o.file.Mismatch(n, want))
}
