package annotation

// This file parses the "params" of an item into actions.

import (
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/text/query"
	"github.com/readdress/readdress/rewrite"
)

// readParams reads the value of "params" in the form that the current key
// requires.
func (p *parser) readParams(r *reader) bool {
	switch p.keyword.form {
	case formText:
		return p.readText(r)
	case formTrue:
		return p.readTrue(r)
	case formCount:
		return p.readCount(r)
	case formPairs:
		return p.readCollection(r, '{', p.readPairs)
	case formNames, formNameOrNames:
		return p.readCollection(r, '[', p.readNames)
	}
	return r.skip()
}

// readText reads a non-empty string and emits its action.
func (p *parser) readText(r *reader) bool {
	want := "a string, such as " + p.keyword.example
	s, valid, ok := p.readString(r, want)
	if valid && p.checkNotEmpty(r, s, want) {
		p.emit(r.offset(s.Offset), s, s.text)
	}
	return ok
}

// readTrue reads true or "true" and emits the action.
func (p *parser) readTrue(r *reader) bool {
	const want = "true to take the host from the path, or remove the annotation"
	at := r.offset(r.Pos)
	switch r.Peek() {
	case '"':
		s, valid, ok := p.readString(r, want)
		if !valid || !p.checkNotEmpty(r, s, want) {
			return ok
		}
		if s.text != "true" {
			p.fail(r.locate(s, firstMismatch(s.text, []string{"true"})), CodeType, quote(s.text)+": write "+want)
			return true
		}
	case 't':
		if word := r.Word(); word != "true" {
			r.Pos += firstMismatch(word, []string{"true"})
			return r.failSyntax(quote(word) + ": write " + want)
		}
		r.Pos += len("true")
	default:
		return p.rejectType(r, want, false)
	}
	p.emit(at, jsonString{})
	return true
}

// stripOrTrim follows the advice to write a count, for someone who may have written a prefix.
const stripOrTrim = " to strip that many segments from every path, or use path-prefix-trim to remove only a given prefix"

// readCount reads a positive integer, quoted or not, and emits its action.
func (p *parser) readCount(r *reader) bool {
	const want = "a whole number from 1 to 2147483647"
	c := r.Peek()
	at := r.offset(r.Pos)
	var n int
	var valid, ok bool
	switch {
	case c == '"':
		var s jsonString
		if s, valid, ok = p.readString(r, want); !valid || !p.checkNotEmpty(r, s, want) {
			return ok
		}
		var bad int
		n, bad = parseInt32(s.text, 1)
		detail := quote(s.text) + ": write " + want + stripOrTrim
		if s.text[0] == '0' {
			if n > 0 && bad < 0 {
				detail = "leading zero: write " + strconv.Itoa(n)
			}
			bad = 0
		}
		valid = bad < 0
		if !valid {
			p.fail(r.locate(s, bad), CodeNumber, detail)
		}
	case c == '-' || isDigit(c):
		n, valid, ok = p.readInt(r, 1, want)
	default:
		return p.rejectType(r, want+stripOrTrim, false)
	}
	if valid {
		p.emit(at, jsonString{}, strconv.Itoa(n))
	}
	return ok
}

// readCollection calls read for the list or object that opens with bracket,
// which may be JSON-encoded in a string. For formNameOrNames, any other string
// is a single name.
func (p *parser) readCollection(r *reader, bracket byte, read func(*reader) bool) bool {
	c := r.Peek()
	if c == bracket {
		return read(r)
	}
	kind, remark := "an object", ", in which each key is the name of a query parameter"
	if bracket == '[' {
		kind, remark = "a list of strings", ""
	}
	want := kind + ", such as " + p.keyword.example + remark
	if c != '"' {
		return p.rejectType(r, want, p.keyword.form == formNameOrNames)
	}
	s, valid, ok := p.readString(r, want)
	if !valid || !p.checkNotEmpty(r, s, want) {
		return ok
	}
	embedded := p.newReader(s.text, r.Depth)
	if embedded.Peek() != bracket && p.keyword.form == formNameOrNames {
		if p.decodeQueryText(r, &s) {
			p.emit(r.offset(s.Offset), s, s.text)
		}
		return true
	}
	embedded.offsets = s.Offsets()
	if embedded.Peek() != bracket {
		p.fail(embedded.offset(embedded.Pos), CodeType, quote(s.text)+": write "+want)
	} else if read(&embedded) {
		embedded.checkEnd()
	} else {
		p.drafts = p.drafts[:p.firstDraft] // discard the pairs that precede the syntax error
	}
	return true
}

// readPairs reads an object of strings and emits one action per pair.
func (p *parser) readPairs(r *reader) bool {
	var seen nameSet
	empty := true
	ok := r.object(func(name jsonString) bool {
		empty = false
		s, valid, ok := p.readString(r, "a string")
		valid = valid && p.decodeQueryText(r, &s)
		if !p.checkQueryName(r, name) || !p.decodeQueryText(r, &name) {
			return ok
		}
		if !seen.add(name.text) {
			p.fail(r.offset(name.closingQuote()), CodeDuplicateField, quote(name.text)+" appears twice: keep the one that is meant")
			return ok
		}
		if valid && (s.text != "" || p.keyword.op == rewrite.OpAddQuery || p.checkNotEmpty(r, s, "the new name of the parameter")) {
			p.emit(r.offset(name.Offset), jsonString{}, name.text, s.text)
		}
		return ok
	})
	if ok && empty {
		p.fail(r.offset(r.Pos-1), CodeEmpty, "empty object: write a pair, such as "+r.escapeIfEmbedded(p.keyword.example))
	}
	return ok
}

// readNames reads a list of strings and emits one action for all of them.
func (p *parser) readNames(r *reader) bool {
	var names []string
	at, valid := r.offset(r.Pos), true
	ok := r.list(func(int) bool {
		s, textOK, ok := p.readString(r, "a name as a string")
		valid = textOK && p.checkNotEmpty(r, s, "the name of a query parameter, or remove it") && p.decodeQueryText(r, &s) && valid
		names = append(names, s.text)
		return ok
	})
	if ok && len(names) == 0 && valid {
		p.fail(r.offset(r.Pos-1), CodeEmpty, "empty list: write a name, such as "+r.escapeIfEmbedded(p.keyword.example))
	} else if ok && valid {
		p.emit(at, jsonString{}, names...)
	}
	return ok
}

// readString reads a string. It records an error for a value of another type,
// and for a forbidden character.
func (p *parser) readString(r *reader, want string) (s jsonString, valid, ok bool) {
	if r.Peek() != '"' {
		return s, false, p.rejectType(r, want, true)
	}
	if s, ok = r.string(); !ok || !r.stringEndedCleanly() {
		return s, false, ok
	}
	if s.badPos >= 0 {
		p.fail(r.offset(s.badPos), CodeText, s.badReason)
		return s, false, true
	}
	return s, true, true
}

// checkNotEmpty records an error and returns false if s is empty.
func (p *parser) checkNotEmpty(r *reader, s jsonString, want string) bool {
	if s.text == "" {
		p.fail(r.offset(s.closingQuote()), CodeEmpty, "empty string: write "+want)
	}
	return s.text != ""
}

// checkQueryName records an error and returns false if name is empty or has a
// forbidden character.
func (p *parser) checkQueryName(r *reader, name jsonString) bool {
	if name.badPos >= 0 {
		p.fail(r.offset(name.badPos), CodeText, name.badReason)
		return false
	}
	return p.checkNotEmpty(r, name, "the name of a query parameter")
}

// decodeQueryText decodes a name or a value under BFE's prefix, since BFE puts that into the query as it is written.
// It records an error and returns false if the result is no text.
func (p *parser) decodeQueryText(r *reader, s *jsonString) bool {
	if p.prefix != DefaultPrefix {
		return true
	}
	decoded := query.Decode(s.text)
	if !utf8.ValidString(decoded) {
		p.fail(r.offset(s.Offset), CodeText, quote(s.text)+` has escapes that are not UTF-8: correct them, or write %25 for a "%" that is meant as text`)
		return false
	}
	s.text = decoded
	return true
}

// rejectType skips a value of the wrong type and records an error. If stringOK
// is set, the advice for a bare word is to quote it.
func (p *parser) rejectType(r *reader, want string, stringOK bool) bool {
	c := r.Peek()
	start := r.Pos
	report := func() {
		got := map[byte]string{'{': "an object", '[': "a list", '"': "a string", 't': "true", 'f': "false", 'n': "null"}[c]
		if got == "" {
			got = "a number"
		}
		p.fail(r.offset(start), CodeType, got+": write "+want)
	}
	if c == '{' || c == '[' {
		report() // before skipping, which may fail for an unrelated reason
		return r.skip()
	}
	if c != '"' && !r.atScalar() {
		return r.failValue(want, stringOK)
	}
	if !r.skip() {
		return false
	}
	if c != '"' || r.stringEndedCleanly() {
		report()
	}
	return true
}

// emit adds a draft for an action of the current item. It stops one past
// maxActions, which is enough for checkActionLimit to notice.
func (p *parser) emit(at int, param jsonString, args ...string) {
	if len(p.drafts)-p.firstDraft > maxActions {
		return
	}
	p.drafts = append(p.drafts, draft{
		rule: rewrite.Rule{
			Action: newAction(p.keyword.op, args),
			Origin: rewrite.Origin{Key: p.key, Index: p.index, Offset: at},
		},
		keyword: p.keyword, args: args, param: param.Value,
	})
}

// newAction calls the constructor for op. For one that it does not know, it returns the zero Action,
// which does not compile.
func newAction(op rewrite.Op, args []string) rewrite.Action {
	switch op {
	case rewrite.OpSetHost:
		return rewrite.SetHost(args[0])
	case rewrite.OpHostFromPathPrefix:
		return rewrite.HostFromPathPrefix()
	case rewrite.OpSetPath:
		return rewrite.SetPath(args[0])
	case rewrite.OpAddPathPrefix:
		return rewrite.AddPathPrefix(args[0])
	case rewrite.OpTrimPathPrefix:
		return rewrite.TrimPathPrefix(args[0])
	case rewrite.OpStripPathSegments:
		n, _ := strconv.Atoi(args[0])
		return rewrite.StripPathSegments(n)
	case rewrite.OpAddQuery:
		return rewrite.AddQuery(args[0], args[1])
	case rewrite.OpDeleteQuery:
		return rewrite.DeleteQuery(args...)
	case rewrite.OpRenameQuery:
		return rewrite.RenameQuery(args[0], args[1])
	case rewrite.OpKeepQuery:
		return rewrite.KeepQuery(args...)
	}
	return rewrite.Action{}
}

// A nameSet is a set of strings. Most sets are small, so the first fewNames are
// kept in a slice and only the rest in a map.
type nameSet struct {
	few  []string
	many map[string]struct{}
}

const fewNames = 8

// add inserts name and reports whether it is new.
func (s *nameSet) add(name string) bool {
	if s.has(name) {
		return false
	}
	if len(s.few) < fewNames {
		s.few = append(s.few, name)
		return true
	}
	if s.many == nil {
		s.many = make(map[string]struct{})
	}
	s.many[name] = struct{}{}
	return true
}

func (s *nameSet) has(name string) bool {
	_, isAmongMany := s.many[name]
	return isAmongMany || slices.Contains(s.few, name)
}
