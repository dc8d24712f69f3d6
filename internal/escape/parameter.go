package escape

// Dot-segments with a path parameter. To RFC 3986, "..;" and ".;x" are ordinary segments. Servers
// such as Tomcat cut off the parameter first, and then resolve what is left.

import "strings"

// ParameterDotLen is the most bytes that ParameterDot reads.
const ParameterDotLen = len("%2e%2e;")

// ParameterDot returns the kind of dots with which text begins, if a ";" follows them.
func ParameterDot(text string) Dot {
	dots, _, found := strings.Cut(text[:min(len(text), ParameterDotLen)], ";")
	if !found {
		return NoDot
	}
	return DotSegment(dots)
}

// ParameterDots counts the segments that begin with ".;" and with "..;", in any spelling of the dots.
type ParameterDots struct{ One, Two int32 }

// CountParameterDots counts the segments of path, including the text before its first slash.
func CountParameterDots(path string) (n ParameterDots) {
	if strings.IndexByte(path, ';') < 0 {
		return n
	}
	for more := true; more; { // strings.SplitSeq would make path escape to the heap
		var segment string
		segment, path, more = strings.Cut(path, "/")
		switch ParameterDot(segment) {
		case OneDot:
			n.One++
		case TwoDot:
			n.Two++
		}
	}
	return n
}

// Plus returns the sum of two counts.
func (n ParameterDots) Plus(m ParameterDots) ParameterDots {
	return ParameterDots{n.One + m.One, n.Two + m.Two}
}

// Exceeds reports whether n has more segments of either kind than m.
func (n ParameterDots) Exceeds(m ParameterDots) bool { return n.One > m.One || n.Two > m.Two }

// Any reports whether n has counted a segment.
func (n ParameterDots) Any() bool { return n != ParameterDots{} }
