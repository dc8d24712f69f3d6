//go:build purego

package rewrite

// The memory of a Scratch without package unsafe.

import "strings"

// An arena allocates strings as substrings of a strings.Builder. A Builder
// cannot be overwritten, so rewind discards it.
type arena struct{ b strings.Builder }

func (a *arena) rewind() { a.b = strings.Builder{} }

// reserve and commit build a string of unknown length, here with an extra copy.
func (s *Scratch) reserve(n int) []byte   { return s.temp(n) }
func (s *Scratch) commit(b []byte) string { return s.String(b) }

// A writer makes one string from pieces.
type writer struct {
	heap  strings.Builder  // without a Scratch
	chunk *strings.Builder // with one
	start int
}

// begin starts a string of exactly n bytes, in the memory of s.
func (w *writer) begin(s *Scratch, n int) {
	if s.usesHeap() {
		w.heap.Grow(n)
		return
	}
	w.chunk = &s.arena.b
	if w.chunk.Cap()-w.chunk.Len() < n {
		*w.chunk = strings.Builder{}
		w.chunk.Grow(max(n, chunkSize))
	}
	w.start = w.chunk.Len()
}

func (w *writer) write(s string) {
	if w.chunk != nil {
		w.chunk.WriteString(s)
	} else {
		w.heap.WriteString(s)
	}
}

func (w *writer) writeBytes(b []byte) {
	if w.chunk != nil {
		w.chunk.Write(b)
	} else {
		w.heap.Write(b)
	}
}

// end returns the string.
func (w *writer) end() string {
	if w.chunk != nil {
		return w.chunk.String()[w.start:]
	}
	return w.heap.String()
}
