package analysis

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/regular"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file divides requests by listener, host and path.

// A cell is a set of requests that routing cannot tell apart: they arrive on the same listener, the
// same host and path patterns match them, and they agree in the conditions that the lookup tests.
// Each Site therefore sends all of them to one route, the cell's winner, and looking up one example
// request shows which route that is.
//
// For example, the prefixes /api and /api/v1 divide the paths of a host into three sets: those
// under /api/v1, the other paths under /api, and all the rest. Each set is one cell on each
// listener, or two if its route also asks for a header.
//
// The embedded probe holds the listener and the current method, headers and query. The explorer
// reuses one cell value for all their combinations, so a visitor must not keep it.
type cell struct {
	*probe
	host     host
	paths    *pathSet
	matching []*site.Route  // the routes of all Sites whose host and path match
	winners  [2]*site.Route // the route that each Site chooses, or nil
}

// A host stands for all host names that the same host patterns match. pattern is the most specific
// of those patterns, such as "*.example.com", or empty if none matches. example is one of the
// names, such as "a.example.com".
type host struct{ pattern, example string }

// layoutOf is a variable so that tests can plant faults in its result.
var layoutOf = insite.LayoutOf

// An explorer visits the cells of one or two Sites.
type explorer struct {
	*prover
	otherPorts bool // also try the requests of routes that have ingress.RoleOtherPort

	layouts       []insite.Layout
	input         rewrite.Input
	inputsDiffer  bool
	method        variable
	listeners     []site.Listener        // with an empty Host; the first two are the defaults
	byHost        map[string][]candidate // by host pattern; listeners' hosts are keys too
	triesNextHost map[*route.Table[*site.Route]]bool
}

// A candidate is a route that may get requests for a host, with its table and a regular expression
// for its paths.
type candidate struct {
	*site.Route
	table *route.Table[*site.Route]
	pathGroup
}

func newCandidate(r *site.Route, table *route.Table[*site.Route], canonical route.Pattern) candidate {
	return candidate{r, table, pathGroup{canonical, expression(canonical)}}
}

func (p *prover) explorer(sites ...*site.Site) *explorer {
	x := &explorer{prover: p, method: methods(sites), byHost: map[string][]candidate{"": nil}}
	x.listeners = []site.Listener{{Scheme: "http", Port: 80}, {Scheme: "https", Port: 443}}
	x.triesNextHost = make(map[*route.Table[*site.Route]]bool)
	var inputs []rewrite.Input
	for _, s := range sites {
		l := layoutOf(s)
		x.layouts = append(x.layouts, l)
		for _, part := range l.Tables {
			inputs = append(inputs, part.Input)
		}
		x.index(l)
	}
	if slices.ContainsFunc(x.layouts, func(l insite.Layout) bool { return l.Opaque }) {
		x.giveUp("", "a function chooses among the parts of a Site: call Site.Declare", nil)
	}
	inputs = slices.Compact(inputs)
	if len(inputs) > 1 {
		x.inputsDiffer = true
		x.giveUp("", "the Sites clean URLs in different ways", nil)
	} else if len(inputs) == 1 {
		x.input = inputs[0]
	}
	if x.opts.Port > 0 {
		x.listeners = x.listeners[:2]
		x.assume("they arrive on port " + strconv.Itoa(x.opts.Port))
	} else {
		x.assume(assumePorts)
	}
	return x
}

// index adds the routes and the listeners of a Site to x.
func (x *explorer) index(l insite.Layout) {
	for _, part := range l.Tables {
		table := part.Site.Table()
		x.triesNextHost[table] = part.TryNextHost
		for pattern, r := range table.All() {
			x.byHost[pattern.Host] = append(x.byHost[pattern.Host], newCandidate(r, table, pattern))
		}
	}
	for _, listener := range l.Listeners {
		name := route.Pattern{Host: listener.Host}.Canonical().Host
		// Make the listener's host a key even if it has no routes, so that it is explored.
		x.byHost[name] = slices.Clip(x.byHost[name])
		listener.Host = ""
		if !slices.Contains(x.listeners, listener) {
			x.listeners = append(x.listeners, listener)
		}
	}
}

// expression returns a regular expression for the paths that p matches. p must be valid and
// canonical.
func expression(p route.Pattern) string {
	switch p.Type {
	case route.Exact:
		return "^" + regex.QuotePath(p.Path) + "$"
	case route.TextPrefix:
		return "^" + regex.QuotePath(p.Path)
	case route.Prefix:
		return "^" + regex.QuotePath(strings.TrimSuffix(p.Path, "/")) + "(?:/|$)"
	case route.Template:
		segments, _ := pathtemplate.Parse(p.Path)
		expr, isOpen := pathtemplate.Expression(segments, regex.QuotePath)
		if isOpen {
			return "^" + expr
		}
		return "^" + expr + "$"
	}
	parsed, _ := regex.Parse(p.Path)
	parsed, _ = parsed.ForPaths()
	return "^" + regex.Enclose(parsed.String())
}

// hosts returns the hosts to explore: each exact name, two unused names for each wildcard, and one
// name that no pattern matches. The names for *.example.com are like a.example.com and
// a.a.example.com, because in some tables a wildcard matches only one label.
func (x *explorer) hosts() (list []host) {
	unused := func(label, suffix string) string {
		for n, name := 2, label+suffix; ; n, name = n+1, label+strconv.Itoa(n)+suffix {
			_, exact := x.byHost[name]
			if _, wildcard := x.byHost["*."+name]; !exact && !wildcard {
				return name
			}
		}
	}
	for _, pattern := range slices.Sorted(maps.Keys(x.byHost))[1:] {
		if suffix, ok := strings.CutPrefix(pattern, "*"); ok {
			name := unused("a", suffix)
			list = append(list, host{pattern, name}, host{pattern, unused("a", "."+name)})
		} else {
			list = append(list, host{pattern, pattern})
		}
	}
	return append(list, host{"", unused("other", "."+unused("example", ""))})
}

// candidates returns the routes that can get requests for h.
func (x *explorer) candidates(h host) []candidate {
	list, hiding := slices.Clip(x.byHost[h.example]), make(map[*route.Table[*site.Route]]bool)
	for _, c := range list {
		hiding[c.table] = !x.triesNextHost[c.table]
	}
	for rest, more := h.example, true; more; {
		pattern := ""
		_, rest, more = strings.Cut(rest, ".")
		if more {
			pattern = "*." + rest
		}
		for _, c := range x.byHost[pattern] {
			if !hiding[c.table] {
				list = append(list, c)
			}
		}
	}
	return list
}

// pathDomain returns the paths that cleaning leaves as they are.
func (x *explorer) pathDomain() domain {
	var changed []string
	if x.input.DotSegments != rewrite.KeepDotSegments {
		changed = append(changed, dotSegment, hiddenParent)
	}
	if x.input.MergeSlashes {
		changed = append(changed, "//")
	}
	if x.input.Normalize {
		changed = append(changed, "%.?[a-f]")
	}
	if x.input.Strict {
		changed = append(changed, "%(?i:2f|5c|[01])")
	}
	return domain{normalPath, strings.Join(changed, "|")}
}

// dividePaths divides the paths of a host into sets that the same groups match. It yields each set
// with the indexes of those groups.
func (x *explorer) dividePaths(groups []pathGroup) iter.Seq2[*pathSet, []int] {
	if isLongList(groups) {
		return x.divideByRegions(groups)
	}
	return func(yield func(*pathSet, []int) bool) {
		for _, c := range x.divideAtOnce(groups) {
			if !yield(x.setOf(c), c.Matches) {
				return
			}
		}
	}
}

// setOf returns the paths of c, with the same pointer each time. The pointer is part of cache keys,
// so hosts with the same path patterns can share the results of comparisons.
func (p *prover) setOf(c *regular.Cell) *pathSet {
	return p.remember(c, func() *pathSet { return &pathSet{c.Example, c.Texts} })
}

// divideAtOnce divides the paths of a host with one automaton for all its groups.
//
// For an ordinary host, that takes about a hundredth of the budget. Once other hosts have used up
// the reserve, it may take only a tenth, so that many hosts that are too complex do not each spend
// their whole budget.
func (x *explorer) divideAtOnce(groups []pathGroup) []*regular.Cell {
	exprs := make([]string, len(groups))
	for i := range groups {
		exprs[i] = groups[i].expr
	}
	paths := x.pathDomain()
	x.texts(paths) // it is cached for all hosts, and so does not count toward that tenth
	var withheld regular.Budget
	if x.reserve == 0 {
		withheld = x.budget / 10 * 9
	}
	x.budget -= withheld
	cells := x.divide(paths, exprs)
	if !x.budget.Exhausted() {
		x.budget += withheld
	}
	return cells
}

// maxGlances is how many sets of paths explore still visits after a host's budget has run out.
// Nothing can be proved then, but their example requests may still show a finding.
const maxGlances = 500

// explore visits the cells of h, and records a gap if it may have missed one.
func (x *explorer) explore(h host, visit func(*cell)) {
	var routes []*site.Route
	var groups []pathGroup
	byExpr, reason := make(map[string][]*site.Route), ""
	for _, c := range x.candidates(h) {
		if byExpr[c.expr] == nil {
			groups = append(groups, c.pathGroup)
		}
		routes, byExpr[c.expr] = append(routes, c.Route), append(byExpr[c.expr], c.Route)
		if c.Compiled.Program.Touches(rewrite.BeforeLocation) != 0 {
			reason = "BeforeLocation rules lead to a second lookup"
		}
	}
	slices.SortFunc(groups, func(a, b pathGroup) int { return strings.Compare(a.expr, b.expr) })
	glances := maxGlances
	if !x.within(1+len(x.byHost[h.pattern]), func() {
		for paths, matches := range x.dividePaths(groups) {
			c := cell{host: h, paths: paths}
			for _, i := range matches {
				c.matching = append(c.matching, byExpr[groups[i].expr]...)
			}
			reason = cmp.Or(reason, x.exploreCell(&c, visit))
			if x.budget.Exhausted() {
				glances--
				if glances == 0 {
					return
				}
			}
		}
	}) {
		reason = tooComplex
	}
	if n := len(x.gaps); reason != "" && (n == 0 || x.gaps[n-1].Host != h.pattern || x.gaps[n-1].Reason != reason) {
		x.giveUp(h.pattern, reason, routes)
	}
}

// exploreCell takes a cell of which only the host and the paths are set, and visits it once for
// each listener and each combination of conditions. It returns the reason why it may have missed
// some requests, or "".
func (x *explorer) exploreCell(c *cell, visit func(*cell)) (reason string) {
	u := rewrite.URL{Host: c.host.example, Path: c.paths.example}
	if x.input.Clean(&u, nil) != nil || u.Path != c.paths.example {
		return "the Site refuses the simplest request for a route"
	}
	for i, l := range x.listeners {
		u.Scheme, u.Host = l.Scheme, c.host.example
		if i >= 2 {
			u.Host += ":" + strconv.Itoa(l.Port)
		}
		c.probe = x.newProbe(c, Request{URL: u, Port: max(cmp.Or(x.opts.Port, l.Port), 0)})
		reason = cmp.Or(reason, c.gap)
		for {
			r := c.begin()
			for side := range x.layouts {
				c.winners[side] = x.layouts[side].Locate(r)
			}
			visit(c)
			withinBudget := x.budget.Spend(50 + len(c.matching))
			if !withinBudget {
				break
			}
			more := c.next()
			if !more {
				break
			}
		}
	}
	return reason
}
