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

// failedTests has the tests that a path must have failed to get to the current step, by their key.
type failedTests map[string][]pathTest

// These bound the earlier tests that each is compared with, which keeps Lint linear in the
// number of rules.
const (
	maxTests = 256 // with one key
	maxKeys  = 32  // that are shorter than its own
)

// checkOrder checks the steps of one hook.
func (l *linter) checkOrder(steps []step) {
	failed, lowered := failedTests{}, -1
	sources := map[string]*step{} // of the RewriteURL rules without parameters that have failed
	for i := range steps {
		s := &steps[i]
		for _, t := range s.pathTests() {
			earlier := failed.covering(t)
			if same := sources[s.action.args[0]]; same != nil && earlier.step == nil && s.op == OpRewriteURL {
				earlier.step = same
			}
			switch key := t.key(); {
			case earlier.step != nil:
				l.report(s, t.arg, -1, fmt.Sprintf("can never match, because %s of rule %d matches first: put the more specific one first",
					quote(earlier.step.action.args[earlier.arg]), earlier.step.rule))
			case lowered >= 0 && t.needsUpperCase():
				l.report(s, t.arg, -1, fmt.Sprintf("can never match, because rule %d has put the path in lower case: write it in lower case", lowered))
			case s.sub == nil || !s.sub.url.hasConditions():
				if len(failed[key]) < maxTests {
					failed[key] = append(failed[key], t)
				}
			case s.sub.url.groups == 0:
				sources[s.action.args[0]] = s
			}
		}
		if s.last && s.alwaysMatches() {
			err := fmt.Errorf("can never match, because rule %d ends the hook for every path: put this rule before it", s.rule)
			for _, later := range steps[i+1:] {
				l.found = append(l.found, later.ruleError(err))
			}
			return
		}
		if s.last {
			continue
		}
		sources = map[string]*step{} // the URL may be different now
		if s.touches()&PathChanged != 0 {
			failed, lowered = failedTests{}, -1
		}
		if s.op == OpLowerPath {
			lowered = s.rule
		}
	}
}

// key returns whole segments that every path begins with which t matches.
func (t pathTest) key() string {
	switch s := t.step; {
	case s.fold || s.sub != nil && s.sub.from == nil:
		return ""
	case s.sub != nil:
		return strings.TrimSuffix(s.sub.from.parts[0].text, "/")
	case s.bySegment():
		return s.match[t.arg]
	default:
		return s.match[t.arg][:max(strings.LastIndexByte(s.match[t.arg], '/'), 0)]
	}
}

// covering returns the earliest of the tests that match all paths of t, or the zero pathTest.
func (failed failedTests) covering(t pathTest) (first pathTest) {
	if len(failed) == 0 {
		return first
	}
	samples := t.samples()
	try := func(key string) {
		if i := slices.IndexFunc(failed[key], func(f pathTest) bool { return f.covers(samples) || f.sameRegex(t) }); i >= 0 {
			if f := failed[key][i]; first.step == nil || f.step.rule < first.step.rule || f.step == first.step && f.arg < first.arg {
				first = f
			}
		}
	}
	path := canonical(samples[0])
	for at, n := 0, 0; at < len(path) && n < maxKeys; at, n = segmentEnd(path, at+1), n+1 {
		try(path[:at])
	}
	try(path)
	return first
}

// needsUpperCase reports whether every path that t matches has an upper-case letter.
func (t pathTest) needsUpperCase() bool {
	if s := t.step; s.fold || s.sub != nil && s.sub.from == nil {
		return false
	}
	_, changed := lowerPath(t.samples()[0], nil)
	return changed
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
	case OpSetHost, OpSetHostname, OpSetPort, OpSetScheme, OpSetPath, OpAddPathPrefix, OpLowerPath:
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
	case s.sub != nil && s.sub.from != nil:
		var b strings.Builder
		for _, part := range s.sub.from.parts {
			switch part.group {
			case 0:
				b.WriteString(part.text)
			case int(s.sub.from.rest):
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
			return s.sub.from == nil || s.sub.url.hasConditions() || len(s.sub.from.appendMatch(nil, path)) == 0
		}
		n, ok := escape.CutPrefix(path, s.match[t.arg], s.fold)
		return !ok || s.bySegment() && !pathForm{text: path[n:]}.onBoundary(s.slash == needsSlash)
	})
}

func (t pathTest) sameRegex(other pathTest) bool {
	a, b := t.step.sub, other.step.sub
	return a != nil && b != nil && a.from == nil && b.from == nil && t.step.action.args[0] == other.step.action.args[0]
}
