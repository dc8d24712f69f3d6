package rewrite

// Finding the replacements that can change the digits of an escape.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/slip"
)

// checkEscapes reports a ReplacePathRegex whose match can begin at the digits of %20. Other escapes
// would accuse ordinary words: "dev" can begin at the last digit of %3d.
func (l *linter) checkEscapes(s *step) {
	if s.op != OpReplacePathRegex || s.engine() == nil {
		return
	}
	example := l.matchInsideSpace(s)
	if example == "" {
		return
	}
	const inWords = "begin the expression and its replacement with the text before the match, which must not match a % or a digit"
	expr, template, remedy := s.action.args[0], s.action.args[1], inWords
	if regex.HasAlternatives(expr) {
		expr = regex.Enclose(expr)
	}
	copiesMatch := strings.Contains(template, "$0") || strings.Contains(template, "${0}")
	wouldDoubleSlash := copiesMatch || strings.HasPrefix(template, "/") || l.expression(s).First().Slash
	if !wouldDoubleSlash {
		remedy += fmt.Sprintf("; for the beginning of a segment, write %s and %s", quote("/"+expr), quote("/"+template))
	}
	problem := fmt.Sprintf("%s can match inside an escape, as it does at the %%20 of %s", quote(s.action.args[0]), quote(example))
	l.add(s, 0, -1, &slip.Finding{Problem: problem, Remedy: remedy, InManifest: inWords, Works: true})
}

// matchInsideSpace returns a path in which s finds a match that begins at a digit of %20. It returns ""
// if there is none, or if the budget cannot pay for the search.
func (l *linter) matchInsideSpace(s *step) string {
	expr, e := l.expression(s), s.engine()
	for _, digits := range []string{"20", "0"} {
		text := expr.MatchFrom(digits)
		if text == "" {
			continue
		}
		// An earlier match can take the escape with it, as that of [^/]+ always does.
		for _, before := range []string{"/a", "/", "/ab", "/-"} {
			path, start := before+"%20"+text[min(len(digits), len(text)):], len(before)+len("%20")-len(digits)
			matches, isPaid := l.budget.AppendMatches(nil, e, &automata.Query{Path: path, All: true})
			if !isPaid {
				return ""
			}
			for ; len(matches) > 0; matches = matches[e.Offsets():] {
				if matches[0] == start && matches[1] > start {
					return path
				}
			}
		}
	}
	return ""
}
