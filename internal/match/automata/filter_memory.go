package automata

// The pooled memory of a pass that is long, has many candidates, or has to decode its path.

import (
	"slices"
	"sync"
)

type memory struct {
	text []byte // the decoded path

	found   []int32
	isFound []bool // by expression

	// A state gets a row of bits, one for each position, when it is first recorded.
	rows     []uint64
	rowOf    []int32 // by state: one more than the index of its first word, or 0
	recorded []int32 // the states that have a row
}

var memories = sync.Pool{New: func() any { return new(memory) }}

// addFound adds an expression of f to m.found, unless it is there. It returns the steps that this costs.
func (m *memory) addFound(index int32, f *Filter) (steps int) {
	const sorting = 8
	if len(m.isFound) < len(f.nextTwin) {
		m.isFound = make([]bool, len(f.nextTwin))
	}
	if m.isFound[index] {
		return 0
	}
	m.isFound[index] = true
	m.found = append(m.found, index)
	return sorting
}

// has reports whether mark has been called for s and pos.
func (m *memory) has(s *state, pos int) bool {
	if len(m.recorded) == 0 || m.rowOf[s.id] == 0 {
		return false
	}
	row := m.rows[m.rowOf[s.id]-1:]
	return row[pos/64]&(1<<(pos%64)) != 0
}

// mark records a state of f at the positions from first to last, in a text of the given length. It
// returns the steps that this costs, so that these bound the memory too.
func (m *memory) mark(s *state, first, last, length int, f *Filter) (steps int) {
	if len(m.rowOf) < f.states {
		m.rowOf = make([]int32, f.states)
	}
	if m.rowOf[s.id] == 0 {
		start, words := len(m.rows), length/64+1
		m.rowOf[s.id] = int32(start + 1)
		m.rows = slices.Grow(m.rows, words)[:start+words]
		clear(m.rows[start:])
		m.recorded = append(m.recorded, s.id)
		steps = 4 * words
	}
	row := m.rows[m.rowOf[s.id]-1:]
	for pos := first; pos <= last; pos = (pos | 63) + 1 { // a word at a time
		row[pos/64] |= (allBits << (pos % 64)) & (allBits >> (63 - min(last, pos|63)%64))
	}
	return steps
}

// takeFound removes the expressions from m. The caller may modify them until m is used again.
func (m *memory) takeFound() []int32 {
	for _, index := range m.found {
		m.isFound[index] = false
	}
	found := m.found
	m.found = m.found[:0]
	return found
}

// release empties m and returns it to the pool.
func (m *memory) release() {
	m.takeFound()
	for _, id := range m.recorded {
		m.rowOf[id] = 0
	}
	m.rows, m.recorded = m.rows[:0], m.recorded[:0]
	memories.Put(m)
}
