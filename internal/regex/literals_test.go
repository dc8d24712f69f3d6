package regex

import (
	"regexp/syntax"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/testseed"
)

func TestLiteralsAgreeWithWaysThatAreCopied(t *testing.T) {
	tokens := strings.Fields(`^ $ / / a bc 1 % %2 %2f [ab] [a-h] [^\s\S] é ( ( (?: ) ) (x) (y|) ((a)|b){2} | ? ?? {2} (?i)`)
	random := testseed.Rand(t, 3, 4)
	found := 0
	for range 20_000 {
		text := "^/"
		for range random.IntN(8) {
			text += tokens[random.IntN(len(tokens))]
		}
		e, fault := Parse(text + "$")
		if fault != nil {
			continue
		}
		e, _ = e.EitherCase()
		want := slowLiterals(e, 16)
		require.Equal(t, want, e.Literals(16), e.text)
		found += min(len(want), 1)
	}
	require.Greater(t, found, 2000)
}

func TestWorkOfLiteralsIsLinear(t *testing.T) {
	c := cost.NewCounter(t)
	for name, piece := range map[string]string{"groups": "(x)", "escapes": "%2f", "folded text": "(?i:1)2"} {
		c.Linear(name, 300, func(n int) func() {
			e, _ := Parse("^/[a-p]" + strings.Repeat(piece, n) + "$")
			e, _ = e.EitherCase()
			return func() { require.Len(t, e.Literals(16), 16) }
		})
	}
}

// slowLiterals is Literals with a copy of the whole path and all captures in each way.
func slowLiterals(e *Expr, limit int) []Literal {
	tree := e.tree.Simplify()
	isEndless := func(re *syntax.Regexp) bool { return re.Op == syntax.OpStar || re.Op == syntax.OpPlus }
	if find(tree, func(re *syntax.Regexp) bool { return re.Op == syntax.OpEndText }) == nil || find(tree, isEndless) != nil {
		return nil // this saves most expressions the search
	}
	x := slowExpander{limit: limit}
	ways := x.follow(tree, slowWay{Literal: Literal{Captures: slices.Repeat([]int{-1}, 2*e.Groups())}})
	if x.failed || slices.ContainsFunc(ways, func(w slowWay) bool { return !w.began || !w.ended }) {
		return nil
	}
	var paths []Literal
	for _, w := range ways {
		// Of two ways to one path, the expression prefers the earlier.
		isNew := !slices.ContainsFunc(paths, func(l Literal) bool { return l.Path == w.Path })
		if isNew && strings.HasPrefix(w.Path, "/") {
			paths = append(paths, w.Literal)
		}
	}
	return paths
}

// A slowWay is what one choice among the alternatives of an expression has matched so far.
type slowWay struct {
	Literal
	began, ended bool // it has passed ^, and $
}

// A slowExpander lists the ways through an expression, in the order in which that tries them.
type slowExpander struct {
	limit  int
	failed bool // there are too many, or the expression has something that is not a literal or a choice
}

// follow returns the ways in which w can continue through re.
func (x *slowExpander) follow(re *syntax.Regexp, w slowWay) []slowWay {
	if x.failed {
		return nil
	}
	switch re.Op {
	case syntax.OpEmptyMatch:
		return []slowWay{w}
	case syntax.OpBeginText:
		x.failed = w.Path != ""
		w.began = true
		return []slowWay{w}
	case syntax.OpEndText:
		w.ended = true
		return []slowWay{w}
	case syntax.OpLiteral:
		return x.followLiteral(re, w)
	case syntax.OpCharClass:
		return x.followClass(re.Rune, w)
	case syntax.OpCapture:
		ways := x.follow(re.Sub[0], w)
		for i := range ways {
			ways[i].Captures = slices.Clone(ways[i].Captures)
			ways[i].Captures[2*re.Cap-2], ways[i].Captures[2*re.Cap-1] = len(w.Path), len(ways[i].Path)
		}
		return ways
	case syntax.OpQuest:
		if isGreedy(re, syntax.OpQuest) {
			return x.join(x.follow(re.Sub[0], w), []slowWay{w})
		}
		return x.join([]slowWay{w}, x.follow(re.Sub[0], w))
	case syntax.OpAlternate:
		var ways []slowWay
		for _, sub := range re.Sub {
			ways = x.join(ways, x.follow(sub, w))
		}
		return ways
	case syntax.OpConcat:
		ways := []slowWay{w}
		for _, sub := range re.Sub {
			ways = x.followEach(ways, func(w slowWay) []slowWay { return x.follow(sub, w) })
		}
		return ways
	}
	x.failed = true
	return nil
}

// join returns the ways of a and then those of b, unless they are too many.
func (x *slowExpander) join(a, b []slowWay) []slowWay {
	if len(a)+len(b) > x.limit {
		x.failed = true
		return nil
	}
	return append(a, b...)
}

// followEach returns the ways in which each of ways continues.
func (x *slowExpander) followEach(ways []slowWay, next func(slowWay) []slowWay) (all []slowWay) {
	for _, w := range ways {
		all = x.join(all, next(w))
	}
	return all
}

func (x *slowExpander) followLiteral(re *syntax.Regexp, w slowWay) []slowWay {
	if !folds(re) {
		return []slowWay{x.extend(w, string(re.Rune))}
	}
	ways := []slowWay{w}
	for _, r := range re.Rune {
		lower, upper := string(unicode.ToLower(r)), string(unicode.ToUpper(r))
		ways = x.followEach(ways, func(w slowWay) []slowWay {
			if lower == upper || endsInsideEscape(w.Path) {
				x.failed = x.failed || w.ended
				w.Path += upper
				return []slowWay{w}
			}
			return []slowWay{x.extend(w, lower), x.extend(w, upper)}
		})
	}
	return ways
}

func (x *slowExpander) followClass(ranges []rune, w slowWay) (ways []slowWay) {
	for i := 0; i < len(ranges); i += 2 {
		for r := ranges[i]; r <= ranges[i+1] && !x.failed; r++ {
			ways = x.join(ways, []slowWay{x.extend(w, string(r))})
		}
	}
	return ways
}

// extend returns w with text that has to match in this very case. That is not possible after the
// end, and a Literal cannot express it for a letter in an escape.
func (x *slowExpander) extend(w slowWay, text string) slowWay {
	start := len(w.Path)
	w.Path += text
	for i := start; i < len(w.Path); i++ {
		isLetter := escape.IsHex(w.Path[i]) && w.Path[i] > '9'
		x.failed = x.failed || w.ended || isLetter && endsInsideEscape(w.Path[:i])
	}
	return w
}
