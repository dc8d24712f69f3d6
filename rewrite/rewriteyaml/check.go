package rewriteyaml

// Finding what package yaml would lose when it decodes a tree of nodes into a Go type, such as the null item of
// "hosts: [a, ~]" for a []string. The entry point is checker.value, which walks the tree and the type together.
// Only if it finds nothing does Unmarshal go on to the "final decoding", into the real value.
//
// A type is "ours" if this module declares it, and otherwise "the caller's". A type may also read itself:
//
//	its method                         what the checker does
//	UnmarshalYAML(*yaml.Node)          looks only for repeated keys (untyped, in mapping.go)
//	UnmarshalYAML(func(any) error)     runs a "trial": calls it on a zero value to see what it decodes (method.go)
//	UnmarshalYAML for another library  calls it "foreign", and tests that skipping it changes nothing (foreign.go)
//	UnmarshalText                      lets it read a scalar (scalar.go)

import (
	"encoding"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/document"
)

// A checker collects the faults of one file, which are the mistakes that Unmarshal will report.
//
// Its methods return the node that is to be decoded in place of the one that they were given. That is a copy with
// resolved aliases and with the keys that package yaml expects. The file's own nodes never change, because one
// anchor can serve both a struct and a map.
type checker struct {
	file    document.Trees
	faults  []fault
	layouts map[reflect.Type]*layout         // caches layoutOf
	foreign map[reflect.Type][]foreignMethod // caches foreignMethods
	calls   []call                           // values to decode again if the final decoding fails, to find the line

	// These two are for dividing long mappings (parts.go).
	hasLongMapping bool
	keptWhole      map[origin]bool

	// From these flags, Unmarshal decides whether the final decoding refuses unknown keys (Decoder.KnownFields).
	needsKnownFields bool // a method has decoded nothing in its trial, or has recovered from an unknown key
	hasFailedTrial   bool // a method has failed in its trial, and may decode more with the caller's defaults
	hasSharedKeys    bool // two readers share a mapping, such as a struct and the method of its inline struct
}

func newChecker(file document.Trees) *checker {
	return &checker{
		file:      file,
		layouts:   make(map[reflect.Type]*layout),
		foreign:   make(map[reflect.Type][]foreignMethod),
		keptWhole: make(map[origin]bool),
	}
}

// A place is what the checker knows about the surroundings of a value.
type place struct {
	key      string // the nearest key above the value, for messages
	part     string // where the value is below that key, such as "an item of ", or "" if directly below
	isOurs   bool   // the value is within a field of one of our structs
	inMethod bool   // an UnmarshalYAML reads the value, so its keys keep their letter case
	mayBeCut bool   // a comma may have cut the value short, as in {methods: POST, PUT}
	form     *form  // other ways to write the field, such as "GET, HEAD" for a list (forms.go); may be nil

	foreignDepth int // how many of the values around this one have a foreign method
}

// subject names the value in a message.
func (at place) subject() string {
	if at.key == "" {
		return at.part + "the file"
	}
	return fmt.Sprintf("%s%.64q", at.part, at.key)
}

// takesOtherForms reports whether the value may be converted, as from the text "90" to a number. That is not
// allowed below an UnmarshalYAML method, which could give the text as written another meaning.
func (at place) takesOtherForms() bool { return at.isOurs && !at.inMethod && at.foreignDepth == 0 }

// within returns the place of an item or a key of the value.
func (at place) within(part string) place {
	at.part = part + " of " + at.part
	return at
}

type funcUnmarshaler interface {
	UnmarshalYAML(func(any) error) error
}

var (
	nodeType       = reflect.TypeFor[yaml.Node]()
	stringType     = reflect.TypeFor[string]()
	nodeMethodType = reflect.TypeFor[yaml.Unmarshaler]()
	funcMethodType = reflect.TypeFor[funcUnmarshaler]()
	textMethodType = reflect.TypeFor[encoding.TextUnmarshaler]()
)

// has reports whether a pointer to t implements method, which is one of the interface types above.
func has(t, method reflect.Type) bool { return reflect.PointerTo(t).Implements(method) }

// value checks a node for a value of type t. It accepts null, which the surrounding list or mapping judges.
// Where t says nothing about the content, c.untyped only looks for repeated keys, which it reads as the given type.
func (c *checker) value(written *yaml.Node, t reflect.Type, at place) *yaml.Node {
	if t == nodeType { // a yaml.Node receives the node as it is written, even an alias
		c.untyped(written, stringType)
		c.keepWhole(written)
		return written
	}
	n, t := resolve(written), withoutPointers(t)
	switch {
	case isNull(n):
		return n
	case has(t, nodeMethodType): // the method gets the node, and may do anything with it
		c.untyped(n, stringType)
		c.keepWhole(n)
		c.calls = append(c.calls, call{n, t})
		return n
	case t.Kind() == reflect.Interface && t.NumMethod() == 0: // an any
		n = c.untyped(n, t)
		c.calls = append(c.calls, call{n, t})
		return n
	case !c.checkTag(n): // a tag such as !beta, which checkTag has reported
		return n
	case has(t, funcMethodType):
		return c.method(n, t, at)
	}
	// Package yaml calls no UnmarshalYAML for the remaining types.
	readsText := n.Kind == yaml.ScalarNode && has(t, textMethodType)
	if isNodeType(t) && !readsText { // a *yaml.Node, or the Node of another library
		c.checkUnusedNode(n, t, at)
		return n
	}
	methods := c.foreignMethods(t)
	if len(methods) > 0 && !readsText {
		return c.foreignValue(n, t, methods, at)
	}
	return c.plainValue(n, t, at)
}

// plainValue checks a node that package yaml decodes without an UnmarshalYAML of t.
func (c *checker) plainValue(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	switch kind := t.Kind(); {
	case kind == reflect.Interface:
		c.failf(n, "%s has the type %v, which no file can describe: set it in the program instead", at.subject(), t)
	case n.ShortTag() == "!!str" && at.takesOtherForms(): // such as "90" for a weight
		return c.ourText(n, t, at)
	case n.Kind == yaml.ScalarNode:
		c.scalar(n, t, at)
	case n.Kind == yaml.SequenceNode && (kind == reflect.Slice || kind == reflect.Array):
		return c.list(n, t, at)
	case n.Kind == yaml.MappingNode && kind == reflect.Map:
		return c.goMap(n, t, at)
	case n.Kind == yaml.MappingNode && kind == reflect.Struct:
		return c.goStruct(n, t, at)
	default:
		c.mismatch(n, t, at)
	}
	return n
}

// checkUnusedNode reports a value for a *yaml.Node or for the Node of another library. Package yaml would not
// store the value there, but take the Node for a plain struct with keys such as "tag".
func (c *checker) checkUnusedNode(n *yaml.Node, t reflect.Type, at place) {
	isEmpty := n.Kind == yaml.MappingNode && len(n.Content) == 0
	if !isEmpty {
		c.failf(n, "%s cannot be kept in this kind of %v: in the program, make the field a yaml.Node of go.yaml.in/yaml/v3, "+
			"and not a pointer to one or the Node of another library", at.subject(), t)
	}
}

func (c *checker) list(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	if t.Kind() == reflect.Array && len(n.Content) != t.Len() {
		c.failf(n, "%s has %d items: write exactly %d", at.subject(), len(n.Content), t.Len())
	}
	faults := len(c.faults)
	items, inList := make([]*yaml.Node, len(n.Content)), at.within("an item")
	for i, item := range n.Content {
		isLost := isNull(resolve(item)) && !keepsNull(t.Elem())
		// A list of pointers keeps a null item, but a blank in place of one of our structs is a mistake even there.
		if isLost || isBlank(resolve(item)) && isOurStruct(t.Elem()) {
			c.nullItem(item, at)
		}
		items[i] = c.value(item, t.Elem(), inList)
	}
	if len(c.faults) == faults && !at.inMethod && at.foreignDepth == 0 { // a method may give the weights a default
		c.checkForgottenWeights(items, withoutPointers(t.Elem()))
	}
	return withContent(n, items)
}

func (c *checker) nullItem(item *yaml.Node, at place) {
	text := resolve(item).Value
	if text == "" {
		c.failf(item, "an item of %s has no value: write one, or indent the lines that belong to it", at.subject())
		return
	}
	c.failf(item, "an item of %s is %s, which YAML reads as null: write a value, or '%[2]s' in quotes if you mean that text", at.subject(), text)
}

// checkBlank reports a key whose value is blank or ~. The remedy is never to remove the key, since a route
// without its condition matches more requests.
func (c *checker) checkBlank(m member) {
	value := resolve(m.value)
	isEmptyBlock := value.Style&(yaml.LiteralStyle|yaml.FoldedStyle) != 0 && value.Value == "" // as in host: >-
	switch {
	case !isBlank(value) && !isEmptyBlock:
	case value.Value == "":
		c.failf(m.key, "%.64q has no value: write one, or indent the lines that belong to it", m.name())
	default:
		c.failf(m.key, "%.64q is ~, which YAML reads as null: write a value, or '~' in quotes if you mean that text", m.name())
	}
}

// knownTags are those that package yaml acts on.
var knownTags = map[yaml.Kind][]string{
	yaml.ScalarNode:   {"!!str", "!!int", "!!float", "!!bool", "!!binary", "!!timestamp"},
	yaml.SequenceNode: {"!!seq"},
	yaml.MappingNode:  {"!!map"},
}

// checkTag adds a fault and returns false if n has a tag that package yaml would drop.
func (c *checker) checkTag(n *yaml.Node) bool {
	tag := n.ShortTag()
	switch {
	case c.file.BareTags[n]:
		tag = "!"
	case n.Style&yaml.TaggedStyle == 0, slices.Contains(knownTags[n.Kind], tag):
		return true
	}
	c.failf(n, "YAML takes %.64q for a tag, which would be dropped, and neither negates a value nor includes a file: "+
		"if it is part of the text, put all of that in quotes", tag)
	return false
}

// isNull reports whether n is one of the spellings of null.
func isNull(n *yaml.Node) bool {
	isSpelled := n.Value == "" || n.Value == "~" || strings.EqualFold(n.Value, "null")
	return isSpelled && n.Kind == yaml.ScalarNode && n.ShortTag() == "!!null"
}

// isBlank reports whether n is empty or ~. The word null is not blank, because encoders write it on purpose.
func isBlank(n *yaml.Node) bool { return isNull(n) && len(n.Value) <= len("~") }

// keepsNull reports whether package yaml stores a null item or key of type t, instead of dropping it.
func keepsNull(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Pointer, reflect.Interface, reflect.Map, reflect.Slice:
		return true
	}
	return t == nodeType
}

func withoutPointers(t reflect.Type) reflect.Type {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	return t
}

// withContent returns a copy of n with other children.
func withContent(n *yaml.Node, content []*yaml.Node) *yaml.Node {
	copied := *n
	copied.Content = content
	return &copied
}
