package route

// The named groups of a path's regular expression, which package routehttp makes path values.

import (
	"math"
	"slices"

	"github.com/readdress/readdress/internal/automata"
	"github.com/readdress/readdress/internal/escape"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/regex"
)

// groupBudgets is how many budgets the groups of an expression may cost. Finding them takes more work than
// the lookup, which does not even run an expression that matches every path.
const groupBudgets = 64

// namedGroups finds the groups of an expression that has names.
type namedGroups struct {
	re    automata.Priced
	names []string // by group; "" for one without a name
}

// newNamedGroups returns nil if e, which was made of parsed, has no named group.
func newNamedGroups(e *expression, parsed *regex.Expr) (g *namedGroups, err error) {
	names := parsed.Names()
	if !slices.ContainsFunc(names, func(name string) bool { return name != "" }) {
		return nil, nil
	}
	g = &namedGroups{e.Priced, names}
	g.re.Budget = min(e.Budget, math.MaxInt/2/groupBudgets) * groupBudgets
	if e.matchesAll { // it has not been compiled, and needs no ^ to match at the beginning
		g.re.CoveredBytes = min(e.CoveredBytes, math.MaxInt/groupBudgets) * groupBudgets
		g.re.Regexp, err = automata.Compile(parsed.String())
	}
	return g, err
}

// indexNamedGroups returns the named groups of expressions by their text, or nil if there are none.
func indexNamedGroups(exprs []expression) (byText map[string]*namedGroups) {
	for i := range exprs {
		e := &exprs[i]
		if e.groups == nil {
			continue
		}
		if byText == nil {
			byText = map[string]*namedGroups{}
		}
		byText[e.text] = e.groups
	}
	return byText
}

// find returns each name once, with the text of its first group that takes part in the match.
func (g *namedGroups) find(path string) []inspect.Capture {
	if !escape.IsNormal(path) {
		path = string(escape.AppendNormal(make([]byte, 0, len(path)), path, false))
	}
	re := g.re
	re.Budget += min(len(path), math.MaxInt/2) // the lookup may not have had to read it all
	var ownLimit *automata.Budget
	match, isPaid := ownLimit.AppendMatches(make([]int, 0, re.Offsets()), &re, &automata.Query{Path: path})
	if !isPaid {
		match = nil
	}
	captures := make([]inspect.Capture, 0, len(g.names))
	for group, name := range g.names {
		if name != "" && slices.Index(g.names, name) == group {
			captures = append(captures, inspect.Capture{Name: name, Text: g.text(name, path, match)})
		}
	}
	return captures
}

func (g *namedGroups) text(name, path string, match []int) string {
	for group := range len(match) / 2 {
		if g.names[group] == name && match[2*group] >= 0 {
			return path[match[2*group]:match[2*group+1]]
		}
	}
	return ""
}
