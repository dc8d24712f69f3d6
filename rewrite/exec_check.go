package rewrite

// The final check, which keeps rules from turning a harmless path into a dangerous one.
//
// The new path is still in two pieces: text, which the rules have put in front, and rest, which is the end
// of the request's path or of a template's output. The segment in which the pieces meet is the joint.
// TrimPathText("/a") turns /a../x into the text "/" and the rest "../x", whose joint is a new "..".
//
// The check refuses new dot-segments, plain or hidden, and truncated escapes, and repairs a new leading "//".
// The compiler has noted in inst.end where a dot-segment can arise, so that most paths need no scan.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// doubleSlash reports whether a path starts with "//" or "/\". A browser would read what follows as a host.
// It is for a path in one piece, so rest is all of it. For two pieces, see joinedDoubleSlash.
func doubleSlash(rest string) bool {
	return len(rest) > 1 && rest[0] == '/' && (rest[1] == '/' || rest[1] == '\\')
}

// dropSlashes reduces the leading slashes and backslashes of text + rest to one slash.
func dropSlashes(text, rest string) (string, string) {
	if afterSlashes := strings.TrimLeft(text, "/"); afterSlashes != "" {
		return text[len(text)-len(afterSlashes)-1:], rest
	}
	trimmed := strings.TrimLeft(rest, `/\`)
	if n := len(rest) - len(trimmed); n > 0 && rest[n-1] == '/' {
		return "", rest[n-1:] // reusing that slash saves joining the pieces
	}
	return "/", trimmed
}

// joinedDoubleSlash returns doubleSlash(text + rest) without joining the pieces, which must form a path.
func joinedDoubleSlash(text, rest string) bool {
	switch {
	case len(text) > 1:
		return text[1] == '/' // the text of rules is escaped, so it has no backslash
	case len(text)+len(rest) > 1:
		c := rest[1-len(text)] // the second byte of the path
		return c == '/' || c == '\\'
	}
	return false
}

// needsCheck reports whether verify may refuse or repair text + rest. in is the hook's final instruction.
func (in *inst) needsCheck(text, rest string) bool {
	return in.end.check != noCheck || joinedDoubleSlash(text, rest)
}

// verify refuses text + rest if it has a truncated escape, or more dot-segments than the original path of
// the request. It returns the two pieces with any new leading "//" reduced to one slash. m is the machine
// that has built the path, or nil if only prefix actions have run.
func (in *inst) verify(text, rest, original string, m *machine) (string, string, error) {
	check := in.end.check
	if m != nil && m.moved != (splice{}) { // the compiler does not know what a table has written
		check = checkAll
	}
	if !doubleSlash(original) && joinedDoubleSlash(text, rest) {
		text, rest = dropSlashes(text, rest)
		if text == "/" {
			check = checkAll // the text after a dropped backslash is now a segment of its own
		}
	}
	// The count at the end decides. Each early success before it only saves that work.
	switch check {
	case noCheck: // the compiler has ruled out new dot-segments
		return text, rest, nil
	case checkJoint: // rest now begins a segment, and all other segments are harmless
		first, _ := escape.OctetAt(rest, 0)
		if first != '.' {
			return text, rest, nil
		}
	}
	bits := scanPath(rest)
	if bits&pathPercent != 0 {
		bits |= scanEscapes(rest)
	}
	if bits&pathBad == 0 && !in.end.dotInText && !mayHaveDots(rest, bits) {
		return text, rest, nil
	}
	// If rest is no longer the end of the request's path (fromRequest), a pattern may have built it. A capture
	// may then have ended inside an escape, as that of ^/(.{2}) does in /%20.
	if in.end.isRebuilt && !escape.HasValidEscapes(rest) {
		return "", "", ErrPath
	}
	spelled := in.end.spelled // the hidden segments that rules wrote on purpose, which are allowed
	if m != nil {
		spelled = spelled.Plus(m.spelled)
	}
	dots := escape.CountDots(text, rest)
	if dots.Any() && dots.Exceeds(escape.CountDots(original), spelled) {
		return "", "", ErrDotSegment
	}
	return text, rest, nil
}
