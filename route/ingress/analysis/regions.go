package analysis

import (
	"cmp"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/regular"
)

// This file divides the paths of a host with a long list of routes. One automaton for all of them
// would have a state for each byte of the list, so the paths are first divided by their outlines.

// minListText is the total length in bytes of a host's path expressions from which the host is
// divided by regions. Tests lower it.
var minListText = 16 << 10

const (
	maxListRegex = 64 // a host with more regular expressions is not divided by regions
	maxLeftOut   = 64 // narrower regions that split subtracts from a region at the start
)

// A pathGroup is the routes of a host that match the same paths.
type pathGroup struct {
	pattern route.Pattern
	expr    string
}

func (g *pathGroup) isRegex() bool {
	return g.pattern.Type == route.Regex || g.pattern.Type == route.RegexFirst
}

// fillsOutlines reports whether g matches all paths of its outlines.
func (g *pathGroup) fillsOutlines() bool {
	if g.pattern.Type != route.Template {
		return !g.isRegex()
	}
	segments, _ := pathtemplate.Parse(g.pattern.Path)
	return !slices.ContainsFunc(segments, func(s pathtemplate.Segment) bool { return s.Kind == pathtemplate.Mixed })
}

// outlines returns the outlines (see outlines.go) of the paths that g matches. They are exact,
// except for a regular expression, whose outline is its literal beginning followed by any text, and
// for a segment with both text and parameters, which counts as any segment.
func (g *pathGroup) outlines() []string {
	switch path := g.pattern.Path; g.pattern.Type {
	case route.Exact:
		return []string{path}
	case route.TextPrefix:
		return []string{path + inspect.AnyRest}
	case route.Prefix:
		path = strings.TrimSuffix(path, "/")
		return slices.DeleteFunc([]string{path, path + "/" + inspect.AnyRest}, func(outline string) bool { return outline == "" })
	case route.Template:
		segments, _ := pathtemplate.Parse(path)
		var outline strings.Builder
		for _, s := range segments {
			switch s.Kind {
			case pathtemplate.Literal:
				outline.WriteString("/" + s.Text)
			case pathtemplate.Param, pathtemplate.Mixed:
				outline.WriteString("/" + inspect.AnySegment)
			case pathtemplate.Rest:
				outline.WriteString("/" + inspect.AnyRest)
			}
		}
		return []string{outline.String()}
	}
	beginning := ""
	if parsed, err := regex.Parse(g.expr); err == nil && parsed.Anchored() {
		beginning, _, _ = strings.Cut(parsed.Prefix(), "%") // an expression may end within an escape
	}
	if !regex.IsPlainPath(beginning) {
		beginning = ""
	}
	return []string{beginning + inspect.AnyRest}
}

// isLongList reports whether the paths of a host are to be divided by regions.
func isLongList(groups []pathGroup) bool {
	text, regexes := 0, 0
	for i := range groups {
		text += len(groups[i].expr)
		if groups[i].isRegex() {
			regexes++
		}
	}
	return text >= minListText && regexes <= maxListRegex
}

// A region is the set of paths that fit one outline (see outlines.go) and no narrower one. With
// routes for /a/* and /a/b/*, the path /a/b/c is in the region of /a/b/*, and /a/c is in that of
// /a/*. Each path that a route matches is in exactly one region, and only the groups of that region
// and of wider ones can match it.
type region struct {
	outline string
	groups  []int // the indexes of the pathGroups with this outline

	// The wider regions are the parent, its ancestors and the templates.
	parent    *region   // the longest wider outline that is literal text followed by *
	templates []*region // the wider outlines that have a variable segment, as in /{x}/b
	narrower  []*region // the regions that have this one as their parent or as a template
}

// A regionMap divides the paths of one host.
type regionMap struct {
	*explorer
	groups   []pathGroup
	filled   []bool // by group: pathGroup.fillsOutlines
	compiled map[int]*regexp.Regexp
}

// divideByRegions is dividePaths for a long list of routes. It leaves out the paths that no group
// matches.
func (x *explorer) divideByRegions(groups []pathGroup) iter.Seq2[*pathSet, []int] {
	return func(yield func(*pathSet, []int) bool) {
		m := regionMap{x, groups, make([]bool, len(groups)), make(map[int]*regexp.Regexp)}
		for i := range groups {
			m.filled[i] = groups[i].fillsOutlines()
		}
		for _, r := range m.regions() {
			for paths, matches := range m.divide(r) {
				slices.Sort(matches)
				if !yield(paths, slices.Compact(matches)) {
					return
				}
			}
		}
	}
}

func (m *regionMap) regions() (regions []*region) {
	byOutline := make(map[string]*region, len(m.groups))
	for i := range m.groups {
		for _, outline := range m.groups[i].outlines() {
			if byOutline[outline] == nil {
				byOutline[outline] = &region{outline: outline}
				regions = append(regions, byOutline[outline])
			}
			byOutline[outline].groups = append(byOutline[outline].groups, i)
		}
	}
	setParents(regions)
	m.setTemplates(regions)
	return regions
}

// setParents sorts the regions by their outlines and links each to its parent. In that order a
// prefix comes directly before the outlines that begin with it, so the possible parents of the next
// region form a stack, which top and its ancestors hold.
func setParents(regions []*region) {
	slices.SortFunc(regions, func(a, b *region) int {
		ours, theirs := strings.TrimSuffix(a.outline, inspect.AnyRest), strings.TrimSuffix(b.outline, inspect.AnyRest)
		return cmp.Or(strings.Compare(ours, theirs), len(b.outline)-len(a.outline))
	})
	var top *region
	for _, r := range regions {
		for top != nil && !strings.HasPrefix(r.outline, strings.TrimSuffix(top.outline, inspect.AnyRest)) {
			top = top.parent
		}
		if top != nil {
			r.parent, top.narrower = top, append(top.narrower, r)
		}
		if strings.HasSuffix(r.outline, inspect.AnyRest) && !strings.Contains(r.outline, inspect.AnySegment) {
			top = r
		}
	}
}

// setTemplates links each region to the wider ones that have a variable segment and overlap it.
func (m *regionMap) setTemplates(regions []*region) {
	var templates []*footprint
	for i, r := range regions {
		if strings.Contains(r.outline, inspect.AnySegment) {
			templates = append(templates, &footprint{id: i, outlines: []string{r.outline}})
		}
	}
	index := newFootprintIndex(templates)
	for _, r := range regions {
		index.search(&footprint{outlines: []string{r.outline}}, &m.budget, func(f *footprint) {
			if other := regions[f.id]; isWider(other.outline, r.outline) && outlinesOverlap(other.outline, r.outline) {
				r.templates, other.narrower = append(r.templates, other), append(other.narrower, r)
			}
		})
	}
}

// divide splits a region into the sets of paths that the same groups match, and yields each with
// the indexes of those groups. Most regions are a single set, and need no automaton.
func (m *regionMap) divide(r *region) iter.Seq2[*pathSet, []int] {
	// The certain groups match all paths of the region. The uncertain ones may match some.
	var certain, uncertain []int
	add := func(groups []int, cover bool) {
		for _, i := range groups {
			switch {
			case cover && m.filled[i]:
				certain = append(certain, i)
			case hasMarks(r.outline) || strings.Contains(r.outline, "%"): // an escape has two spellings
				uncertain = append(uncertain, i)
			case m.regexp(i).MatchString(r.outline):
				certain = append(certain, i)
			}
		}
	}
	for wider := r; wider != nil; wider = wider.parent {
		add(wider.groups, true)
	}
	for _, wider := range r.templates {
		add(wider.groups, outlineCovers(wider.outline, r.outline))
	}
	return func(yield func(*pathSet, []int) bool) {
		if example := m.example(r); example != "" && uncertain == nil {
			yield(&pathSet{example, func() regular.Machine { return m.textsOf(r) }}, certain)
			return
		}
		for _, c := range m.split(r, uncertain) {
			matches := slices.Clone(certain)
			for _, i := range c.Matches {
				matches = append(matches, uncertain[i])
			}
			if matches != nil && !yield(&pathSet{c.Example, c.Texts}, matches) {
				return
			}
		}
	}
}

func (m *regionMap) regexp(group int) *regexp.Regexp {
	if m.compiled[group] == nil {
		m.compiled[group] = regexp.MustCompile(m.groups[group].expr) // the table has compiled it
	}
	return m.compiled[group]
}

// example returns a path of r that cleaning leaves as it is. It tries only a few simple paths, and
// returns "" if none of them will do.
func (m *regionMap) example(r *region) string {
	for _, rest := range []string{"", "x", "x-y-z"} {
		u := rewrite.URL{Path: fillOutline(r.outline, "x"+rest, rest)}
		if path := u.Path; m.input.Clean(&u, nil) == nil && u.Path == path && r.narrowerWith(path) == nil {
			return path
		}
	}
	return ""
}

// narrowerWith returns a narrower region whose outline the path fits, or nil.
func (r *region) narrowerWith(path string) *region {
	path = string(escape.AppendNormal(nil, path, true))
	i := slices.IndexFunc(r.narrower, func(other *region) bool { return outlineCovers(other.outline, path) })
	if i < 0 {
		return nil
	}
	return r.narrower[i]
}

// textsOf returns a set with at least the paths of a region.
func (m *regionMap) textsOf(r *region) regular.Machine {
	if cells := m.split(r, nil); cells != nil {
		return cells[0].Texts()
	}
	return nil
}

// split divides a region by which of the given groups match. The example of each resulting set is
// in the region, but the set may include paths of narrower regions too. Subtracting all of those
// would be slow, so split subtracts the widest ones, and then any that an example falls into.
func (m *regionMap) split(r *region, groups []int) []*regular.Cell {
	var exprs []*regular.Regexp
	for _, i := range groups {
		exprs = append(exprs, m.compile(m.groups[i].expr))
	}
	widest := slices.SortedStableFunc(slices.Values(r.narrower), func(a, b *region) int { return len(a.outline) - len(b.outline) })
	for _, other := range widest[:min(len(widest), maxLeftOut)] {
		exprs = append(exprs, m.compile(outlineExpression(other.outline)))
	}
	texts := m.texts(m.pathDomain()).Then(m.texts(domain{with: outlineExpression(r.outline)}), &m.budget)
	for {
		cells := slices.DeleteFunc(regular.Divide(texts, exprs, &m.budget), func(c *regular.Cell) bool {
			return c.Matches != nil && c.Matches[len(c.Matches)-1] >= len(groups)
		})
		known := len(exprs)
		for _, c := range cells {
			if other := r.narrowerWith(c.Example); other != nil {
				exprs = append(exprs, m.compile(outlineExpression(other.outline)))
			}
		}
		if len(exprs) == known {
			return cells
		}
		m.budget.Spend(len(r.narrower))
		if m.budget.Exhausted() {
			return nil
		}
	}
}
