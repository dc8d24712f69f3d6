package regex

// Scanning the text of an expression, which need not be valid.

import (
	"iter"
	"strings"
	"unicode/utf8"
)

// operators are the bytes that have a meaning of their own in an expression.
const operators = `\.+*?()|[]{}^$`

// maxName is longer than any [:name:] and any {n,m}, so that looking for their
// ends takes constant time.
const maxName = 16

// tokens yields the tokens of text with their offsets. A token is an escape, a
// \Q…\E quotation, a class, a counted repetition or any other single byte.
func tokens(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for at := 0; at < len(text); {
			token := text[at : at+tokenLen(text[at:])]
			if !yield(at, token) {
				return
			}
			at += len(token)
		}
	}
}

// Wildcard returns the offset of a "*" after a slash that was plainly meant as a wildcard, as in /news/*,
// /news/*/feed and /img/*.png, or -1. It leaves out the ways in which people match repeated slashes, such
// as ^/*\.git, /news/*$, (.+)/*/$ and //*.
func Wildcard(text string) int {
	var before [2]string // the last two tokens
	for at, token := range tokens(text) {
		followsFolder := LeadingName(before[0]) != "" && (before[1] == "/" || before[1] == `\/`)
		if token == "*" && followsFolder {
			rest := strings.TrimPrefix(text[at+1:], `\`)
			goesOn := strings.HasPrefix(rest, ".") || strings.HasPrefix(rest, "/")
			if rest == "" || goesOn && LeadingName(rest[1:]) != "" {
				return at
			}
		}
		before = [2]string{before[1], token}
	}
	return -1
}

// PastedQuery returns the offset of a "?" that was plainly meant to begin a query, as in /index\.php?id=7
// and /?from=app, or -1. It leaves out the ways in which people make a part of a name optional, such as
// /user_?id=7, /(?:old)?id=7, /a;items?id=7 and /colou?r=red.
func PastedQuery(text string) int {
	previous := ""
	for at, token := range tokens(text) {
		if token == ";" || token == "=" {
			break // this path has parameters of its own
		}
		mayEndPath := previous == "/" || previous == `\/` || previous != "_" && LeadingName(previous) != ""
		if token == "?" && mayEndPath && beginsWithPair(text[at+1:]) {
			if isEitherSpelling := strings.HasSuffix(text[:at+2], "ou?r"); !isEitherSpelling {
				return at
			}
		}
		previous = token
	}
	return -1
}

// beginsWithPair reports whether text begins like id=7 or page-id=7.
func beginsWithPair(text string) bool {
	name, _, hasValue := strings.Cut(text[:min(len(text), maxName)], "=")
	name = strings.ReplaceAll(name, "-", "_")
	return hasValue && name != "" && name[0] != '_' && LeadingName(name) == name
}

func tokenLen(s string) int {
	switch s[0] {
	case '[':
		return classLen(s)
	case '{':
		counts, _, ok := strings.Cut(s[1:min(len(s), maxName)], "}")
		least, most, _ := strings.Cut(counts, ",")
		if ok && isCount(least) && (most == "" || isCount(most)) {
			return len(counts) + len("{}")
		}
	case '\\':
		rest := s[min(len(s), 2):]
		if strings.HasPrefix(s, `\Q`) {
			_, rest, _ = strings.Cut(rest, `\E`)
		} else if strings.HasPrefix(rest, "{") && strings.Contains("pPx", s[1:2]) {
			_, rest, _ = strings.Cut(rest, "}")
		}
		return len(s) - len(rest)
	}
	return 1
}

// isCount reports whether s can stand in a counted repeat. With anything else, such as 01, the braces are literal.
func isCount(s string) bool {
	return s == "0" || s != "" && s[0] != '0' && strings.Trim(s, "0123456789") == ""
}

func isQuantifier(token string) bool {
	return token == "*" || token == "+" || token == "?" || token[0] == '{' && len(token) > 1
}

// outline reports whether text has a "|" outside all groups, and whether it
// neither cuts a group nor an escape in two.
func outline(text string) (alternatives, complete bool) {
	depth, complete := 0, true
	for _, token := range tokens(text) {
		switch token {
		case "(":
			depth++
		case ")":
			depth--
		case "|":
			alternatives = alternatives || depth == 0
		}
		complete = complete && depth >= 0 && token != `\`
	}
	return alternatives, complete && depth == 0
}

// HasAlternatives reports whether text has a "|" outside all groups, so that
// what is put before or after it does not apply to all of it.
func HasAlternatives(text string) bool {
	alternatives, _ := outline(text)
	return alternatives
}

// Beginning returns text with which every path begins that re, which need not
// compile, could match from the beginning of the path; "/" if nothing longer is
// known.
func Beginning(re string) string {
	re = strings.TrimPrefix(re, "^")
	if !strings.HasPrefix(re, "/") || HasAlternatives(re) {
		return "/"
	}
	n := strings.IndexAny(re, operators)
	if n < 0 {
		n = len(re)
	} else if mayBeginWithQuantifier(re[n:]) {
		_, size := utf8.DecodeLastRuneInString(re[:n])
		n -= size // what is repeated may not be there
	}
	return re[:max(1, n)]
}

// mayBeginWithQuantifier reports whether rest may begin with a quantifier. Flags, comments
// and empty quotations can stand between one and what it repeats.
func mayBeginWithQuantifier(rest string) bool {
	for {
		rest = strings.TrimPrefix(rest, `\E`)
		flags, isGroup := strings.CutPrefix(rest, "(?")
		flags = strings.TrimLeft(flags, "imsxU-")
		switch {
		case strings.HasPrefix(rest, `\Q\E`):
			rest = rest[len(`\Q\E`):]
		case isGroup && strings.IndexAny(flags, ")#") == 0:
			_, rest, _ = strings.Cut(flags, ")")
		default:
			return strings.IndexAny(rest, "*+?{") == 0
		}
	}
}
