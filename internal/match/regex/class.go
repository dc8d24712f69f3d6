package regex

// Scanning a class such as [^a-z\d], and finding its ranges. The text need not be valid.

import (
	"iter"
	"regexp"
	"strings"
	"unicode/utf8"
)

// classLen returns the length of the class, such as [^]a[:digit:]\]], that s begins with.
func classLen(s string) int {
	end := len(classOpening(s))
	for m := range membersOf(s) {
		end += len(m.text)
	}
	return min(end+len("]"), len(s))
}

// classOpening returns the "[" or "[^" with which s begins.
func classOpening(s string) string {
	if strings.HasPrefix(s, "[^") {
		return "[^"
	}
	return "["
}

// A classMember is a character, a range, or a name such as \d, \pL or [:alpha:].
type classMember struct {
	text    string
	isRange bool
}

// membersOf yields the members of the class that s begins with. As in package syntax, a name can only
// stand where a member begins. So [A-[:a:] is a whole class, with the range from "A" to "[", and ":a:".
func membersOf(s string) iter.Seq[classMember] {
	return func(yield func(classMember) bool) {
		rest := s[len(classOpening(s)):]
		for isFirst := true; rest != "" && (isFirst || rest[0] != ']'); isFirst = false {
			m := leadingMember(rest)
			if !yield(m) {
				return
			}
			rest = rest[len(m.text):]
		}
	}
}

func leadingMember(s string) classMember {
	if name, ok := strings.CutPrefix(s[:min(len(s), maxName)], "[:"); ok && strings.Contains(name, ":]") {
		return classMember{text: s[:strings.Index(name, ":]")+len("[::]")]}
	}
	n := characterLen(s)
	isName := n > 1 && s[0] == '\\' && strings.Contains("dDsSwWpP", s[1:2])
	last, hasHyphen := strings.CutPrefix(s[n:], "-")
	if isName || !hasHyphen || last == "" || last[0] == ']' {
		return classMember{text: s[:n]}
	}
	return classMember{text: s[:n+len("-")+characterLen(last)], isRange: true}
}

var longEscape = regexp.MustCompile(`^\\(?:x[[:xdigit:]]{2}|[0-7]{2,3}|[pP][A-Za-z])`)

// characterLen returns the length of the character or the escape that s begins with, such as é, \x20 or \p{Greek}.
func characterLen(s string) int {
	switch {
	case s[0] != '\\':
		_, width := utf8.DecodeRuneInString(s)
		return width
	case len(s) > 2 && strings.Contains("xpP01234567", s[1:2]):
		return max(tokenLen(s), len(longEscape.FindString(s)))
	}
	return min(len(s), 2)
}

// bounds returns the first and the last character of a range that may reach beyond ASCII. It returns
// zeros for any other member, and for an invalid range.
func (m classMember) bounds() (first, last rune) {
	isPlain := !strings.ContainsFunc(m.text, func(r rune) bool { return r == '\\' || r >= utf8.RuneSelf })
	if !m.isRange || isPlain {
		return 0, 0
	}
	ranges := atom{text: classFrom(m.text)}.class()
	if len(ranges) != 2 {
		return 0, 0
	}
	return ranges[0], ranges[1]
}

// classFrom puts brackets around some members.
func classFrom(members string) string {
	if strings.HasPrefix(members, "^") { // which would negate the others
		members = `\` + members
	}
	return "[" + members + "]"
}
