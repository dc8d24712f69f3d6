package rewrite

// The final check of a rewritten path, which is still in two pieces at this
// point.

import (
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// doubleSlash reports whether path starts with "//" or "/\". A browser would
// read what follows as a host.
func doubleSlash(path string) bool {
	return len(path) > 1 && path[0] == '/' && (path[1] == '/' || path[1] == '\\')
}

// dropSlashes reduces the leading slashes of text + path to one.
func dropSlashes(text, path string) (string, string) {
	if rest := strings.TrimLeft(text, "/"); rest != "" {
		return text[len(text)-len(rest)-1:], path
	}
	trimmed := strings.TrimLeft(path, `/\`)
	if n := len(path) - len(trimmed); n > 0 && path[n-1] == '/' {
		return "", path[n-1:]
	}
	return "/", trimmed
}

// joinedDoubleSlash returns doubleSlash(text + path) without joining them.
func joinedDoubleSlash(text, path string) bool {
	switch {
	case len(text) > 1:
		return text[1] == '/'
	case len(text)+len(path) > 1:
		c := path[1-len(text)]
		return c == '/' || c == '\\'
	}
	return false
}

// needsCheck reports whether verify may refuse or repair text + path, with which a hook ends at in.
func (in *inst) needsCheck(text, path string) bool {
	return in.end.check != noCheck || joinedDoubleSlash(text, path)
}

// verify checks the new path, text + path, for the problems that the compiler
// could not rule out: a truncated escape, or more dot-segments than the path had
// before. It returns the two pieces with any new leading "//" reduced to one
// slash. m is the machine that has built the path, or nil.
func (in *inst) verify(text, path, before string, m *machine) (string, string, error) {
	check := in.end.check
	if !doubleSlash(before) && joinedDoubleSlash(text, path) {
		text, path = dropSlashes(text, path)
		if text == "/" {
			check = checkAll // the text after a dropped backslash is now a segment of its own
		}
	}
	switch check {
	case noCheck:
		return text, path, nil
	case checkJoint:
		part := text[max(len(text)-int(in.end.jointLen), 0):]
		if jointDot(part, path) == escape.NoDot && !jointParameterDots(part, path).Any() {
			return text, path, nil
		}
	}
	if !in.end.dotInText && scanPath(path) == 0 {
		return text, path, nil
	}
	if in.end.source != fromRequest && !escape.HasValidEscapes(path) {
		return "", "", ErrPath
	}
	if text == "" && !mayHaveDots(path) {
		return text, path, nil
	}
	spelled := in.end.spelled
	if m != nil {
		spelled = spelled.Plus(m.spelled)
	}
	if addsDots(text, path, before) || addsParameterDots(text, path, before, spelled) {
		return "", "", ErrDotSegment
	}
	return text, path, nil
}

// addsDots reports whether text + path has more segments "." or ".." than before.
func addsDots(text, path, before string) bool {
	i := strings.LastIndexByte(text, '/')
	one, two := escape.CountDots(text[:max(i, 0)])
	switch jointDot(text[i+1:], path) {
	case escape.OneDot:
		one++
	case escape.TwoDot:
		two++
	}
	if end := strings.IndexByte(path, '/'); end >= 0 {
		o, t := escape.CountDots(path[end:])
		one, two = one+o, two+t
	}
	if one+two == 0 {
		return false
	}
	oneBefore, twoBefore := escape.CountDots(before)
	return one > oneBefore || two > twoBefore
}

// addsParameterDots reports whether text + path has more segments such as "..;" than before, apart
// from those that the rules have spelled out.
func addsParameterDots(text, path, before string, spelled escape.ParameterDots) bool {
	joint := strings.LastIndexByte(text, '/') + 1
	n := escape.CountParameterDots(text[:joint])
	n = n.Plus(jointParameterDots(text[joint:], path))
	n = n.Plus(escape.CountParameterDots(path[segmentEnd(path, 0):]))
	return n.Any() && n.Exceeds(spelled.Plus(escape.CountParameterDots(before)))
}

// jointDot classifies the segment that starts with part and continues in path.
func jointDot(part, path string) escape.Dot {
	if end := strings.IndexByte(path, '/'); end >= 0 {
		path = path[:end]
	}
	if len(part)+len(path) > len("%2e%2e") {
		return escape.NoDot
	}
	return escape.DotSegment(part + path)
}

// jointParameterDots counts the segment that starts with part and continues in path.
func jointParameterDots(part, path string) escape.ParameterDots {
	part, path = part[:min(len(part), escape.ParameterDotLen)], path[:min(len(path), escape.ParameterDotLen)]
	return escape.CountParameterDots(part + path[:segmentEnd(path, 0)])
}
