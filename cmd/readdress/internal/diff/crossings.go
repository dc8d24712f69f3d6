package diff

import (
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
)

const (
	maxCrossed = 128 // of the following rules, with which each one is tried
	maxBlended = 16  // segments, each of which takes a lookup of the whole path
)

// crossings returns seeds for paths that two rules of a route both match, as /u/me/k
// matches /u/{a}/k and /u/me/{b}. Only such a path shows a change in their order.
func (g *Generator) crossings(seeds []*seed) (list []seed) {
	specimens := make([]specimen, len(seeds))
	for i, s := range seeds {
		p := s.pattern
		if p.Type == route.Regex {
			p.Path = regex.FromPrefixMatch(p.Path)
		}
		specimens[i] = specimen{strings.Split(g.path(&s.pattern), "/"), matcher(p)}
	}
	for i, s := range seeds {
		for j := i + 1; j < min(len(seeds), i+maxCrossed) && seeds[j].site == s.site; j++ {
			if both, ok := specimens[i].cross(specimens[j], blend); ok {
				crossing := *s
				crossing.pattern.Path, crossing.pattern.Type = both, route.Exact
				list = append(list, crossing)
			}
		}
	}
	return list
}

// A specimen is one path of a pattern, and a test for the others.
type specimen struct {
	segments []string
	matches  func(segments []string) bool
}

func matcher(p route.Pattern) func(segments []string) bool {
	table, _ := route.NewTable([]route.Route[bool]{{Pattern: route.Pattern{Path: p.Path, Type: p.Type}}}, nil) // an invalid pattern matches nothing
	return func(segments []string) bool {
		_, ok := table.Lookup("", strings.Join(segments, "/"))
		return ok
	}
}

// specimen prefers a path that a proxy does not normalize before it looks for a route.
func (g *Generator) specimen(p route.Pattern) specimen {
	s := specimen{matches: matcher(p)}
	for range 16 {
		sample := g.path(&p)
		s.segments = strings.Split(sample, "/")
		if slash(path.Clean(sample)) == slash(sample) && s.matches(s.segments) {
			break
		}
	}
	return s
}

// cross looks for a path of both patterns by mixing the specimens in either order.
func (a specimen) cross(b specimen, mix func(a, b specimen) []string) (string, bool) {
	both := mix(a, b)
	if !a.matches(both) || !b.matches(both) {
		both = mix(b, a)
	}
	return strings.Join(both, "/"), a.matches(both) && b.matches(both)
}

// join puts the path of b behind that of a.
func join(a, b specimen) []string {
	head := a.segments
	if last := len(head) - 1; head[last] == "" {
		head = head[:last]
	}
	return slices.Concat(head, b.segments[1:])
}

// blend gives a path each segment of another with which it still matches.
func blend(a, b specimen) []string {
	path := a.segments
	for i, segment := range b.segments[:min(len(b.segments), maxBlended)] {
		if next := slices.Concat(path[:min(i, len(path))], []string{segment}, path[min(i+1, len(path)):]); a.matches(next) {
			path = next
		}
	}
	return path
}
