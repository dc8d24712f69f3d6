package automata

// Building a Filter. A Filter accepts more texts than its expressions do. It ignores the case of
// literals and all assertions except ^ and $, and it treats a repeated group as a repeated character
// class, so that (ab)* becomes [ab]*.

import (
	"math"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/regex"
)

// A pass chooses among the literal successors of a state at once, but has to try each of the others.
// The builder therefore spells out small classes and alternatives at the beginning of an expression,
// and wherever a state has many other successors. A thousand expressions such as
// ^/(shop|store-7)/item-7/ then part ways in their literals.
const (
	crowd      = 2            // the successors other than literals from which on a state has many
	maxWidth   = 16           // the most spellings of one expression that are followed at once
	maxSpelled = 2 * maxWidth // the new states of one expression after which it is no longer spelled out
)

// Repeats has the expressions whose counted repeats have taken many states in one of the Filters of a
// list or table. The limit on growth counts such an expression once, however many hosts have it. So the
// later Filters spell out only its first repetitions, and treat the others as a repeated class.
//
// The values are exact Filters of one expression each, which those share. They are nil until one is needed.
type Repeats map[string]*Filter

// modestStates returns how many states an expression may take in every Filter. That is enough for one
// that has not grown in the sense of package regex.
func modestStates(expr string) int { return max(256, 2*len(expr)) }

// A FilterBuilder collects the expressions of a Filter, which numbers them from 0. The zero value is
// empty.
//
// A state gets all its predecessors when it is created. It therefore stands for a fixed set of
// texts, and any expression can share it.
type FilterBuilder struct {
	Repeats Repeats      // nil unless several Filters can have the same expression
	Cache   *regex.Cache // may be nil

	graph
	ends  []*state // of each expression
	items []item

	statesBefore int // how many there were when the current expression began
	mostStates   int // that it may add by counted repeats
}

// NewFilter returns a Filter for expressions in the syntax of package regexp. An invalid one is a
// candidate for every path.
func NewFilter(exprs []string) *Filter {
	var b FilterBuilder
	for _, expr := range exprs {
		b.Add(expr)
	}
	return b.Filter()
}

// Add adds an expression as [NewFilter] does.
func (b *FilterBuilder) Add(expr string) {
	tree, err := b.Cache.Tree(expr)
	if err != nil {
		tree = &syntax.Regexp{Op: syntax.OpBeginText}
	}
	b.addTree(expr, tree, nil)
}

// Compile adds an expression that a [Budget] has to pay for. It also sets e.Regexp, which
// saves parsing expr twice.
func (b *FilterBuilder) Compile(e *Priced, expr string) error {
	tree, err := b.Cache.Tree(expr)
	if err != nil {
		return err
	}
	b.addTree(expr, tree, e)
	if e.Regexp == nil { // or another Filter has it too
		e.Regexp, err = compile(expr, tree)
	}
	return err
}

// AddPrefix adds an expression for the paths that begin with an ASCII text. With bySegment, a slash or
// the end of the path has to follow.
func (b *FilterBuilder) AddPrefix(text string, bySegment bool) {
	b.begin()
	text = strings.ToLower(text)
	end := b.afterLiteral(b.start, text)
	if bySegment {
		end = b.join([]*state{b.afterLiteral(end, "/"), b.after(end, endState, asciiSet{})})
	}
	b.ends, b.items = append(b.ends, end), append(b.items, item{prefix: text, bySegment: bySegment})
}

func (b *FilterBuilder) addTree(expr string, tree *syntax.Regexp, e *Priced) {
	b.begin()
	b.statesBefore, b.mostStates = len(b.leading), math.MaxInt
	exact, isCopy := b.Repeats[expr]
	if isCopy {
		b.mostStates = modestStates(expr)
	}
	if isCopy && exact == nil && e != nil {
		exact = NewFilter([]string{expr})
	}
	end := b.join(b.follow([]*state{b.anywhere}, tree))
	b.ends, b.items = append(b.ends, end), append(b.items, item{priced: e, exact: exact})
	if isCopy || b.Repeats != nil && b.newStates() > modestStates(expr) {
		b.Repeats[expr] = exact
	}
}

// newStates returns how many states the current expression has added.
func (b *FilterBuilder) newStates() int { return len(b.leading) - b.statesBefore }

// follow returns the states that are reached by matching re in one of the states at, which it may modify.
func (b *FilterBuilder) follow(at []*state, re *syntax.Regexp) []*state {
	switch re.Op {
	case syntax.OpBeginText:
		if i := slices.Index(at, b.anywhere); i >= 0 {
			at[i] = b.start
		}
	case syntax.OpEndText:
		at = b.followEach(at, endState, asciiSet{})
	case syntax.OpLiteral:
		at = b.followLiteral(at, re.Rune)
	case syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		at = b.followClass(at, alphabet(re))
	case syntax.OpConcat, syntax.OpCapture:
		for _, sub := range re.Sub {
			at = b.follow(at, sub)
		}
	case syntax.OpAlternate:
		at = b.followAny(at, re.Sub)
	case syntax.OpQuest:
		at = b.followAny(at, []*syntax.Regexp{{Op: syntax.OpEmptyMatch}, re.Sub[0]})
	case syntax.OpStar:
		at = b.followEach(at, starState, alphabet(re))
	case syntax.OpPlus:
		at = b.followPlus(at, re.Sub[0])
	case syntax.OpRepeat:
		at = b.followRepeat(at, re)
	}
	return b.narrow(at, b.prefersLiterals)
}

// narrow joins the states at, unless that would give a new successor to one for which avoid is true.
func (b *FilterBuilder) narrow(at []*state, avoid func(*state) bool) []*state {
	if len(at) == 1 {
		return at
	}
	slices.SortFunc(at, func(p, q *state) int { return int(p.id - q.id) })
	at = slices.Compact(at)
	if b.maySpell(len(at)) && slices.ContainsFunc(at, avoid) && !b.hasJoin(at) {
		return at
	}
	return append(at[:0], b.join(at))
}

// maySpell reports whether the current expression can go on in so many spellings.
func (b *FilterBuilder) maySpell(width int) bool {
	return width <= maxWidth && b.newStates() < maxSpelled
}

func (s *state) isCrowded() bool { return len(s.next)-int(s.literals) >= crowd }

func (b *FilterBuilder) prefersLiterals(s *state) bool { return b.leading[s.id] || s.isCrowded() }

func (b *FilterBuilder) followEach(at []*state, kind stateKind, class asciiSet) []*state {
	if kind != endState {
		at = b.narrow(at, (*state).isCrowded)
	}
	// What an unanchored expression begins with may rule out next to nothing, as with [^/]+, and a
	// pass would have to try it at every position.
	const mostBytes = 120
	isVague := kind == starState || class.size() > mostBytes
	for i, s := range at {
		if s != b.anywhere || !isVague {
			at[i] = b.after(s, kind, class)
		}
	}
	return at
}

func (b *FilterBuilder) followLiteral(at []*state, literal []rune) []*state {
	// In a case-insensitive literal, the parser stores the ASCII form of a letter if it has
	// one, so a rune outside ASCII never matches an ASCII byte.
	if end := slices.IndexFunc(literal, func(r rune) bool { return r >= utf8.RuneSelf }); end >= 0 {
		return b.followEach(b.followLiteral(at, literal[:end]), classState, asciiSet{})
	}
	text := strings.ToLower(string(literal))
	for i, s := range at {
		at[i] = b.afterLiteral(s, text)
	}
	return at
}

func (b *FilterBuilder) followClass(at []*state, class asciiSet) (reached []*state) {
	width := len(at) * class.lowered().size()
	wantsSpelling := func(s *state) bool { return b.prefersLiterals(s) && !b.hasEdge(s, classState, class) }
	if width == 0 || !b.maySpell(width) || !slices.ContainsFunc(at, wantsSpelling) {
		return b.followEach(at, classState, class)
	}
	for _, member := range class.lowered().members() {
		reached = append(reached, b.followLiteral(slices.Clone(at), []rune{member})...)
	}
	return reached
}

func (b *FilterBuilder) followAny(at []*state, alternatives []*syntax.Regexp) (reached []*state) {
	if !b.maySpell(len(at) * len(alternatives)) {
		at = []*state{b.join(at)}
	}
	for _, re := range alternatives {
		reached = append(reached, b.follow(slices.Clone(at), re)...)
	}
	return reached
}

func (b *FilterBuilder) followPlus(at []*state, body *syntax.Regexp) []*state {
	switch body.Op {
	case syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return b.followEach(at, plusState, alphabet(body))
	}
	return b.followEach(b.follow(at, body), starState, alphabet(body))
}

func (b *FilterBuilder) followRepeat(at []*state, re *syntax.Regexp) []*state {
	n := 0
	for ; n < re.Min && b.newStates() < b.mostStates; n++ {
		at = b.follow(at, re.Sub[0])
	}
	if n == re.Max {
		return at
	}
	return b.followEach(at, starState, alphabet(re))
}

// Filter returns the Filter. b must not be used afterwards.
func (b *FilterBuilder) Filter() *Filter {
	b.begin()
	f := &Filter{start: b.start, states: len(b.leading), hasEscapes: b.hasEscapes}
	f.twins, f.items = make([]int32, len(b.ends)), slices.Clone(b.items)
	for i, end := range slices.Backward(b.ends) {
		end.isShared = end.accepts != none
		f.twins[i], end.accepts = end.accepts, int32(i)
	}
	b.finish()
	return f
}
