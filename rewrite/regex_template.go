package rewrite

// The templates of regular expressions, which refer to captures with a dollar sign.

import (
	"strings"

	"github.com/readdress/readdress/internal/placeholder"
	"github.com/readdress/readdress/internal/regex"
)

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
