package ingress

// This file keeps a protected path closed if a table has no room for its template.

import (
	"errors"
	"math"
	"strings"

	"github.com/readdress/readdress/internal/match/pathtemplate"
	"github.com/readdress/readdress/route"
)

// crowdedOut returns, by the indexes of entries, the errors for the templates that are valid alone,
// but that a table refuses because it has too many like them.
func crowdedOut(entries []Entry, c *Cluster) map[int]*route.RouteError {
	var routes []route.Route[int]
	for i := range entries {
		if p := entries[i].Pattern; p.Type == route.Template && strings.Count(p.Path, "{") > 1 {
			routes = append(routes, route.Route[int]{Pattern: p, Value: i})
		}
	}
	if len(routes) <= pathtemplate.MaxCrowd {
		return nil
	}
	_, err := route.NewTable(routes, c.table())
	faults, _ := errors.AsType[route.RouteErrors](err)
	crowded := make(map[int]*route.RouteError)
	for _, fault := range faults {
		if errors.Is(fault, pathtemplate.ErrCrowd) {
			crowded[routes[fault.Index].Value] = fault
		}
	}
	return crowded
}

// closedBeginning returns a closed copy of e, whose path is a template, for all paths that begin with the
// same text. It is tried before the other templates there, which could take the requests of e.
func (e *Entry) closedBeginning() *Entry {
	closed := new(*e)
	closed.Close(CodeBadEntry)
	p := &closed.Pattern
	p.Path, _ = pathtemplate.CutText(p.Path)
	p.Type, p.Priority = route.TextPrefix, min(p.Priority, math.MaxInt-1)+1
	return closed
}
