package rewriteyaml

// Bounding what aliases repeat.

import "go.yaml.in/yaml/v3"

// The limit that Unmarshal documents. It replaces that of package yaml, which counts no text, and refuses an
// ordinary file in which many items share one long list. The checker therefore resolves the aliases.
const (
	aliasAllowance = 16 << 20
	aliasFactor    = 8
	nodeSize       = 48
	mappingSize    = 256 // it becomes a struct or a map
)

// checkAliases reports whether the aliases of a document are within the limit, and none is inside its own anchor.
// Only then may the checker follow them.
func (c *checker) checkAliases(document *yaml.Node) bool {
	written := writtenSize(document)
	e := expansion{c: c, left: aliasAllowance + aliasFactor*written, sizes: make(map[*yaml.Node]int64)}
	_, fits := e.measure(document)
	return fits
}

func writtenSize(n *yaml.Node) int64 {
	size := ownSize(n)
	for _, child := range n.Content {
		size += writtenSize(child)
	}
	return size
}

func ownSize(n *yaml.Node) int64 {
	if n.Kind == yaml.MappingNode {
		return mappingSize
	}
	return nodeSize + int64(len(n.Value))
}

// An expansion adds up what aliases repeat, in one pass over the file.
type expansion struct {
	c     *checker
	left  int64
	sizes map[*yaml.Node]int64 // of each anchor with its aliases written out, or unfinished
}

const unfinished = -1

// measure returns the size of n with its aliases written out. It stops at the first fault.
func (e *expansion) measure(n *yaml.Node) (size int64, fits bool) {
	if n.Kind == yaml.AliasNode {
		return e.repeat(n)
	}
	if n.Anchor != "" {
		e.sizes[n] = unfinished
	}
	size = ownSize(n)
	for _, child := range n.Content {
		childSize, fits := e.measure(child)
		if !fits {
			return 0, false
		}
		size += childSize
	}
	if n.Anchor != "" {
		e.sizes[n] = size
	}
	return size, true
}

func (e *expansion) repeat(alias *yaml.Node) (size int64, fits bool) {
	size = e.sizes[alias.Alias] // an anchor precedes its aliases
	e.left -= size
	switch {
	case size == unfinished:
		e.c.failf(alias, "the alias *%.64s is inside its own anchor: write the value out", alias.Value)
	case e.left < 0:
		e.c.failf(alias, "the aliases up to here repeat far more than the file has: share less through anchors, or split the file")
	default:
		return size, true
	}
	return 0, false
}

// resolve returns the value that n stands for.
func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}
