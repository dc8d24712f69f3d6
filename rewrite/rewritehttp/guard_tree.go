package rewritehttp

// The tree in which Guard looks up a path, so that its work does not grow with the number of prefixes.

import (
	"slices"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
)

// A nameTree is a set of names, with one node for each of their bytes. The names are ASCII in lower case,
// and are found in a text of any case.
type nameTree struct {
	letters  []rune // one for each of the children
	children []*nameTree
	endsName bool

	// endings has the last segment of each prefix that leads through this node, or the last maxEnding bytes
	// of that. Only the node of a slash has it.
	endings *nameTree
}

// grow returns the node for text below t, and adds the nodes that are missing on the way.
func (t *nameTree) grow(text string) *nameTree {
	for _, c := range text {
		if t.child(c) == nil {
			t.letters, t.children = append(t.letters, c), append(t.children, new(nameTree))
		}
		t = t.child(c)
	}
	return t
}

// child returns the node for c in any case, or nil. Going through the upper case covers the servers that compare
// in either: Fastify can read the Kelvin sign as "k", and the upper case of the long s is "S".
func (t *nameTree) child(c rune) *nameTree {
	if c < utf8.RuneSelf {
		c = rune(escape.LowerCase[c])
	} else {
		c = unicode.ToLower(unicode.ToUpper(c))
	}
	if i := slices.Index(t.letters, c); i >= 0 {
		return t.children[i]
	}
	return nil
}

// subfolder returns the node for name and a slash below t, or nil.
func (t *nameTree) subfolder(name string) *nameTree {
	for _, c := range name {
		t = t.child(c)
		if t == nil {
			return nil
		}
	}
	return t.child('/')
}

// begins reports whether text begins with one of the names, and not with a longer one such as name-2. Anything
// else may end a name for some server: Rails reads /admin.json as /admin, and Tomcat does so with /admin;x.
func (t *nameTree) begins(text string) bool {
	for _, c := range text {
		if t.endsName && !continuesName(c) {
			return true
		}
		t = t.child(c)
		if t == nil {
			return false
		}
	}
	return t.endsName
}

// occursIn reports whether one of the names begins anywhere in text.
func (t *nameTree) occursIn(text string) bool {
	for i := range text {
		if t.begins(text[i:]) {
			return true
		}
	}
	return false
}

func continuesName(c rune) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z' || '0' <= c && c <= '9' || c == '-' || c == '_'
}
