package rewriteyaml

// Decoding a long mapping in linear time.
//
// Package yaml compares each key of a mapping with all the others, which takes 20 seconds for a megabyte of
// addresses. The checker has looked for repeated keys already. So package yaml gets a long mapping as short parts
// that are merged, which means the same:
//
//	{a: 1, b: 2, c: 3, d: 4}   becomes   {<<: [{a: 1, b: 2}, {c: 3, d: 4}]}

import (
	"slices"

	"go.yaml.in/yaml/v3"
)

const keysPerPart = 128

// An origin identifies a value of the file, and all the copies that the checker makes of it.
type origin struct {
	line, column int
	kind         yaml.Kind // a mapping can begin where its first key does
}

func originOf(n *yaml.Node) origin { return origin{n.Line, n.Column, n.Kind} }

// keepWhole notes that the caller's code may tell the parts of n, or of a mapping inside it, from the whole.
func (c *checker) keepWhole(n *yaml.Node) { c.keptWhole[originOf(resolve(n))] = true }

// inParts returns a checked node with its long mappings divided. It does not change n.
func (c *checker) inParts(n *yaml.Node) *yaml.Node {
	if !c.hasLongMapping || len(n.Content) == 0 || c.keptWhole[originOf(n)] {
		return n
	}
	content := make([]*yaml.Node, len(n.Content))
	for i, child := range n.Content {
		content[i] = c.inParts(child)
	}
	if n.Kind == yaml.MappingNode && len(content) > 2*keysPerPart {
		content = divided(n, content)
	}
	return withContent(n, content)
}

// divided returns the new content for the mapping n, given its keys and values.
func divided(n *yaml.Node, content []*yaml.Node) (outer []*yaml.Node) {
	var own, merge []*yaml.Node
	hasOnlyTexts := true
	for pair := range slices.Chunk(content, 2) {
		m := member{key: pair[0], value: pair[1]}
		switch {
		case m.isMerge(): // it comes last, since the mapping's own keys override what it brings
			merge = pair
		case m.name() == "<<": // an ordinary key in quotes, which the new << would hide in a part, and repeat outside
			alias := &yaml.Node{Kind: yaml.AliasNode, Alias: resolve(m.key), Line: m.key.Line, Column: m.key.Column}
			outer = append(outer, alias, m.value)
		case hasOnlyTexts && m.key.ShortTag() != "!!str": // the outer keys decide whether an any gets a map[any]any
			outer = append(outer, pair...)
			hasOnlyTexts = false
		default:
			own = append(own, pair...)
		}
	}
	parts := &yaml.Node{Kind: yaml.SequenceNode, Line: n.Line, Column: n.Column}
	for part := range slices.Chunk(append(own, merge...), 2*keysPerPart) {
		parts.Content = append(parts.Content, withContent(n, part))
	}
	return append(outer, scalarAt(n, "!!merge", "<<"), parts)
}
