package rewrite

// The templates of regular expressions, which refer to captures with a dollar sign.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/regex"
)

// wholeMatch is the group of $0 while a template is parsed. In a templatePart, group 0 means text.
const wholeMatch = -1

// parseRegexTemplate parses the template of expr, which is nil if it is invalid. For a template that
// has $0, it returns another expression, whose first group is the whole match. Nothing that runs or
// analyses a rule then has to know about $0.
func parseRegexTemplate(text string, expr *regex.Expr, partial bool) (template, *regex.Expr, error) {
	t, err := parseTemplate(text, dollarSyntax(expr), partial)
	if err != nil || expr == nil || !t.path.has(wholeMatch) && !t.query.has(wholeMatch) {
		return t, expr, err
	}
	for _, parts := range []templateParts{t.path, t.query} {
		for i, part := range parts {
			if part.group != 0 {
				parts[i].group = max(part.group+1, 1)
			}
		}
	}
	captured, err := expr.Captured()
	return t, captured, err
}

// dollarSyntax reads $0 to $9, $name, ${1}, ${name} and $$. If the expression is invalid, expr
// is nil and any group is accepted, so that other mistakes are still reported.
func dollarSyntax(expr *regex.Expr) placeholderSyntax {
	return func(s string) (part templatePart, width int, err *textError) {
		if s[0] != '$' {
			return part, 0, nil
		}
		ref := regex.LeadingName(s[1:])
		switch {
		case strings.HasPrefix(s, "$$"):
			return templatePart{text: "$"}, 2, nil
		case strings.HasPrefix(s, "${"):
			width = strings.IndexByte(s, '}') + 1
			if width == 0 {
				return part, 0, &textError{found: "${ without }", remedy: "${1}"}
			}
			ref = s[2 : width-1]
		case ref == "":
			return part, 0, &textError{found: "a lone $", remedy: "$$ for a dollar sign, or $0 to $9 or $name for a capture"}
		case ref[0] == '0' && len(ref) > 1:
			return part, 0, &textError{found: "capture " + quote(ref) + ", which names no group,", remedy: "${0} for the whole match where text follows it"}
		case '0' <= ref[0] && ref[0] <= '9':
			ref, width = ref[:1], 2
		default:
			width = 1 + len(ref)
		}
		part.group, err = findGroup(expr, ref)
		return part, width, err
	}
}

// mappingSyntax is dollarSyntax without $0 and $name. Mappings are often copied from nginx, where
// $host is a variable.
func mappingSyntax(expr *regex.Expr) placeholderSyntax {
	syntax := dollarSyntax(expr)
	return func(s string) (part templatePart, width int, err *textError) {
		if s[0] == '$' && (len(s) == 1 || !strings.Contains("${0123456789", s[1:2])) {
			return part, 0, &textError{found: "a lone $", remedy: "$$ for a dollar sign, or $1 to $9 or ${name} for a capture"}
		}
		part, width, err = syntax(s)
		if part.group == wholeMatch || strings.HasPrefix(s, "$0") {
			return part, 0, &textError{found: "$0, which is not supported,", remedy: "$1, and put the whole regular expression in parentheses"}
		}
		return part, width, err
	}
}

// findGroup returns the group of expr that has the given number or name.
func findGroup(expr *regex.Expr, ref string) (int, *textError) {
	n, err := strconv.ParseUint(ref, 10, 31)
	switch isNumber := err == nil && (n > 0 || ref == "0"); {
	case isNumber && n == 0:
		return wholeMatch, nil
	case expr == nil:
		return 1, nil
	case isNumber && int(n) > expr.Groups():
		return 0, &textError{found: fmt.Sprintf("capture %d of a regular expression with %d groups", n, expr.Groups()), remedy: "the number of a group"}
	case isNumber:
		return int(n), nil
	}
	names := expr.Names()
	switch group := slices.Index(names, ref); {
	case group <= 0:
		return 0, &textError{found: "capture " + quote(ref) + ", which names no group,", remedy: nameAdvice(names, ref)}
	case slices.Contains(names[group+1:], ref):
		return 0, &textError{found: "capture " + quote(ref) + ", which names several groups,", remedy: "their numbers, or give them different names"}
	default:
		return group, nil
	}
}

// nameAdvice says what to write in place of ref, which is none of the names.
func nameAdvice(names []string, ref string) string {
	for _, name := range names {
		if after, ok := strings.CutPrefix(ref, name); ok && name != "" {
			return "${" + name + "}" + after + " if text follows that group"
		}
	}
	return "${1} for the first group, name a group with (?P<name>...), or write $$ for a dollar sign"
}
