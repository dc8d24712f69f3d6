package annotation

// This file parses the value of an annotation, which is a list with one item
// per hook.

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/faults/names"
	"github.com/readdress/readdress/rewrite"
)

// hookNames are the valid values of "when", in the order of rewrite.Hooks.
var hookNames = [...]string{"BeforeLocation", "AfterLocation", "Forward"}

// hookItems records which item of an annotation uses each hook, to detect
// duplicates. It is indexed like hookNames.
type hookItems [len(hookNames)]struct {
	used  bool
	index int // index of the item
	at    int // offset of its hook name, or of its closing brace if it has none
}

// readValue reads the value of one annotation.
func (p *parser) readValue(a annotation, kw *keyword) {
	p.annotation, p.keyword, p.index, p.hooks = a, kw, -1, hookItems{}
	example := `[{"params": ` + kw.example + `}]`
	if len(a.value) > maxValue {
		p.fail(-1, CodeLimit, strconv.Itoa(len(a.value))+" bytes long: at most "+strconv.Itoa(maxValue)+", so remove something")
		return
	}
	if strings.HasPrefix(a.value, "\uFEFF") {
		p.fail(0, CodeText, "byte-order mark: remove it")
		return
	}
	r := p.newReader(a.value, 0)
	switch c := r.Peek(); {
	case r.Pos == len(r.Text):
		p.fail(r.Pos, CodeEmpty, "empty: write a list, such as "+example)
		return
	case strings.HasPrefix(r.Text[r.Pos:], "'["):
		p.fail(r.Pos, CodeType, "not a list: remove the single quotes, which belong to YAML and not to the value")
		return
	case c != '[' && kw.form == formCount:
		p.fail(r.Pos, CodeType, "not a list: write one such as "+example+stripOrTrim)
		return
	case c != '[':
		p.fail(r.Pos, CodeType, "not a list: write one, such as "+example)
		return
	}
	ok := r.list(func(i int) bool {
		p.index = i
		if r.Peek() == '{' {
			return p.readItem(&r)
		}
		return p.rejectType(&r, "an object, such as "+example[1:len(example)-1], false)
	})
	if !ok {
		return
	}
	if p.index < 0 {
		p.fail(r.Pos-1, CodeEmpty, "empty list: write an item, such as "+example+", or remove the annotation")
	}
	p.index = -1
	r.checkEnd()
}

// readItem reads one item, an object that configures one hook.
func (p *parser) readItem(r *reader) bool {
	p.firstDraft = len(p.drafts)
	hook, order := "AfterLocation", 0
	hookAt, unordered := -1, false
	seen, remaining := 0, fieldNames // a field is blanked in remaining once it is read
	ok := r.object(func(name jsonString) bool {
		if name.badPos >= 0 {
			unordered = true
			p.fail(r.offset(name.badPos), CodeText, name.badReason)
			return r.skip()
		}
		field := -1
		for i, f := range remaining {
			if f == name.text && f != "" {
				field = i
			}
		}
		if field < 0 {
			unordered = true
			p.rejectField(r, name, remaining[:])
			return r.skip()
		}
		seen |= 1 << field
		remaining[field] = ""
		valid, ok := true, true
		switch 1 << field {
		case fieldParams:
			ok = p.readParams(r)
		case fieldWhen:
			hook, hookAt, valid, ok = p.readWhen(r)
		case fieldOrder:
			order, valid, ok = p.readOrder(r)
		}
		unordered = unordered || !valid
		return ok
	})
	unordered = unordered || !ok // "when" or "order" may follow the syntax error
	if ok {
		closingBrace := r.offset(r.Pos - 1)
		if seen&fieldParams == 0 {
			p.fail(closingBrace, CodeMissing, `no "params": write one, such as "params": `+p.keyword.example)
		}
		if hookAt < 0 {
			hookAt = closingBrace
		}
		unordered = unordered || !p.claimHook(hook, hookAt)
	}
	for i := p.firstDraft; i < len(p.drafts); i++ {
		d := &p.drafts[i]
		d.unordered = unordered
		if !unordered {
			d.rule.Order = order
			d.rule.Hook = hookNamed(hook)
		}
	}
	return ok
}

// rejectField records an error for a duplicate or unknown field. remaining
// lists the fields that the item has not set yet.
func (p *parser) rejectField(r *reader, name jsonString, remaining []string) {
	for _, f := range fieldNames {
		if f == name.text {
			p.fail(r.locate(name, 0), CodeDuplicateField, strconv.Quote(f)+" appears twice: keep the one that is meant")
			return
		}
	}
	at := r.locate(name, firstMismatch(name.text, remaining))
	advice := suggestName(name.text, "params, when or order", fieldNames[:])
	if near := names.Mistyped(name.text, fieldNames[:]); near != "" && !slices.Contains(remaining, near) {
		advice = near + " is already set, so write the value that is meant there, and only there"
	}
	p.fail(at, CodeUnknownField, "unknown field "+quote(name.text)+": "+advice)
}

// readWhen reads the value of "when", and returns the hook's name and its
// offset.
func (p *parser) readWhen(r *reader) (name string, at int, valid, ok bool) {
	s, valid, ok := p.readString(r, "the name of a hook, or remove the field for AfterLocation")
	if !valid {
		return "", 0, false, ok
	}
	if i := firstMismatch(s.text, hookNames[:]); i < len(s.text) || hookNameIndex(s.text) < 0 {
		code, detail := CodeUnknownHook, "unknown hook "+quote(s.text)+": "+suggestName(s.text, "BeforeLocation, AfterLocation or Forward", hookNames[:])
		if s.text == "" {
			code, detail = CodeEmpty, "empty: write BeforeLocation, AfterLocation or Forward, or remove the field for AfterLocation"
		}
		p.fail(r.locate(s, i), code, detail)
		return "", 0, false, true
	}
	return s.text, r.offset(s.Offset + 1), true, true
}

// claimHook reserves a hook for the current item. If an earlier item has it,
// claimHook records an error and returns false.
func (p *parser) claimHook(hook string, at int) bool {
	h := &p.hooks[hookNameIndex(hook)]
	if h.used {
		p.addError(&Error{
			Key: p.key, Index: p.index, Offset: at, Code: CodeDuplicateHook,
			Detail:  "a second item for " + hook + `: write another "when", or one item for both`,
			Related: []rewrite.Origin{{Key: p.key, Index: h.index, Offset: h.at}},
		})
		return false
	}
	h.used, h.index, h.at = true, p.index, at
	return true
}

// hookNameIndex returns the index of name in hookNames, or -1.
func hookNameIndex(name string) int {
	for i, n := range hookNames {
		if n == name {
			return i
		}
	}
	return -1
}

func hookNamed(name string) rewrite.Hook { return rewrite.Hooks()[hookNameIndex(name)] }

// readOrder reads the value of "order".
func (p *parser) readOrder(r *reader) (n int, valid, ok bool) {
	const want = "a whole number from -2147483648 to 2147483647"
	c := r.Peek()
	at := r.offset(r.Pos)
	switch {
	case c == '"':
		s, ok := r.string()
		if !ok || !r.stringEndedCleanly() {
			return 0, false, ok
		}
		n, bad := parseInt32(s.text, math.MinInt32)
		if bad < 0 && jsonread.IsWholeNumber(s.text) {
			return n, true, true
		}
		detail := "a string: write " + want
		if bad < 0 {
			detail = "write " + strconv.Itoa(n) + ", not " + quote(s.text)
		}
		p.fail(at, CodeType, detail)
		return 0, false, true
	case c == '-' || isDigit(c):
		return p.readInt(r, math.MinInt32, want)
	}
	return 0, false, p.rejectType(r, want, false)
}

// readInt reads an unquoted 32-bit integer. minimum is 1 or math.MinInt32.
func (p *parser) readInt(r *reader, minimum int64, want string) (n int, valid, ok bool) {
	start, text := r.Pos, r.Word()
	n, bad := parseInt32(text, minimum)
	detail := quote(text) + ": write " + want
	if !isNumber(text) {
		if bad < 0 && int64(n) >= minimum {
			detail = "leading zero: write " + strconv.Itoa(n)
		}
		if end := jsonread.NumberLen(text); bad < 0 || end < bad { // a JSON number ends after a leading zero
			bad = end
		}
	}
	if minimum > 0 && text[0] == '0' {
		bad = 0
	}
	if !isNumber(text) {
		r.Pos += bad
		return 0, false, r.failSyntax(detail)
	}
	r.Pos += len(text)
	if bad >= 0 {
		p.fail(r.offset(start+bad), CodeNumber, detail)
	}
	return n, bad < 0, true
}

// parseInt32 parses a decimal integer. bad is the offset of the first byte that
// is invalid or causes an overflow, or -1 on success. A minus sign is valid
// only if minimum is negative. The caller must check for zero and for leading
// zeros.
func parseInt32(text string, minimum int64) (n, bad int) {
	sign, value := int64(1), int64(0)
	for i := range len(text) {
		switch c := text[i]; {
		case c == '-' && i == 0 && minimum < 0:
			sign = -1
		case !isDigit(c):
			return 0, i
		default:
			value = value*10 + sign*int64(c-'0')
			if value > math.MaxInt32 || value < math.MinInt32 {
				return 0, i
			}
		}
	}
	if text == "-" || text == "" {
		return 0, len(text)
	}
	return int(value), -1
}
