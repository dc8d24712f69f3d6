package regex

// What to write as a route.Pattern in place of an expression that does not begin with a slash.

import (
	"regexp/syntax"
	"slices"
	"strings"
)

// AtBeginning returns the pattern that matches e at the beginning of a path. If no match of e can
// begin with a slash, e is taken to be meant for what follows the first one, as in .htaccess.
func (e *Expr) AtBeginning() string {
	if !e.First().Slash {
		return "/" + asOne(withoutAnchors(e.text))
	}
	flags, rest := cutAnchorAndFlags(e.text)
	after, hasSlash := strings.CutPrefix(strings.TrimPrefix(rest, `\`), "/")
	beginsWithStar := strings.HasPrefix(strings.TrimPrefix(rest, "("), ".*") && e.beginsWithAnyText()
	switch {
	case mayRepeat(rest): // the anchor is repeated, so it has to stay
		return noSlash + e.text
	case hasSlash && (flags == "" || !mayRepeat(after)):
		return "/" + flags + after
	case beginsWithStar && !needsFirstSlash(&syntax.Regexp{Op: syntax.OpConcat, Sub: e.openParts()[1:]}):
		return "/" + flags + rest
	}
	return noSlash + flags + rest
}

// Anywhere returns the pattern that matches the paths in which package regexp finds e. It returns ""
// if that is no other reading than AtBeginning, because e begins with an anchor or with any text.
func (e *Expr) Anywhere() string {
	if isAnchored(e.tree) || e.beginsWithAnyText() {
		return ""
	}
	skipped := anything
	if strings.Join(e.names, "") != "" { // a greedy star would take most of a named group's value
		skipped += "?"
	}
	if needsFirstSlash(e.tree) {
		return noSlash + skipped + asOne(e.text)
	}
	return "/" + skipped + asOne(e.text)
}

// needsFirstSlash reports whether the only match of re in some path may be one at its very beginning.
func needsFirstSlash(re *syntax.Regexp) bool {
	f := first(re)
	return needsText(re) && (f.Slash || f.Empty)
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
		case mayRepeat(text[at+len(token):]): // or the repeat would apply to what precedes it
			b.WriteString("(?:)")
		}
		atBeginning = strings.Contains("|(:>)^", token) // these also end (?:, (?P<name> and (?i)
	}
	return b.String()
}

// asOne returns re in a form to all of which a text in front of it applies.
func asOne(re string) string {
	if HasAlternatives(re) {
		return Enclose(re)
	}
	return re
}
