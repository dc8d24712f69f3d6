package regex

// Expressions that can match the digits of an escape.

import (
	"regexp/syntax"
	"strings"
)

// MatchFrom returns a short text that e probably matches, and that begins with digits or, if it is
// shorter, with which digits begins. It returns "" if there is none but the empty text. It ignores all
// assertions except ^, which cannot hold inside a path, so the caller has to try the text.
func (e *Expr) MatchFrom(digits string) string {
	if e.Anchored() || !e.First().Other {
		return ""
	}
	prog, err := syntax.Compile(e.tree.Simplify())
	if err != nil {
		return ""
	}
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
		default:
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
