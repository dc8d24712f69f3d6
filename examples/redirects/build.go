package main

// This file makes the table, and finds the rows that would not work in it.

import (
	"errors"
	"fmt"
	"strings"

	"github.com/readdress/readdress/route"
)

var tableOptions = &route.Options{TryNextHost: true} // a row without a host is for all hosts

// build takes the results of newRoutes. Its error has those faults and its own.
func build(routes []route.Route[redirect], faults []error) (*route.Table[redirect], error) {
	report := func(index int, format string, args ...any) {
		faults = append(faults, fmt.Errorf("line %d: %s", routes[index].Value.line, fmt.Sprintf(format, args...)))
	}
	table, err := route.NewTable(routes, tableOptions)
	invalid, _ := errors.AsType[route.RouteErrors](err)
	for _, e := range invalid {
		report(e.Index, "%v", e.Err)
	}
	for _, e := range table.Lint() {
		if r := routes[e.Index]; mayBeLiteral(r.Pattern) {
			logPattern(r.Value.line)
		} else {
			report(e.Index, "the old address looks like a pattern: list each address that it stands for")
		}
	}
	for _, c := range table.Conflicts() {
		switch winner, loser := routes[c.Winner].Value, routes[c.Loser].Value; {
		case winner.status != loser.status:
			report(c.Loser, "line %d gives the same address the status %d: remove one", winner.line, winner.status)
		case winner.location != loser.location:
			report(c.Loser, "line %d redirects the same address elsewhere: remove one", winner.line)
		}
	}

	hosted := make(map[string]int) // for each path, a line that has it with a host
	for _, r := range routes {
		if r.Pattern.Host != "" {
			hosted[r.Pattern.Canonical().Path] = r.Value.line
		}
	}
	for i, r := range routes {
		if line := hosted[r.Pattern.Canonical().Path]; line != 0 && r.Pattern.Host == "" && len(r.When.Query) > 0 {
			report(i, "line %d has this path with a host, which counts before a query: give both rows a host, or neither", line)
		}
	}
	for _, i := range loops(routes) {
		report(i, "the redirects from here never end, whatever their schemes: name the final address")
	}
	return table, errors.Join(faults...)
}

// hidePunctuation escapes what real addresses have too, such as get([scope]) and *.*.
var hidePunctuation = strings.NewReplacer(
	"/([", "/([", "([0-9", "([0-9", "([a-z]", "([a-z]", "(.*", "(.*", "/.*", "/.*", // only expressions have these
	"[", "%5B", "$", "%24", ":", "%3A", "*", "%2A",
)

// mayBeLiteral reports whether only such punctuation makes a path look like a pattern, as in
// /css/:hover. It cannot be encoded without changing what the path matches.
func mayBeLiteral(p route.Pattern) bool {
	p.Path = hidePunctuation.Replace(p.Path)
	table, _ := route.NewTable([]route.Route[redirect]{{Pattern: p}}, nil)
	return table.Lint() == nil
}
