package rewriteyaml

// Checking a value that one of this module's UnmarshalYAML methods reads. These methods refuse unknown keys and
// wrong types themselves. But they never see a tag or a null key, and cannot tell a blank "host:" from "host: null".
// So outlinedValue, the entry point, looks for those mistakes, and for repeated keys. It learns which keys the
// method reads from the method's yamlread.Outline, in which at most one of these fields is set:
//
//	Fields  the exact keys, as for a rewrite.Rule; the checker renames a written Hook to hook
//	Form    a struct whose fields are the keys, in any letter case; further down, the type of the field at hand
//	Only    the few keys that the method reads among many that it ignores, each with the outline of its value

import (
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
)

// outlinedValue checks a value, and returns the node to decode in its place. The outline of a list applies to
// each of its items.
func (c *checker) outlinedValue(written *yaml.Node, outline *yamlread.Outline, at place) *yaml.Node {
	if outline == nil {
		outline = new(yamlread.Outline)
	}
	n := resolve(written)
	if isNull(n) || !c.checkTag(n) || n.Kind == yaml.ScalarNode {
		return n
	}
	if n.Kind == yaml.MappingNode {
		return c.outlinedMapping(n, outline, at)
	}
	items := make([]*yaml.Node, len(n.Content))
	for i, item := range n.Content {
		if isNull(resolve(item)) {
			c.nullItem(item, at)
		}
		items[i] = c.outlinedValue(item, outline, at)
	}
	return withContent(n, items)
}

// outlinedMapping returns a copy of n in which the keys are spelled as in outline.Fields.
func (c *checker) outlinedMapping(n *yaml.Node, outline *yamlread.Outline, at place) *yaml.Node {
	keyForMethod := func(key string) string {
		i := slices.IndexFunc(outline.Fields, func(name string) bool { return strings.EqualFold(name, key) })
		if i < 0 || at.inMethod { // below another UnmarshalYAML, keys keep their letter case
			return key
		}
		return outline.Fields[i]
	}
	// Two keys for which identify returns the same are reported as repeated.
	identify := func(key *yaml.Node) any {
		// With a Form, {status: 301, Status: 302} sets one field twice. In a Go map, the two keys would be distinct.
		if outline.Form != nil && outline.Form.Kind() != reflect.Map {
			return strings.ToLower(key.Value)
		}
		return keyForMethod(key.Value)
	}
	content := make([]*yaml.Node, 0, len(n.Content))
	for _, m := range c.members(n, identify) {
		content = append(content, renamedKey(m, keyForMethod(m.name())), c.outlinedMember(m, outline, at))
	}
	return withContent(n, content)
}

// outlinedMember checks a key and its value in a mapping with the given outline, and returns the value.
func (c *checker) outlinedMember(m member, outline *yamlread.Outline, at place) *yaml.Node {
	inner, isRead := outline.Only[m.name()] // inner is nil for Fields and Form
	if outline.Only != nil && !isRead {
		return c.untyped(m.value, stringType) // the method ignores the value, so only repeated keys matter
	}
	if !c.checkKey(m, stringType, at) { // such as a null key
		return m.value
	}
	if inner == nil || !inner.MayBeBlank {
		c.checkBlank(m)
	}
	// Descend into the value. With a Form, its outline comes from the type of the key's field.
	at.key, at.part = m.name(), ""
	if outline.Form == nil {
		return c.outlinedValue(m.value, inner, at)
	}
	t, isField := jsonread.FieldType(outline.Form, m.name())
	if !isField { // the method reports an unknown key, but the value is still checked for blanks and tags
		t = reflect.TypeFor[struct{}]()
	}
	c.checkNullText(m, t)
	if has(elementOf(t), funcMethodType) { // the field has a method, and so an outline, of its own
		return c.value(m.value, t, at)
	}
	return c.outlinedValue(m.value, &yamlread.Outline{Form: elementOf(t)}, at)
}

func elementOf(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return withoutPointers(t)
}

// isHandWritten reports whether the mapping n lacks the key by which the method's outline recognizes the output
// of yaml.Marshal. For an ingress.Entry that key is "pattern", so {sendprefix: true} counts as written by hand.
func isHandWritten(n *yaml.Node, outline *yamlread.Outline) bool {
	if outline == nil || outline.EncoderKey == "" || n.Kind != yaml.MappingNode {
		return false
	}
	for pair := range slices.Chunk(n.Content, 2) {
		if resolve(pair[0]).Value == outline.EncoderKey {
			return false
		}
	}
	return true
}
