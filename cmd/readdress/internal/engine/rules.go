package engine

// This file runs requests through rules that have no routes or backends.

import (
	"iter"
	"slices"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

// Config returns the rules as a configuration with one Site for all requests, or
// their faults.
func (f *RuleFile) Config() (*Config, error) {
	if err := f.Err(); err != nil {
		return nil, err
	}
	c := &Config{Rules: f, RewritesOnly: true, Set: new(manifests.Set), rewrite: f.options, site: site.OfProgram(f.Program)}
	c.addTable(f.Name, c.site, func(r *site.Route) *Site {
		shown := *r // the Site runs the Program, and the commands list its rules
		shown.Entry = &ingress.Entry{Rules: f.rules}
		c.Sites = []*Site{{Route: &shown, Names: []string{""}}}
		return c.Sites[0]
	})
	return c, nil
}

// HookSteps iterates over the steps of each hook that a request to a Site of site.OfProgram
// has reached.
func HookSteps(trace *site.Explanation) iter.Seq2[rewrite.Hook, []rewrite.Step] {
	return func(yield func(rewrite.Hook, []rewrite.Step) bool) {
		if len(trace.Lookups) > 0 && yield(rewrite.BeforeLocation, trace.Lookups[0].Steps) && yield(rewrite.AfterLocation, trace.Steps) {
			yield(rewrite.Forward, slices.Concat(trace.ForwardSteps...))
		}
	}
}

// explainRules adds the steps of a rule file, whose route and backend are not the user's.
func (c *Config) explainRules(x *Explanation, trace *site.Explanation) {
	for hook, steps := range HookSteps(trace) {
		x.Steps = append(x.Steps, c.steps(x, c.Sites[0], partRules, hook, steps)...)
	}
}
