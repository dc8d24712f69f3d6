package regex

// Expressions that can match the digits of an escape. An expression sees a space in a path as %20, so \d+px
// finds 20px in /a%20px, and replacing that match would break the escape. To warn of this, a caller needs a
// text that shows it.

import (
	"regexp/syntax"
	"strings"
)

// MatchFrom returns a short text that e probably matches, starting at the given digits. These are the end of
// an escape, such as "20" or "0" for %20. The match may go on after them or end within them: for "20", the
// expression \d+px gives "20px", and the expression 2 gives "2". The result is "" if no such text is found.
//
// MatchFrom ignores all assertions except ^, which cannot hold inside a path, so the caller has to try the text.
func (e *Expr) MatchFrom(digits string) string {
	if e.Anchored() || !e.First().Other { // a match begins only at the beginning, or only with a slash
		return ""
	}
	prog, err := syntax.Compile(e.tree.Simplify())
	if err != nil {
		return ""
	}
	// Search the program breadth first, with the text that was consumed on the way to each instruction. Once the
	// digits are consumed, it no longer matters which text led to an instruction, so the search is finite.
	type state struct {
		pc   uint32
		text string
	}
	type place struct{ pc, digitsRead uint32 }
	var queue []state
	seen := map[place]bool{}
	visit := func(pc uint32, text string) {
		at := place{pc, uint32(min(len(text), len(digits)))}
		if !seen[at] {
			seen[at], queue = true, append(queue, state{pc, text})
		}
	}
	for visit(uint32(prog.Start), ""); len(queue) > 0; queue = queue[1:] {
		text := queue[0].text
		switch in := &prog.Inst[queue[0].pc]; in.Op {
		case syntax.InstFail:
		case syntax.InstMatch:
			if text != "" {
				return text
			}
		case syntax.InstAlt, syntax.InstAltMatch:
			visit(in.Out, text)
			visit(in.Arg, text)
		case syntax.InstCapture, syntax.InstNop:
			visit(in.Out, text)
		case syntax.InstEmptyWidth:
			if syntax.EmptyOp(in.Arg)&(syntax.EmptyBeginText|syntax.EmptyBeginLine) == 0 {
				visit(in.Out, text)
			}
		default: // the instruction consumes a character: the next digit, or after those any that a path can have
			choices := pathRunes
			if len(text) < len(digits) {
				choices = digits[len(text):][:1]
			}
			if i := strings.IndexFunc(choices, in.MatchRune); i >= 0 {
				visit(in.Out, text+choices[i:i+1])
			}
		}
	}
	return ""
}
