// Package sieve finds the first match in a long list of candidates, most of which need
// some parts of a request to have exact values. Routing and rewriting share it.
//
// A Sieve only rules candidates out. Its caller tests those that remain, so a collision of
// hashes costs time but cannot change a result.
package sieve

import (
	"fmt"
	"hash/maphash"
	"math"

	"github.com/readdress/readdress/internal/text/query"
)

// A Kind says where in a request a value is, and how it is compared.
type Kind uint8

const (
	Header    Kind = iota // byte for byte
	Cookie                // byte for byte
	Parameter             // of the query, after decoding
	Host                  // ignoring ASCII case
	Segments              // of the path, with their slashes, byte for byte
	Beginning             // of one segment, byte for byte
	Ending                // of one segment, byte for byte
)

// A Field is a part of a request.
type Field struct {
	Kind Kind
	Name string

	// For Segments, and for the labels of a Host: how many come before them, and how many they are, or 0 for all the others.
	// For a Beginning or an Ending: how many segments come before its own, and its length in bytes.
	Skip, Count int
}

// A Need says that a candidate cannot match unless a field has a value. The value is decoded,
// and in lower case for a host.
type Need struct {
	Field
	Value string
}

// None is the index of no candidate. It is higher than all others.
const None = math.MaxInt32

// Few is the number of candidates up to which testing each costs less than a Sieve.
const Few = 4

// A Sieve is immutable and safe for concurrent use.
type Sieve struct {
	groups []*group // by their lowest candidate
	next   []int32  // by candidate: the next one with the same fields and hash, or None
}

// A group has the candidates that need the same fields.
type group struct {
	fields  []Field
	lowest  int32
	longest int              // no longer text spells a value that a candidate needs
	chains  map[uint64]chain // by the hash of the values
}

type chain struct{ first, last int32 }

// New returns a Sieve for the candidates 0 to len(needs)-1. Candidates with the same fields
// should list them in the same order.
func New(needs [][]Need) *Sieve {
	keys, sizes := make([]string, len(needs)), map[string]int{}
	for i, list := range needs {
		var key []byte
		for _, n := range list {
			key = fmt.Appendf(key, "%d%q%d+%d,", n.Kind, n.Name, n.Skip, n.Count)
		}
		keys[i] = string(key)
		sizes[keys[i]]++
	}
	s, groups := &Sieve{next: make([]int32, len(needs))}, map[string]*group{}
	for i, list := range needs {
		key := keys[i]
		if sizes[key] <= Few {
			key, list = "", nil
		}
		g := groups[key]
		if g == nil {
			g = &group{lowest: int32(i), chains: map[uint64]chain{}}
			for _, n := range list {
				g.fields = append(g.fields, n.Field)
			}
			groups[key], s.groups = g, append(s.groups, g)
		}
		s.add(g, int32(i), list)
	}
	return s
}

func (s *Sieve) add(g *group, i int32, needs []Need) {
	h := seed
	for _, n := range needs {
		kind := n.Kind
		if kind == Parameter {
			kind = Header // it is decoded already
		}
		h = mix(h, kind, n.Value)
		g.longest = max(g.longest, len("%20")*len(n.Value))
	}
	c, ok := g.chains[h]
	if ok {
		s.next[c.last] = i
	} else {
		c.first = i
	}
	g.chains[h], s.next[i] = chain{c.first, i}, None
}

// First returns the lowest candidate for which matches is true, or None. value returns a field
// as the request spells it, and whether it is present. Each candidate that matches is lower
// than the one before, so the last is the result.
func (s *Sieve) First(value func(Field) (string, bool), matches func(i int) bool) int {
	best := int32(None)
	for _, g := range s.groups {
		if g.lowest >= best {
			break
		}
		for i := g.first(value); i < best; i = s.next[i] {
			if matches(int(i)) {
				best = i
				break // the others of the chain are higher
			}
		}
	}
	return int(best)
}

// first returns the first candidate of g that may match.
func (g *group) first(value func(Field) (string, bool)) int32 {
	h := seed
	for _, f := range g.fields {
		text, ok := value(f)
		if !ok || len(text) > g.longest {
			return None
		}
		h = mix(h, f.Kind, text)
	}
	if c, ok := g.chains[h]; ok {
		return c.first
	}
	return None
}

// MostTests returns how many candidates First may have to test for one request.
func (s *Sieve) MostTests() (n int) {
	for _, g := range s.groups {
		longest := 0
		for _, c := range g.chains {
			length := 0
			for i := c.first; i != None; i = s.next[i] {
				length++
			}
			longest = max(longest, length)
		}
		n += longest
	}
	return n
}

// The constants of the hash FNV-1a.
const seed, prime uint64 = 0xcbf29ce484222325, 0x100000001b3

var segmentSeed = maphash.MakeSeed()

// mix adds a value to the hash h.
func mix(h uint64, kind Kind, value string) uint64 {
	if kind >= Segments { // parts of the path are too long for a byte at a time
		return (h ^ maphash.String(segmentSeed, value)) * prime
	}
	for i := 0; i < len(value); {
		c, width := value[i], 1
		if kind == Parameter {
			c, width = query.Octet(value, i)
		} else if kind == Host && 'A' <= c && c <= 'Z' {
			c += 'a' - 'A'
		}
		h, i = (h^uint64(c))*prime, i+width
	}
	return (h ^ 1<<8) * prime // no byte can imitate the end of a value
}
