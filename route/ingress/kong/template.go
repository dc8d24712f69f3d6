package kong

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/route/ingress/internal/dialect"
)

func readRewrite(r *reader, v dialect.Value) {
	target, offset, err := parseTemplate(cmp.Or(v.Raw, "/"))
	if err != nil {
		r.Fail(v.Class, CodeRewrite, dialect.Advance(v.Origin(), offset), "%v", err)
	} else if r.strip.Bool() {
		r.Warn(CodeOverridden, r.strip.Origin(), "%s replaces the whole path, so nothing is stripped: remove this annotation", v.Key)
	}
	r.target = target
}

// parseTemplate reads $1, $12 and so on as groups, and \$ as a dollar sign. The
// offset is that of the error.
func parseTemplate(s string) (t dialect.Template, offset int, err error) {
	var text []byte
	for i := 0; i < len(s); i++ {
		switch rest := s[i+1:]; s[i] {
		case '?', '#':
			return nil, i, fmt.Errorf("a path cannot contain %q: write %%%02X; the request keeps its own query", s[i], s[i])
		case '\\':
			i++
			if !strings.HasPrefix(rest, "$") {
				return nil, i, unexpected(s, i)
			}
			text = append(text, '$')
		case '$':
			digits := rest[:len(rest)-len(strings.TrimLeft(rest, "0123456789"))]
			if digits == "" {
				return nil, i + 1, unexpected(s, i+1)
			}
			n, err := strconv.Atoi(digits)
			if err != nil {
				return nil, i + 1, fmt.Errorf("%.24s at pos %d is more than any number of captures", digits, i+1)
			}
			t, text = append(t, dialect.Piece{Text: string(text), Group: n, Offset: i}), text[:0]
			i += len(digits)
		default:
			text = append(text, s[i])
		}
	}
	if s[0] != '/' && s[0] != '$' {
		return nil, 0, fmt.Errorf("%.64q is not a path: begin it with a slash", s)
	}
	return append(t, dialect.Piece{Text: string(text)}), 0, nil
}

// unexpected words a syntax error as Kong does, so that it can be searched for.
func unexpected(s string, i int) error {
	what := "end of string"
	if r, size := utf8.DecodeRuneInString(s[i:]); size > 0 {
		what = fmt.Sprintf("%q at pos %d", r, i)
	}
	return fmt.Errorf(`unexpected %s: write $1 for a capture, or \$ for a dollar sign`, what)
}
