package regex

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/escape"
)

// The classes for which Escaped cannot do what their authors expect.

// MissedEscapes returns a problem with its remedy if e has a class that was written for characters which a path
// has only as escapes, and that Escaped leaves as it is. Otherwise it returns "". offset is that of the class.
func (e *Expr) MissedEscapes() (problem string, offset int) {
	offset, hasSpace := -1, sync.OnceValue(e.hasSpace)
	forEachAtom(e.text, func(a atom) {
		if problem == "" {
			if problem = a.missedEscapes(hasSpace); problem != "" {
				offset = a.offset
			}
		}
	})
	return problem, offset
}

func (a atom) missedEscapes(hasSpace func() bool) string {
	if _, _, ok := a.members(); ok {
		return ""
	}
	class := a.class()
	if !inClass(class, '%') {
		if strings.HasPrefix(a.text, "[^") { // such as [^%/], which is meant to keep escapes out
			return ""
		}
		return fmt.Sprintf("has the class %s, which matches no character that a path has as an escape, such as é, because it has over %d of them: "+
			"list those that you need, or add %%0-9A-Fa-f to it for any escape", quote(a.text), maxEscapedMembers)
	}
	if r, found := excludedByName(a.text, class); found && (r != ' ' || hasSpace()) {
		return fmt.Sprintf("has the class %s, which does not keep %q out, because a path has that as %s: "+
			"list the characters that may stand there, or add %% to those that may not, which keeps all escapes out",
			quote(a.text), r, escape.AppendPath(nil, string(r)))
	}
	return ""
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
	forEachAtom(e.text, func(a atom) {
		_, escaped, _ := a.members()
		found = found || slices.Contains(escaped, ' ')
	})
	return found || strings.Contains(e.text, "%20")
}
