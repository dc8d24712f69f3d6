package regex

// Whether an expression can match a text whose beginning is known.

import "regexp/syntax"

// MayMatchTextWith reports whether e may match somewhere in a line that begins with prefix, which
// is ASCII and not empty. It is false for ^/docs and "https://", however the anchor is written.
func (e *Expr) MayMatchTextWith(prefix string) bool {
	prog, err := syntax.Compile(e.tree.Simplify())
	if err != nil {
		return true
	}
	type state struct {
		pc  uint32
		pos int // len(prefix) stands for all later positions too
	}
	seen := map[state]bool{}
	var pending []state
	for pos := range len(prefix) + 1 {
		pending = append(pending, state{uint32(prog.Start), pos})
	}
	for ; len(pending) > 0; pending = pending[1:] {
		s := pending[0]
		if seen[s] {
			continue
		}
		seen[s] = true
		switch in := &prog.Inst[s.pc]; in.Op {
		case syntax.InstFail:
		case syntax.InstMatch:
			return true
		case syntax.InstAlt, syntax.InstAltMatch:
			pending = append(pending, state{in.Out, s.pos}, state{in.Arg, s.pos})
		case syntax.InstCapture, syntax.InstNop:
			pending = append(pending, state{in.Out, s.pos})
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(in.Arg)&^possibleAt(prefix, s.pos) == 0 {
				pending = append(pending, state{in.Out, s.pos})
			}
		default:
			if s.pos == len(prefix) || in.MatchRune(rune(prefix[s.pos])) {
				pending = append(pending, state{in.Out, min(s.pos+1, len(prefix))})
			}
		}
	}
	return false
}

// possibleAt returns the assertions that may hold at a position in a line that begins with prefix.
func possibleAt(prefix string, pos int) syntax.EmptyOp {
	switch pos {
	case len(prefix):
		return ^(syntax.EmptyBeginText | syntax.EmptyBeginLine)
	case 0:
		return syntax.EmptyOpContext(noRune, rune(prefix[0]))
	}
	return syntax.EmptyOpContext(rune(prefix[pos-1]), rune(prefix[pos]))
}
