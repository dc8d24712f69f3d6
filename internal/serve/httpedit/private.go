package httpedit

// Keeping a response from behind a guard out of shared caches.

import (
	"cmp"
	"iter"
	"net/http"
	"strings"
)

const (
	cacheControl     = "Cache-Control"
	surrogateControl = "Surrogate-Control"
)

// MakePrivate writes one line of Cache-Control that begins with private, because some caches read no other. It removes
// public, which HAProxy lets win, and the headers that caches obey instead. Varnish and Fastly obey
// Surrogate-Control, but need its content="ESI/1.0" to expand a page's includes.
func MakePrivate(header http.Header) {
	control, surrogate := "private", ""
	for name, lines := range header {
		switch {
		case strings.EqualFold(name, cacheControl):
			control = appendDirectives(control, lines, isNotAboutSharing)
		case strings.EqualFold(name, surrogateControl):
			surrogate = appendDirectives(cmp.Or(surrogate, "no-store"), lines, isAboutContent)
		case !overridesCacheControl(name):
			continue
		}
		delete(header, name)
	}
	header[cacheControl] = []string{control}
	if surrogate != "" {
		header[surrogateControl] = []string{surrogate}
	}
}

// isNotAboutSharing is also false for private="Set-Cookie", which allows sharing the rest of the response.
func isNotAboutSharing(name string) bool {
	return !strings.EqualFold(name, "public") && !strings.EqualFold(name, "private")
}

func isAboutContent(name string) bool { return strings.EqualFold(name, "content") }

// overridesCacheControl is true for the headers of nginx and Akamai, and for those such as CDN-Cache-Control.
func overridesCacheControl(name string) bool {
	const suffix = "-" + cacheControl
	hasSuffix := strings.EqualFold(name[max(len(name)-len(suffix), 0):], suffix)
	return hasSuffix || strings.EqualFold(name, "X-Accel-Expires") || strings.EqualFold(name, "Edge-Control")
}

// appendDirectives appends to a list those directives in lines whose names are wanted.
func appendDirectives(list string, lines []string, isWanted func(name string) bool) string {
	kept := append(make([]string, 0, 8), list)
	for _, line := range lines {
		for directive := range directives(line) {
			name, _, _ := strings.Cut(directive, "=")
			if name != "" && isWanted(strings.TrimSpace(name)) {
				kept = append(kept, directive)
			}
		}
	}
	return strings.Join(kept, ", ")
}

// directives splits a line at the commas outside quotes, so that no-cache="A, B" stays whole. A quote that
// is never closed counts as text, or it would hide the directives after it.
func directives(line string) iter.Seq[string] {
	return func(yield func(string) bool) {
		start, isQuoted, hasPairs := 0, false, strings.Count(line, `"`)%2 == 0
		for i := 0; i <= len(line); i++ {
			switch {
			case i == len(line), line[i] == ',' && !isQuoted:
				if !yield(strings.TrimSpace(line[start:i])) {
					return
				}
				start = i + 1
			case line[i] == '"' && hasPairs:
				isQuoted = !isQuoted
			}
		}
	}
}
