package document

// Which byte of the file became which byte of a scalar's value.

import (
	"regexp"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// PositionIn returns the position of byte i of the text of n, where i may be the
// length of the text. A negative i means the node itself, including its quotes.
// If the file does not spell the text out, as with !!binary, the position is that
// of n with Plus set to i.
func (f *File) PositionIn(n *Node, i int) Position {
	p := f.Position(n)
	if k := n.Kind(); i < 0 || k != String && k != Number && k != Bool {
		return p
	}
	// A long snippet may have a problem in every line, so keep the last alignment.
	a := f.aligned.Load()
	if a == nil || a.node != n {
		a = align(f.text, n)
		f.aligned.Store(a)
	}
	if i < len(a.offsets) {
		return f.at(a.offsets[i])
	}
	p.Plus = i
	return p
}

// An alignment has the offset in the file of each byte of a scalar, and of its
// end. It is found by walking both side by side, since they differ only in
// escapes and white space.
type alignment struct {
	node    *Node
	offsets []int // nil if the two differ otherwise
}

// opening matches what precedes the text of a scalar: a tag, an anchor and
// comments, then a quote or the header of a block.
var opening = regexp.MustCompile(`^(?:[&!]\S*(?:\s|#[^\r\n]*)*)*(?:(["'])|([|>])[^\r\n]*\r?\n?)?`)

func align(text string, n *Node) *alignment {
	m := opening.FindStringSubmatch(text[n.offset:])
	at, style := int(n.offset)+len(m[0]), m[1]+m[2]
	offsets := make([]int, 0, len(n.text)+1)
	for len(offsets) < len(n.text) {
		read, made := step(text[at:], n.text[len(offsets):], style)
		if read == 0 || at+read > len(text) {
			return &alignment{node: n}
		}
		for i := range made {
			if isBlank(text[at]) {
				offsets = append(offsets, at+i)
			} else {
				offsets = append(offsets, at)
			}
		}
		at += read
	}
	if style == "|" || style == ">" {
		at = min(at, len(strings.TrimRight(text[:at], blanks))+1) // not the next key
	}
	return &alignment{n, append(offsets, at)}
}

// step returns the length of the first piece of source, and that of the piece of
// value that was made of it. It returns zeros if they do not match.
func step(source, value, style string) (read, made int) {
	switch {
	case source == "":
	case isBlank(source[0]):
		read, breaks := whiteSpace(source)
		if style == "|" || style == ">" {
			made, _ = whiteSpace(value)
			return read, made
		}
		if breaks > 0 { // one break folds into a space; of several, the first is dropped
			return read, max(1, breaks-1)
		}
		return read, read
	case style == `"` && source[0] == '\\' && len(source) > 1:
		return escape(source, value)
	case style == "'" && source[0] == '\'':
		return 2, 1
	case source[0] == value[0]:
		return 1, 1
	}
	return 0, 0
}

// escape is step for a backslash in double quotes.
func escape(source, value string) (read, made int) {
	r, made := utf8.DecodeRuneInString(value)
	switch c := source[1]; {
	case c == '\n' || c == '\r':
		read, breaks := whiteSpace(source[1:])
		return 1 + read, breaks - 1
	case c == 'x':
		return len(`\x00`), made
	case c == 'u':
		return len(`\u0000`) * utf16.RuneLen(r), made
	case c == 'U':
		return len(`\U00000000`), made
	}
	return 2, made
}

// whiteSpace measures the white space that s begins with.
func whiteSpace(s string) (length, lineBreaks int) {
	s = s[:len(s)-len(strings.TrimLeft(s, blanks))]
	return len(s), strings.Count(s, "\n") + strings.Count(s, "\r") - strings.Count(s, "\r\n")
}
