package regex

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/escape"
)

// The classes for which Escaped cannot do what their authors expect.

// MissedEscapes returns a problem with its remedy if e has a class or a word boundary that was written for
// characters which a path has only as escapes, and that does not treat them as it seems to. Otherwise it returns
// "". offset is that of the cause.
func (e *Expr) MissedEscapes() (problem string, offset int) {
	offset, hasSpace := -1, sync.OnceValue(e.hasSpace)
	forEachAtom(e.text, false, isEscaped, func(a atom) {
		if problem != "" {
			return
		}
		if problem = cmp.Or(a.missedEscapes(hasSpace), a.missedBoundary(e.text)); problem != "" {
			offset = a.offset
		}
	})
	return problem, offset
}

const forAnyEscape = "%[0-9A-Fa-f]{2} for any escape"

func (a atom) missedEscapes(hasSpace func() bool) string {
	if _, _, ok := a.members(); ok {
		return ""
	}
	class, isNegated := a.class(), strings.HasPrefix(a.text, "[^")
	if !inClass(class, '%') {
		if isNegated && strings.Contains(a.text, "%") { // such as [^%/], which is meant to keep escapes out
			return ""
		}
		return fmt.Sprintf("has the class %s, which matches no character that a path has as an escape, such as é, because it has over %d of them: "+
			"list those that you need, or add the alternative %s", quote(a.text), maxEscapedMembers, forAnyEscape)
	}
	if r, found := excludedByName(a.text, class); found && (r != ' ' || hasSpace()) {
		return fmt.Sprintf("has the class %s, which does not keep %q out, because a path has that as %s: "+
			"list the characters that may stand there, or add %% to those that may not, which keeps all escapes out",
			quote(a.text), r, escape.AppendPath(nil, string(r)))
	}
	isMeantAsEscape := inClass(class, ' ') || class[len(class)-1] >= utf8.RuneSelf
	lacksDigits := strings.ContainsFunc("0123456789ABCDEFabcdef", func(r rune) bool {
		return !inClass(class, r) && !(a.folds && (inClass(class, unicode.ToLower(r)) || inClass(class, unicode.ToUpper(r))))
	})
	if a.text[0] == '[' && !isNegated && isMeantAsEscape && lacksDigits {
		return fmt.Sprintf("has the class %s, whose %% makes it take escapes digit by digit, so a space or a character such as é in it has no effect: "+
			"remove the %%, or put in its place the alternative %s", quote(a.text), forAnyEscape)
	}
	return ""
}

// missedBoundary reports a \b beside a. The boundary would be tested at the "%" or the last digit of an escape.
func (a atom) missedBoundary(text string) string {
	before, after := text[:a.offset], text[a.offset+a.width:]
	if !strings.HasSuffix(before, `\b`) && !strings.HasPrefix(after, `\b`) || a.isQuoted {
		return ""
	}
	if plain, escaped, _ := a.members(); len(escaped) == 0 || len(plain) > 0 {
		return ""
	}
	return fmt.Sprintf(`has a \b beside %s, which a path has as an escape, so that is no boundary of a word: `+
		"write what may stand there instead, such as (?:/|$)", quote(a.text))
}

// excludedByName returns a space or a character beyond ASCII that a negated class lists, as [^ /] does. It
// ignores [^?#] and \S, which people write to stop at the end of a path.
func excludedByName(text string, class []rune) (r rune, found bool) {
	for _, r := range text {
		if (r == ' ' || r >= utf8.RuneSelf) && !inClass(class, r) {
			return r, true
		}
	}
	return 0, false
}

// hasSpace reports whether e matches a space somewhere, so that a class such as [^ /] is meant to stop at one.
// Without that, the class is usually a habit from expressions for a request line, where a space ends the path.
func (e *Expr) hasSpace() (found bool) {
	forEachAtom(e.text, false, isEscaped, func(a atom) {
		_, escaped, _ := a.members()
		found = found || slices.Contains(escaped, ' ')
	})
	return found || strings.Contains(e.text, "%20")
}
