package automata

// A search first tries plain recursive backtracking. If that exceeds its limits, it starts again
// with the second attempt in this file, which records the states that it has visited. That takes
// linear time and a constant amount of stack.

import (
	"math"
	"slices"
	"sync"
)

// A record remembers where a search has been, and which choices it has yet to try. The first
// attempt keeps its choices on the stack, but a long text can leave thousands of them open.
type record struct {
	visited []uint64 // a bit for each choice or join, and each position
	pending []choice // the last is tried first
}

var records = sync.Pool{New: func() any { return new(record) }}

// A choice is what to do about an instruction if the rest of the search fails:
//
//	opSplit    run alt at pos
//	opRun      end the run at pos, or earlier down to arg
//	opLazyRun  end the run at pos, or later
//	opCapture  put arg back into the offsets
type choice struct {
	in       *inst
	pos, arg int32
}

// findRecording is the second attempt, which visits no state twice.
func (s *search[T]) findRecording(re *Regexp, from int) result {
	states, most := int64(re.choicePoints)*int64(len(s.text)+1), int64(maxStates)
	if s.limit > 0 {
		most = max(most, min(s.limit, math.MaxInt32/8)*8) // as many bytes as the limit has work
	}
	clearing := states / 8 / bytesPerWork
	if len(s.text) >= math.MaxInt32 || states > most || !s.affords(clearing+int64(len(s.text)-from)*workOfRecording) {
		return gaveUp
	}
	s.surcharge += clearing
	bits := states + int64(re.joins)*int64(len(s.text)+1) // joins must not make a search exceed its limit
	r, words := records.Get().(*record), int(bits/64+1)
	r.visited = slices.Grow(r.visited[:0], max(words, maxStates/64+1))[:words]
	clear(r.visited)
	r.pending = r.pending[:0]
	s.choicesLeft, s.record = math.MaxInt, r
	found := s.attempt(re, from)
	s.record = nil
	records.Put(r)
	return found
}

// postpone adds a choice for backtrack.
func (r *record) postpone(in *inst, pos, arg int) {
	r.pending = append(r.pending, choice{in, int32(pos), int32(arg)})
}

// backtrack tries the pending choices until one leads to a match.
func (s *search[T]) backtrack() result {
	for r := s.record; !s.isOver(); {
		if len(r.pending) == 0 {
			return failed
		}
		c := r.pending[len(r.pending)-1]
		r.pending = r.pending[:len(r.pending)-1]
		result := s.resume(c.in, int(c.pos), int(c.arg))
		if result != failed {
			return result
		}
	}
	return gaveUp
}

// resume backtracks to a pending choice and continues the search from there. If the instruction
// has further alternatives, it first adds them to the pending choices.
func (s *search[T]) resume(in *inst, pos, arg int) result {
	switch in.op {
	case opSplit:
		return s.match(in.alt, pos)
	case opCapture:
		s.offsets[in.slot] = arg
		return failed
	case opRun:
		for pos > arg && !s.mayMatch(in.next, pos) {
			pos--
		}
		if pos > arg {
			s.record.postpone(in, pos-1, arg)
		}
	case opLazyRun:
		if !s.visit(in, pos) {
			return failed
		}
		s.extendLater(in, pos)
	}
	return s.try(in.next, pos)
}

// extendLater adds a pending choice in which the opLazyRun in also consumes the character at pos.
// It does nothing if that character is not in the instruction's class.
func (s *search[T]) extendLater(in *inst, pos int) {
	width := s.memberWidth(in, pos)
	if width > 0 {
		s.record.postpone(in, pos+width, 0)
	}
}

// visit records that the search has reached a choice or a join at pos. It reports false if
// it has been there before.
func (s *search[T]) visit(in *inst, pos int) bool {
	state := uint(int(in.choice-1)*(len(s.text)+1) + pos)
	word, bit := &s.record.visited[state/64], uint64(1)<<(state%64)
	isNew := *word&bit == 0
	*word |= bit
	return isNew
}

// skipUnvisited consumes as many characters of the opRun in as it can from pos, and returns the
// position after them. It marks each possible end of the run as visited, and stops before one
// that was visited earlier. It returns -1 if the run has no unvisited end before that.
func (s *search[T]) skipUnvisited(in *inst, pos int) int {
	end := -1
	for mayEnd := !in.nonEmpty; ; mayEnd = true {
		s.work += workOfRecording
		if mayEnd {
			if !s.visit(in, pos) {
				return end
			}
			end = pos
		}
		width := s.memberWidth(in, pos)
		if width == 0 {
			return end
		}
		pos += width
	}
}
