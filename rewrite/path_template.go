package rewrite

// Compiling and matching the templates of RewritePathTemplate.

import (
	"errors"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/pathtemplate"
	"github.com/readdress/readdress/internal/placeholder"
)

// A pathPattern is a path template in the form in which it is matched. Its
// parameters are captures, numbered from 1 in the order of the template from.
//
// In a first template, literals and parameters alternate. If they share a segment, the first parameter of
// that segment has a Text too: the form for pathtemplate.Split, from that parameter to the segment's end.
type pathPattern struct {
	parts  templateParts // starts with a literal; literals are canonical
	groups int32         // the number of parameters
	rest   int32         // the parameter that can span segments, or 0
}

// prepareTemplates prepares RewritePathTemplate.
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

// setTemplates makes s replace the paths that match from with t. u may be nil. optional
// is as for reversePattern.
func (s *step) setTemplates(from *pathPattern, t template, u *urlPattern, optional int) {
	if u != nil || !reduceTemplatesToPrefix(s, from, t) {
		s.sub = &substitution{from: from, back: from, template: t, url: u}
		s.sub.template.ofURL = s.action.op == OpRewriteURL
		s.sub.to = s.sub.reversePattern(optional)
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
					form = ""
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

// parseBraceTemplate parses the path and query that replace a path template. groups is as
// for braceSyntax.
func parseBraceTemplate(text string, groups map[string]int) (template, error) {
	path, _, _ := strings.Cut(text, "?")
	t, err := parseTemplate(text, braceSyntax(groups, strings.HasSuffix(path, "/{$}")), false)
	if unnamed := groups[""]; unnamed > 0 && strings.HasSuffix(path, "/") {
		t.path = append(t.path, templatePart{Group: unnamed})
	}
	return t, err
}

// braceSyntax reads {name} and {name...}, and a final {$} if allowEnd is set. If
// the template from is invalid, groups is nil and any name is accepted.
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
		return templatePart{Group: max(groups[name], 1)}, width, nil
	}
}

// appendMatch appends the offsets of the whole path and of each parameter, if
// path matches. p must be a first template.
func (p *pathPattern) appendMatch(dst []int, path string) []int {
	dst = slices.Grow(dst, 2*(int(p.groups)+1))
	match, at := append(dst, 0, len(path)), 0
	for i := 0; i < len(p.parts); i++ {
		part, start := &p.parts[i], at
		switch part.Group {
		case 0:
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
			if at == start {
				return dst
			}
		}
		if part.Text == "" {
			match = append(match, start, at)
			continue
		}
		values := valuesIn(part.Text)
		match = match[:len(match)+2*values]
		if !splitAt(part.Text, path[:at], start, match[len(match)-2*values:]) {
			return dst
		}
		i, at = i+2*(values-1), match[len(match)-1] // go on after the last value
	}
	if at < len(path) {
		return dst
	}
	return match
}

// segmentEnd returns the offset of the first slash in path[at:], or len(path).
func segmentEnd(path string, at int) int {
	for at < len(path) && path[at] != '/' {
		at++
	}
	return at
}

// isMixed reports whether p is a first template with a segment in which text and parameters are
// mixed, such as {name}.{type}.
func (p *pathPattern) isMixed() bool {
	return slices.ContainsFunc(p.parts, func(part templatePart) bool { return part.Group > 0 && part.Text != "" })
}

// valuesIn returns the number of parameters in a form.
func valuesIn(form string) int { return strings.Count(form, "{") }

// splitAt is pathtemplate.Split for path[start:], with offsets in path.
func splitAt(form, path string, start int, offsets []int) bool {
	ok := pathtemplate.Split(form, path[start:], offsets)
	for i := range offsets {
		offsets[i] += start
	}
	return ok
}

// bySegment returns the parts of the first template p, without those that a form includes.
func (p *pathPattern) bySegment() templateParts {
	if !p.isMixed() {
		return p.parts
	}
	var parts templateParts
	included := "" // the last text of the form before the next literal
	for i := 0; i < len(p.parts); i++ {
		part := p.parts[i]
		if part.Group == 0 {
			part.Text = part.Text[len(included):]
		} else {
			included = pathtemplate.LastText(part.Text)
			i += 2 * max(valuesIn(part.Text)-1, 0)
		}
		if part != (templatePart{}) {
			parts = append(parts, part)
		}
	}
	return parts
}

// beginsSegment reports whether a parameter of the first template p has no text before it in its
// segment. One in the host or the query has none.
func (p *pathPattern) beginsSegment(group int) bool {
	return group > int(p.groups) || strings.HasSuffix(p.parts[2*group-2].Text, "/") // text and parameters alternate
}

// endsSegment is like beginsSegment, for the text after a parameter in the path.
func (p *pathPattern) endsSegment(group int) bool {
	return strings.HasPrefix(p.textAfter(group)+"/", "/")
}

// textAfter returns the text that follows a parameter in the path of the first template p.
func (p *pathPattern) textAfter(group int) string {
	if 2*group == len(p.parts) {
		return ""
	}
	return p.parts[2*group].Text
}

// splitsHostLabel reports whether a parameter of the target's host shares a segment of the source with
// another one. Whether its value is a label, and so whether sub matches, then depends on the other value.
func (sub *substitution) splitsHostLabel() bool {
	if sub.url == nil {
		return false
	}
	for _, part := range sub.from.parts {
		values := valuesIn(part.Text) // no literal has a brace
		for i := range values {
			if values > 1 && sub.url.toHost.has(part.Group+i) {
				return true
			}
		}
	}
	return false
}
