package document

// Merge keys, and where kubectl reads them in another way.

import (
	"bytes"
	"slices"
)

// A pair is a member of a mapping as it is written.
type pair struct {
	key     Node
	isMerge bool
	sources []Node // what a << merges
}

// merge adds the members of source that n lacks.
func (n *Node) merge(source Node) {
	if source.kind == Invalid {
		n.addMember(source, Node{})
	} else if source.kind != Object {
		n.addMember(invalid(source.offset, "the value of << is %v: write an object, or an alias of one", source.kind), Node{})
	}
	for key, value := range source.Members() {
		if n.Get(key.text) == nil {
			n.addMember(*key, *value)
		}
	}
}

// An Override is a member for which kubectl sends another value, because it lets a << replace all that stands
// before it. Here, a mapping's own key always wins, as in kustomize, and otherwise the first << does.
type Override struct {
	Merge *Node // the << from which kubectl takes the value
	IsOwn bool  // the member is written beside that <<, and does not come from an earlier one
	sent  *Node
}

// Sent returns the value that kubectl sends.
func (o *Override) Sent() *Node { return o.sent }

// HasOverrides reports whether f has any.
func (f *File) HasOverrides() bool { return len(f.overrides) > 0 }

// Override returns the one for a member of n, or nil.
func (f *File) Override(n *Node, name string) *Override {
	return f.overrides[member{n.collection, name}]
}

type member struct {
	of   *collection
	name string
}

// findOverrides records those of an object that has been made of the pairs.
func (f *File) findOverrides(n *Node, pairs []pair) {
	isOwn := make(map[string]bool)
	for _, p := range pairs {
		isOwn[p.key.text] = !p.isMerge
	}
	isDecided := make(map[string]bool) // by a later pair, or an earlier source of the same <<
	for _, p := range slices.Backward(pairs) {
		isDecided[p.key.text] = true
		for _, source := range p.sources {
			for key := range source.Members() {
				if !isDecided[key.text] {
					f.compareMember(n, &source, key, Override{Merge: new(p.key), IsOwn: isOwn[key.text]})
				}
				isDecided[key.text] = true
			}
		}
	}
}

// compareMember records o if the member that kubectl takes from source differs from that of n.
func (f *File) compareMember(n, source, key *Node, o Override) {
	keptKey, kept := n.Member(key.text)
	inherited := f.Override(source, key.text)
	o.sent = f.sent(source, key.text)
	switch {
	case keptKey == nil: // the object is invalid
	case keptKey.offset == key.offset && inherited == nil:
	case keptKey.offset == key.offset:
		f.overrides[member{n.collection, key.text}] = inherited
	case !f.isSentAs(o.sent, kept):
		f.overrides[member{n.collection, key.text}] = &o
	}
}

// sent returns the value that kubectl gives a member of n.
func (f *File) sent(n *Node, name string) *Node {
	if o := f.Override(n, name); o != nil {
		return o.sent
	}
	return n.Get(name)
}

// isSentAs reports whether kubectl makes of n the value that other has here.
func (f *File) isSentAs(n, other *Node) bool {
	switch {
	case n.Kind() != other.Kind():
		return false
	case n.kind != List && n.kind != Object: // one value can have several spellings, as true and yes
		text, _ := f.JSON(n)
		otherText, _ := f.JSON(other)
		return bytes.Equal(text, otherText)
	case len(n.children) != len(other.children):
		return false
	}
	for key := range n.Members() {
		value := other.Get(key.text)
		if value == nil || !f.isSentAs(f.sent(n, key.text), value) {
			return false
		}
	}
	return n.kind == Object || slices.EqualFunc(n.children, other.children, func(a, b Node) bool { return f.isSentAs(&a, &b) })
}
