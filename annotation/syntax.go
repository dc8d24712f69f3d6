package annotation

// Syntax errors, each with advice on what to write instead.

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/jsonread"
)

// explain reports the fault that stopped the scanner, unless that was done
// already, and returns false.
func (r *reader) explain() bool {
	fault := r.Fault
	r.Fault = jsonread.NoFault
	switch fault {
	case jsonread.NoValue:
		return r.noValue("a value", true)
	case jsonread.NoName:
		return r.noName()
	case jsonread.NoColon:
		if unquoted, ok := strings.CutSuffix(strings.TrimRight(r.Last.Text(), " "), ":"); ok {
			return r.syntax("no quote before the colon: write " + r.quote(unquoted) + ": and the value")
		}
		return r.unexpected(`":" after the name`)
	case jsonread.NoListEnd:
		return r.unseparated("]")
	case jsonread.NoObjectEnd:
		return r.unseparated("}")
	case jsonread.NoDigit:
		return r.unexpected("a digit")
	case jsonread.BadEscape:
		if r.Pos == len(r.Text) {
			return r.syntax("ends within an escape: complete it, and close the string with " + r.written(`"`))
		}
		return r.syntax("unexpected " + r.char() + ` in an escape: write \\ for a backslash`)
	case jsonread.ControlByte:
		return r.syntax("control byte " + r.char() + " in a string: remove it, or close the string before it")
	case jsonread.UnclosedString:
		return r.syntax("ends within the string that begins at " + strconv.Itoa(r.offset(r.Last.Offset)) + ": close it with " + r.written(`"`))
	case jsonread.TooDeep:
		r.p.fail(r.offset(r.Pos), CodeLimit, "nested more than "+strconv.Itoa(maxDepth)+" deep: remove brackets")
	}
	return false
}

// end reports text behind the value.
func (r *reader) end() {
	switch c := r.Peek(); {
	case r.Pos == len(r.Text):
	case r.comment():
		r.unexpected("")
	case c == '}' || c == ']':
		r.syntax("one " + r.char() + " too many: remove it")
	default:
		r.syntax("unexpected " + r.char() + " after the end of the value: remove it")
	}
}

// syntax reports a fault at Pos and returns false.
func (r *reader) syntax(detail string) bool {
	r.p.fail(r.offset(r.Pos), CodeSyntax, detail)
	return false
}

// unexpected reports that there is something else at Pos than what to write.
func (r *reader) unexpected(write string) bool {
	if r.comment() {
		return r.syntax("JSON does not allow comments: remove it")
	}
	if r.Pos >= len(r.Text) {
		return r.syntax("ends too soon: write " + write)
	}
	return r.syntax("unexpected " + r.char() + ": write " + write)
}

// unseparated reports what is neither a comma nor the closing bracket.
func (r *reader) unseparated(closing string) bool {
	if shut := r.Last.End() - 1; shut > 0 && strings.TrimLeft(r.Text[shut+1:r.Pos], " \n\t\r") == "" && r.Pos < len(r.Text) {
		if r.opensBracket() { // the token before is a string
			return r.syntax("the string ended at " + strconv.Itoa(r.offset(shut)) +
				": write the object or list without quotes around it, or each quote in it as \\\"")
		}
	}
	switch c := r.Peek(); {
	case c == '"' || c == '{' || c == '[':
		return r.syntax("no comma before this: write one")
	case c == ':' && closing == "]":
		return r.syntax(`a name in a list: write "{" before the name, or "," instead of ":"`)
	case c == '}' && r.Depth == 1:
		return r.syntax(`one "}" too many: remove it`)
	case c == '}' || c == ']':
		return r.syntax(`no "` + closing + `" before this: write one`)
	}
	return r.unexpected(`"," or "` + closing + `"`)
}

// noName reports that there is no name of an object at Pos.
func (r *reader) noName() bool {
	const want = "a name in double quotes"
	switch c := r.Peek(); {
	case r.comment():
	case c == '}':
		return r.unexpected(want + ", or remove the comma before it")
	case c == '\'':
		return r.syntax("single quote: write " + r.written(`"`) + " around names")
	default:
		if name, _, _ := strings.Cut(r.bare(), ":"); name != "" {
			return r.unexpected(want + ", " + r.quote(strings.TrimRight(name, " ")))
		}
	}
	return r.unexpected(want)
}

// noValue reports that there is no value at Pos. What to write there may be
// text, so that a word lacks only its quotes.
func (r *reader) noValue(want string, text bool) bool {
	c := r.Peek()
	switch bare := r.bare(); {
	case r.comment():
	case c == '\'' && text:
		return r.syntax("single quote: write " + r.written(`"`) + " around strings")
	case bare != "" && text:
		return r.syntax("not JSON: write it in double quotes, " + r.quote(bare))
	case bare != "":
		return r.syntax(quote(bare) + ": write " + want)
	case (c == ']' || c == '}') && strings.HasSuffix(strings.TrimRight(r.Text[:r.Pos], " \n\t\r"), ","):
		return r.unexpected(want + ", or remove the comma before it")
	}
	return r.unexpected(want)
}

// comment reports whether a comment begins at Pos.
func (r *reader) comment() bool {
	rest := r.Text[r.Pos:]
	return strings.HasPrefix(rest, "//") || strings.HasPrefix(rest, "/*") || strings.HasPrefix(rest, "#")
}

// scalar reports whether true, false, null or a number is at Pos, and not only
// the beginning of something else.
func (r *reader) scalar() bool {
	word := r.Word()
	end := r.Pos + len(word)
	if end < len(r.Text) && strings.IndexByte(" \n\t\r,]}\"", r.Text[end]) < 0 {
		return false
	}
	return word == "true" || word == "false" || word == "null" || isNumber(word)
}

// bare returns what stands at Pos without quotes: all up to a delimiter.
func (r *reader) bare() string {
	end := r.Pos
	for end < len(r.Text) && r.Text[end] >= ' ' && strings.IndexByte(",\"[]{}\x7F", r.Text[end]) < 0 {
		end++
	}
	return strings.TrimRight(r.Text[r.Pos:end], " ")
}

// quote quotes a string as it has to be written here.
func (r *reader) quote(s string) string { return r.written(quote(s)) }

// written returns JSON as it has to be written here: within a string, with
// escapes.
func (r *reader) written(json string) string {
	if r.at == nil {
		return json
	}
	return strings.ReplaceAll(json, `"`, `\"`)
}

// char quotes the character at Pos.
func (r *reader) char() string {
	_, size := utf8.DecodeRuneInString(r.Text[r.Pos:])
	return strconv.Quote(r.Text[r.Pos : r.Pos+size])
}
