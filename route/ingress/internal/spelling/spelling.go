// Package spelling predicts how backends may read a path.
//
// Routes match the path as the client spelled it, but many backends merge slashes
// and decode escapes, as nginx does before it routes. So //admin could reach a backend
// through an open route for "/", although /admin is guarded or closed.
package spelling

import (
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// Reserved are the characters that a path can have both as they are and as escapes,
// and that routes tell apart.
const Reserved = "!$&'()*+,;=:@[]"

// escapeAt returns the byte that an escape at p[i] stands for, or 0.
func escapeAt(p string, i int) byte {
	if p[i] != '%' || i+2 >= len(p) {
		return 0
	}
	c, _ := strconv.ParseUint(p[i+1:i+3], 16, 8)
	return byte(c)
}

// Decode decodes the escapes of slashes, dots and reserved characters.
func Decode(p string) string { return decode(p, "/."+Reserved) }

// decode decodes the escapes of the given characters.
func decode(p, characters string) string {
	if !strings.Contains(p, "%") {
		return p
	}
	out := make([]byte, 0, len(p))
	for i := 0; i < len(p); i++ {
		if c := escapeAt(p, i); strings.IndexByte(characters, c) >= 0 {
			out, i = append(out, c), i+2
		} else {
			out = append(out, p[i])
		}
	}
	return string(out)
}

// isAmbiguous reports whether p has a repeated slash, a path parameter, or an escape
// of a slash, a backslash, a newline, a semicolon after ".." or one of the reserved characters.
func isAmbiguous(p, reserved string) bool {
	for i := strings.IndexByte(p, '%'); 0 <= i && i < len(p); i++ {
		c := escapeAt(p, i)
		if c == 0 {
			continue
		}
		alwaysAmbiguous := c == '/' || c == '\\' || c == '\n'
		endsDots := c == ';' && endsInParent(p[:i])
		if alwaysAmbiguous || endsDots || strings.IndexByte(reserved, c) >= 0 {
			return true
		}
	}
	return strings.Contains(p, "//") || strings.IndexByte(p, ';') >= 0
}

// endsInParent reports whether the last segment of p is "..".
func endsInParent(p string) bool {
	end := p[max(len(p)-len("/%2E%2E"), 0):]
	return escape.DotSegment(end[strings.LastIndexByte(end, '/')+1:]) == escape.TwoDot
}

// HasParent reports whether any backend may find a ".." segment in p.
func HasParent(p string) bool {
	mayHaveOne := strings.Contains(p, "..") || strings.Contains(p, "%2") // which is much quicker to tell
	return mayHaveOne && escape.CountDots(p).HasParent()
}

// loosest returns p as it is read if one server decodes it, and the next drops its path parameters.
func loosest(p string) string { return parameters.ReplaceAllString(backslashes.Replace(Decode(p)), "") }

var (
	parameters  = regexp.MustCompile(`;[^/]*`)
	escapes     = regexp.MustCompile(`%[[:xdigit:]]{2}`)
	oneOfAny    = regexp.MustCompile(`(?:[^\\[]\.|\[\^[^\]]*\])(?:[^*+|]|$)`)
	backslashes = strings.NewReplacer("%5C", "/", "%5c", "/")
)

// Readings returns the other paths that a backend may take p for. reserved holds
// those of the [Reserved] characters whose escapes matter. For an ordinary path it
// returns nil without allocating.
func Readings(p, reserved string) (list []string) {
	if !isAmbiguous(p, reserved) {
		return nil
	}
	// Java's servers drop path parameters, and those of Windows accept backslashes.
	bare := parameters.ReplaceAllString(p, "")
	forms := []string{p, backslashes.Replace(bare), bare}
	if slashed := backslashes.Replace(p); strings.Count(slashed, "/") > strings.Count(forms[1], "/") {
		forms = append(forms, slashed) // a backslash has been dropped with a parameter
	}
	for _, form := range slices.Compact(forms) {
		// A backend that routes before it decodes keeps a%2Fb as one segment.
		if merged := mergeSlashes(form); merged != p {
			list = append(list, merged)
		}
		// A backend may or may not resolve the dot-segments that decoding reveals.
		decoded := Decode(form)
		list = appendResolved(append(list, mergeSlashes(decoded)), decoded)
		if line, ok := cutNewline(decoded); ok {
			list = appendResolved(list, line)
		}
		if strings.Count(decoded, "/") == strings.Count(form, "/") {
			continue
		}
		// One that decodes each segment by itself reads a%2Fb%3Acancel as the segment a%2Fb:cancel.
		inSegments := mergeSlashes(decode(form, reserved))
		if inSegments != mergeSlashes(form) {
			list = append(list, inSegments)
		}
		if line, ok := cutNewline(inSegments); ok {
			list = append(list, line)
		}
	}
	if HasParent(p) {
		list = appendResolved(list, loosest(p))
	}
	return slices.Compact(list)
}

// cutNewline removes a final newline, before which "$" matches in PCRE and Python.
func cutNewline(p string) (line string, ok bool) {
	n := len(p) - len("%0A")
	if n <= 0 || escapeAt(p, n) != '\n' {
		return p, false
	}
	return p[:n], true
}

// Counts reports whether an expression may count arbitrary characters, as .{1,4} does.
// An escape is three of them to a route, and one to a backend.
func Counts(expr string) bool { return oneOfAny.MatchString(expr) }

// Counted returns p with one neutral character in place of each escape.
func Counted(p string) string { return escapes.ReplaceAllString(p, "~") }

func mergeSlashes(p string) string {
	for strings.Contains(p, "//") {
		p = strings.ReplaceAll(p, "//", "/")
	}
	return p
}

// appendResolved adds p without its dot-segments and repeated slashes. A directory keeps its final slash.
// Backends disagree on whether a path that ends in a dot-segment is one, so that is added in both forms.
func appendResolved(list []string, p string) []string {
	clean := path.Clean(p)
	directory := strings.TrimSuffix(clean, "/") + "/"
	switch _, last := path.Split(p); last {
	case "":
		return append(list, directory)
	case ".", "..":
		return append(list, directory, clean)
	}
	return append(list, clean)
}

// Query returns query as nginx and some backends read the parameters with the given
// names: they ignore letter case, and skip a name without "=". The pairs that they would
// find are put first. An ordinary query is returned without allocating.
func Query(query string, names []string) string {
	read := query
	for _, name := range names {
		skipped := false
		for pair := range strings.SplitSeq(query, "&") {
			key, value, hasValue := strings.Cut(pair, "=")
			if !hasValue || !strings.EqualFold(key, name) {
				skipped = skipped || key == name || strings.Contains(key, "%")
				continue
			}
			if skipped || key != name {
				read = name + "=" + value + "&" + read
			}
			break
		}
	}
	return read
}
