package engine

// Coverage: which routes and actions some requests have met.

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
)

// A Coverage counts what requests exercise: a route that is chosen, and an
// action that runs and matches.
type Coverage struct {
	c     *Config
	units []Unit
	index map[unitKey]int
	hits  int // the units that were met

	redirects map[*ingress.Redirect]*rewrite.Program
}

// A Unit is a route or an action.
type Unit struct {
	What string // a route's pattern, or an action
	Of   string // the source of the route, or the number of a rule in its file
	At   *Position
	Hit  bool
}

type unitKey struct {
	site *Site
	part string // "": the route itself
	rule int
}

// NewCoverage returns a Coverage of c that has met nothing.
func NewCoverage(c *Config) *Coverage {
	v := &Coverage{c: c, index: make(map[unitKey]int), redirects: make(map[*ingress.Redirect]*rewrite.Program)}
	hosts := make(map[ingress.Source]string) // the first of each path
	for _, s := range c.Sites {
		e := s.Entry
		path, host := e.Source, strings.ToLower(e.Pattern.Host)
		path.Part = ""
		first, repeated := hosts[path]
		if !repeated {
			hosts[path] = host
		}
		inherited := repeated && path.Kind == "Ingress" && hostname.IsWider(first, host)
		if inherited || e.Source.Kind == ingress.KindController { // it is not the user's
			continue
		}
		if c.Rules == nil {
			v.add(unitKey{s, "", 0}, "route "+e.Pattern.String(), s, rewrite.Origin{})
		}
		v.rules(s, partRules, e.Rules)
		if e.Redirect != nil {
			v.rules(s, partRedirect, e.Redirect.Rules)
		}
		for i := range e.Backends {
			v.rules(s, partBackend(i), e.Backends[i].Rules)
		}
	}
	return v
}

func (v *Coverage) rules(s *Site, part string, rules []rewrite.Rule) {
	for i, r := range rules {
		v.add(unitKey{s, part, i}, r.Action.String(), s, r.Origin)
	}
}

func (v *Coverage) add(key unitKey, what string, s *Site, origin rewrite.Origin) {
	v.index[key] = len(v.units)
	of := cmp.Or(s.Entry.Source.String(), "rule "+strconv.Itoa(key.rule))
	v.units = append(v.units, Unit{What: what, Of: of, At: v.c.locate(s.Entry.Source, origin)})
}

// AddMissing adds units that no request can meet.
func (v *Coverage) AddMissing(units []Unit) { v.units = append(v.units, units...) }

// Config returns what v is about.
func (v *Coverage) Config() *Config { return v.c }

// Explain is Config.Explain, counted. It leaves out the routes and rules that do not get the
// request, and so takes no longer if there are many.
func (v *Coverage) Explain(r *Request) (*Explanation, error) { return v.c.explain(r, v) }

// Count counts a request for a rule file. It is faster than Explain.
func (v *Coverage) Count(r *Request) {
	u, err := r.Parse()
	if err != nil || new(rewrite.Input).Clean(&u, nil) != nil {
		return
	}
	for _, hook := range rewrite.Hooks() {
		steps := inrewrite.Matched(v.c.Rules.Program, hook, u)
		v.meet(v.c.Sites[0], partRules, steps)
		for _, step := range steps {
			if step.Err != nil {
				return
			}
			u = step.After
		}
	}
}

// HasMet reports whether a request has matched a rule of a rule file.
func (v *Coverage) HasMet(rule int) bool {
	return v.units[v.index[unitKey{v.c.Sites[0], partRules, rule}]].Hit
}

// meet counts a route, and the steps that have matched in one part of its entry.
func (v *Coverage) meet(s *Site, part string, steps []rewrite.Step) {
	v.hit(unitKey{s, "", 0})
	for _, step := range steps {
		v.hit(unitKey{s, part, step.Rule})
	}
}

// redirectProgram is Config.redirectProgram, which it calls once for each redirect.
func (v *Coverage) redirectProgram(r *ingress.Redirect) *rewrite.Program {
	if v.redirects[r] == nil {
		v.redirects[r] = v.c.redirectProgram(r)
	}
	return v.redirects[r]
}

func (v *Coverage) hit(key unitKey) {
	if i, ok := v.index[key]; ok && !v.units[i].Hit {
		v.units[i].Hit, v.hits = true, v.hits+1
	}
}

// Percent returns how much was met, 100 if there is nothing to meet.
func (v *Coverage) Percent() float64 {
	if len(v.units) == 0 {
		return 100
	}
	return 100 * float64(v.hits) / float64(len(v.units))
}

// Len returns the number of units.
func (v *Coverage) Len() int { return len(v.units) }

// Missed returns what no request has met.
func (v *Coverage) Missed() []Unit {
	var list []Unit
	for _, u := range v.units {
		if !u.Hit {
			list = append(list, u)
		}
	}
	return list
}
