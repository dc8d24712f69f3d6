package document

// From the nodes of package yaml to ours.

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/yamlread"
)

// Aliases may repeat aliasAllowance bytes, plus aliasFactor times what the file
// has spelled out so far, up to MaxSize in all. That keeps the work linear, and
// an object that exhausts the budget leaves later ones their own share.
const (
	aliasAllowance = 1 << 20
	aliasFactor    = 32
	nodeSize       = 16 // what a value counts for besides its text
)

// parseYAML converts one document at a time, so that only one of the much larger
// trees of package yaml is in memory.
func (f *File) parseYAML() ([]*Node, *Error) {
	if fault := f.checkControls(); fault != nil {
		return nil, fault
	}
	c := converter{file: f, anchors: make(map[*yaml.Node]anchor)}
	f.overrides = make(map[member]*Override)
	f.aliasItems = make(map[listItem]int32)
	var documents []*Node
	err := eachDocument(f.text, func(document *yaml.Node) {
		c.document++
		documents = append(documents, new(c.convert(document.Content[0], 0)))
	})
	if err != nil {
		return nil, f.syntaxError(err)
	}
	return documents, nil
}

func (f *File) checkControls() *Error {
	i := strings.IndexFunc(f.text, isForbidden)
	if i < 0 {
		return nil
	}
	r, _ := utf8.DecodeRuneInString(f.text[i:])
	return &Error{f.at(i), fmt.Sprintf("there is a control character, %U: remove it, or write it as an escape in double quotes", r)}
}

func isForbidden(r rune) bool {
	return unicode.IsControl(r) && !isBlank(byte(r)) && r != '\u0085'
}

func eachDocument(text string, visit func(*yaml.Node)) error {
	for dec := yaml.NewDecoder(strings.NewReader(text)); ; {
		var root yaml.Node
		if err := dec.Decode(&root); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		visit(&root)
	}
}

type converter struct {
	file              *File
	anchors           map[*yaml.Node]anchor
	document          int // the number of the current one
	written, repeated int // sizes of the values spelled out, and of those aliased
	line, column, at  int // of the last node
}

type anchor struct {
	node     Node
	size     int
	document int
}

// offset returns where y begins. Package yaml counts columns in characters, so
// it continues from the last node to stay linear on long lines.
func (c *converter) offset(y *yaml.Node) int32 {
	if y.Line != c.line {
		c.line, c.column = y.Line, 1
		c.at, _ = c.file.line(y.Line)
	}
	for ; c.column < y.Column; c.column++ {
		_, size := utf8.DecodeRuneInString(c.file.text[c.at:])
		c.at += size
	}
	for ; c.column > y.Column; c.column-- {
		_, size := utf8.DecodeLastRuneInString(c.file.text[:c.at])
		c.at -= size
	}
	return int32(c.at)
}

func (c *converter) convert(y *yaml.Node, depth int) Node {
	n, before := Node{offset: c.offset(y)}, c.written+c.repeated
	c.written += nodeSize + len(y.Value)
	switch {
	case depth > maxDepth:
		n = tooDeep(n.offset)
	case y.Kind == yaml.AliasNode:
		n = c.alias(y, n.offset)
	case y.Kind == yaml.MappingNode:
		n = newCollection(Object, n.offset, len(y.Content))
		c.members(&n, y, depth)
	case y.Kind == yaml.SequenceNode:
		n = newCollection(List, n.offset, len(y.Content))
		for i, item := range y.Content {
			if item.Kind == yaml.AliasNode {
				c.file.aliasItems[listItem{n.collection, i}] = c.offset(item)
			}
			n.children = append(n.children, c.convert(item, depth+1))
			y.Content[i] = nil // a dump of a cluster is one long list: free it as we go
		}
	default:
		n.kind, n.text = scalar(y)
	}
	if y.Anchor != "" {
		c.anchors[y] = anchor{n, c.written + c.repeated - before, c.document}
	}
	return n
}

func (c *converter) alias(y *yaml.Node, offset int32) Node {
	a, ok := c.anchors[y.Alias]
	switch total := c.repeated + a.size; {
	case !ok:
		return invalid(offset, "an alias is inside its own anchor: write the value out")
	case total > MaxSize || (total-aliasAllowance)/aliasFactor > c.written:
		return invalid(offset, "aliases make this object too large: write the values out")
	}
	if a.document != c.document {
		c.file.StrayAliases = append(c.file.StrayAliases, &Node{kind: String, offset: offset, text: y.Value})
	}
	c.repeated += a.size
	return a.node
}

func (c *converter) members(n *Node, y *yaml.Node, depth int) {
	isMerge := func(key *yaml.Node) bool { return key.ShortTag() == "!!merge" }
	hasMerge := slices.ContainsFunc(y.Content, isMerge)
	var pairs []pair // only if it has
	for written := range slices.Chunk(y.Content, 2) {
		key, value := c.convert(written[0], depth+1), c.convert(written[1], depth+1)
		key.lacksColon = y.Style&yaml.FlowStyle != 0 && c.lacksColon(written[0], written[1])
		p := pair{key: key, isMerge: isMerge(written[0])}
		switch {
		case !p.isMerge:
			n.addMember(key, value)
		case value.kind == List:
			p.sources = value.children
		default:
			p.sources = []Node{value}
		}
		if hasMerge {
			pairs = append(pairs, p)
		}
	}
	for _, p := range pairs {
		for _, source := range p.sources {
			n.merge(source)
		}
	}
	if hasMerge {
		c.file.findOverrides(n, pairs)
	}
}

var comment = regexp.MustCompile(`\s#.*`)

// lacksColon tells {a, b: c} from {a: , b: c}, to which package yaml gives the same nodes.
func (c *converter) lacksColon(key, value *yaml.Node) bool {
	if key.Value == "" || value.Value != "" || value.ShortTag() != "!!null" {
		return false
	}
	start := int(c.offset(key))
	end := min(int(c.offset(value))+1, len(c.file.text)) // in [a: ], the value is at the colon
	between := c.file.text[start:max(start, end)]
	if _, rest, isVerbatim := strings.Cut(between, key.Value); isVerbatim {
		between = rest
	}
	return !strings.Contains(comment.ReplaceAllString(between, ""), ":")
}

// scalar returns the type and text of a scalar as Kubernetes sees them.
func scalar(y *yaml.Node) (Kind, string) {
	_, isBool := yamlread.ParseBool(y.Value)
	switch tag := y.ShortTag(); {
	case isBool && (y.Style == 0 || tag == "!!bool"):
		return Bool, y.Value
	case tag == "!!bool":
		return Invalid, fmt.Sprintf("%.64q is not a boolean: write true or false", y.Value)
	case tag == "!!null":
		return Null, y.Value
	case tag == "!!int", tag == "!!float":
		return Number, y.Value
	case tag == "!!binary":
		var text string
		if y.Decode(&text) != nil {
			return Invalid, "the value is not base64: correct it, or remove !!binary"
		}
		return String, text
	}
	return String, y.Value
}

// parseNumber reads a number in any notation of YAML into *out.
func parseNumber(text string, out any) bool {
	return (&yaml.Node{Kind: yaml.ScalarNode, Value: text}).Decode(out) == nil
}
