// Package document parses YAML and JSON files as kubectl does, into trees whose
// nodes know their position. It is the syntax layer of package manifests, and
// reads the tool's other files too.
//
// In the library, only package rewriteyaml uses it: [ParseTrees] and [Hint] for decoding, and [Parse] for
// the positions of rules.
package document

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"strings"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/textfile"
)

// Limits of one file.
const (
	// MaxSize is the number of bytes.
	MaxSize = 256 << 20
	// maxValues bounds the memory of package yaml, which needs about 200 bytes for
	// each value, however short.
	maxValues = 16 << 20
	maxDepth  = 200
)

// A Position is a byte of a file; see manifests.Position.
type Position struct {
	File               string
	Line, Column, Plus int
}

// String returns file:line:column, followed by +n if Plus is n.
func (p Position) String() string {
	switch {
	case p.Line == 0:
		return p.File
	case p.Plus > 0:
		return fmt.Sprintf("%s:%d:%d+%d", p.File, p.Line, p.Column, p.Plus)
	}
	return fmt.Sprintf("%s:%d:%d", p.File, p.Line, p.Column)
}

// An Error says what is wrong at a position, and how to fix it.
type Error struct {
	Position Position
	Detail   string
}

func (e *Error) Error() string { return e.Position.String() + ": " + e.Detail }

// A File is a parsed file. It is safe for concurrent use.
type File struct {
	Name      string
	Documents []*Node // without the empty ones
	// StrayAliases have their anchors in earlier documents, which package yaml allows and YAML does not.
	// The text of each is its name.
	StrayAliases []*Node

	text       string // in UTF-8, without byte-order marks
	lines      []int  // offsets of the lines that an editor shows
	yamlLines  []int  // offsets of the lines that package yaml counts
	isJSON     bool
	overrides  map[member]*Override
	aliasItems map[listItem]int32 // the offsets of the aliases in lists
	aligned    atomic.Pointer[alignment]
}

// CheckSize returns an error if a file is larger than MaxSize.
func CheckSize(name string, data []byte) *Error {
	if len(data) > MaxSize {
		return &Error{Position{File: name}, fmt.Sprintf("the file is larger than %d MiB: split the file", MaxSize>>20)}
	}
	return nil
}

// Parse parses a stream of YAML documents or of JSON values. An error that is
// confined to one value, such as a duplicate key, becomes an Invalid node.
func Parse(name string, data []byte) (*File, *Error) {
	f, err := newFile(name, data)
	if err != nil {
		return nil, err
	}
	documents, stop := parseJSON(f.text)
	if stop == len(f.text) {
		f.isJSON = true
	} else {
		documents, err = f.parseYAML()
		if err != nil {
			return nil, cmp.Or(f.jsonError(stop), err)
		}
	}
	f.Documents = slices.DeleteFunc(documents, (*Node).IsNull)
	return f, nil
}

// newFile returns a File with its text and lines, but without documents.
func newFile(name string, data []byte) (*File, *Error) {
	if err := CheckSize(name, data); err != nil {
		return nil, err
	}
	f := &File{Name: name, text: decodeText(data)}
	if countValues(f.text) > maxValues {
		return nil, &Error{Position{File: name}, fmt.Sprintf("the file has more than %d values or lines: split the file", maxValues)}
	}
	f.indexLines()
	return f, f.checkUTF8()
}

// Lazy returns a function that returns a node equal to n. For an object in JSON, the
// function does not keep n in memory, but parses it again on its first call. A part of a
// YAML file cannot be parsed alone, because it may depend on anchors and on its indentation.
func (f *File) Lazy(n *Node) func() *Node {
	if !f.isJSON || n.Kind() != Object {
		return func() *Node { return n }
	}
	offset := int(n.offset)
	return sync.OnceValue(func() *Node { return new(f.jsonAt(offset)) })
}

// decodeText also drops the byte-order marks that concatenated files have at the start of a line.
func decodeText(data []byte) string {
	return strings.ReplaceAll(textfile.Decode(data), "\n\uFEFF", "\n")
}

// Lines returns the lines of a file as positions count them.
func Lines(data []byte) []string {
	return strings.Split(strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(decodeText(data)), "\n")
}

// countValues estimates the number of values, or of lines if that is greater,
// without parsing. Punctuation inside strings counts too.
func countValues(text string) int {
	n := 0
	for i := range len(text) {
		switch text[i] {
		case ',', ':', '[', '{':
			n++
		case '-', '?':
			if i+1 == len(text) || isBlank(text[i+1]) {
				n++
			}
		}
	}
	return max(n, strings.Count(text, "\n"), strings.Count(text, "\r"))
}

func (f *File) checkUTF8() *Error {
	if utf8.ValidString(f.text) {
		return nil
	}
	for i, r := range f.text {
		if r == utf8.RuneError && !strings.HasPrefix(f.text[i:], "\uFFFD") {
			return &Error{f.at(i), fmt.Sprintf("byte 0x%02x is not UTF-8: save the file as UTF-8", f.text[i])}
		}
	}
	return nil
}

func (f *File) indexLines() {
	f.lines = make([]int, 1, strings.Count(f.text, "\n")+1)
	var others []int
	for i, r := range f.text {
		switch {
		case r == '\n', r == '\r' && !strings.HasPrefix(f.text[i:], "\r\n"):
			f.lines = append(f.lines, i+1)
		case r == '\u0085', r == '\u2028', r == '\u2029':
			others = append(others, i+utf8.RuneLen(r))
		}
	}
	f.yamlLines = f.lines
	if len(others) > 0 {
		f.yamlLines = append(others, f.lines...)
		slices.Sort(f.yamlLines)
	}
}

// at returns the position of a byte of the text.
func (f *File) at(offset int) Position {
	offset = max(0, min(offset, len(f.text)))
	line := sort.SearchInts(f.lines, offset+1)
	return Position{File: f.Name, Line: line, Column: offset - f.lines[line-1] + 1}
}

// Position returns where n begins. A nil node stands for the whole file.
func (f *File) Position(n *Node) Position {
	if n == nil {
		return Position{File: f.Name}
	}
	return f.at(int(n.offset))
}

type listItem struct {
	of    *collection
	index int
}

// ItemPosition returns where an item of a list is written. For an alias, the Position of the item is
// that of its anchor instead. An item that the list does not have stands for the whole file.
func (f *File) ItemPosition(list *Node, i int) Position {
	offset, isAlias := f.aliasItems[listItem{list.collection, i}]
	if isAlias {
		return f.at(int(offset))
	}
	return f.Position(list.Item(i))
}

// Between returns the text from one position up to a later one. The zero Position is the end of the file.
func (f *File) Between(start, end Position) string {
	offset := func(at Position) int {
		if at.Line == 0 {
			return len(f.text)
		}
		return f.lines[at.Line-1] + at.Column - 1
	}
	return f.text[offset(start):max(offset(start), offset(end))]
}

// Errorf returns an error at n.
func (f *File) Errorf(n *Node, format string, args ...any) *Error {
	return &Error{f.Position(n), fmt.Sprintf(format, args...)}
}

const blanks = " \t\r\n"

func isBlank(b byte) bool { return b == ' ' || b == '\t' || b == '\n' || b == '\r' }
