package rewriteyaml

// Checking a value that one of this module's UnmarshalYAML methods reads. Those refuse unknown keys and wrong types
// themselves, but never see a tag or a null key, and cannot tell a blank value from the word null.

import (
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/jsonread"
	"github.com/readdress/readdress/internal/yamlread"
)

func (c *checker) ourValue(written *yaml.Node, outline *yamlread.Outline, at place) *yaml.Node {
	if outline == nil {
		outline = new(yamlread.Outline)
	}
	n := resolve(written)
	if isNull(n) || !c.checkTag(n) || n.Kind == yaml.ScalarNode {
		return n
	}
	if n.Kind == yaml.MappingNode {
		return c.ourMapping(n, outline, at)
	}
	items := make([]*yaml.Node, len(n.Content))
	for i, item := range n.Content {
		if isNull(resolve(item)) {
			c.nullItem(item, at)
		}
		items[i] = c.ourValue(item, outline, at)
	}
	return withContent(n, items)
}

func (c *checker) ourMapping(n *yaml.Node, outline *yamlread.Outline, at place) *yaml.Node {
	spelling := func(key string) string {
		i := slices.IndexFunc(outline.Fields, func(name string) bool { return strings.EqualFold(name, key) })
		if i < 0 || at.keepsCase {
			return key
		}
		return outline.Fields[i]
	}
	identify := func(key *yaml.Node) any {
		if outline.Form != nil && outline.Form.Kind() != reflect.Map { // the method would keep the last spelling
			return strings.ToLower(key.Value)
		}
		return spelling(key.Value)
	}
	content := make([]*yaml.Node, 0, len(n.Content))
	for _, m := range c.members(n, identify) {
		content = append(content, renamedKey(m, spelling(m.name())), c.ourMember(m, outline, at))
	}
	return withContent(n, content)
}

// ourMember checks a member of a mapping with the given outline, and returns its value.
func (c *checker) ourMember(m member, outline *yamlread.Outline, at place) *yaml.Node {
	inner, isRead := outline.Only[m.name()]
	if outline.Only != nil && !isRead {
		return c.untyped(m.value, stringType)
	}
	if !c.checkKey(m, stringType, at) {
		return m.value
	}
	if inner == nil || !inner.MayBeBlank {
		c.checkBlank(m)
	}
	at.key, at.part = m.name(), ""
	if outline.Form == nil {
		return c.ourValue(m.value, inner, at)
	}
	t, isField := jsonread.FieldType(outline.Form, m.name())
	if !isField {
		t = reflect.TypeFor[struct{}]()
	}
	if has(elementOf(t), funcMethodType) {
		return c.value(m.value, t, at)
	}
	return c.ourValue(m.value, &yamlread.Outline{Form: elementOf(t)}, at)
}

// elementOf returns the type of the items of t, or t itself if it is no list.
func elementOf(t reflect.Type) reflect.Type {
	if t.Kind() == reflect.Slice {
		t = t.Elem()
	}
	return withoutPointers(t)
}

// lacksEncoderKey reports whether a result of ourValue must not be read in the form that an encoder writes.
func lacksEncoderKey(n *yaml.Node, outline *yamlread.Outline) bool {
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
