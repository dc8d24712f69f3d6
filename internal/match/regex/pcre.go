package regex

// What PCRE has and RE2 does not, and what to write instead.

import (
	"errors"
	"fmt"
	"regexp/syntax"
	"strings"
)

// An Error says why an expression cannot be parsed.
type Error struct {
	Offset   int    // in the expression; 0 if it is not known
	Detail   string // what is wrong
	Advice   string // the routes to write instead if the expression is a path; often empty
	OnlyPCRE bool   // PCRE would accept the expression
}

// Error returns the detail and the advice.
func (e *Error) Error() string {
	if e.Advice == "" {
		return e.Detail
	}
	return e.Detail + "; " + e.Advice
}

// WithoutAdvice returns e for an expression that is not a path.
func (e *Error) WithoutAdvice() error {
	return &Error{Offset: e.Offset, Detail: e.Detail, OnlyPCRE: e.OnlyPCRE}
}

// explain returns the Error for a text on which package syntax failed with err.
func explain(text string, err error) *Error {
	if e := unsupported(text); e != nil {
		return e
	}
	fault, ok := errors.AsType[*syntax.Error](err)
	if !ok {
		return &Error{Detail: err.Error()}
	}
	return &Error{
		Offset: max(strings.LastIndex(text, fault.Expr), 0),
		Detail: fmt.Sprintf("%s: %.64q; write an expression of Go's package regexp", fault.Code, fault.Expr),
	}
}

const (
	spellOut    = "; write out what may stand there"
	matchItself = "; write what is to match by itself"
)

// constructs are the groups and escapes of PCRE that RE2 lacks. One with next
// continues with one of those bytes.
var constructs = []struct{ begin, next, name, remedy string }{
	{"(?=", "", "lookahead", matchItself},
	{"(?!", "", "negative lookahead", ""},
	{"(?<=", "", "lookbehind", matchItself},
	{"(?<!", "", "negative lookbehind", matchItself},
	{"(?>", "", "atomic group", "; write (?:"},
	{"(?|", "", "branch reset", "; write (?: and renumber the groups"},
	{"(?#", "", "comment", "; remove it"},
	{"(?", "R&0123456789", "recursion", spellOut},
	{"(?P>", "", "recursion", spellOut},
	{"(?P=", "", "back-reference", spellOut},
	{"(?(", "", "condition", spellOut},
	{"(?'", "", "group named in quotes", "; write (?P<name>"},
	{"(*", "", "verb", matchItself},
	{`\`, "123456789kg", "back-reference", spellOut},
	{`\`, "hHRXNKGZce", "escape", spellOut},
}

// unsupported returns the first construct in text that only PCRE has, or nil.
func unsupported(text string) *Error {
	lacks := func(name string, at, size int, remedy string) *Error {
		if name != "comment" && !isBalanced(text) { // PCRE rejects it too
			return &Error{Detail: "the parentheses do not match: add the missing one"}
		}
		return &Error{Offset: at, OnlyPCRE: true, Detail: fmt.Sprintf("RE2 has no %s: %s at offset %d%s", name, text[at:at+size], at, remedy)}
	}
	for at, token := range tokens(text) {
		if end := at + len(token); isQuantifier(token) && strings.HasPrefix(text[end:], "+") {
			return lacks("possessive quantifier", end-1, 2, "; write "+token)
		}
		if token[0] != '(' && token[0] != '\\' {
			continue
		}
		for _, c := range constructs {
			rest, ok := strings.CutPrefix(text[at:], c.begin)
			if !ok || c.next != "" && (rest == "" || !strings.Contains(c.next, rest[:1])) {
				continue
			}
			err := lacks(c.name, at, len(c.begin)+min(len(c.next), 1), c.remedy)
			if c.begin == "(?!" && isBalanced(text) {
				err.Advice = exclusion(text[:at], rest)
			}
			return err
		}
	}
	return nil
}

func isBalanced(text string) bool {
	depth := 0
	for _, token := range tokens(text) {
		switch token {
		case "(":
			depth++
		case ")":
			depth--
		}
	}
	return depth == 0
}

// maxAdvice is the most routes that advice lists.
const maxAdvice = 10

// exclusion returns advice for a negative lookahead, given the text before and
// after its "(?!". For literal alternatives after a literal path, as in
// /p/((?!a|b).*), it names the routes that do the same.
func exclusion(before, after string) string {
	const general = "write a route for what is not to match, which wins where it is longer"
	before = strings.TrimRight(strings.TrimPrefix(before, "^"), "(")
	list, _, closed := strings.Cut(strings.TrimPrefix(after, "(?:"), ")")
	var paths []string
	for word := range strings.SplitSeq(list, "|") {
		word = strings.TrimSuffix(strings.TrimSuffix(word, "$"), ".*")
		path := strings.ReplaceAll(before+word, `\.`, ".")
		if !closed || word == "" || strings.ContainsAny(strings.ReplaceAll(path, ".", ""), operators) {
			return general
		}
		if len(paths) == maxAdvice {
			paths = append(paths, "so on")
			break
		}
		paths = append(paths, path)
	}
	last := len(paths) - 1
	names := paths[last]
	if last > 0 {
		names = strings.Join(paths[:last], ", ") + " and " + names
	}
	return fmt.Sprintf("write the path %s(.*) here, and add the longer paths %s, which take precedence: "+
		"send them to another backend", before, names)
}
