package automata

// Building a Filter, a graph of states that finds the expressions which may match a path; see filter.go.
// addTree adds one expression, and follow turns its syntax tree into states, from left to right.
//
// The graph may accept more texts than its expressions do, but never fewer. It ignores the case of literals
// and all assertions except ^ and $, and it treats a repeated group as a repeated class: (ab)* becomes [ab]*.
//
// The rest is only for speed. A pass over a path finds the right literal successor of a state with one look-up, but
// has to try every other successor. So a small class or a choice may be "spelled out" as literals. ^/[ab]/x\d+[cd]
// has the two "spellings" /a/x and /b/x, which meet again in a "join" so that they can share the rest:
//
//	start ── "/" ─┬─ "a" ── "/x" ─┬─ join ── \d+ ── [cd]
//	              └─ "b" ── "/x" ─┘
//
// Spellings cost states, so a class gets them in only two places (prefersLiterals). One is where only literals come
// before, as for [ab]. The other is a "crowded" state: [cd] would be spelled out if two classes followed \d+ already.

import (
	"math"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/match/regex"
)

const (
	crowdedSuccessors = 2                // a state is crowded if at least so many successors are not literals
	maxSpellings      = 16               // the most spellings of one expression that are followed at once
	maxSpelledStates  = 2 * maxSpellings // an expression that has added so many states is no longer spelled out
)

// FewStates is the FilterBuilder.MostStates for Lint and for untrusted rules. Ordinary expressions need far fewer.
const FewStates = 64

// Repeats is for a rare case, and can be skipped at a first reading. Many Filters, such as one for each host, may
// have the same expression with a large repeat, such as \w{1000}. The limits on loading count it only once, so only
// the first Filter gets states for all repetitions. Later ones "shorten" it to its first repetitions and \w*.
//
// A shortened expression is a candidate for more paths, on which a request's Budget would pay for running it. So
// the Budget can check again with an "unshortened" Filter of that expression alone. An expression is
//
//	absent              until a Filter finds it large
//	mapped to nil       from then on, so that later Filters shorten it
//	mapped to a Filter  once one of those has needed the unshortened Filter, which they then share
type Repeats map[string]*Filter

// modestStates returns how many states expr may add without counting as large. Only counted repeats need more.
func modestStates(expr string) int { return max(256, 2*len(expr)) }

// A FilterBuilder collects the expressions of a Filter, which numbers them from 0. The zero value is empty.
//
// A state gets all its predecessors when it is created. It therefore stands for a fixed set of
// texts, and any expression can share it.
type FilterBuilder struct {
	Repeats Repeats      // nil unless several Filters can have the same expression
	Cache   *regex.Cache // may be nil
	// MostStates, unless it is 0, is for a Filter that should rather be small than rule out all that it can.
	// Once an expression has added so many states, the rest of each sequence or repeat counts as any text.
	MostStates int

	graph          // the states; see filter_graph.go
	ends  []*state // for each expression, the state in which it ends
	items []item

	statesBefore int // how many states there were when the current expression began
	shortenAfter int // how many states it may add before its repeats are shortened; see Repeats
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
		tree = &syntax.Regexp{Op: syntax.OpBeginText} // a lone ^ matches every path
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
	if e.Regexp != nil { // e was added to another Filter before
		return nil
	}
	e.Regexp, err = compile(expr, tree)
	if err == nil {
		e.mostStates = b.MostStates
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

// addTree adds a parsed expression. e is nil unless a Budget has to pay for it. The three ifs are for Repeats.
func (b *FilterBuilder) addTree(expr string, tree *syntax.Regexp, e *Priced) {
	b.begin()
	b.statesBefore, b.shortenAfter = len(b.byLiterals), math.MaxInt // byLiterals has an entry for each state
	unshortened, isKnownLarge := b.Repeats[expr]
	if isKnownLarge { // an earlier Filter has all the repetitions
		b.shortenAfter = modestStates(expr)
	}
	if isKnownLarge && unshortened == nil && e != nil { // only a Budget uses the unshortened Filter
		unshortened = NewFilter([]string{expr})
	}
	// Add the states. They begin at b.anywhere, the .* that is implied before an expression without ^.
	end := b.join(b.follow([]*state{b.anywhere}, tree))
	b.ends, b.items = append(b.ends, end), append(b.items, item{priced: e, unshortened: unshortened})
	// Tell later Filters that expr is large. If this Filter is the first to find that out, unshortened is still nil.
	if isKnownLarge || b.Repeats != nil && b.newStates() > modestStates(expr) {
		b.Repeats[expr] = unshortened
	}
}

// newStates returns how many states the current expression has added.
func (b *FilterBuilder) newStates() int { return len(b.byLiterals) - b.statesBefore }

func (b *FilterBuilder) isFull() bool { return b.MostStates > 0 && b.newStates() >= b.MostStates }

// follow adds the states for re behind each of the states at, and returns the states in which re ends. at has
// one state for each spelling so far: in the example, \d+ is followed at both "/x". follow may modify at.
func (b *FilterBuilder) follow(at []*state, re *syntax.Regexp) []*state {
	switch re.Op {
	case syntax.OpBeginText: // ^ takes the implied .* away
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
			if b.isFull() {
				at = b.followEach(at, starState, allASCII)
				break
			}
			at = b.follow(at, sub)
		}
	case syntax.OpAlternate:
		at = b.followAny(at, re.Sub)
	case syntax.OpQuest:
		at = b.followAny(at, []*syntax.Regexp{{Op: syntax.OpEmptyMatch}, re.Sub[0]})
	case syntax.OpStar: // alphabet gives the bytes that re can consume, such as [ab] for (ab)*
		at = b.followEach(at, starState, alphabet(re))
	case syntax.OpPlus:
		at = b.followPlus(at, re.Sub[0])
	case syntax.OpRepeat:
		at = b.followRepeat(at, re)
	}
	return b.joinOrKeepApart(at, b.prefersLiterals)
}

// joinOrKeepApart takes the states in which the spellings end, and returns either their join or those states.
// The spellings stay apart if needsSpellings holds for one of the states, and they are few enough. But if another
// expression has made their join already, that join is used, because a pass has to try it anyway.
func (b *FilterBuilder) joinOrKeepApart(at []*state, needsSpellings func(*state) bool) []*state {
	if len(at) == 1 {
		return at
	}
	slices.SortFunc(at, func(p, q *state) int { return int(p.id - q.id) })
	at = slices.Compact(at)
	if b.maySpell(len(at)) && slices.ContainsFunc(at, needsSpellings) && !b.hasJoin(at) {
		return at
	}
	return append(at[:0], b.join(at))
}

// maySpell reports whether the current expression can go on in so many spellings.
func (b *FilterBuilder) maySpell(width int) bool {
	return width <= maxSpellings && b.newStates() < maxSpelledStates
}

func (s *state) isCrowded() bool { return len(s.next)-int(s.literals) >= crowdedSuccessors }

// prefersLiterals reports whether s is one of the two places behind which spellings are made and kept apart. In the
// example, it keeps "a" and "b" apart, so that each gets its own "/x".
func (b *FilterBuilder) prefersLiterals(s *state) bool { return b.byLiterals[s.id] || s.isCrowded() }

// followEach is follow for a class, a repeated class or $: each spelling goes on to a state of that kind.
func (b *FilterBuilder) followEach(at []*state, kind stateKind, class asciiSet) []*state {
	// Join the spellings first, so that one \d+ serves both in the example. They stay apart if one of them ends in a
	// crowded state. They also stay apart before $, where a join would give Filter.Quick a needless side candidate.
	if kind != endState {
		at = b.joinOrKeepApart(at, (*state).isCrowded)
	}
	// An unanchored expression may begin with something that rules out next to nothing, such as [^/]+. A pass
	// would have to try that at every position, so it is left out.
	const mostBytes = 120 // of the 128 in ASCII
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
	// one, so a rune outside ASCII never matches an ASCII byte. It therefore becomes an empty class.
	// No pass gets beyond that class, so the rest of the literal is dropped. A pass that meets the rune gives up.
	if end := slices.IndexFunc(literal, func(r rune) bool { return r >= utf8.RuneSelf }); end >= 0 {
		return b.followEach(b.followLiteral(at, literal[:end]), classState, asciiSet{})
	}
	text := strings.ToLower(string(literal))
	for i, s := range at {
		at[i] = b.afterLiteral(s, text)
	}
	return at
}

// followClass is follow for a class, which it spells out if that is wanted and the class is small.
func (b *FilterBuilder) followClass(at []*state, class asciiSet) (reached []*state) {
	width := len(at) * class.lowered().size() // the spellings that would result: 1 × 2 for [ab] in the example
	// If another expression has left a state for this very class, sharing that state adds no successor.
	wantsSpelling := func(s *state) bool { return b.prefersLiterals(s) && !b.hasEdge(s, classState, class) }
	if width == 0 || !b.maySpell(width) || !slices.ContainsFunc(at, wantsSpelling) {
		return b.followEach(at, classState, class)
	}
	for _, member := range class.lowered().members() {
		reached = append(reached, b.followLiteral(slices.Clone(at), []rune{member})...)
	}
	return reached
}

// followAny is follow for a choice such as ab|cd. Each alternative continues each spelling, so if that would make
// too many, the spellings so far are joined first.
func (b *FilterBuilder) followAny(at []*state, alternatives []*syntax.Regexp) (reached []*state) {
	if !b.maySpell(len(at) * len(alternatives)) {
		at = []*state{b.join(at)}
	}
	for _, re := range alternatives {
		reached = append(reached, b.follow(slices.Clone(at), re)...)
	}
	return reached
}

// followPlus is follow for body+. A repeated class is one state. Any other body is followed once, and its
// further repetitions become a repeated class of all the bytes that it can consume.
func (b *FilterBuilder) followPlus(at []*state, body *syntax.Regexp) []*state {
	switch body.Op {
	case syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return b.followEach(at, plusState, alphabet(body))
	}
	return b.followEach(b.follow(at, body), starState, alphabet(body))
}

// followRepeat is follow for x{n,m}. It adds the required copies of x, and one repeated class for the others.
func (b *FilterBuilder) followRepeat(at []*state, re *syntax.Regexp) []*state {
	n := 0
	for ; n < re.Min && b.newStates() < b.shortenAfter && !b.isFull(); n++ {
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
	f := &Filter{start: b.start, states: len(b.byLiterals), hasEscapes: b.hasEscapes}
	f.nextTwin, f.items = make([]int32, len(b.ends)), slices.Clone(b.items)
	// Chain the expressions that end in the same state. Going backwards leaves the lowest index in front.
	for i, end := range slices.Backward(b.ends) {
		end.isShared = end.accepts != none
		f.nextTwin[i], end.accepts = end.accepts, int32(i)
	}
	b.finish()
	return f
}
