package rewrite

// Lint for the rules of package redirect, each of which is hidden by only some of the earlier ones.

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/slip"
)

// A patternChain has the patterns with the same inspect.Pattern.Chain.
type patternChain struct {
	steps  []step
	passed int // how many of them come before the current pattern
	failed failedTests
	end    *step // the first of those that matches every path, or nil
}

// A sharedPattern is what the patterns with the same expression have in common.
type sharedPattern struct {
	sub       *substitution
	isChecked bool
	found     RuleErrors // by linter.checkRegex, for the first of them
}

// lintPatterns implements inrewrite.LintPatterns.
func lintPatterns(patterns []inspect.Pattern, cache *regex.Cache) RuleErrors {
	shared := map[*regex.Expr]*sharedPattern{}
	steps, chains := make([]step, len(patterns)), map[int]*patternChain{}
	for i, pattern := range patterns {
		if shared[pattern.Expr] == nil {
			shared[pattern.Expr] = newSharedPattern(pattern)
		}
		steps[i] = shared[pattern.Expr].step(pattern)
		if pattern.Chain == 0 {
			continue
		}
		c := chains[pattern.Chain]
		if c == nil {
			c = new(patternChain)
			c.failed.filter = sync.OnceValue(func() *automata.Filter { return filterOf(c.steps, cache) })
			chains[pattern.Chain] = c
		}
		c.steps = append(c.steps, steps[i])
	}
	var found RuleErrors
	budget := budgetOfLint(steps)
	var own pathTest // the latest pattern that does not exempt
	var ownSamples func() []draft
	for i, pattern := range patterns {
		l := linter{parsed: pattern.Expr}
		s := &steps[i]
		l.checkPattern(s, pattern, shared[pattern.Expr])
		earlier := firstCovering(s, chains, pattern.BehindChains, budget)
		if earlier != nil {
			l.reportCovered(pathTest{step: s}, pathTest{step: earlier})
		}
		if pattern.Chain != 0 {
			chains[pattern.Chain].pass(s, earlier != nil)
		}
		fields := map[string]string{OpRewritePath.param(0): pattern.Field, OpRewritePath.param(1): pattern.TemplateField}
		for _, e := range l.found {
			e.Op, e.Param = 0, fields[e.Param]
		}
		found = append(found, l.found...)

		if !pattern.Exempts {
			own = pathTest{step: s}
			ownSamples = sync.OnceValue(own.samples)
		} else if l.exemptsAllOf(s, own, ownSamples(), budget) {
			err := fmt.Errorf("%s matches every path that the rule is for, so the rule never applies: narrow it, or remove the rule", quote(pattern.Expr.String()))
			found = append(found, &RuleError{Index: pattern.Rule, Param: pattern.Field, Offset: -1, Err: err})
		}
	}
	return found
}

// exemptsAllOf reports whether the pattern s plainly matches every path that later does. The other
// arguments are those of pathTest.covers.
func (l *linter) exemptsAllOf(s *step, later pathTest, samples []draft, b *automata.Budget) bool {
	t := pathTest{step: s}
	if s.alwaysMatches() || t.text() == later.text() || t.covers(later, samples, b) {
		return true
	}
	// An expression such as /docs/ matches all that begins with a text that it matches.
	missesBeginning := func(d draft) bool {
		d.path, _, _ = strings.Cut(d.path, anyText)
		return !t.matchesAddress(d, later.ignoresCase(), b)
	}
	return l.expression(s).OpenEnded() && !slices.ContainsFunc(samples, missesBeginning)
}

func newSharedPattern(pattern inspect.Pattern) *sharedPattern {
	r, forEngine := newPathRegex(pattern.Expr, false)
	r.noteForLint(pattern.Expr)
	if forEngine != nil {
		r.engine = pattern.Compiled
	}
	return &sharedPattern{sub: &substitution{regex: r}}
}

// step returns a step that matches as the pattern does. The checks read only the text of its
// template, which need not be valid for a rewrite.
func (p *sharedPattern) step(pattern inspect.Pattern) step {
	action := RewritePath(pattern.Expr.String(), pattern.Template)
	return step{rule: pattern.Rule, action: action, op: action.op, last: true, sub: p.sub}
}

// checkRegex is linter.checkRegex, which it runs only once, because that may search all paths.
func (p *sharedPattern) checkRegex(l *linter, s *step) {
	if !p.isChecked {
		first := linter{parsed: l.expression(s)}
		first.checkRegex(s)
		p.isChecked, p.found = true, first.found
	}
	for _, e := range p.found {
		own := *e
		own.Index = s.rule
		l.found = append(l.found, &own)
	}
}

// checkPattern is checkArguments for a pattern.
func (l *linter) checkPattern(s *step, pattern inspect.Pattern, shared *sharedPattern) {
	checkCaptures := func(l *linter, s *step) { l.checkCaptures(s, l.expression(s), pattern.Names) }
	checkRegex, forQuery := shared.checkRegex, `end the Path with $ in place of the "?", and write what follows that in Query, `+regex.ForParameter
	if pattern.Exempts {
		checkRegex = shared.checkException
		forQuery = "answer these requests with an earlier rule that has their Path, ending in $, and their Query, " + regex.ForParameter +
			"; a rule without To exempts them from all later rules"
	}
	if !l.expression(s).Anchored() {
		forQuery += "; also begin the Path with ^, because it matches anywhere in the path"
	}
	checkQuestionMark := func(l *linter, s *step) { l.checkQuestionMark(s, forQuery) }
	l.checkWildcard(s)
	l.checkUntilFinding(s, (*linter).checkSpaces, checkQuestionMark, checkRegex, (*linter).checkColon,
		checkCaptures, (*linter).checkNumberedColon, (*linter).checkBraces)
}

// checkException is checkRegex for a pattern that exempts, where the usual remedy for a "!" would do the opposite.
func (p *sharedPattern) checkException(l *linter, s *step) {
	if e := l.expression(s); e.LooksNegated() {
		reason, offset := e.NeverMatches()
		if reason != "" {
			l.report(s, 0, offset, `can never match, because a "!" negates nothing: narrow Path to these paths if the rule is only for them, `+
				`or just drop the "!" to exempt them`)
			return
		}
	}
	p.checkRegex(l, s)
}

// checkQuestionMark reports a query in a path. It comes before checkRegex, which would advise a query action.
func (l *linter) checkQuestionMark(s *step, remedy string) {
	text := s.action.args[0]
	if strings.Contains(text, "?") && l.expression(s).NeedsQuestionMark() {
		l.report(s, 0, strings.Index(text, `\?`), `can never match, because it sees the path without the query: `+remedy)
	} else if offset := regex.PastedQuery(text); offset >= 0 {
		l.report(s, 0, offset, `sees the path without the query, and its "?" only makes one character optional: `+remedy)
	}
}

// checkColon reports the parameters of Vercel and Firebase that checkRegex is not sure enough of.
func (l *linter) checkColon(s *step) {
	offset := slip.LikelyParameter(s.action.args[0])
	if offset >= 0 {
		l.report(s, 0, offset, "has no parameter, because a colon is literal text: "+slip.ForColon+l.adviseAnchors(s))
	}
}

// checkNumberedColon reports Firebase's reference to a group, as in /:1.
func (l *linter) checkNumberedColon(s *step) {
	group, offset := slip.LowestNumberedColon(s.action.args[1])
	if offset >= 0 && group <= l.expression(s).Groups() {
		l.report(s, 1, offset, fmt.Sprintf("inserts :%d as literal text: write ${%[1]d} for the capture, or %%3A for a colon", group))
	}
}

// checkWildcard reports the syntax of _redirects and the like, which is a valid expression too.
func (l *linter) checkWildcard(s *step) {
	offset := regex.Wildcard(s.action.args[0])
	if offset >= 0 {
		l.report(s, 0, offset, `has no wildcard, because its "*" only repeats the slash: write (.*) for any text, or [^/]+ for one segment`+l.adviseAnchors(s))
	}
}

// firstCovering returns the earliest step in the given chains that takes all paths of s, or nil.
func firstCovering(s *step, chains map[int]*patternChain, numbers []int, b *automata.Budget) (first *step) {
	samples := sync.OnceValue(pathTest{step: s}.samples)
	for _, number := range numbers {
		c := chains[number]
		if c == nil {
			continue
		}
		test, _ := c.failed.covering(pathTest{step: s, position: c.passed}, samples, b)
		earlier := cmp.Or(test.step, c.end)
		if earlier != nil && (first == nil || earlier.rule < first.rule) {
			first = earlier
		}
	}
	return first
}

// pass moves on behind s, which is the next step of c.
func (c *patternChain) pass(s *step, isCovered bool) {
	switch {
	case isCovered:
	case s.alwaysMatches():
		c.end = cmp.Or(c.end, s)
	default:
		c.failed.add(pathTest{step: s, position: c.passed})
	}
	c.passed++
}
