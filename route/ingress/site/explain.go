package site

// This file gives the reasons for a decision.

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// An Explanation is the decision for one request together with its reasons.
type Explanation struct {
	Decision Decision
	// Lookups are the searches for a route, in order. There are none if the URL is
	// refused at once, or if no listener takes the request.
	Lookups []Lookup
	// Steps trace the AfterLocation rules of the route.
	Steps []rewrite.Step
	// ForwardSteps trace the rules of each backend, by its index for [Decision.Forward].
	// The list is empty unless Decision.Status is 0.
	ForwardSteps [][]rewrite.Step
}

// A Lookup is one search in the table of a Site.
type Lookup struct {
	Site       *Site // one of the [Site.Parts], such as that of a listener
	URL        rewrite.URL
	Candidates []Candidate // the routes of the URL's host, best first
	Chosen     *Route      // nil if none of them gets the request
	// Steps trace the BeforeLocation rules of Chosen. If they change the URL, the
	// next Lookup searches the same table for the result.
	Steps []rewrite.Step
}

// A Candidate is a route that a [Lookup] has considered.
type Candidate struct {
	Route   *Route
	Outcome route.Candidate
	Reason  string // why it lost, for people; empty if it was chosen
}

// LostGuard is the route.Code of a route that is the best of its table, but yields to a
// guarded or closed route of a later one, as [Join] describes.
const LostGuard = "guard"

// Explain decides on r as [Site.Decide] does, and says why. It takes no turn of a
// split, so it is safe to call on a Site that is serving. It allocates, and takes time
// linear in the routes of the request's host.
func (s *Site) Explain(r Request) *Explanation { return s.ExplainFor(netip.Addr{}, r) }

// ExplainFor is like [Site.Explain], with the client's address of [Site.DecideFor].
func (s *Site) ExplainFor(client netip.Addr, r Request) *Explanation {
	return s.explain(client, r, false)
}

// An explainer fills in an Explanation.
type explainer struct {
	*Explanation
	brief bool // see insite.ExplainBriefly
}

func (s *Site) explain(client netip.Addr, r Request, brief bool) *Explanation {
	x := explainer{new(Explanation), brief}
	d := &x.Decision
	s.DecideFor(client, d, r, nil)
	for part := range s.Parts(r) {
		if x.search(part, &r) {
			break
		}
	}
	if d.Rewritten == (rewrite.URL{}) {
		return x.Explanation
	}
	x.Steps = x.trace(d.Route.program(), rewrite.AfterLocation, d.located)
	for i := range d.backends() {
		x.ForwardSteps = append(x.ForwardSteps, x.trace(d.Route.Compiled.Forward[i], rewrite.Forward, d.Rewritten))
	}
	return x.Explanation
}

// trace returns the steps of a hook. If the rules refuse u, the last step has the error.
func (x explainer) trace(p *rewrite.Program, hook rewrite.Hook, u rewrite.URL) []rewrite.Step {
	if x.brief {
		return inrewrite.Matched(p, hook, u)
	}
	steps, _, _ := p.Explain(hook, u)
	return steps
}

// search repeats the lookups in one table, and reports whether that table decides.
func (x explainer) search(s *Site, r *Request) bool {
	var own Decision
	err := s.lookup(&own, r, nil)
	if own.Client == (rewrite.URL{}) {
		return true
	}
	l := x.addLookup(s, own.Client, r)
	if l.Chosen != nil {
		l.Steps = x.trace(l.Chosen.program(), rewrite.BeforeLocation, l.URL)
		if n := len(l.Steps); n > 0 && l.Steps[n-1].Err == nil && l.Steps[n-1].After != l.URL {
			l = x.addLookup(s, l.Steps[n-1].After, r)
		}
	}
	if winner := x.Decision.Route; err == nil && winner != nil && winner != own.Route {
		l.yieldTo(winner)
		return false
	}
	return err != route.ErrNoRoute
}

func (x explainer) addLookup(s *Site, u rewrite.URL, r *Request) *Lookup {
	x.Lookups = append(x.Lookups, Lookup{Site: s, URL: u})
	l := &x.Lookups[len(x.Lookups)-1]
	if x.brief {
		l.Chosen, _ = s.table.Match(&u, r.Header)
		return l
	}
	var chosen route.Pattern
	for c := range s.table.Explain(&u, r.Header) {
		if c.Code == route.Chosen {
			l.Chosen, chosen = s.routes[c.Route], c.Pattern
		}
		l.Candidates = append(l.Candidates, Candidate{s.routes[c.Route], c, whyLost(c, chosen)})
	}
	return l
}

func (l *Lookup) yieldTo(winner *Route) {
	for i := range l.Candidates {
		if c := &l.Candidates[i]; c.Route == l.Chosen {
			c.Reason = "the path is guarded or closed, so its own route " + winner.label() + " decides"
			c.Outcome.Code, c.Outcome.Detail = LostGuard, c.Reason
		}
	}
	l.Chosen = nil
}

func whyLost(c route.Candidate, chosen route.Pattern) string {
	switch c.Code {
	case route.LostPath:
		return "the path does not match"
	case route.LostScheme, route.LostMethod:
		return fmt.Sprintf("the %s %s", c.Code, c.Detail)
	case route.LostHeader, route.LostCookie, route.LostQuery:
		return fmt.Sprintf("a %s condition fails: %s", c.Code, c.Detail)
	case route.LostRank:
		return "it matches too, but " + advantage(chosen, c.Pattern)
	case route.LostHost:
		return "it matches, but only the routes of a more specific host are tried"
	case route.LostConflict:
		return "an earlier route has the same path and conditions"
	case route.LostEnd:
		return "it matches, but the request was refused before it was tried"
	}
	return c.Detail
}

// advantage names the rule of precedence that puts a before b.
func advantage(a, b route.Pattern) string {
	switch {
	case a.Host != b.Host:
		return "a more specific host wins"
	case a.Priority != b.Priority:
		return "a higher priority wins"
	case a.Type == b.Type && a.Path == b.Path:
		return "a route with the same path wins by its conditions or its order"
	case a.Type == route.Exact:
		return "an exact path wins"
	case a.Type == route.RegexFirst, a.Type == route.Regex:
		return "a regular expression is tried before it"
	case b.Type == route.Regex:
		return "prefixes are tried before it"
	case a.Type == route.Template && b.Type == route.Template && isTie(a, b):
		return "a route with an equally specific path wins by its conditions or its order"
	}
	return "a more specific path wins"
}

// isTie reports whether a, which a table has tried before b, would lose if it were declared after it.
func isTie(a, b route.Pattern) bool {
	return route.Order([]route.Route[bool]{{Pattern: b}, {Pattern: a}}, nil)[0] == 0
}

// label returns the pattern of r, and its source if it has one.
func (r *Route) label() string {
	if source := r.Entry.Source.String(); source != "" {
		return r.Entry.Pattern.String() + " of " + source
	}
	return r.Entry.Pattern.String()
}

// String returns the outcome in one line, followed by a line for each candidate, rule,
// setting and backend. The wording may change.
func (x *Explanation) String() string {
	d, lines := &x.Decision, []string{x.outcome()}
	add := func(label, format string, args ...any) {
		lines = append(lines, fmt.Sprintf("%-9s", label)+fmt.Sprintf(format, args...))
	}
	addSteps := func(label string, steps []rewrite.Step) {
		for _, s := range steps {
			add(label, "%s", describeStep(s))
		}
	}
	for _, l := range x.Lookups {
		for _, c := range l.Candidates {
			if c.Route == l.Chosen {
				add("route", "%s", c.Route.label())
			} else {
				add("  lost", "%s: %s", c.Route.label(), c.Reason)
			}
		}
		addSteps("rule", l.Steps)
	}
	addSteps("rule", x.Steps)
	if d.Route != nil {
		for _, s := range d.Route.Entry.Settings() {
			add("setting", "%s: %s", s.Name, s.Text)
		}
	}
	for _, l := range d.OtherLimits() {
		add("limit", "%v, because a backend may read the request as one for %s", l.Policy, l.Route.label())
	}
	for i, steps := range x.ForwardSteps {
		add("backend", "weight %d: %s", d.Route.Entry.Backends[i].Weight, d.describeForward(i))
		addSteps("  rule", steps)
	}
	return strings.Join(lines, "\n")
}

func (x *Explanation) outcome() string {
	d, o := &x.Decision, x.Decision.Outcome(0)
	switch {
	case d.Location != "":
		return fmt.Sprintf("redirected with %d to %s", d.Status, d.Location)
	case d.Status == statusNotFound && len(x.Lookups) == 0:
		return "answered with 404: no listener takes this port and host"
	case d.Err != nil:
		return fmt.Sprintf("answered with %d: %v", d.Status, d.Err)
	case d.Status != 0:
		return fmt.Sprintf("answered with %d: the request is a CORS preflight", d.Status)
	case d.Route.Entry.Closed != "":
		return fmt.Sprintf("answered with %d: the route is closed because of %s", o.Status, d.Route.Entry.Closed)
	case o.Picked < 0 && o.Forwards != nil:
		weighted := slices.DeleteFunc(o.Forwards, func(f Forward) bool { return f.Backend.Weight == 0 })
		return fmt.Sprintf("split between %d backends", len(weighted))
	}
	return d.describeForward(o.Picked)
}

func (d *Decision) describeForward(i int) string {
	f := d.Forward(i, nil)
	if f.Status != 0 {
		return fmt.Sprintf("answered with %d: %v", f.Status, f.Err)
	}
	return fmt.Sprintf("forwarded as %v to %s", f.URL, cmp.Or(strings.Join(f.Backend.Addresses, " or "), f.Backend.Upstream))
}

func describeStep(s rewrite.Step) string {
	what := "the check of the result"
	if s.Rule >= 0 {
		what = s.Action.String()
	}
	switch {
	case s.Err != nil:
		return fmt.Sprintf("%s refuses the URL: %v", what, s.Err)
	case s.Before == s.After:
		return fmt.Sprintf("%s changes nothing (%s)", what, s.Code)
	}
	return fmt.Sprintf("%s gives %v", what, s.After)
}
