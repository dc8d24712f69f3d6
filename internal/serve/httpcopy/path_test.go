package httpcopy

import (
	"net/url"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/texts"
)

// spellings returns paths with any two bytes after a "%", and all short ones of some pieces.
func spellings() []string {
	paths := texts.UpTo("/", []string{"/", "a", "%61", "%2F", "%20", "%E6", "%e6", "%25", "%", "2", "!", "|"}, 4)
	for i := range 1 << 16 {
		paths = append(paths, string([]byte{'/', '%', byte(i >> 8), byte(i)}))
	}
	return paths
}

func TestEscapingAgreesWithNetURL(t *testing.T) {
	previous := "/"
	for _, escaped := range spellings() {
		decoded, err := url.PathUnescape(escaped)
		for _, path := range []string{decoded, decoded + "a", decoded + " ", decoded[:len(decoded)/2], escaped, previous} {
			if got := DecodesTo(escaped, path); got != (err == nil && path == decoded) {
				t.Fatalf("DecodesTo(%q, %q) is %v", escaped, path, got)
			}
			if got := escapesTo(path, escaped); got != ((&url.URL{Path: path}).EscapedPath() == escaped) {
				t.Fatalf("escapesTo(%q, %q) is %v", path, escaped, got)
			}
		}
		previous = decoded
	}
}

func TestSetPathAgreesWithNetURL(t *testing.T) {
	for _, escaped := range spellings() {
		want, err := url.ParseRequestURI(escaped)
		switch {
		case err != nil && escapeIllegal(escaped) != escaped:
			continue
		case err != nil: // a "%" that starts no escape is data
			want = &url.URL{Path: escaped}
		case strings.Contains(escaped, "|"):
			want.RawPath = strings.ReplaceAll(escaped, "|", "%7C")
		}
		for _, old := range []string{"", "/api" + want.Path, "/another/path"} {
			u := url.URL{Path: old, RawPath: "/stale"}
			SetPath(&u, escaped)
			if u != *want {
				t.Fatalf("%q after %q: Path is %q and RawPath %q", escaped, old, u.Path, u.RawPath)
			}
		}
	}
}
