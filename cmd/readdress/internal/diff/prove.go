package diff

// This file finds out whether two configurations, A and B, treat all requests alike. The entry point is Diff.Run.
// A configuration is a set of manifests, or else a file of rewrite rules (Rules != nil). A "site" is a route of it.
//
// Package analysis first tries a proof. If A sends /api to the Service v1 and B sends it to v2, the analysis finds
// a request that shows this. What it cannot decide becomes a Gap, which is "sampled": generated requests look for
// a difference there. Three methods send a request to both sides, and each does more than the one before:
//
//	d.askBoth      returns how the answers differ
//	d.markReached  notes which sites the request has reached
//	d.Compare      also counts the request, and records a difference
//
// Run compares only the routes. Listeners, unread fields and other objects are compared after it and may add
// gaps, so Proved is final only then. CompareInput needs the pairs of sites that Run has reached.

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Gap is a part of the configurations that was at most sampled.
type Gap struct {
	Host, Reason string
	Sites        []*engine.Site // of both sides; none if the gap concerns all
	Unexplored   bool           // it is not known which requests the sites get
}

// A Sample says which requests to generate. The zero value is the default.
type Sample struct {
	N        int // 0 for enough
	Seed     uint64
	Port     int                   // of the listener, or 0
	Progress func(done, total int) // may be nil
}

// Run compares A and B for all requests. Unless s asks for a number of requests, it generates them only for the
// gaps. Rule files always get them, because the proof does not tell which of their rules a request can match.
func (d *Diff) Run(s Sample) error {
	earlierGaps := len(d.Gaps) // the gaps from before the proof get no requests, which could not settle them
	report := d.prove(s.Port)
	// Choose the routes from which to generate requests: all, unless a case below takes a smaller copy of each side.
	// The requests still run against the whole of d.A and d.B. n is their number, or 0 for enough.
	// runExample sends the example requests that the analysis returns. They are counted only in the usual case,
	// in which they may be the only requests.
	toSampleA, toSampleB, runExample, n := d.A, d.B, d.markReached, s.N
	switch {
	case isLongList(toSampleA) || isLongList(toSampleB): // rare: too many rules to sample them all
		rules := maxSampledRules
		if s.N == 0 && report.Verdict != analysis.Undecided {
			rules, n = rulesIfDecided, requestsIfDecided
		}
		toSampleA, toSampleB = excerpt(toSampleA, toSampleB, rules), excerpt(toSampleB, toSampleA, rules)
	case s.N == 0 && toSampleA.Rules == nil && toSampleB.Rules == nil: // the usual case: manifests, so only the gaps
		toSampleA, toSampleB, runExample = undecided(toSampleA, d.Gaps[earlierGaps:]), undecided(toSampleB, d.Gaps[earlierGaps:]), d.Compare
	}
	if toSampleA == d.A || len(toSampleA.Sites)+len(toSampleB.Sites) > 0 { // skip only if the copies are empty
		if err := d.sample(NewGenerator(toSampleA, toSampleB, s.Seed), n, s); err != nil {
			return err
		}
	}
	if err := d.tryEachRule(s); err != nil { // only for a long list, whose sample has left rules out
		return err
	}
	for _, example := range report.Examples {
		if err := runExample(new(engine.RequestOf(example))); err != nil {
			return err
		}
	}
	// Last, confirm each difference that the analysis has found, such as that for /api, by running its request.
	for _, found := range report.Found {
		r := engine.RequestOf(found.Request)
		result, err := d.askBoth(&r)
		// If the request shows no difference (What is empty), a doubt remains, unless a conversion excuses it.
		if err == nil && result.What == "" && (d.Converted == nil || !d.Converted.Excuses(result.A, result.B)) {
			d.Gaps = append(d.Gaps, Gap{Reason: "the two may differ for " + r.String()})
		}
		if err == nil && d.byWay[result.Way] == nil { // record it, unless these sites have differed in this respect before
			err = d.Compare(&r)
		}
		if err != nil {
			return err
		}
	}
	d.proved = true // Proved also requires that there are no gaps or differences
	d.addUncompared(s.Port)
	return nil
}

// sample compares n requests of a generator or, if n is 0, as many as the generator recommends.
func (d *Diff) sample(g *Generator, n int, s Sample) error {
	n, done := cmp.Or(n, g.Enough()), 0
	for r := range g.Requests(n) {
		r.ListenerPort = s.Port
		if err := d.Compare(&r); err != nil {
			return err
		}
		done++
		if s.Progress != nil {
			s.Progress(done, n)
		}
	}
	return nil
}

// Proved reports whether Run has shown that no request is treated differently.
func (r *Result) Proved() bool { return r.proved && r.Different == 0 && len(r.Gaps) == 0 }

func (d *Diff) options(port int) *analysis.Options {
	return &analysis.Options{Port: cmp.Or(port, -1), URLsOnly: d.A.RewritesOnly || d.B.RewritesOnly, Ignore: d.ignore}
}

// prove runs the analysis, and records its assumptions and gaps. d.doubt drops a gap that no edit from A to B
// can affect.
func (d *Diff) prove(port int) (report analysis.Report[analysis.Difference]) {
	switch {
	case d.A.Rules != nil && d.B.Rules != nil:
		report = analysis.ComparePrograms(d.A.Rules.Program, d.B.Rules.Program, d.options(port))
	case d.A.Rules != nil || d.B.Rules != nil:
		report.Gaps = []analysis.Gap{{Reason: "only one side has routes", Unexplored: true}}
	default:
		report = analysis.Compare(d.A.Served(), d.B.Served(), d.options(port))
	}
	d.Assumptions = report.Assumptions
	if d.A.RewritesOnly || d.B.RewritesOnly {
		d.Assumptions = append(d.Assumptions, "only the forwarded URL matters")
	} else {
		d.Assumptions = append(d.Assumptions, "each class and Gateway serves its routes as readdress reads them, and the objects that are not in the files stay as they are")
	}
	for _, g := range slices.Concat(d.A.Guesses(), d.B.Guesses()) {
		if !g.Settled {
			d.Assumptions = append(d.Assumptions, "Ingresses without a class belong to the controller of the dialect "+g.Dialect+", which is a guess")
		}
	}
	for _, g := range report.Gaps {
		d.doubt(d.gapOf(g))
	}
	return report
}

func (d *Diff) gapOf(g analysis.Gap) Gap {
	gap := Gap{Host: g.Host, Reason: g.Reason, Unexplored: g.Unexplored}
	for _, r := range g.Routes {
		gap.Sites = append(gap.Sites, cmp.Or(d.A.SiteOf(r), d.B.SiteOf(r)))
	}
	return gap
}

// undecided returns a copy of c that lists only the sites of the gaps, or c itself if a gap concerns all sites.
func undecided(c *engine.Config, gaps []Gap) *engine.Config {
	open := make(map[*engine.Site]bool)
	for _, g := range gaps {
		if g.Sites == nil {
			return c
		}
		for _, s := range g.Sites {
			open[s] = true
		}
	}
	part := *c
	part.Sites = slices.DeleteFunc(slices.Clone(c.Sites), func(s *engine.Site) bool { return !open[s] })
	return &part
}

func (d *Diff) markReached(r *engine.Request) error {
	result, err := d.askBoth(r)
	d.mark(result)
	return err
}

// addUncompared adds gaps for the routes that a cluster may serve although no request passes them here.
// These are the routes that are closed (answer with an error) on both sides, and the routes that are hidden
// by a route of another kind, class or Gateway, which in a cluster has an address of its own.
func (d *Diff) addUncompared(port int) {
	for _, s := range d.A.Sites {
		if d.closed[s] {
			const reason = "readdress closes the route on both sides: run readdress lint, and add -enforce or -handled if a guard is the cause"
			d.doubt(Gap{Host: s.Entry.Pattern.Host, Sites: []*engine.Site{s}, Reason: reason})
		}
	}
	unexplored := make(map[*engine.Site]bool) // the sites for which a gap already says that they may be unreached
	for _, g := range d.Gaps {
		for _, s := range g.Sites {
			unexplored[s] = unexplored[s] || g.Unexplored
		}
	}
	for _, c := range []*engine.Config{d.A, d.B} {
		// The search for hidden routes is needed only if a site was not reached, and no gap explains why.
		if c.Rules != nil || !slices.ContainsFunc(c.Sites, func(s *engine.Site) bool { return !d.reached[s] && !unexplored[s] }) {
			continue
		}
		mayNeedGap := make(map[*engine.Site]bool)
		for _, s := range c.Sites {
			mayNeedGap[s] = !d.reached[s]
		}
		for _, hidden := range analysis.Unreachable(c.Served(), d.options(port)).Found {
			s := c.SiteOf(hidden.Route)
			i := slices.IndexFunc(hidden.By, func(by *site.Route) bool {
				return !slices.Equal(c.Addresses(s.Entry.Source.Object()), c.Addresses(by.Entry.Source.Object()))
			})
			if i >= 0 && mayNeedGap[s] {
				mayNeedGap[s] = false // one gap for each site is enough
				reason := "the route is hidden by " + hidden.By[i].Entry.Source.Object().String() + ", so it is not compared: leave that out to compare it"
				d.doubt(Gap{Host: s.Entry.Pattern.Host, Sites: []*engine.Site{s}, Reason: reason})
			}
		}
	}
}

// ignore reports whether the analysis should overlook the setting s, in which two routes differ. It overlooks the
// defaults of different controllers, the layout of snippets, and a default of ingress-nginx that is written out.
func (d *Diff) ignore(s ingress.Setting, of, other *site.Route) bool {
	ours, theirs := d.dialectOf(of), d.dialectOf(other)
	switch {
	case s.Default && (ours != theirs || s.Name == ingress.SettingVerbatim): // -mode varies Verbatim within a dialect
		d.defaults[s.Name+" of "+ours] = true
		return true
	case s.Name == ingress.SettingPolicy && d.Converted == nil:
		return d.snippets.excuse(s, of, other)
	case s.Name == ingress.SettingProtocol && d.Converted != nil: // a Gateway is only told whether a port has HTTP/2
		return s.Text == string(ingress.HTTP1) || s.Text == string(ingress.GRPC)
	case s.Name == ingress.SettingTimeouts && ours == "nginx" && theirs == ours:
		return withNginxDefaults(of.Entry.Timeouts) == withNginxDefaults(other.Entry.Timeouts)
	case s.Name == ingress.SettingBodyLimit && ours == "nginx" && theirs == ours:
		return cmp.Or(of.Entry.MaxBodySize, nginxBodyLimit) == cmp.Or(other.Entry.MaxBodySize, nginxBodyLimit)
	}
	return false
}

const nginxBodyLimit = 1 << 20

func withNginxDefaults(t ingress.Timeouts) ingress.Timeouts {
	t.Connect, t.Read, t.Write = cmp.Or(t.Connect, 5*time.Second), cmp.Or(t.Read, time.Minute), cmp.Or(t.Write, time.Minute)
	return t
}

func (d *Diff) dialectOf(r *site.Route) string {
	side := d.A
	if d.A.SiteOf(r) == nil {
		side = d.B
	}
	return cmp.Or(side.DialectOf(r.Entry.Source.Object()), r.Entry.Source.Kind)
}

// Defaults lists what one side's controller does by default and the other's does not. These
// settings do not count as differences.
func (r *Result) Defaults() []string { return slices.Sorted(maps.Keys(r.defaults)) }
