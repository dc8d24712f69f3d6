package snippet

// This file splits a regular expression at a known beginning of its subject. A route
// has one path, so a test within a location must become a single expression.

import (
	"fmt"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
)

// maxWork bounds the bytes of expressions that one call of Remainders looks at.
const maxWork = 1 << 15

// Remainders returns the expressions, one of which must match what follows text if
// expr is to match from the beginning of text. There are none if it cannot match, and
// one is empty if it has matched already. With fold, text may have any letter case.
// ok is false if expr is invalid or too complex, or tests word boundaries.
func Remainders(expr, text string, fold bool) (list []string, ok bool) {
	re, err := syntax.Parse(expr, syntax.Perl)
	if err != nil {
		return nil, false
	}
	w := walk{next: []sequence{{re.Simplify()}}}
	for i, c := range text {
		current := w.next
		w = walk{char: c, fold: fold, first: i == 0, work: w.work, seen: make(map[string]bool)}
		for _, s := range current {
			w.step(s)
		}
		if w.work > maxWork {
			return nil, false
		}
	}
	for _, s := range w.next {
		list = append(list, string(s.write(nil)))
		w.work += len(list[len(list)-1])
		if w.work > maxWork {
			return nil, false
		}
	}
	slices.Sort(list)
	return slices.Compact(list), true
}

// A sequence is a concatenation that has yet to match.
type sequence []*syntax.Regexp

// write appends s to b, without captures. Regexp.String takes a millisecond for each class
// such as [^/], so it is used only for the other leaves.
func (s sequence) write(b []byte) []byte {
	for _, re := range s {
		switch re.Op {
		case syntax.OpCapture, syntax.OpConcat, syntax.OpEmptyMatch:
			b = sequence(re.Sub).write(b)
		case syntax.OpAlternate, syntax.OpQuest, syntax.OpStar, syntax.OpPlus:
			before := "(?:"
			for i := range re.Sub {
				b, before = sequence(re.Sub[i:i+1]).write(append(b, before...)), "|"
			}
			b = append(b, ")"+repetitions[re.Op]...)
		case syntax.OpCharClass:
			b = append(b, '[')
			if len(re.Rune) == 0 {
				b = append(b, `^\s\S`...)
			}
			for pair := range slices.Chunk(re.Rune, 2) {
				b = fmt.Appendf(b, `\x{%x}-\x{%x}`, pair[0], pair[1])
			}
			b = append(b, ']')
		default:
			b = append(b, re.String()...)
		}
	}
	return b
}

var repetitions = map[syntax.Op]string{syntax.OpQuest: "?", syntax.OpStar: "*", syntax.OpPlus: "+"}

// A walk advances sequences by one character.
type walk struct {
	char        rune
	fold, first bool
	seen        map[string]bool
	work        int
	next        []sequence
}

// step adds to w.next what can remain of s after the character.
func (w *walk) step(s sequence) {
	if len(s) == 0 || w.work > maxWork {
		w.next = append(w.next, nil)
		return
	}
	re, rest := s[0], s[1:]
	w.work += len(s)
	switch re.Op {
	case syntax.OpEmptyMatch, syntax.OpCapture, syntax.OpConcat:
		w.step(slices.Concat(re.Sub, rest))
	case syntax.OpBeginText, syntax.OpBeginLine:
		if w.first {
			w.step(rest)
		}
	case syntax.OpPlus:
		w.step(slices.Concat(sequence{re.Sub[0], {Op: syntax.OpStar, Sub: re.Sub}}, rest))
	case syntax.OpAlternate, syntax.OpQuest, syntax.OpStar:
		w.branch(s)
	case syntax.OpLiteral:
		if len(re.Rune) > 1 {
			rest = slices.Concat(sequence{{Op: re.Op, Flags: re.Flags, Rune: re.Rune[1:]}}, rest)
		}
		if re.Rune[0] == w.char || (w.fold || re.Flags&syntax.FoldCase != 0) && strings.EqualFold(string(re.Rune[0]), string(w.char)) {
			w.next = append(w.next, rest)
		}
	case syntax.OpCharClass:
		class := syntax.Inst{Rune: re.Rune}
		if class.MatchRune(w.char) || w.fold && (class.MatchRune(unicode.ToLower(w.char)) || class.MatchRune(unicode.ToUpper(w.char))) {
			w.next = append(w.next, rest)
		}
	case syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		w.next = append(w.next, rest)
	case syntax.OpWordBoundary, syntax.OpNoWordBoundary:
		w.work += maxWork
	}
}

// branch follows each way through the choice with which s begins, once.
func (w *walk) branch(s sequence) {
	key, after := string(s.write(nil)), s[1:]
	w.work += len(key)
	if w.seen[key] {
		return
	}
	w.seen[key] = true
	if s[0].Op != syntax.OpAlternate {
		w.step(after)
	}
	if s[0].Op == syntax.OpStar {
		after = s
	}
	for _, sub := range s[0].Sub {
		w.step(slices.Concat(sequence{sub}, after))
	}
}
