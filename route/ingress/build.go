package ingress

// Build: entries compiled, and a table of what the caller makes of them.

import (
	"errors"
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/internal/sizes"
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
// gets a copy with its pattern, its conditions and only Invalid backends. One whose
// pattern or conditions are invalid, or for which mk returns an error, is left
// out. The problems list these, and the entries that can never get a request. They
// name an entry that has no Source by its index and pattern. Unlike
// [route.Table.Shadows], they omit an expression that only continues an earlier one.
//
// mk also gets a copy of an entry that was closed when it was read, and is open now that its
// guards have enforcers; see [Entry.UnmarshalJSON].
func Build[T any](entries []Entry, c *Cluster, mk func(e *Entry, compiled *Compiled) (T, error)) (*route.Table[T], []Problem) {
	var problems []Problem
	compiler := compiler{opts: c.rewrite()}
	routes := make([]route.Route[T], 0, len(entries))
	built := make([]*Entry, 0, len(entries)) // the entry of each route
	indexes := make([]int, 0, len(entries))  // and its place in entries
	report := func(i int, p Problem) { problems = append(problems, p.naming(&entries[i], i)) }
	crowded := crowdedOut(entries, c)
	for i := range entries {
		e := entries[i].completed()
		if fault := crowded[i]; fault != nil && e.isProtected() {
			e = e.closedBeginning()
			report(i, Problem{
				Code: CodeBadEntry, Status: 500, Source: e.Source, Origin: rewrite.Origin{Key: "path"}, Err: fault,
				Detail: fmt.Sprintf("%v; the paths that begin with %.64q answer 500", fault.Err, e.Pattern.Path),
			})
		}
		compiled, err := compiler.entry(e)
		if err != nil {
			report(i, badEntry(e, err))
			e = new(*e)
			e.Close(CodeBadEntry)
			compiled = Compiled{Forward: make([]*rewrite.Program, len(e.Backends))}
		}
		if len(e.ExtraDirectives) > 0 {
			report(i, Problem{
				Severity: Warning, Code: CodeRawDirectives, Source: e.Source,
				Detail: "extra_directives are passed on but not interpreted: use response_headers, max_body_size or rules",
			})
		}
		if e.lacksWeight() {
			report(i, Problem{Severity: Note, Code: CodeNoWeight, Status: 500, Source: e.Source, Detail: "every backend has weight 0, so the path answers 500: give one a weight of 1 or more"})
		}
		value, err := mk(e, &compiled)
		if err != nil {
			report(i, Problem{Code: CodeCaller, Source: e.Source, Detail: err.Error(), Err: err})
			continue
		}
		routes = append(routes, route.Route[T]{Pattern: e.Pattern, When: e.When, Value: value})
		built, indexes = append(built, e), append(indexes, i)
	}
	table, err := route.NewTable(routes, c.table())
	if faults, ok := errors.AsType[route.RouteErrors](err); ok {
		for _, f := range faults {
			report(indexes[f.Index], badRoute(built[f.Index], f))
		}
		explainLeftOut(problems, built, c)
	}
	// An expression that continues another here may be served on another host or listener. Package
	// analysis sees them all, and reports it with the code "unreachable".
	return table, append(problems, shadowed(inroute.LiteralShadows(table), built, indexes)...)
}

// completed returns e as it is to be served, which is a copy if anything changes.
func (e *Entry) completed() *Entry { return e.reopened().withoutExit().withUpstreams() }

// naming returns p with the index and pattern of its entry, if no Source identifies it.
func (p Problem) naming(e *Entry, index int) Problem {
	if e.Source == (Source{}) {
		p.Detail = fmt.Sprintf("entry %d (%.128q): %s", index, e.Pattern, p.Detail)
	}
	return p
}

// lacksWeight reports whether the weights of e may have been forgotten. The backend of
// a Service comes from a manifest, where weight 0 has to be written.
func (e *Entry) lacksWeight() bool {
	return len(e.Backends) > 0 && e.Redirect == nil && e.Response == nil &&
		!slices.ContainsFunc(e.Backends, func(b Backend) bool { return b.Weight > 0 || b.Invalid || b.Service.Name != "" })
}

// shadowed returns the problems for the shadows among entries. One path can have
// several entries, and is reported as covered once, if all of them are. A default
// backend is meant to be covered, and so is a path that a host has inherited from a wider one.
func shadowed(shadows []route.Shadow, entries []*Entry, indexes []int) (problems []Problem) {
	if len(shadows) == 0 {
		return nil
	}
	pathOf := func(e *Entry) Source {
		path := e.Source
		path.Part = e.Pattern.Host
		return path
	}
	reachable, firstHost, inherited := make(map[Source]int), make(map[Source]string), make(map[*Entry]bool)
	for _, e := range entries {
		reachable[pathOf(e)]++
		path := e.Source
		path.Part = ""
		if first, known := firstHost[path]; !known {
			firstHost[path] = e.host()
		} else if e.Source.Kind == "Ingress" && e.Source.Part != "" {
			inherited[e] = hostname.IsWider(first, e.host())
		}
	}
	for _, s := range shadows {
		winner, loser := entries[s.By], entries[s.Route]
		p := Problem{Severity: Warning, Code: CodeShadowed, Nature: NoEffect, Source: loser.Source, Related: []Source{winner.Source}}
		which := ""
		if winner.Source == (Source{}) {
			which = fmt.Sprintf(" (entry %d)", indexes[s.By])
		}
		reachable[pathOf(loser)]--
		switch {
		case loser.Closed == winner.Closed && (loser.Closed == CodeBypass || loser.Closed == CodeDropped): // the user has written neither
			continue
		case inherited[loser], loser.isInheritedFromRoot():
			continue
		case s.Equal && winner.Pattern.Priority == loser.Pattern.Priority:
			p.Detail = "an earlier entry" + which + " has the same host, path and conditions and gets all requests"
			p.Err = cause.ErrDuplicate
		case loser.Source == Source{} || reachable[pathOf(loser)] == 0 && !loser.Source.isDefault():
			p.Detail = fmt.Sprintf("the route %.128q%s is tried first and gets all requests", winner.Pattern, which)
		default:
			continue
		}
		if s.Witness != (rewrite.URL{}) {
			p.Detail += ", such as " + s.Witness.String()
		}
		problems = append(problems, p.naming(loser, indexes[s.Route]))
	}
	return problems
}

func (c *Cluster) rewrite() *rewrite.Options {
	if c == nil {
		return sizes.ForRules(nil)
	}
	return sizes.ForRules(c.Rewrite)
}

func (c *Cluster) table() *route.Options {
	if c == nil {
		return sizes.ForRoutes(nil)
	}
	return sizes.ForRoutes(c.Table)
}
