package rewrite

// Finding references to captures, URLs, and the syntax of a file, that a rule takes for plain text.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/match/slip"
)

const useOwnSyntax = "refer to a capture in the syntax of this controller, if it has one, or remove it if nothing is to be inserted"

// checkReplacement checks the text that s writes.
func (l *linter) checkReplacement(s *step) {
	const anyReference = slip.Backslash | slip.Colon | slip.Dollar | slip.Braces
	last := len(s.action.args) - 1
	switch s.action.op {
	case OpRewritePath, OpReplacePathRegex:
		text := s.action.args[last]
		if offset, _ := longCapture(text); offset >= 0 || strings.ContainsAny(text, `\:{`) { // parsing costs more than all the rest
			l.checkRegexTemplate(s, l.expression(s))
		}
	case OpRewritePathTemplate, OpRewriteURL:
		l.checkReferences(s, last, slip.Backslash|slip.Colon, "write {name} for a parameter")
	case OpSetPath:
		l.checkReferences(s, last, anyReference, "nothing is captured here, so write a fixed path, or use a path template or a regular expression")
	case OpAddPathPrefix, OpReplacePathPrefix, OpReplacePathText:
		l.checkReferences(s, last, anyReference, "remove it if it stands for the rest of the path, which is appended anyway, or else use a path template")
	case OpAddQuery, OpSetQuery, OpDefaultQuery:
		if found, _ := (anyReference &^ slip.Colon).Find(s.action.args[last]); found == s.action.args[last] {
			l.checkReferences(s, last, anyReference, `nothing is captured here, so put the parameter after a "?" in the replacement of a path template or a regular expression`)
		}
	}
}

// checkVariables reports a variable of nginx in the text that s writes. In the template of a regular
// expression, it would not have compiled.
func (l *linter) checkVariables(s *step) {
	last := len(s.action.args) - 1
	text, remedy := "", "use AddPathPrefix to keep the path, or RewriteURL to move parts of the URL; write %24 for a dollar sign"
	switch s.action.op {
	case OpSetPath, OpAddPathPrefix, OpReplacePathPrefix, OpReplacePathText, OpRewritePathTemplate, OpRewriteURL:
		text = s.action.args[last]
	case OpAddQuery, OpSetQuery, OpDefaultQuery:
		text, remedy = s.action.args[last], "write a fixed value, or use RewriteURL to move a part of the URL into the query"
	}
	found, offset := slip.FindVariable(text, slip.IsNginxVariable)
	if offset >= 0 {
		problem := fmt.Sprintf("%s inserts nginx's variable %.64s as literal text", quote(text), found)
		l.add(s, last, offset, &slip.Finding{Problem: problem, Remedy: remedy, InManifest: useOwnSyntax, IsOnlyNote: true, Variable: true})
	}
}

// checkReferences reports the first of the references in argument arg.
func (l *linter) checkReferences(s *step, arg int, kinds slip.Reference, remedy string) {
	if found, offset := kinds.Find(s.action.args[arg]); offset >= 0 {
		l.advise(s, arg, offset, "inserts "+found+" as literal text", remedy, useOwnSyntax)
	}
}

// checkRegexTemplate checks the template of RewritePath or ReplacePathRegex.
func (l *linter) checkRegexTemplate(s *step, expr *regex.Expr) {
	l.checkCaptures(s, expr, nil)
	// In the middle of a path, a URL can be meant.
	if hasScheme(s.action.args[1]) && (expr.Anchored() || expr.First().Slash) {
		l.advise(s, 1, 0, "puts a whole URL into the path", "write the path alone and use SetHost, or redirect; "+whereSchemesGo, "write the path alone, or redirect")
	}
}

// checkCaptures checks how a template refers to the groups of expr, and to further names.
func (l *linter) checkCaptures(s *step, expr *regex.Expr, names []string) {
	text := s.action.args[1]
	groups := slices.Sorted(slices.Values(slices.Concat(expr.Names(), names)))
	for found, offset := range slip.Braces.All(text) {
		if _, isGroup := slices.BinarySearch(groups, strings.Trim(found, "{}")); isGroup {
			l.advise(s, 1, offset, "inserts "+found+" as literal text", "write $"+found+" for the capture"+orEscapeBrace, useOwnSyntax)
			break
		}
	}
	inSegments := strings.ReplaceAll(text, "#", "/") // a redirect's fragment can begin with a reference too
	if found, offset := (slip.Backslash | slip.Colon).Find(inSegments); offset >= 0 {
		l.advise(s, 1, offset, "inserts "+found+" as literal text", captureAdvice(expr, names, found[1:]), useOwnSyntax)
	}
	if offset, digits := longCapture(text); offset >= 0 {
		remedy := fmt.Sprintf("write ${%s}%s to say so", digits[:1], digits[1:])
		if n, err := strconv.Atoi(digits); err == nil && n <= expr.Groups() {
			remedy = fmt.Sprintf("write ${%s} for capture %[1]s, or ${%s}%s", digits, digits[:1], digits[1:])
		}
		problem := fmt.Sprintf("reads $%s as capture %s followed by the text %s", digits, digits[:1], digits[1:])
		l.advise(s, 1, offset, problem, remedy, "if a later capture was meant, use no more than nine")
	}
}

// captureAdvice says how to insert the group of expr with that name or number, or one of further names.
func captureAdvice(expr *regex.Expr, names []string, group string) string {
	n, err := strconv.Atoi(group)
	switch {
	case slices.Contains(expr.Names(), group), slices.Contains(names, group):
		return "write ${" + group + "} for the capture"
	case group == "0":
		return "write $0 for the whole match"
	case err == nil && 0 < n && n <= expr.Groups():
		return "write $" + group + " for the capture"
	case expr.Groups() > 0:
		return "write $1 for the first capture"
	}
	return "put a part of the expression in parentheses, and write $1 for it"
}

const orEscapeBrace = ", or %7B for a brace"

// checkBraces notes a name in braces that is no group's. That can be meant, as in ?query={me}, so this
// has to be the last check, or it would hide a more serious finding.
func (l *linter) checkBraces(s *step) {
	if s.action.op != OpRewritePath && s.action.op != OpReplacePathRegex {
		return
	}
	text := s.action.args[1]
	found, offset := slip.Braces.Find(text)
	if offset < 0 {
		return
	}
	if leftover, _ := slip.Path.Leftover(text, quote); leftover != nil { // package redirect looks for those later
		return
	}
	problem := fmt.Sprintf("%s inserts %.64s as literal text", quote(text), found)
	remedy := captureAdvice(l.expression(s), nil, strings.Trim(found, "{.}")) + orEscapeBrace
	l.add(s, 1, offset, &slip.Finding{Problem: problem, Remedy: remedy, InManifest: useOwnSyntax, IsOnlyNote: true})
}

// longCapture returns the offset of the first "$" in template that several digits follow, or -1.
func longCapture(template string) (offset int, digits string) {
	for i := 0; i < len(template); i++ {
		if template[i] != '$' {
			continue
		}
		rest := template[i+1:]
		digits = rest[:len(rest)-len(strings.TrimLeft(rest, "0123456789"))]
		if len(digits) > 1 {
			return i, digits[:min(len(digits), 8)]
		}
		i++ // past the second half of $$
	}
	return -1, ""
}

// checkLeftovers notes each argument of s that has the syntax of a file in it, such as its quotes.
func (l *linter) checkLeftovers(s *step) {
	for i, arg := range s.action.args {
		note, offset := s.action.textAt(i).Leftover(arg, quote)
		if note != nil && (i > 0 || !replacesSpaces(s)) {
			l.add(s, i, offset, note)
		}
	}
}

// textAt says what argument i is. It returns 0 for a scheme or a number, which Compile checks strictly.
func (a Action) textAt(i int) slip.Text {
	info := &opInfo[a.op]
	isRegex := a.op == OpRewritePath || a.op == OpReplacePathRegex
	switch {
	case isRegex && i == 0:
		return slip.Regex
	case a.op == OpReplacePathRegex && !strings.ContainsAny(a.args[i], "/$"): // it may replace one character, as by a space
		return slip.Value
	case info.touches == PathChanged && !info.numeric:
		return slip.Path
	case info.touches == HostChanged:
		return slip.Host
	case info.touches != QueryChanged:
		return 0
	case a.op.param(i) == "value":
		return slip.Value
	case info.list && len(a.args) == 1:
		return slip.OnlyName
	case a.op.param(len(a.args)-1) != "value":
		return slip.BareName
	}
	return slip.Name
}
