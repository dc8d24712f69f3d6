package rewrite

// The segments of a first template in which text and parameters are mixed, such as {name}.{type}.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/pathtemplate"
)

// isMixed reports whether p is a first template that has such a segment.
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
