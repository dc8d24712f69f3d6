package main

// This file makes the table, and finds the rows that would not work in it.

import (
	"errors"
	"fmt"
	"log"
	"strings"

	"github.com/readdress/readdress/route"
)

var tableOptions = &route.Options{TryNextHost: true} // a row without a host is for all hosts

// build takes the results of newRoutes. Its error has those faults and its own.
func build(routes []route.Route[redirect], faults []error) (*route.Table[redirect], error) {
	isReported := make(map[string]bool)
	report := func(index int, format string, args ...any) {
		fault := fmt.Sprintf("line %d: %s", routes[index].Value.line, fmt.Sprintf(format, args...))
		if !isReported[fault] { // a row can have two routes
			isReported[fault], faults = true, append(faults, errors.New(fault))
		}
	}
	table, err := route.NewTable(routes, tableOptions)
	invalid, _ := errors.AsType[route.RouteErrors](err)
	for _, e := range invalid {
		report(e.Index, "%v", e.Err)
	}
	for _, e := range table.Lint() {
		switch r := routes[e.Index]; {
		case e.Field != "Pattern.Path": // the query of an address is what clients send, however odd it looks
		case r.Value.isAlias:
		case !hasFinding(r.Pattern, hideSeparators):
			log.Printf("line %d: %v", r.Value.line, e.Err)
		case !hasFinding(r.Pattern, hideSeparators, hidePunctuation):
			logPattern(r.Value.line)
		default:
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

// hideSeparators escapes what has a finding without being a pattern, as in /a,/b and /new;.
var hideSeparators = strings.NewReplacer(",", "%2C", ";", "%3B", "$(", "$%28")

// hidePunctuation escapes what real addresses have too, such as get([scope]), *.* and /css/:hover.
var hidePunctuation = strings.NewReplacer(
	"/([", "/([", "([0-9", "([0-9", "([a-z]", "([a-z]", "(.*", "(.*", "/.*", "/.*", // only expressions have these
	"[", "%5B", "$", "%24", ":", "%3A", "*", "%2A",
)

// hasFinding reports whether Lint still finds something in a path once some characters are hidden.
// The table has to get them as they are, because an escape would change what the path matches.
func hasFinding(p route.Pattern, hiders ...*strings.Replacer) bool {
	for _, hider := range hiders {
		p.Path = hider.Replace(p.Path)
	}
	table, _ := route.NewTable([]route.Route[redirect]{{Pattern: p}}, nil)
	return len(table.Lint()) > 0
}
