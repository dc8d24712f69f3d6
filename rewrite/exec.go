package rewrite

// The prefix instructions, run: how much of a path they take.

import "github.com/readdress/readdress/internal/escape"

// walk runs the prefix instructions from in on, on path[from:], and returns the
// end that they lead to and the offset in path of what is rest of it.
func (in *inst) walk(code []inst, path string, from int) (end *inst, off int) {
	off = from
	for in.op != codeEnd {
		n, outcome := in.consume(path[off:])
		off += n
		in = &code[in.next[outcome]]
	}
	return in, off
}

// consume runs a prefix instruction on what is rest of the path and returns the
// number of bytes that it takes away, and its outcome.
func (in *inst) consume(rest string) (n, outcome int) {
	if in.op == codeStrip {
		return skipSegments(rest, in.segments, in.rest == midSegmentRest)
	}
	if n = len(in.text); len(rest) < n || rest[:n] != in.text {
		var ok bool
		if n, ok = escape.CutPrefix(rest, in.text, in.prefix.fold); !ok {
			return 0, onMiss
		}
	}
	switch {
	case n == len(rest) && in.prefix.needsSlash:
		return 0, onMiss
	case n == len(rest):
		return n, onEmpty
	case rest[n] == '/':
		return n, onSlash
	case in.op == codeTextPrefix:
		return n, onMidSegment
	}
	return 0, onMiss
}

// skipSegments takes the first n segments of path. With midSegment, path begins
// within the first of them.
func skipSegments(path string, n int, midSegment bool) (at, outcome int) {
	for ; n > 0; n-- {
		if !midSegment {
			if len(path)-at < 2 { // nothing, or the final slash
				return 0, onMiss
			}
			at++
		}
		midSegment = false
		for at < len(path) && path[at] != '/' {
			at++
		}
	}
	if at == len(path) {
		return at, onEmpty
	}
	return at, onSlash
}
