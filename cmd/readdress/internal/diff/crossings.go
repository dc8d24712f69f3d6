package diff

import (
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/regex"
	"github.com/readdress/readdress/route"
)

// maxCrossed is how many of the following rules each one is tried with.
const maxCrossed = 128

// crossings returns seeds for paths that two rules of a route both match, as /u/me/k
// matches /u/{a}/k and /u/me/{b}. Only such a path shows a change in their order.
func (g *Generator) crossings(seeds []*seed) (list []seed) {
	matchers, samples := make([]func([]string) bool, len(seeds)), make([][]string, len(seeds))
	for i, s := range seeds {
		p := route.Pattern{Path: s.pattern.Path, Type: s.pattern.Type}
		if p.Type == route.Regex {
			p.Path = regex.Begin(p.Path)
		}
		table, _ := route.NewTable([]route.Route[bool]{{Pattern: p}}, nil) // an invalid pattern matches nothing
		samples[i], matchers[i] = strings.Split(g.path(&s.pattern), "/"), func(segments []string) bool {
			_, ok := table.Lookup("", strings.Join(segments, "/"))
			return ok
		}
	}
	for i, s := range seeds {
		for j := i + 1; j < min(len(seeds), i+maxCrossed) && seeds[j].site == s.site; j++ {
			both := blend(samples[i], samples[j], matchers[i])
			if !matchers[j](both) {
				both = blend(samples[j], samples[i], matchers[j])
			}
			if matchers[i](both) && matchers[j](both) {
				crossing := *s
				crossing.pattern.Path, crossing.pattern.Type = strings.Join(both, "/"), route.Exact
				list = append(list, crossing)
			}
		}
	}
	return list
}

// blend gives a path each segment of another with which it still matches.
func blend(path, other []string, matches func([]string) bool) []string {
	for i, segment := range other {
		if next := slices.Concat(path[:min(i, len(path))], []string{segment}, path[min(i+1, len(path)):]); matches(next) {
			path = next
		}
	}
	return path
}
