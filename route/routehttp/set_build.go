package routehttp

// Building a routeSet, and reporting the faults of its routes.

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/internal/serve/nilcheck"
	"github.com/readdress/readdress/route"
)

// newRouteSet returns the set of the given routes, or a route.RouteErrors.
func newRouteSet(given []route.Route[http.Handler], opts route.Options) (*routeSet, error) {
	opts.TryNextHost = true
	s := &routeSet{directoryDepths: map[int]bool{}, methods: methodsOf(given)}
	entries := headFirst(given)
	endpoints := make([]endpoint, len(entries))
	routes := make([]route.Route[*endpoint], len(entries))
	for i, entry := range entries {
		r, e := &given[entry.index], &endpoints[i]
		*e = newEndpoint(r, &opts)
		if e.isDirectory {
			s.directoryDepths[e.depth] = true
		}
		routes[i] = route.Route[*endpoint]{Pattern: e.pattern, When: r.When, Value: e}
		if entry.kind == headCopy {
			routes[i].When.Methods = []string{http.MethodHead}
		}
	}

	table, err := route.NewTable(routes, &opts)
	invalid, _ := errors.AsType[route.RouteErrors](err)
	faults := slices.Concat(invalidRoutes(given, entries, invalid), duplicates(entries, endpoints, table.Conflicts()),
		beatenExpressions(entries, endpoints, table), nilHandlers(given), foreignPatterns(given))
	if len(faults) > 0 {
		slices.SortStableFunc(faults, func(a, b *route.RouteError) int { return cmp.Compare(a.Index, b.Index) })
		return nil, faults
	}
	s.table, s.lookUp = table, inroute.NewFinder(table)
	s.lookUpDirectory = newDirectoryFinder(routes, &opts)
	s.spellings = newSpellingGroups(routes, &opts)
	if len(s.spellings) > 0 {
		setRanks(table)
	}
	return s, nil
}

// newDirectoryFinder returns routeSet.lookUpDirectory for valid routes.
func newDirectoryFinder(routes []route.Route[*endpoint], opts *route.Options) inroute.Finder[*endpoint] {
	if !slices.ContainsFunc(routes, func(r route.Route[*endpoint]) bool { return isExpression(r.Pattern.Type) }) {
		return nil
	}
	directories := slices.DeleteFunc(slices.Clone(routes), func(r route.Route[*endpoint]) bool { return !r.Value.isDirectory })
	return newPartFinder(directories, opts)
}

// newPartFinder returns the Finder of some routes of a valid table.
//
// The budget for loading grows with the text of all expressions, so a part can exceed it although
// the whole does not. Setting Instructions lifts that budget. It also changes what a request pays for a
// large expression, so it is set only for a part that needs it.
func newPartFinder(part []route.Route[*endpoint], opts *route.Options) inroute.Finder[*endpoint] {
	table, err := route.NewTable(part, opts)
	if err != nil {
		lifted := *opts
		lifted.Regexp.Instructions = math.MaxInt32
		table, _ = route.NewTable(part, &lifted) // a part keeps every other limit that the whole keeps
	}
	return inroute.NewFinder(table)
}

// methodsOf returns the methods that routes name and that can be served, sorted.
func methodsOf(routes []route.Route[http.Handler]) []string {
	methods := map[string]bool{}
	for i := range routes {
		for _, method := range routes[i].When.Methods {
			methods[method] = true
		}
	}
	delete(methods, http.MethodConnect)
	return slices.Sorted(maps.Keys(methods))
}

// invalidRoutes gives the errors of a table the caller's indexes.
func invalidRoutes(given []route.Route[http.Handler], entries []entry, ofTable route.RouteErrors) (faults route.RouteErrors) {
	for _, fault := range ofTable {
		entry := entries[fault.Index]
		if entry.kind == headCopy {
			continue // the original has the same fault
		}
		fault.Index = entry.index
		fault.Err = causeInNotation(given[entry.index].Pattern, fault)
		faults = append(faults, fault)
	}
	return faults
}

func duplicates(entries []entry, endpoints []endpoint, conflicts []route.Conflict) (faults route.RouteErrors) {
	for _, c := range conflicts {
		winner, loser := entries[c.Winner], entries[c.Loser]
		if winner.kind == headCopy || loser.kind == headCopy {
			continue
		}
		err := fmt.Errorf("%.128q is never chosen, because route %d, %.128q, matches the same requests: remove one, or give it a condition",
			endpoints[c.Loser].text, winner.index, endpoints[c.Winner].text)
		faults = append(faults, &route.RouteError{Index: loser.index, Field: "Pattern", Err: err})
	}
	return faults
}

// beatenExpressions reports each Regex that is never chosen only because it is tried after the other types of paths,
// such as that of "/". A route with a higher Priority is meant to take its requests.
func beatenExpressions(entries []entry, endpoints []endpoint, table *route.Table[*endpoint]) (faults route.RouteErrors) {
	if !slices.ContainsFunc(endpoints, func(e endpoint) bool { return e.pattern.Type == route.Regex }) {
		return nil
	}
	for _, s := range table.Shadows() {
		winner, loser := &endpoints[s.By], &endpoints[s.Route]
		isTriedLater := loser.pattern.Type == route.Regex && !isExpression(winner.pattern.Type)
		isBeatenByType := isTriedLater && loser.pattern.Priority == winner.pattern.Priority
		if isBeatenByType && entries[s.Route].kind != headCopy {
			err := fmt.Errorf("%.128q is never chosen, because a Regex is tried after route %d, %.128q, which matches all its requests: "+
				"give it a higher Priority, or remove it", loser.text, entries[s.By].index, winner.text)
			faults = append(faults, &route.RouteError{Index: entries[s.Route].index, Field: "Pattern", Err: err})
		}
	}
	return faults
}

var errNilHandler = errors.New("the handler is nil: give the route one, such as http.NotFoundHandler()")

func nilHandlers(given []route.Route[http.Handler]) (faults route.RouteErrors) {
	for i := range given {
		if nilcheck.IsNil(given[i].Value) {
			faults = append(faults, &route.RouteError{Index: i, Field: "Value", Err: errNilHandler})
		}
	}
	return faults
}

// foreignSegment matches the wildcard and the parameter of other routers, as in /admin/*, /admin* and /users/:id.
var foreignSegment = regexp.MustCompile(`/\*|/:[A-Za-z_]|/[^/{}]*\*$`)

// foreignPatterns reports the routes that would match none of the paths that their author meant. Their requests
// would go to a wider route, which may lack their login.
func foreignPatterns(given []route.Route[http.Handler]) (faults route.RouteErrors) {
	for i, r := range given {
		mayBeForeign := strings.Contains(r.Pattern.Path, "*") || strings.Contains(r.Pattern.Path, "/:")
		if isExpression(r.Pattern.Type) || !mayBeForeign || !foreignSegment.MatchString(r.Pattern.Path) {
			continue
		}
		err := fmt.Errorf("%.128q is written for another router: write /admin/ for all paths below /admin, and {id} for a parameter, "+
			`or write %%2A for a "*" and %%3A for a ":" that is meant as text`, r.Pattern.Path)
		faults = append(faults, &route.RouteError{Index: i, Field: "Pattern.Path", Err: err})
	}
	return faults
}
