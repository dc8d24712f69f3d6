package nginx

// This file describes the paths to which a part of a snippet applies. (A snippet is nginx configuration in an
// annotation.) nginx can test a path several times, in a location and again in an if, but a route has only
// one pattern. So each test becomes an area, and areas are intersected: the prefix /api and a test for \.php$
// give one expression with the meaning of /api/.*\.php$.

import (
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/ingress/controllers"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/snippet"
)

// An area is a set of paths. The zero area is empty.
type area struct {
	kind route.PathType // Exact, Prefix or TextPrefix if text alone describes the paths, or else Regex
	text string         // the literal text with which all of the paths begin
	fold bool           // text may have any letter case
	expr string         // matches the paths from their beginning, whatever the kind is
}

var everywhere = literalArea(route.TextPrefix, "/", false)

func literalArea(kind route.PathType, text string, fold bool) area {
	if text == "/" && kind != route.Exact {
		kind, fold = route.TextPrefix, false
	}
	expr := regexp.QuoteMeta(text)
	switch kind {
	case route.Exact:
		expr += "$"
	case route.Prefix:
		expr += "(?:/|$)"
	}
	if fold {
		expr = regex.Fold(expr)
	}
	return area{kind, text, fold, expr}
}

// searchArea returns the paths in which e matches anywhere, as nginx's ~ tests them. isPrefixShape explains shapes.
func searchArea(e *regex.Expr, fold bool) area {
	a := area{kind: route.Regex, text: "/", fold: fold, expr: e.String()}
	anchored := strings.HasPrefix(a.expr, "^") && e.Anchored() && !regex.HasAlternatives(a.expr)
	switch s, shaped := e.Shape(); {
	case e.MatchesAll():
		return everywhere
	case !anchored: // \.php$ may match after any text
		a.expr = ".*?" + regex.Enclose(a.expr)
	case shaped && isPrefixShape(&s) && (s.Tail != regex.SubpathTail || s.End): // ^/api(/|$) is the Prefix /api
		return literalArea(pathType(&s), s.Prefix, fold)
	case regex.IsPlainPath(e.Prefix()): // ^/api/v\d+ stays an expression, with the text /api/v
		a.text = e.Prefix()
	}
	if fold && a.text != "/" && a.expr[1] == '/' { // ^/api/v\d+ becomes /(?i)api/v\d+, and keeps its first slash
		a.expr = regex.Fold(a.expr[1:])
	} else if fold {
		a.expr = "(?i)" + a.expr
	}
	a.expr = regex.FromPrefixMatch(a.expr) // a route's expression has no ^, and begins with a slash
	return a
}

func (a area) pattern(host string, priority int) route.Pattern {
	switch p := (route.Pattern{Host: host, Path: a.text, Priority: priority}); {
	case a == everywhere:
		return p
	case a.kind != route.Regex && !a.fold:
		p.Type = a.kind
		return p
	}
	return route.Pattern{Host: host, Path: a.expr, Type: route.Regex, Priority: priority}
}

// contains reports whether b lies within a, as far as their texts show. It may miss such a case.
func (a area) contains(b area) bool {
	if a == everywhere || a.expr == b.expr {
		return true
	}
	if b.fold && !a.fold {
		return false
	}
	outer, inner := a.text, b.text
	if a.fold {
		outer, inner = strings.ToLower(outer), strings.ToLower(inner)
	}
	switch a.kind {
	case route.TextPrefix:
		return strings.HasPrefix(inner, outer)
	case route.Prefix:
		return strings.HasPrefix(inner, outer+"/")
	}
	return false
}

// and returns the paths that are in both areas, or a and false if no route can match just those. If only one
// of the two ignores letter case, the result may be inexact. It then has too many paths if wide is set, which
// is safe for a refusal, and too few otherwise.
func (a area) and(b area, wide bool) (both area, ok bool) {
	switch {
	case a == area{}, b == area{}, !nested(strings.ToLower(a.text), strings.ToLower(b.text)):
		return area{}, true
	case b.contains(a):
		return a, true
	case a.contains(b):
		return b, true
	case a.kind == route.Regex && b.kind != route.Regex:
		both, ok = b.andByText(a, wide)
	default:
		both, ok = a.andByText(b, wide)
	}
	if !ok {
		return a, false
	}
	return both, true
}

// andByText is the general case of area.and. It asks what b's expression still requires after the text of a.
// For the Prefix /api and ^/[a-z]+/v\d, that is v\d after /api/. These remainders are the rests. There are none
// if b matches no path that continues the text, and an empty one if it matches all.
func (a area) andByText(b area, wide bool) (area, bool) {
	fold := a.fold && (wide || b.fold)
	slash, flags := "", ""
	if a.kind == route.Prefix {
		slash = "/"
	}
	if fold {
		flags = "(?i)"
	}
	rests, ok := snippet.Remainders(b.expr, a.text+slash, fold) // ok is false if b is too complex
	bMatchesText, bMatchesAllBelow := lazyMatch(flags+regex.Anchor(b.expr))(a.text), slices.Contains(rests, "")
	switch {
	case a.kind == route.Exact && !bMatchesText, ok && rests == nil && !bMatchesText: // Prefix /api and ^/[0-9]: no path
		return area{}, true
	case a.kind == route.Regex: // two expressions can be joined only if b accepts all paths of a
		return a, bMatchesAllBelow
	case a.kind == route.Exact, ok && rests == nil: // Prefix /api and ^/[a-z]+$: only /api itself
		return literalArea(route.Exact, a.text, fold), true
	case bMatchesAllBelow && bMatchesText: // Prefix /api and ^/[a-z]: all of a
		return literalArea(a.kind, a.text, fold), true
	}
	tail := slash + "(?:" + strings.Join(rests, "|") + ")" // Prefix /api and \.php$: a new expression
	if bMatchesText {
		tail += "|$"
	}
	// Each rest has its own flags for letter case, so (?-i: keeps the (?i) of the text from applying to it.
	return area{route.Regex, a.text, fold, literalArea(route.TextPrefix, a.text, fold).expr + "(?-i:" + tail + ")"}, ok
}

// not returns the paths outside a. source is the expression that a was made from. not reports false unless a
// is literal, or source is ^/ followed by a choice among a few fixed texts, as in ^/(a|b) and ^/[0-9].
func (a area) not(source string) (area, bool) {
	if a == everywhere {
		return area{}, true
	}
	if a.kind != route.Regex {
		source = "^" + literalArea(a.kind, a.text, false).expr
	}
	rest, anchored := strings.CutPrefix(source, "^/")
	expr, ok := snippet.Complement(rest, a.fold)
	expr = "/" + expr
	if a.fold {
		expr = regex.Fold(expr)
	}
	return area{route.Regex, "/", a.fold, expr}, ok && anchored && !regex.HasAlternatives(source)
}

// acmePath is the default of the controller's no-tls-redirect-locations and
// no-auth-locations, which apply to the paths of an Ingress that begin with it.
const acmePath = controllers.ACMEPath

// normalize returns a path in the form in which paths are compared.
func normalize(path string) string {
	if regex.IsPlainPath(path) {
		return path
	}
	return string(escape.AppendNormal(nil, string(escape.AppendPath(nil, path)), true))
}

// isPrefixShape reports whether a route can match an expression of shape s as plain text. A shape is a literal
// Prefix, a Tail, and perhaps a final $ (End). AnyTail is (.*), BoundaryTail is (/|$), SegmentTail is
// (/|$)(.*), and SubpathTail is (/.*)?.
func isPrefixShape(s *regex.Shape) bool {
	twoSlashes := strings.HasSuffix(s.Prefix, "/") && s.Tail != regex.NoTail && s.Tail != regex.AnyTail
	return !s.Fold && regex.IsPlainPath(s.Prefix) && !twoSlashes && (s.Tail != regex.BoundaryTail || !s.End)
}

func pathType(s *regex.Shape) route.PathType {
	switch {
	case s.Tail == regex.NoTail && s.End:
		return route.Exact
	case s.Prefix == "/", s.Tail == regex.BoundaryTail, s.Tail == regex.SegmentTail, s.Tail == regex.SubpathTail:
		return route.Prefix
	}
	return route.TextPrefix
}

// lazyMatch returns a function that matches expr. Most are never called, so it compiles expr on first use.
func lazyMatch(expr string) func(string) bool {
	compile := sync.OnceValues(func() (*regexp.Regexp, error) { return regexp.Compile(expr) })
	return func(path string) bool {
		re, err := compile()
		return err == nil && re.MatchString(path)
	}
}

func nested(a, b string) bool { return strings.HasPrefix(a, b) || strings.HasPrefix(b, a) }
