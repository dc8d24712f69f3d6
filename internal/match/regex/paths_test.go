package regex

import (
	"regexp/syntax"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

func TestSetsOfPlacesAgreeWithASearchOfSingleStates(t *testing.T) {
	require.LessOrEqual(t, len(allPaths().places), 64)
	tokens := strings.Fields(`^ $ (?m:^) (?m:$) \b \B / a - . % %2 %4 %7 [d-f] [0-9] [2-7] \W é ( ( ) ) ) | ? * + (?i)`)
	random := testseed.Rand(t, 1, 2)
	answers := map[bool]int{}
	for range 6000 {
		var text string
		for range 1 + random.IntN(9) {
			text += tokens[random.IntN(len(tokens))]
		}
		e, fault := Parse(text)
		if fault != nil {
			continue
		}
		prog, err := syntax.Compile(e.tree.Simplify())
		require.NoError(t, err)
		want := slowMatchesSomePath(prog)
		require.Equal(t, want, matchesSomePath(prog), text)
		answers[want]++
	}
	require.Greater(t, min(answers[true], answers[false]), 200, "both answers are common")
}

// slowMatchesSomePath visits the states of the product one by one.
func slowMatchesSomePath(prog *syntax.Prog) bool {
	const beforeMatch = ^uint32(0)
	type state struct {
		pc      uint32
		path    pathState
		pending syntax.EmptyOp // assertions that depend on the next character
	}
	var queue []state
	seen := map[state]bool{}
	visit := func(s state) {
		if !seen[s] {
			seen[s], queue = true, append(queue, s)
		}
	}
	mayPrecede := func(s state, next rune) bool { return s.pending&^syntax.EmptyOpContext(s.path.previous, next) == 0 }
	consume := func(s state, to uint32, accepts func(rune) bool) {
		for _, c := range pathRunes {
			if next, ok := s.path.read(byte(c)); ok && accepts(c) && mayPrecede(s, c) {
				visit(state{pc: to, path: next})
			}
		}
	}
	anything := func(rune) bool { return true }

	for visit(state{pc: beforeMatch, path: pathState{previous: noRune}}); len(queue) > 0; queue = queue[1:] {
		s := queue[0]
		if s.pc == beforeMatch {
			visit(state{pc: uint32(prog.Start), path: s.path})
			consume(s, beforeMatch, anything)
			continue
		}
		switch in := &prog.Inst[s.pc]; in.Op {
		case syntax.InstFail:
		case syntax.InstMatch:
			if s.path.previous != noRune && s.path.digits == 0 && mayPrecede(s, noRune) {
				return true
			}
			consume(s, s.pc, anything)
		case syntax.InstAlt, syntax.InstAltMatch:
			visit(state{in.Arg, s.path, s.pending})
			fallthrough
		case syntax.InstCapture, syntax.InstNop:
			visit(state{in.Out, s.path, s.pending})
		case syntax.InstEmptyWidth:
			visit(state{in.Out, s.path, s.pending | syntax.EmptyOp(in.Arg)})
		default:
			consume(s, in.Out, in.MatchRune)
		}
	}
	return false
}
