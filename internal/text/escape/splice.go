package escape

// Replacements that would separate the characters of an escape.
//
// To a regular expression, the digits of an escape are text, so ^/.*?(\d+)$ captures 2012 in /chair%2012.
// Whatever is built from that capture is another address than the author meant.

// IsInside reports whether offset i of path lies between two characters of one escape. i may be negative.
func IsInside(path string, i int) bool { return startOf(path, i) < i }

// startOf returns the offset of the escape that i is inside of, or else i.
func startOf(path string, i int) int {
	for start := max(i-2, 0); start < i; start++ {
		if _, ok := Octet(path, start); ok {
			return start
		}
	}
	return i
}

// AnyInside reports whether IsInside holds for one of the offsets.
func AnyInside(path string, offsets []int) bool {
	for _, i := range offsets {
		mayBeInside := i > 0 && path[i-1] == '%' || i > 1 && path[i-2] == '%'
		if mayBeInside && IsInside(path, i) {
			return true
		}
	}
	return false
}

// MoveOutside moves each offset that is inside an escape to the beginning of that. Pieces that meet there still
// have the same text together, and each can be decoded on its own.
func MoveOutside(path string, offsets []int) {
	for n, i := range offsets {
		offsets[n] = startOf(path, i)
	}
}

// A Splice follows a new text that is put together from pieces of Path and other text. A piece may begin or end
// inside an escape only where its neighbor continues it, as $1$2 does for (.*)(.).
type Splice struct {
	Path     string
	open     int // where the latest piece has ended inside an escape, or 0
	isBroken bool
}

// Copy notes that Path[from:to] comes next.
func (s *Splice) Copy(from, to int) {
	if from == to {
		return
	}
	if from != s.open && (s.open > 0 || IsInside(s.Path, from)) {
		s.isBroken = true
	}
	s.open = 0
	if IsInside(s.Path, to) {
		s.open = to
	}
}

// Insert notes that other text comes next, or the end of a component.
func (s *Splice) Insert() { s.isBroken, s.open = s.isBroken || s.open > 0, 0 }

// KeepsEscapes reports whether the text, if it ends here, has only whole escapes of Path.
func (s *Splice) KeepsEscapes() bool { return !s.isBroken && s.open == 0 }
