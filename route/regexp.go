package route

// Compiling regular expressions within the configured limits.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/slip"
	"github.com/readdress/readdress/rewrite"
)

// A budgetError wraps rewrite.ErrBudget, whose own text speaks of a path.
type budgetError struct{ text string }

func (e *budgetError) Error() string {
	return "route: " + e.text + ", unless Options.Regexp.Budget is raised"
}

func (e *budgetError) Unwrap() error { return rewrite.ErrBudget }

// An expression is a compiled regular expression.
type expression struct {
	text       string // as configured
	source     string // the expression, changed to match escapes in either case; empty if matchesAll is set
	matchesAll bool   // it matches every path, and has no Regexp

	automata.Priced // only the expression of a path has Openings

	// A budget needs these.
	subject  string // the header, cookie or query parameter that it tests, or "" for the path
	tooLong  error  // for a text on which it exceeds its own budget
	ofHeader bool   // its text is neither searched for nor decoded before it runs

	groups *namedGroups // of the expression of a path; nil if it has none

	// Shadows uses these for the expression of a path.
	span      span
	openEnded bool // appending to a path that it matches gives another match
}

// anchored returns the expression of a path as it is run.
func (e *expression) anchored() string { return "^" + regex.Enclose(e.source) }

// certainlyMisses reports whether the expression of a path can be ruled out without running it. It
// reads more than the beginning of the path only with useFilter.
func (e *expression) certainlyMisses(path string, useFilter bool, b *budget) bool {
	return e.Openings.Find(path) == nil || useFilter && b.rulesOut(e, path)
}

// pathExpression compiles the path of a Regex or RegexFirst.
func (c *checker) pathExpression(text string) (e expression, ok bool) {
	const field = "Pattern.Path"
	parsed, err := c.pricer.Parse(text, false)
	if text != "" && text[0] != '/' {
		err = noSlashExpr(text, parsed, err)
	}
	if err == nil {
		parsed, err = parsed.EitherCase()
	}
	if err == nil {
		e.Price, err = c.pricer.Price(parsed, 1)
	}
	if err == nil {
		err = checkPathNesting(parsed)
	}
	if err == nil && c.compile {
		e.tooLong = rewrite.ErrBudget
		e.text, e.span, e.openEnded = text, spanOf(parsed), parsed.OpenEnded()
		e.matchesAll = matchesEveryPath(parsed)
		if !e.matchesAll {
			e.source, e.Openings = parsed.String(), parsed.Openings(true)
			e.Regexp, err = automata.Compile(e.anchored())
		}
	}
	if err == nil && c.compile {
		e.groups, err = newNamedGroups(&e, parsed)
	}
	return e, c.check(field, err)
}

// matchesEveryPath reports whether an expression need not be run. "/.*$" fails on a newline, which a path
// that was not cleaned can have.
func matchesEveryPath(e *regex.Expr) bool { return e.MatchesAll() && !e.EndAnchored() }

// checkPathNesting returns the error of compiling e with its anchor, if that is needed.
func checkPathNesting(e *regex.Expr) error {
	err := e.CheckNesting("^", "")
	if err != nil && matchesEveryPath(e) {
		return nil
	}
	return err
}

// maxAdvised is the length up to which an error spells out what an expression has to become. It
// cannot quote only the beginning of that, which would match other paths.
const maxAdvised = 1024

// noSlashExpr is noSlash for a regular expression, whose meaning a slash in front
// would often change. parsed and invalid are the results of parsing it.
func noSlashExpr(text string, parsed *regex.Expr, invalid error) error {
	var advice string
	switch {
	case strings.HasPrefix(strings.TrimPrefix(text, "^"), "*"):
		advice = `one, and .* for any text, as in /.*\.php$`
	case slip.HasPreamble(text), slip.BeginsWithQuote(text):
		return noSlash(text)
	case invalid != nil:
		return invalid
	case len(text) > maxAdvised:
		advice = "/{0} in front, which matches the empty text, and let the rest match from the path's first slash on, with .* for any text"
	default:
		advice = adviseReadings(parsed)
	}
	return fmt.Errorf("%s does not begin with a slash: write %s", quote(text), advice)
}

// adviseReadings names a pattern for each thing that e can be meant to match.
func adviseReadings(e *regex.Expr) string {
	atBeginning, anywhere := e.AtBeginning(), e.Anywhere()
	var advice string
	switch {
	case anywhere == "":
		advice = fmt.Sprintf("%q, which is matched from the beginning anyway", atBeginning)
	case e.First().Slash:
		advice = fmt.Sprintf("%q to match at the beginning of the path, or %q to match anywhere in it", atBeginning, anywhere)
	default: // as it stands, it matches only inside a path
		advice = fmt.Sprintf("%q to match anywhere in the path, or %q to match at its beginning", anywhere, atBeginning)
	}
	if strings.HasPrefix(atBeginning, "/{0}") || strings.HasPrefix(anywhere, "/{0}") {
		advice += "; /{0} matches the empty text, so the rest sees the first slash too"
	}
	return advice
}

// valueExpression compiles the value of a Matches or NotMatches condition.
func (c *checker) valueExpression(text, subject string) (expression, error) {
	e := expression{text: text, subject: subject, Priced: c.values[text]}
	if e.Instructions > 0 {
		return e, nil
	}
	parsed, err := c.pricer.Parse(text, false)
	if err == nil {
		e.Price, err = c.pricer.Price(parsed, 2)
	}
	if err == nil {
		err = parsed.CheckNesting(`\A`, `\z`)
	}
	if err == nil && c.compile {
		e.Regexp, err = automata.Compile(`\A` + regex.Enclose(text) + `\z`)
	}
	if err == nil && c.values != nil {
		c.values[text] = e.Priced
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
