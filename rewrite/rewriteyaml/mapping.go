package rewriteyaml

// Checking the keys of a mapping.

import (
	"reflect"
	"slices"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/document"
	"github.com/readdress/readdress/internal/faults/names"
)

// A member is a key and its value, as they are written.
type member struct {
	key, value *yaml.Node
	mayBeCut   bool // a key without a value follows inside braces, as in {methods: POST, PUT}
}

func (m member) name() string { return resolve(m.key).Value }

func (m member) isMerge() bool { return m.key.Value == "<<" && m.key.ShortTag() == "!!merge" }

// An identifier returns a comparable value that is the same for two keys if one would replace the other.
type identifier func(key *yaml.Node) any

// byType identifies the keys of a map with keys of type t, in which 1 and 0x1 can be the same, and so can
// Forward and forward. It calls no method of the caller's, which may need defaults or have other effects.
func byType(t reflect.Type) identifier {
	isCallers := hasCallersMethod(t)
	return func(key *yaml.Node) any {
		isText := t.Kind() == reflect.String || t.Kind() == reflect.Interface && key.ShortTag() == "!!str"
		if isCallers || isText && key.Style&yaml.TaggedStyle == 0 {
			return key.Value
		}
		decoded := reflect.New(t)
		err := decode(key, decoded.Interface())
		if err != nil {
			return key.Value
		}
		return decoded.Elem().Interface()
	}
}

// hasCallersMethod reports whether a method of the caller's reads the values of type t.
func hasCallersMethod(t reflect.Type) bool {
	return (has(t, textMethodType) || has(t, funcMethodType) || has(t, nodeMethodType)) && !isOurs(t)
}

// identity returns what identify makes of a scalar key. Package yaml takes all lists for the same key, and all mappings.
func (m member) identity(identify identifier) any {
	type mergeKey struct{}
	switch key := resolve(m.key); {
	case m.isMerge():
		return mergeKey{}
	case key.Kind != yaml.ScalarNode:
		return key.Kind
	default:
		return identify(key)
	}
}

// distinct returns the members of a mapping, except those that it reports as repeated.
func (c *checker) distinct(n *yaml.Node, identify identifier) []member {
	c.hasLongMapping = c.hasLongMapping || len(n.Content) > 2*keysPerPart
	members := make([]member, 0, len(n.Content)/2)
	lines := make(map[any]int, len(n.Content)/2)
	for i := 0; i < len(n.Content); i += 2 {
		m := member{key: n.Content[i], value: n.Content[i+1]}
		m.mayBeCut = n.Style&yaml.FlowStyle != 0 && i+3 < len(n.Content) && isNull(n.Content[i+3]) && n.Content[i+3].Value == ""
		identity := m.identity(identify)
		if line, isRepeated := lines[identity]; isRepeated {
			c.failf(m.key, "the key %.64q repeats the one on line %d: if two items of a list have run together, "+
				"write a dash before the first key of the second item, which may be above this line; "+
				"otherwise join their values, or delete the one that is not meant to apply", m.name(), line)
			continue
		}
		lines[identity] = m.key.Line
		members = append(members, m)
	}
	return members
}

// members returns the members that apply to a mapping: its own, and then the others that << brings.
func (c *checker) members(n *yaml.Node, identify identifier) []member {
	all, hasMerge := c.appendMerged(nil, n, identify)
	if !hasMerge {
		return all
	}
	taken := make(map[any]bool, len(all))
	return slices.DeleteFunc(all, func(m member) bool {
		identity := m.identity(identify)
		isOverridden := taken[identity]
		taken[identity] = true
		return isOverridden
	})
}

// appendMerged appends the own members of a mapping, and then those of each mapping that it merges, at any depth.
func (c *checker) appendMerged(all []member, n *yaml.Node, identify identifier) (_ []member, hasMerge bool) {
	own := c.distinct(n, identify)
	i := slices.IndexFunc(own, member.isMerge)
	if i < 0 {
		return append(all, own...), false
	}
	sources := []*yaml.Node{own[i].value}
	if list := resolve(own[i].value); list.Kind == yaml.SequenceNode {
		sources = list.Content
	}
	all = append(all, slices.Delete(own, i, i+1)...)
	for _, source := range sources {
		switch mapping := resolve(source); {
		case mapping.Kind != yaml.MappingNode:
			c.failf(source, "<< merges only objects: write one, or an alias of one such as *defaults")
		case c.checkTag(mapping):
			all, _ = c.appendMerged(all, mapping, identify)
		}
	}
	return all, true
}

// untyped checks a value of unknown type. keyType is any if the value is decoded into that, and otherwise
// string. The result lacks the repeated keys.
func (c *checker) untyped(written *yaml.Node, keyType reflect.Type) *yaml.Node {
	n := resolve(written)
	if len(n.Content) == 0 {
		return n
	}
	content := make([]*yaml.Node, 0, len(n.Content))
	if n.Kind == yaml.SequenceNode {
		for _, item := range n.Content {
			content = append(content, c.untyped(item, keyType))
		}
		return withContent(n, content)
	}
	for _, m := range c.distinct(n, byType(keyType)) {
		if resolve(m.key).Kind != yaml.ScalarNode && keyType != stringType {
			c.keyWithoutName(m)
		}
		c.untyped(m.key, keyType)
		content = append(content, m.key, c.untyped(m.value, keyType))
	}
	return withContent(n, content)
}

// checkKey reports whether the key of m is a sound one of type t.
func (c *checker) checkKey(m member, t reflect.Type, at place) bool {
	before := len(c.faults)
	switch key := resolve(m.key); {
	case isNull(key) && !keepsNull(t):
		c.failf(m.key, "a key of %s is null, so its value would be lost: write a name, in quotes if it is ~ or null", at.subject())
	case key.Kind != yaml.ScalarNode && (t.Kind() == reflect.String || t.Kind() == reflect.Interface):
		c.keyWithoutName(m)
	default:
		c.value(m.key, t, at.within("a key"))
	}
	return len(c.faults) == before
}

// keyWithoutName reports a key that is a list or an object, as YAML reads the inner braces of {{ .Values.host }}.
func (c *checker) keyWithoutName(m member) {
	if resolve(m.key).Kind == yaml.MappingNode {
		c.failf(m.key, "a key is an object: write a name%s", document.Hint("{{"))
		return
	}
	c.failf(m.key, "a key is a list: write a name, in quotes if it begins with a bracket")
}

// memberValue checks the value of m, which has the type t.
func (c *checker) memberValue(m member, t reflect.Type, at place) *yaml.Node {
	if at.isOurs || isOurStruct(t) {
		c.checkBlank(m)
		c.checkNullText(m, t)
	}
	at.key, at.part, at.mayBeCut = m.name(), "", m.mayBeCut
	return c.value(m.value, t, at)
}

func (c *checker) goMap(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	// Such a method may read two keys as the same. Of those, the last wins in a mapping, but the first in merged parts.
	if hasCallersMethod(t.Key()) {
		c.keepWhole(n)
	}
	content := make([]*yaml.Node, 0, len(n.Content))
	for _, m := range c.members(n, byType(t.Key())) {
		value := m.value
		if c.checkKey(m, t.Key(), at) {
			value = c.memberValue(m, t.Elem(), at)
		}
		content = append(content, m.key, value)
	}
	return withContent(n, content)
}

func (c *checker) goStruct(n *yaml.Node, t reflect.Type, at place) *yaml.Node {
	l := c.layoutOf(t)
	at.inMethod = at.inMethod || l.hasInlineMethod
	identify := func(key *yaml.Node) any {
		if f := l.find(key.Value, at.inMethod); f != nil {
			return f
		}
		return key.Value
	}
	content := make([]*yaml.Node, 0, len(n.Content))
	members := c.members(n, identify)
	if f := l.find("weight", true); f != nil && f.isOurs {
		c.checkJoinedWeight(members)
	}
	for _, m := range members {
		key, value, inner := m.key, m.value, at
		switch f := l.find(m.name(), at.inMethod); {
		case !c.checkKey(m, stringType, at):
		case f != nil:
			inner.isOurs, inner.form = f.isOurs, forms[f.name]
			key, value = renamedKey(m, f.key), c.memberValue(m, f.t, inner)
		case l.inlineMap != nil:
			inner.isOurs = false
			value = c.memberValue(m, l.inlineMap.Elem(), inner)
		case l.hasInlineMethod:
			c.untyped(m.value, stringType)
			c.hasSharedKeys = true
		default:
			c.unknownKey(m, t, at)
		}
		content = append(content, key, value)
	}
	if l.hasInlineMethod { // it gets the node, and may look at more than the result of merging
		c.keepWhole(n)
		return n
	}
	return withContent(n, content)
}

func (c *checker) unknownKey(m member, t reflect.Type, at place) {
	keys := c.layoutOf(t).keys()
	advice := names.Advice(m.name(), keys)
	if len(keys) == 0 {
		advice = at.subject() + " has no keys, so write " + wanted(t, at)
	}
	f := faultAt(m.key, "the key %.64q is unknown: %s%s", m.name(), advice, document.Hint(m.name()))
	f.isUnknownKey = true
	c.faults = append(c.faults, f)
}

// renamedKey returns the key of m with the given name.
func renamedKey(m member, name string) *yaml.Node {
	if m.name() == name {
		return m.key
	}
	return scalarAt(m.key, "!!str", name)
}
