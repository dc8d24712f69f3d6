package regex

// Parsing a wide range under (?i) in microseconds.
//
// To "fold" a range is to add the other cases of its characters. Package syntax looks up each character for that,
// which takes milliseconds for (?i)[\x{80}-\x{10FFFF}], at every parse of every rule that has it. But only about 3,000
// characters have another case. So these are listed once, and a class with a wide range is handed over folded:
//
//	(?i)[kĀ-῿]   becomes about   (?i)(?-i:[kK\x{212A}Ā-῿…])

import (
	"errors"
	"fmt"
	"regexp/syntax"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"
)

// wideRange is the number of characters from which a range is wide. No octal escape reaches that far.
const wideRange = 512

// ParseTree is syntax.Parse with the flags of package regexp, but takes no longer for a wide range under (?i).
func ParseTree(text string) (*syntax.Regexp, error) { return parseTree(text, syntax.Perl) }

func parseTree(text string, flags syntax.Flags) (*syntax.Regexp, error) {
	fold := flags&syntax.FoldCase != 0
	if !hasWideFold(text, fold) {
		return syntax.Parse(text, flags)
	}
	err := checkWithoutFolding(text) // only a valid expression can be rewritten
	if err != nil {
		return nil, err
	}
	return syntax.Parse(withFoldedClasses(text, fold), flags)
}

// Prefolded returns a valid expression in a form that means the same, and that package regexp parses quickly.
func Prefolded(text string) string { return withFoldedClasses(text, false) }

func hasWideFold(text string, fold bool) (found bool) {
	mayBeWide := strings.Contains(text, `\x{`) || strings.ContainsFunc(text, func(r rune) bool { return r >= wideRange })
	if mayBeWide {
		forEachAtom(text, fold, noCharacter, func(a atom) { found = found || a.isWideFold() })
	}
	return found
}

func noCharacter(rune) bool { return false }

// isWideFold reports whether a is a class under (?i) that has a wide range.
func (a atom) isWideFold() bool {
	if !a.folds || a.text[0] != '[' {
		return false
	}
	for m := range membersOf(a.text) {
		if first, last := m.bounds(); last-first >= wideRange {
			return true
		}
	}
	return false
}

// checkWithoutFolding returns the syntax error of text. It parses a copy with the flag s in place of each flag i.
func checkWithoutFolding(text string) error {
	edited := []byte(text)
	for at, token := range tokens(text) {
		if token == "(" {
			rest := text[at+1:]
			flags := strings.TrimSuffix(rest, strings.TrimLeft(rest, "?imsU-"))
			copy(edited[at+1:], strings.ReplaceAll(flags, "i", "s"))
		}
	}
	_, err := syntax.Parse(string(edited), syntax.Perl)
	if fault, ok := errors.AsType[*syntax.Error](err); ok {
		at := max(strings.Index(string(edited), fault.Expr), 0)
		fault.Expr = text[at : at+len(fault.Expr)]
	}
	return err
}

// withFoldedClasses replaces the classes of a valid expression for which isWideFold holds.
func withFoldedClasses(text string, fold bool) string {
	var b strings.Builder
	written := 0
	forEachAtom(text, fold, noCharacter, func(a atom) {
		if a.isWideFold() {
			b.WriteString(text[written:a.offset])
			b.WriteString(foldedClass(a.text))
			written = a.offset + a.width
		}
	})
	return b.String() + text[written:]
}

// foldedClass returns an expression that matches, whatever the flags are, what a class matches under (?i).
func foldedClass(class string) string {
	var ranges []rune
	var narrow []byte // the members that package syntax folds
	for m := range membersOf(class) {
		first, last := m.bounds()
		if last-first < wideRange {
			narrow = append(narrow, m.text...)
			continue
		}
		ranges = appendFolded(ranges, first, last)
		narrow = appendRange(narrow, first, first) // keeps its neighbors apart, which could form a range
	}
	ranges = append(ranges, atom{text: "(?i)" + classFrom(string(narrow))}.class()...)
	text := []byte("(?-i:" + classOpening(class))
	for span := range slices.Chunk(ranges, 2) {
		text = appendRange(text, span[0], span[1])
	}
	return string(text) + "])"
}

// appendRange appends a range as a member of a class.
func appendRange(text []byte, first, last rune) []byte {
	text = appendCharacter(text, first)
	text = append(text, '-')
	return appendCharacter(text, last)
}

func appendCharacter(text []byte, r rune) []byte {
	if r >= utf8.RuneSelf && utf8.ValidRune(r) { // which is faster to write and to parse
		return utf8.AppendRune(text, r)
	}
	return fmt.Appendf(text, `\x{%x}`, r)
}

// appendFolded appends a range, and the other cases of its characters that lie outside of it.
func appendFolded(ranges []rune, first, last rune) []rune {
	ranges = append(ranges, first, last)
	for _, c := range otherCases() {
		isInside := first <= c.of && c.of <= last
		leadsOutside := c.other < first || c.other > last
		switch end := &ranges[len(ranges)-1]; {
		case !isInside || !leadsOutside:
		case c.other == *end+1:
			*end = c.other
		default:
			ranges = append(ranges, c.other, c.other)
		}
	}
	return ranges
}

type otherCase struct{ of, other rune }

// otherCases lists each character with each other one that (?i) takes as equal.
var otherCases = sync.OnceValue(func() (list []otherCase) {
	highest := rune(unicode.CaseRanges[len(unicode.CaseRanges)-1].Hi)
	for r := range highest + 1 {
		for other := unicode.SimpleFold(r); other != r; other = unicode.SimpleFold(other) {
			list = append(list, otherCase{r, other})
		}
	}
	return list
})
