package route

// Compiling the regular expressions of paths and conditions within the configured limits.
//
// pathExpression compiles the expression of a path, which is anchored at the start: /a|/b is run as
// ^(?:/a|/b). valueExpression compiles that of a condition, which is anchored at both ends. Both first price
// the expression, which means to compute its size and its worst-case work, and to reject it if it is too large.
//
// Both are methods of checker, which validates routes and collects their errors. A checker whose compile
// field is false only validates, and has to find the same errors without compiling.

import (
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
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
	source     string // the expression, changed to match escaped paths; empty if matchesAll is set
	matchesAll bool   // it matches every path, and has no Regexp

	// Priced has the compiled Regexp and its Price. For a path it also has Openings, the literal texts that a
	// match can begin with.
	automata.Priced

	// budget.go needs these to charge a lookup for a match.
	subject  string // the header, cookie or query parameter that it tests, or "" for the path
	tooLong  error  // refuses a request on which the expression exceeds its own budget
	ofHeader bool   // it tests a header, which costs nothing to find or decode

	groups *namedGroups // of the expression of a path; nil if it has none

	// Shadows uses these for the expression of a path.
	span      span // a path or prefix that includes all of its matches
	openEnded bool // appending to a path that it matches gives another match
}

// anchored returns the expression of a path as it is run.
func (e *expression) anchored() string { return "^" + regex.Enclose(e.source) }

// certainlyMisses reports whether the expression of a path can be ruled out without running it. The Openings
// test only the beginning of the path. useFilter adds a test that may read all of it, and charges that to b.
func (e *expression) certainlyMisses(path string, useFilter bool, b *budget) bool {
	return e.Openings.Find(path) == nil || useFilter && b.rulesOut(e, path)
}

// pathExpression compiles the path of a Regex or RegexFirst.
func (c *checker) pathExpression(text string) (e expression, ok bool) {
	const field = "Pattern.Path"
	// Validate. Each step runs only if those before it have succeeded.
	parsed, err := c.pricer.Parse(text, false) // case-sensitively
	if text != "" && text[0] != '/' {
		err = noSlashExpr(text, parsed, err)
	}
	if err == nil {
		parsed, err = c.pricer.ForPaths(parsed) // so that é matches %C3%A9, and %2F also %2f
	}
	if err == nil {
		e.Price, err = c.pricer.Price(parsed, 1) // with one anchor, ^
	}
	if err == nil {
		err = checkPathNesting(parsed)
	}
	// Compile, and note what lookups and Shadows need to know about the expression.
	if err == nil && c.compile {
		e.tooLong = rewrite.ErrBudget
		e.text, e.span, e.openEnded = text, spanOf(parsed), parsed.OpenEnded()
		e.matchesAll = matchesEveryPath(parsed)
		if !e.matchesAll {
			e.source, e.Openings = parsed.String(), parsed.Openings(true) // true: as if it began with ^
			e.Regexp, err = automata.Compile(e.anchored())
		}
	}
	if err == nil && c.compile {
		e.groups, err = newNamedGroups(&e, parsed)
	}
	return e, c.check(field, err)
}

// matchesEveryPath reports whether an expression need not be run, as "/.*" need not. "/.*$" has to be run,
// because it fails on a newline, which a path that was not cleaned can have.
func matchesEveryPath(e *regex.Expr) bool { return e.MatchesAll() && !e.EndAnchored() }

// checkPathNesting returns an error if e nests too deeply to be compiled with ^ around it. That does not
// matter for an expression that matches every path, which gets no anchor.
func checkPathNesting(e *regex.Expr) error {
	err := e.CheckNesting("^", "")
	if err != nil && matchesEveryPath(e) {
		return nil
	}
	return err
}

// maxAdvised is the length of the longest expression for which an error spells out a corrected one. Errors
// shorten other long texts, but a shortened expression would be wrong advice, as it matches other paths.
const maxAdvised = 1024

// noSlashExpr returns the error for an expression that does not begin with a slash. parsed and invalid are
// the results of parsing it. Simply putting a slash in front would often change its meaning, so the advice
// depends on the text. Some advice begins with /{0}, a slash zero times, which satisfies the rule and is empty.
func noSlashExpr(text string, parsed *regex.Expr, invalid error) error {
	var advice string
	switch {
	case strings.HasPrefix(strings.TrimPrefix(text, "^"), "*"): // a shell pattern, such as *.php
		advice = `one, and .* for any text, as in /.*\.php$`
	case slip.HasPreamble(text), slip.BeginsWithQuote(text): // such as GET /a, or "/a" with its quotes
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

// adviseReadings suggests one pattern for matching e at the beginning of the path, and one for anywhere in it.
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

// valueExpression compiles the value of a Matches or NotMatches condition. subject names what it tests.
// c.values caches the results by text, because many routes may share a condition.
func (c *checker) valueExpression(text, subject string) (expression, error) {
	e := expression{text: text, subject: subject, Priced: c.values[text]}
	if e.Instructions > 0 { // found in the cache
		return e, nil
	}
	parsed, err := c.pricer.Parse(text, false)
	if err == nil {
		e.Price, err = c.pricer.Price(parsed, 2) // with two anchors, \A and \z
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
