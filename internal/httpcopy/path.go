package httpcopy

import (
	"net/url"
	"strings"

	"github.com/readdress/readdress/rewrite"
)

// EscapedPath returns the escaped path of u. target is that of the request line,
// which saves an allocation if u still agrees with it.
//
// URL.EscapedPath alone is not enough. A single byte that it would have escaped,
// such as "|", makes it discard RawPath and thus decode every %2F.
func EscapedPath(u *url.URL, target string) string {
	switch {
	case u.RawPath != "" && DecodesTo(u.RawPath, u.Path):
		return u.RawPath
	case u.Path == "":
		return "/"
	case u.RawPath != "":
	case commonClasses(u.Path)&unescapedByte != 0:
		return u.Path
	default:
		if wire, _ := rewrite.ParseTarget("", "", target); hasDefaultEscaping(wire.Path) && DecodesTo(wire.Path, u.Path) {
			return wire.Path
		}
	}
	return u.EscapedPath()
}

// commonClasses returns the classes that all bytes of s have.
func commonClasses(s string) uint8 {
	classes := ^uint8(0)
	for ; len(s) >= 4; s = s[4:] {
		classes &= byteClass[s[0]] & byteClass[s[1]] & byteClass[s[2]] & byteClass[s[3]]
	}
	for i := range len(s) {
		classes &= byteClass[s[i]]
	}
	return classes
}

// cutPath is a faster SetPath for the usual case, in which a clean path is what remains of old,
// the escaped path of u, after a prefix that needs no escapes. It reports false, and does nothing,
// in other cases.
func cutPath(u *url.URL, old, path string) bool {
	prefix, ok := strings.CutSuffix(old, path)
	if !ok || old == "" || u.Path == "" {
		return false
	}
	prefixHasEscapes := commonClasses(prefix)&unescapedByte == 0
	hasOtherRawPath := u.RawPath != "" && u.RawPath != old
	if prefixHasEscapes || hasOtherRawPath {
		return false
	}
	u.Path = u.Path[len(prefix):]
	if u.RawPath != "" {
		u.RawPath = path
	}
	return true
}

// SetPath makes u.EscapedPath return escaped. It first escapes any illegal
// bytes, which would make net/url ignore RawPath. A "%" that starts no escape is
// data. RawPath is set only if it differs from the default escaping of Path.
func SetPath(u *url.URL, escaped string) {
	classes, raw := commonClasses(escaped), ""
	switch {
	case classes&unescapedByte != 0:
		u.Path, u.RawPath = escaped, ""
		return
	case classes&rawPathByte == 0:
		escaped = escapeIllegal(escaped)
		raw = escaped
	case !hasDefaultEscaping(escaped):
		raw = escaped
	}
	decoded := escaped
	if n := strings.Count(escaped, "%"); n > 0 {
		// Cutting a prefix is the usual case: the old Path then ends in the
		// new one, which needs no memory of its own.
		if size := len(escaped) - 2*n; 0 <= size && size <= len(u.Path) && DecodesTo(escaped, u.Path[len(u.Path)-size:]) {
			decoded = u.Path[len(u.Path)-size:]
		} else if d, err := url.PathUnescape(escaped); err == nil {
			decoded = d
		} else {
			raw = ""
		}
	}
	u.Path, u.RawPath = decoded, raw
}

// escapeIllegal escapes the bytes that are not allowed in a path.
func escapeIllegal(escaped string) string {
	out := make([]byte, 0, 3*len(escaped))
	for i := range len(escaped) {
		if c := escaped[i]; byteClass[c]&rawPathByte != 0 {
			out = append(out, c)
		} else {
			out = append(out, '%', "0123456789ABCDEF"[c>>4], "0123456789ABCDEF"[c&15])
		}
	}
	return string(out)
}

// DecodesTo reports whether escaped is well-formed and stands for path.
func DecodesTo(escaped, path string) bool {
	for {
		n := strings.IndexByte(escaped, '%')
		if n < 0 || n > len(path) || escaped[:n] != path[:n] {
			return n < 0 && escaped == path
		}
		escaped, path = escaped[n:], path[n:]
		for strings.HasPrefix(escaped, "%") {
			if len(escaped) < 3 || byteClass[escaped[1]]&byteClass[escaped[2]]&hex == 0 {
				return false // the escape is malformed
			}
			if path == "" || path[0] != unhex(escaped[1])<<4|unhex(escaped[2]) {
				return false
			}
			escaped, path = escaped[3:], path[1:]
		}
	}
}

// hasDefaultEscaping reports whether URL.EscapedPath would produce escaped
// without a RawPath, which means that it has only necessary escapes, in upper
// case.
func hasDefaultEscaping(escaped string) bool {
	for i := 0; i < len(escaped); i++ {
		c := escaped[i]
		if c != '%' {
			if byteClass[c]&unescapedByte == 0 {
				return false
			}
			continue
		}
		if i+2 >= len(escaped) || byteClass[escaped[i+1]]&upperHex == 0 || byteClass[escaped[i+2]]&upperHex == 0 {
			return false
		}
		if byteClass[unhex(escaped[i+1])<<4|unhex(escaped[i+2])]&unescapedByte != 0 {
			return false
		}
		i += 2
	}
	return true
}

func unhex(c byte) byte {
	if c <= '9' {
		return c - '0'
	}
	return c&0xF + 9
}

const (
	unescapedByte = 1 << iota // net/url does not escape the byte in a path
	upperHex                  // 0-9 A-F
	hex                       // 0-9 A-F a-f
	rawPathByte               // the byte may stand in RawPath, by itself or in an escape
)

var byteClass = func() (t [256]uint8) {
	add := func(bits uint8, bytes string) {
		for _, c := range []byte(bytes) {
			t[c] |= bits
		}
	}
	const (
		digits = "0123456789"
		lower  = "abcdefghijklmnopqrstuvwxyz"
		upper  = "ABCDEFGHIJKLMNOPQRSTUVWXYZ"
	)
	add(unescapedByte, digits+lower+upper+"-_.~$&+,/:;=@")
	add(rawPathByte, digits+lower+upper+"-_.~$&+,/:;=@!'()*[]%")
	add(upperHex|hex, digits+"ABCDEF")
	add(hex, "abcdef")
	return t
}()
