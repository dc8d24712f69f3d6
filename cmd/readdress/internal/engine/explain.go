package engine

// Explain: Run, with what every part of the engine says about itself.

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/internal/inspect/inrewrite"
	"github.com/readdress/readdress/internal/text/hostname"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// Explain returns the answer to a request and its reasons. The error says that
// its URL is none.
func (c *Config) Explain(r *Request) (*Explanation, error) { return c.explain(r, nil) }

// explain is Explain if v is nil. Otherwise it counts what the request meets, and leaves out the
// routes, rules and objects that it does not meet, so that their number does not matter.
func (c *Config) explain(r *Request, v *Coverage) (*Explanation, error) {
	u, err := r.Parse()
	if err != nil {
		return nil, err
	}
	x := &Explanation{Method: r.method(), URL: u.String(), NetHTTP: r.netHTTP(u), coverage: v}
	request := r.forSite(u)
	var trace *site.Explanation
	if v == nil {
		trace = c.site.ExplainFor(r.Client, request)
	} else {
		trace = insite.ExplainBriefly(c.site, r.Client, request)
	}
	a := c.answer(&trace.Decision, request, r.Key)
	client := x.show(&a, u)
	if c.Rules != nil {
		c.explainRules(x, trace)
		return x, nil
	}
	if client != (rewrite.URL{}) {
		c.explainRoute(x, r, trace)
		if c.Entries == nil && v == nil { // no dialect reads entries
			c.explainClaims(x, a.Site)
		}
	}
	if a.Site != nil {
		e := a.Site.Entry
		x.entry, x.Route = e, new(c.place(e.Pattern, e.Source))
		c.explainRedirect(x, a, client)
		x.ResponseHeaders = headerOps(a.ResponseHeaders)
		x.explainForwarding(&a)
		if a.decision.Status == 0 && e.Closed == "" {
			x.met = e.Policies
		}
	}
	c.explainBackends(x, a, trace)
	if a.Site != nil {
		c.explainPolicies(x, &a, r.Client)
		c.explainOtherLimits(x, a.decision)
	}
	return x, nil
}

// show adds the answer to a request for u, and returns the URL after cleaning.
func (x *Explanation) show(a *Answer, u rewrite.URL) rewrite.URL {
	x.routed = a.decision.Client
	if x.routed == (rewrite.URL{}) {
		x.Hint = hint(u)
	} else if x.routed != u {
		x.Cleaned = x.routed.String()
	}
	x.Status, x.Location = a.Status, a.Location
	if a.Err != nil {
		x.Error = a.Err.Error()
	}
	if errors.Is(a.decision.Err, route.ErrNoRoute) {
		x.Error = route.ErrNoRoute.Error()
	}
	if a.Picked >= 0 && a.Status == 0 {
		x.Forwarded = a.Targets[a.Picked].URL()
	}
	return x.routed
}

// explainRoute adds names and positions to the lookups and steps of a trace.
func (c *Config) explainRoute(x *Explanation, r *Request, trace *site.Explanation) {
	d := &trace.Decision
	for _, t := range c.tablesFor(d.Client, r) {
		if t.routes == nil { // it stands for the listener that is missing
			x.Lookups = append(x.Lookups, Lookup{Table: t.name, Listener: t.listener, URL: d.Client.String()})
		}
		last := false
		for _, l := range trace.Lookups {
			last = l.Site == t.routes
			if last {
				c.addLookup(x, t, l)
			}
		}
		if last {
			break
		}
	}
	if d.Route != nil {
		x.Steps = append(x.Steps, c.steps(x, c.siteOf[d.Route], partRules, rewrite.AfterLocation, trace.Steps)...)
	}
}

func (c *Config) addLookup(x *Explanation, t *table, from site.Lookup) {
	l := Lookup{Table: t.name, Listener: t.listener, URL: from.URL.String()}
	for _, candidate := range from.Candidates {
		l.Candidates = append(l.Candidates, Candidate{
			Place: c.place(candidate.Outcome.Pattern, candidate.Route.Entry.Source),
			Code:  string(candidate.Outcome.Code), Detail: t.named(candidate.Outcome.Detail), Reason: candidate.Reason,
		})
	}
	x.Lookups = append(x.Lookups, l)
	if from.Chosen != nil {
		x.Steps = append(x.Steps, c.steps(x, c.siteOf[from.Chosen], partRules, rewrite.BeforeLocation, from.Steps)...)
	}
}

// The lists of rules of an entry.
const (
	partRules    = "rules"
	partRedirect = "redirect"
)

func partBackend(i int) string { return "backend " + strconv.Itoa(i) }

var routeNumber = regexp.MustCompile(`\broute (\d+)\b`)

// named replaces the numbers of routes by where they come from.
func (t *table) named(detail string) string {
	return routeNumber.ReplaceAllStringFunc(detail, func(text string) string {
		i, err := strconv.Atoi(strings.TrimPrefix(text, "route "))
		if err != nil || i >= len(t.sites) {
			return text
		}
		return t.sites[i].Entry.Source.String()
	})
}

// steps describes the steps of one part of an entry. The part is empty for a backend that the
// request does not go to.
func (c *Config) steps(x *Explanation, s *Site, part string, hook rewrite.Hook, list []rewrite.Step) []Step {
	if x.coverage != nil && part != "" {
		x.coverage.meet(s, part, list)
	}
	out := Steps(hook, list)
	for i, from := range list {
		if from.Rule >= 0 {
			out[i].At = c.locate(s.Entry.Source, from.Origin)
		}
	}
	return out
}

// Steps returns what Program.Explain says, without positions.
func Steps(hook rewrite.Hook, list []rewrite.Step) []Step {
	var out []Step
	for _, from := range list {
		step := Step{
			Hook: hook.String(), Code: string(from.Code), Before: from.Before.String(), After: from.After.String(), Origin: from.Origin.Key,
		}
		if from.Action.Op() != 0 {
			step.Action = from.Action.String()
		}
		if from.Err != nil {
			step.Error = from.Err.Error()
		}
		out = append(out, step)
	}
	return out
}

// readers are the packages that read what is no Ingress.
var readers = map[string]string{"HTTPRoute": "gateway", "HTTPProxy": "contour"}

// explainClaims says who got the objects of the route that was chosen, or, if
// there is none, of all that were looked at, or of all.
func (c *Config) explainClaims(x *Explanation, s *Site) {
	about := make(map[string]bool)
	for _, l := range x.Lookups {
		for _, candidate := range l.Candidates {
			if s == nil || candidate.Code == string(route.Chosen) {
				about[candidate.Source] = true
			}
		}
	}
	objects := make(map[ingress.Source]bool)
	for _, other := range c.Sites {
		if about[other.Entry.Source.String()] {
			objects[other.Entry.Source.Object()] = true
		}
	}
	all := len(objects) == 0
	for _, d := range c.Decisions {
		if all || objects[d.Ingress] {
			x.Claims = append(x.Claims, Claim{d.Ingress.String(), d.Class, d.Rewriter, c.locate(d.Ingress, rewrite.Origin{})})
		}
		delete(objects, d.Ingress)
	}
	others := slices.SortedFunc(maps.Keys(objects), func(a, b ingress.Source) int { return strings.Compare(a.String(), b.String()) })
	for _, object := range others {
		if object.Kind == "Ingress" {
			continue // it was rejected before any dialect saw it, and is among x.Dropped
		}
		x.Claims = append(x.Claims, Claim{Object: object.String(), Rewriter: readers[object.Kind], At: c.locate(object, rewrite.Origin{})})
	}
}

func (c *Config) explainRedirect(x *Explanation, a Answer, client rewrite.URL) {
	r := a.Site.Entry.Redirect
	if r == nil {
		return
	}
	x.Redirect = &Redirect{Status: a.Status}
	if a.Location == "" {
		x.Redirect.Status = 0
	}
	switch {
	case r.Location != "":
		x.Redirect.How = "to " + r.Location
	case r.FromQuery != "":
		x.Redirect.How = "to what the query parameter " + r.FromQuery + " says"
	case r.Pattern != "":
		x.Redirect.How = fmt.Sprintf("where %s matches the URL, to %s", r.Pattern, r.Template)
	default:
		x.Redirect.How = "to the rewritten URL"
		if r.ListenerPort {
			x.Redirect.How += ", with the port of the listener"
		} else if c.Entries != nil && losesDefaultPort(client, a.Location) {
			x.Redirect.How += ", without the default port of " + client.Scheme
		}
		var steps []rewrite.Step
		if x.coverage != nil {
			steps = inrewrite.Matched(x.coverage.redirectProgram(r), rewrite.AfterLocation, client)
		} else {
			steps, _, _ = c.redirectProgram(r).Explain(rewrite.AfterLocation, client)
		}
		x.Redirect.Steps = c.steps(x, a.Site, partRedirect, rewrite.AfterLocation, steps)
	}
}

// losesDefaultPort reports whether a location has another scheme than the client's URL, and lacks
// the default port that this has spelled out. No step of the rules need show that.
func losesDefaultPort(client rewrite.URL, location string) bool {
	to, err := rewrite.Parse(location)
	_, before := hostname.Split(client.Host)
	_, after := hostname.Split(to.Host)
	return err == nil && to.Scheme != client.Scheme && before == hostname.DefaultPort(client.Scheme) && after == ""
}

func (c *Config) redirectProgram(r *ingress.Redirect) *rewrite.Program {
	p, _ := rewrite.Compile(r.Rules, c.rewrite) // Build has compiled them
	return p
}

func (c *Config) explainBackends(x *Explanation, a Answer, trace *site.Explanation) {
	for i := range a.Targets {
		from := &a.Targets[i]
		b := &a.Site.Entry.Backends[i]
		to := Backend{
			Name: from.Backend, Percent: float64(from.Percent) / 100, Weight: from.Weight, Status: from.Status,
			RequestHeaders: headerOps(b.RequestHeaders), ResponseHeaders: headerOps(b.ResponseHeaders),
		}
		if to.Status == 0 {
			to.Upstream, to.Forwarded = from.Scheme+"://"+from.Address, from.URL()
			to.Protocol = string(b.Protocol)
			for _, address := range b.Addresses {
				to.Addresses = append(to.Addresses, from.Scheme+"://"+address)
			}
		}
		if from.Err != nil {
			to.Error = from.Err.Error()
		}
		part := partBackend(i)
		if a.Picked >= 0 && a.Picked != i {
			part = ""
		}
		to.Steps = c.steps(x, a.Site, part, rewrite.Forward, trace.ForwardSteps[i])
		x.Backends = append(x.Backends, to)
		if i == a.Picked {
			x.Picked, x.Upstream = to.Name, to.Upstream
		}
	}
}

func (c *Config) place(p route.Pattern, s ingress.Source) Place {
	priority := p.Priority
	p.Priority = 0 // it has a field of its own
	return Place{p.String(), priority, s.String(), c.locate(s, rewrite.Origin{})}
}
