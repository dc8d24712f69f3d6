package convert

// The verdict on each object of the source.

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
)

// A Verdict says how one object was converted. It is equal in the output if both
// Difference and Review are empty.
type Verdict struct {
	Object     string
	Difference string   // a request that the output handles differently
	Review     []string // why a person has to look at it: mostly codes of findings
	// Unproved says why an equal object was only sampled. It is empty if there is a proof.
	Unproved string
}

// A Grade sums up a Verdict. A higher one is worse.
type Grade int

// The grades.
const (
	Proved Grade = iota
	Sampled
	NeedsPerson
	Different
)

func (g Grade) String() string {
	return [...]string{"proved", "only sampled", "needs a person", "different"}[g]
}

// Grade returns the grade of v.
func (v *Verdict) Grade() Grade {
	switch {
	case v.Difference != "":
		return Different
	case len(v.Review) > 0:
		return NeedsPerson
	case v.Unproved != "":
		return Sampled
	}
	return Proved
}

// Reason says why v has its grade. It is empty if there is a proof.
func (v *Verdict) Reason() string {
	return cmp.Or(v.Difference, strings.Join(v.Review, ", "), v.Unproved)
}

// Worst returns the worst grade of the verdicts. An incomplete result needs a person at least.
func (r *Result) Worst(verdicts []*Verdict) (worst Grade) {
	if r.Incomplete {
		worst = NeedsPerson
	}
	for _, v := range verdicts {
		worst = max(worst, v.Grade())
	}
	return worst
}

// Verdicts returns a verdict on each object that has routes or faults, by name.
func (r *Result) Verdicts() []*Verdict {
	var list []*Verdict
	byName := make(map[string]*Verdict)
	verdict := func(object string) *Verdict {
		if byName[object] == nil {
			byName[object] = &Verdict{Object: object}
			list = append(list, byName[object])
		}
		return byName[object]
	}
	review := func(v *Verdict, why string) {
		if !slices.Contains(v.Review, why) {
			v.Review = append(v.Review, why)
		}
	}
	for _, d := range r.Findings {
		if needsPerson(&d) {
			review(verdict(cmp.Or(d.Owner, d.At.File)), d.Code)
		}
	}
	owners := r.owners()
	for _, d := range r.Differences {
		for _, object := range owners(d.Site) {
			v := verdict(object)
			v.Difference = cmp.Or(v.Difference, d.String())
		}
	}
	compared := make(map[*Verdict]bool)
	for _, c := range r.parts {
		for _, s := range c.diff.A.Sites {
			for _, object := range owners(s) {
				v := verdict(object)
				compared[v] = compared[v] || c.diff.Reached(s)
				if c.refused[s] { // the finding names the route's source, but not its canaries
					review(v, string(CodeTarget))
				}
				hasInvalidBackend := slices.ContainsFunc(s.Entry.Backends, func(b ingress.Backend) bool { return b.Invalid })
				if s.Entry.Redirect == nil && len(v.Review) == 0 && hasInvalidBackend {
					review(v, "it answers 500")
				}
			}
		}
	}
	for _, in := range r.parts[0].set.Ingresses() {
		verdict(in.Source().String())
	}
	for _, v := range list {
		if !compared[v] && len(v.Review) == 0 {
			review(v, "no request reached it")
		}
	}
	for _, c := range r.parts {
		for s, reason := range c.unproved() {
			for _, object := range owners(s) {
				if v := verdict(object); v.Difference == "" && v.Review == nil {
					v.Unproved = cmp.Or(v.Unproved, reason)
				}
			}
		}
	}
	slices.SortFunc(list, func(a, b *Verdict) int { return cmp.Compare(a.Object, b.Object) })
	return list
}

// unproved yields the routes of the source that a gap concerns, each with its reason.
func (c *conversion) unproved() iter.Seq2[*engine.Site, string] {
	inSource := make(map[*engine.Site]bool)
	for _, s := range c.diff.A.Sites {
		inSource[s] = true
	}
	return func(yield func(*engine.Site, string) bool) {
		for _, g := range c.diff.Gaps {
			sites := g.Sites
			if len(sites) == 0 {
				sites = c.diff.A.Sites
			}
			for _, s := range sites {
				if !inSource[s] {
					s = c.originOf(s)
				}
				if s != nil && !yield(s, g.Reason) {
					return
				}
			}
		}
	}
}

// owners returns a function that lists the objects which a route was made of:
// its source, and the canaries that only contribute a backend to it.
func (r *Result) owners() func(*engine.Site) []string {
	type use struct{ namespace, host, service string }
	hasRoutes, canaries := make(map[ingress.Source]bool), make(map[use][]string)
	for _, c := range r.parts {
		for _, s := range c.diff.A.Sites {
			hasRoutes[s.Entry.Source.Object()] = true
		}
	}
	for _, in := range r.parts[0].set.Ingresses() {
		for _, rule := range in.Rules {
			for _, p := range rule.Paths {
				if object := in.Source(); p.Backend != nil && !hasRoutes[object] {
					u := use{object.Namespace, rule.Host, p.Backend.Service}
					canaries[u] = append(canaries[u], object.String())
				}
			}
		}
	}
	return func(s *engine.Site) []string {
		objects := []string{s.Entry.Source.Object().String()}
		for _, b := range s.Entry.Backends {
			objects = append(objects, canaries[use{b.Service.Namespace, s.Entry.Pattern.Host, b.Service.Name}]...)
		}
		return objects
	}
}
