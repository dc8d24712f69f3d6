package annotation

// This file marks the position of an error for display in a terminal.

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/runewidth"
)

// maxColumns is the width to which Caret shortens a line.
const maxColumns = 72

// Caret returns two lines for a terminal: the line of value that contains the
// error, and a caret under the position. value is the value of the annotation
// e.Key; if it is empty, so is the result. If Offset is -1, the whole first
// line is underlined.
//
// Long lines are shortened to 72 columns. Tabs become spaces, a trailing
// carriage return is dropped, and unprintable characters are escaped as in Go.
// Wide and zero-width characters are aligned correctly.
func (e *Error) Caret(value string) string {
	if value == "" {
		return ""
	}
	at := min(max(e.Offset, 0), len(value))
	start := strings.LastIndexByte(value[:at], '\n') + 1
	end := len(value)
	if i := strings.IndexByte(value[at:], '\n'); i >= 0 {
		end = at + i
	}
	if end > start && value[end-1] == '\r' {
		end--
		at = min(at, end)
	}
	for at > start && at < end && !utf8.RuneStart(value[at]) {
		at--
	}

	// The text before the caret gets half of the columns, or more if the text after
	// it is short.
	left, right, before, after := value[start:at], value[at:end], "", ""
	if line, _ := fit(value[start:end], maxColumns, true); len(line) < end-start {
		_, rightCells := fit(right, maxColumns/2, true)
		left, before = truncate(left, maxColumns-max(rightCells, 1), false)
		right, after = truncate(right, maxColumns-len(before)-columns(left), true)
	}
	shownLeft, shownRight := before+printable(left), printable(right)
	carets := 1
	if e.Offset < 0 {
		carets = max(columns(right), 1)
	}
	return shownLeft + shownRight + after + "\n" +
		strings.Repeat(" ", len(before)+columns(left)) + strings.Repeat("^", carets) + "\n"
}

// truncate is like fit, but if s is too long it also returns an ellipsis, and
// leaves room for it.
func truncate(s string, limit int, keepStart bool) (part, dots string) {
	part, _ = fit(s, limit, keepStart)
	if len(part) == len(s) {
		return s, ""
	}
	dots = "..."
	part, _ = fit(s, limit-len(dots), keepStart)
	return part, dots
}

// fit returns the longest prefix of s that fits in limit columns, and its
// width. If keepStart is false it returns a suffix instead. It takes at most
// four bytes per column, which bounds a run of zero-width characters.
func fit(s string, limit int, keepStart bool) (part string, cells int) {
	i := 0
	for i < len(s) {
		c, size := utf8.DecodeRuneInString(s[i:])
		at := i
		if !keepStart {
			c, size = utf8.DecodeLastRuneInString(s[:len(s)-i])
			at = len(s) - i - size
		}
		n := len(escapeRune(c, s[at:at+size]))
		if n == 0 {
			n = runewidth.Of(c)
		}
		if cells+n > limit || i+size > 4*limit {
			break
		}
		cells += n
		i += size
	}
	if keepStart {
		return s[:i], cells
	}
	return s[len(s)-i:], cells
}

// columns returns the display width of printable(s).
func columns(s string) int {
	_, n := fit(s, len(s)*10, true)
	return n
}

// printable escapes the characters of s that are unsafe to write to a terminal.
func printable(s string) string {
	var b strings.Builder
	for i := 0; i < len(s); {
		c, size := utf8.DecodeRuneInString(s[i:])
		if text := escapeRune(c, s[i:i+size]); text != "" {
			b.WriteString(text)
		} else {
			b.WriteString(s[i : i+size])
		}
		i += size
	}
	return b.String()
}

// escapeRune returns the replacement for the character c, whose bytes are s, or
// "" if c can be printed as it is.
func escapeRune(c rune, s string) string {
	switch {
	case c == '\t':
		return " "
	case c == utf8.RuneError && len(s) == 1:
		return strings.Trim(strconv.Quote(s), `"`)
	case unicode.IsPrint(c):
		return ""
	}
	return strings.Trim(strconv.QuoteRune(c), "'")
}
