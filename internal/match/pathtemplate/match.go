package pathtemplate

// Matching a segment in which text and parameters are mixed.
//
// Earlier parameters take the most. A value that is valid stays so if it grows, so it is never wrong
// to put each text as far to the right as it can go, and one pass from the right finds all values.

import (
	"strings"

	"github.com/readdress/readdress/internal/text/escape"
)

// Split reports whether s matches form. Both are the end of a segment: form is that of a Mixed
// segment from one of its parameters on, such as {minor}.json, in any spelling and with any names.
// Split stores the offsets at which the values begin and end in s, for as many as offsets has room.
//
// It does not allocate, and its time is linear in the lengths of form and s.
func Split[T string | []byte](form string, s T, offsets []int) bool {
	form, text := cutLastText(form)
	end := cutSuffix(s, len(s), text)
	for i := strings.Count(form, "{") - 1; i > 0 && end > 0; i-- {
		form, text = cutLastText(form[:max(strings.LastIndexByte(form, '{'), 0)])
		textStart, start := lastText(s, end, text)
		if 2*i < len(offsets) {
			offsets[2*i], offsets[2*i+1] = start, end
		}
		end = textStart
	}
	if len(offsets) > 0 {
		offsets[0], offsets[1] = 0, end
	}
	return end > 0 && !isDots(s[:end])
}

// ValueLen is a faster Split for a form with one parameter, of which it gets the text after that. It returns
// the length of the value, or 0 if s does not match.
func ValueLen[T string | []byte](text string, s T) int {
	end := len(s) - len(text)
	if end <= 0 || string(s[end:]) != text || isInsideEscape(s, end) {
		end = cutSuffix(s, len(s), text)
	}
	if end <= 0 || isDots(s[:end]) {
		return 0
	}
	return end
}

// cutLastText splits form after its last parameter.
func cutLastText(form string) (before, text string) {
	end := len(form)
	for end > 0 && form[end-1] != '}' {
		end--
	}
	return form[:end], form[end:]
}

// cutSuffix returns the offset at which text begins if s[:end] ends with it, and otherwise -1.
func cutSuffix[T string | []byte](s T, end int, text string) int {
	start := end - len(text)
	if start >= 0 && string(s[start:end]) == text && !isInsideEscape(s, start) {
		return start
	}
	for rest := len(text); rest > 0; {
		if end == 0 {
			return -1
		}
		var have, want character
		have, end = characterBefore(s, end)
		want, rest = textCharacterBefore(text, rest)
		if have != want {
			return -1
		}
	}
	return end
}

// lastText returns where the last occurrence of text that leaves a value before end begins and ends
// in s. It returns -1 if there is none. The search is that of Rabin and Karp, by characters instead of
// bytes, because a text has many spellings.
func lastText[T string | []byte](s T, end int, text string) (textStart, textEnd int) {
	const multiplier = 0x100000001b3
	var want, have, weightOfLast uint64 = 0, 0, 1
	textStart, textEnd = end, end
	for rest := len(text); rest > 0; weightOfLast *= multiplier {
		if textStart == 0 {
			return -1, -1
		}
		var ofText, ofPath character
		ofText, rest = textCharacterBefore(text, rest)
		ofPath, textStart = characterBefore(s, textStart)
		want, have = want*multiplier+uint64(ofText), have*multiplier+uint64(ofPath)
	}
	for textStart > 0 {
		var enters, leaves character
		enters, textStart = characterBefore(s, textStart)
		leaves, textEnd = characterBefore(s, textEnd)
		have = have*multiplier + uint64(enters) - weightOfLast*uint64(leaves)
		if have == want && !isDots(s[textEnd:end]) && cutSuffix(s, textEnd, text) == textStart {
			return textStart, textEnd
		}
	}
	return -1, -1
}

// A character is a byte of a path or an escape, with one number for all of its spellings.
type character uint16

// escaped marks a character that is written as an escape in the canonical form.
const escaped character = 1 << 8

// characterBefore returns the character that ends at s[end-1], and the offset at which it begins.
func characterBefore[T string | []byte](s T, end int) (c character, start int) {
	if isEscape(s, end-3) {
		octet := escape.Unhex(s[end-2])<<4 | escape.Unhex(s[end-1])
		if escape.IsUnreserved(octet) {
			return character(octet), end - 3
		}
		return character(octet) | escaped, end - 3
	}
	return character(s[end-1]), end - 1
}

// textCharacterBefore is characterBefore for a template, in which a space or a letter outside ASCII
// stands for its escapes.
func textCharacterBefore(text string, end int) (c character, start int) {
	c, start = characterBefore(text, end)
	if escape.Class[byte(c)]&escape.Path == 0 {
		c |= escaped
	}
	return c, start
}

// isEscape reports whether an escape begins at an offset, which may lie outside s.
func isEscape[T string | []byte](s T, at int) bool {
	return at >= 0 && at+2 < len(s) && s[at] == '%' && escape.IsHex(s[at+1]) && escape.IsHex(s[at+2])
}

func isInsideEscape[T string | []byte](s T, at int) bool {
	return isEscape(s, at-1) || isEscape(s, at-2)
}

// isDots reports whether a value is "." or "..". Another template could make a dot-segment of it.
func isDots[T string | []byte](value T) bool {
	mayBe := len(value) <= len("%2E%2E") && (value[0] == '.' || value[0] == '%')
	return mayBe && escape.DotSegment(string(value)) != escape.NoDot
}
