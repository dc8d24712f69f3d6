package nginx

// This file decides in which order the locations (the paths and location blocks) of a host are tried.
//
// They are sorted by compare and overtakeCatchAll. A routing table would still try all prefixes before any
// expression, so prioritize turns the order into priorities, of which the highest is tried first:
//
//	/api/v1/users 0    /api/v\d+ -1    /docs 0    /api -2    / -3
//
// /docs keeps 0 because it overlaps no expression. Last, keepReachable drops redirects that the order hides.
// l.literal is the text with which all paths of a location begin, l.o is its Ingress, and l.s its host.

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/match/regex"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/iningress"
)

// longerFirst is the order in which the controller writes the paths of a host.
func longerFirst(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(b, a)) }

// compare orders exact paths first, default backends last, and the others from the longest to the
// shortest. An expression that is routed as a prefix, such as /p(/|$)(.*), has the length of /p.
func compare(a, b *location) int {
	key := func(l *location) (group int, text string) {
		switch {
		case l.block != nil:
			return l.block.rank()
		case l.p.Default:
			return defaultGroup, ""
		case l.pattern.Type == route.Exact:
			return exactGroup, ""
		case l.pattern.Type == route.Regex:
			return prefixGroup, l.p.Path
		}
		return prefixGroup, l.literal
	}
	groupA, textA := key(a)
	groupB, textB := key(b)
	return cmp.Or(groupA-groupB, len(textB)-len(textA), a.tieRank()-b.tieRank(), longerFirst(textA, textB))
}

// tieRank orders locations of one kind and length. Expression blocks keep their order, and a
// block that refuses precedes the path that it is meant to guard.
func (l *location) tieRank() int {
	if l.block != nil && (l.block.modifier != "" || l.block.refuses()) {
		return -1
	}
	return int(l.pattern.Type) // Prefix, then TextPrefix, then Regex
}

// overtakeCatchAll rescues the locations that are sorted after a catch-all, an expression that matches every
// path. compare counts /api/?(.*) as /api, and so puts it after /?(.*), where it would get no request. Such
// locations and the catch-all are sorted again by their full text, as in the controller. Nothing moves if one
// differs from the catch-all in its guards (access controls), since requests could then avoid a guard.
func overtakeCatchAll(sorted []*location) {
	first := slices.IndexFunc(sorted, (*location).isCatchAll)
	if first < 0 || slices.ContainsFunc(sorted, (*location).isRoutedBySnippet) {
		return
	}
	catchAll, rest := sorted[first], sorted[first:]
	hasOtherGuards := func(l *location) bool {
		return l.protects() != catchAll.protects() || l.protects() && l.o != catchAll.o
	}
	if slices.ContainsFunc(rest, hasOtherGuards) || slices.ContainsFunc(rest, (*location).meetsForeignExpression) {
		return
	}
	slices.SortStableFunc(rest, func(a, b *location) int { return longerFirst(a.p.Path, b.p.Path) })
	for _, l := range rest[:slices.Index(rest, catchAll)] {
		l.overtookCatchAll = true
	}
}

// isCatchAll reports whether l is routed as an expression, and matches every path, or all but "/" as /(.+) does.
func (l *location) isCatchAll() bool {
	if l.pattern.Type != route.Regex || l.expr == nil {
		return false
	}
	return l.expr.MatchesAll() || allButRoot.MatchString(l.text)
}

var allButRoot = regexp.MustCompile(`^/(?:\(\))?(?:\.\+|\(\.\+\))\$?$`)

// isRoutedBySnippet reports whether l is a block, has clauses, or has a server-snippet that rewrites or
// redirects. The controller would apply that to the whole host, and Strict only to the paths of its Ingress.
func (l *location) isRoutedBySnippet() bool {
	server := l.o.serverSnippet
	return l.block != nil || l.headroom() > 0 || server != nil && len(server.rules)+len(server.redirects) > 0
}

// meetsForeignExpression reports whether another controller may have an expression on l's host or an alias.
// A catch-all that is overtaken gets a lower priority, and would lose its requests to that expression.
func (l *location) meetsForeignExpression() bool {
	isShared := func(host string) bool { return iningress.HasForeignExpression(l.o.cluster, host) }
	return isShared(l.s.name) || slices.ContainsFunc(l.s.aliases(l.o), isShared)
}

// assignRanges gives each of the sorted locations a range of priorities of its own. It is for hosts with
// clauses, such as a return inside an if of a snippet, which become separate routes that must keep their
// order. From the bottom, a range has the location, its clauses (headroom), and its regexRedirects. So / gets
// 0, and /api with one clause gets 2, and 3 for the clause.
func assignRanges(sorted []*location) {
	next := 0
	for _, l := range slices.Backward(sorted) {
		l.pattern.Priority = next
		next += l.headroom() + 2                                  // one for l, and one for its regexRedirects
		if l.block == nil || l.block.modifier != serverModifier { // only a server-snippet's own clauses stay above s.top
			l.s.top = next // the priority of the routes that precede all paths of the host
		}
	}
}

// prioritize makes a table try the locations in their sorted order. Those that may overlap an expression get
// falling priorities. The others keep 0, like the paths that other controllers have on the host. The
// regexRedirects of a location, as from "rewrite ^/a/(.*) /b/$1 permanent", are expressions just ahead of it.
func prioritize(sorted []*location) {
	if slices.ContainsFunc(sorted, func(l *location) bool { return l.headroom() > 0 }) { // some location has clauses
		assignRanges(sorted)
		return
	}
	var contested []string // the literal beginnings of all expressions
	for _, l := range sorted {
		if l.pattern.Type == route.Regex {
			contested = append(contested, l.literal)
		}
		for _, line := range l.regexRedirects {
			if !l.isRoot() { // every other path precedes the redirects of "/"
				contested = append(contested, line.literal)
			}
		}
	}
	slices.Sort(contested)
	next := 0 // the priority for the next location that needs one
	for i, l := range sorted {
		if l.overtookCatchAll {
			next = min(next, -1) // with 0, it would take requests from the guarded paths of other controllers
		}
		// Equal paths share a priority, and the table then prefers the oldest. They must not share after
		// overtakeCatchAll has ordered them, or in Compat mode (dropsDuplicates), where a younger path's
		// redirect to https must not take the oldest one's http requests.
		mayShare := i > 0 && !l.o.dropsDuplicates && !l.overtookCatchAll
		if len(l.regexRedirects) > 0 {
			next-- // leave the priority above that of l to its regexRedirects
		} else if mayShare && compare(sorted[i-1], l) == 0 {
			l.pattern.Priority = sorted[i-1].pattern.Priority // the table chooses among duplicates
			continue
		}
		// "/" stays behind all that have a negative priority, and other paths need one if they may overlap.
		if l.pattern.Type != route.Exact && (next < 0 && l.isRoot() || anyNested(contested, l.literal)) {
			l.pattern.Priority = next
			next--
		}
	}
}

// anyNested reports whether text begins with one of the sorted texts, or one of them with text.
func anyNested(sorted []string, text string) bool {
	for n := range len(text) {
		if _, found := slices.BinarySearch(sorted, text[:n]); found {
			return true
		}
	}
	i, _ := slices.BinarySearch(sorted, text)
	return i < len(sorted) && strings.HasPrefix(sorted[i], text)
}

// keepReachable removes the redirects of a single path (l.exact) that no request reaches. Every location of
// an Ingress has a copy of "rewrite ^/old$ /new permanent". Only the location that matches /old keeps it, and
// only if no earlier directive redirects /old.
func keepReachable(sorted []*location) {
	if !slices.ContainsFunc(sorted, func(l *location) bool { return l.exact != nil }) {
		return
	}
	owner := owners(sorted)
	for _, l := range sorted {
		l.exact = slices.DeleteFunc(l.exact, func(line *redirectLine) bool {
			return owner(line.literal) != l || l.firstRedirect(line.literal) != line
		})
	}
}

// firstRedirect returns the directive that redirects a path of l, if any.
func (l *location) firstRedirect(path string) *redirectLine {
	for _, s := range l.s.snippetsOf(l.o) {
		addsSlash := l.o.addsSlash && !l.allRegex() && path+"/" == l.text && !l.s.hasLocation(path)
		if s == l.o.locationSnippet && addsSlash {
			break // nginx redirects /a to /a/ before it enters the location
		}
		if line := s.redirectOf(path); line != nil {
			return line
		}
	}
	return nil
}

// owners returns a function that finds the first of the sorted locations that matches a plain
// path. To save time, it tries only the locations whose literal beginning is a prefix of the path.
func owners(sorted []*location) func(path string) *location {
	byBeginning := make(map[string][]int)
	matches := make([]func(string) bool, len(sorted))
	for i, l := range sorted {
		if l.block != nil && l.block.modifier == serverModifier {
			continue
		}
		matches[i] = func(path string) bool { return path == l.literal || l.covers(path) }
		beginning := l.literal
		if l.pattern.Type == route.Regex {
			matches[i], beginning = lazyMatch(regex.Anchor(l.pattern.Path)), cmp.Or(l.literal, regex.Beginning(l.text))
		}
		beginning = strings.ToLower(beginning)
		byBeginning[beginning] = append(byBeginning[beginning], i)
	}
	known := make(map[string]*location)
	return func(path string) *location {
		if l, ok := known[path]; ok {
			return l
		}
		known[path] = nil
		first, lower := len(sorted), strings.ToLower(path)
		for n := range len(lower) + 1 {
			for _, i := range byBeginning[lower[:n]] {
				if i < first && matches[i](path) {
					first, known[path] = i, sorted[i]
				}
			}
		}
		return known[path]
	}
}
