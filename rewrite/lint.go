package rewrite

// Rules that compile but cannot do what was meant.

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
)

// Lint reports rules that compile but are unlikely to do what was meant, in the order of the
// rules, each with a cause and a remedy. Treat them as warnings. If you run only some hooks,
// use [Program.LintFor].
//
// The list is empty if there are no findings, or if p is nil. Check its length before you
// return it as an error, which would never be nil.
//
// It finds these kinds of mistake:
//
//   - Patterns that match no clean path, such as ^api/, or none that can be meant, such as ^/a\?b=1.
//   - Classes that do not treat characters such as é as they seem to; see [RewritePath].
//   - Syntax of other routers and servers that is literal text here, such as the prefix /api/*,
//     the template /users/:id, \1 in a replacement, or $request_uri in SetPath.
//   - Rules that an earlier one keeps from matching, such as /api/v1 after a [Last] rule for
//     /api, ^/users/[0-9]+/orders after one for ^/users/[0-9]+, or upper-case letters after [LowerPath].
//   - Arguments that are easily misread, such as $10, which means ${1}0, a whole URL in place
//     of a path, or a no-break space at the end of a prefix.
//   - A [ReplacePathRegex] that can match inside %20.
//   - The syntax of a file that has become part of an argument: quotes, a space at one end, an
//     unfilled placeholder, two paths in one, or a query name such as "true" or "a, b".
//
// A finding does not prove a mistake, and later versions may find more. So log the findings, and
// do not refuse rules because of them.
//
// It does not find every unreachable rule, such as one that several earlier rules cover only
// together. To take about linear time, it compares each rule with at most 128 earlier
// expressions. It also stops at a limit on the work for all rules together, which only very costly
// rules reach.
func (p *Program) Lint() RuleErrors { return p.LintFor(BeforeLocation, AfterLocation, Forward) }

// LintFor is like [Program.Lint] for a proxy that runs only the given hooks. It also reports
// the rules of the other hooks, such as a Forward rule behind rewritehttp.Middleware alone.
func (p *Program) LintFor(hooks ...Hook) RuleErrors {
	if p == nil {
		return nil
	}
	var l linter
	for _, h := range Hooks() {
		steps := p.hooks[h.index()].steps
		l.budget = budgetOfLint(steps, p.hooks[h.index()].isUntrusted)
		for i := range steps {
			if !slices.Contains(hooks, h) {
				l.found = append(l.found, steps[i].ruleError(unusedHook(h, hooks)))
			}
			l.checkArguments(&steps[i])
		}
		l.checkOrder(steps)
	}
	return l.found.sorted()
}

func unusedHook(h Hook, used []Hook) error {
	if slices.Contains(used, AfterLocation) { // it lies next to both others, so the rule skips no hook
		used = []Hook{AfterLocation}
	}
	if i := slices.IndexFunc(used, Hook.Valid); i >= 0 {
		return fmt.Errorf("never runs, because the proxy does not run the hook %v: move the rule to %v", h, used[i])
	}
	return fmt.Errorf("never runs, because the proxy does not run the hook %v: remove the rule", h)
}

// A linter collects the findings of Lint.
type linter struct {
	found  RuleErrors
	budget *automata.Budget // of the current hook; see budgetOfLint
	parsed *regex.Expr      // the latest result of expression, or nil
}

// expression is s.expression, but the checks of one step share the tree, because parsing can be slow.
func (l *linter) expression(s *step) *regex.Expr {
	if l.parsed == nil || l.parsed.String() != s.action.args[0] {
		l.parsed = s.expression()
	}
	return l.parsed
}

// report adds a finding about argument arg of s.
func (l *linter) report(s *step, arg, offset int, problem string) {
	l.add(s, arg, offset, fmt.Errorf("%s %s", quote(s.action.args[arg]), problem))
}

// advise is like report, for a remedy that the author of a manifest could not follow.
func (l *linter) advise(s *step, arg, offset int, problem, remedy, inManifest string) {
	l.add(s, arg, offset, &slip.Finding{Problem: quote(s.action.args[arg]) + " " + problem, Remedy: remedy, InManifest: inManifest})
}

func (l *linter) add(s *step, arg, offset int, err error) {
	e := s.ruleError(err)
	e.Param, e.Offset = s.action.op.param(arg), offset
	l.found = append(l.found, e)
}

func (l *linter) checkArguments(s *step) {
	l.checkUntilFinding(s, (*linter).checkSpaces, (*linter).checkPatterns, (*linter).checkReplacement,
		(*linter).checkVariables, (*linter).checkEscapes, (*linter).checkLeftovers, (*linter).checkBraces)
}

// checkUntilFinding runs the checks of one step, and stops at the first that has a finding. The later
// ones would report the same mistake again: someone who writes the pattern /users/:id, in the syntax
// of another router, usually writes :id in the replacement too.
func (l *linter) checkUntilFinding(s *step, checks ...func(*linter, *step)) {
	before := len(l.found)
	for _, check := range checks {
		if len(l.found) == before {
			check(l, s)
		}
	}
}

// checkPatterns checks what s looks for.
func (l *linter) checkPatterns(s *step) {
	switch s.action.op {
	case OpRewritePath, OpReplacePathRegex:
		l.checkRegex(s)
	case OpRewritePathTemplate:
		if offset, remedy := foreignSyntax(s.action.args[0]); offset >= 0 {
			l.report(s, 0, offset, "can never match as a pattern, because text outside braces is literal: "+remedy)
		}
	case OpRewriteURL:
		l.checkURLs(s)
	case OpDeleteQuery, OpDeleteQueryPrefix, OpKeepQuery:
		for i := range s.match {
			l.checkQueryName(s, i)
		}
	case OpRenameQuery:
		l.checkQueryName(s, 0)
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		for i, prefix := range s.action.args[:len(s.match)] {
			if offset, remedy := patternSyntax(prefix); offset >= 0 {
				l.advise(s, i, offset, "can never match as a pattern, because a prefix is literal text", remedy, "write only the fixed beginning of the path")
			}
		}
	}
}

// checkRegex checks the expression of RewritePath or ReplacePathRegex.
func (l *linter) checkRegex(s *step) {
	if replacesSpaces(s) {
		return
	}
	if problem, offset := l.expression(s).NeverMatches(); problem != "" {
		l.report(s, 0, offset, problem)
	} else if offset := slip.ParameterInRegex(s.action.args[0]); offset >= 0 {
		l.report(s, 0, offset, "can never match as a pattern, because a colon is literal text: "+slip.ForColon+l.adviseAnchors(s))
	} else if problem, offset := l.expression(s).MissedEscapes(); problem != "" {
		l.report(s, 0, offset, problem)
	}
}

// replacesSpaces reports whether s is a rule such as from " +" to "-", whose spaces are not left over from a file.
func replacesSpaces(s *step) bool {
	return s.action.op == OpReplacePathRegex && strings.Contains(s.action.args[0], " ") && strings.Trim(s.action.args[0], " +*/$") == ""
}

// adviseAnchors returns what to add to the remedy for a pattern of another router. That matches a whole
// path, whereas an expression would take other pages too.
func (l *linter) adviseAnchors(s *step) string {
	expr := l.expression(s)
	if s.action.op != OpRewritePath || expr.Anchored() && expr.EndAnchored() {
		return ""
	}
	return "; also put the expression between ^ and $, because it matches anywhere in the path"
}

// checkQueryName checks an argument that is the name of a query parameter, or its beginning.
func (l *linter) checkQueryName(s *step, arg int) {
	name := s.match[arg]
	sign, offset := slip.InName(name)
	if sign == 0 {
		return
	}
	const eachName = "list each name"
	cause, remedy := "a name is literal text", eachName
	switch op := s.action.op; {
	case op == OpDeleteQueryPrefix && sign == slip.FinalWildcard:
		cause, remedy = "a prefix is literal text", "remove the wildcard"
	case op == OpDeleteQueryPrefix:
		cause, remedy = "a prefix is literal text", "write only the fixed beginning of the names"
	case op == OpDeleteQuery && name == "*":
		remedy = "use DropQuery"
	case op == OpDeleteQuery:
		remedy = "use DeleteQueryPrefix with the fixed beginning of the names"
	case op == OpKeepQuery:
		remedy = eachName + ", or remove the others with DeleteQuery or DeleteQueryPrefix"
	case op == OpRenameQuery:
		remedy = "write a rule for each name"
	}
	l.advise(s, arg, offset, "can never match as a pattern, because "+cause, remedy, eachName)
}

// checkSpaces reports a no-break space at either end of an argument.
func (l *linter) checkSpaces(s *step) {
	for i, arg := range s.action.args {
		isFreeText := opInfo[s.action.op].touches == QueryChanged && s.action.op.param(i) == "value"
		if offset := outerNoBreakSpace(arg); offset >= 0 && !isFreeText {
			l.report(s, i, offset, "has a no-break space (U+00A0) at one end: remove it, or write %C2%A0 if it is part of a path")
		}
	}
}

// checkURLs checks the templates of RewriteURL.
func (l *linter) checkURLs(s *step) {
	const literal = "can never match as a pattern, because text outside braces is literal: "
	host, rest, _ := cutHost(s.action.args[0]) // Compile has accepted both
	toHost, _, _ := cutHost(s.action.args[1])
	path, query, _ := strings.Cut(rest, "?")
	if offset, remedy := foreignSyntax(path); offset >= 0 {
		l.report(s, 0, len(host)+offset, literal+remedy)
	} else if m := patternValue.FindStringIndex(query); m != nil {
		l.report(s, 0, len(host)+len(path)+len("?=")+m[0], literal+"write {name} for a value")
	} else if slip.BeginsWithQuote(host) {
		l.report(s, 0, 0, "takes a quote for the request's host: "+slip.ForQuotes)
	} else if looksLikeSegment(host) {
		l.report(s, 0, 0, "takes "+host+" for the request's host: write a slash before it if it is part of the path")
	} else if looksLikeSegment(toHost) {
		l.report(s, 1, 0, "sets the host to "+toHost+": write a slash before it if it is part of the path, or add a port if it is a host")
	}
}

var patternValue = regexp.MustCompile(`=(?:\*|\(?\.[*+]\)?|:[A-Za-z]\w*)(?:&|$)`)

// looksLikeSegment reports whether the host of a template is more likely the start of a relative
// path, as Apache's substitutions often are.
func looksLikeSegment(host string) bool {
	return host != "" && host != "localhost" && !strings.ContainsAny(host, ".[:{") || slip.IsScript(host)
}

// patternSyntax returns the offset of a sign that prefix was meant as a pattern,
// or -1.
func patternSyntax(prefix string) (offset int, remedy string) {
	sign, offset := slip.InPath(prefix)
	if sign != 0 && slip.IsUnfilled(prefix) {
		return offset, slip.ForUnfilled
	}
	switch sign {
	case slip.Expression:
		return offset, "write the prefix as plain text, or use ReplacePathRegex with a regular expression that begins with ^, which keeps the rest of the path"
	case slip.FinalWildcard:
		return offset, "remove the wildcard"
	case slip.Parameter:
		return offset, "use RewritePathTemplate, and write {name} for a parameter"
	}
	return offset, "use RewritePathTemplate for parameters, or write %7B for a brace"
}

// foreignSyntax returns the offset of a sign that template was written as another
// kind of pattern, or -1.
func foreignSyntax(template string) (offset int, remedy string) {
	sign, offset := slip.InTemplate(template)
	if sign == slip.Beside && slip.IsUnfilled(template) {
		return offset, slip.ForUnfilled
	}
	if sign == slip.Expression {
		return offset, useRegex
	}
	if sign == slip.Beside {
		return offset, slip.ForBeside
	}
	if sign == slip.FinalWildcard { // lists of old addresses have real ones, such as /JavaScript/function*
		return -1, ""
	}
	return offset, "write {name} for one segment, or {name...} for the rest of the path"
}

const useRegex = "use RewritePath for a regular expression, and put that between ^ and $"

// outerNoBreakSpace returns the offset of a no-break space at either end of an argument, or -1.
func outerNoBreakSpace(arg string) int {
	switch {
	case strings.HasPrefix(arg, noBreakSpace):
		return 0
	case strings.HasSuffix(arg, noBreakSpace):
		return len(arg) - len(noBreakSpace)
	}
	return -1
}

// checkEscapes reports a ReplacePathRegex whose match can begin at the digits of %20. Other escapes
// would accuse ordinary words: "dev" can begin at the last digit of %3d.
func (l *linter) checkEscapes(s *step) {
	if s.op != OpReplacePathRegex || s.engine() == nil {
		return
	}
	example := l.matchInsideSpace(s)
	if example == "" {
		l.checkEndInsideSpace(s)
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
	l.add(s, 0, -1, &slip.Finding{Problem: problem, Remedy: remedy, InManifest: inWords, IsOnlyNote: true})
}

// checkEndInsideSpace reports a ReplacePathRegex such as that from \W to "-", which takes only the "%" of %20.
func (l *linter) checkEndInsideSpace(s *step) {
	const path, remedy = "/a%20b", "let it match whole escapes first, as (?:%..|\\W) does"
	matches, isPaid := l.budget.AppendMatches(nil, s.engine(), &automata.Query{Path: path, All: true})
	if isPaid && s.sub.guardsEscapes() && !s.sub.keepsEscapes(path, matches) {
		problem := fmt.Sprintf("%s can end inside an escape, so a path such as %s is refused", quote(s.action.args[0]), quote(path))
		l.add(s, 0, -1, &slip.Finding{Problem: problem, Remedy: remedy, InManifest: remedy, IsOnlyNote: true})
	}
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
