package regex

// Expressions that match no path, and why.

import (
	"fmt"
	"regexp"
	"regexp/syntax"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/internal/text/escape"
)

// NeverMatches returns a problem, which reads as a sentence after the expression, if e, as it was written, matches
// nowhere in any path that its author can have meant. Otherwise it returns "". offset is the position of the
// cause in the expression, or -1.
//
// Escaped makes a space match %20, but that does not help a pasted line such as "^/a$ /b 301". So an expression
// that depends on Escaped is reported too if it has a sign of such a mistake.
func (e *Expr) NeverMatches() (problem string, offset int) {
	if e.canMatch() {
		return "", -1
	}
	reason, offset := e.explainAsWritten()
	if reason == "" {
		return "", -1
	}
	return e.Never() + reason, offset
}

// Never returns the words with which NeverMatches begins a problem.
func (e *Expr) Never() string {
	if escaped, _ := e.Escaped(); escaped.canMatch() {
		return "can never match what it seems to be for, because "
	}
	return "can never match, because "
}

// explainAsWritten returns the cause and a remedy for an expression that matches no path without Escaped.
func (e *Expr) explainAsWritten() (reason string, offset int) {
	leftover, leftoverAt := e.explainLeftover(slip.DeadRegex)
	switch { // escaping another syntax would only end the warning
	case leftover != "":
		return leftover, leftoverAt
	case e.LooksNegated():
		return `a "!" negates nothing: exempt these paths with an earlier rule or their own route, and then match all others`, strings.IndexByte(e.text, '!')
	case slip.HasPreamble(e.text):
		return "it sees only the path, which starts with a slash: write just that, and match a scheme, host or method separately; " +
			"nginx's = becomes ^ and $, and its ~* becomes (?i)", -1
	}
	return e.explainMiss()
}

// canMatch reports whether e matches somewhere in some path, or is too complex to tell.
func (e *Expr) canMatch() bool {
	if e.plainlyMatches() {
		return true
	}
	prog, err := syntax.Compile(e.tree.Simplify())
	return err != nil || matchesSomePath(prog)
}

// explainMiss is explainAsWritten for an expression without the syntax of a file or of another server.
func (e *Expr) explainMiss() (reason string, offset int) {
	if e.Anchored() && !e.First().Slash {
		remedy := `write "^/" in place of the "^"`
		if len(e.parts) == 1 && e.EndAnchored() { // ^$, as in .htaccess
			remedy = `write "^/$" for the home page`
		}
		return "it sees only the path, which starts with a slash: " + remedy, -1
	}
	if r, found := required(e.tree, isLikelySlip); found {
		return e.explainEscape(r)
	}
	escaped, _ := e.Escaped()
	if missed, _ := e.MissedEscapes(); missed != "" || escaped.canMatch() {
		return "", -1 // MissedEscapes knows the cause better
	}
	for i := range len(e.text) {
		if c, ok := escape.Octet(e.text, i); ok && escape.IsUnreserved(c) {
			return fmt.Sprintf("it sees %s as %q: write %s", e.text[i:i+3], c, regexp.QuoteMeta(string(rune(c)))), i
		}
	}
	return `no path has this form: put nothing before the anchor ^ or after $; ` +
		`if the character itself is meant, write \$ for a dollar sign, %5E for a caret and %25 for a percent sign`, -1
}

// isLikelySlip reports whether r is more often a sign of another syntax than a part of a page's name: a query,
// a fragment, a parameter such as {id} or <id>, the quotes and backslashes of a file, or a pasted
// character that cannot be seen.
func isLikelySlip(r rune) bool {
	const joiners = "\u200C\u200D" // which some scripts need
	isInvisible := r != ' ' && unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zs) && !strings.ContainsRune(joiners, r)
	return isInvisible || strings.ContainsRune(`?#{<"\`, r) || isSeparateAccent(r)
}

// explainLeftover is explainMiss for the syntax of a file, such as its quotes. reason is "" if e has none.
func (e *Expr) explainLeftover(kind slip.Text) (reason string, offset int) {
	note, offset := kind.Leftover(e.text, func(string) string { return "it" })
	if note == nil {
		return "", -1
	}
	return note.Error(), offset
}

// LooksNegated reports whether e begins with a "!", with which Apache negates an expression.
func (e *Expr) LooksNegated() bool { return strings.HasPrefix(strings.TrimPrefix(e.text, "^"), "!") }

// NeedsQuestionMark reports whether the cause that NeverMatches finds is a "?", which begins the query.
func (e *Expr) NeedsQuestionMark() bool {
	r, found := required(e.tree, isLikelySlip)
	return found && r == '?'
}

// ForParameter ends the advice to write an expression for a query. A bare p=42 would also take p=421 and step=42.
const ForParameter = "with each parameter between (?:^|&) and (?:&|$), as in (?:^|&)p=42(?:&|$)"

// asWritten finds r in the text of e. Under (?i) the parser may have changed its case.
func (e *Expr) asWritten(r rune) (written rune, offset int) {
	offset = strings.IndexFunc(e.text, func(c rune) bool { return strings.EqualFold(string(c), string(r)) })
	if offset < 0 {
		return r, -1
	}
	return []rune(e.text[offset:])[0], offset
}

// plainlyMatches reports whether e is one of the usual expressions for which a path is
// easy to see. The full search would take far longer than compiling them.
func (e *Expr) plainlyMatches() bool {
	parts := e.parts
	if e.EndAnchored() {
		parts = parts[:len(parts)-1]
	}
	return (!e.caret || strings.HasPrefix(e.FoldedPrefix(), "/")) && !slices.ContainsFunc(parts, needsCare)
}

// needsCare reports whether every match of re may depend on an assertion or an escape.
func needsCare(re *syntax.Regexp) bool {
	isPlain := func(r rune) bool { return r != '%' && !isEscaped(r) }
	switch re.Op {
	case syntax.OpEmptyMatch, syntax.OpStar, syntax.OpQuest, syntax.OpAnyChar, syntax.OpAnyCharNotNL:
		return false
	case syntax.OpLiteral:
		return slices.ContainsFunc(re.Rune, func(r rune) bool { return !isPlain(r) })
	case syntax.OpCharClass:
		return !strings.ContainsFunc(pathRunes, func(r rune) bool { return isPlain(r) && inClass(re.Rune, r) })
	case syntax.OpAlternate:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !needsCare(sub) })
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus, syntax.OpRepeat:
		return slices.ContainsFunc(re.Sub, needsCare)
	}
	return true
}

// explainEscape is NeverMatches for an expression that requires the character r.
func (e *Expr) explainEscape(r rune) (reason string, offset int) {
	switch r {
	case '?':
		return "it sees the path without the query: use a query action, or a query condition of the route", strings.Index(e.text, `\?`)
	case '#':
		return "clients do not send the fragment: handle that with a script in the page, or, if the # is part of the path, " +
			e.EscapeRemedy(r, "%23"), strings.IndexByte(e.text, '#')
	case '{':
		return "braces are literal text: write (?P<name>[^/]+) for a parameter; if the brace itself is meant, " + e.EscapeRemedy(r, "%7B"), -1
	}
	r, offset = e.asWritten(r)
	if strings.ContainsRune(operators, r) {
		offset = strings.Index(e.text, `\`+string(r))
	}
	remedy := e.EscapeRemedy(r, string(escape.AppendPath(nil, string(r))))
	if isSeparateAccent(r) {
		return remedy, offset
	}
	return fmt.Sprintf("it takes %q for a character of the path: remove that, or if it is meant, %s", r, remedy), offset
}

// EscapeRemedy says how to write spelling for r in e. It also names a separate accent anywhere in e,
// because escaping that would end the warning, and e would still miss most links.
func (e *Expr) EscapeRemedy(r rune, spelling string) string {
	const joinAccent = "an accent is saved apart from its letter, while most links have the two as one character, so type that letter again"
	switch {
	case isSeparateAccent(r):
		return joinAccent + "; if it is meant to be apart, " + e.respell(r, spelling)
	case strings.ContainsFunc(e.text, isSeparateAccent):
		return e.respell(r, spelling) + "; besides, " + joinAccent
	}
	return e.respell(r, spelling)
}

// SeparateAccent returns a problem with its remedy if e has an accent apart from its letter, and "" otherwise. It is for an expression on a query.
func (e *Expr) SeparateAccent() (problem string, offset int) {
	offset = strings.IndexFunc(e.text, isSeparateAccent)
	if offset < 0 {
		return "", -1
	}
	r, _ := utf8.DecodeRuneInString(e.text[offset:])
	return quote(e.text) + " may miss what it is for, because " + e.EscapeRemedy(r, string(escape.AppendQuery(nil, string(r)))), offset
}

// respell says what to write for r. An escape has several characters, so a repeat would take only
// the last of them, and a class any one.
func (e *Expr) respell(r rune, spelling string) string {
	name, group := strconv.QuoteRune(r), spelling
	if isSeparateAccent(r) {
		name = strconv.QuoteRuneToASCII(r)
	}
	if !strings.HasPrefix(spelling, "(") {
		group = Enclose(spelling)
	}
	afterEach := strings.Split(e.text, string(r))[1:]
	switch {
	case len(afterEach) == 0, e.listsInClass(r): // it can also come from a class such as \s
		return fmt.Sprintf("match %s with the group %s, which cannot stand inside a class: "+
			"replace a class with alternatives, so that [äö] becomes (?:%%C3%%A4|%%C3%%B6)", name, group)
	case slices.ContainsFunc(afterEach, mayBeginWithQuantifier):
		spelling = group
	}
	return fmt.Sprintf("write %s for %s", spelling, name)
}

// listsInClass reports whether r stands between the brackets of a class.
func (e *Expr) listsInClass(r rune) bool {
	for _, token := range tokens(e.text) {
		if token[0] == '[' && strings.ContainsRune(token[1:len(token)-1], r) {
			return true
		}
	}
	return false
}

// isSeparateAccent reports whether r is a combining accent, or a voicing mark of Japanese. The marks
// of scripts such as Thai are left out, because they are always separate.
func isSeparateAccent(r rune) bool {
	return '\u0300' <= r && r <= '\u036F' || r == '\u3099' || r == '\u309A'
}

// required returns a character for which is holds, if every match of re needs such a character. is must hold
// only for characters that paths have as escapes.
func required(re *syntax.Regexp, is func(rune) bool) (r rune, found bool) {
	switch {
	case re.Op == syntax.OpLiteral:
		if i := slices.IndexFunc(re.Rune, is); i >= 0 {
			return re.Rune[i], true
		}
	case re.Op == syntax.OpCharClass && len(re.Rune) > 0:
		r = pathRune(re.Rune)
		if r < ' ' && inClass(re.Rune, ' ') {
			r = ' ' // what people mean by \s
		}
		return r, is(r)
	case mayFailOnEmpty(re):
		// One child decides a concatenation if it needs one, and an alternation if
		// it does not.
		for _, sub := range re.Sub {
			r, found = required(sub, is)
			if found != (re.Op == syntax.OpAlternate) {
				break
			}
		}
	}
	return r, found
}
