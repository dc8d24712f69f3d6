package rewrite

// Scratch: memory for the strings of a request.

import "sync"

// A Scratch provides memory for the strings that Clean and Apply build. Keep one per worker,
// and call [Scratch.Reuse] after each request, to rewrite without allocating. The zero Scratch
// is ready to use. It must not be copied after first use, or used concurrently.
//
// Unless you call Reuse, its strings stay valid forever: they are parts of garbage-collected 1
// KiB chunks, and a retained string keeps its chunk alive.
//
// # Allocations
//
// A nil *Scratch is valid everywhere. Each concatenated path or query then costs one
// allocation, as does each result of SetHostname, SetPort, ReplaceHostSuffix, a template or a rule in a table; see
// [Compile]. A path with an escape such as %c3 or %61 costs one more in a long list of prefixes or templates. In a table,
// it costs one more at the start and after each match, as does a path with capitals if a prefix ignores case.
//
// Even with a Scratch, a regular expression allocates for a path of over 64 KiB that has an escape
// such as %61, and ReplacePathRegex for thousands of matches. It may also allocate once in its
// lifetime, because a part of it is compiled only when a request needs it. One that backtracks a lot
// borrows pooled memory, as does a long list for a path with many candidates or such an escape. Only if
// [RegexpLimits] are raised can package regexp take over, which allocates for each match.
type Scratch struct {
	_     noCopy
	arena arena
	lent  bool // it comes from lentScratches

	// Working memory, which no result refers to.
	work    []byte // for temp
	offsets []int  // for the matches of a pattern; always empty

	// ApplyIndex asks for the Last rule that matches, and Apply answers. A parameter for that would
	// slow down the simplest rewrites.
	wantsRule bool
	endedBy   lastRule
}

// lentScratches provides working memory for the callers that have no Scratch. The strings
// that are made with one of these come from the heap, so nothing refers to it afterwards.
var lentScratches = sync.Pool{New: func() any {
	var all struct {
		Scratch
		bytes [chunkSize]byte
		ints  [128]int
	}
	all.lent, all.work, all.offsets = true, all.bytes[:0], all.ints[:0]
	return &all.Scratch
}}

// usesHeap reports whether each string gets an allocation of its own.
func (s *Scratch) usesHeap() bool { return s == nil || s.lent }

const (
	chunkSize = 1 << 10  // bytes that the zero Scratch asks for at a time
	maxKept   = 64 << 10 // bytes that Reuse keeps
)

// noCopy makes go vet report copies.
type noCopy struct{}

func (*noCopy) Lock()   {}
func (*noCopy) Unlock() {}

// Reuse invalidates all strings made with s and recycles their memory. Clean
// and Apply then do not allocate as long as they build at most 64 KiB between
// calls.
//
// Call it when a request is finished, not between retries, and use [URL.Clone]
// for URLs that must live longer. Under the race detector Reuse overwrites the
// memory, so that tests catch stale strings. With the build tag purego it
// discards the memory instead.
func (s *Scratch) Reuse() {
	if s != nil {
		s.arena.rewind()
	}
}

// String copies b into s and returns it as a string, which is valid until the
// next Reuse. It is for programs that hold requests as bytes.
func (s *Scratch) String(b []byte) string {
	var w writer
	w.begin(s, len(b))
	w.writeBytes(b)
	return w.end()
}

// temp returns an empty slice with room for n bytes, valid until the next
// call of temp.
func (s *Scratch) temp(n int) []byte {
	if s == nil || n > maxKept {
		return make([]byte, 0, n)
	}
	if cap(s.work) < n {
		s.work = make([]byte, 0, max(n, chunkSize))
	}
	return s.work[:0]
}

// keepOffsets saves a slice for the next match, unless it is very large.
func (s *Scratch) keepOffsets(offsets []int) {
	if cap(s.offsets) < cap(offsets) && cap(offsets) <= maxKept/8 {
		s.offsets = offsets[:0]
	}
}

// join returns a + b as a new string.
func (s *Scratch) join(a, b string) string {
	var w writer
	w.begin(s, len(a)+len(b))
	w.write(a)
	w.write(b)
	return w.end()
}

// concat returns text + path. It copies nothing if either is empty.
func (s *Scratch) concat(text, path string) string {
	switch {
	case text == "":
		return path
	case path == "":
		return text
	}
	return s.join(text, path)
}
