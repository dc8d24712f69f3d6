package rewrite

// Lint for the expressions of package redirect. lintPatterns gets them as a list of patterns: the Path of each
// rule, followed by the entries of its Unless, which are expressions for paths that the rule exempts. Each
// pattern is dressed up as the step of a RewritePath rule, so that the checks of this package apply to it.
//
// Redirects also have hosts and other conditions, so not every earlier rule can hide a later one. Rules with
// the same conditions form a chain. BehindChains lists the chains whose earlier rules see every request that
// the pattern sees. The first rule of a chain does not list that chain, which is still empty:
//
//	Host       Path         Chain  BehindChains
//	(any)      ^/docs/      1
//	a.example  ^/blog/      2      1
//	a.example  ^/docs/v1    2      2, 1          hidden by ^/docs/
//	b.example  ^/blog/2020  3      1             not hidden, since ^/blog/ is in chain 2

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
)

// A patternChain has the patterns with the same inspect.Pattern.Chain.
type patternChain struct {
	steps    []step
	seen     int         // how many of the steps come before the current pattern
	failed   failedTests // the index of those earlier steps (lint_index.go)
	catchAll *step       // the first earlier step that matches every path, or nil
}

// A sharedPattern is what the patterns with the same expression have in common.
type sharedPattern struct {
	sub       *substitution
	isChecked bool       // found is set
	found     RuleErrors // what linter.checkRegex has found for the first of those patterns
}

func lintPatterns(all inspect.Patterns) RuleErrors {
	patterns, cache := all.List, all.Cache
	// Make a step of each pattern, and sort the steps into their chains.
	shared := map[*regex.Expr]*sharedPattern{}
	steps, chains := make([]step, len(patterns)), map[int]*patternChain{}
	for i, pattern := range patterns {
		if shared[pattern.Expr] == nil {
			shared[pattern.Expr] = newSharedPattern(pattern)
		}
		steps[i] = shared[pattern.Expr].step(pattern)
		if pattern.Chain == 0 { // it can hide nothing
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
	budget := budgetOfLint(steps, all.Untrusted)
	var own pathTest // the Path of the current rule
	var ownSamples func() []draft
	for i, pattern := range patterns {
		// Look for mistakes in the pattern itself, and for an earlier pattern that hides it.
		l := linter{parsed: pattern.Expr}
		s := &steps[i]
		l.checkPattern(s, pattern, shared[pattern.Expr])
		earlier := firstCovering(s, chains, pattern.BehindChains, budget)
		if earlier != nil {
			l.reportCovered(pathTest{step: s}, pathTest{step: earlier})
		}
		if pattern.Chain != 0 {
			chains[pattern.Chain].advance(s, earlier != nil)
		}
		// The checks name the arguments of RewritePath, whereas the findings have to name the redirect's fields.
		fields := map[string]string{OpRewritePath.param(0): pattern.Field, OpRewritePath.param(1): pattern.TemplateField}
		for _, e := range l.found {
			e.Op, e.Param = 0, fields[e.Param]
		}
		found = append(found, l.found...)

		// Remember a Path, and ask of each Unless after it whether it exempts all of that Path.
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

// exemptsAllOf reports whether s, an entry of Unless, plainly matches every path that the Path of its rule
// matches. samples are the sample URLs of that Path (lint_cover.go), and b pays for the comparison.
func (l *linter) exemptsAllOf(s *step, rulePath pathTest, samples []draft, b *automata.Budget) bool {
	t := pathTest{step: s}
	if s.alwaysMatches() || t.text() == rulePath.text() || t.covers(rulePath, samples, b) {
		return true
	}
	// An expression such as /docs/ still matches if text is added to the path. For such an expression it is
	// enough to match the fixed beginning of each sample.
	missesBeginning := func(d draft) bool {
		d.path, _, _ = strings.Cut(d.path, anyText)
		return !t.matchesFixedPath(d, rulePath.ignoresCase(), b)
	}
	return l.expression(s).OpenEnded() && !slices.ContainsFunc(samples, missesBeginning)
}

// newSharedPattern reuses the engine that package redirect has compiled, if the expression needs one.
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

// checkRegex reports the findings of linter.checkRegex for s. It runs that slow check once per expression.
func (p *sharedPattern) checkRegex(l *linter, s *step) {
	if !p.isChecked {
		first := linter{parsed: l.expression(s)}
		first.checkRegex(s)
		p.isChecked, p.found = true, first.found
	}
	for _, e := range p.found { // copy each finding, and give the copy the index of this rule
		own := *e
		own.Index = s.rule
		l.found = append(l.found, &own)
	}
}

// checkPattern looks for mistakes within one pattern and its template, regardless of the other rules. It first
// chooses the advice that suits a Path or an Unless. checkWildcard always runs, and whatever it finds, the
// other checks then run until one of them has a finding.
func (l *linter) checkPattern(s *step, pattern inspect.Pattern, shared *sharedPattern) {
	checkCaptures := func(l *linter, s *step) { l.checkCaptures(s, l.expression(s), pattern.Names) }
	checkRegex, queryAdvice := shared.checkRegex, `end the Path with $ in place of the "?", and write what follows that in Query, `+regex.ForParameter
	if pattern.Exempts {
		checkRegex = shared.checkException
		queryAdvice = "answer these requests with an earlier rule that has their Path, ending in $, and their Query, " + regex.ForParameter +
			"; a rule without To exempts them from all later rules"
	}
	if !l.expression(s).Anchored() {
		queryAdvice += "; also begin the Path with ^, because it matches anywhere in the path"
	}
	checkQuestionMark := func(l *linter, s *step) { l.checkQuestionMark(s, queryAdvice) }
	l.checkWildcard(s)
	l.checkUntilFinding(s, (*linter).checkSpaces, checkQuestionMark, checkRegex, (*linter).checkColon,
		checkCaptures, (*linter).checkNumberedColon, (*linter).checkBraces)
}

// checkException is checkRegex for an entry of Unless. For a leading "!", checkRegex advises exempting the
// paths that follow it. In an Unless that is the opposite of what the author meant, so the advice differs.
func (p *sharedPattern) checkException(l *linter, s *step) {
	if e := l.expression(s); e.LooksNegated() {
		problem, offset := e.NeverMatches()
		if problem != "" {
			l.report(s, 0, offset, e.Never()+`a "!" negates nothing: narrow Path to these paths if the rule is only for them, `+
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
		l.report(s, 0, strings.Index(text, `\?`), l.expression(s).Never()+`it sees the path without the query: `+remedy)
	} else if offset := regex.PastedQuery(text); offset >= 0 {
		l.report(s, 0, offset, `sees the path without the query, and its "?" only makes one character optional: `+remedy)
	}
}

// checkColon reports a likely parameter in the syntax of Vercel and Firebase, such as :id, that checkRegex
// has let pass.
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

// firstCovering returns the earliest step that matches every path that s does, or nil. It searches the
// chains with the given numbers, up to the current pattern.
func firstCovering(s *step, chains map[int]*patternChain, numbers []int, b *automata.Budget) (first *step) {
	samples := sync.OnceValue(pathTest{step: s}.samples)
	for _, number := range numbers {
		c := chains[number]
		if c == nil {
			continue
		}
		test, _ := c.failed.covering(pathTest{step: s, position: c.seen}, samples, b)
		earlier := cmp.Or(test.step, c.catchAll)
		if earlier != nil && (first == nil || earlier.rule < first.rule) {
			first = earlier
		}
	}
	return first
}

// advance records s, the next step of c, for the later patterns. isCovered says that an earlier step
// hides s, in which case s is left out.
func (c *patternChain) advance(s *step, isCovered bool) {
	switch {
	case isCovered:
	case s.alwaysMatches():
		c.catchAll = cmp.Or(c.catchAll, s)
	default:
		c.failed.add(pathTest{step: s, position: c.seen})
	}
	c.seen++
}
