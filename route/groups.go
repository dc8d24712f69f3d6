package route

// The named groups of a path's regular expression, which package routehttp makes path values.
//
// A lookup only finds out whether an expression matches. To learn that /users/(?P<id>[0-9]+) has the id 7
// in /users/7, the expression is run a second time. The route has been chosen by then, so that run cannot
// refuse the request. If it exceeds its budget, which is a limit on the work of matching, all groups are
// empty. To make that rare, it gets a much larger budget than the lookup had.

import (
	"math"
	"slices"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/match/automata"
	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/internal/text/escape"
)

// groupBudgetFactor multiplies the budget of an expression for finding its groups. That takes more work
// than the lookup, which does not even run an expression that matches every path.
const groupBudgetFactor = 64

// namedGroups finds the groups of an expression that has names.
type namedGroups struct {
	re    automata.Priced // the compiled expression, with the larger budget
	names []string        // by group; "" for one without a name
}

// newNamedGroups returns the groups of e, or nil if none has a name. parsed is the syntax of e.
func newNamedGroups(e *expression, parsed *regex.Expr) (g *namedGroups, err error) {
	names := parsed.Names()
	if !slices.ContainsFunc(names, func(name string) bool { return name != "" }) {
		return nil, nil
	}
	g = &namedGroups{e.Priced, names}
	// The product must not overflow, even when find adds the length of a path to it.
	g.re.Budget = min(e.Budget, math.MaxInt/2/groupBudgetFactor) * groupBudgetFactor
	if e.matchesAll {
		// CoveredBytes is the path length below which even the worst case fits the budget, so it grows too.
		g.re.CoveredBytes = min(e.CoveredBytes, math.MaxInt/groupBudgetFactor) * groupBudgetFactor
		// Lookups never run e, so it is not compiled yet. It matches at the start of any path, even without ^.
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
	if !escape.IsNormal(path) { // expressions see escapes such as %61 decoded
		path = string(escape.AppendNormal(make([]byte, 0, len(path)), path, false))
	}
	re := g.re
	re.Budget += min(len(path), math.MaxInt/2) // groups may need the whole path, unlike the lookup
	var nilBudget *automata.Budget             // a nil Budget charges nobody, so only re.Budget applies
	match, isFinished := nilBudget.AppendMatches(make([]int, 0, re.Offsets()), &re, &automata.Query{Path: path})
	if !isFinished {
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

// text returns the text of the first group with the name that takes part in the match, or "". match has
// the start and end of each group, and -1 for a group that takes no part.
func (g *namedGroups) text(name, path string, match []int) string {
	for group := range len(match) / 2 {
		if g.names[group] == name && match[2*group] >= 0 {
			return path[match[2*group]:match[2*group+1]]
		}
	}
	return ""
}
