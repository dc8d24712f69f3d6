package regex

// The expression of a route.Pattern has to begin with a slash, and matches at the beginning of the path. If a
// user writes \.png$, the error suggests what may be meant: /\.png$ (AtBeginning) or /.*\.png$ (Anywhere).
//
// A slash in front would be wrong for (/a|/b), which has to see the path's first slash itself. Such an
// expression gets noSlash in front. That is /{0}, which begins with a slash but matches the empty text.

import (
	"regexp/syntax"
	"slices"
	"strings"
)

// AtBeginning returns the pattern that matches e at the beginning of a path. If no match of e can
// begin with a slash, e is taken to be meant for what follows the first one, as in .htaccess.
func (e *Expr) AtBeginning() string {
	if !e.First().Slash { // ^api becomes /api
		return "/" + asOne(withoutAnchors(e.text))
	}
	// A match can begin with a slash. For (?i)^/api, flags is (?i), rest is /api, and after is api.
	flags, rest := cutAnchorAndFlags(e.text)
	after, hasSlash := strings.CutPrefix(strings.TrimPrefix(rest, `\`), "/") // the slash may be written \/
	beginsWithStar := strings.HasPrefix(strings.TrimPrefix(rest, "("), ".*") && e.beginsWithAnyText()
	switch {
	case mayBeginWithQuantifier(rest): // the quantifier belongs to the ^, which has to stay: ^?/a becomes /{0}^?/a
		return noSlash + e.text
	case hasSlash && (flags == "" || !mayBeginWithQuantifier(after)):
		// (?i)^/api becomes /(?i)api. In the same way (?i)^/?a would become /(?i)?a, with the flags between the
		// slash and its quantifier, so it is left to the last line.
		return "/" + flags + after
	case beginsWithStar && !needsFirstSlash(&syntax.Regexp{Op: syntax.OpConcat, Sub: e.partsWithoutNeedlessEnd()[1:]}):
		// .*\.png becomes /.*\.png. The Concat is what follows the .*, here \.png. If that needs the first
		// slash, as in .*/a, the pattern would miss the path /a.
		return "/" + flags + rest
	}
	return noSlash + flags + rest // (/a|/b) becomes /{0}(/a|/b)
}

// Anywhere returns the pattern that matches the paths in which package regexp finds e: \.png$ becomes
// /.*\.png$. It returns "" if e is anchored or begins with .* or .+, for which AtBeginning is enough.
func (e *Expr) Anywhere() string {
	if isAnchored(e.tree) || e.beginsWithAnyText() {
		return ""
	}
	skipped := anything
	if strings.Join(e.names, "") != "" { // e has a named group, and a greedy star would take most of its value
		skipped += "?"
	}
	if needsFirstSlash(e.tree) {
		return noSlash + skipped + asOne(e.text)
	}
	return "/" + skipped + asOne(e.text)
}

// needsFirstSlash reports whether a match of re may have to include the first slash of the path, as that of /a
// does in the path /a. A pattern must then not consume that slash before re.
func needsFirstSlash(re *syntax.Regexp) bool {
	f := first(re)
	return mayFailOnEmpty(re) && (f.Slash || f.Empty) // Empty is for \b, which consumes nothing but looks at the slash
}

// isAnchored is like Expr.Anchored, but also looks into alternatives, as in ^a|^b.
func isAnchored(re *syntax.Regexp) bool {
	switch re.Op {
	case syntax.OpAlternate:
		return !slices.ContainsFunc(re.Sub, func(sub *syntax.Regexp) bool { return !isAnchored(sub) })
	case syntax.OpConcat, syntax.OpCapture, syntax.OpPlus:
		return slices.ContainsFunc(re.Sub, isAnchored)
	}
	return re.Op == syntax.OpBeginText || re.Op == syntax.OpBeginLine
}

// beginsWithAnyText reports whether e begins with .* or .+, which may be lazy or in a group.
func (e *Expr) beginsWithAnyText() bool {
	if len(e.parts) == 0 {
		return false
	}
	run := inside(e.parts[0])
	return (run.Op == syntax.OpStar || run.Op == syntax.OpPlus) && run.Sub[0].Op == syntax.OpAnyCharNotNL
}

// cutAnchorAndFlags splits ^(?i)/api or (?i)^/api into (?i) and /api.
func cutAnchorAndFlags(text string) (flags, rest string) {
	for {
		text = strings.TrimPrefix(strings.TrimPrefix(text, "^"), `\A`)
		letters, isGroup := strings.CutPrefix(text, "(?")
		after, onlySetsFlags := strings.CutPrefix(strings.TrimLeft(letters, "imsU-"), ")")
		if !isGroup || !onlySetsFlags {
			return flags, text
		}
		flags, text = flags+strings.TrimSuffix(text, after), after
	}
}

// withoutAnchors removes the ^ from the beginning of text, and from that of its alternatives and groups.
func withoutAnchors(text string) string {
	var b strings.Builder
	atBeginning := true
	for at, token := range tokens(text) {
		switch isAnchor := token == "^" || token == `\A`; {
		case !isAnchor || !atBeginning:
			b.WriteString(token)
		case mayBeginWithQuantifier(text[at+len(token):]): // as in ^?a, whose ? must not apply to what precedes the ^
			b.WriteString("(?:)")
		}
		// Test whether token is one of the characters after which a ^ may come. They are | and ( and another ^,
		// and the last characters of (?: and (?P<name> and (?i).
		atBeginning = strings.Contains("|(:>)^", token)
	}
	return b.String()
}

// asOne encloses re in a group if it has alternatives, so that a text in front of it applies to all of them.
func asOne(re string) string {
	if HasAlternatives(re) {
		return Enclose(re)
	}
	return re
}
