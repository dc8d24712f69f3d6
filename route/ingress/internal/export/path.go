package export

import (
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// A Path is a set of request paths: Text and, unless Exact is set, all paths
// below it. The zero Path is every path.
type Path struct {
	Text  string // canonical; without a final slash unless Exact is set
	Exact bool
}

// PathOf returns a Path that contains all paths that a pattern matches.
func PathOf(p route.Pattern) Path {
	switch text := Canonical(p.Path); p.Type {
	case route.Exact:
		return Path{text, true}
	case route.Prefix:
		return Prefix(text)
	case route.TextPrefix:
		return Path{Text: text[:strings.LastIndexByte(text, '/')]}
	case route.Template:
		if plain := WithoutTemplate(p); plain.Type == route.Exact {
			return PathOf(plain)
		}
		literal, _, _ := strings.Cut(p.Path, "{")
		return PathOf(route.Pattern{Path: literal, Type: route.TextPrefix})
	}
	return Path{}
}

// Prefix returns the paths that begin with the segments of prefix.
func Prefix(prefix string) Path { return Path{Text: strings.TrimRight(Canonical(prefix), "/")} }

// Canonical returns path, with a leading slash, in the form in which paths are
// compared.
func Canonical(path string) string {
	return string(escape.AppendNormal(nil, string(escape.AppendPath([]byte("/"), strings.TrimPrefix(path, "/"))), true))
}

// Contains reports whether every path of q is in p.
func (p Path) Contains(q Path) bool {
	return p == q || !p.Exact && strings.HasPrefix(q.Text+"/", p.Text+"/")
}

// EndsSegment reports whether a canonical prefix ends at a segment boundary in
// every path of p that begins with it, so that trimming it as text and trimming
// it by segment do the same.
func (p Path) EndsSegment(prefix string) bool {
	if rest, ok := strings.CutPrefix(p.Text, prefix); ok {
		return rest == "" || rest[0] == '/'
	}
	return !p.Contains(Path{Text: prefix})
}

// Segments returns the first n segments, if all paths have the same.
func (p Path) Segments(n int) (prefix string, ok bool) {
	parts := strings.Split(strings.TrimSuffix(p.Text, "/"), "/")
	if n < 0 || n >= len(parts) {
		return "", false
	}
	return strings.Join(parts[:n+1], "/"), true
}

// Stripped returns the number of segments that a StripPathSegments removes, and
// 0 for other actions.
func Stripped(a rewrite.Action) (n int) {
	if a.Op() == rewrite.OpStripPathSegments {
		n, _ = strconv.Atoi(a.Args()[0]) // it was made from an int
	}
	return n
}

// After returns a Path that contains what an action makes of p. If precise is
// true, the action only puts the new Text in the place of the old one, or of the
// whole path if the result is Exact.
func (p Path) After(a rewrite.Action) (next Path, precise bool) {
	switch args := a.Args(); a.Op() {
	case rewrite.OpSetPath:
		return Path{Canonical(args[0]), true}, true
	case rewrite.OpAddPathPrefix:
		return p.replace(args[0], "/")
	case rewrite.OpTrimPathPrefix:
		return p.replace("/", args...)
	case rewrite.OpReplacePathPrefix:
		return p.replace(args[1], args[0])
	case rewrite.OpStripPathSegments:
		if prefix, ok := p.Segments(Stripped(a)); ok {
			return p.replace("/", prefix)
		}
	case rewrite.OpHostFromPathPrefix:
		if prefix, ok := p.Segments(1); ok && prefix != p.Text {
			next, _ = p.replace("/", prefix)
		}
	default:
		if inrewrite.LeavesPath(a) {
			next = p
		}
	}
	return next, false
}

// replace puts with in the place of the first of the prefixes that p has.
func (p Path) replace(with string, prefixes ...string) (next Path, precise bool) {
	for _, text := range prefixes {
		switch prefix := Prefix(text); {
		case prefix.Contains(p):
			p.Text = Prefix(with).Text + p.Text[len(prefix.Text):]
			if p.Exact && p.Text == "" {
				p.Text = "/"
			}
			return p, true
		case p.Contains(prefix): // only some of the paths have it
			return Path{}, false
		}
	}
	return p, true
}
