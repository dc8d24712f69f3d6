// Package spelling predicts how backends may read a path.
//
// Routes match the path as the client spelled it, but many backends merge slashes
// and decode %2F, as nginx does before it routes. So //admin could reach a backend
// through an open route for "/", although /admin is guarded or closed.
package spelling

import (
	"path"
	"strings"
)

var decoder = strings.NewReplacer("%2F", "/", "%2f", "/", "%2E", ".", "%2e", ".")

// Readings returns the other paths that a backend may take p for. It returns nil,
// without allocating, if p has no repeated or escaped slash.
func Readings(p string) []string {
	if !strings.Contains(p, "//") && !strings.Contains(p, "%2F") && !strings.Contains(p, "%2f") {
		return nil
	}
	// A backend may or may not resolve the dot-segments that decoding reveals.
	decoded := decoder.Replace(p)
	return []string{mergeSlashes(decoded), resolve(decoded)}
}

func mergeSlashes(p string) string {
	for strings.Contains(p, "//") {
		p = strings.ReplaceAll(p, "//", "/")
	}
	return p
}

// resolve is path.Clean, except that a directory keeps its final slash.
func resolve(p string) string {
	if _, last := path.Split(p); last == "" || last == "." || last == ".." {
		return strings.TrimSuffix(path.Clean(p), "/") + "/"
	}
	return path.Clean(p)
}
