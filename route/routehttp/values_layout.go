package routehttp

// A faster way to the path values of most requests, for a handler, which knows its templates in advance.

import (
	"net/http"
	"strings"
)

// A layout says where the parameters of a template are in a decoded path. Text has the same length
// there however the client has spelled it, and the values need no memory of their own.
type layout []parameter

type parameter struct {
	name   string
	before int  // the length of the text since the end of the previous parameter's segment
	after  int  // the length of the text up to the end of this one's
	isRest bool // it is written {name...}
}

// newLayout returns the layout of a template. It is nil if a segment has several parameters, which
// takes matching to tell apart.
func newLayout(template string) layout {
	template = strings.TrimSuffix(template, "{$}")
	l := make(layout, strings.Count(template, "{"))
	for i := range l {
		before, rest, _ := strings.Cut(template, "{")
		name, rest, _ := strings.Cut(rest, "}")
		after, _, _ := strings.Cut(rest, "/")
		if strings.Contains(after, "{") {
			return nil
		}
		name, isRest := strings.CutSuffix(name, "...")
		l[i] = parameter{name: name, before: decodedLen(before), after: decodedLen(after), isRest: isRest}
		template = rest[len(after):]
	}
	return l
}

func decodedLen(text string) int { return len(text) - 2*strings.Count(text, "%") }

// hasSameSegments reports whether the decoded path of r has the segments of path, its clean form. It
// has not if one of them contains %2F, or if cleaning has removed some.
func hasSameSegments(r *http.Request, path string) bool {
	decoded := r.URL.Path
	return decoded == path || len(decoded) == decodedLen(path) && strings.Count(decoded, "/") == strings.Count(path, "/")
}

// setPathValues gives r its values. The template has matched a path for which hasSameSegments is true.
func (l layout) setPathValues(r *http.Request) {
	unshareValues(r)
	rest := r.URL.Path
	for _, p := range l {
		rest = rest[p.before:]
		end := strings.IndexByte(rest, '/')
		if end < 0 || p.isRest {
			end = len(rest)
		}
		r.SetPathValue(p.name, rest[:end-p.after])
		rest = rest[end:]
	}
}
