package rewrite

// Parsing the templates that replace the matches of a pattern. Those of regular expressions refer
// to captures with a dollar sign.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// A template is a parsed replacement for a path, with an optional query part.
type template struct {
	path, query templateParts
	hasQuery    bool  // it contains a "?"
	dropsQuery  bool  // it ends in "?", which drops the request's query
	ofURL       bool  // it is the target of RewriteURL
	capturedLen int32 // of pathChange.capturedPrefix; a string would make each rule larger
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

// parseRegexTemplate parses the template of expr, which is nil if it is invalid. For a template that
// has $0, it returns another expression, whose first group is the whole match. Nothing that runs or
// analyses a rule then has to know about $0.
func parseRegexTemplate(text string, expr *regex.Expr, partial bool) (template, *regex.Expr, error) {
	t, err := parseTemplate(text, dollarSyntax(expr), partial)
	if err != nil || expr == nil || !t.path.has(placeholder.WholeMatch) && !t.query.has(placeholder.WholeMatch) {
		return t, expr, err
	}
	for _, parts := range []templateParts{t.path, t.query} {
		for i, part := range parts {
			if part.Group != 0 {
				parts[i].Group = max(part.Group+1, 1)
			}
		}
	}
	captured, err := expr.Captured()
	return t, captured, err
}

// dollarSyntax reads the references to the groups of expr, which is nil if it is invalid.
func dollarSyntax(expr *regex.Expr) placeholder.Syntax {
	return placeholder.Dollar(func(ref string) (int, *placeholder.Error) { return placeholder.FindGroup(expr, ref) })
}

// mappingSyntax is dollarSyntax without $0 and $name. Mappings are often copied from nginx, where
// $host is a variable.
func mappingSyntax(expr *regex.Expr) placeholder.Syntax {
	syntax := dollarSyntax(expr)
	return func(s string) (part templatePart, width int, err *placeholder.Error) {
		if s[0] == '$' && (len(s) == 1 || !strings.Contains("${0123456789", s[1:2])) {
			return part, 0, &placeholder.Error{Found: "a lone $", Remedy: "$$ for a dollar sign, or $1 to $9 or ${name} for a capture"}
		}
		part, width, err = syntax(s)
		if part.Group == placeholder.WholeMatch || strings.HasPrefix(s, "$0") {
			return part, 0, &placeholder.Error{Found: "$0, which is not supported,", Remedy: "$1, and put the whole regular expression in parentheses"}
		}
		return part, width, err
	}
}
