package unread

// This file describes what depends on several Ingresses at once.

import (
	"crypto/sha256"
	"fmt"
	"slices"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/ingress/traits"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/policy"
)

// winners returns the unread annotations of the oldest Ingress, where a newer one for the same host
// or Service has another value. A controller may apply only one of them, so their age matters.
func (x *Index) winners() (fields []Field) {
	all, first, contested := make(map[ingress.Source]*ingress.Ingress), make(map[string]Field), make(map[string]bool)
	for _, in := range x.config.Set.Ingresses() {
		all[in.Source()] = in
	}
	for _, d := range x.config.Decisions { // the oldest first
		o := x.objects[d.Ingress]
		if o == nil || d.Rewriter == "" {
			continue
		}
		scopes := scopesOf(all[d.Ingress])
		for _, l := range x.leavesOf(o, noRule) {
			for i := 0; i < len(scopes) && !l.exact && o.Annotations[l.path] != ""; i++ {
				f := Field{Of: d.Ingress, Derived: true, Name: "its age, which decides " + l.path, key: scopes[i] + " " + l.key, value: l.value}
				if oldest, ok := first[f.key]; !ok {
					first[f.key] = f
				} else if oldest.value != f.value && !contested[f.key] {
					fields, contested[f.key] = append(fields, oldest), true
				}
			}
		}
	}
	return fields
}

const whyRival = "only its name decides between it and another object, whereas a cluster prefers the older, so remove the conflict first"

// rivalsByName returns the objects that another one is in the way of, and those others, unless the files show
// which is older. Any change to a loser may be served, and a winner that is renamed becomes the newest.
func (x *Index) rivalsByName() (losers, winners map[ingress.Source]bool) {
	dated := x.config.Dated()
	for _, p := range x.config.Problems {
		isContest := traits.Has(p.Code, traits.Rivalry) && !traits.Has(p.Code, traits.Quirk) // a quirk applies whatever the ages are
		for i := 0; i < len(p.Related) && isContest; i++ {
			loser, winner := p.Source.Object(), p.Related[i].Object()
			isDecided := dated[loser] && dated[winner]
			if loser != winner && loser.Kind == winner.Kind && !isDecided && !x.config.Apart(p.Source, p.Related[i]) {
				put(&losers, loser)
				put(&winners, winner)
			}
		}
	}
	return losers, winners
}

// scopesOf returns the hosts and the Services of an Ingress.
func scopesOf(in *ingress.Ingress) (scopes []string) {
	for _, rule := range in.Rules {
		scopes = append(scopes, "host "+rule.Host)
		for _, p := range rule.Paths {
			if p.Backend != nil {
				scopes = append(scopes, "Service "+in.Source().Namespace+"/"+p.Backend.Service)
			}
		}
	}
	slices.Sort(scopes)
	return slices.Compact(scopes)
}

// scopeOf returns the name of the counters of a limit, or "". Even if each route has its own, a new path
// lets a client send more.
func scopeOf(p policy.Policy) string {
	var limit policy.Limit
	switch spec := p.Spec.(type) {
	case *policy.RateLimit:
		limit = spec.Limit
	case *policy.ConnectionLimit:
		limit = spec.Limit
	}
	return limit.Scope
}

func (x *Index) indexLimits() {
	paths := make(map[string][]string)
	for _, s := range x.config.Sites {
		for _, p := range s.Entry.Policies {
			if scope := scopeOf(p); scope != "" {
				paths[scope] = append(paths[scope], s.Entry.Pattern.Host+s.Entry.Pattern.Path)
			}
		}
	}
	x.limited = make(map[string]string)
	for scope, list := range paths {
		slices.Sort(list)
		x.limited[scope] = fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", slices.Compact(list))))
	}
}

// sharedLimits tells which paths count towards the limits of a route. A policy has only a name for them.
func (x *Index) sharedLimits(s *engine.Site) (fields []Field) {
	const name = "the paths that share a limit"
	for _, p := range s.Entry.Policies {
		if scope := scopeOf(p); scope != "" {
			fields = append(fields, Field{Of: s.Entry.Source.Object(), Name: name, key: name, value: x.limited[scope]})
		}
	}
	return fields
}
