package regex

// Expressions that are a prefix in disguise.

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/text/escape"
)

// A Shape is an expression that consists of literal text and a well-known tail.
type Shape struct {
	Anchored bool   // it begins with ^
	Prefix   string // the text, that of literal groups included; may be empty
	Fold     bool   // the letters of Prefix match in either case
	Tail     Tail
	End      bool // it ends with $
	Slash    int  // the group that captures the slash of the tail; 0: none
	Rest     int  // the group that captures the rest of the path; 0: none
}

// A Tail is what follows the text of a Shape. Its groups need not capture.
type Tail int8

// The tails. Only the first two can follow a Prefix that ends with a slash.
const (
	NoTail            Tail = iota
	AnyTail                // (.*)
	BoundaryTail           // (/|$)
	SegmentTail            // (/|$)(.*)
	SubpathTail            // (/.*)?
	OptionalSlashTail      // /?(.*)
)

// Shape returns the shape of e, if it has one.
func (e *Expr) Shape() (Shape, bool) { return e.shape((*Shape).setTail) }

// WithGreedyEnd returns e with a greedy tail in place of a lazy one before the final $, as in
// ^/a/(.*?)$ or ^/a(/.*?)??$. Both have to take the whole rest of the path, so they capture the same.
func (e *Expr) WithGreedyEnd() *Expr {
	last := len(e.parts) - 2
	if last < 0 || !e.EndAnchored() || find(e.parts[last], isLazy) == nil {
		return e
	}
	tail := greedyCopy(e.parts[last])
	if !isAny(tail) && !isSubpath(tail) && !isSlashAndAny(tail) {
		return e
	}
	greedy := *e
	greedy.parts = slices.Clone(e.parts)
	greedy.parts[last] = tail
	return &greedy
}

// BeforeSubpath is like Shape for text that is followed by (/.*). The Tail is NoTail, and
// Rest captures the slash too.
func (e *Expr) BeforeSubpath() (Shape, bool) {
	return e.shape(func(s *Shape, parts []*syntax.Regexp) bool {
		if len(parts) != 1 || !isSlashAndAny(parts[0]) {
			return false
		}
		s.Rest = parts[0].MaxCap()
		return !strings.HasSuffix(s.Prefix, "/")
	})
}

func (e *Expr) shape(setTail func(*Shape, []*syntax.Regexp) bool) (Shape, bool) {
	s := Shape{Anchored: e.caret}
	parts, exact := e.parts, false
	var prefix strings.Builder
	for ; len(parts) > 0 && inside(parts[0]).Op == syntax.OpLiteral; parts = parts[1:] {
		re := inside(parts[0])
		prefix.WriteString(string(re.Rune))
		if slices.ContainsFunc(re.Rune, unicode.IsLetter) {
			s.Fold, exact = s.Fold || folds(re), exact || !folds(re)
		}
	}
	s.Prefix = prefix.String()
	if n := len(parts); e.EndAnchored() {
		s.End, parts = true, parts[:n-1]
	}
	if s.Fold && exact || !setTail(&s, parts) {
		return Shape{}, false
	}
	if s.Fold {
		s.Prefix = e.spelling(s.Prefix)
	} else if e.fixesCaseOfEscape(s.Prefix) {
		return Shape{}, false
	}
	return s, true
}

// fixesCaseOfEscape reports whether e matches an escape of its literal text in only one letter case,
// whereas a prefix would match both. The parser makes the same literal of %2F and of %2[F], so only
// the text of e tells them apart.
func (e *Expr) fixesCaseOfEscape(literal string) bool {
	for i := range len(literal) {
		if _, isEscape := escape.Octet(literal, i); !isEscape {
			continue
		}
		written := literal[i : i+3]
		hasLetter := strings.ContainsFunc(written, unicode.IsLetter)
		if hasLetter && strings.Count(e.text, written) < strings.Count(literal, written) {
			return true
		}
	}
	return false
}

// setTail sets the tail, or reports that parts are none.
func (s *Shape) setTail(parts []*syntax.Regexp) bool {
	switch n := len(parts); {
	case n == 0:
	case n == 1 && isAny(parts[0]):
		s.Tail, s.Rest = AnyTail, parts[0].MaxCap()
	case strings.HasSuffix(s.Prefix, "/"):
		return false
	case n == 1 && isBoundary(parts[0]) && !s.End:
		s.Tail, s.Slash = BoundaryTail, parts[0].MaxCap()
	case n == 1 && isSubpath(parts[0]):
		s.Tail, s.Rest = SubpathTail, parts[0].MaxCap()
	case n == 2 && isBoundary(parts[0]) && isAny(parts[1]):
		s.Tail, s.Slash, s.Rest = SegmentTail, parts[0].MaxCap(), parts[1].MaxCap()
	case n == 2 && isOptionalSlash(parts[0]) && isAny(parts[1]):
		s.Tail, s.Slash, s.Rest = OptionalSlashTail, parts[0].MaxCap(), parts[1].MaxCap()
	default:
		return false
	}
	return true
}

var withoutOperators = strings.NewReplacer("(?i)", "", "(?i:", "", "(?:", "", "(", "", ")", "", "^", "", `\`, "")

// spelling returns a case-insensitive prefix, which the parser has put in upper
// case, as it was written, or failing that in lower case.
func (e *Expr) spelling(prefix string) string {
	if strings.ContainsFunc(e.text, unicode.IsUpper) {
		text := withoutOperators.Replace(e.text)
		text = text[:min(len(text), len(prefix))]
		if strings.EqualFold(text, prefix) {
			return text
		}
	}
	return Folded(prefix)
}

// Rest returns the number of the group (.*) that e ends with, or 0, and whether
// a match plainly reaches the end of the path. A final (/.*)? counts as reaching it,
// although it need not: ^/a(/.*)? matches only the /a of /ab.
func (e *Expr) Rest() (group int, toEnd bool) {
	if len(e.parts) == 0 {
		return 0, false
	}
	last := e.parts[len(e.parts)-1]
	if isAny(last) {
		return last.MaxCap(), true
	}
	return 0, reachesEnd(last)
}

// reachesEnd reports whether every match of re plainly goes on to the end of the path, or re ends with (/.*)?.
func reachesEnd(re *syntax.Regexp) bool {
	re = inside(re)
	switch {
	case re.Op == syntax.OpConcat:
		return reachesEnd(re.Sub[len(re.Sub)-1])
	case re.Op == syntax.OpAlternate:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !reachesEnd(sub) })
	case isGreedy(re, syntax.OpPlus):
		return re.Sub[0].Op == syntax.OpAnyCharNotNL
	}
	return isAny(re) || isEnd(re) || isSubpath(re)
}

// IsPlainPath reports whether p means the same to an expression and to a prefix:
// it is an absolute path of unreserved and sub-delimiter characters, without
// dot-segments and doubled slashes.
func IsPlainPath(p string) bool {
	if !strings.HasPrefix(p, "/") || strings.Contains(p, "//") {
		return false
	}
	for i := range len(p) {
		if c := p[i]; !escape.IsUnreserved(c) && strings.IndexByte("/!$&'()*+,;=", c) < 0 {
			return false
		}
	}
	return !escape.CountDots(p).Plain.Any()
}

// Remainder takes apart an expression such as ^/a/(.+) or ^/(a/.*?)$, whose last group goes on
// to the end of the path. before is the literal text before the group, and within the one at its
// beginning. group is 0 if e has another form.
func (e *Expr) Remainder() (before, within string, group int) {
	cutLiteral := func(parts []*syntax.Regexp) (string, []*syntax.Regexp) {
		if len(parts) > 0 && parts[0].Op == syntax.OpLiteral && !folds(parts[0]) {
			return string(parts[0].Rune), parts[1:]
		}
		return "", parts
	}
	before, parts := cutLiteral(e.parts)
	if e.EndAnchored() {
		parts = parts[:len(parts)-1]
	}
	if !e.caret || len(parts) != 1 || parts[0].Op != syntax.OpCapture {
		return "", "", 0
	}
	group, parts = parts[0].Cap, parts[0].Sub
	if parts[0].Op == syntax.OpConcat {
		within, parts = cutLiteral(parts[0].Sub)
	}
	run := parts[0]
	isRun := (run.Op == syntax.OpStar || run.Op == syntax.OpPlus) && run.Sub[0].Op == syntax.OpAnyCharNotNL
	if len(parts) != 1 || !isRun || !isGreedy(run, run.Op) && !e.EndAnchored() {
		return "", "", 0
	}
	return before, within, group
}
