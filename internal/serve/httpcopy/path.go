package httpcopy

import (
	"net/url"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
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
		if wire, _ := rewrite.ParseTarget("", "", target); escapesTo(u.Path, wire.Path) {
			return wire.Path
		}
	}
	return u.EscapedPath()
}

// SentPath is EscapedPath with the escapes that SetPath would add. url.Parse leaves a space or
// an é in RawPath.
func SentPath(u *url.URL) string {
	path := EscapedPath(u, "")
	if commonClasses(path)&rawPathByte == 0 {
		return escapeIllegal(path)
	}
	return path
}

// commonClasses returns the classes that all bytes of s have.
func commonClasses(s string) uint8 {
	classes := ^uint8(0)
	for ; len(s) >= 4; s = s[4:] {
		classes &= byteClass[s[0]] & byteClass[s[1]] & byteClass[s[2]] & byteClass[s[3]]
		if classes == 0 { // as for text that is not ASCII
			return 0
		}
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
// data. RawPath is set only if there were illegal bytes, or if it differs from
// the default escaping of Path.
func SetPath(u *url.URL, escaped string) {
	classes := commonClasses(escaped)
	if classes&unescapedByte != 0 {
		u.Path, u.RawPath = escaped, ""
		return
	}
	wasLegal := classes&rawPathByte != 0
	if !wasLegal {
		escaped = escapeIllegal(escaped)
	}
	decoded, err := decode(escaped, u.Path)
	switch {
	case err != nil:
		u.Path, u.RawPath = escaped, ""
	case wasLegal && escapesTo(decoded, escaped):
		u.Path, u.RawPath = decoded, ""
	default:
		u.Path, u.RawPath = decoded, escaped
	}
}

// decode is url.PathUnescape. Cutting a prefix is the usual case: the old path
// then ends in the new one, which needs no memory of its own.
func decode(escaped, old string) (string, error) {
	n := strings.Count(escaped, "%")
	if n == 0 {
		return escaped, nil
	}
	if size := len(escaped) - 2*n; 0 <= size && size <= len(old) && DecodesTo(escaped, old[len(old)-size:]) {
		return old[len(old)-size:], nil
	}
	return url.PathUnescape(escaped)
}

// escapeIllegal escapes the bytes that are not allowed in a path.
func escapeIllegal(escaped string) string {
	out := make([]byte, 0, 3*len(escaped))
	for i := range len(escaped) {
		if c := escaped[i]; byteClass[c]&rawPathByte != 0 {
			out = append(out, c)
		} else {
			out = escape.Append(out, c)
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
			if c, ok := escape.Octet(escaped, 0); !ok || path == "" || path[0] != c {
				return false
			}
			escaped, path = escaped[3:], path[1:]
		}
	}
}

// escapesTo reports whether URL.EscapedPath would make escaped of path without a
// RawPath. It writes only the necessary escapes, in upper case.
func escapesTo(path, escaped string) bool {
	at := 0
	for i := range len(path) {
		switch c := path[i]; {
		case byteClass[c]&unescapedByte == 0:
			if !escape.IsAt(escaped, at, c) {
				return false
			}
			at += 3
		case at < len(escaped) && escaped[at] == c:
			at++
		default:
			return false
		}
	}
	return at == len(escaped)
}

const (
	unescapedByte = 1 << iota // net/url does not escape the byte in a path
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
	return t
}()
