package document

// The tree of a document.

import (
	"fmt"
	"iter"
	"regexp"
	"strconv"
	"strings"
)

// A Kind is the type of a Node.
type Kind uint8

// The kinds are those of JSON, and Invalid for what cannot be converted to JSON.
const (
	Null Kind = iota
	Bool
	Number
	String
	List
	Object
	Invalid
)

// String names the kind for a message, as in "an object".
func (k Kind) String() string {
	return [...]string{"null", "a boolean", "a number", "a string", "a list", "an object", "invalid"}[k]
}

// A Node is a value, with aliases and merge keys resolved. A nil *Node is an
// absent value and behaves like null.
type Node struct {
	kind        Kind
	lacksColon  bool
	offset      int32
	text        string // of a scalar, or the reason why it is Invalid
	*collection        // of a List or Object, or the name of a duplicate key; apart, because most nodes are scalars
}

type collection struct {
	children []Node         // items, or alternating keys and values
	index    map[string]int // of the keys in children; nil in small objects
}

func newCollection(kind Kind, offset int32, capacity int) Node {
	return Node{kind: kind, offset: offset, collection: &collection{children: make([]Node, 0, capacity)}}
}

func invalid(offset int32, format string, args ...any) Node {
	return Node{kind: Invalid, offset: offset, text: fmt.Sprintf(format, args...)}
}

func duplicate(key Node, remedy string) Node {
	n := invalid(key.offset, "duplicate key %.64q: %s", key.text, remedy)
	n.collection = &collection{children: []Node{key}}
	return n
}

func tooDeep(offset int32) Node {
	return invalid(offset, "values are nested more than %d deep: flatten them", maxDepth)
}

// Kind returns the type of n.
func (n *Node) Kind() Kind {
	if n == nil {
		return Null
	}
	return n.kind
}

// IsNull reports whether n is null or absent.
func (n *Node) IsNull() bool { return n.Kind() == Null }

// IsBlank reports whether n is a null that is written as nothing or as ~, and not as a word.
func (n *Node) IsBlank() bool { return n != nil && n.kind == Null && len(n.text) <= len("~") }

// LacksColon reports whether n is a key that stands alone inside braces, as b does in {a: 1, b}.
func (n *Node) LacksColon() bool { return n.lacksColon }

// Text returns a string's value, a boolean or number as written, and otherwise "".
func (n *Node) Text() string {
	if k := n.Kind(); k == Null || k == Invalid {
		return ""
	}
	return n.text
}

// KeyName is Text for a key, but also returns the name of a duplicate, which is Invalid.
func (n *Node) KeyName() string {
	if n.Kind() == Invalid && n.collection != nil {
		return n.children[0].text
	}
	return n.Text()
}

// Members yields the keys and values of an object in the order written. Those
// that come from a merge key are last.
func (n *Node) Members() iter.Seq2[*Node, *Node] {
	return func(yield func(key, value *Node) bool) {
		for i := 0; n.Kind() == Object && i < len(n.children); i += 2 {
			if !yield(&n.children[i], &n.children[i+1]) {
				return
			}
		}
	}
}

// Member returns the key and value with a name, or nils.
func (n *Node) Member(name string) (key, value *Node) {
	if n.Kind() == Object && n.index != nil {
		if i, ok := n.index[name]; ok {
			return &n.children[i], &n.children[i+1]
		}
		return nil, nil
	}
	for key, value := range n.Members() {
		if key.text == name {
			return key, value
		}
	}
	return nil, nil
}

// Get follows names through nested objects. It returns nil if one is missing.
func (n *Node) Get(names ...string) *Node {
	for _, name := range names {
		_, n = n.Member(name)
	}
	return n
}

// Items yields the items of a list.
func (n *Node) Items() iter.Seq[*Node] {
	return func(yield func(*Node) bool) {
		for i := 0; n.Kind() == List && i < len(n.children); i++ {
			if !yield(&n.children[i]) {
				return
			}
		}
	}
}

// Item returns an item of a list, or nil.
func (n *Node) Item(i int) *Node {
	if n.Kind() != List || i < 0 || i >= len(n.children) {
		return nil
	}
	return &n.children[i]
}

// indexFrom is the number of members from which an object has an index.
const indexFrom = 16

// addMember appends a member to an object. A key that is a duplicate or not a
// scalar becomes Invalid.
func (n *Node) addMember(key, value Node) {
	switch {
	case key.kind == List || key.kind == Object:
		key = invalid(key.offset, "a key must be a string: if this is a Helm template, render it first with helm template")
	case key.kind == Invalid:
	case n.Get(key.text) == nil:
		key.kind = String
	case key.text == "apiVersion" || (key.text == "kind" || key.text == "metadata") && n.Get("metadata") != nil:
		key = duplicate(key, "write --- between two objects, or merge the two values")
	default:
		key = duplicate(key, "merge the two values, or remove the one that is not needed")
	}
	n.children = append(n.children, key, value)
	if n.index != nil {
		n.index[key.text] = len(n.children) - 2
	} else if len(n.children) == 2*indexFrom {
		n.index = make(map[string]int)
		for i := 0; i < len(n.children); i += 2 {
			n.index[n.children[i].text] = i
		}
	}
}

// subscript matches a step of a path that is not a name: ["key"] or [0].
var subscript = regexp.MustCompile(`^\[(?:("(?:[^"\\]|\\.)*")|(\d+))\]`)

// descend takes the first step of a path. The value is nil if it leads nowhere.
func (n *Node) descend(path string) (key, value *Node, rest string) {
	path = strings.TrimPrefix(path, ".")
	if end := strings.IndexAny(path+".", ".["); end > 0 {
		key, value = n.Member(path[:end])
		return key, value, path[end:]
	}
	m := subscript.FindStringSubmatch(path)
	if m == nil {
		return nil, nil, path
	}
	if i, err := strconv.Atoi(m[2]); err == nil {
		value = n.Item(i)
	} else if name, err := strconv.Unquote(m[1]); err == nil {
		key, value = n.Member(name)
	}
	return key, value, path[len(m[0]):]
}

// Follow follows a path, such as rules[0].labels["a.b"], from whichever base leads
// furthest. It returns the last value that it reached, if any, with its key, and
// whether that is the end of the path.
func Follow(path string, bases ...*Node) (key, value *Node, whole bool) {
	shortest := len(path)
	for _, n := range bases {
		for rest := path; n != nil && rest != ""; {
			var k *Node
			k, n, rest = n.descend(rest)
			if n != nil && len(rest) < shortest {
				key, value, shortest = k, n, len(rest)
			}
		}
	}
	return key, value, value != nil && shortest == 0
}
