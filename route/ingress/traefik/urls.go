package traefik

import "regexp/syntax"

// urlShape is what every URL that redirectRegex sees begins with. The "s" is optional, the
// H stands for the characters of a host and port, and any text may follow.
const urlShape = "https://H/"

// matchesSomeURL reports whether an expression that is anchored at the beginning can
// match a URL. It runs the expression on all URLs at once, and ignores word boundaries.
func matchesSomeURL(expression string) bool {
	re, err := syntax.Parse(expression, syntax.Perl)
	if err != nil {
		return true
	}
	program, _ := syntax.Compile(re.Simplify()) // it never fails
	type state struct {
		pc uint32
		at int // in urlShape
	}
	seen := make(map[state]bool)
	for queue := []state{{pc: uint32(program.Start)}}; len(queue) > 0; queue = queue[1:] {
		s, inst := queue[0], &program.Inst[queue[0].pc]
		if inst.Op == syntax.InstMatch || s.at == len(urlShape) {
			return true
		}
		follow := func(ok bool, pc uint32, at int) {
			if next := (state{pc, at}); ok && !seen[next] {
				seen[next], queue = true, append(queue, next)
			}
		}
		want := rune(urlShape[s.at])
		follow(want == 's', s.pc, s.at+1)
		switch inst.Op {
		case syntax.InstFail:
		case syntax.InstAlt, syntax.InstAltMatch:
			follow(true, inst.Out, s.at)
			follow(true, inst.Arg, s.at)
		case syntax.InstCapture, syntax.InstNop:
			follow(true, inst.Out, s.at)
		case syntax.InstEmptyWidth:
			follow(syntax.EmptyOp(inst.Arg)&(syntax.EmptyEndText|syntax.EmptyEndLine) == 0, inst.Out, s.at)
		default:
			inHost := want == 'H' && (len(inst.Rune) != 1 || inst.Rune[0] != '/')
			follow(inHost, inst.Out, s.at)
			follow(inHost || inst.MatchRune(want), inst.Out, s.at+1)
		}
	}
	return false
}
