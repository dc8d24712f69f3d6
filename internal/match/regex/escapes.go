package regex

// Escapes in the regular expression of a path. An expression sees the path in
// normal form, which has no escaped letter and has other escapes as the client
// spelled them: as they stand /%61dmin would match nothing, and /a%2Fb not the
// path that a client spells /a%2fb.

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// ForPaths returns e as it is matched against paths: Escaped, and with its literal escapes matching both cases
// of their hexadecimal digits. The error is that of Escaped, or about the first escape that no normal form
// has. The expression is usable nevertheless.
func (e *Expr) ForPaths() (*Expr, error) {
	escaped, err := e.Escaped()
	if err != nil {
		return escaped, err
	}
	return e.inEitherCase(escaped)
}

// inEitherCase is the second half of ForPaths.
func (e *Expr) inEitherCase(escaped *Expr) (*Expr, error) {
	if !strings.Contains(escaped.text, "%") {
		return escaped, nil
	}
	text, fault := eitherCase(escaped.text)
	if fault != nil && escaped != e { // the error has to give an offset in what was written
		_, fault = eitherCase(e.text)
	}
	either, err := e.cache.parse(text, syntax.Perl)
	switch {
	case err != nil:
		return escaped, err
	case escaped.written != nil:
		return either.writtenAs(escaped), fault
	}
	return either, fault
}

// eitherCase turns the %2F of an expression into %2[Ff]. Classes stay as they are.
func eitherCase(expr string) (either string, fault error) {
	var b strings.Builder
	quoted := false // between \Q and \E
	for i := 0; i < len(expr); {
		n := 1
		switch {
		case quoted && strings.HasPrefix(expr[i:], `\E`):
			n, quoted = 2, false
		case quoted:
		case strings.HasPrefix(expr[i:], `\Q`):
			n, quoted = 2, true
		case strings.HasPrefix(expr[i:], `\%`): // which is "%"
			i++
		case expr[i] == '\\' && i+1 < len(expr):
			n = 2
		case expr[i] == '[':
			n = classLen(expr[i:])
		}
		octet, ok := escape.Octet(expr, i)
		if !ok {
			b.WriteString(expr[i : i+n])
			i += n
			continue
		}
		if fault == nil && escape.IsUnreserved(octet) && (quoted || !mayBeNone(expr[i+3:])) {
			fault = fmt.Errorf("%s has %s at offset %d, which nothing matches, because expressions see it as %q: write %s",
				quote(expr), expr[i:i+3], i, octet, regexp.QuoteMeta(string(rune(octet))))
		}
		for _, c := range []byte(expr[i : i+3]) {
			switch {
			case c <= '9': // "%" too
				b.WriteByte(c)
			case quoted:
				b.WriteString(`\E` + bothCases(c) + `\Q`)
			default:
				b.WriteString(bothCases(c))
			}
		}
		i += 3
	}
	return b.String(), fault
}

// bothCases returns a class of a letter in both cases.
func bothCases(c byte) string {
	return string([]byte{'[', c &^ 0x20, c | 0x20, ']'})
}

// mayBeNone reports whether what follows in an expression can make what
// precedes it match nothing.
func mayBeNone(rest string) bool {
	return rest != "" && strings.IndexByte("*?{", rest[0]) >= 0
}

// Unescaped returns the first character that e requires and that a path only has as an escape, such as a
// space. Servers differ in what such an expression matches.
func (e *Expr) Unescaped() (r rune, found bool) {
	re := find(e.tree, func(re *syntax.Regexp) bool {
		if re.Op == syntax.OpCharClass && len(re.Rune) > 0 {
			return isEscaped(pathRune(re.Rune))
		}
		return re.Op == syntax.OpLiteral && slices.ContainsFunc(re.Rune, isEscaped)
	})
	if re != nil {
		return re.Rune[slices.IndexFunc(re.Rune, isEscaped)], true
	}
	// The parser turns an alternation of single characters into a class.
	i := strings.IndexFunc(e.text, func(r rune) bool { return r <= ' ' || r >= 0x7f })
	if i < 0 || strings.LastIndexByte(e.text[:i], '[') > strings.LastIndexByte(e.text[:i], ']') {
		return 0, false
	}
	return []rune(e.text[i:])[0], true
}

func isEscaped(r rune) bool { return !strings.ContainsRune(pathRunes, r) }

// QuotePath returns an expression for the spellings of a canonical path that expressions see.
func QuotePath(path string) string {
	pieces := strings.Split(regexp.QuoteMeta(path), "%")
	for i, piece := range pieces[1:] {
		pieces[i+1] = "(?i:" + piece[:2] + ")" + piece[2:]
	}
	return strings.Join(pieces, "%")
}

// wholeEscape matches the ways to write the two digits of an escape: 2F, 2[Ff], .., [0-9A-F]{2} and the like.
var wholeEscape = regexp.MustCompile(`^(?:(?:[[:xdigit:].]|\\[dw]|\[(?:\[:\w+:\]|[^\]])+\]){2}|(?:\.|\\[dw]|\[(?:\[:\w+:\]|[^\]])+\])(?:\{2\}|\+))`)

// NamesPartOfEscape reports whether e has a "%" that begins no whole escape, as %(..) has. Its author knows
// that escapes are text, and means to take them apart. A "%" among the members of a class does not count.
func (e *Expr) NamesPartOfEscape() bool {
	for at, token := range tokens(e.text) {
		if token == "[%]" && !wholeEscape.MatchString(e.text[at+len(token):]) {
			return true
		}
		for i := 0; i < len(token) && token[0] != '['; i++ {
			if token[i] == '%' && !wholeEscape.MatchString(e.text[at+i+1:]) {
				return true
			}
		}
	}
	return false
}
