package placeholder

// References to the captures of a regular expression.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
)

// WholeMatch is the group of $0. In a Part, group 0 means text.
const WholeMatch = -1

// Dollar reads $0 to $9, $name, ${1}, ${name} and $$.
func Dollar(number Namer) Syntax {
	return func(s string) (part Part, width int, err *Error) {
		if s[0] != '$' {
			return part, 0, nil
		}
		ref := regex.LeadingName(s[1:])
		switch {
		case strings.HasPrefix(s, "$$"):
			return Part{Text: "$"}, 2, nil
		case strings.HasPrefix(s, "${"):
			width = strings.IndexByte(s, '}') + 1
			if width == 0 {
				return part, 0, &Error{Found: "${ without }", Remedy: "${1}"}
			}
			ref = s[2 : width-1]
		case ref == "":
			return part, 0, &Error{Found: "a lone $", Remedy: "$$ for a dollar sign, or $0 to $9 or $name for a capture"}
		case ref[0] == '0' && len(ref) > 1:
			return part, 0, &Error{Found: "capture " + quote(ref) + ", which names no group,", Remedy: "${0} for the whole match where text follows it"}
		case '0' <= ref[0] && ref[0] <= '9':
			ref, width = ref[:1], 2
		default:
			width = 1 + len(ref)
		}
		part.Group, err = number(ref)
		return part, width, err
	}
}

// FindGroup returns the group of expr that has the given number or name. If the expression is
// invalid, expr is nil and any group is accepted, so that other mistakes are still reported.
func FindGroup(expr *regex.Expr, ref string) (int, *Error) {
	n, err := strconv.ParseUint(ref, 10, 31)
	switch isNumber := err == nil && (n > 0 || ref == "0"); {
	case isNumber && n == 0:
		return WholeMatch, nil
	case expr == nil:
		return 1, nil
	case isNumber && int(n) > expr.Groups():
		return 0, &Error{Found: fmt.Sprintf("capture %d of a regular expression with %s", n, countGroups(expr.Groups())), Remedy: numberAdvice(expr)}
	case isNumber:
		return int(n), nil
	}
	names := expr.Names()
	switch group := slices.Index(names, ref); {
	case group <= 0:
		return 0, &Error{Found: "capture " + quote(ref) + ", which names no group,", Remedy: nameAdvice(names, ref)}
	case slices.Contains(names[group+1:], ref):
		return 0, &Error{Found: "capture " + quote(ref) + ", which names several groups,", Remedy: "their numbers, or give them different names"}
	default:
		return group, nil
	}
}

// numberAdvice says what to do about a number that no group of expr has. Without any group, the only
// number that is accepted is 0, which would insert the whole match.
func numberAdvice(expr *regex.Expr) string {
	switch {
	case expr.Groups() > 0:
		return "the number of a group"
	case regex.Wildcard(expr.String()) >= 0: // the pattern of another router, which matches a whole path
		return "(.*) in place of the wildcard, and put the regular expression between ^ and $"
	}
	return "a group that captures the text to insert, such as (.*), in the regular expression"
}

// nameAdvice says what to write in place of ref, which is none of the names.
func nameAdvice(names []string, ref string) string {
	for _, name := range names {
		if after, ok := strings.CutPrefix(ref, name); ok && name != "" {
			return "${" + name + "}" + after + " if text follows that group"
		}
	}
	if slip.IsNginxVariable(ref) {
		return "a capture for a part of the path, or $$ for a dollar sign; there are no variables of nginx here, " +
			`and the query is kept anyway unless the template ends in "?"`
	}
	return "${1} for the first group, name a group with (?P<name>...), or write $$ for a dollar sign"
}

func countGroups(n int) string {
	if n == 1 {
		return "1 group"
	}
	return strconv.Itoa(n) + " groups"
}
