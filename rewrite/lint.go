package rewrite

// Rules that compile but cannot do what was meant.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/pathtemplate"
)

// Lint reports rules that compile but can never match, in the order of the
// rules, each with a cause and a remedy. Treat them as warnings. It finds:
//
//   - regular expressions that match no clean path, such as ^/café/ (paths are
//     escaped), ^/old\?id= (the query is not part of the path) and ^api/;
//   - prefixes written as patterns, such as /api/* and /users/{id}, which match
//     only that very text;
//   - templates in the syntax of other routers, such as /users/:id and /files/*;
//   - prefixes and templates whose paths are all taken by an earlier prefix of the
//     same action or by an earlier [Last] rule, such as /api/v1 after /api;
//   - rules after a Last rule that always matches.
//
// It also reports {id} in the replacement for a regular expression that has a
// capture of that name, where ${id} was probably meant.
//
// The list is empty if there are no findings, or if p is nil.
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
		expr := s.expression()
		if reason, offset := expr.NeverMatches(); reason != "" {
			l.report(s, 0, offset, "can never match, because "+reason)
		}
		if offset, name := missingDollar(s.action.args[1], expr.Names()); offset >= 0 {
			l.report(s, 1, offset, fmt.Sprintf("inserts {%s} as literal text: write ${%[1]s} for the capture, or %%7B for a brace", name))
		}
	case OpRewritePathTemplate:
		if offset, remedy := foreignSyntax(s.action.args[0]); offset >= 0 {
			l.report(s, 0, offset, "can never match as a pattern, because text outside braces is literal: "+remedy)
		}
	case OpTrimPathPrefix, OpReplacePathPrefix, OpTrimPathText, OpReplacePathText:
		for i, prefix := range s.action.args[:len(s.match)] {
			if offset, remedy := patternSyntax(prefix); offset >= 0 {
				l.report(s, i, offset, "can never match as a pattern, because a prefix is literal text: "+remedy)
			}
		}
	}
}

// missingDollar returns the offset of the first of names that template has in braces
// without a "$" before them, or -1.
func missingDollar(template string, names []string) (offset int, name string) {
	names = slices.Sorted(slices.Values(names))
	for piece := range strings.SplitSeq(template, "{") {
		if name, _, closed := strings.Cut(piece, "}"); closed && name != "" && offset > 0 {
			if _, known := slices.BinarySearch(names, name); known && !strings.HasSuffix(template[:offset], "${") {
				return offset - 1, name
			}
		}
		offset += len(piece) + 1
	}
	return -1, ""
}

// patternSyntax returns the offset of a sign that prefix was meant as a pattern,
// or -1.
func patternSyntax(prefix string) (offset int, remedy string) {
	if i := regexSign(prefix); i >= 0 {
		return i, useRegex
	}
	if strings.HasSuffix(prefix, "*") {
		return len(prefix) - 1, "remove the wildcard"
	}
	if i := routerParameter(prefix); i >= 0 {
		return i, "use RewritePathTemplate, and write {name} for a parameter"
	}
	return strings.IndexByte(prefix, '{'), "use RewritePathTemplate for parameters, or write %7B for a brace"
}

// foreignSyntax returns the offset of a sign that template was written as another
// kind of pattern, or -1.
func foreignSyntax(template string) (offset int, remedy string) {
	if i := regexSign(template); i >= 0 {
		return i, useRegex
	}
	return routerParameter(template), "write {name} for one segment, or {name...} for the rest of the path"
}

const useRegex = "use RewritePath for a regular expression"

// regexSign returns the offset of text that is typical of a regular expression, or -1.
func regexSign(path string) int {
	for _, sign := range []string{"^", "(.*)", "(.+)", "|"} {
		if i := strings.Index(path, sign); i >= 0 {
			return i
		}
	}
	return -1
}

// routerParameter returns the offset of the first segment such as :id, * or *rest,
// which many routers read as a parameter, or -1.
func routerParameter(path string) int {
	offset := 0
	for segment := range strings.SplitSeq(path, "/") {
		if name, ok := strings.CutPrefix(segment, ":"); ok && pathtemplate.IsName(name) || strings.HasPrefix(segment, "*") {
			return offset
		}
		offset += len(segment) + 1
	}
	return -1
}
