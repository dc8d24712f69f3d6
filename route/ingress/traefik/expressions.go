package traefik

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

// parse returns the parsed expression, or fails the step and returns nil.
func (s step) parse(expression string) *regex.Expr {
	x, err := regex.Parse(expression)
	if err != nil {
		s.fail(CodeRegexp, "%.64q: %v", expression, err)
		return nil
	}
	return x
}

// checkMatches warns about an expression that matches no path. atStart says
// that only a match at the beginning counts.
func checkMatches(r *dialect.Report, at rewrite.Origin, x *regex.Expr, atStart bool) {
	if _, hasEscaped := x.Unescaped(); hasEscaped {
		if problem, _ := x.NeverMatches(); problem != "" {
			r.Warn(CodeNeverMatches, at, "%.64q %s", x, problem)
		}
	}
	if text := x.Prefix(); atStart && text != "" && text[0] != '/' {
		r.Warn(CodeNeverMatches, at, "no path begins with %.64q: add the leading slash", x)
	}
}

func percentEncode(bytes ...byte) string {
	return "%" + strings.ReplaceAll(fmt.Sprintf("% X", bytes), " ", "%")
}

// reference matches what a dollar sign begins in a template of Regexp.Expand.
var reference = regexp.MustCompile(`\$(?:\$|[\pL\p{Nd}_]+|\{[\pL\p{Nd}_]+\})?`)

// renumber converts a template of Regexp.Expand to the syntax of package rewrite, which
// reads $1x and $10 otherwise. It also returns the first reference to a group that x lacks.
func renumber(x *regex.Expr, template string) (text, missing string) {
	names := x.Names()
	text = reference.ReplaceAllStringFunc(template, func(ref string) string {
		name := strings.Trim(ref, "${}")
		if name == "" {
			return "$$"
		}
		n, err := strconv.Atoi(name)
		if err != nil || len(name) > 1 && name[0] == '0' {
			n = slices.Index(names, name)
		}
		if n < 0 || n > x.Groups() {
			missing = cmp.Or(missing, "$"+name)
			return ""
		}
		return "${" + strconv.Itoa(n) + "}"
	})
	return text, missing
}

const noGroup = "%.64s is empty, because the expression has no such group: add the group or correct the reference, and write ${1} where a letter follows"
