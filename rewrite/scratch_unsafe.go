//go:build !purego

package rewrite

// The memory of a Scratch, which package unsafe turns into strings without a
// copy.

import "unsafe"

// An arena allocates strings from a chunk of bytes. The bytes of a string are
// not written again until rewind.
type arena struct {
	buf    []byte   // the current chunk; its length is the part in use
	spent  int      // bytes used in earlier chunks since rewind
	grown  bool     // the chunk is new since rewind
	reused bool     // rewind has been called: chunks may be larger than chunkSize
	old    [][]byte // earlier chunks since rewind, if poisons is set
}

// grow starts a new chunk with room for n bytes. Existing strings keep the old
// chunk alive.
//
//go:noinline
func (a *arena) grow(n int) {
	a.spent += len(a.buf)
	if poisons {
		a.old = append(a.old, a.buf)
	}
	a.grown = true
	size := max(chunkSize, n)
	if a.reused {
		size = max(size, keptSize(a.spent+n))
	}
	a.buf = make([]byte, 0, size)
}

// keptSize rounds n up to a power of two between chunkSize and maxKept.
func keptSize(n int) int {
	size := chunkSize
	for size < n && size < maxKept {
		size *= 2
	}
	return size
}

// rewind makes all of the chunk free again.
func (a *arena) rewind() {
	if a.grown || poisons {
		a.resize()
	}
	a.buf = a.buf[:0]
}

// resize replaces the chunk, if necessary, with one that can hold everything
// allocated since the last rewind, up to maxKept.
//
//go:noinline
func (a *arena) resize() {
	poison(a.buf[:cap(a.buf)])
	for _, chunk := range a.old {
		poison(chunk)
	}
	a.old = nil
	size := keptSize(a.spent + len(a.buf))
	if cap(a.buf) > maxKept || cap(a.buf) < size {
		a.buf = make([]byte, 0, size)
	}
	a.spent, a.grown, a.reused = 0, false, true
}

// alloc returns n bytes for a new string.
func (s *Scratch) alloc(n int) []byte {
	if s.usesHeap() {
		return make([]byte, n)
	}
	return s.arena.alloc(n)
}

func (a *arena) alloc(n int) []byte {
	at := len(a.buf)
	if cap(a.buf)-at < n {
		a.grow(n)
		at = 0
	}
	a.buf = a.buf[:at+n]
	return a.buf[at:]
}

// reserve returns an empty slice with room for n bytes, for a string whose length
// is not known yet. They stay free until commit, which must be the next use of s.
// s must not be nil.
func (s *Scratch) reserve(n int) []byte {
	if cap(s.arena.buf)-len(s.arena.buf) < n {
		s.arena.grow(n)
	}
	return s.arena.buf[len(s.arena.buf):]
}

// commit turns the first of the reserved bytes, b, into a string. A lent Scratch copies
// them, so its chunk stays empty.
func (s *Scratch) commit(b []byte) string {
	if s.lent {
		return string(b)
	}
	s.arena.buf = s.arena.buf[:len(s.arena.buf)+len(b)]
	return unsafe.String(unsafe.SliceData(b), len(b))
}

// A writer builds a string of known length in its final location.
type writer struct {
	b  []byte
	at int
}

// begin starts a string of exactly n bytes, in the memory of s.
func (w *writer) begin(s *Scratch, n int) { w.b = s.alloc(n) }

func (w *writer) write(s string)      { w.at += copy(w.b[w.at:], s) }
func (w *writer) writeBytes(b []byte) { w.at += copy(w.b[w.at:], b) }

// end returns the string.
func (w *writer) end() string { return unsafe.String(unsafe.SliceData(w.b), len(w.b)) }
