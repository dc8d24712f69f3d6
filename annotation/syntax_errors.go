package annotation

// This file words syntax errors, each with advice on what to write instead. The
// fail methods record an error at Pos and always return false.

import (
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/decode/jsonread"
)

// failScan records and clears the error that stopped the scanner, if there is
// one.
func (r *reader) failScan() bool {
	fault := r.Fault
	r.Fault = jsonread.NoFault
	switch fault {
	case jsonread.NoValue:
		return r.failValue("a value", true)
	case jsonread.NoName:
		return r.failName()
	case jsonread.NoColon:
		if unquoted, ok := strings.CutSuffix(strings.TrimRight(r.Last.Text(), " "), ":"); ok {
			return r.failSyntax("no quote before the colon: write " + r.quote(unquoted) + ": and the value")
		}
		return r.failUnexpected(`":" after the name`)
	case jsonread.NoListEnd:
		return r.failSeparator("]")
	case jsonread.NoObjectEnd:
		return r.failSeparator("}")
	case jsonread.NoDigit:
		return r.failUnexpected("a digit")
	case jsonread.BadEscape:
		if r.Pos == len(r.Text) {
			return r.failSyntax("ends within an escape: complete it, and close the string with " + r.escapeIfEmbedded(`"`))
		}
		return r.failSyntax("unexpected " + r.quotedChar() + ` in an escape: write \\ for a backslash`)
	case jsonread.ControlByte:
		return r.failSyntax("control byte " + r.quotedChar() + " in a string: remove it, or close the string before it")
	case jsonread.UnclosedString:
		return r.failSyntax("ends within the string that begins at " + strconv.Itoa(r.offset(r.Last.Offset)) + ": close it with " + r.escapeIfEmbedded(`"`))
	case jsonread.TooDeep:
		r.p.fail(r.offset(r.Pos), CodeLimit, "nested more than "+strconv.Itoa(maxDepth)+" deep: remove brackets")
	}
	return false
}

// checkEnd records an error if any text follows the value.
func (r *reader) checkEnd() {
	switch c := r.Peek(); {
	case r.Pos == len(r.Text):
	case r.atComment():
		r.failUnexpected("")
	case c == '}' || c == ']':
		r.failSyntax("one " + r.quotedChar() + " too many: remove it")
	default:
		r.failSyntax("unexpected " + r.quotedChar() + " after the end of the value: remove it")
	}
}

// failSyntax records a syntax error with the given message.
func (r *reader) failSyntax(detail string) bool {
	r.p.fail(r.offset(r.Pos), CodeSyntax, detail)
	return false
}

// failUnexpected reports an unexpected character or end of text. want describes
// what belongs there.
func (r *reader) failUnexpected(want string) bool {
	if r.atComment() {
		return r.failSyntax("JSON does not allow comments: remove it")
	}
	if r.Pos >= len(r.Text) {
		return r.failSyntax("ends too soon: write " + want)
	}
	return r.failSyntax("unexpected " + r.quotedChar() + ": write " + want)
}

// failSeparator reports a missing comma or closing bracket.
func (r *reader) failSeparator(closing string) bool {
	if closingQuote := r.Last.End() - 1; closingQuote > 0 && strings.TrimLeft(r.Text[closingQuote+1:r.Pos], " \n\t\r") == "" && r.Pos < len(r.Text) {
		if r.stringEndsInBracket() { // the previous token is a string
			return r.failSyntax("the string ended at " + strconv.Itoa(r.offset(closingQuote)) +
				": write the object or list without quotes around it, or each quote in it as \\\"")
		}
	}
	switch c := r.Peek(); {
	case c == '"' || c == '{' || c == '[':
		return r.failSyntax("no comma before this: write one")
	case c == ':' && closing == "]":
		return r.failSyntax(`a name in a list: write "{" before the name, or "," instead of ":"`)
	case c == '}' && r.Depth == 1:
		return r.failSyntax(`one "}" too many: remove it`)
	case c == '}' || c == ']':
		return r.failSyntax(`no "` + closing + `" before this: write one`)
	}
	return r.failUnexpected(`"," or "` + closing + `"`)
}

// failName reports that an object member does not begin with a quoted name.
func (r *reader) failName() bool {
	const want = "a name in double quotes"
	switch c := r.Peek(); {
	case r.atComment():
	case c == '}':
		return r.failUnexpected(want + ", or remove the comma before it")
	case c == '\'':
		return r.failSyntax("single quote: write " + r.escapeIfEmbedded(`"`) + " around names")
	default:
		if name, _, _ := strings.Cut(r.bareText(), ":"); name != "" {
			return r.failUnexpected(want + ", " + r.quote(strings.TrimRight(name, " ")))
		}
	}
	return r.failUnexpected(want)
}

// failValue reports a missing or malformed value. If stringOK is set, the
// advice for a bare word is to quote it.
func (r *reader) failValue(want string, stringOK bool) bool {
	c := r.Peek()
	switch bare := r.bareText(); {
	case r.atComment():
	case c == '\'' && stringOK:
		return r.failSyntax("single quote: write " + r.escapeIfEmbedded(`"`) + " around strings")
	case bare != "" && stringOK:
		return r.failSyntax("not JSON: write it in double quotes, " + r.quote(bare))
	case bare != "":
		return r.failSyntax(quote(bare) + ": write " + want)
	case (c == ']' || c == '}') && strings.HasSuffix(strings.TrimRight(r.Text[:r.Pos], " \n\t\r"), ","):
		return r.failUnexpected(want + ", or remove the comma before it")
	}
	return r.failUnexpected(want)
}

// atComment reports whether a comment begins at Pos.
func (r *reader) atComment() bool {
	rest := r.Text[r.Pos:]
	return strings.HasPrefix(rest, "//") || strings.HasPrefix(rest, "/*") || strings.HasPrefix(rest, "#")
}

// atScalar reports whether the whole token at Pos is true, false, null or a
// number.
func (r *reader) atScalar() bool {
	word := r.Word()
	end := r.Pos + len(word)
	if end < len(r.Text) && strings.IndexByte(" \n\t\r,]}\"", r.Text[end]) < 0 {
		return false
	}
	return word == "true" || word == "false" || word == "null" || isNumber(word)
}

// bareText returns the unquoted text from Pos to the next delimiter.
func (r *reader) bareText() string {
	end := r.Pos
	for end < len(r.Text) && r.Text[end] >= ' ' && strings.IndexByte(",\"[]{}\x7F", r.Text[end]) < 0 {
		end++
	}
	return strings.TrimRight(r.Text[r.Pos:end], " ")
}

// quote quotes s as the user would have to write it at Pos.
func (r *reader) quote(s string) string { return r.escapeIfEmbedded(quote(s)) }

// escapeIfEmbedded escapes the quotes in a piece of suggested JSON if the user
// has to write it inside a string.
func (r *reader) escapeIfEmbedded(json string) string {
	if r.offsets == nil {
		return json
	}
	return strings.ReplaceAll(json, `"`, `\"`)
}

// quotedChar quotes the character at Pos.
func (r *reader) quotedChar() string {
	_, size := utf8.DecodeRuneInString(r.Text[r.Pos:])
	return strconv.Quote(r.Text[r.Pos : r.Pos+size])
}
