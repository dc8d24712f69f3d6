package escape

import (
	"net/url"
	"strings"
	"testing"

	"github.com/readdress/readdress/internal/test/texts"
)

// slowDots counts the segments before and after a server has decoded, split and cut them.
func slowDots(path string) (d Dots) {
	count := func(n *DotCount, segment string, by int32) {
		switch segment {
		case ".":
			n.One += by
		case "..":
			n.Two += by
		}
	}
	for segment := range strings.SplitSeq(path, "/") {
		decoded, _ := url.PathUnescape(segment)
		count(&d.Plain, decoded, 1)
		count(&d.Hidden, decoded, -1)
		for part := range strings.SplitSeq(strings.ReplaceAll(decoded, `\`, "/"), "/") {
			name, _, _ := strings.Cut(part, ";")
			count(&d.Hidden, name, 1)
		}
	}
	return d
}

func TestCountDots(t *testing.T) {
	symbols := []string{"/", ".", "%2e", "%2F", "%5c", `\`, ";", "%3B", "a", "%252F"}
	for _, path := range texts.UpTo("", symbols, 5) {
		want := slowDots(path)
		if got := CountDots(path); got != want {
			t.Fatalf("%q: got %+v, want %+v", path, got, want)
		}
		for cut := range len(path) {
			isInEscape := strings.Contains(path[max(cut-2, 0):cut], "%")
			if got := CountDots(path[:cut], path[cut:]); !isInEscape && got != want {
				t.Fatalf("%q and %q: got %+v, want %+v", path[:cut], path[cut:], got, want)
			}
		}
	}
}

func TestCountDotsTakesAMalformedEscapeForText(t *testing.T) {
	for _, path := range []string{"/..%", "/..%2", "/..%zz", "/%2../a"} {
		if got := CountDots([]byte(path)); got.Any() {
			t.Errorf("%q: got %+v", path, got)
		}
	}
}
