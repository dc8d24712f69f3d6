package sitehttp

import "sync"

type (
	buffer [32 << 10]byte
	// A largeBuffer saves system calls on a body that is known to be long.
	largeBuffer [128 << 10]byte
)

var (
	buffers      = sync.Pool{New: func() any { return new(buffer) }}
	largeBuffers = sync.Pool{New: func() any { return new(largeBuffer) }}
)

// A copyBuffer is a buffer or a largeBuffer.
type copyBuffer []byte

func newCopyBuffer(large bool) copyBuffer {
	if large {
		return largeBuffers.Get().(*largeBuffer)[:]
	}
	return buffers.Get().(*buffer)[:]
}

// add appends as much of p as fits, and returns how much. A nil b becomes a largeBuffer.
func (b *copyBuffer) add(p []byte) int {
	if *b == nil {
		*b = newCopyBuffer(true)[:0]
	}
	n := min(len(p), cap(*b)-len(*b))
	*b = append(*b, p[:n]...)
	return n
}

func (b copyBuffer) full() bool { return len(b) == len(largeBuffer{}) }

func (b copyBuffer) free() {
	b = b[:cap(b)]
	if len(b) == len(largeBuffer{}) {
		largeBuffers.Put((*largeBuffer)(b))
	} else {
		buffers.Put((*buffer)(b))
	}
}
