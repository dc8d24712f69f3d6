package yamlread

// What an UnmarshalYAML method tells package rewriteyaml about its value.
//
// That package looks for mistakes that a YAML library hides from the method, such as a blank "host:", and so
// has to know which keys the method reads. The method passes an Outline to [Read], and the checker gets it
// from [Node.Outline]. For example, with Outline{Fields: []string{"kind", "from", "to"}}, the checker hands
// {From: /a} to the method as {from: /a}, and reports {from: /a, From: /b} as a repeated key.

import (
	"maps"
	"reflect"
)

// An Outline describes the keys of a value. Set at most one of Fields, Form and Only. A nil Outline means
// that the method reads every key, and that the checker leaves the letter case of the keys alone.
type Outline struct {
	// Fields are the keys that the method reads. The checker gives other letter cases these spellings.
	Fields []string
	// Form is a struct with the fields of the method's JSON, whose keys the method reads in any letter case.
	Form reflect.Type
	// EncoderKey is for a method that also reads what yaml.Marshal writes for its type (see plain.go). It
	// is a key that occurs only in such output. If a value lacks this key, the checker keeps the method from
	// reading it as such output, so that sendprefix is reported as a misspelling of send_prefix.
	EncoderKey string
	// Only, unless it is nil, lists the keys that the method reads, each with the outline of its value.
	// The method ignores all other keys, so the checker tolerates a blank value there.
	Only map[string]*Outline
	// MayBeBlank is for an outline inside Only. It allows the key to have no value, as in "pilot:".
	MayBeBlank bool
}

// With returns a copy of o that has the given keys in Only, each with the outline inner.
func (o Outline) With(inner *Outline, keys ...string) *Outline {
	only := make(map[string]*Outline)
	maps.Copy(only, o.Only)
	for _, key := range keys {
		only[key] = inner
	}
	o.Only = only
	return &o
}

// Outline returns what was passed to [Read].
func (n *Node) Outline() *Outline { return n.outline }
