package document

// A fast path for the YAML that kubectl, Helm and most people write: block
// collections, and flow collections on one line. Package yaml remains the
// authority. It reads every scalar that has escapes or several lines, and the
// whole file if that has anything else, such as an anchor, a tag or an error.
// The library alone took half the time of lint. A fuzz target compares the two.

import (
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/yamlread"
)

// maxKey is below the 1,024 characters that YAML allows a key.
const maxKey = 1000

// parseSimple returns the same documents as parseYAML, or false.
func parseSimple(text string) (documents []*Node, ok bool) {
	for i, r := range text {
		if isUnusual(r) || r == '\r' && !strings.HasPrefix(text[i:], "\r\n") {
			return nil, false
		}
	}
	p := simpleParser{text: text}
	for p.skip(); p.pos < len(text); {
		if p.column() < 0 {
			p.pos += len("---")
			p.require(p.skip())
			continue
		}
		documents = append(documents, new(p.block(-1, 0)))
		p.require(p.column() < 0)
	}
	return documents, !p.failed
}

// simpleAt reads an object that parseSimple has read before.
func (f *File) simpleAt(offset int) Node {
	p := simpleParser{text: f.text, pos: offset, line: offset - (f.at(offset).Column - 1), stack: make([]Node, 0, 32)}
	if p.peek(0) == '{' {
		n, _ := p.flow(false, 0)
		return n
	}
	return p.block(-1, 0)
}

// isUnusual reports whether package yaml may reject r or take it for a line break.
func isUnusual(r rune) bool {
	if r < 0x7F {
		return r < ' ' && !isBlank(byte(r))
	}
	return r < 0xA0 || r == '\u2028' || r == '\u2029' || r == '\uFEFF' || r == '\uFFFE' || r == '\uFFFF'
}

type simpleParser struct {
	text      string
	pos, line int    // offsets of the next byte and of its line
	stack     []Node // children of the open collections
	failed    bool
}

// require gives up unless ok. Moving to the end of the text ends every loop.
func (p *simpleParser) require(ok bool) bool {
	if !ok {
		p.failed, p.pos = true, len(p.text)
	}
	return !p.failed
}

// peek returns a byte at or after pos. The end of the text reads as line breaks.
func (p *simpleParser) peek(ahead int) byte {
	if p.pos+ahead < len(p.text) {
		return p.text[p.pos+ahead]
	}
	return '\n'
}

// at reports whether the next byte is an indicator followed by white space.
func (p *simpleParser) at(indicator byte) bool { return p.peek(0) == indicator && isBlank(p.peek(1)) }

// accept consumes c and the spaces after it.
func (p *simpleParser) accept(c byte) bool {
	if p.peek(0) != c {
		return false
	}
	for p.pos++; p.peek(0) == ' '; {
		p.pos++
	}
	return true
}

// column returns the column of pos from 0, or -1 at the end of a document.
func (p *simpleParser) column() int {
	if p.pos == len(p.text) || p.pos == p.line && strings.HasPrefix(p.text[p.pos:], "---") {
		return -1
	}
	return p.pos - p.line
}

// skip moves past white space and comments, and reports whether a line has ended.
func (p *simpleParser) skip() (ended bool) {
	for ; p.pos < len(p.text); p.pos++ {
		switch c := p.text[p.pos]; {
		case c == ' ' || c == '\r':
		case c == '\n':
			p.line, ended = p.pos+1, true
		case c == '#' && (p.pos == 0 || isBlank(p.text[p.pos-1])):
			for p.peek(1) != '\n' {
				p.pos++
			}
		default:
			return ended
		}
	}
	return true
}

// block reads any value inside the collection whose column is parent.
func (p *simpleParser) block(parent, depth int) Node {
	start, column, base := p.pos, p.column(), len(p.stack)
	if !p.require(depth < maxDepth) {
		return Node{}
	}
	if p.at('-') {
		for p.column() == column && p.at('-') {
			p.push(p.child(List, column, depth+1))
		}
		return p.collect(List, start, base)
	}
	if !p.key(false) {
		p.pos = start
		return p.leaf(parent, depth)
	}
	for more := true; more; more = p.column() == column && p.require(p.key(false)) {
		p.push(p.child(Object, column, depth+1))
	}
	return p.collect(Object, start, base)
}

// key pushes the key at pos, if there is one, and stops at its colon.
func (p *simpleParser) key(inFlow bool) bool {
	n, ok := p.scalar(inFlow)
	ok = ok && p.at(':') && p.pos-int(n.offset) < maxKey
	if ok {
		p.push(n)
	}
	return ok
}

// child reads what follows the dash or colon of a collection in a column.
func (p *simpleParser) child(of Kind, column, depth int) Node {
	p.pos++
	n := Node{offset: int32(p.pos)}
	switch ended := p.skip(); {
	case of == Object && !ended:
		n = p.leaf(column, depth)
	case p.column() > column, of == Object && p.column() == column && p.at('-'):
		n = p.block(column, depth)
	}
	p.require(p.column() <= column)
	return n
}

// leaf reads a scalar or a flow collection, and the rest of its line.
func (p *simpleParser) leaf(parent, depth int) Node {
	start := p.pos
	if n, ok := p.flow(false, depth); ok && p.skip() && p.column() <= parent {
		return n
	}
	p.pos = start
	return p.delegate(parent)
}

// delegate has package yaml read the scalar at pos, which ends before the next
// line that is not indented further than parent.
func (p *simpleParser) delegate(parent int) Node {
	start, n := p.pos, Node{offset: int32(p.pos)}
	if !p.require(parent >= 0 && strings.IndexByte("&*![{\t", p.peek(0)) < 0) {
		return n
	}
	indent := strings.Repeat(" ", parent+1)
	for line := range strings.Lines(p.text[start:]) {
		if p.pos > start && !strings.HasPrefix(line, indent) && strings.Trim(line, " \r\n") != "" {
			break
		}
		p.pos += len(line)
	}
	err := eachDocument(indent[1:]+"k: "+p.text[start:p.pos], func(document *yaml.Node) {
		y := document.Content[0]
		if p.require(len(y.Content) == 2 && y.Content[1].Kind == yaml.ScalarNode) {
			n.kind, n.text = scalar(y.Content[1])
		}
	})
	p.require(err == nil)
	p.line = p.pos
	p.skip()
	return n
}

// flow reads a scalar or a flow collection that ends on its line.
func (p *simpleParser) flow(inFlow bool, depth int) (Node, bool) {
	start, base := p.pos, len(p.stack)
	kind, closing := List, byte(']')
	if p.accept('{') {
		kind, closing = Object, '}'
	} else if !p.accept('[') {
		return p.scalar(inFlow)
	}
	for !p.accept(closing) {
		if depth >= maxDepth || kind == Object && !(p.key(true) && p.accept(':')) {
			p.stack = p.stack[:base]
			return Node{}, false
		}
		n, ok := p.flow(true, depth+1)
		if !ok || !p.accept(',') && p.peek(0) != closing {
			p.stack = p.stack[:base]
			return Node{}, false
		}
		p.push(n)
	}
	return p.collect(kind, start, base), true
}

// scalar reads a scalar whose value is a piece of its line, and the spaces after it.
func (p *simpleParser) scalar(inFlow bool) (Node, bool) {
	start, first := p.pos, p.peek(0)
	n := Node{kind: String, offset: int32(start)}
	if first == '"' || first == '\'' {
		for p.pos++; p.peek(0) != first; p.pos++ {
			if c := p.peek(0); c == '\n' || c == '\\' && first == '"' {
				return n, false
			}
		}
		n.text = p.text[start+1 : p.pos]
		return n, p.accept(first)
	}
	isWord := 'a' <= first && first <= 'z' || 'A' <= first && first <= 'Z' || first == '/'
	if !isWord && (strings.IndexByte("0123456789_$.", first) < 0 || strings.HasPrefix(p.text[start:], "...")) {
		return n, false
	}
	p.skipPlain(inFlow)
	n.text = strings.TrimRight(p.text[start:p.pos], " ")
	if _, isBool := yamlread.ParseBool(n.text); !isWord || isBool || strings.EqualFold(n.text, "null") {
		n.kind, n.text = scalar(&yaml.Node{Kind: yaml.ScalarNode, Value: n.text})
	}
	return n, true
}

// skipPlain moves to the end of an unquoted scalar.
func (p *simpleParser) skipPlain(inFlow bool) {
	for ; ; p.pos++ {
		switch p.peek(0) {
		case '\n', '\r', '\t':
			return
		case ':':
			if isBlank(p.peek(1)) {
				return
			}
		case '#':
			if p.text[p.pos-1] == ' ' {
				return
			}
		case ',', '?', '[', ']', '{', '}':
			if inFlow {
				return
			}
		}
	}
}

func (p *simpleParser) push(n Node) { p.stack = append(p.stack, n) }

// collect makes a collection of the nodes that were pushed since base.
func (p *simpleParser) collect(kind Kind, offset, base int) Node {
	children := p.stack[base:]
	p.stack = p.stack[:base]
	n := newCollection(kind, int32(offset), len(children))
	if kind == List {
		n.children = append(n.children, children...)
		return n
	}
	for pair := range slices.Chunk(children, 2) {
		n.addMember(pair[0], pair[1])
	}
	return n
}
