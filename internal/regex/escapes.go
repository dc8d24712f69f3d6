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

	"github.com/readdress/readdress/internal/escape"
)

// EitherCase returns e with its literal escapes matching both cases of their
// hexadecimal digits. Classes stay as they are. The error is about the first escape
// that no normal form has; the expression is usable nevertheless.
func (e *Expr) EitherCase() (either *Expr, fault error) {
	expr := e.text
	if strings.IndexByte(expr, '%') < 0 {
		return e, nil
	}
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
	either, err := e.cache.parse(b.String(), syntax.Perl)
	if err != nil {
		return e, err
	}
	return either, fault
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

// Unescaped returns the first character that e requires and that a path only has
// as an escape, such as a space, so that this part of e never matches.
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
