package rewrite

import (
	"strconv"

	"github.com/readdress/readdress/internal/text/escape"
)

// Steps: the rules as the compiler, Explain and Lint see them.

// A step is a validated rule with normalized arguments.
type step struct {
	rule   int    // index into the rules given to Compile
	action Action // without Last
	origin Origin
	last   bool // a match ends the hook
	listed bool // it is part of a ruleList
	tabled bool // it is part of a prefixTable

	op    Op            // differs from action.op if the action was reduced to a simpler one
	fold  bool          // prefixes ignore ASCII case
	slash slashMode     // for prefix actions
	args  []string      // the text to insert, escaped
	match []string      // the canonical prefixes or unescaped query names to look for
	sub   *substitution // for regular expressions and path templates
}

// touches returns the components that s can change.
func (s *step) touches() Changes {
	changes := opInfo[s.op].touches
	if s.sub != nil && s.sub.usesQuery() {
		changes |= QueryChanged
	}
	if s.sub != nil && s.sub.url != nil && s.sub.url.toHost != nil {
		changes |= HostChanged
	}
	return changes
}

// segments returns the argument of StripPathSegments, or 0 if it is not a number.
func (s *step) segments() int {
	n, err := strconv.Atoi(s.action.args[0])
	if err != nil {
		return 0
	}
	return n
}

// bySegment reports whether the prefixes of s match only whole segments.
func (s *step) bySegment() bool { return s.op == OpTrimPathPrefix || s.op == OpReplacePathPrefix }

// isPrefixAction reports whether s trims or replaces a prefix.
func (s *step) isPrefixAction() bool {
	return s.bySegment() || s.op == OpTrimPathText || s.op == OpReplacePathText
}

// cutPrefix reports whether prefix number arg of s matches path, and how many bytes it takes.
func (s *step) cutPrefix(path string, arg int) (n int, ok bool) {
	n, ok = escape.CutPrefix(path, s.match[arg], s.fold)
	return n, ok && (!s.bySegment() || pathForm{text: path[n:]}.onBoundary(s.slash == needsSlash))
}

// ruleError attributes err to the whole rule.
func (s *step) ruleError(err error) *RuleError {
	return &RuleError{Index: s.rule, Origin: s.origin, Op: s.action.op, Offset: -1, Err: err}
}

// A slashMode says how a prefix action treats the slash after its prefix. Only
// patterns that were reduced to a prefix action use a mode other than
// mergeSlash.
type slashMode uint8

const (
	mergeSlash slashMode = iota // a double slash at the join becomes one
	needsSlash                  // the prefix must be followed by a slash
)

// with returns the replacement of a prefix action.
func (s *step) with() string {
	if len(s.args) == 0 {
		return ""
	}
	return s.args[0]
}

// engine returns the engine of s, or nil if s has no expression that needs one.
func (s *step) engine() *engine { return s.sub.engine() }
