package site

// This file refuses a Site whose guards may miss the requests that they are meant for.

import (
	"cmp"
	"errors"
	"regexp"
	"slices"

	"github.com/readdress/readdress/internal/match/slip"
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
// [Join] and the like are not refused for a part. Such a part answers 500 if it has a route that names the
// request's host, and otherwise only if no other part has a route.
func (s *Site) Err() error {
	if s == nil || s.refusal == nil {
		return nil
	}
	return s.refusal
}

// withRefusal returns a copy of s and its parts that is refused for the given reason, or is not refused if that is nil.
func (s *Site) withRefusal(why *ingress.LostGuardError) *Site {
	if s == nil || s.refusal == why {
		return s
	}
	refused := *s
	refused.refusal, refused.parts = why, slices.Clone(s.parts)
	for i, part := range s.parts {
		refused.parts[i] = part.withRefusal(why)
	}
	return &refused
}

// A yieldingRefusal is the error of a refused part that leaves a request to the other parts.
type yieldingRefusal struct{ *ingress.LostGuardError }

func (e yieldingRefusal) Unwrap() []error { return []error{e.LostGuardError, route.ErrNoRoute} }

// refuse returns the error of a refused table, whose lookup has set d and returned err. A route without a host
// may have lost it by the very mistake, so it must not take the hosts of other tenants.
func (s *Site) refuse(d *Decision, err error) error {
	yields := errors.Is(err, route.ErrNoRoute) || err == nil && d.Route.Entry.Pattern.Host == ""
	d.Route = nil
	if yields {
		return yieldingRefusal{s.refusal}
	}
	return s.refusal
}
