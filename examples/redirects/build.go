package main

// This file makes the table, and finds the rows that would not work in it.

import (
	"cmp"
	"errors"
	"fmt"
	"log"
	"strings"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// build takes the results of read. Its error has those faults and its own.
func build(routes []route.Route[redirect], faults []error) (*route.Table[redirect], error) {
	report := func(index int, format string, args ...any) {
		faults = append(faults, fmt.Errorf("line %d: %s", routes[index].Value.line, fmt.Sprintf(format, args...)))
	}
	table, err := route.NewTable(routes, &route.Options{TryNextHost: true}) // a row without a host is for all hosts
	invalid, _ := errors.AsType[route.RouteErrors](err)
	for _, e := range invalid {
		report(e.Index, "%v", e.Err)
	}
	for _, e := range table.Lint() {
		if r := routes[e.Index]; dependsOnBrackets(r.Pattern) {
			log.Printf("line %d: the old address looks like a pattern, but is matched as it is written", r.Value.line)
		} else {
			report(e.Index, "the old address looks like a pattern: list each address, and percent-encode what is meant literally")
		}
	}
	for _, c := range table.Conflicts() {
		if winner := routes[c.Winner].Value; winner.location != routes[c.Loser].Value.location {
			report(c.Loser, "line %d redirects the same address elsewhere: remove one", winner.line)
		}
	}

	hosts := make(map[string]bool)
	hosted := make(map[string]int) // for each path, a line that has it with a host
	for _, r := range routes {
		if r.Pattern.Host != "" {
			hosts[strings.ToLower(r.Value.from.Host)] = true
			hosted[r.Pattern.Canonical().Path] = r.Value.line
		}
	}
	for i, r := range routes {
		if line := hosted[r.Pattern.Canonical().Path]; line != 0 && r.Pattern.Host == "" && len(r.When.Query) > 0 {
			report(i, "line %d has this path with a host, which counts before a query: give both rows a host, or neither", line)
		}
		if loops(table, hosts, r.Value) {
			report(i, "the redirects from here never end, whatever their schemes: name the final address")
		}
	}
	return table, errors.Join(faults...)
}

// hideBrackets escapes "$" and "[", except where that opens a group of a regular expression.
var hideBrackets = strings.NewReplacer("([", "([", "[", "%5B", "$", "%24")

// dependsOnBrackets reports whether only brackets or a dollar sign make a path look like a pattern.
// Real addresses have those too, and they cannot be encoded without changing what they match.
func dependsOnBrackets(p route.Pattern) bool {
	p.Path = hideBrackets.Replace(p.Path)
	table, _ := route.NewTable([]route.Route[redirect]{{Pattern: p}}, nil)
	return table.Lint() == nil
}

// loops follows the redirects from r as a browser would. It takes a host for one of this
// service only if an old address names it.
func loops(table *route.Table[redirect], hosts map[string]bool, r redirect) bool {
	at := r.from
	for range 20 { // browsers give up there
		if r.to.Host != "" && !hosts[strings.ToLower(r.to.Host)] {
			return false
		}
		at = at.ResolveReference(r.to)
		u := rewrite.URL{Host: at.Host, Path: cmp.Or(at.EscapedPath(), "/"), RawQuery: at.RawQuery}
		if input.Clean(&u, nil) != nil {
			return false
		}
		next, ok := table.Match(&u, nil)
		if !ok {
			return false
		}
		r = next
	}
	return true
}
