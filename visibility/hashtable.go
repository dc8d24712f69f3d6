package visibility

// This file implements the copy-on-write hash table that lets Index.With share
// most of its memory with the old index.

import (
	"math/bits"
	"slices"
)

// A table is a hash table of values that contain their own keys, so it stores
// only hashes and pointers. It is divided into small shards, and an edit copies
// only the shards that it changes. After that edit the table is immutable.
//
// A lookup usually touches three places in memory: a shard, a cell and the
// value.
type table[V any] struct {
	shards []shard[V] // indexed by the high bits of a hash; the length is a power of two
	owned  []bool     // shards that are not shared with an older table
	len    int
}

// A shard is a hash table with linear probing, at most three quarters full.
type shard[V any] struct {
	cells []cell[V] // indexed by the low bits of a hash; the length is a power of two
	used  int
}

// A cell is empty if its value is nil.
type cell[V any] struct {
	hash  uint64
	value *V
}

const (
	maxShardLoad = 64 // limit on the average number of values in a shard
	minCells     = 8
)

func newTable[V any]() *table[V] {
	return &table[V]{shards: make([]shard[V], 1), owned: make([]bool, 1)}
}

// edit returns a copy that may be changed.
func (t *table[V]) edit() *table[V] {
	return &table[V]{slices.Clone(t.shards), make([]bool, len(t.shards)), t.len}
}

// first returns the first value with the given hash, or nil, and its position.
// The caller must compare the key, and call next if it differs.
func (t *table[V]) first(hash uint64) (v *V, at int) {
	return t.shard(hash).scan(hash, int(hash))
}

// next continues the search of first after position at.
func (t *table[V]) next(hash uint64, at int) (v *V, next int) {
	return t.shard(hash).scan(hash, at+1)
}

func (t *table[V]) shardIndex(hash uint64) int {
	return int(hash >> 1 >> (63 - bits.TrailingZeros(uint(len(t.shards)))))
}

func (t *table[V]) shard(hash uint64) *shard[V] { return &t.shards[t.shardIndex(hash)] }

// scan returns the first value with the given hash at or after position at, or
// nil if it reaches an empty cell.
func (s *shard[V]) scan(hash uint64, at int) (*V, int) {
	if len(s.cells) == 0 { // a new table has no cells yet
		return nil, 0
	}
	for mask := len(s.cells) - 1; ; at++ {
		c := &s.cells[at&mask]
		if c.value == nil || c.hash == hash {
			return c.value, at
		}
	}
}

// replace replaces before with after, which must have the same key. A nil
// before inserts, and a nil after deletes. They must not both be nil.
func (t *table[V]) replace(hash uint64, before, after *V) {
	i := t.shardIndex(hash)
	s := &t.shards[i]
	if !t.owned[i] {
		s.cells = slices.Clone(s.cells)
		t.owned[i] = true
	}
	if before == nil {
		if 4*(s.used+1) > 3*len(s.cells) {
			s.resize(max(minCells, 2*len(s.cells)))
		}
		s.add(hash, after)
		t.len++
		if t.len > maxShardLoad*len(t.shards) {
			t.split()
		}
		return
	}
	mask := len(s.cells) - 1
	at := int(hash)
	for s.cells[at&mask].value != before {
		at++
	}
	s.cells[at&mask].value = after
	if after == nil {
		s.resize(len(s.cells)) // rehash, or the empty cell would cut later searches short
		t.len--
	}
}

func (s *shard[V]) add(hash uint64, v *V) {
	mask := len(s.cells) - 1
	at := int(hash)
	for s.cells[at&mask].value != nil {
		at++
	}
	s.cells[at&mask] = cell[V]{hash, v}
	s.used++
}

// resize rehashes the shard into n cells.
func (s *shard[V]) resize(n int) {
	old := s.cells
	s.cells, s.used = make([]cell[V], n), 0
	for _, c := range old {
		if c.value != nil {
			s.add(c.hash, c.value)
		}
	}
}

// split doubles the number of shards.
func (t *table[V]) split() {
	old := t.shards
	t.shards = make([]shard[V], 2*len(old))
	t.owned = make([]bool, len(t.shards))
	for i := range t.shards {
		t.shards[i].cells = make([]cell[V], 2*maxShardLoad)
		t.owned[i] = true
	}
	for i := range old {
		for _, c := range old[i].cells {
			if c.value == nil {
				continue
			}
			s := t.shard(c.hash)
			if 4*(s.used+1) > 3*len(s.cells) {
				s.resize(2 * len(s.cells))
			}
			s.add(c.hash, c.value)
		}
	}
}

// all yields the values in unspecified order.
func (t *table[V]) all(yield func(*V) bool) {
	for i := range t.shards {
		for _, c := range t.shards[i].cells {
			if c.value != nil && !yield(c.value) {
				return
			}
		}
	}
}
