package spelling

// Readings that take two servers, or an Input that keeps dot-segments.

import (
	"cmp"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// RareReadings returns the paths beyond [Readings] that a few set-ups take p for. For an ordinary path it
// returns nil without allocating.
func RareReadings(p string) (list []string) {
	if hasDotSegment(p) {
		list = appendResolved(list, Decode(p))
	}
	list = appendUnpadded(list, p)
	if host, ok := strings.CutPrefix(p, "//"); ok { // Node's new URL takes the x of //x/admin for a host
		if _, rest, ok := strings.Cut(strings.TrimLeft(host, "/"), "/"); ok {
			list = append(appendResolved(list, Decode("/"+rest)), Readings("/"+rest, "")...)
			list = appendUnpadded(list, "/"+rest)
		}
	}
	if strings.Contains(p, "%25") && escapedEscape.MatchString(p) { // each of two servers may decode the path
		once := escapedEscape.ReplaceAllString(p, "%$1")
		list = append(appendResolved(list, Decode(once)), Readings(once, Reserved)...)
		list = appendUnpadded(list, once)
	}
	// One server may decode the path, and the next drop its parameters, which a backslash may or may not end.
	hasSemicolon := strings.Contains(p, ";") || strings.Contains(p, "%3B") || strings.Contains(p, "%3b")
	if hasSemicolon {
		list = appendResolved(list, loosest(p))
		list = appendResolved(list, parameters.ReplaceAllString(Decode(p), ""))
	}
	return slices.Compact(list)
}

var (
	escapedEscape = regexp.MustCompile(`%25([[:xdigit:]]{2})`)
	decodedName   = regexp.MustCompile(`[^/;]+`)
	whiteSpace    = strings.NewReplacer("%20", " ", "%09", "", "%0A", "", "%0a", "", "%0D", "", "%0d", "")
)

// appendUnpadded adds /admin/x for /%20adm%09in./x%00y. Windows and some frameworks drop the outer spaces and the
// final dots of a name, parsers of URLs drop tabs and line breaks, and NUL ends a string in C. Each step adds a
// reading, because a server that keeps the dots takes /Inc./x%00 for /Inc./x, which may be guarded in that spelling.
func appendUnpadded(list []string, p string) []string {
	if !strings.Contains(p, "%") && !strings.Contains(p, ".") || !isPadded(p) { // the first tests are quicker
		return list
	}
	p, _, _ = strings.Cut(whiteSpace.Replace(backslashes.Replace(Decode(p))), "%00")
	withoutSpaces := decodedName.ReplaceAllStringFunc(p, func(name string) string { return strings.Trim(name, " ") })
	withoutDots := decodedName.ReplaceAllStringFunc(withoutSpaces, func(name string) string {
		return cmp.Or(strings.TrimRight(name, ". "), name) // a dot-segment keeps its dots
	})
	for _, form := range slices.Compact([]string{p, withoutSpaces, withoutDots}) {
		list = appendResolved(list, loosest(strings.ReplaceAll(form, " ", "%20")))
	}
	return list
}

func isPadded(p string) bool {
	endsName := func(c byte) bool { return c == '/' || c == ';' || c == '\\' }
	var last byte
	for i := 0; i < len(p); {
		c, width := escape.OctetAt(p, i)
		isControl := c == 0 || c == '\t' || c == '\n' || c == '\r'
		padsStart := c == ' ' && endsName(last)
		padsEnd := (last == ' ' || last == '.') && endsName(c)
		if isControl || padsStart || padsEnd {
			return true
		}
		last, i = c, i+width
	}
	return last == ' ' || last == '.'
}

// LastValues returns query as PHP and Rails read the parameters with the given names, which take the last value of a
// repeated key. Those pairs are put first. A query without such a key is returned without allocating.
func LastValues(query string, names []string) string {
	read := query
	for _, name := range names {
		last, count := "", 0
		for pair := range strings.SplitSeq(query, "&") {
			if key, _, _ := strings.Cut(pair, "="); isKey(key, name) {
				last, count = pair, count+1
			}
		}
		if count > 1 {
			read = last + "&" + read
		}
	}
	return read
}

func isKey(written, name string) bool {
	decoded, err := url.QueryUnescape(written) // which allocates only for an escape
	return err == nil && decoded == name
}

// hasDotSegment can only be true for a path that was cleaned with rewrite.KeepDotSegments.
func hasDotSegment(p string) bool {
	if !strings.Contains(p, "./") && !strings.HasSuffix(p, ".") && !strings.Contains(p, "%2") {
		return false
	}
	return escape.CountDots(p).Plain.Any()
}
