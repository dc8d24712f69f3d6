package haproxy

// This file finds the paths that a route shares with a condition of a snippet.

import (
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// overlapOf returns a pattern for the request paths that both own and paths match, and reports
// whether there can be any. The pattern never matches more than own does. It is own itself if no
// narrower pattern is known.
func overlapOf(own route.Pattern, paths snippet.Paths) (_ route.Pattern, some bool) {
	mine := own.Canonical()
	part := func(path string, kind route.PathType) route.Pattern {
		return route.Pattern{Host: own.Host, Path: path, Type: kind, Priority: own.Priority}
	}
	kind, isLiteral := map[snippet.Match]route.PathType{snippet.Equals: route.Exact, snippet.BeginsWith: route.TextPrefix}[paths.Match]
	switch {
	case paths == snippet.Paths{}:
		return own, true
	case !overlap.IsLiteral(&own):
		return own, areNested(regex.Beginning(own.Path), beginningOf(paths))
	case isLiteral && !paths.AnyCase && contains(part(paths.Text, kind), mine):
		return own, true
	case isLiteral && !paths.AnyCase:
		return part(paths.Text, kind), contains(mine, part(paths.Text, kind))
	case own.Type == route.Exact:
		return own, matches(part(expressionOf(paths), route.Regex), mine.Path)
	case mine.Path == "/":
		return part(expressionOf(paths), route.RegexFirst), true
	}
	expression, some := expressionBelow(mine, paths)
	if expression == "" {
		return own, some
	}
	return part(expression, route.RegexFirst), true
}

// beginningOf returns the text with which all paths begin, in any letter case.
func beginningOf(paths snippet.Paths) string {
	switch {
	case paths.Match == snippet.Equals, paths.Match == snippet.BeginsWith:
		return paths.Text
	case paths.Match == snippet.Expression && strings.HasPrefix(paths.Text, "^"):
		return regex.Beginning(paths.Text)
	}
	return "/"
}

// textOf returns an expression for paths.Text without its first n bytes. The caller adds what has
// to come before it.
func textOf(paths snippet.Paths, n int) string {
	text := regexp.QuoteMeta(paths.Text[n:])
	switch paths.Match {
	case snippet.Expression:
		text = regex.TrimCaret(paths.Text)[n:]
	case snippet.Equals, snippet.EndsWith:
		text += "$"
	}
	if paths.AnyCase {
		return "(?i)" + text
	}
	return text
}

// expressionOf returns the expression of a route that matches paths.
func expressionOf(paths snippet.Paths) string {
	switch {
	case beginningOf(paths) != "/" || paths.Match == snippet.Equals:
		return "/" + textOf(paths, len("/"))
	case paths.Match == snippet.Expression && paths.AnyCase:
		return regex.FromPrefixMatch(".*" + regex.Enclose("(?i)"+paths.Text))
	case paths.Match == snippet.Expression:
		return regex.FromPrefixMatch(".*" + regex.Enclose(paths.Text))
	}
	return regex.FromPrefixMatch(".*" + textOf(paths, 0))
}

// expressionBelow returns an expression for the request paths that match both paths and prefix,
// which is not "/". If it cannot make one, it returns "" and reports whether there can be such paths.
func expressionBelow(prefix route.Pattern, paths snippet.Paths) (_ string, some bool) {
	start := prefix.Path
	if prefix.Type == route.Prefix {
		start += "/"
	}
	if paths.Match == snippet.EndsWith || paths.Match == snippet.Contains {
		switch rest := textOf(paths, 0); {
		case prefix.Type == route.Prefix && strings.HasPrefix(paths.Text, "/") && !mayBeginIn(prefix.Path, paths.Text):
			return regexp.QuoteMeta(prefix.Path) + "(?:/.*)?" + rest, true
		case mayBeginIn(start, paths.Text):
			return "", true
		default:
			return regexp.QuoteMeta(start) + ".*" + rest, true
		}
	}
	beginning := beginningOf(paths)
	if len(beginning) < len(start) {
		return "", areNested(prefix.Path, beginning)
	}
	if head := beginning[:len(start)]; head == start || paths.AnyCase && strings.EqualFold(head, start) {
		return regexp.QuoteMeta(start) + textOf(paths, len(start)), true
	}
	return "", false
}

// mayBeginIn reports whether, in a path that begins with start, an occurrence of text could begin
// within start.
func mayBeginIn(start, text string) bool {
	for i := range len(start) {
		if areNested(start[i:], text) {
			return true
		}
	}
	return false
}

func areNested(a, b string) bool {
	a, b = strings.ToLower(a), strings.ToLower(b)
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// matches reports whether an expression matches a path. One that is invalid counts as matching.
func matches(p route.Pattern, path string) bool {
	table, err := route.NewTable([]route.Route[bool]{{Pattern: route.Pattern{Path: p.Path, Type: p.Type}}}, sizes.ForRoutes(nil))
	_, found := table.Lookup("", path)
	return found || err != nil
}

// contains reports whether outer has all paths of inner. Both are literal, and canonical.
func contains(outer, inner route.Pattern) bool {
	switch outer.Type {
	case route.Exact:
		return inner.Type == route.Exact && inner.Path == outer.Path
	case route.TextPrefix:
		return strings.HasPrefix(inner.Path, outer.Path)
	}
	below := strings.TrimSuffix(outer.Path, "/") + "/"
	return strings.HasPrefix(inner.Path, below) || inner.Path == outer.Path && inner.Type != route.TextPrefix
}
