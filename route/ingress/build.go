package ingress

// Build: entries compiled, and a table of what the caller makes of them.

import (
	"errors"
	"fmt"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// Compiled holds the compiled parts of an Entry. It is immutable and safe for
// concurrent use.
type Compiled struct {
	Program  *rewrite.Program   // from Entry.Rules, or nil
	Forward  []*rewrite.Program // from each backend's Rules; an element may be nil
	Redirect *Redirector        // nil if there is none
	Back     *rewrite.Mappings  // from Entry.Back, or nil
	CORS     *CORSResponder     // from Entry.CORS and Entry.ResponseHeaders; nil without CORS
}

// MaxWeight is the greatest weight of a backend, as in package split and in the
// Gateway API.
const MaxWeight = 1_000_000

// Build compiles each entry, calls mk for the value that the caller wants to
// find, and makes the table. mk may keep what it is given. The table is never
// nil; c may be.
//
// An entry that does not compile keeps its requests and answers them with 500: mk
// gets a copy with its pattern, its conditions and one Invalid backend. One whose
// pattern or conditions are invalid, or for which mk returns an error, is left
// out. The problems list these, and the entries that can never get a request.
func Build[T any](entries []Entry, c *Cluster, mk func(e *Entry, compiled *Compiled) (T, error)) (*route.Table[T], []Problem) {
	var problems []Problem
	compiler := compiler{opts: c.rewrite()}
	routes := make([]route.Route[T], 0, len(entries))
	built := make([]*Entry, 0, len(entries)) // the entry of each route
	for i := range entries {
		e := &entries[i]
		compiled, err := compiler.entry(e)
		if err != nil {
			problems = append(problems, badEntry(e, err))
			e, compiled = new(*e), Compiled{Forward: []*rewrite.Program{nil}}
			e.Close(CodeBadEntry)
		}
		if len(e.ExtraDirectives) > 0 {
			problems = append(problems, Problem{
				Severity: Warning, Code: CodeRawDirectives, Source: e.Source,
				Detail: "extra_directives are passed on but not interpreted: use response_headers, max_body_size or rules",
			})
		}
		value, err := mk(e, &compiled)
		if err != nil {
			problems = append(problems, Problem{Code: CodeCaller, Source: e.Source, Detail: err.Error(), Err: err})
			continue
		}
		routes = append(routes, route.Route[T]{Pattern: e.Pattern, When: e.When, Value: value})
		built = append(built, e)
	}
	table, err := route.NewTable(routes, c.table())
	if faults, ok := errors.AsType[route.RouteErrors](err); ok {
		for _, f := range faults {
			problems = append(problems, badRoute(built[f.Index], f))
		}
		explainLeftOut(problems, built, c)
	}
	return table, append(problems, shadowed(table.Shadows(), built)...)
}

// shadowed returns the problems for the shadows among entries. One path can have
// several entries, and is reported as covered once, if all of them are. A default
// backend is meant to be covered.
func shadowed(shadows []route.Shadow, entries []*Entry) (problems []Problem) {
	if len(shadows) == 0 {
		return nil
	}
	pathOf := func(e *Entry) Source {
		path := e.Source
		path.Part = e.Pattern.Host
		return path
	}
	reachable := make(map[Source]int)
	for _, e := range entries {
		reachable[pathOf(e)]++
	}
	for _, s := range shadows {
		winner, loser := entries[s.By], entries[s.Route]
		p := Problem{Severity: Warning, Code: CodeShadowed, Source: loser.Source, Related: []Source{winner.Source}}
		switch reachable[pathOf(loser)]--; {
		case s.Equal && winner.Pattern.Priority == loser.Pattern.Priority:
			p.Detail = "an earlier entry has the same host, path and conditions and gets all requests"
		case loser.Source == Source{} || reachable[pathOf(loser)] == 0 && !loser.Source.isDefault():
			p.Detail = fmt.Sprintf("the route %.128q is tried first and gets all requests", winner.Pattern)
		default:
			continue
		}
		if s.Witness != (rewrite.URL{}) {
			p.Detail += ", such as " + s.Witness.String()
		}
		problems = append(problems, p)
	}
	return problems
}

func (c *Cluster) rewrite() *rewrite.Options {
	if c == nil {
		return nil
	}
	return c.Rewrite
}

func (c *Cluster) table() *route.Options {
	if c == nil {
		return nil
	}
	return c.Table
}
