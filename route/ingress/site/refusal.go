package site

// This file refuses a Site whose guards may miss the requests that they are meant for.

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/readdress/readdress/internal/slip"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/judge"
)

// angleParameter matches a parameter as Flask and Django write it, such as <name> or <int:id>.
var angleParameter = regexp.MustCompile(`<[^<>]+>`)

// hasAngleParameter is false for an expression, in which angle brackets may name a group. Lint finds the others.
func hasAngleParameter(p route.Pattern) bool {
	return !isExpression(p) && angleParameter.MatchString(p.Path)
}

// looksLikeAnotherType reports whether a valid pattern has such a parameter, or a finding of Lint, as /admin/* has.
// A mere note does not count, because it must not stop a Site that works.
func looksLikeAnotherType(p route.Pattern) bool {
	if hasAngleParameter(p) {
		return true
	}
	table, _ := route.NewTable([]route.Route[bool]{{Pattern: p}}, nil)
	return slices.ContainsFunc(table.Lint(), func(e *route.RouteError) bool { return !slip.IsNote(e) })
}

// remedyForType says what to do about such a pattern. A finding of Lint has its own advice.
func remedyForType(p route.Pattern) string {
	if hasAngleParameter(p) {
		return "write {name} in place of <name>, and set path_type to Template"
	}
	return "correct path or path_type"
}

func isExpression(p route.Pattern) bool { return p.Type == route.Regex || p.Type == route.RegexFirst }

const statusGone = 410

// refuseLostGuards reports each protected entry that would not get the requests that it is meant for, and returns
// the error of the first.
func (v *review) refuseLostGuards() (first *ingress.LostGuardError) {
	for i := range v.given {
		e := &v.given[i]
		if e.Protection() < ingress.ClosedForCause {
			continue
		}
		// A dialect matches a path as its controller does, and pages that are gone have had all kinds of addresses.
		isMeantLiterally := advice.FromManifest(e) || e.Response != nil && e.Response.Status == statusGone && !e.Policies.Guarded()
		cause := ingress.Problem{Code: ingress.CodeBadEntry}
		if fault := judge.Route(e.Pattern, e.When, v.cluster); fault != nil {
			cause.Detail, cause.Err = "the entry keeps clients out, but cannot be routed: "+fault[0].Err.Error(), fault[0]
		} else if !isMeantLiterally && looksLikeAnotherType(e.Pattern) {
			cause.Origin.Key, cause.Detail = "path", "the entry would miss the paths that this seems to mean: "+remedyForType(e.Pattern)
		} else {
			continue
		}
		refusal := &ingress.LostGuardError{Cause: v.about(i, cause)}
		first, v.problems = cmp.Or(first, refusal), append(v.problems, advice.Refusal(refusal))
	}
	return first
}

// Err returns an [*ingress.LostGuardError] if s is refused, because the files or entries that it was made of may
// have lost a guard. Such a Site answers every request with 500, so a program should not start with it, and
// package sitehttp does not swap it in. Its routes are still there to be listed.
//
// [Join] and the like are not refused for a part. Only the requests that the part has a route for get 500.
func (s *Site) Err() error {
	if s == nil || s.refusal == nil {
		return nil
	}
	return s.refusal
}

// withRefusal returns a copy of s that is refused for the given reason, or is not refused if that is nil.
func (s *Site) withRefusal(why *ingress.LostGuardError) *Site {
	if s.refusal == why {
		return s
	}
	refused := *s
	refused.refusal = why
	return &refused
}
