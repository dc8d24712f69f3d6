package regex

// Following an expression along the beginning of a path.

import (
	"regexp/syntax"
	"strings"
	"unicode"
)

// A Walker answers questions about an expression that is matched from the beginning of a path. It is
// immutable. Each answer takes time in proportion to the instructions times the length of the text.
type Walker struct{ prog *syntax.Prog }

// NewWalker returns a Walker for an expression, or nil if that is invalid.
func NewWalker(text string) *Walker {
	// The parser would make v[12] of v1|v2. An empty group keeps the alternatives apart.
	var apart strings.Builder
	for _, token := range tokens(text) {
		apart.WriteString(token)
		if token == "|" {
			apart.WriteString("()")
		}
	}
	parsed, invalid := Parse(apart.String())
	if invalid != nil {
		return nil
	}
	parsed, _ = parsed.ForPaths() // it is usable despite a fault
	prog, err := syntax.Compile(parsed.tree.Simplify())
	if err != nil {
		return nil
	}
	return &Walker{prog}
}

// MayBegin reports whether the expression may match a path that begins with text. With fold, the
// letters of text stand for both cases. A nil Walker may match anything.
func (w *Walker) MayBegin(text string, fold bool) bool {
	return w == nil || w.walk(text, fold, 0, 0)
}

// Spells is like MayBegin, but the last segment of text has to be matched by literal characters of
// the expression. /(api|admin)/health spells /admin/, and /[a-z]+/admin does not. A final slash
// belongs to no segment, and a dot need not be escaped. A nil Walker spells nothing.
func (w *Walker) Spells(text string, fold bool) bool {
	segments := strings.TrimSuffix(text, "/")
	return w != nil && w.walk(text, fold, strings.LastIndexByte(segments, '/')+1, len(segments))
}

// walk reports whether a match can begin with text, and take text[from:to] literally.
func (w *Walker) walk(text string, fold bool, from, to int) bool {
	pending, next := []uint32{uint32(w.prog.Start)}, []uint32(nil)
	visitedUpTo := make([]int, len(w.prog.Inst))
	for pos := 0; pos < len(text) && len(pending) > 0; pos++ {
		c, mustBeLiteral := rune(text[pos]), from <= pos && pos < to
		for i := 0; i < len(pending); i++ {
			pc := pending[i]
			if visitedUpTo[pc] > pos {
				continue
			}
			visitedUpTo[pc] = pos + 1
			switch in := &w.prog.Inst[pc]; in.Op {
			case syntax.InstFail:
			case syntax.InstMatch:
				if pos >= to {
					return true
				}
			case syntax.InstAlt, syntax.InstAltMatch:
				pending = append(pending, in.Out, in.Arg)
			case syntax.InstCapture, syntax.InstNop:
				pending = append(pending, in.Out)
			case syntax.InstEmptyWidth:
				if syntax.EmptyOp(in.Arg)&^possibleAt(text, pos) == 0 {
					pending = append(pending, in.Out)
				}
			default:
				if takes(in, c, fold) && (!mustBeLiteral || isWritten(in, c)) {
					next = append(next, in.Out)
				}
			}
		}
		pending, next = next, pending[:0]
	}
	return len(pending) > 0
}

// Respell returns path in a letter case in which the expression matches it, or "" if there is none: for
// /[^/]+/(get|set)Key, /Ann/GETKEY becomes /Ann/getKey. It changes only letters that are marked as free, and prefers
// their own case. It writes a capital only for a literal one, or else /[A-Z]+ would claim every ordinary path.
// Each step is taken from steps, and the result means nothing once that is negative.
func (w *Walker) Respell(path string, isFree []bool, steps *int) string {
	type place struct{ pc, pos uint32 }
	visited, text := make(map[place]bool), []byte(path)
	var matchesFrom func(pc, pos uint32) bool
	matchesFrom = func(pc, pos uint32) bool {
		*steps--
		if *steps < 0 {
			return false
		}
		in := &w.prog.Inst[pc]
		switch in.Op {
		case syntax.InstFail, syntax.InstMatch:
			return in.Op == syntax.InstMatch
		case syntax.InstAlt, syntax.InstAltMatch:
			isNew := !visited[place{pc, pos}]
			visited[place{pc, pos}] = true
			return isNew && (matchesFrom(in.Out, pos) || matchesFrom(in.Arg, pos))
		case syntax.InstCapture, syntax.InstNop:
			return matchesFrom(in.Out, pos)
		case syntax.InstEmptyWidth:
			return in.MatchEmptyWidth(runeAt(path, int(pos)-1), runeAt(path, int(pos))) && matchesFrom(in.Out, pos)
		}
		if int(pos) == len(path) {
			return false
		}
		c := rune(path[pos])
		mayChange := isFree[pos] && (unicode.IsUpper(c) || isWritten(in, c))
		if !takes(in, c, mayChange) || !matchesFrom(in.Out, pos+1) {
			return false
		}
		if !in.MatchRune(c) {
			text[pos] ^= 'a' - 'A'
		}
		return true
	}
	if w == nil || !matchesFrom(uint32(w.prog.Start), 0) {
		return ""
	}
	return string(text)
}

func runeAt(text string, pos int) rune {
	if pos < 0 || pos >= len(text) {
		return noRune
	}
	return rune(text[pos])
}

// takes reports whether an instruction that consumes a character accepts c.
func takes(in *syntax.Inst, c rune, fold bool) bool {
	return in.MatchRune(c) || fold && (in.MatchRune(unicode.ToLower(c)) || in.MatchRune(unicode.ToUpper(c)))
}

// isWritten reports whether an instruction that takes c stands for that very character.
func isWritten(in *syntax.Inst, c rune) bool {
	return len(in.Rune) == 1 || c == '.' && in.Op == syntax.InstRuneAnyNotNL
}
