package convert

// Reading the output back, and comparing it with the source.

import (
	"bytes"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// served reads the output as the implementation with the given class name orders its rules.
func (c *conversion) served(implementation string) (*engine.Config, error) {
	read := c.readBack()
	read.Edit = func(e *ingress.Entry) {
		// This also undoes the priority that only readdress gives to guarded rules. A listener
		// gives its hostname to wider routes, which still come after those that name it.
		if at := placeOf(e.Source); c.rules[at] != nil {
			rank, _ := matchOf(c.rules[at]).Rank(implementation)
			e.Pattern.Priority = len(strings.TrimPrefix(hostOf(c.sites[c.origins[at]]), "*"))<<16 + rank
		}
	}
	return load(c.form, c.data, read)
}

// compare sets c.diff.
func (c *conversion) compare(reference *engine.Config) error {
	output, err := c.served(c.opts.implementation())
	if err != nil {
		return err
	}
	c.diff = diff.New(reference, output)
	return c.diff.Run(diff.Sample{N: c.opts.requests, Seed: 1})
}

// meetings returns each pair of a route of source and one of output that share a request,
// and the routes of source for which that is unknown.
func meetings(source, output *engine.Config) (pairs [][2]*engine.Site, unknown []*engine.Site) {
	opts := &analysis.Options{Port: -1}
	report, replay := analysis.Compare(source.Served(), output.Served(), opts), analysis.Replayer(source.Served(), output.Served(), opts)
	for _, r := range report.Examples {
		report.Found = append(report.Found, replay(r))
	}
	for _, d := range report.Found {
		pairs = append(pairs, [2]*engine.Site{source.SiteOf(d.Routes[0]), output.SiteOf(d.Routes[1])})
		if d.What != "" && d.Routes[1] != nil && len(d.Routes[1].Entry.Rules) > 0 {
			pairs = append(pairs, [2]*engine.Site{newlyReached(source, output, d.Request), output.SiteOf(d.Routes[1])})
		}
	}
	return pairs, unexplored(source, report.Gaps)
}

// unexplored returns the routes of source whose requests are not known.
func unexplored(source *engine.Config, gaps []analysis.Gap) (unknown []*engine.Site) {
	for _, g := range gaps {
		if g.Unexplored && len(g.Routes) == 0 {
			return source.Sites
		}
		for _, r := range g.Routes {
			if s := source.SiteOf(r); s != nil && g.Unexplored {
				unknown = append(unknown, s)
			}
		}
	}
	return unknown
}

// newlyReached returns the route that source has for the path to which only the output
// rewrites a request, or nil.
func newlyReached(source, output *engine.Config, r analysis.Request) *engine.Site {
	run := func(c *engine.Config) engine.Answer {
		a, _ := c.Run(new(engine.RequestOf(r))) // its URL is valid
		return a
	}
	was, now := run(source).Targets, run(output).Targets
	if len(now) == 0 || len(was) > 0 && was[0].Path == now[0].Path {
		return nil
	}
	r.URL.Path = now[0].Path
	return run(source).Site
}

// matchOf returns the match of a written rule, which has at most one.
func matchOf(r *gateway.Rule) *gateway.Match {
	if len(r.Matches) == 0 {
		return new(gateway.Match)
	}
	return &r.Matches[0]
}

// readBack returns the options with which the output is read as its proxy would.
func (c *conversion) readBack() *engine.Options {
	return &engine.Options{Compat: true, Enforce: true, Hosts: c.read.Hosts, Wording: c.read.Wording}
}

// Load reads the whole output.
func (r *Result) Load() (*engine.Config, error) {
	return load(r.parts[0].form, r.Output, r.parts[0].readBack())
}

func load(form string, data []byte, read *engine.Options) (*engine.Config, error) {
	if form == "bfe-data" {
		return engine.LoadRewrites(data), nil
	}
	set := new(manifests.Set)
	if len(data) > 0 {
		if err := set.Read("output", bytes.NewReader(data)); err != nil {
			return nil, err
		}
	}
	return engine.Load(set, read)
}

// Requests returns how many requests were compared.
func (r *Result) Requests() (n int) {
	for _, c := range r.parts {
		n += c.diff.Requests
	}
	return n
}
