package site

// This file guesses which requests a guarded entry is meant for if its pattern has a mistake.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/pathtemplate"
	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/internal/slip"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
)

// angleParameter matches a parameter as Flask and Django write it, such as <name> or <int:id>.
var angleParameter = regexp.MustCompile(`<[^<>]+>`)

// hasAngleParameter is false for an expression, in which angle brackets may name a group. Lint finds the others.
func hasAngleParameter(p route.Pattern) bool {
	return !isExpression(p) && angleParameter.MatchString(p.Path)
}

// looksLikeAnotherType reports whether a valid pattern has such a parameter, or a finding of Lint, as /admin/* has.
// A mere note does not count, because it must not close a path that is served.
func looksLikeAnotherType(p route.Pattern) bool {
	if hasAngleParameter(p) {
		return true
	}
	table, _ := route.NewTable([]route.Route[bool]{{Pattern: p}}, nil)
	return slices.ContainsFunc(table.Lint(), func(e *route.RouteError) bool { return !slip.IsNote(e) })
}

// remedyForType says what to do about such a pattern. A finding of Lint has its own advice.
func remedyForType(p route.Pattern) string {
	if hasAngleParameter(p) {
		return "write {name} in place of <name>, and set path_type to Template"
	}
	return "correct path or path_type"
}

// withValidHost returns p for all hosts if its own is invalid.
func (v *review) withValidHost(p route.Pattern) route.Pattern {
	if judge.Pattern(route.Pattern{Host: p.Host}, v.cluster) != nil {
		p.Host = ""
	}
	return p
}

// widened returns a pattern for all paths that begin with the plain text of p, whose host is valid.
func (v *review) widened(p route.Pattern) route.Pattern {
	p.Path, p.Type = "/"+strings.Trim(plainBeginning(p), "/"), route.TextPrefix
	for p.Path != "/" && judge.Pattern(p, v.cluster) != nil {
		p.Path = p.Path[:len(p.Path)/2]
	}
	return p
}

// beforePath matches what people write before a path: spaces, the method of a ServeMux, or the origin of a URL.
var beforePath = regexp.MustCompile(`^\s*(?:[A-Z]+\s+)?(?:https?://[^/]*)?`)

// plainBeginning returns the path of p up to the first character that may have a special meaning.
func plainBeginning(p route.Pattern) string {
	p.Path = beforePath.ReplaceAllString(p.Path, "")
	if isExpression(p) {
		p.Path = regex.Beginning(p.Path)
	}
	if end := strings.IndexAny(p.Path, `{<*:[(|^$\.?#`); end >= 0 {
		return p.Path[:end]
	}
	return p.Path
}

func isExpression(p route.Pattern) bool { return p.Type == route.Regex || p.Type == route.RegexFirst }

// A mistake is a protected entry whose path has been widened.
type mistake struct {
	entry     ingress.Entry
	beginning string   // of the paths that it meant; unlike the widened path, it keeps a final slash
	segments  []string // of its path; nil for an expression
	paths     pathCache
}

// A pathCache lets all mistakes share what they have learned about the paths of other routes.
type pathCache map[route.Pattern]*overlap.Path

func (c pathCache) of(p route.Pattern) *overlap.Path {
	if c[p] == nil {
		c[p] = &overlap.Path{Of: &p}
	}
	return c[p]
}

func newMistake(e ingress.Entry, wider route.Pattern, paths pathCache) *mistake {
	e.Closed = ingress.CodeDropped // so a route with all of its guards does not expose it
	m := &mistake{entry: e, beginning: wider.Canonical().Path, paths: paths}
	if strings.HasPrefix(plainBeginning(e.Pattern), wider.Path+"/") {
		m.beginning += "/"
	}
	if !isExpression(e.Pattern) {
		m.segments = strings.Split(strings.TrimPrefix(beforePath.ReplaceAllString(e.Pattern.Path, ""), "/"), "/")
	}
	return m
}

// isRival reports whether r is a template or an expression that may take the requests that the entry
// meant to its backend, without its guards. A literal path is a deliberate exception.
func (m *mistake) isRival(r *ingress.Entry) bool {
	if overlap.IsLiteral(&r.Pattern) || !r.Exposes(&m.entry) {
		return false
	}
	if r.Pattern.Type == route.Template && !m.fits(r.Pattern.Path) {
		return false
	}
	return m.paths.of(r.Pattern).MayBeginWith(m.beginning)
}

var (
	plainSegment = regexp.MustCompile(`^[\w~-]+$`)
	oneSegment   = regexp.MustCompile(`^(?:[\w~:-]|\{[\w-]+\})(?:[\w~:.-]|\{[\w-]+\})*$`) // such as :id or {name}:cancel
	angleSegment = regexp.MustCompile(`<(?:(?:int|float|str|string|slug|uuid):)?[\w-]+>`) // unlike <path:rest>, it has no slash
)

// fits reports whether the segments of a valid template may be those that the entry meant.
func (m *mistake) fits(template string) bool {
	theirs, _ := pathtemplate.Parse(template)
	kind := m.entry.Pattern.Type
	for i, own := range m.segments {
		own = angleSegment.ReplaceAllString(own, "{name}")
		switch {
		case !oneSegment.MatchString(own): // it may stand for any number of them, as * does
			return true
		case i == len(theirs):
			return false
		case theirs[i].Kind == pathtemplate.Rest:
			return true
		}
		isFinished := kind != route.TextPrefix || i < len(m.segments)-1
		if isFinished && plainSegment.MatchString(own) && !theirs[i].Matches(own) {
			return false
		}
	}
	hasPathsBelow := kind != route.Exact && kind != route.Template
	return hasPathsBelow || len(theirs) == len(m.segments)
}
