package ingress

import (
	"cmp"
	"slices"
)

// This file says when a route is protected, and when another route would expose it. Protect,
// package site, package analysis and the conversions all use these definitions. They are methods
// of Entry because an internal package could not both import Entry and be imported by Protect.
//
// All ports of a Service count as the same destination. Another Service with the same pods does
// not, and only lint reports it, because such a Service is often meant to be public.

// A Protection says how firmly an entry keeps its requests from its Service. The levels are
// ordered, and each gets all the safeguards of those below it. The lower levels get fewer, because
// a broken backend is a mistake and not a wish to keep clients out. It must therefore not take
// requests away from other routes.
type Protection int8

const (
	// Unprotected entries forward or answer all their requests.
	Unprotected Protection = iota
	// PartlyInvalid entries have an invalid backend among valid ones. A conversion gives their
	// requests to no other route.
	PartlyInvalid
	// AllInvalid entries have only invalid backends. A Site refuses other spellings of their path.
	AllInvalid
	// ClosedForCause entries have [Entry.Closed] set. [Translation.Protect] keeps broader routes,
	// under any host, from taking their requests to the same Service.
	ClosedForCause
	// Restricted entries have a guard or a response that refuses. Package analysis looks for
	// other ways to the paths that they forward.
	Restricted
)

// String returns the name of the constant.
func (p Protection) String() string {
	return nameOf(p, "Protection", "Unprotected", "PartlyInvalid", "AllInvalid", "ClosedForCause", "Restricted")
}

// Protection returns the level of e.
func (e *Entry) Protection() Protection {
	switch {
	case e.Policies.Guarded() || e.Response.Refuses():
		return Restricted
	case e.Closed != "":
		return ClosedForCause
	case e.IsClosed():
		return AllInvalid
	case slices.ContainsFunc(e.Backends, func(b Backend) bool { return b.Invalid }):
		return PartlyInvalid
	}
	return Unprotected
}

// isProtected reports whether the requests of e must not go to a broader route.
func (e *Entry) isProtected() bool { return e.Protection() >= ClosedForCause }

// isUnserved reports whether e is in no routing table, because its object was rejected or no
// dialect has claimed it.
func (e *Entry) isUnserved() bool { return e.Closed == CodeDropped || e.Closed == CodeUnmatched }

func (e *Entry) forwards() bool { return len(e.Backends) > 0 && !e.IsClosed() }

// WeakerThan reports whether e forwards requests that protected would refuse: protected is closed,
// or it has a guard that e lacks. An entry that is closed only in place of a guarded one, with
// [CodeBypass], [CodeDropped] or [CodeUnmatched], counts as having just that entry's guards.
func (e *Entry) WeakerThan(protected *Entry) bool {
	standsIn := (protected.Closed == CodeBypass || protected.isUnserved()) && protected.Policies.Guarded()
	admitsNobody := !protected.forwards() && !standsIn
	return e.forwards() && (admitsNobody || !e.Policies.Covers(protected.Policies))
}

// Exposes reports whether e forwards to a Service of protected without all of its
// guards. A closed entry that does not name its Service stands for all Services of
// its namespace.
func (e *Entry) Exposes(protected *Entry) bool {
	return e.WeakerThan(protected) && slices.ContainsFunc(e.Backends, func(b Backend) bool {
		return !b.Invalid && slices.ContainsFunc(protected.Backends, func(other Backend) bool {
			return slices.ContainsFunc(other.Targets(protected.Source), b.exposesTarget)
		})
	})
}

// A Target is what a backend leads to: a Service, an Upstream, or without a Name any Service
// of a namespace. All ports of a Service are one Target, because two often lead to one application.
type Target struct{ Namespace, Name string }

// Target returns the target of b, which is a backend of an entry from source. A backend
// with Addresses has further ones; see [Backend.Targets].
func (b *Backend) Target(source Source) Target {
	if b.Service.Name == "" && b.Upstream == "" {
		return Target{Namespace: cmp.Or(b.Service.Namespace, source.Namespace)}
	}
	return Target{b.Service.Namespace, cmp.Or(b.Service.Name, b.Upstream)}
}

// Targets returns the [Backend.Target] of b, followed by one for each of its other Addresses.
// Two backends can lead to the same server if they have a target in common.
func (b *Backend) Targets(source Source) []Target {
	targets := []Target{b.Target(source)}
	for _, address := range b.Addresses {
		if address != targets[0].Name {
			targets = append(targets, Target{Name: address})
		}
	}
	return targets
}

// exposedTargets returns the targets that stand for b: its own, and the one for all Services of
// its namespace.
func (b *Backend) exposedTargets() []Target {
	return append(b.Targets(Source{}), Target{Namespace: b.Service.Namespace})
}

// exposesTarget reports whether to is among the results of exposedTargets, without allocating them.
func (b *Backend) exposesTarget(to Target) bool {
	return to == b.Target(Source{}) || to == Target{Namespace: b.Service.Namespace} ||
		to.Namespace == "" && slices.Contains(b.Addresses, to.Name)
}

// targets iterates over the targets of all of e's Backends.
func (e *Entry) targets(yield func(Target) bool) {
	for i := range e.Backends {
		for _, to := range e.Backends[i].Targets(e.Source) {
			if !yield(to) {
				return
			}
		}
	}
}

// leadsTo reports whether one of e's Backends has a target.
func (e *Entry) leadsTo(to Target) bool {
	for own := range e.targets {
		if own == to {
			return true
		}
	}
	return false
}
