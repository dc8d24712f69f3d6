package rewrite

// Recognizing one host or path in the several ways in which a backend may write it.

import (
	"net/netip"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/internal/text/query"
)

// sameAuthority reports whether a and b have the same host and port. Two ports
// also count as equal if each is absent or the default of its scheme.
func sameAuthority(a, aScheme, b, bScheme string) bool {
	aName, aPort := hostname.Split(a)
	bName, bPort := hostname.Split(b)
	aDefault, bDefault := hostname.DefaultPort(aScheme), hostname.DefaultPort(bScheme)
	if aPort == "" {
		aName, aPort = strings.TrimSuffix(aName, ":"), aDefault
	}
	if bPort == "" {
		bPort = bDefault
	}
	return (aPort == bPort || aPort == aDefault && bPort == bDefault) && sameServer(aName, bName)
}

// sameServer is sameName for the names in a response or of a backend, which may be written in Unicode.
func sameServer(a, b string) bool {
	return sameName(inPunycode(a), inPunycode(b))
}

// inPunycode converts a name in Unicode, even if package url has escaped that, as in m%C3%BCnchen.example.
func inPunycode(name string) string {
	if isPlainName(name) {
		return name
	}
	if strings.Contains(name, "%") {
		name = query.Decode(name)
	}
	return hostname.Punycode(name)
}

// isPlainName reports whether name is ASCII without an escape, as nearly all are. It reads eight bytes at a time.
func isPlainName(name string) bool {
	var bad uint64
	if len(name) < 8 {
		for i := range len(name) {
			bad |= unplainBytes(uint64(name[i]))
		}
		return bad == 0
	}
	for i := 0; i+8 < len(name); i += 8 {
		bad |= unplainBytes(load64(name, i))
	}
	return bad|unplainBytes(load64(name, len(name)-8)) == 0
}

// unplainBytes returns a non-zero value if any of the eight bytes in w is a "%" or not ASCII.
func unplainBytes(w uint64) uint64 {
	percent := (w ^ '%'*ones) + lows // high bit clear: c = '%'
	return (w | ^percent) & highs
}

// sameName reports whether a and b are the same host name or IP address. An
// empty name matches nothing.
func sameName(a, b string) bool {
	a, b = strings.TrimSuffix(a, "."), strings.TrimSuffix(b, ".")
	switch {
	case a == "" || b == "":
		return false
	case a == b || equalFoldASCII(a, b):
		return true
	case a[0] != '[' || b[0] != '[' || !hostname.Check(a) || !hostname.Check(b):
		return false
	}
	aAddr, err := netip.ParseAddr(a[1 : len(a)-1])
	if err != nil {
		return false
	}
	bAddr, err := netip.ParseAddr(b[1 : len(b)-1])
	return err == nil && aAddr == bAddr
}

// equalFoldASCII compares without the case of ASCII letters.
func equalFoldASCII(a, b string) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range len(a) {
		if lower(a[i]) != lower(b[i]) {
			return false
		}
	}
	return true
}

// cutSegments reports whether path starts with the whole segments of prefix, and
// returns their length in path. Unlike escape.CutSegments, it accepts both
// in any spelling.
func cutSegments(path, prefix string) (n int, ok bool) {
	n, ok = cutAnySpelling(path, prefix)
	return n, ok && (n == len(path) || path[n] == '/')
}

// equalInAnySpelling reports whether s is a spelling of the text in p.
func (p splitText) equalInAnySpelling(s string) bool {
	for _, piece := range p {
		n, ok := cutAnySpelling(s, piece)
		if !ok {
			return false
		}
		s = s[n:]
	}
	return s == ""
}

// cutAnySpelling reports whether s starts with a spelling of prefix, and returns the length of that.
func cutAnySpelling(s, prefix string) (n int, ok bool) {
	if strings.HasPrefix(s, prefix) {
		return len(prefix), true
	}
	for i := 0; i < len(prefix); {
		if n == len(s) {
			return 0, false
		}
		a, aWidth := escape.OctetAt(s, n)
		b, bWidth := escape.OctetAt(prefix, i)
		if a != b || aWidth != bWidth && !escape.IsUnreserved(a) && !arrivesEscaped(a) {
			return 0, false
		}
		n += aWidth
		i += bWidth
	}
	return n, true
}

// arrivesEscaped reports whether a byte that stands raw in the path of a URL, such as a space, is
// escaped by the client or by Clean. A backslash is not, because browsers read it as a slash.
func arrivesEscaped(c byte) bool {
	return escape.Class[c]&escape.Path == 0 && strings.IndexByte(`%?#\`, c) < 0
}

// asItArrives returns path with those bytes escaped. It allocates only if there are any.
func asItArrives(path string) string {
	var escaped []byte
	copied := 0
	for i := range len(path) {
		if arrivesEscaped(path[i]) {
			escaped, copied = escape.Append(append(escaped, path[copied:i]...), path[i]), i+1
		}
	}
	if escaped == nil {
		return path
	}
	return string(escaped) + path[copied:]
}
