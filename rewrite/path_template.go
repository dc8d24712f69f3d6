package rewrite

// The path templates of RewritePathTemplate(from, to), such as /u/{id}/edit to /edit/{id}. prepareTemplates
// compiles the two, and appendMatch compares a path with from, which is called the source.
//
// The source becomes a list of parts in which literals and parameters alternate. A part's Group is 0 for a
// literal, and otherwise the number of the parameter. So parameter n is parts[2*n-1].
//
// A segment is mixed if it has both parameters and text, as img-{n}.png does. Package pathtemplate matches it in
// one go, given its form: the segment from its first parameter on. That parameter keeps the form in its Text.
// So /a/{name}.{type}/b has these parts:
//
//	{Text: "/a/"}, {Group: 1, Text: "{name}.{type}"}, {Text: "."}, {Group: 2}, {Text: "/b"}

import (
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/placeholder"
	"github.com/readdress/readdress/internal/text/escape"
)

// A pathPattern is a path template that paths are matched against. Its parameters are numbered from 1 in
// the order of the source template. A pattern that is made from the target template, to map responses
// back, need not have alternating parts.
type pathPattern struct {
	parts  templateParts // starts with a literal; literals are canonical
	groups int32         // the number of parameters
	rest   int32         // the number of the parameter that can span segments, such as {rest...}, or 0
}

// prepareTemplates parses the two arguments of RewritePathTemplate into s, or records their errors.
func (p *preparer) prepareTemplates(s *step) {
	var from *pathPattern
	var groups map[string]int
	var t template
	sourceOK := p.parseArg(0, func(text string) (err error) {
		from, groups, err = parsePattern(text)
		return err
	})
	targetOK := p.parseArg(1, func(text string) (err error) {
		if t, err = parseBraceTemplate(text, groups); err == nil && !strings.HasPrefix(text, "/") {
			return missingSlash(text)
		}
		return err
	})
	if sourceOK && targetOK {
		s.setTemplates(from, t, nil, 0)
	}
}

// setTemplates makes s replace the paths that match from with t. If a prefix action does the same, as for
// /p/{rest...} to /q/{rest}, s becomes that action. u has the host and query of a RewriteURL, or is nil.
// optional is the number of a parameter that t may drop without making the rule irreversible, or 0.
func (s *step) setTemplates(from *pathPattern, t template, u *urlPattern, optional int) {
	if u != nil || !reduceTemplatesToPrefix(s, from, t) {
		s.sub = &substitution{from: from, back: from, template: t, url: u}
		s.sub.template.ofURL = s.action.op == OpRewriteURL
		s.sub.to = s.sub.reversePattern(optional) // responses go from sub.to to sub.back; only an expression has back != from
	}
}

// parsePattern parses a path template, and returns it with the number of each parameter by name.
func parsePattern(text string) (*pathPattern, map[string]int, error) {
	segments, err := pathtemplate.Parse(text)
	if e, ok := errors.AsType[*pathtemplate.Error](err); ok {
		return nil, nil, placeholder.At(e.Found, e.Offset, e.Remedy)
	}
	pattern, groups := new(pathPattern), map[string]int{}
	var literal []byte
	add := func(name, form string) {
		pattern.groups++
		groups[name] = int(pattern.groups)
		pattern.parts = append(pattern.parts,
			templatePart{Text: placeholder.Sharing(text, literal)},
			templatePart{Text: form, Group: int(pattern.groups)})
		literal = literal[:0]
	}
	for _, segment := range segments {
		literal = append(literal, '/')
		switch segment.Kind {
		case pathtemplate.Literal:
			literal = append(literal, segment.Text...)
		case pathtemplate.Param:
			add(segment.Text, "")
		case pathtemplate.Rest:
			add(segment.Text, "")
			pattern.rest = pattern.groups
		case pathtemplate.Mixed:
			_, form := pathtemplate.CutText(segment.Text)
			for piece, name := range segment.Pieces() {
				literal = append(literal, piece...)
				if name != "" {
					add(name, form)
					form = "" // only the first parameter of the segment has the form
				}
			}
		}
	}
	if len(literal) > 0 {
		pattern.parts = append(pattern.parts, templatePart{Text: placeholder.Sharing(text, literal)})
	}
	pattern.parts = placeholder.Fitted(pattern.parts)
	return pattern, groups, nil
}

// parseBraceTemplate parses a target template, which is a path with an optional query. groups has the
// numbers of the source's parameters by name.
func parseBraceTemplate(text string, groups map[string]int) (template, error) {
	path, _, _ := strings.Cut(text, "?")
	t, err := parseTemplate(text, braceSyntax(groups, strings.HasSuffix(path, "/{$}")), false)
	// A source that ends in a slash captures the paths below it without a name, so /a/ to /b/ turns /a/x into /b/x.
	if unnamed := groups[""]; unnamed > 0 && strings.HasSuffix(path, "/") {
		t.path = append(t.path, templatePart{Group: unnamed})
	}
	return t, err
}

// braceSyntax reads {name} and {name...}, and a final {$} if allowEnd is set. If the source template is
// invalid, groups is nil and any name is accepted, which avoids a second error for the same mistake.
func braceSyntax(groups map[string]int, allowEnd bool) placeholder.Syntax {
	return func(s string) (part templatePart, width int, err *placeholder.Error) {
		switch {
		case s[0] == '}':
			return part, 0, &placeholder.Error{Found: "a } without {", Remedy: "{name}, or %7D for a brace"}
		case s[0] == '$' && len(s) > 1 && strings.Contains("{123456789", s[1:2]):
			return part, 0, &placeholder.Error{Found: "the capture of a regular expression", Remedy: "{name} for a parameter, or %24 for a dollar sign"}
		case s[0] != '{':
			return part, 0, nil
		case s == "{$}" && allowEnd:
			return part, len(s), nil
		}
		width = strings.IndexByte(s, '}') + 1
		if width == 0 {
			return part, 0, &placeholder.Error{Found: "a { without }", Remedy: "{name}, or %7B for a brace"}
		}
		name := strings.TrimSuffix(s[1:width-1], "...")
		if name == "" || groups != nil && groups[name] == 0 {
			return part, 0, &placeholder.Error{Found: "the unknown parameter " + quote(s[:width]), Remedy: "a parameter of the first template"}
		}
		return templatePart{Group: max(groups[name], 1)}, width, nil // 1 if groups is nil, as 0 means a literal
	}
}

// appendMatch appends the start and end offsets of the whole path and of each parameter, if path matches.
// Otherwise it appends nothing. p must be a source template.
func (p *pathPattern) appendMatch(dst []int, path string) []int {
	dst = slices.Grow(dst, 2*(int(p.groups)+1))
	match, at := append(dst, 0, len(path)), 0
	for i := 0; i < len(p.parts); i++ {
		part, start := &p.parts[i], at
		switch part.Group {
		case 0: // a literal
			n, ok := escape.CutPrefix(path[at:], part.Text, false)
			if !ok {
				return dst
			}
			at += n
			continue
		case int(p.rest):
			at = len(path)
		default:
			at = segmentEnd(path, at)
			if at == start { // a parameter is never empty
				return dst
			}
		}
		if part.Text == "" { // the segment is not mixed
			match = append(match, start, at)
			continue
		}
		// A mixed segment yields all its values at once, as {name}.{type} does two. Grow has made room for them.
		values := parametersIn(part.Text)
		match = match[:len(match)+2*values]
		if !splitAt(part.Text, path[:at], start, match[len(match)-2*values:]) {
			return dst
		}
		i, at = i+2*(values-1), match[len(match)-1] // skip the parts "." and {type}, and go on after the last value
	}
	if at < len(path) {
		return dst
	}
	return match
}

func segmentEnd(path string, at int) int {
	for at < len(path) && path[at] != '/' {
		at++
	}
	return at
}

// isMixed reports whether p is a source template with a mixed segment.
func (p *pathPattern) isMixed() bool {
	return slices.ContainsFunc(p.parts, func(part templatePart) bool { return part.Group > 0 && part.Text != "" })
}

func parametersIn(form string) int { return strings.Count(form, "{") }

// splitAt is pathtemplate.Split for path[start:], with offsets in path.
func splitAt(form, path string, start int, offsets []int) bool {
	ok := pathtemplate.Split(form, path[start:], offsets)
	for i := range offsets {
		offsets[i] += start
	}
	return ok
}

// bySegment returns the parts of the source template p with one parameter for each mixed segment, whose
// form stands for the remainder of that segment: "/a/", "{name}.{type}" and "/b" in the example above.
func (p *pathPattern) bySegment() templateParts {
	if !p.isMixed() {
		return p.parts
	}
	var parts templateParts
	included := "" // /{n}.png/b has the form {n}.png and then the literal ".png/b", which loses the ".png"
	for i := 0; i < len(p.parts); i++ {
		part := p.parts[i]
		if part.Group == 0 {
			part.Text = part.Text[len(included):]
		} else {
			included = pathtemplate.LastText(part.Text)
			i += 2 * max(parametersIn(part.Text)-1, 0) // skip the segment's further parts, as appendMatch does
		}
		if part != (templatePart{}) {
			parts = append(parts, part)
		}
	}
	return parts
}

// beginsSegment reports whether a parameter of the source template p has no text before it in its
// segment. That is also true for the parameters of the host and query, whose numbers exceed p.groups.
func (p *pathPattern) beginsSegment(group int) bool {
	return group > int(p.groups) || strings.HasSuffix(p.parts[2*group-2].Text, "/") // the literal before it
}

// endsSegment is like beginsSegment, for the text after a parameter in the path.
func (p *pathPattern) endsSegment(group int) bool {
	return strings.HasPrefix(p.textAfter(group)+"/", "/")
}

// textAfter returns the literal that follows a parameter in the path of the source template p.
func (p *pathPattern) textAfter(group int) string {
	if 2*group == len(p.parts) {
		return ""
	}
	return p.parts[2*group].Text
}

// splitsHostLabel reports whether a parameter that goes into the new host shares its segment with another
// parameter, as {a} does in /{a}-{b}. sub matches only if that value is a valid label, which then depends
// on where the segment is split.
func (sub *substitution) splitsHostLabel() bool {
	if sub.url == nil {
		return false
	}
	for _, part := range sub.from.parts {
		values := parametersIn(part.Text) // no literal has a brace
		for i := range values {
			if values > 1 && sub.url.toHost.has(part.Group+i) {
				return true
			}
		}
	}
	return false
}
