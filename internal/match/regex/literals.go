package regex

// Expressions that match only a few literal paths.

import (
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"

	"github.com/readdress/readdress/internal/text/escape"
)

// A Literal is one of the paths that an expression matches.
type Literal struct {
	// Path has the hexadecimal digits of its escapes in upper case. They match in either case.
	Path string
	// Captures has the start and end of each group in Path, or twice -1 for one that captured nothing.
	Captures []int
}

// Literals returns the paths that e matches, as /old and /old/ for ^/old/?$, if it is anchored at
// both ends and there are at most limit ways through it. Otherwise it returns nil. Texts that do
// not begin with a slash are left out. e must be the result of ForPaths. For a given limit, the
// time is linear in the instructions of e.
func (e *Expr) Literals(limit int) []Literal {
	tree := e.tree.Simplify()
	isEndless := func(re *syntax.Regexp) bool { return re.Op == syntax.OpStar || re.Op == syntax.OpPlus }
	if find(tree, func(re *syntax.Regexp) bool { return re.Op == syntax.OpEndText }) == nil || find(tree, isEndless) != nil {
		return nil // this saves most expressions the search
	}
	x := expander{limit: limit}
	ways := x.follow(tree, new(way))
	if x.failed || slices.ContainsFunc(ways, func(w *way) bool { return !w.began || !w.ended }) {
		return nil
	}
	var paths []Literal
	for _, w := range ways {
		found := w.literal(e.Groups())
		// Of two ways to one path, the expression prefers the earlier.
		isNew := !slices.ContainsFunc(paths, func(l Literal) bool { return l.Path == found.Path })
		if isNew && strings.HasPrefix(found.Path, "/") {
			paths = append(paths, found)
		}
	}
	e.shareText(paths)
	return paths
}

// shareText makes paths parts of e's text or of one another where it can, because a list of rules
// keeps them by the hundred thousand.
func (e *Expr) shareText(paths []Literal) {
	for i := range paths {
		path := &paths[i].Path
		if at := strings.Index(e.text, *path); at >= 0 {
			*path = e.text[at:][:len(*path)]
		} else if strings.HasPrefix(paths[0].Path, *path) {
			*path = paths[0].Path[:len(*path)]
		}
	}
}

// A way is what one choice among the alternatives of an expression has matched so far. It has only
// its latest piece and shares the others, so that a step costs the same however long the way is.
type way struct {
	before *way
	text   string
	slot   int32 // one more than the index in Literal.Captures of the offset at this point, or 0
	wayState
}

// A wayState is what the next step has to know about all pieces of a way.
type wayState struct {
	hasText      bool
	began, ended bool  // it has passed ^, and $
	digits       uint8 // that an escape at its end still lacks
}

// then returns w with a further piece, which may be empty.
func (w *way) then(text string) *way {
	next := &way{before: w, text: text, wayState: w.wayState}
	for i := range len(text) {
		next.read(text[i])
	}
	return next
}

func (s *wayState) read(c byte) {
	s.hasText = true
	if c == '%' {
		s.digits = 2
	} else if s.digits > 0 {
		s.digits--
	}
}

// mark returns w with its current offset at an index of Literal.Captures.
func (w *way) mark(index int) *way {
	return &way{before: w, slot: int32(index + 1), wayState: w.wayState}
}

// literal puts the pieces of w together, from the last to the first.
func (w *way) literal(groups int) Literal {
	end := 0
	for piece := w; piece != nil; piece = piece.before {
		end += len(piece.text)
	}
	path, captures := make([]byte, end), slices.Repeat([]int{-1}, 2*groups)
	for piece := w; piece != nil; piece = piece.before {
		if piece.slot > 0 && captures[piece.slot-1] < 0 { // a repeated group keeps its last match
			captures[piece.slot-1] = end
		}
		end -= len(piece.text)
		copy(path[end:], piece.text)
	}
	return Literal{Path: string(path), Captures: captures}
}

// An expander lists the ways through an expression, in the order in which that tries them.
type expander struct {
	limit  int
	failed bool // there are too many, or the expression has something that is not a literal or a choice
}

// follow returns the ways in which w can continue through re.
func (x *expander) follow(re *syntax.Regexp, w *way) []*way {
	if x.failed {
		return nil
	}
	switch re.Op {
	case syntax.OpEmptyMatch:
		return []*way{w}
	case syntax.OpBeginText:
		x.failed = w.hasText
		w = w.then("")
		w.began = true
		return []*way{w}
	case syntax.OpEndText:
		w = w.then("")
		w.ended = true
		return []*way{w}
	case syntax.OpLiteral:
		return x.followLiteral(re, w)
	case syntax.OpCharClass:
		return x.followClass(re.Rune, w)
	case syntax.OpCapture:
		ways := x.follow(re.Sub[0], w.mark(2*re.Cap-2))
		for i := range ways {
			ways[i] = ways[i].mark(2*re.Cap - 1)
		}
		return ways
	case syntax.OpQuest:
		if isGreedy(re, syntax.OpQuest) {
			return x.join(x.follow(re.Sub[0], w), []*way{w})
		}
		return x.join([]*way{w}, x.follow(re.Sub[0], w))
	case syntax.OpAlternate:
		var ways []*way
		for _, sub := range re.Sub {
			ways = x.join(ways, x.follow(sub, w))
		}
		return ways
	case syntax.OpConcat:
		ways := []*way{w}
		for _, sub := range re.Sub {
			ways = x.followEach(ways, func(w *way) []*way { return x.follow(sub, w) })
		}
		return ways
	}
	x.failed = true
	return nil
}

// join returns the ways of a and then those of b, unless they are too many.
func (x *expander) join(a, b []*way) []*way {
	if len(a)+len(b) > x.limit {
		x.failed = true
		return nil
	}
	return append(a, b...)
}

// followEach returns the ways in which each of ways continues.
func (x *expander) followEach(ways []*way, next func(*way) []*way) (all []*way) {
	if len(ways) == 1 {
		return next(ways[0])
	}
	all = make([]*way, 0, len(ways))
	for _, w := range ways {
		all = x.join(all, next(w))
	}
	return all
}

func (x *expander) followLiteral(re *syntax.Regexp, w *way) []*way {
	if !folds(re) {
		return []*way{x.extend(w, string(re.Rune))}
	}
	ways := []*way{w}
	for _, r := range re.Rune {
		lower, upper := string(unicode.ToLower(r)), string(unicode.ToUpper(r))
		ways = x.followEach(ways, func(w *way) []*way {
			if lower == upper || w.digits > 0 {
				x.failed = x.failed || w.ended
				return []*way{w.then(upper)}
			}
			return x.join([]*way{x.extend(w, lower)}, []*way{x.extend(w, upper)})
		})
	}
	return ways
}

func (x *expander) followClass(ranges []rune, w *way) (ways []*way) {
	for i := 0; i < len(ranges); i += 2 {
		for r := ranges[i]; r <= ranges[i+1] && !x.failed; r++ {
			ways = x.join(ways, []*way{x.extend(w, string(r))})
		}
	}
	return ways
}

// extend returns w with text that has to match in this very case. That is not possible after the
// end, and a Literal cannot express it for a letter in an escape.
func (x *expander) extend(w *way, text string) *way {
	state := w.wayState
	for _, c := range []byte(text) {
		isLetter := escape.IsHex(c) && c > '9'
		x.failed = x.failed || w.ended || isLetter && state.digits > 0
		state.read(c)
	}
	return &way{before: w, text: text, wayState: state}
}
