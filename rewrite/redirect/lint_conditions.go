package redirect

// Conditions on the query and on headers that cannot have been meant.

import (
	"errors"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
)

func (l *List) findMistakenConditions(exprs *regex.Cache) (found rewrite.RuleErrors) {
	for i := range l.rules {
		all := l.rules[i].conditions
		if all == nil {
			continue
		}
		report := func(field, problem string, offset int) {
			if problem != "" {
				found = append(found, &rewrite.RuleError{Index: i, Param: field, Offset: offset, Err: errors.New(problem)})
			}
		}
		for j, e := range all.query {
			problem, offset := mistakeInQuery(exprs.Valid(e.written))
			report(queryField(j), problem, offset)
		}
		for _, h := range all.headers {
			problem, offset := h.mistake(exprs.Valid(h.value.source))
			report(h.field, problem, offset)
		}
	}
	return found
}

// mistakeInQuery returns the cause and remedy of a mistake, or "".
func mistakeInQuery(expr *regex.Expr) (problem string, offset int) {
	text := expr.String()
	if text[0] == '!' {
		return negation(text, ofQuery), 0
	}
	if strings.HasPrefix(expr.Prefix(), "?") {
		problem = ` begins with a "?", but it sees the query without that: remove it, and write the rest ` + regex.ForParameter
		return quote(text) + problem, strings.Index(text, `\?`)
	}
	return expr.SeparateAccent()
}

// mistake is like mistakeInQuery.
func (h headerCondition) mistake(expr *regex.Expr) (problem string, offset int) {
	text := h.value.source
	name, isVariable := strings.CutPrefix(h.name, "Http_")
	switch {
	case isVariable:
		return "this is the name of a server's variable, and not of a header: write " + token.Canonical(strings.ReplaceAll(name, "_", "-")), -1
	case text[0] == '!':
		return negation(text, h.subject()), 0
	case expr.MatchesAll() && expr.FoldedPrefix() == "": // or it needs the slash with which every path begins
		return quote(text) + " " + matchesEveryValue, -1
	}
	return "", -1
}

func negation(text string, of *subject) string {
	return fmt.Sprintf(`%s begins with a "!", which negates nothing: %s, or write \! for that character`, quote(text), of.ifNegated)
}
