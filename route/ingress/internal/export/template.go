package export

import (
	"cmp"
	"regexp"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/route"
)

// WithoutTemplate converts a Template to the Exact, TextPrefix or Regex pattern
// that matches the same paths, though with another precedence. It returns other
// patterns and invalid templates unchanged.
func WithoutTemplate(p route.Pattern) route.Pattern {
	if p.Type != route.Template {
		return p
	}
	segments, err := pathtemplate.Parse(cmp.Or(p.Path, "/"))
	if err != nil {
		return p
	}
	expr, isOpen := pathtemplate.Expression(segments, regexp.QuoteMeta)
	literal, hasParameters := "", false
	for _, s := range segments {
		literal += "/"
		if s.Kind == pathtemplate.Literal {
			literal += s.Text
		}
		hasParameters = hasParameters || s.Kind == pathtemplate.Param || s.Kind == pathtemplate.Mixed
	}
	switch {
	case hasParameters && isOpen:
		p.Path, p.Type = expr, route.Regex
	case hasParameters:
		p.Path, p.Type = expr+`\z`, route.Regex
	case isOpen:
		p.Path, p.Type = literal, route.TextPrefix
	default:
		p.Path, p.Type = literal, route.Exact
	}
	return p
}
