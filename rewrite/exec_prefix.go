package rewrite

// The walk, which runs the instructions that consume a prefix of the path.

import "github.com/readdress/readdress/internal/text/escape"

// walk runs prefix instructions on path[from:], starting with in. It returns the final
// instruction or the list that follows them, and the offset of the rest of the path.
func (in *inst) walk(code []inst, path string, from int) (end *inst, off int) {
	off = from
	for in.op != codeEnd && in.op != codeList {
		n, outcome := in.consume(path[off:])
		off += n
		in = &code[in.next[outcome]]
	}
	return in, off
}

// restOf returns what follows the constant of in, once off bytes of base have been consumed.
func (in *inst) restOf(base string, off int) string {
	if in.rest == noRest {
		return ""
	}
	return base[off:]
}

// consume runs one prefix instruction and returns how many bytes of rest it
// consumes.
func (in *inst) consume(rest string) (n, outcome int) {
	if in.op == codeStrip {
		return skipSegments(rest, in.segments, in.rest == midSegmentRest)
	}
	n = len(in.text)
	if len(rest) < n || rest[:n] != in.text {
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

// skipSegments returns the offset after the first n segments of path. If
// midSegment is set, path starts inside the first segment and not at its slash.
func skipSegments(path string, n int, midSegment bool) (at, outcome int) {
	for ; n > 0; n-- {
		if !midSegment {
			if len(path)-at < 2 { // nothing, or the final slash
				return 0, onMiss
			}
			at++
		}
		midSegment = false
		at = segmentEnd(path, at)
	}
	if at == len(path) {
		return at, onEmpty
	}
	return at, onSlash
}
