package rewrite

// Finding the rules that never match because an earlier one always matches first.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/regex"
)

// A pathTest is one prefix, template or regular expression of a step.
type pathTest struct {
	step *step
	arg  int
}

// maxTests is how many earlier tests each one is compared with, which keeps Lint
// linear in the number of rules.
const maxTests = 256

// checkOrder checks the steps of one hook.
func (l *linter) checkOrder(steps []step) {
	var failed []pathTest // a path that gets here has failed all of these
	for i := range steps {
		s := &steps[i]
		for _, t := range s.pathTests() {
			var samples []string
			if len(failed) > 0 {
				samples = t.samples()
			}
			if j := slices.IndexFunc(failed, func(f pathTest) bool { return f.covers(samples) || f.sameRegex(t) }); j >= 0 {
				earlier := failed[j].step
				l.report(s, t.arg, -1, fmt.Sprintf("can never match, because %s of rule %d matches first: put the more specific one first",
					quote(earlier.action.args[failed[j].arg]), earlier.rule))
			} else if len(failed) < maxTests {
				failed = append(failed, t)
			}
		}
		switch {
		case s.last && s.alwaysMatches():
			err := fmt.Errorf("can never match, because rule %d ends the hook for every path: put this rule before it", s.rule)
			for _, later := range steps[i+1:] {
				l.found = append(l.found, later.ruleError(err))
			}
			return
		case !s.last && s.touches()&PathChanged != 0:
			failed = failed[:0] // the path may be different now
		}
	}
}

func (s *step) pathTests() (tests []pathTest) {
	if s.sub != nil {
		return []pathTest{{s, 0}}
	}
	if s.touches() == PathChanged {
		for i := range s.match {
			tests = append(tests, pathTest{s, i})
		}
	}
	return tests
}

func (s *step) alwaysMatches() bool {
	switch s.op {
	case OpSetHost, OpSetHostname, OpSetPort, OpSetScheme, OpSetPath, OpAddPathPrefix:
		return true
	case OpRewritePath, OpReplacePathRegex:
		return s.expression().MatchesAll()
	}
	return slices.ContainsFunc(s.pathTests(), func(t pathTest) bool { return t.covers(startingWith("/")) })
}

// expression returns the regular expression of RewritePath or ReplacePathRegex.
func (s *step) expression() *regex.Expr {
	expr, _ := regex.Parse(s.action.args[0]) // Compile has accepted it
	return expr
}

// anyText stands for arbitrary text in a sample. It equals no literal, because
// arguments cannot contain control bytes.
const anyText = "\x00"

// startingWith returns the samples of the paths that start with prefix.
func startingWith(prefix string) []string {
	return []string{prefix, prefix + anyText, prefix + "/" + anyText}
}

// samples returns a few paths that represent all the paths that t matches. If a prefix or
// template matches every sample, then it matches every path that t matches.
func (t pathTest) samples() []string {
	s := t.step
	switch {
	case s.op == OpRewritePathTemplate:
		var b strings.Builder
		for _, part := range s.sub.from.parts {
			switch part.group {
			case 0:
				b.WriteString(part.text)
			case s.sub.from.rest:
				return startingWith(b.String())
			default:
				b.WriteString(anyText)
			}
		}
		return []string{b.String()}
	case s.sub != nil || s.fold:
		if expr := s.expression(); expr.Anchored() {
			return startingWith(expr.Prefix())
		}
		return startingWith("/")
	case !s.bySegment():
		return startingWith(s.match[t.arg])
	case s.slash == needsSlash:
		return startingWith(s.match[t.arg] + "/")
	}
	return append(startingWith(s.match[t.arg]+"/"), s.match[t.arg])
}

// covers reports whether t is a prefix or template that matches all samples.
func (t pathTest) covers(samples []string) bool {
	s := t.step
	return !slices.ContainsFunc(samples, func(path string) (missed bool) {
		if s.sub != nil {
			return s.sub.from == nil || len(s.sub.from.appendMatch(nil, path)) == 0
		}
		n, ok := escape.CutPrefix(path, s.match[t.arg], s.fold)
		return !ok || s.bySegment() && !pathForm{text: path[n:]}.onBoundary(s.slash == needsSlash)
	})
}

func (t pathTest) sameRegex(other pathTest) bool {
	a, b := t.step.sub, other.step.sub
	return a != nil && b != nil && a.from == nil && b.from == nil && t.step.action.args[0] == other.step.action.args[0]
}
