package regular

import (
	"encoding/binary"
	"iter"
	"regexp/syntax"
	"slices"
	"unicode"
	"unicode/utf8"
)

// A Regexp is a compiled expression. It is not safe for concurrent use.
type Regexp struct {
	// Unicode is set if the expression tells characters beyond ASCII apart. Results
	// then hold for ASCII texts only.
	Unicode bool

	tree        *syntax.Regexp
	inst        []syntax.Inst
	chars       []charSet // that each instruction consumes
	start       uint32    // of a match that begins here
	search      uint32    // of a match that begins here or later
	looksAround bool      // it has an assertion about words or lines

	seen []int // the round in which follow last visited each instruction
	turn int
}

// Compile parses an expression in the syntax of package regexp.
func Compile(expr string) (*Regexp, error) {
	tree, err := syntax.Parse(expr, syntax.Perl)
	if err != nil {
		return nil, err
	}
	prog, err := syntax.Compile(tree.Simplify())
	if err != nil {
		return nil, err
	}
	re := &Regexp{tree: tree, inst: prog.Inst, start: uint32(prog.Start), search: uint32(prog.Start)}
	if prog.StartCond()&syntax.EmptyBeginText == 0 {
		re.search = uint32(len(re.inst))
		startOrSkip := syntax.Inst{Op: syntax.InstAlt, Out: re.start, Arg: re.search + 1}
		skipOne := syntax.Inst{Op: syntax.InstRuneAny, Out: re.search}
		re.inst = append(re.inst, startOrSkip, skipOne)
	}
	re.chars, re.seen = make([]charSet, len(re.inst)), make([]int, len(re.inst))
	for pc := range re.inst {
		switch in := &re.inst[pc]; in.Op {
		case syntax.InstMatch: // whatever follows a match, the text still has one
			re.chars[pc], in.Out = anyChar, uint32(pc)
		case syntax.InstRuneAny:
			re.chars[pc] = anyChar
		case syntax.InstRuneAnyNotNL:
			re.chars[pc] = anyChar.without(only('\n'))
		case syntax.InstRune, syntax.InstRune1:
			re.chars[pc] = re.charsOf(in)
		case syntax.InstEmptyWidth:
			re.looksAround = re.looksAround || syntax.EmptyOp(in.Arg)&^(syntax.EmptyBeginText|syntax.EmptyEndText) != 0
		}
	}
	return re, nil
}

func (re *Regexp) charsOf(in *syntax.Inst) charSet {
	if in.Op == syntax.InstRune1 && in.Rune[0] < utf8.RuneSelf {
		return only(byte(in.Rune[0]))
	}
	for _, bound := range in.Rune {
		for r := max(bound-1, utf8.RuneSelf); r <= min(bound+1, unicode.MaxRune); r++ {
			if !slices.Contains(beyondASCII[:], r) && in.MatchRune(r) != in.MatchRune(beyondASCII[0]) {
				re.Unicode = true
			}
		}
	}
	return charsWhere(in.MatchRune)
}

// follow yields the instructions that consume a character or match and that pc leads to,
// in order of priority, with the capture slots on the way. It skips those that it has
// visited since re.turn last changed.
func (re *Regexp) follow(pc uint32, here syntax.EmptyOp, slots []uint32, yield func(pc uint32, slots []uint32)) {
	if re.seen[pc] == re.turn {
		return
	}
	re.seen[pc] = re.turn
	switch in := &re.inst[pc]; in.Op {
	case syntax.InstFail:
	case syntax.InstAlt, syntax.InstAltMatch:
		re.follow(in.Out, here, slots, yield)
		re.follow(in.Arg, here, slots, yield)
	case syntax.InstCapture:
		re.follow(in.Out, here, append(slices.Clip(slots), in.Arg), yield)
	case syntax.InstNop, syntax.InstEmptyWidth:
		if syntax.EmptyOp(in.Arg)&^here == 0 {
			re.follow(in.Out, here, slots, yield)
		}
	default:
		yield(pc, slots)
	}
}

// A neighbor is a kind of character that assertions tell apart, with an example.
type neighbor struct {
	example rune
	chars   charSet
}

// edgeOfText is the neighbor before the first character and after the last.
const edgeOfText = -1

func neighbors(looksAround bool) []neighbor {
	if !looksAround {
		return []neighbor{{'a', anyChar}}
	}
	return []neighbor{{'a', wordChars}, {'-', anyChar.without(wordChars).without(only('\n'))}, {'\n', only('\n')}}
}

// A thread is an instruction in one of several expressions.
type thread uint64

func newThread(expr int, pc uint32) thread { return thread(expr)<<32 | thread(pc) }
func (t thread) expr() int                 { return int(t >> 32) }
func (t thread) pc() uint32                { return uint32(t) }

// A threadSet is a sorted list of threads that can be a map key.
type threadSet string

func newThreadSet(threads []thread) threadSet {
	slices.Sort(threads)
	text := make([]byte, 0, 256)
	for _, t := range slices.Compact(threads) {
		text = binary.LittleEndian.AppendUint64(text, uint64(t))
	}
	return threadSet(text)
}

// A group runs expressions side by side.
type group []*Regexp

func (g group) matches(t thread) bool { return g[t.expr()].inst[t.pc()].Op == syntax.InstMatch }

// settle appends the threads that set leads to without reading. Of an expression that has
// matched it keeps only the match, which saves states.
func (g group) settle(dst []thread, set threadSet, here syntax.EmptyOp) []thread {
	expr, first, matched := -1, 0, false
	for ; set != ""; set = set[8:] {
		t := thread(binary.LittleEndian.Uint64([]byte(set[:8])))
		if t.expr() != expr {
			expr, first, matched = t.expr(), len(dst), false
			g[expr].turn++
		}
		g[expr].follow(t.pc(), here, nil, func(pc uint32, _ []uint32) {
			if next := newThread(expr, pc); g.matches(next) {
				dst, matched = append(dst[:first], next), true
			} else if !matched {
				dst = append(dst, next)
			}
		})
	}
	return dst
}

// advance splits chars into the sets that the settled threads cannot tell apart, and
// yields each with the threads that remain after reading it.
func (g group) advance(threads []thread, chars charSet, b *Budget) iter.Seq2[charSet, threadSet] {
	return func(yield func(charSet, threadSet) bool) {
		next := make([]thread, 0, 32)
		for !chars.isEmpty() {
			if !b.Spend(len(threads) / 4) {
				break
			}
			c, alike := chars.pick(), chars
			next = next[:0]
			for _, t := range threads {
				if re := g[t.expr()]; re.chars[t.pc()].has(c) {
					alike, next = alike.and(re.chars[t.pc()]), append(next, newThread(t.expr(), re.inst[t.pc()].Out))
				} else {
					alike = alike.without(re.chars[t.pc()])
				}
			}
			chars = chars.without(alike)
			if !yield(alike, newThreadSet(next)) {
				return
			}
		}
	}
}
