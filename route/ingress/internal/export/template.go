package export

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/pathtemplate"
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
	const param = "\x00" // no literal has a control byte
	texts, end := []string{""}, `\z`
	p.Type = route.Exact
	for _, s := range segments {
		switch s.Kind {
		case pathtemplate.Param:
			s.Text = param
		case pathtemplate.Rest:
			s.Text, p.Type, end = "", route.TextPrefix, ""
		}
		texts = append(texts, s.Text)
	}
	p.Path = strings.Join(texts, "/")
	if strings.Contains(p.Path, param) {
		p.Path, p.Type = strings.ReplaceAll(regexp.QuoteMeta(p.Path), param, "[^/]+")+end, route.Regex
	}
	return p
}
