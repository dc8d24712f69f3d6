package analysis

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/readdress/readdress/internal/ingress/insite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// This file compares two Sites, cell by cell.

// Compare decides whether a and b treat every request alike: its status or redirect, the
// backends and their shares, the URL that they get, the reverse mapping of their responses,
// and every [ingress.Setting]. Either Site may be nil.
//
// It finds one Difference for each pair of routes and each What. For ordinary
// configurations, the time is proportional to the number of routes.
func Compare(a, b *site.Site, opts *Options) Report[Difference] {
	c := &comparison{explorer: newProver(opts).explorer(a, b), replayer: newReplayer(a, b, opts), pairs: make(map[[2]*site.Route]*pair)}
	if c.layouts[0].Protected || c.layouts[1].Protected {
		c.assume(assumeSpelling)
	}
	if c.layouts[0].Limited || c.layouts[1].Limited {
		c.assume(assumeCounted)
	}
	if insite.HasRefusal(a) || insite.HasRefusal(b) {
		c.giveUp("", "a Site is refused, because its files may have lost a guard", nil)
	}
	for _, h := range c.hosts() {
		c.explore(h, c.visit)
	}
	report := c.prover.newReport(c.found)
	report.Examples = c.examples
	return report
}

// A comparison is the state of one call of Compare.
type comparison struct {
	*explorer
	*replayer
	pairs    map[[2]*site.Route]*pair
	found    []Difference
	examples []Request
}

// A pair records what was reported about two routes that share requests.
type pair struct {
	visited, undecided bool
	differsIn          []string
}

func (c *comparison) pair(routes [2]*site.Route) *pair {
	if c.pairs[routes] == nil {
		c.pairs[routes] = new(pair)
	}
	return c.pairs[routes]
}

// try replays a request, and reports whether it shows a difference between the given routes.
func (c *comparison) try(r Request, routes [2]*site.Route) bool {
	c.budget.Spend(50)
	d := c.replay(r)
	if p := c.pair(d.Routes); d.What != "" && !slices.Contains(p.differsIn, d.What) {
		p.differsIn, c.found = append(p.differsIn, d.What), append(c.found, d)
	}
	return d.What != "" && d.Routes == routes
}

// visit tries to prove that the winners of a cell treat its requests alike. If that fails, it
// replays the requests that may show a difference, and records a Gap if none does.
func (c *comparison) visit(at *cell) {
	if at.winners == [2]*site.Route{} {
		return
	}
	t := trial{explorer: c.explorer, cell: at, leadApart: c.leadApart(at)}
	t.run(c.profiles(at.winners))
	if t.unproved != "" && t.hasPatterns {
		t = trial{explorer: c.explorer, cell: at, thorough: true}
		t.run(c.profiles(at.winners))
	}
	p, r := c.pair(at.winners), at.request()
	shown := false
	if t.unproved != "" || !p.visited || c.budget.Exhausted() {
		shown = c.try(r, at.winners)
	}
	if !p.visited {
		p.visited = true
		c.examples = append(c.examples, r)
		c.trySpellings(r, at.winners)
	}
	if t.unproved == "" || c.budget.Exhausted() {
		return
	}
	for _, suspect := range t.suspects {
		differs := c.try(suspect, at.winners)
		shown = shown || differs
	}
	if !shown { // both sides may have refused the simplest path
		for _, end := range []string{"x", "/x"} {
			shown = c.try(r.withPath(r.URL.Path+end), at.winners)
			if shown {
				break
			}
		}
	}
	if !shown && !p.undecided {
		routes := slices.DeleteFunc(slices.Clone(at.winners[:]), func(r *site.Route) bool { return r == nil })
		p.undecided = true
		c.gaps = append(c.gaps, Gap{Host: at.host.pattern, Reason: t.unproved, Routes: routes})
	}
}

// leadApart reports whether both winners redirect by rewrite rules, and a replay of the cell's
// example request already shows different locations. An attempt at a proof would then be wasted.
func (c *comparison) leadApart(at *cell) bool {
	a, b := at.redirects()
	if a == nil || len(a.Rules) == 0 || reflect.DeepEqual(a.Rules, b.Rules) {
		return false
	}
	d := c.replay(at.request())
	return d.What == "location" && d.Routes == at.winners
}

// trySpellings replays r with a few disguised paths, such as //admin and /admin%2fx, which proofs
// do not cover. They matter if a route is guarded or closed, or if the Sites clean URLs
// differently.
func (c *comparison) trySpellings(r Request, routes [2]*site.Route) {
	isProtected := func(r *site.Route) bool { return r != nil && r.Entry.Protection() >= ingress.AllInvalid }
	if c.inputsDiffer || slices.ContainsFunc(routes[:], isProtected) {
		path := r.URL.Path
		for _, spelling := range []string{"/" + path, path + "%2fx", path + ";x", path + "/./%61"} {
			c.try(r.withPath(spelling), routes)
		}
	}
}

// A trial tries to prove that the winners of a cell treat all its requests alike. It builds and
// compares their outcomes as a replay does. But where a replay has the rewritten URL of one
// request, a trial has a label that stands for the rewrite of all requests; see classify.
type trial struct {
	*explorer
	*cell
	hasPatterns bool        // a winner redirects by a regular expression on the whole URL
	thorough    bool        // analyze such expressions even if both sides have the same
	leadApart   bool        // the redirects are known to differ, so no automata are built for them
	classes     []rewriting // one rewriting for each label that classify has given out

	unproved string    // why there is no proof, or empty if there is one
	rewrites string    // why classify could not prove two rewritings equal
	suspects []Request // requests to replay, because they may show a difference
}

func (t *trial) run(profiles *[2]profile) {
	var redirects [2]*ingress.Redirect
	var redirected, served [2]outcome
	scheme := t.base.URL.Scheme
	for side := range profiles {
		p := &profiles[side]
		redirects[side] = new(ingress.Redirect)
		if p.Route != nil && p.Entry.Redirect != nil {
			r := t.withoutPattern(p.Entry.Redirect)
			redirects[side] = r
			redirected[side] = p.answer(redirectStatus(r, t.cell), scheme, aspect{"location", t.location(p.Entry, r)})
			if r.Pattern == "" {
				served[side] = redirected[side]
				continue
			}
			t.hasPatterns = true
		}
		served[side] = p.serve(scheme, func(backend int) []aspect { return t.sent(p, backend) })
	}
	t.require(served, redirected[0].status != 0 && redirects[0].Pattern == "")
	if !t.hasPatterns {
		return
	}
	mayRedirect := t.comparePatterns(redirects[0], redirects[1])
	if mayRedirect {
		t.require(redirected, true)
	}
}

// require records in t.unproved that there is no proof if the two outcomes differ, or if the CORS
// policies of the winners permit different things.
func (t *trial) require(o [2]outcome, redirected bool) {
	if what, _ := t.opts.difference(o[0], o[1]); what != "" {
		t.unproved = cmp.Or(t.unproved, t.rewrites, "the routes may differ in "+what+", but no request was found that shows it")
	}
	if t.opts.URLsOnly {
		return
	}
	if suspects := t.compareCORS(t.winners, t.request(), redirected); suspects != nil {
		t.unproved, t.suspects = cmp.Or(t.unproved, "the CORS policies differ, but no request was found that shows it"), append(t.suspects, suspects...)
	}
}

// sent returns the aspects that stand for the URLs which a backend gets, as labels from classify.
// The URL before the backend's own rules counts too if something else can see it: a variable in a
// setting, SendPrefix, a mirror or an error page.
func (t *trial) sent(p *profile, backend int) []aspect {
	e, start := p.Entry, endpoint{t.base.URL.Scheme, asSent}
	list := []aspect{{"path", t.classify(rewriting{chain: chainTo(p.Route, backend), start: start}, p.reverse)}}
	hasVariables := slices.ContainsFunc(p.backends[backend], func(a aspect) bool { return strings.Contains(a.text, "$") })
	if hasVariables || e.SendPrefix || len(e.Mirrors)+len(e.ErrorPages) > 0 {
		list = append(list, aspect{"the URL before the backend's rules", t.classify(rewriting{chain: chainTo(p.Route, -1), start: start}, e.SendPrefix)})
	}
	return list
}

// classify returns a label for r, such as "class 0", so that rewrites can be compared as text like
// any other setting. r gets the label of an earlier rewriting if the two are proved to make the
// same URL of every request in the cell and, if reverse is set, to map responses back alike.
// Otherwise it gets a new label, and the requests that may tell it from the earlier ones are added
// to t.suspects.
//
// For example, TrimPathPrefix("/api") and StripPathSegments(1) get the same label in a cell whose
// paths are all under /api.
func (t *trial) classify(r rewriting, reverse bool) string {
	for i, known := range t.classes {
		if known.redirect != r.redirect {
			continue
		}
		d := t.compareRewritings(question{[2]rewriting{known, r}, scope{paths: t.paths, host: t.host.pattern, reverse: reverse}})
		if d.reason == "" {
			return "class " + strconv.Itoa(i)
		}
		t.rewrites = d.reason
		t.suspects = append(t.suspects, d.requests(t.request())...)
	}
	t.classes = append(t.classes, r)
	return "class " + strconv.Itoa(len(t.classes)-1)
}
