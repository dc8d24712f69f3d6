package regex

// Characters that a clean path has only as escapes.
//
// People write ^/café and [a-z ]+, but an expression is matched against /caf%C3%A9 and a%20b. So each such
// character is replaced by its escapes before the expression is used for paths:
//
//	^/café     ^/caf(?:%C3%A9)
//	[a-z ]+    (?:[a-z]|%20)+
//	(?i)ä      (?i)(?:%C3%84|%C3%A4)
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

	"github.com/readdress/readdress/internal/escape"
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

// Escaped returns e with escapes in place of the characters that a path has only as escapes. The groups stay
// the same. If the result is too large to be parsed, Escaped returns e and an error.
func (e *Expr) Escaped() (*Expr, error) {
	text := escapedText(e.text)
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
	derived.written = cmp.Or(original.written, original.text)
	return &derived
}

// escapedText is Escaped for the text of a valid expression.
func escapedText(text string) string {
	var b strings.Builder
	written := 0
	forEachAtom(text, func(a atom) {
		if with := a.escapes(); with != "" {
			b.WriteString(text[written:a.offset] + with)
			written = a.offset + a.width
		}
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

// escapes returns what replaces a, or "" if it stays.
func (a atom) escapes() string {
	plain, escaped, _ := a.members()
	if len(escaped) == 0 {
		return ""
	}
	if a.folds {
		plain, escaped = withOtherCases(plain, escaped)
	}
	var alternatives []string
	if len(plain) > 0 {
		alternatives = append(alternatives, classOf(plain))
	}
	for _, r := range escaped {
		alternatives = append(alternatives, string(escape.AppendPath(nil, string(r))))
	}
	group := "(?:" + strings.Join(alternatives, "|") + ")"
	if a.isQuoted {
		return `\E` + group + `\Q`
	}
	return group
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
