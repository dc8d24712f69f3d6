// Package regex answers questions about the regular expressions of paths: why
// RE2 refuses one that was written for PCRE, what it costs, what its matches
// begin with, whether it is a prefix in disguise, and what its groups capture.
//
// An expression is parsed once, into an [Expr]. The functions on strings, such
// as [FromWholeMatch] and [Beginning], only scan the text. Some analyses compile an
// expression with package regexp/syntax, but matching requests is left to package automata.
//
// Some questions, such as those of a [Walker], are asked only by the gateway. They are here because their
// answers need the private syntax tree or the scanner.
package regex

import (
	"regexp/syntax"
	"slices"
	"strings"
)

// An Expr is a parsed regular expression. It is immutable.
type Expr struct {
	text  string
	tree  *syntax.Regexp
	parts []*syntax.Regexp // what tree concatenates, after a leading ^
	caret bool             // there is such a ^
	names []string         // of the groups; a target may look up thousands of references
	cache *Cache           // that has it, or nil

	written *Expr // what the user has written, if text has escapes in place of some of its characters
}

// Parse parses an expression in the syntax of package regexp. If it fails on a
// construct of PCRE, the error names that.
func Parse(text string) (*Expr, *Error) {
	e, err := parse(text, syntax.Perl)
	if err != nil {
		return nil, explain(text, err)
	}
	return e, nil
}

// ParsePCRE is Parse for an expression that was written for PCRE. It also
// refuses a back-reference such as \12, which RE2 would read as an octal escape.
func ParsePCRE(text string) (*Expr, *Error) {
	if err := unsupported(text); err != nil {
		return nil, err
	}
	return Parse(text)
}

func parse(text string, flags syntax.Flags) (*Expr, error) {
	tree, err := parseTree(text, flags)
	if err != nil {
		return nil, err
	}
	e := &Expr{text: text, tree: tree, parts: tree.Sub, names: tree.CapNames()}
	if tree.Op != syntax.OpConcat && tree.Op != syntax.OpEmptyMatch {
		e.parts = []*syntax.Regexp{tree}
	}
	if len(e.parts) > 0 && e.parts[0].Op == syntax.OpBeginText {
		e.caret, e.parts = true, e.parts[1:]
	}
	return e, nil
}

// String returns the text that was parsed.
func (e *Expr) String() string { return e.text }

// Groups returns the number of capturing groups.
func (e *Expr) Groups() int { return len(e.names) - 1 }

// HasNestedGroups reports whether a capturing group contains another.
func (e *Expr) HasNestedGroups() bool {
	return find(e.tree, func(re *syntax.Regexp) bool { return re.Op == syntax.OpCapture && re.MaxCap() > re.Cap }) != nil
}

// Names returns the names of the groups, as Regexp.SubexpNames does. They must not be modified.
func (e *Expr) Names() []string { return e.names }

// Anchored reports whether e plainly matches only at the beginning of a text.
func (e *Expr) Anchored() bool {
	re := e.tree
	for re.Op == syntax.OpCapture || re.Op == syntax.OpConcat {
		re = re.Sub[0]
	}
	return re.Op == syntax.OpBeginText
}

// EndAnchored reports whether e ends with a $ that applies to all of it.
func (e *Expr) EndAnchored() bool { return len(e.parts) > 0 && isEnd(e.parts[len(e.parts)-1]) }

// IgnoresCase reports whether e plainly matches a path in all letter cases if it matches it in one.
func (e *Expr) IgnoresCase() bool { return find(e.tree, heedsCase) == nil }

// Literal returns the text that e matches if e has no operators or anchors.
func (e *Expr) Literal() (text string, ok bool) {
	if e.tree.Op != syntax.OpLiteral || folds(e.tree) {
		return "", false
	}
	return string(e.tree.Rune), true
}

// Prefix returns the literal text that every match begins with, letter case
// included. It may be empty.
func (e *Expr) Prefix() string {
	text, _ := literalPrefix(e.parts, false)
	return text
}

// FoldedPrefix is like Prefix, but a match may begin with the text in any letter
// case.
func (e *Expr) FoldedPrefix() string {
	text, _ := literalPrefix(e.parts, true)
	return text
}

// IsFixed reports whether every match of e is its FoldedPrefix, and may be followed by anything.
func (e *Expr) IsFixed() bool {
	_, all := literalPrefix(e.parts, true)
	return all
}

// literalPrefix returns the text that parts begin with, and whether that is all
// of them.
func literalPrefix(parts []*syntax.Regexp, fold bool) (text string, all bool) {
	var b strings.Builder
	all = writeLiteralPrefix(&b, parts, fold)
	return b.String(), all
}

func writeLiteralPrefix(b *strings.Builder, parts []*syntax.Regexp, fold bool) (all bool) {
	for _, re := range parts {
		switch {
		case re.Op == syntax.OpLiteral && (fold || !folds(re)):
			b.WriteString(string(re.Rune))
		case re.Op == syntax.OpCapture || re.Op == syntax.OpConcat:
			isLiteral := writeLiteralPrefix(b, re.Sub, fold)
			if !isLiteral {
				return false
			}
		default:
			return false
		}
	}
	return true
}

// MatchesAll reports whether e plainly matches at the beginning of every path,
// as "", "^/" and "(.*)$" do.
func (e *Expr) MatchesAll() bool {
	parts := e.partsWithoutNeedlessEnd()
	if len(parts) > 0 && isSlash(parts[0]) {
		parts = parts[1:]
	}
	return !slices.ContainsFunc(parts, mayFailOnEmpty)
}

// OpenEnded reports whether e, if it matches a path, also matches all paths that
// begin with that one.
func (e *Expr) OpenEnded() bool {
	return !slices.ContainsFunc(e.partsWithoutNeedlessEnd(), func(re *syntax.Regexp) bool { return find(re, isAssertion) != nil })
}

// partsWithoutNeedlessEnd returns the parts without a final $ after .*, which always
// holds because paths have no newlines.
func (e *Expr) partsWithoutNeedlessEnd() []*syntax.Regexp {
	if n := len(e.parts); n > 1 && isEnd(e.parts[n-1]) && isAny(e.parts[n-2]) {
		return e.parts[:n-1]
	}
	return e.parts
}
