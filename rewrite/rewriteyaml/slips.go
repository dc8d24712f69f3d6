package rewriteyaml

// Slips that are valid YAML of the right type, and yet lose what the author has written.

import (
	"reflect"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// checkEmbedderKeys reports the keys of a mapping that name fields of the caller's struct t, although only the
// UnmarshalYAML that t has inherited from one of our types has read the mapping.
func (c *checker) checkEmbedderKeys(n *yaml.Node, t reflect.Type) {
	embedded := embeddedType(t)
	if embedded == nil || n.Kind != yaml.MappingNode {
		return
	}
	for _, m := range c.members(n, byType(stringType)) {
		if c.hasCallersField(t, m.name()) {
			c.failf(m.key, "the key %.64q would be lost, because its struct embeds %v, whose UnmarshalYAML reads no other keys: "+
				"in the program, give the embedded field a name", m.name(), embedded)
		}
	}
}

// hasCallersField reports whether a key names a field of the caller's struct t, or of another that t embeds.
func (c *checker) hasCallersField(t reflect.Type, key string) bool {
	structs := []reflect.Type{t}
	for _, f := range reflect.VisibleFields(t) {
		if inner := withoutPointers(f.Type); f.Anonymous && inner.Kind() == reflect.Struct {
			structs = append(structs, inner)
		}
	}
	return slices.ContainsFunc(structs, func(t reflect.Type) bool {
		f := c.layoutOf(t).find(key, false)
		return f != nil && !f.isOurs
	})
}

// embeddedType returns one of our types with an UnmarshalYAML that the caller's struct t embeds, or nil.
func embeddedType(t reflect.Type) reflect.Type {
	if t.Kind() != reflect.Struct || isOurs(t) {
		return nil
	}
	for _, f := range reflect.VisibleFields(t) {
		if inner := withoutPointers(f.Type); f.Anonymous && isOurs(inner) && has(inner, funcMethodType) {
			return inner
		}
	}
	return nil
}

// joinedWeight matches what YAML makes of a line "weight 90" that is indented below another key.
var joinedWeight = regexp.MustCompile(`(?i)(?:^|\s)weight[\s:=]+\d`)

// checkJoinedWeight reports a weight without its colon among the members of one of our structs that has a weight.
// The backend would get no requests.
func (c *checker) checkJoinedWeight(members []member) {
	if slices.ContainsFunc(members, func(m member) bool { return strings.EqualFold(m.name(), "weight") }) {
		return
	}
	for _, m := range members {
		value := resolve(m.value)
		isUnquoted := value.Kind == yaml.ScalarNode && value.Style == 0
		if isUnquoted && joinedWeight.MatchString(value.Value) {
			c.failf(m.key, "%.64q is %.64q, which seems to include the weight: make that a key of its own, as in weight: 90, "+
				"or put the text in quotes if it is meant", m.name(), value.Value)
		}
	}
}

// checkForgottenWeights reports the backends without a weight among the checked items of a list, which have the type t.
// Such a backend gets no requests, which is plainly meant only if the others have 100 percent.
func (c *checker) checkForgottenWeights(items []*yaml.Node, t reflect.Type) {
	if _, readsItself := reflect.PointerTo(t).MethodByName("UnmarshalYAML"); readsItself || t.Kind() != reflect.Struct {
		return
	}
	l := c.layoutOf(t)
	if f := l.find("weight", true); f == nil || f.name != "split.Backend.Weight" || l.hasInlineMethod {
		return
	}
	var forgotten []*yaml.Node
	var sum uint64
	for _, item := range items {
		var backend struct{ Weight *uint64 }
		_ = item.Decode(&backend) // it fails only for a text, which the item's UnmarshalText reads
		switch {
		case backend.Weight != nil:
			sum += *backend.Weight
		case item.Kind == yaml.MappingNode:
			forgotten = append(forgotten, item)
		}
	}
	if sum == 100 {
		return
	}
	for _, item := range forgotten {
		c.failf(item, "this backend has no weight, and so would get no requests: write its share, as in weight: 1, or weight: 0 if it should get none")
	}
}

// checkNullText reports the word null for one of our fields of type t that takes a text. Tools such as yq write
// it for a value that they have not found, and an empty host matches every host.
func (c *checker) checkNullText(m member, t reflect.Type) {
	if value := resolve(m.value); t.Kind() == reflect.String && isNull(value) && !isBlank(value) {
		c.failf(m.key, "%.64q is null, which would be read as an empty text: write its value, "+
			"or 'null' in quotes if you mean that word", m.name())
	}
}
