package redirectcsv

// This file makes the table, and finds the rows that would not work in it.

import (
	"errors"
	"fmt"
	"strings"

	"github.com/readdress/readdress/rewrite/redirect/redirectcsv/internal/sheet"
	"github.com/readdress/readdress/route"
)

// A builder collects the faults of a file and the warnings about it.
type builder struct {
	faults, warnings sheet.Findings
	isReported       map[rowFault]bool
}

type rowFault struct {
	line int
	text string
}

// build returns the list of the rows that it can read, even if the file has faults.
func build(data []byte) (*List, sheet.Findings) {
	file, faults := sheet.Read(data)
	b := &builder{faults: faults, warnings: file.Warnings, isReported: make(map[rowFault]bool)}
	rows := b.newRoutes(file.Rows)
	if err := linkTests(rows); err != nil { // the lookups below would be slow
		return nil, append(b.faults, err)
	}
	routes := withSpellings(rows)
	table, err := route.NewTable(routes, &route.Options{TryNextHost: true}) // a row without a host is for all hosts
	invalid, _ := errors.AsType[route.RouteErrors](err)
	for _, e := range invalid {
		b.report(routes[e.Index].Value, "%v", e.Err)
	}
	b.checkPatterns(table, rows)
	b.checkConflicts(table, routes)
	b.checkHosts(routes)
	b.checkLoops(table, rows)
	return &List{From: file.From, To: file.To, table: table, warnings: b.warnings}, b.faults
}

// report adds a fault of a row once, although the row may have several routes.
func (b *builder) report(r *redirect, format string, args ...any) {
	fault := rowFault{r.line, fmt.Sprintf(format, args...)}
	if !b.isReported[fault] {
		b.isReported[fault] = true
		b.faults.AddAt(fault.line, "%s", fault.text)
	}
}

// checkPatterns sorts the table's findings about old addresses into warnings and faults.
func (b *builder) checkPatterns(table *route.Table[*redirect], rows []rowRoute) {
	for _, e := range table.Lint() {
		isOtherSpelling := e.Index >= len(rows)
		if isOtherSpelling || e.Field != "Pattern.Path" { // the query of an address is what clients send, however odd it looks
			continue
		}
		switch r := rows[e.Index]; {
		case !hasFinding(r.Pattern, hideSeparators):
			b.warnings.AddAt(r.Value.line, "%v", e.Err)
		case !hasFinding(r.Pattern, hideSeparators, hidePunctuation):
			b.warnOfPattern(r.Value.line)
		default:
			b.report(r.Value, "the old address looks like a pattern: list each address that it stands for")
		}
	}
}

// checkConflicts reports the rows that give one address different answers.
func (b *builder) checkConflicts(table *route.Table[*redirect], routes []rowRoute) {
	for _, c := range table.Conflicts() {
		switch winner, loser := routes[c.Winner].Value, routes[c.Loser].Value; {
		case winner.status != loser.status:
			b.report(loser, "line %d gives the same address the status %d: remove one", winner.line, winner.status)
		case winner.location != loser.location:
			b.report(loser, "line %d redirects the same address elsewhere: remove one", winner.line)
		}
	}
}

// checkHosts reports the rows with a query that may lose their requests to a row with a host.
func (b *builder) checkHosts(routes []rowRoute) {
	hosted := make(map[string]int) // for each path, a line that has it with a host
	for _, r := range routes {
		if r.Pattern.Host != "" {
			hosted[r.Pattern.Canonical().Path] = r.Value.line
		}
	}
	for _, r := range routes {
		if line := hosted[r.Pattern.Canonical().Path]; line != 0 && r.Pattern.Host == "" && len(r.When.Query) > 0 {
			b.report(r.Value, "line %d has this path with a host, which counts before a query: give both rows a host, or neither", line)
		}
	}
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
	table, _ := route.NewTable([]rowRoute{{Pattern: p}}, nil)
	return len(table.Lint()) > 0
}
