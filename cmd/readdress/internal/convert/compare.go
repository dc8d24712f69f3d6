package convert

// Reading the output back, and comparing it with the source.

import (
	"bytes"
	"cmp"

	"github.com/readdress/readdress/cmd/readdress/internal/diff"
	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// compare compares source with the output, as the implementation with the given class
// name would order its rules.
func (c *conversion) compare(source *engine.Config, implementation string) (*diff.Diff, error) {
	read := c.readBack()
	read.Edit = func(e *ingress.Entry) {
		// This also undoes the priority that only readdress gives to guarded rules.
		if rule := c.rules[placeOf(e.Source)]; rule != nil {
			e.Pattern.Priority, _ = matchOf(rule).Rank(implementation)
		}
	}
	output, err := load(c.form, c.data, read)
	if err != nil {
		return nil, err
	}
	d, g := diff.New(source, output), diff.NewGenerator(source, output, 1)
	for request := range g.Requests(cmp.Or(c.opts.requests, g.Enough())) {
		if err := d.Compare(&request); err != nil {
			return nil, err
		}
	}
	return d, nil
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
