package engine

// This file runs requests through rules that have no routes or backends.

import (
	"net/http"
	"strings"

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
	c := &Config{Rules: f, RewritesOnly: true, Set: new(manifests.Set), rewrite: f.options}
	c.Sites = []*Site{{Route: &site.Route{Entry: &ingress.Entry{Rules: f.rules}}}}
	return c, nil
}

// A Rewritten is a URL before and after the rules of all hooks.
type Rewritten struct {
	Client   rewrite.URL // after cleaning; zero if that rejects it
	Located  rewrite.URL // after BeforeLocation
	Upstream rewrite.URL
	Result   rewrite.Result
}

// Rewrite cleans u and runs all hooks of p in order. trace, if not nil, gets the steps
// of each. The error says why the request is answered with 400.
func Rewrite(p *rewrite.Program, u rewrite.URL, trace func(rewrite.Hook, []rewrite.Step)) (Rewritten, error) {
	if err := (*rewrite.Input)(nil).Clean(&u, nil); err != nil {
		return Rewritten{}, err
	}
	r := Rewritten{Client: u, Upstream: u}
	for _, hook := range rewrite.Hooks() {
		if trace != nil {
			steps, _, _ := p.Explain(hook, r.Upstream)
			trace(hook, steps)
		}
		result, err := p.Apply(hook, &r.Upstream, nil)
		if err != nil {
			return r, err
		}
		if r.Result = r.Result.Then(result); hook == rewrite.BeforeLocation {
			r.Located = r.Upstream
		}
	}
	return r, nil
}

// RoutedApart reports whether two rule files would make a proxy look up different URLs.
func RoutedApart(a, b *Answer) bool {
	return a.rewritten != nil && b.rewritten != nil && a.rewritten.Located != b.rewritten.Located
}

// runRules answers with one nameless target.
func (c *Config) runRules(u rewrite.URL) Answer {
	r, err := Rewrite(c.Rules.Program, u, nil)
	if err != nil {
		return Answer{Site: c.Sites[0], Status: http.StatusBadRequest, Err: err, Picked: -1}
	}
	target := string(r.Upstream.AppendTarget(nil))
	path, _, _ := strings.Cut(target, "?")
	t := Target{Weight: 1, Scheme: r.Upstream.Scheme, Host: r.Upstream.Host, Path: path, Query: target[len(path):]}
	return Answer{Site: c.Sites[0], Targets: []Target{t}, rewritten: &r}
}

func (c *Config) explainRules(x *Explanation, u rewrite.URL) {
	r, err := Rewrite(c.Rules.Program, u, func(hook rewrite.Hook, steps []rewrite.Step) {
		x.Steps = append(x.Steps, c.steps(x, c.Sites[0], partRules, hook, steps)...)
	})
	if r.Client == (rewrite.URL{}) {
		x.Hint = hint(u)
	} else if r.Client != u {
		x.Cleaned = r.Client.String()
	}
	if err != nil {
		x.Status, x.Error = http.StatusBadRequest, err.Error()
	} else {
		x.Forwarded = r.Upstream.String()
	}
}
