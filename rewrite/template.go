package rewrite

// Parsing the templates that replace the matches of a pattern.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/placeholder"
)

// A template is a parsed replacement for a path, with an optional query part.
type template struct {
	path, query templateParts
	hasQuery    bool // it contains a "?"
	dropsQuery  bool // it ends in "?", which drops the request's query
	ofURL       bool // it is the target of RewriteURL
}

type templatePart = placeholder.Part

// templateParts expand to the concatenation of their values. Literal parts are
// neither empty nor adjacent.
type templateParts []templatePart

// has reports whether one of the parts is the given capture.
func (parts templateParts) has(group int) bool {
	return slices.Contains(parts, templatePart{Group: group})
}

// parseTemplate parses s. A partial template replaces only a piece of a path, so
// its segments cannot be checked in advance.
func parseTemplate(s string, syntax placeholder.Syntax, partial bool) (template, error) {
	path, query, hasQuery := strings.Cut(s, "?")
	t := template{hasQuery: hasQuery}
	parts, masked, err := placeholder.Split(path, 0, syntax, escape.AppendPath)
	if err != nil {
		return t, err
	}
	t.path = parts
	if partial {
		err = placeholder.CheckBytes(masked, 0)
	} else if masked != "" {
		err = checkPath(masked)
	}
	if err != nil || !hasQuery {
		return t, err
	}
	whole := len(query)
	query = strings.TrimSuffix(query, "?")
	t.dropsQuery = query == "" || len(query) < whole
	if t.query, masked, err = placeholder.Split(query, len(path)+1, syntax, escape.AppendQueryText); err != nil {
		return t, err
	}
	return t, placeholder.CheckBytes(masked, len(path)+1)
}
