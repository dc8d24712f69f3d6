package automata

// Running a Regexp by backtracking; the entry point is search.find. An instruction (see compile.go) consumes a
// whole literal, or a whole "run" of a class such as [^/]+. So ^/(.*)/x is a slash, a run and the literal /x.
//
// In the text /a/x/b, that run first consumes a/x/b. It then gives bytes back until a slash follows. Each way to
// go on that is tried is a "choice". The first choice finds /b and fails, and the second finds /x and matches.
// The matcher looks one byte ahead, so most searches take few choices or none.
//
// A search makes up to two attempts, and both must try the choices in the order in which package regexp does.
//
//   - The first attempt tries each choice by recursion, and is all that an ordinary path needs. It is fast, but
//     could take exponential time, so it gives up after a few choices.
//   - The second attempt then starts afresh. It records where it has been, which keeps its time linear.
//
// The second attempt is in record.go, but borrows the functions of this file. Each "s.record != nil" here is for
// that attempt alone, so skip those branches at a first reading.

import (
	"regexp/syntax"
	"unicode"
	"unicode/utf8"
)

type result uint8

const (
	failed result = iota
	matched
	gaveUp // a limit was reached before the answer was known
)

// A search looks for one match in a text.
type search[T input] struct {
	text        T
	offsets     []int // of the match and its groups; nil if they are not wanted
	choicesLeft int   // the attempt gives up if they run out; the second attempt begins with math.MaxInt
	captures    int   // the number of calls of capture on the stack
	// record is nil in the first attempt. The second notes each place in it with visit, which is false for a place
	// seen before. Instead of recursing, it puts choices on a stack with postpone, and backtrack tries them.
	// The last argument of postpone is the old offset for an opCapture, the shortest end for an opRun, and else 0.
	record *record

	// The cost so far is work plus surcharge, in weights that follow the time of each operation; see work.go.
	// work is for instructions and for the bytes that runs consume. surcharge is for the extras, such as giving
	// bytes back or decoding a character, which the function Match does not charge for a short text.
	work, surcharge int64
	limit           int64 // the search gives up when their sum exceeds it; 0 means no limit
}

// The first attempt may be in vain, so it gets only the limit of the search divided by firstAttemptDivisor.
const firstAttemptDivisor = 4

// find looks for the leftmost match that begins at or after from.
func (s *search[T]) find(re *Regexp, from int) result {
	if re.start == nil { // the expression is too large for this package
		return gaveUp
	}
	s.choicesLeft = firstAttemptChoices
	if s.limit > 0 {
		// The first attempt hardly ever looks at the limit, and each choice can go through all the text.
		// It therefore gets only as many choices as its part of the limit can pay for at worst.
		perChoice := int64(len(s.text)-from)*workOfScanning + int64(re.size)*workOfInstruction
		s.choicesLeft = int(min(firstAttemptChoices, s.limit/firstAttemptDivisor/perChoice))
	}
	if r := s.attempt(re, from); r != gaveUp {
		return r
	}
	return s.findRecording(re, from) // the second attempt
}

// attempt makes the first attempt or, if s.record is set, the second.
func (s *search[T]) attempt(re *Regexp, from int) (r result) {
	offsets := s.offsets
	if re.hasOptional { // a group that the match skips has to be left at -1
		for i := range offsets {
			offsets[i] = -1
		}
	}
	if !re.anchored { // without ^, the match can begin anywhere
		first := from
		from, r = s.scan(re.start, from)
		s.surcharge += int64(from-first)*workOfScanning + int64(len(offsets))
	} else if from == 0 { // with ^, no match begins later, so for any other from r stays failed
		r = s.match(re.start, 0)
		if r == failed && s.record != nil {
			r = s.backtrack()
		}
	}
	if len(offsets) > 0 {
		offsets[0] = from
	}
	return r
}

// maxSought is how many bytes of a leading literal scan looks for. The time of each such look-up grows with
// the length of what is sought, even if that is found at once.
const maxSought = 16

// scan tries each position from pos on as the beginning of a match, and returns the first that does not fail.
func (s *search[T]) scan(start *inst, pos int) (int, result) {
	for text := s.text; pos <= len(text); pos++ {
		if start.literal != "" && !start.fold {
			skipped := index(text[pos:], start.literal[:min(len(start.literal), maxSought)])
			if skipped < 0 {
				return len(text), failed
			}
			pos += skipped
		}
		for pos < len(text) && !start.first.has(text[pos]) {
			pos++
		}
		r := s.try(start, pos)
		if r == failed && s.record != nil {
			r = s.backtrack()
		}
		if r != failed {
			return pos, r
		}
		if start.op == opRun { // beginning later in the same run would fail too
			for pos < len(text) && start.class.bytes.has(text[pos]) {
				pos++
			}
		}
	}
	return pos, failed
}

// try is match at the price of one choice. It fails if pos is inside a character of several bytes.
func (s *search[T]) try(in *inst, pos int) result {
	if pos < len(s.text) && !utf8.RuneStart(s.text[pos]) && insideRune(s.text, pos) {
		return failed
	}
	s.choicesLeft--
	if s.choicesLeft < 0 {
		return gaveUp
	}
	return s.match(in, pos)
}

// match runs the instruction in at pos, and those after it. A case that does not return goes on with in.next. In
// the second attempt, failed only means that this way has ended, and the caller must call backtrack for the others.
func (s *search[T]) match(in *inst, pos int) result {
	text := s.text
	for {
		s.work += workOfInstruction
		if uint(in.save) < uint(len(s.offsets)) { // a group begins or ends here; false for -1 and for no offsets
			s.offsets[in.save] = pos
		}
		switch in.op {
		case opFail:
			return failed
		case opMatchAtEnd:
			if pos != len(text) {
				return failed
			}
			fallthrough
		case opMatch:
			if len(s.offsets) > 1 {
				s.offsets[1] = pos
			}
			return matched
		case opByte: // one ASCII character, such as the first slash of the example
			if uint(pos) >= uint(len(text)) || !in.first.has(text[pos]) {
				return failed
			}
			pos++
		case opWord: // a literal that fits a uint64, such as /x
			if pos+8 <= len(text) { // nearer to the end no word can be loaded, so compare as for opLiteral
				if load64(text, pos)&in.mask != in.word {
					return failed
				}
				pos += len(in.literal)
				break
			}
			fallthrough
		case opLiteral: // a longer literal, or one that ignores case (in.fold)
			end := pos + len(in.literal)
			s.surcharge += int64(len(in.literal) / bytesPerWork * 2) // the comparison takes longer for a long literal
			if end <= len(text) && text[pos] == in.literal[0] && string(text[pos:end]) == in.literal {
				pos = end
			} else if !in.fold {
				return failed
			} else {
				pos = s.skipFolded(in.literal, pos)
				if pos < 0 {
					return failed
				}
			}
		case opChar: // one character that may have several bytes, such as [^/]
			width := s.memberWidth(in, pos)
			if width == 0 {
				return failed
			}
			pos += width
		case opRun: // such as .*
			shortest := pos // the earliest position at which the run may end
			if in.nonEmpty {
				shortest++
			}
			if s.record != nil { // as below, but it also stops before a position that it has visited
				pos = s.skipUnvisited(in, pos)
			} else if members := in.members; members == nil { // .* or .+
				pos += lineLen(text[pos:])
			} else { // any other class, byte by byte
				for uint(pos) < uint(len(text)) && members[text[pos]] {
					pos++
				}
				if in.isWide && pos < len(text) && text[pos] >= utf8.RuneSelf {
					return gaveUp // a class such as \pL needs decoding, which only the second attempt does
				}
			}
			if pos < shortest {
				return failed
			}
			s.work += int64(pos - shortest)
			if in.givesBack { // what follows could also begin inside the run, as /x can inside .*
				s.surcharge += int64(pos - shortest)
				return s.longestFirst(in, shortest, pos)
			}
		case opLazyRun: // such as .*?
			return s.shortestFirst(in, pos)
		case opSplit: // such as ab|cd, where in.next is ab and in.alt is cd
			// Every split takes a choice, so that a loop that consumes nothing cannot run forever.
			s.choicesLeft--
			if s.choicesLeft < 0 {
				return gaveUp
			}
			if s.record != nil {
				if s.isOver() {
					return gaveUp
				}
				if !s.visit(in, pos) {
					return failed
				}
			}
			// Try in.next and then in.alt, but skip a way that the next byte rules out. break goes on with in.next.
			if s.mayMatch(in.next, pos) {
				if !s.mayMatch(in.alt, pos) {
					break
				}
				if s.record != nil {
					s.record.postpone(in, pos, 0) // backtrack will run in.alt at pos
					break
				}
				if r := s.match(in.next, pos); r != failed {
					return r
				}
			}
			in = in.alt
			continue
		case opCapture: // a parenthesis of a group such as (a)?, which the final match may not pass
			if len(s.offsets) == 0 {
				break
			}
			if s.record != nil {
				s.record.postpone(in, pos, s.offsets[in.slot]) // backtrack will restore this offset
			} else if !in.next.succeeds(pos == len(text)) { // the offset may have to be restored
				return s.capture(in, pos)
			}
			s.offsets[in.slot] = pos
		case opEnd: // $
			if pos != len(text) {
				return failed
			}
		case opAssert: // such as \b
			if in.assertion&^s.context(pos) != 0 {
				return failed
			}
		case opJoin: // several ways meet here, and the second attempt goes on only once for each position
			s.work -= workOfInstruction // a join is free: it only saves work, and must not cause a refusal
			if s.record != nil && !s.visit(in, pos) {
				return failed
			}
		}
		in = in.next
	}
}

// mayMatch is the look-ahead. It reports false if the byte at pos is not in in.first, the bytes that can come next.
func (s *search[T]) mayMatch(in *inst, pos int) bool {
	return uint(pos) >= uint(len(s.text)) || in.first.has(s.text[pos])
}

// longestFirst gives back the bytes of an opRun: it tries what follows at each position from pos back to shortest.
// The second attempt only postpones those choices, and returns failed so that backtrack takes them.
func (s *search[T]) longestFirst(in *inst, shortest, pos int) result {
	if s.record != nil {
		s.record.postpone(in, pos, shortest)
		return failed
	}
	text, next := s.text, in.next
	for pos = min(pos, len(text)-len(next.literal)); pos >= shortest; pos-- { // a literal that follows has to fit
		if uint(pos) >= uint(len(text)) || next.first.has(text[pos]) {
			if r := s.try(next, pos); r != failed {
				return r
			}
		}
	}
	return failed
}

// shortestFirst runs an opLazyRun and what follows it. The second attempt postpones, as in longestFirst.
func (s *search[T]) shortestFirst(in *inst, pos int) result {
	if s.record != nil {
		if in.nonEmpty {
			s.extendLater(in, pos) // postpones as below, but after one character
		} else {
			s.record.postpone(in, pos, 0) // backtrack will end the run at pos, and then later
		}
		return failed
	}
	for mayEnd := !in.nonEmpty; ; mayEnd = true {
		s.work++
		s.surcharge += 2 // a byte takes longer here than in an opRun
		if mayEnd && s.mayMatch(in.next, pos) {
			if r := s.try(in.next, pos); r != failed {
				return r
			}
		}
		if pos < len(s.text) && in.class.bytes.has(s.text[pos]) { // the usual case, which needs no decoding
			pos++
			continue
		}
		width := s.memberWidth(in, pos)
		if width == 0 {
			return failed
		}
		if s.isOver() {
			return gaveUp
		}
		pos += width
	}
}

// memberWidth returns the length of the character at pos if in.class has it, or else 0.
func (s *search[T]) memberWidth(in *inst, pos int) int {
	if pos == len(s.text) {
		return 0
	}
	c, first := in.class, s.text[pos]
	if first < utf8.RuneSelf {
		if c.bytes.has(first) {
			return 1
		}
		return 0
	}
	s.surcharge += workOfRune
	r, width := decode(s.text, pos)
	if c.bytes.has(first) { // the class has every character outside ASCII
		return width
	}
	if c.wide != nil { // it has only some of them
		s.surcharge += workOfWideClass
		if c.wide.MatchRune(r) {
			return width
		}
	}
	return 0
}

// capture runs an opCapture and what follows it in the first attempt. It restores the offset if that fails.
func (s *search[T]) capture(in *inst, pos int) result {
	if s.captures == firstAttemptCaptures {
		return gaveUp
	}
	before := s.offsets[in.slot]
	s.offsets[in.slot] = pos
	s.captures++
	r := s.match(in.next, pos)
	s.captures--
	if r == failed {
		s.offsets[in.slot] = before
	}
	return r
}

// skipFolded returns the position after literal, which is lower-case ASCII, if the
// text has it at pos in any case. Otherwise it returns -1.
func (s *search[T]) skipFolded(literal string, pos int) int {
	text := s.text
	for len(literal) >= 8 && pos+8 <= len(text) && lower64(load64(text, pos)) == load64(literal, 0) {
		literal, pos = literal[8:], pos+8
	}
	for i := range len(literal) {
		switch {
		case pos >= len(text):
			return -1
		case lower(text[pos]) == literal[i]:
			pos++
		case text[pos] < utf8.RuneSelf:
			return -1
		default: // the Kelvin sign is a k, and the long s an s
			s.surcharge += workOfWideClass
			r, width := decode(text, pos)
			if r != unicode.SimpleFold(rune(literal[i])) {
				return -1
			}
			pos += width
		}
	}
	return pos
}

// context returns the assertions that hold at pos. They treat all characters
// outside ASCII alike, so nothing needs decoding.
func (s *search[T]) context(pos int) syntax.EmptyOp {
	before, after := rune(-1), rune(-1)
	if pos > 0 {
		before = rune(s.text[pos-1])
	}
	if pos < len(s.text) {
		after = rune(s.text[pos])
	}
	return syntax.EmptyOpContext(before, after)
}
