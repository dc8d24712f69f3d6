package automata

// Translating a program of package regexp/syntax, which has an instruction for each character, into fewer
// and larger instructions, which search.go runs. A "run" is a repeated single character or class, and is one
// instruction. For example, ^/a/([^/]+)$ becomes
//
//	opWord        the literal /a/
//	opRun         saves the beginning of group 1, and consumes [^/]+
//	opMatchAtEnd  saves the end of group 1, and requires the end of the text
//
// The ^ needs no instruction, because the search tries only the beginning of the text. The run never has to
// give bytes back, because what follows cannot begin with any of them; lookAhead finds that out.

import (
	"regexp/syntax"
	"slices"
	"unicode"
	"unicode/utf8"
)

type opcode uint8

const (
	opFail       opcode = iota
	opMatch             // the match ends here
	opMatchAtEnd        // opEnd and opMatch in one
	opByte              // consumes one byte of the set first, which has only ASCII
	opNop               // only saves the position
	opWord              // an opLiteral of at most 8 bytes that does not fold
	opLiteral           // consumes literal
	opChar              // consumes one character of class
	opRun               // consumes as many characters of class as possible
	opLazyRun           // consumes as few characters of class as possible
	opSplit             // tries next, and then alt
	opCapture           // stores the position in offsets[slot], and undoes that if next fails
	opEnd               // requires the end of the text
	opAssert            // requires assertion
	opJoin              // keeps a search from passing here twice at one position; see joins.go
)

// An inst is an instruction of a Regexp. It is a "choice point" if a search can backtrack to it: to try the
// other way of a split, to end a run elsewhere, or to undo an opCapture.
//
// Its size decides how much memory the budget for loading admits, so the fields are ordered to leave no gaps.
type inst struct {
	op        opcode
	assertion syntax.EmptyOp
	fold      bool // literal, which is in lower case, matches in any case
	nonEmpty  bool // the run needs at least one character
	givesBack bool // the run may have to backtrack, because next can match inside it
	isWide    bool // class.wide is set, which a run thus sees without following the pointer

	slot uint16 // for opCapture, which serves the groups that save does not: the index in search.offsets

	// save is the index in search.offsets at which the current position is stored before the
	// instruction runs, or -1. It is used for groups that every match passes exactly once. Their
	// offsets need not be restored on backtracking, because a successful match overwrites them.
	save   int32
	choice int32 // identifies a choice point or a join in the record of visits; they are numbered from 1

	next, alt  *inst
	literal    string
	word, mask uint64     // for opWord: the literal is at pos if load64(text, pos)&mask == word
	members    *[256]bool // class.bytes of an opRun in a faster form; nil for .* and .+, and for an opLazyRun
	class      *class     // of an opChar or a run
	first      byteSet    // the bytes that can come next when a search arrives here; it may have too many
}

// succeeds reports whether the instruction is certain to complete the match.
func (in *inst) succeeds(atEnd bool) bool { return in.op == opMatch || in.op == opMatchAtEnd && atEnd }

// minLen returns how many bytes a match must consume from this instruction to the next split.
func (in *inst) minLen() (n int) {
	for ; in != nil && in.op != opSplit; in = in.next {
		if in.op == opByte || in.op == opChar || in.nonEmpty {
			n++
		} else {
			n += len(in.literal)
		}
	}
	return n
}

// A translator builds the instructions of one Regexp. Each instruction of prog has an index, its "pc", and
// goes on to the one at Out. An InstAlt tries Out first and then Arg, so a repeated character x looks like this:
//
//	x*   begins at an InstAlt, whose Out is x and whose Arg leaves the loop; the Out of x is the InstAlt again
//	x*?  is the same loop with Out and Arg of the InstAlt swapped
//	x+   is the same loop as x*, but begins at x
type translator struct {
	prog         *syntax.Prog
	mandatory    []bool  // by group: every match passes it exactly once
	insts        []*inst // by index in prog
	choicePoints []int32 // by index in prog: inst.choice, which several insts can share; 0 if there is none
	count        int32   // how many choice points there are so far

	// The copies of a counted repeat, as in (?:\pL+/){500}, share what their class needs outside an inst.
	classes map[*rune]*class // by the first of the ranges
	tables  map[byteSet]*[256]bool
}

// translate gives re the instructions for prog, which was compiled from tree.
func (re *Regexp) translate(tree *syntax.Regexp, prog *syntax.Prog) {
	t := translator{
		prog:         prog,
		mandatory:    make([]bool, tree.MaxCap()+1),
		insts:        make([]*inst, len(prog.Inst)),
		choicePoints: make([]int32, len(prog.Inst)),
		classes:      map[*rune]*class{},
		tables:       map[byteSet]*[256]bool{},
	}
	t.markMandatory(tree)
	start := t.inst(uint32(prog.Start))
	t.lookAhead()
	if start.assertion == syntax.EmptyBeginText && start.save < 0 {
		start = start.next // Regexp.anchored says the same
	}
	re.start, re.choicePoints = start, int(t.count)
	re.hasOptional = slices.Contains(t.mandatory[1:], false)
	beginsWithPlainText := start.literal != "" && !start.fold && start.save < 0
	if beginsWithPlainText && !re.anchored && !re.hasOptional {
		re.prefix, re.minLen = start.literal, start.minLen()
	}
	re.joins = t.addJoins()
}

// markMandatory marks the groups that stand inside no repeat, option or alternative.
func (t *translator) markMandatory(re *syntax.Regexp) {
	if re.Op == syntax.OpCapture {
		t.mandatory[re.Cap] = true
	} else if re.Op != syntax.OpConcat {
		return
	}
	for _, sub := range re.Sub {
		t.markMandatory(sub)
	}
}

// inst returns the instruction that does what the program does from pc on. It stores the instruction before
// it translates the successors, so that a loop leads back to it.
func (t *translator) inst(pc uint32) *inst {
	if t.insts[pc] != nil {
		return t.insts[pc]
	}
	in := &inst{save: -1}
	t.insts[pc] = in
	if t.isSave(pc) { // a parenthesis of the example becomes part of the instruction after it
		in.save, pc = int32(t.prog.Inst[pc].Arg), t.prog.Inst[pc].Out
	}
	source := &t.prog.Inst[pc]
	next := source.Out
	switch {
	case source.Op == syntax.InstFail:
		return in
	case source.Op == syntax.InstMatch:
		in.op, in.first = opMatch, allBytes
		return in
	case source.Op == syntax.InstNop:
		in.op = opNop
	case t.isSave(pc): // a second save in a row, as in (a)(b), needs an instruction of its own
		in.op, next = opNop, pc
	case source.Op == syntax.InstCapture: // a parenthesis of a group that is not mandatory, as in (a)?
		in.op = opCapture
		in.slot = uint16(source.Arg)
		in.choice = t.choice(pc)
	case source.Op == syntax.InstEmptyWidth && syntax.EmptyOp(source.Arg) == syntax.EmptyEndText: // $
		in.op = opEnd
		if t.prog.Inst[next].Op == syntax.InstMatch {
			in.op = opMatchAtEnd
			return in
		}
	case source.Op == syntax.InstEmptyWidth: // such as ^ or \b
		in.op, in.assertion = opAssert, syntax.EmptyOp(source.Arg)
	case t.isCharLoop(pc, source.Out): // x*
		next = t.run(in, pc, source.Out)
	case t.isCharLoop(pc, source.Arg): // x*?
		next = t.run(in, pc, source.Arg)
	case source.Op == syntax.InstAlt: // as in ab|cd, x? or (?:ab)*
		in.op, in.choice, in.alt = opSplit, t.choice(pc), t.inst(source.Arg)
	case t.isCharLoop(source.Out, pc): // x+ or x+?, where pc is the x and not the InstAlt
		in.nonEmpty, next = true, t.run(in, source.Out, pc)
	case t.isLiteral(pc):
		next = t.literal(in, pc)
	default: // one character of a class, or one outside ASCII
		in.op = opChar
		in.class = t.sharedClass(source)
		in.first = in.class.alphabet()
	}
	// A single character that can only be ASCII needs no decoding. in.literal stays set, since a search skips to it.
	if (in.op == opChar || len(in.literal) == 1) && !in.first.overlaps(highBytes) {
		in.op = opByte
	}
	in.next = t.inst(next)
	return in
}

// isSave reports whether the instruction at pc begins or ends a mandatory group; see inst.save.
func (t *translator) isSave(pc uint32) bool {
	return t.prog.Inst[pc].Op == syntax.InstCapture && t.mandatory[t.prog.Inst[pc].Arg/2]
}

// choice returns the number of the choice point at pc, and assigns one on first use.
func (t *translator) choice(pc uint32) int32 {
	if t.choicePoints[pc] == 0 {
		t.count++
		t.choicePoints[pc] = t.count
	}
	return t.choicePoints[pc]
}

// isCharLoop reports whether loop is the pc of the InstAlt, and body that of the x, of a loop such as x*.
func (t *translator) isCharLoop(loop, body uint32) bool {
	alt := &t.prog.Inst[loop]
	return alt.Op == syntax.InstAlt && (alt.Out == body || alt.Arg == body) &&
		len(t.prog.Inst[body].Rune) > 0 && t.prog.Inst[body].Out == loop
}

// run fills in the instruction for a loop over a single character, and returns where the program continues.
func (t *translator) run(in *inst, loop, body uint32) uint32 {
	alt, char := &t.prog.Inst[loop], &t.prog.Inst[body]
	in.choice = t.choice(loop)
	in.class = t.sharedClass(char)
	in.isWide = in.class.wide != nil
	in.first = in.class.alphabet()
	if alt.Out == body { // Out is the preferred way, so the loop is greedy
		in.op = opRun
		if char.Op != syntax.InstRuneAnyNotNL {
			in.members = t.tableOf(in.class.bytes)
		}
		return alt.Arg
	}
	in.op = opLazyRun
	return alt.Out
}

// isLiteral reports whether the instruction at pc consumes one ASCII character, once.
func (t *translator) isLiteral(pc uint32) bool {
	char := &t.prog.Inst[pc]
	return len(char.Rune) == 1 && char.Rune[0] < utf8.RuneSelf && !t.isCharLoop(char.Out, pc)
}

// maxLiteral bounds the time of one instruction.
const maxLiteral = 200

// literal fills in the instruction for the longest literal at pc whose letters
// either all fold or all do not, and returns where the program continues.
func (t *translator) literal(in *inst, pc uint32) uint32 {
	first := classOf(&t.prog.Inst[pc])
	text := make([]byte, 0, 64)
	for hasLetter := false; t.isLiteral(pc) && len(text) < maxLiteral; pc = t.prog.Inst[pc].Out {
		char := &t.prog.Inst[pc]
		c := byte(char.Rune[0])
		if unicode.IsLetter(rune(c)) {
			if hasLetter && in.fold != folds(char) {
				break
			}
			hasLetter, in.fold = true, folds(char)
			if in.fold {
				c = lower(c)
			}
		}
		text = append(text, c)
	}
	in.op, in.literal, in.first = opLiteral, string(text), first.alphabet()
	if len(text) <= 8 && !in.fold { // it fits a uint64; text[:8] takes in spare zeros, which mask leaves out
		in.op, in.word, in.mask = opWord, load64(text[:8], 0), allBits>>(64-8*len(text))
	}
	return pc
}

func folds(char *syntax.Inst) bool { return syntax.Flags(char.Arg)&syntax.FoldCase != 0 }

func classOf(char *syntax.Inst) class {
	if len(char.Rune) == 1 {
		return runeClass(char.Rune[0], folds(char))
	}
	return newClass(char.Rune)
}

func (t *translator) sharedClass(char *syntax.Inst) *class {
	if len(char.Rune) == 0 {
		return new(class)
	}
	first := &char.Rune[0]
	if t.classes[first] == nil {
		t.classes[first] = new(classOf(char))
	}
	return t.classes[first]
}

func (t *translator) tableOf(set byteSet) *[256]bool {
	if t.tables[set] == nil {
		t.tables[set] = set.table()
	}
	return t.tables[set]
}

// lookAhead sets inst.givesBack. It also adds the first bytes of its successors to inst.first of an instruction
// that may consume nothing, so that x*y gets x and y. Loops make it necessary to repeat until nothing changes.
func (t *translator) lookAhead() {
	for changed := true; changed; {
		changed = false
		for _, in := range slices.Backward(t.insts) {
			if in == nil {
				continue
			}
			before := in.first
			switch in.op {
			case opSplit:
				in.first = in.next.first.union(in.alt.first)
			case opNop, opCapture, opAssert:
				in.first = in.next.first
			case opRun, opLazyRun:
				// opMatch has every byte in its set first, but it never fails, so nothing is given back to it.
				in.givesBack = in.next.op != opMatch && in.class.alphabet().overlaps(in.next.first)
				if !in.nonEmpty {
					in.first = in.first.union(in.next.first)
				}
			}
			changed = changed || in.first != before
		}
	}
}
