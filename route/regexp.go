package route

// Compiling regular expressions within the configured limits.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/rewrite"
)

// A budgetError wraps rewrite.ErrBudget, whose own text speaks of a path and a rule.
type budgetError struct{ text string }

func (e *budgetError) Error() string { return "route: " + e.text }

func (e *budgetError) Unwrap() error { return rewrite.ErrBudget }

// An expression is a compiled regular expression.
type expression struct {
	text        string // as configured
	source      string // the expression, changed to match escapes in either case; empty if matchesAll is set
	re          *automata.Regexp
	lengthLimit int  // texts of this length or more exceed the budget
	matchesAll  bool // it matches every path, and re is nil

	// A budget needs these.
	instructions int
	subject      string // the header, cookie or query parameter that it tests, or "" for the path
	ofHeader     bool   // its text is neither searched for nor decoded before it runs

	openings *regex.Openings // of the expression of a path, unless matchesAll is set

	groups *namedGroups // of the expression of a path; nil if it has none

	// Shadows uses these for the expression of a path.
	span      span
	openEnded bool // appending to a path that it matches gives another match
}

// withinBudget reports whether matching s is within the budget.
func (e *expression) withinBudget(s string) bool { return len(s) < e.lengthLimit }

// anchored returns the expression of a path as it is run.
func (e *expression) anchored() string { return "^" + regex.Enclose(e.source) }

// certainlyMisses reports whether the expression of a path can be ruled out without running it. It
// reads more than the beginning of the path only with useFilter.
func (e *expression) certainlyMisses(path string, useFilter bool, b *budget) bool {
	return e.openings.Find(path) == nil || useFilter && b.rulesOut(e, path)
}

// pathExpression compiles the path of a Regex or RegexFirst.
func (c *checker) pathExpression(text string) (e expression, ok bool) {
	const field = "Pattern.Path"
	limits := regex.Limits(c.opts.Regexp)
	parsed, err := limits.Parse(text, false)
	if text != "" && text[0] != '/' {
		err = noSlashExpr(text, parsed)
	}
	if err == nil {
		parsed, err = parsed.EitherCase()
	}
	if err == nil {
		e.lengthLimit, err = limits.Allowance(parsed, 1)
	}
	if err == nil && c.compile {
		e.text, e.span, e.openEnded = text, spanOf(parsed), parsed.OpenEnded()
		// "/.*$" fails on a newline, which a path that was not cleaned can have.
		e.matchesAll = parsed.MatchesAll() && !parsed.EndAnchored()
		if !e.matchesAll {
			e.source, e.openings = parsed.String(), parsed.Openings(true)
			e.instructions = parsed.Instructions()
			e.re, err = automata.Compile(e.anchored())
		}
	}
	if err == nil && c.compile {
		e.groups, err = newNamedGroups(&e, parsed)
	}
	return e, c.check(field, err)
}

// noSlashExpr is noSlash for a regular expression, whose meaning a slash in front
// would often change. parsed is nil if the expression is invalid.
func noSlashExpr(text string, parsed *regex.Expr) error {
	var advice string
	switch body := strings.TrimPrefix(text, "^"); {
	case strings.HasPrefix(body, `\/`):
		advice = quote(body[1:])
	case parsed != nil && isSuffix(parsed):
		if regex.HasAlternatives(body) {
			body = regex.Enclose(body)
		}
		advice = quote("/.*"+body) + ", because an expression is matched from the beginning of the path"
	case strings.HasPrefix(body, "("):
		advice = "one in front of flags and groups, as in /(?i)api and /(a|b)"
	case strings.HasPrefix(body, "*"):
		advice = `one, and .* for any text, as in /.*\.php$`
	default:
		return noSlash(text)
	}
	return fmt.Errorf("%s does not begin with a slash: write %s", quote(text), advice)
}

// isSuffix reports whether e, like \.php or (jpg|png)$, seems meant for the end of
// a path.
func isSuffix(e *regex.Expr) bool {
	return !e.Anchored() && !e.First().Slash && (strings.HasSuffix(e.String(), "$") || strings.HasPrefix(e.FoldedPrefix(), "."))
}

// valueExpression compiles the value of a Matches or NotMatches condition.
func (c *checker) valueExpression(text, subject string) (expression, error) {
	limits := regex.Limits(c.opts.Regexp)
	parsed, err := limits.Parse(text, false)
	if err != nil {
		return expression{}, err
	}
	e := expression{text: text, subject: subject}
	e.lengthLimit, err = limits.Allowance(parsed, 2)
	if err == nil && c.compile {
		e.instructions = parsed.Instructions()
		e.re, err = automata.Compile(`\A` + regex.Enclose(text) + `\z`)
	}
	return e, err
}

// samples returns texts that e probably matches.
func (e *expression) samples() []string {
	parsed, err := regex.Parse(e.text)
	if err != nil {
		return nil
	}
	return parsed.Samples()
}
