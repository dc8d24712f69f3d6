package spelling

// Readings that take two servers, or an Input that keeps dot-segments.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
)

// RareReadings returns the paths beyond [Readings] that a few set-ups take p for. For an ordinary path it
// returns nil without allocating.
func RareReadings(p string) (list []string) {
	if hasDotSegment(p) {
		list = appendResolved(list, Decode(p))
	}
	if host, ok := strings.CutPrefix(p, "//"); ok { // Node's new URL takes the x of //x/admin for a host
		if _, rest, ok := strings.Cut(strings.TrimLeft(host, "/"), "/"); ok {
			list = append(appendResolved(list, Decode("/"+rest)), Readings("/"+rest, "")...)
		}
	}
	// One server may decode the path, and the next drop its parameters, which a backslash may or may not end.
	hasSemicolon := strings.Contains(p, ";") || strings.Contains(p, "%3B") || strings.Contains(p, "%3b")
	if hasSemicolon {
		list = appendResolved(list, loosest(p))
		list = appendResolved(list, parameters.ReplaceAllString(Decode(p), ""))
	}
	return slices.Compact(list)
}

// hasDotSegment can only be true for a path that was cleaned with rewrite.KeepDotSegments.
func hasDotSegment(p string) bool {
	if !strings.Contains(p, "./") && !strings.HasSuffix(p, ".") && !strings.Contains(p, "%2") {
		return false
	}
	return escape.CountDots(p).Plain.Any()
}
