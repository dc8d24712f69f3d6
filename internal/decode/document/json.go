package document

// From JSON to nodes, and back.

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
)

// parseJSON reads a row of JSON objects or lists, which may be separated by ---.
// It stops before anything else. Package yaml cannot do this: it rejects such
// rows, long keys, and the escapes for slashes and surrogate pairs.
func parseJSON(text string) (documents []*Node, stop int) {
	for s := (jsonread.Scanner{Text: text}); ; {
		c := s.Peek()
		stop = s.Pos
		if s.Word() == "---" {
			s.Pos += len("---")
			continue
		}
		if c != '{' && c != '[' {
			return documents, stop
		}
		n, ok := readJSON(&s)
		if !ok {
			return documents, stop
		}
		documents = append(documents, &n)
	}
}

func (f *File) jsonAt(offset int) Node {
	n, _ := readJSON(&jsonread.Scanner{Text: f.text, Pos: offset}) // it succeeded before
	return n
}

func readJSON(s *jsonread.Scanner) (n Node, ok bool) {
	n.offset = int32(s.Pos)
	switch s.Peek() {
	case '{':
		n = newCollection(Object, n.offset, 0)
		ok = s.Object(func(key jsonread.Value) bool {
			value, ok := readJSON(s)
			n.addMember(jsonScalar(key), value)
			return ok
		})
	case '[':
		n = newCollection(List, n.offset, 0)
		ok = s.List(func(int) bool {
			item, ok := readJSON(s)
			n.children = append(n.children, item)
			return ok
		})
	default:
		v, ok := s.Value()
		return jsonScalar(v), ok
	}
	return n, ok
}

func jsonScalar(v jsonread.Value) Node {
	n := Node{offset: int32(v.Offset), text: v.Raw}
	switch v.Kind() {
	case jsonread.Bool:
		n.kind = Bool
	case jsonread.Number:
		n.kind = Number
	case jsonread.String:
		n.kind, n.text = String, v.Text()
	}
	return n
}

var looksLikeJSON = regexp.MustCompile(`^[\s\[]*\{\s*"`)

// jsonError returns the error at which parseJSON stopped, or nil if the text
// there was not meant to be JSON. Package yaml would only name the line on which
// the enclosing object begins.
func (f *File) jsonError(stop int) *Error {
	text := strings.TrimRight(f.text[stop:], blanks)
	switch _, err := jsonread.Parse(text); {
	case err == nil || !looksLikeJSON.MatchString(text):
		return nil
	case err.Offset == len(text):
		return &Error{f.at(stop + len(text) - 1), "this is not JSON: the file ends here, before all brackets and braces are closed"}
	default:
		return &Error{f.at(stop + err.Offset), "this is not JSON: " + err.Error()}
	}
}

// JSON returns n as JSON, or the error of the first Invalid node in it. The
// booleans in asStrings are written as if they had quotes.
func (f *File) JSON(n *Node, asStrings ...*Node) ([]byte, *Error) {
	buffer := buffers.Get().(*[]byte)
	defer buffers.Put(buffer)
	e := encoder{out: (*buffer)[:0], asStrings: asStrings, target: -1}
	if bad := e.value(n, 0); bad != nil {
		return nil, f.Errorf(bad, "%s", bad.text)
	}
	*buffer = e.out
	return slices.Clone(e.out), nil
}

// buffers lets JSON return exactly as much memory as it needs, since callers keep it.
var buffers = sync.Pool{New: func() any { return new([]byte) }}

// AtJSON returns the node that a byte of the JSON of n was made from.
func (n *Node) AtJSON(offset int, asStrings ...*Node) *Node {
	e := encoder{asStrings: asStrings, target: offset, found: n}
	e.value(n, 0)
	return e.found
}

type encoder struct {
	out       []byte
	asStrings []*Node
	target    int   // an offset in out
	found     *Node // the last node that begins at or before it
}

// value appends n, or returns an Invalid node.
func (e *encoder) value(n *Node, depth int) (bad *Node) {
	if len(e.out) <= e.target {
		e.found = n
	}
	if depth > maxDepth {
		return new(tooDeep(n.offset))
	}
	switch n.Kind() {
	case Null:
		e.out = append(e.out, "null"...)
	case Bool:
		if value, _ := yamlread.ParseBool(n.text); slices.Contains(e.asStrings, n) {
			e.string(n.text)
		} else {
			e.out = strconv.AppendBool(e.out, value)
		}
	case Number:
		return e.number(n)
	case String:
		e.string(n.text)
	case List:
		return e.children(n, depth, '[', ']')
	case Object:
		return e.children(n, depth, '{', '}')
	case Invalid:
		return n
	}
	return nil
}

func (e *encoder) children(n *Node, depth int, opening, closing byte) (bad *Node) {
	e.out = append(e.out, opening)
	for i := range n.children {
		if n.kind == Object && i%2 == 1 {
			e.out = append(e.out, ':')
		} else if i > 0 {
			e.out = append(e.out, ',')
		}
		if bad := e.value(&n.children[i], depth+1); bad != nil {
			return bad
		}
	}
	e.out = append(e.out, closing)
	return nil
}

func (e *encoder) number(n *Node) (bad *Node) {
	if i, err := strconv.ParseInt(n.text, 10, 64); err == nil && n.text[0] > '0' { // not signed or octal
		e.out = strconv.AppendInt(e.out, i, 10)
		return nil
	}
	var value any
	ok := parseNumber(n.text, &value)
	text, err := json.Marshal(value)
	if !ok || err != nil || jsonread.NumberLen(string(text)) == 0 {
		return new(invalid(n.offset, "%.64q is not a finite number: correct it, or put it in quotes", n.text))
	}
	e.out = append(e.out, text...)
	return nil
}

func (e *encoder) string(s string) {
	e.out = append(e.out, '"')
	plain := 0
	for plain < len(s) && ' ' <= s[plain] && s[plain] < utf8.RuneSelf && s[plain] != '"' && s[plain] != '\\' {
		plain++
	}
	e.out = append(e.out, s[:plain]...)
	for _, r := range s[plain:] {
		switch {
		case r == '"' || r == '\\':
			e.out = append(e.out, '\\', byte(r))
		case r < ' ':
			e.out = fmt.Appendf(e.out, `\u%04x`, r)
		default:
			e.out = utf8.AppendRune(e.out, r)
		}
	}
	e.out = append(e.out, '"')
}
