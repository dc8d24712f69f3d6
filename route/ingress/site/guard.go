package site

// This file applies Options.Guard, and leaves no way around the guards of entries.

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/internal/advice"
	"github.com/readdress/readdress/route/ingress/internal/enforcers"
	"github.com/readdress/readdress/route/ingress/internal/judge"
	"github.com/readdress/readdress/route/ingress/internal/overlap"
	"github.com/readdress/readdress/route/ingress/policy"
)

// A Guard makes the enforcers of policies. A *guard.Guard is one, for package sitehttp.
// It is an interface and not a function, so that Options stay comparable.
type Guard interface {
	// Enforce is an [ingress.EnforceFunc]. It gets Options.Cluster, which may be nil.
	Enforce(spec policy.Spec, c *ingress.Cluster) (enforcer any, err error)
}

// enforce returns a copy of entries in which g has been offered each policy that is not applied.
func (v *review) enforce(entries []ingress.Entry, g Guard) []ingress.Entry {
	entries, enforce := slices.Clone(entries), enforcers.Share(g.Enforce)
	for i := range entries {
		list := slices.Clone(entries[i].Policies)
		for j := range list {
			if !list[j].Applied() {
				list[j].Enforcer = v.enforcerOf(list[j], policyAt{i, j}, enforce)
			}
		}
		entries[i].Policies = list
	}
	return entries
}

// enforcerOf returns the enforcer for p or nil, and reports any error.
func (v *review) enforcerOf(p policy.Policy, at policyAt, enforce ingress.EnforceFunc) (enforcer any) {
	err := p.Validate()
	if err == nil {
		enforcer, err = enforce(p.Spec, v.cluster)
	}
	if err == nil {
		return enforcer
	}
	problem := ingress.Problem{Origin: policyOrigin(at.policy), Detail: err.Error(), Err: err}
	switch {
	case enforcer != nil && cause.IsPartial(err):
		problem.Severity, problem.Code = ingress.Warning, ingress.CodeUsers
		v.report(at.entry, problem)
		return enforcer
	case p.Required():
		problem.Code, problem.Status = ingress.CodeUnenforced, statusInternalError
		problem.Detail += "; the path answers 500"
	default:
		problem.Code = ingress.CodeLimitUnenforced
		problem.Detail += "; the path is served without the policy"
	}
	v.refused[at] = true
	v.report(at.entry, problem)
	return nil
}

func policyOrigin(i int) rewrite.Origin { return rewrite.Origin{Key: fmt.Sprintf("policies[%d]", i)} }

func isProtected(e ingress.Entry) bool { return e.Protection() >= ingress.ClosedForCause }

// protect changes entries so that there is no way around their guards, and appends the entries that
// are needed for that. The others keep their places and their faults, for Build to report.
func (v *review) protect(entries []ingress.Entry) []ingress.Entry {
	t, indexes := v.routable(entries)
	given := len(t.Entries)
	t.Validate(v.cluster)
	t.Problems = nil
	for k := range t.Entries {
		keepUpstreams(&t.Entries[k], &entries[indexes[k]])
	}
	t.Protect(nil, v.cluster)

	for k, e := range t.Entries {
		e.Source = v.ownSource(e.Source)
		switch {
		case k >= given:
			entries = append(entries, e)
		case e.Closed == ingress.CodeBypass:
			entries[indexes[k]] = e
		default:
			entries[indexes[k]].Pattern.Priority = e.Pattern.Priority
		}
	}
	for _, p := range v.withoutIdleDetours(t) {
		for i := range p.Related {
			p.Related[i] = v.ownSource(p.Related[i])
		}
		if p.Source.Kind == kindListed {
			p = v.about(listedIndex(p.Source), p)
		}
		v.problems = append(v.problems, p)
	}
	return entries
}

// keepUpstreams gives e the addresses of its original back, if Validate has closed it. A closed
// entry without any would have its path closed for all upstreams.
func keepUpstreams(e, original *ingress.Entry) {
	if e.Closed != ingress.CodeBadEntry || len(original.Backends) == 0 {
		return
	}
	e.Backends = byAddress(original.Backends)
	for i := range e.Backends {
		e.Backends[i].Invalid = true
	}
}

// withoutIdleDetours returns the problems of t, except the warnings about the other scheme of a
// guarded entry where a redirect answers that. A dialect makes both of one object, by which
// Protect knows them, but a file has them as two entries.
func (v *review) withoutIdleDetours(t ingress.Translation) []ingress.Problem {
	table := sync.OnceValue(func() *route.Table[*ingress.Entry] {
		table, _ := ingress.Build(t.Entries, v.cluster, func(e *ingress.Entry, _ *ingress.Compiled) (*ingress.Entry, error) { return e, nil })
		return table
	})
	return slices.DeleteFunc(t.Problems, func(p ingress.Problem) bool {
		if p.Status == 0 || len(p.Related) == 0 || p.Source.Kind != kindListed || p.Related[0].Kind != kindListed {
			return false
		}
		guarded, open := &v.given[listedIndex(p.Source)], &v.given[listedIndex(p.Related[0])]
		if guarded.When.Scheme != "https" || guarded.Pattern.Host != open.Pattern.Host || !overlap.IsLiteral(&guarded.Pattern) {
			return false
		}
		pattern := guarded.Pattern.Canonical()
		plain := rewrite.URL{Scheme: "http", Host: strings.Replace(pattern.Host, "*", "x", 1), Path: pattern.Path}
		e, found := table().Match(&plain, nil)
		return found && answersItself(e)
	})
}

// kindListed is the kind of the Sources that entries have while they are protected, unless a dialect
// has made them. Their Name is the index, by which problems and added entries lead back to them.
const kindListed = "(list)"

func listedIndex(s ingress.Source) int {
	index, _ := strconv.Atoi(s.Name) // routable has written it
	return index
}

// ownSource returns the Source that the caller knows for one that may be of kindListed.
func (v *review) ownSource(s ingress.Source) ingress.Source {
	if s.Kind != kindListed {
		return s
	}
	own := v.given[listedIndex(s)].Source
	if own != (ingress.Source{}) {
		own.Part = strings.TrimSpace(own.Part + " " + s.Part)
	}
	return own
}

// routable returns the entries that a table accepts, with the index of each.
func (v *review) routable(entries []ingress.Entry) (t ingress.Translation, indexes []int) {
	for i, e := range entries {
		if !advice.FromManifest(&e) {
			e.Source, e.Backends = ingress.Source{Kind: kindListed, Name: strconv.Itoa(i)}, byAddress(e.Backends)
		}
		if judge.Route(e.Pattern, e.When, v.cluster) == nil {
			t.Entries, indexes = append(t.Entries, e), append(indexes, i)
		}
	}
	return t, indexes
}

// byAddress returns backends, each of which also counts as its Upstream if it names a Service.
func byAddress(backends []ingress.Backend) []ingress.Backend {
	backends = slices.Clone(backends)
	for i, b := range backends {
		if namesService(b) && b.Upstream != "" && len(b.Addresses) == 0 {
			backends[i].Addresses = []string{b.Upstream}
		}
	}
	return backends
}
