package regex

// Characters that a clean path has only as escapes.
//
// People write ^/café and [a-z ]+, but an expression is matched against /caf%C3%A9 and a%20b. So each such
// character is replaced by its escapes before the expression is used for paths:
//
//	^/café     ^/caf%C3%A9
//	[a-z ]+    (?:[a-z]|%20)+
//	(?i)ä      (?i)%C3%[8Aa][4]
//
// A class that matches "%", as [^/] does, stays, because it already takes escapes piece by piece. So does one
// with too many such characters, as \pL has. MissedEscapes reports where that surprises.

import (
	"cmp"
	"fmt"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
)

// maxEscapedMembers is the most characters of one class that are replaced by their escapes.
const maxEscapedMembers = 128

// ParsePath is Parse for an expression that is matched against paths; see [Expr.Escaped].
func ParsePath(text string) (*Expr, *Error) {
	e, fault := Parse(text)
	if fault != nil {
		return nil, fault
	}
	e, _ = e.Escaped() // no rule or route accepts an expression for which that fails
	return e, nil
}

// EscapedText is Escaped for the text of an expression. An invalid one stays as it is.
func EscapedText(text string) string {
	if e, fault := ParsePath(text); fault == nil {
		return e.text
	}
	return text
}

// Escaped returns e with escapes in place of the characters that a path has only as escapes. The groups stay
// the same. If the result is too large to be parsed, Escaped returns e and an error.
func (e *Expr) Escaped() (*Expr, error) { return e.derived(e.escapedText()) }

func (e *Expr) escapedText() string { return replaceAtoms(e.text, isEscaped, atom.alternatives) }

// queryText returns e as it is matched against a query, which has each character as the client has sent it. So a space,
// a control or a character beyond ASCII gets its escapes beside it, and a space a "+" too. Literal escapes match in either
// case. Other characters stay, because browsers do not escape "?", "|" or braces there.
func (e *Expr) queryText() string {
	isKeptRaw := func(r rune) bool { return ' ' < r && r < 0x7F }
	text, _ := eitherCase(replaceAtoms(e.text, func(r rune) bool { return !isKeptRaw(r) }, func(a atom) []string {
		_, escaped, _ := a.members()
		if a.folds {
			_, escaped = withOtherCases(nil, escaped)
		}
		escaped = slices.DeleteFunc(escaped, isKeptRaw)
		if len(escaped) == 0 {
			return nil
		}
		list := append([]string{a.text}, escapesOf(escaped)...)
		if slices.Contains(escaped, ' ') {
			list = append(list, `\+`)
		}
		return list
	}))
	return text
}

// InBothSpellings returns e with its escape beside each punctuation mark that only some clients escape, so that
// ^/a\(1\) also matches /a%281%29. It fails as [Expr.Escaped] does.
//
// That concerns only the address with which e begins, up to its first repeat. A later mark, as in ^/(.*),(.*),
// divides the path, and a client escapes that mark where it is data.
func (e *Expr) InBothSpellings() (*Expr, error) {
	if e.First().Other && !isAnchored(e.tree) {
		return e, nil
	}
	isBehindRepeat := behindRepeats(e.text)
	return e.derived(replaceAtoms(e.text, isPunctuation, func(a atom) []string {
		mark := strings.TrimPrefix(a.text, `\`)
		if isBehindRepeat[a.offset] || len(mark) != 1 || !escape.IsPunctuation(mark[0]) {
			return nil
		}
		return []string{a.text, fmt.Sprintf("%%%X", mark[0])}
	}))
}

// behindRepeats tells for each byte of a valid expression whether a repeat ends before it, other than in
// another alternative. In (a+|b)c that holds for the c, and not for the b.
func behindRepeats(text string) []bool {
	type group struct{ atStart, inAnyAlternative bool }
	open, isBehind := []group{{}}, false
	marks := make([]bool, 0, len(text))
	for _, token := range tokens(text) {
		inner := &open[len(open)-1]
		switch {
		case token == "(":
			open = append(open, group{atStart: isBehind})
		case token == "|":
			inner.inAnyAlternative = inner.inAnyAlternative || isBehind
			isBehind = inner.atStart
		case token == ")" && len(open) > 1:
			isBehind = isBehind || inner.inAnyAlternative
			open = open[:len(open)-1]
		case isQuantifier(token) && token != "?":
			isBehind = true
		}
		for range len(token) {
			marks = append(marks, isBehind)
		}
	}
	return marks
}

func isPunctuation(r rune) bool { return r < utf8.RuneSelf && escape.IsPunctuation(byte(r)) }

// derived parses a text that has been made from that of e.
func (e *Expr) derived(text string) (*Expr, error) {
	if text == e.text {
		return e, nil
	}
	parsed, err := e.cache.parse(text, syntax.Perl)
	if err != nil {
		return e, fmt.Errorf("%s is too complex once its characters are written as escapes: write a simpler expression", quote(e.text))
	}
	return parsed.writtenAs(e), nil
}

// writtenAs returns a copy of e whose errors quote the expression from which it was derived.
func (e *Expr) writtenAs(original *Expr) *Expr {
	derived := *e
	derived.written = cmp.Or(original.written, original)
	return &derived
}

// writtenText returns the text that the user has written for e.
func (e *Expr) writtenText() string { return cmp.Or(e.written, e).text }

// replaceAtoms replaces each atom of a valid expression that may match a wanted character by its alternatives,
// unless those are nil.
func replaceAtoms(text string, isWanted func(rune) bool, alternatives func(atom) []string) string {
	var b strings.Builder
	written := 0
	forEachAtom(text, false, isWanted, func(a atom) {
		with, end := alternatives(a), a.offset+a.width
		if with == nil {
			return
		}
		group := strings.Join(with, "|")
		if len(with) > 1 || mayBeginWithQuantifier(text[end:]) {
			group = "(?:" + group + ")"
		}
		if a.isQuoted {
			group = `\E` + group + `\Q`
		}
		b.WriteString(text[written:a.offset] + group)
		written = end
	})
	if written == 0 {
		return text
	}
	return b.String() + text[written:]
}

// members returns the characters that a matches, as those that a path has as they are, and the others. ok
// is false if a matches "%" or too many of the others.
func (a atom) members() (plain, escaped []rune, ok bool) {
	class := a.class()
	if inClass(class, '%') {
		return nil, nil, false
	}
	for span := range slices.Chunk(class, 2) {
		for r := span[0]; r <= span[1]; r++ {
			switch {
			case !isEscaped(r):
				plain = append(plain, r)
			case len(escaped) == maxEscapedMembers:
				return nil, nil, false
			case utf8.ValidRune(r):
				escaped = append(escaped, r)
			}
		}
	}
	return plain, escaped, true
}

// alternatives returns the expressions that together replace a, or nil if it stays.
func (a atom) alternatives() (list []string) {
	plain, escaped, _ := a.members()
	if len(escaped) == 0 {
		return nil
	}
	if a.folds {
		plain, escaped = withOtherCases(plain, escaped)
	}
	if len(plain) > 0 {
		list = append(list, classOf(plain))
	}
	return append(list, escapesOf(escaped)...)
}

// escapesOf returns few expressions for the escapes of some characters, which are sorted. It puts the digits of
// their last escapes into classes where it can, so that à to ÿ become %C3%[ABab][0-9A-Fa-f].
func escapesOf(characters []rune) (list []string) {
	type block struct{ before, high, low string } // high and low are the choices for the last two digits
	var rows, blocks []block
	for _, r := range characters {
		text := string(escape.AppendPath(nil, string(r)))
		next := block{text[:len(text)-2], text[len(text)-2 : len(text)-1], text[len(text)-1:]}
		if last := len(rows) - 1; last >= 0 && rows[last].before == next.before && rows[last].high == next.high {
			rows[last].low += next.low
		} else {
			rows = append(rows, next)
		}
	}
	for _, next := range rows {
		if last := len(blocks) - 1; last >= 0 && blocks[last].before == next.before && blocks[last].low == next.low {
			blocks[last].high += next.high
		} else {
			blocks = append(blocks, next)
		}
	}
	for _, b := range blocks {
		if len(b.high)+len(b.low) == 2 { // a whole escape, which a prefix can have too
			list = append(list, b.before+b.high+b.low)
		} else {
			list = append(list, b.before+classOfDigits(b.high)+classOfDigits(b.low))
		}
	}
	return list
}

// classOfDigits returns a class of hexadecimal digits in both cases.
func classOfDigits(digits string) string {
	members := []rune(digits + strings.ToLower(digits))
	slices.Sort(members)
	return classOf(slices.Compact(members))
}

// withOtherCases adds the other cases of the escaped characters. (?i) still takes care of the plain ones.
func withOtherCases(plain, escaped []rune) (allPlain, allEscaped []rune) {
	for _, r := range escaped {
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			if isEscaped(other) {
				escaped = append(escaped, other)
			} else {
				plain = append(plain, other)
			}
		}
	}
	slices.Sort(plain)
	slices.Sort(escaped)
	return slices.Compact(plain), slices.Compact(escaped)
}

// classOf returns the class of some characters, which are sorted.
func classOf(members []rune) string {
	class := syntax.Regexp{Op: syntax.OpCharClass}
	for i, r := range members {
		if i > 0 && members[i-1] == r-1 {
			class.Rune[len(class.Rune)-1] = r
		} else {
			class.Rune = append(class.Rune, r, r)
		}
	}
	return class.String()
}
