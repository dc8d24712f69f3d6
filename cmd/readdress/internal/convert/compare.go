package convert

// Reading the output back, and comparing it with the source.

import (
	"bytes"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/cmd/readdress/internal/unread"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// served reads HTTPRoutes as the implementation with the given class name orders their rules.
// It also returns them with the API's order of hosts.
func served(set *manifests.Set, read *engine.Options, implementation string) (own, usual *engine.Config, err error) {
	read.Edit = hostsFirst(set, implementation)
	if usual, err = engine.Load(set, read); err != nil {
		return nil, nil, err
	}
	t := targets[Target(implementation)]
	return t.inOneOrder(usual), usual, nil
}

// readOutput is like [served] for the output.
func (c *conversion) readOutput(implementation string) (own, usual *engine.Config, err error) {
	if c.form != "httproute" {
		own, err = load(c.form, c.data, c.readBack())
		return own, own, err
	}
	set, err := parse(c.data)
	if err != nil {
		return nil, nil, err
	}
	return served(set, c.readBack(), implementation)
}

// compare sets c.diff.
func (c *conversion) compare(reference *engine.Config) error {
	output, usual, err := c.readOutput(c.opts.implementation())
	if err != nil {
		return err
	}
	c.diff, c.usual = c.newDiff(reference, output), usual
	if err := c.diff.Run(diff.Sample{N: c.opts.requests, Seed: 1}); err != nil {
		return err
	}
	c.diff.CompareInput(0)
	return nil
}

// newDiff returns a Diff that makes the allowances for a conversion.
func (c *conversion) newDiff(reference, output *engine.Config) *diff.Diff {
	d := diff.New(reference, output)
	d.Converted = &diff.Conversion{
		Writes: func(f unread.Field) bool {
			isLoose := func(name string) bool { return slices.Contains(targets[c.opts.Target].loose, name) }
			looseInTarget := isLoose(f.Name) || isLoose(f.Steps[0])
			ordersResponseHeaders := f.Of.Kind == "HTTPRoute" && f.Steps[1] == "response headers"
			return looseInTarget || ordersResponseHeaders || strings.HasPrefix(f.Name, unread.Parents)
		},
		Excuses: func(was, now *engine.Site) bool {
			if !isNotFound(was) || now != nil {
				return false
			}
			c.result.remark("a path without a route gets the new proxy's 404, without CORS or other headers")
			return true
		},
	}
	c.doubtGuessedPorts(d)
	return d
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

// readBack returns the options with which the output is read as its proxy would, which has no budget.
func (c *conversion) readBack() *engine.Options {
	return &engine.Options{Compat: true, Enforce: true, Hosts: c.read.Hosts, Wording: c.read.Wording, RouteBudget: -1}
}

// Load reads the whole output.
func (r *Result) Load() (*engine.Config, error) {
	return load(r.parts[0].form, r.Output, r.parts[0].readBack())
}

func load(form string, data []byte, read *engine.Options) (*engine.Config, error) {
	if form == "bfe-data" {
		return engine.LoadRewrites(data), nil
	}
	set, err := parse(data)
	if err != nil {
		return nil, err
	}
	return engine.Load(set, read)
}

func parse(data []byte) (*manifests.Set, error) {
	set := new(manifests.Set)
	if len(data) == 0 {
		return set, nil
	}
	return set, set.Read("output", bytes.NewReader(data))
}

// Assumptions say which requests a proof is about.
func (r *Result) Assumptions() []string {
	var parts diff.Parts
	for _, c := range r.parts {
		parts = append(parts, c.diff)
	}
	return parts.Total().Assumptions
}

// Requests returns how many requests were compared.
func (r *Result) Requests() (n int) {
	for _, c := range r.parts {
		n += c.diff.Requests
	}
	return n
}
