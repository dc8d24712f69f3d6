package overlap

// This file compares a pattern with the prefix of a rule.

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
)

// MayHavePrefix reports whether a path of p can begin with the whole segments of prefix, whose outer
// slashes are optional. If in doubt it says true: of an expression it reads only the literal beginnings.
func MayHavePrefix(p route.Pattern, prefix string) bool {
	p = p.Canonical()
	folder := asFolder(route.Pattern{Path: "/" + strings.Trim(prefix, "/")}.Canonical().Path)
	switch p.Type {
	case route.Exact:
		return strings.HasPrefix(asFolder(p.Path), folder)
	case route.Prefix:
		return beginAlike(asFolder(p.Path), folder)
	case route.TextPrefix:
		return beginAlike(p.Path, folder)
	case route.Template:
		return templateMayEnter(p.Path, folder)
	}
	return regexMayEnter(p.Path, folder)
}

func asFolder(path string) string { return strings.TrimSuffix(path, "/") + "/" }

func beginAlike(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }

func templateMayEnter(template, folder string) bool {
	segments, err := pathtemplate.Parse(template)
	if err != nil {
		return true
	}
	names := strings.Split(folder, "/")
	for i, name := range names[1 : len(names)-1] {
		switch {
		case i == len(segments):
			return false
		case segments[i].Kind == pathtemplate.Rest:
			return true
		case segments[i].Kind != pathtemplate.Param && !segments[i].Matches(name):
			return false
		}
	}
	return true
}

func regexMayEnter(expr, folder string) bool {
	parsed, invalid := regex.Parse(expr)
	if invalid != nil {
		return true
	}
	parsed, err := parsed.ForPaths()
	if err != nil {
		return true
	}
	openings := parsed.Openings(true)
	folder = string(new(regex.Room).Spell(folder, openings.Fold, regex.MaxOpeningBytes))
	return slices.ContainsFunc(openings.List, func(o regex.Opening) bool {
		if o.EndsPath {
			return strings.HasPrefix(asFolder(o.Text), folder)
		}
		return beginAlike(o.Text, folder)
	})
}
