package regex

// Whether a program matches any path at all.

import (
	"math/bits"
	"regexp/syntax"
	"slices"
	"sync"

	"github.com/readdress/readdress/internal/text/escape"
)

// A pathState is a state of the automaton that accepts all paths.
type pathState struct {
	previous rune // noRune, or '/' or 'a' for the two kinds of character that \b tells apart
	digits   int  // that the current escape still lacks
	high     byte // the value of its first digit
}

// noRune stands before the start and after the end of a path.
const noRune = -1

// read returns the state after c, and whether a path can continue with c.
func (s pathState) read(c byte) (next pathState, ok bool) {
	next.previous = '/'
	if syntax.IsWordChar(rune(c)) {
		next.previous = 'a'
	}
	switch {
	case s.previous == noRune:
		return next, c == '/'
	case s.digits == 2:
		next.digits, next.high = 1, escape.Unhex(c)
		return next, escape.IsHex(c)
	case s.digits == 1:
		return next, escape.IsHex(c) && !escape.IsUnreserved(s.high<<4|escape.Unhex(c))
	case c == '%':
		next.digits = 2
	}
	return next, true
}

// A place is a pathState together with the kind of character that follows, which is all that an
// assertion asks about. There are 60, so a word has a bit for each.
type place struct {
	pathState
	next rune // like pathState.previous
}

// A placeSet has bit i for the place with index i in a pathAutomaton.
type placeSet uint64

// A pathAutomaton is the automaton of all paths, in a form that moves many places at once.
type pathAutomaton struct {
	places []place
	ends   placeSet                     // at which a path can end
	reads  [len(pathRunes)]placeSet     // at which each character can stand
	after  [len(pathRunes)][64]placeSet // where it leads from each of those
}

// allPaths is built on first use, because most programs never ask, and it takes tens of kilobytes.
var allPaths = sync.OnceValue(newPathAutomaton)

func newPathAutomaton() *pathAutomaton {
	a := new(pathAutomaton)
	a.placesOf(pathState{previous: noRune})
	for i := 0; i < len(a.places); i++ {
		p := a.places[i]
		if p.previous != noRune && p.digits == 0 && p.next == noRune {
			a.ends |= 1 << i
		}
		for j, c := range []byte(pathRunes) {
			state, ok := p.read(c)
			if ok && state.previous == p.next {
				a.reads[j] |= 1 << i
				a.after[j][i] = a.placesOf(state)
			}
		}
	}
	return a
}

// placesOf returns the places of s, which it adds to a if they are new.
func (a *pathAutomaton) placesOf(s pathState) placeSet {
	first := slices.IndexFunc(a.places, func(p place) bool { return p.pathState == s })
	if first < 0 {
		first = len(a.places)
		a.places = append(a.places, place{s, noRune}, place{s, '/'}, place{s, 'a'})
	}
	return 0b111 << first
}

// consume returns the places to which a character that in accepts leads from the given ones.
func (a *pathAutomaton) consume(from placeSet, in *syntax.Inst) (to placeSet) {
	for j, c := range pathRunes {
		readers := from & a.reads[j]
		if readers == 0 || !in.MatchRune(c) {
			continue
		}
		for ; readers != 0; readers &= readers - 1 {
			to |= a.after[j][bits.TrailingZeros64(uint64(readers))]
		}
	}
	return to
}

// where returns those of the given places at which an assertion holds.
func (a *pathAutomaton) where(from placeSet, assertion syntax.EmptyOp) placeSet {
	for i, p := range a.places {
		if assertion&^syntax.EmptyOpContext(p.previous, p.next) != 0 {
			from &^= 1 << i
		}
	}
	return from
}

// viable returns the places that some path has. At the others, it can neither end nor go on.
func (a *pathAutomaton) viable() placeSet {
	set := a.ends
	for _, readers := range a.reads {
		set |= readers
	}
	return set
}

// matchesSomePath searches the product of prog and the automaton of all paths. A match may begin
// and end at any place that a path has.
func matchesSomePath(prog *syntax.Prog) bool {
	paths := allPaths()
	viable := paths.viable()
	reached, fresh := make([]placeSet, len(prog.Inst)), make([]placeSet, len(prog.Inst))
	var queue []uint32 // the instructions that have fresh places
	visit := func(pc uint32, places placeSet) {
		places &= viable &^ reached[pc]
		if places != 0 && fresh[pc] == 0 {
			queue = append(queue, pc)
		}
		reached[pc] |= places
		fresh[pc] |= places
	}
	visit(uint32(prog.Start), viable)
	for ; len(queue) > 0; queue = queue[1:] {
		pc := queue[0]
		in, places := &prog.Inst[pc], fresh[pc]
		fresh[pc] = 0
		switch in.Op {
		case syntax.InstFail:
		case syntax.InstMatch:
			return true
		case syntax.InstAlt, syntax.InstAltMatch:
			visit(in.Arg, places)
			visit(in.Out, places)
		case syntax.InstCapture, syntax.InstNop:
			visit(in.Out, places)
		case syntax.InstEmptyWidth:
			visit(in.Out, paths.where(places, syntax.EmptyOp(in.Arg)))
		default:
			visit(in.Out, paths.consume(places, in))
		}
	}
	return false
}
