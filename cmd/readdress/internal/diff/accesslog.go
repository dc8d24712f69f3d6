package diff

// Access logs: the requests in the common and the combined format of Apache and
// nginx.

import (
	"strconv"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
)

// ParseLogLine finds the request in
//
//	address ident user [time] "METHOD target HTTP/1.1" status bytes …
func ParseLogLine(line string) (method, target string, ok bool) {
	_, rest, ok := strings.Cut(line, `] "`)
	if !ok {
		return "", "", false
	}
	request, ok := unquote(rest)
	if !ok {
		return "", "", false
	}
	method, rest, ok = strings.Cut(request, " ")
	target, version, _ := strings.CutLast(rest, " ")
	if !ok || !strings.HasPrefix(version, "HTTP/") || method == "" {
		return "", "", false
	}
	if !strings.HasPrefix(target, "/") && !engine.HasScheme(target) {
		return "", "", false
	}
	return method, target, true
}

// unquote reads up to the closing quote, with the escapes that servers write:
// \" and \\, and \xHH for a byte.
func unquote(s string) (string, bool) {
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '"':
			return b.String(), true
		case c == '\\' && i+3 < len(s) && s[i+1] == 'x':
			n, err := strconv.ParseUint(s[i+2:i+4], 16, 8)
			if err != nil {
				return "", false
			}
			b.WriteByte(byte(n))
			i += 3
		case c == '\\' && i+1 < len(s):
			i++
			b.WriteByte(s[i])
		default:
			b.WriteByte(c)
		}
	}
	return "", false
}
