// Package yamlread lets a type read its JSON form from YAML, without depending on a YAML
// library. Its UnmarshalYAML method calls [Read], and [Node.Decode] with its JSON reader.
//
// YAML would make numbers of the texts 1.10 and 010, and write them back as 1.1 and 8. Here
// every scalar is text, except where the JSON form has a number or a boolean.
//
// Plain structs such as route.Pattern have no such method, because a struct that embeds
// them would inherit it and lose its own fields.
package yamlread

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// A Node is a YAML value. A nil *Node is null.
type Node struct {
	Kind    jsonread.Kind // String for every scalar, List or Object
	Text    string
	Items   []*Node
	Members []Member

	line    func() int // nil unless it comes from Read
	outline *Outline
	relayed bool // it comes from [Node.Unmarshal], and not from a YAML library
	serial  uint64
}

// A Member is a key and value of a mapping.
type Member struct {
	Name  string
	Value *Node
}

// serials numbers nodes as they are decoded. A YAML library puts the members of a mapping
// into a Go map, so nothing else tells their order.
var serials atomic.Uint64

// Read returns the value that a YAML library offers to an UnmarshalYAML method. The outline may be nil.
func Read(unmarshal func(any) error, outline *Outline) (*Node, error) {
	n := &Node{line: func() int { return lineOf(unmarshal) }, outline: outline}
	if err := unmarshal(n); err != nil {
		return nil, err
	}
	return n, nil
}

// lineOf returns the line of a value, or 0. The libraries reveal it only in their errors.
func lineOf(unmarshal func(any) error) (line int) {
	if err := unmarshal(new(func())); err != nil {
		if _, rest, found := strings.Cut(err.Error(), " line "); found {
			_, _ = fmt.Sscanf(rest, "%d:", &line) // 0 will do
		}
	}
	return line
}

// UnmarshalYAML is called by the YAML library for each value.
func (n *Node) UnmarshalYAML(unmarshal func(any) error) error {
	n.serial = serials.Add(1)
	n.Kind = jsonread.String
	if unmarshal(&n.Text) == nil {
		return nil
	}
	n.Kind = jsonread.List
	if err := unmarshal(&n.Items); err == nil || n.Items != nil {
		return err
	}
	n.Kind = jsonread.Object
	var members map[string]*Node
	err := unmarshal(&members)
	for name, value := range members {
		n.Members = append(n.Members, Member{name, value})
	}
	slices.SortFunc(n.Members, func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.Value.order(), b.Value.order()), strings.Compare(a.Name, b.Name))
	})
	return err
}

func (n *Node) order() uint64 {
	if n == nil {
		return math.MaxUint64
	}
	return n.serial
}

// Unmarshal takes the place of a YAML library: pass it to an UnmarshalYAML method that uses Read.
func (n *Node) Unmarshal(out any) error {
	to, ok := out.(*Node)
	if !ok {
		return errors.ErrUnsupported
	}
	to.relayed = true
	if n != nil {
		to.Kind, to.Text, to.Items, to.Members = n.Kind, n.Text, n.Items, n.Members
	}
	return nil
}

// Cut returns n without the member of that name, and the member's value.
func (n *Node) Cut(name string) (rest, value *Node) {
	i := slices.IndexFunc(n.Members, func(m Member) bool { return m.Name == name })
	if i < 0 {
		return n, nil
	}
	rest = new(*n)
	rest.Members = slices.Delete(slices.Clone(n.Members), i, i+1)
	return rest, n.Members[i].Value
}
