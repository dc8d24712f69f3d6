package rewrite

// Rules that compile but can never match.

import (
	"fmt"
	"strings"
)

// Lint reports rules that compile but can never match, in the order of the
// rules, each with a cause and a remedy. Treat them as warnings. It finds:
//
//   - regular expressions that match no clean path, such as ^/café/ (paths are
//     escaped), ^/old\?id= (the query is not part of the path) and ^api/;
//   - prefixes written as patterns, such as /api/* and /users/{id}, which match
//     only that very text;
//   - prefixes and templates whose paths are all taken by an earlier prefix of the
//     same action or by an earlier [Last] rule, such as /api/v1 after /api;
//   - rules after a Last rule that always matches.
//
// The list is empty if there are none, or if p is nil.
func (p *Program) Lint() RuleErrors {
	if p == nil {
		return nil
	}
	var l linter
	for h := range p.hooks {
		steps := p.hooks[h].steps
		for i := range steps {
			l.checkArguments(&steps[i])
		}
		l.checkOrder(steps)
	}
	return l.found.sorted()
}

// A linter collects the findings of Lint.
type linter struct {
	found RuleErrors
}

// report adds a finding about argument arg of s.
func (l *linter) report(s *step, arg, offset int, problem string) {
	e := s.ruleError(fmt.Errorf("%s %s", quote(s.action.args[arg]), problem))
	e.Param, e.Offset = s.action.op.param(arg), offset
	l.found = append(l.found, e)
}

// checkArguments finds the mistakes that do not depend on other rules.
func (l *linter) checkArguments(s *step) {
	switch s.action.op {
	case OpRewritePath, OpReplacePathRegex:
		if reason, offset := s.expression().NeverMatches(); reason != "" {
			l.report(s, 0, offset, "can never match, because "+reason)
		}
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		for i, prefix := range s.action.args[:len(s.match)] {
			if offset, remedy := patternSyntax(prefix); offset >= 0 {
				l.report(s, i, offset, "can never match as a pattern, because a prefix is literal text: "+remedy)
			}
		}
	}
}

// patternSyntax returns the offset of a sign that prefix was meant as a pattern,
// or -1.
func patternSyntax(prefix string) (offset int, remedy string) {
	for _, sign := range []string{"^", "(.*)", "(.+)", "|"} {
		if i := strings.Index(prefix, sign); i >= 0 {
			return i, "use RewritePath for a regular expression"
		}
	}
	if strings.HasSuffix(prefix, "*") {
		return len(prefix) - 1, "remove the wildcard"
	}
	return strings.IndexByte(prefix, '{'), "use RewritePathTemplate for parameters, or write %7B for a brace"
}
