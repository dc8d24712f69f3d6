package regex

// How many instructions an expression compiles to.

import "regexp/syntax"

// Instructions returns the size of the program that package regexp compiles e to. It expands
// the counted repeats, so it takes memory in proportion to its result.
func (e *Expr) Instructions() int {
	n, _ := instructions(e.tree.Simplify())
	return n + 2 // every program has one instruction to fail and one to match
}

// instructions counts what syntax.Compile would make of a simplified node, and
// reports whether the node can match the empty text.
func instructions(re *syntax.Regexp) (n int, empty bool) {
	all, some := true, false // of the children can
	for _, sub := range re.Sub {
		size, empty := instructions(sub)
		n, all, some = n+size, all && empty, some || empty
	}
	switch re.Op {
	case syntax.OpNoMatch:
		return 0, false
	case syntax.OpLiteral:
		return len(re.Rune), false
	case syntax.OpCharClass, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return 1, false
	case syntax.OpConcat:
		return n, all
	case syntax.OpAlternate:
		return n + len(re.Sub) - 1, some
	case syntax.OpCapture:
		return n + 2, all
	case syntax.OpPlus:
		return n + 1, all
	case syntax.OpStar:
		if all { // compiled as (x+)?
			n++
		}
	}
	return n + 1, true
}

// leastInstructions returns a lower bound for the instructions of a node, without expanding its counted
// repeats. It does not count the operators that Simplify may drop, as it does in (?:a?)? and (?:)*.
func leastInstructions(re *syntax.Regexp) int {
	if len(re.Sub) == 0 {
		n, _ := instructions(re)
		return n
	}
	n := 0
	for _, sub := range re.Sub {
		n += leastInstructions(sub)
	}
	switch {
	case re.Op != syntax.OpRepeat:
		return n
	case re.Max < 0:
		return n * max(re.Min, 1)
	case re.Max == 0: // the empty text, which takes an instruction too
		return 1
	}
	choices := max(re.Max-re.Min-1, 0) // one for each optional copy but the innermost
	return n*re.Max + choices
}
