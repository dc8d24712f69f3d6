package engine

// This file connects a Config to package analysis.

import (
	"maps"
	"slices"

	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// Served returns the Site that decides on requests.
func (c *Config) Served() *site.Site { return c.site }

// SiteOf returns the Site for a route of c.Served, and nil for any other.
func (c *Config) SiteOf(r *site.Route) *Site { return c.siteOf[r] }

// RequestOf converts an example of package analysis.
func RequestOf(example analysis.Request) Request {
	r := Request{Method: example.Method, URL: example.URL.String(), ListenerPort: example.Port}
	for _, h := range example.Headers {
		r.Headers = append(r.Headers, Header{h[0], h[1]})
	}
	return r
}

// Reopened returns c as a proxy that enforces every guard would serve it, or c itself if no
// guard closes a route. A closed route has lost its rewrites and settings.
func (c *Config) Reopened() *Config {
	names, closed := make(map[string]bool), false
	for _, s := range c.Sites {
		for _, p := range s.Entry.Policies {
			unenforced := p.Required() && !p.Applied()
			if opaque, ok := p.Spec.(*policy.Opaque); ok && unenforced {
				names[opaque.Name] = true
			}
			closed = closed || unenforced
		}
	}
	if !closed || c.Entries != nil {
		return c
	}
	opts := c.opts
	opts.Enforce, opts.Handled = true, slices.Concat(opts.Handled, slices.Sorted(maps.Keys(names)))
	reopened, _ := Load(c.Set, &opts) // it has accepted the other options before
	return reopened
}
