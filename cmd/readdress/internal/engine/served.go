package engine

// This file connects a Config to package analysis.

import (
	"cmp"
	"maps"
	"slices"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// Served returns the Site that decides on requests.
func (c *Config) Served() *site.Site { return c.site }

// Written is Served without the tables that close unserved paths. Each of their hosts would multiply the
// work of analysing the wildcards above it.
func (c *Config) Written() *site.Site { return cmp.Or(c.written, c.site) }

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
	if !closed {
		return c
	}
	if c.Entries != nil {
		return c.Entries.reopened()
	}
	opts := c.opts
	opts.Enforce, opts.Handled = true, slices.Concat(opts.Handled, slices.Sorted(maps.Keys(names)))
	return c.reload(&opts)
}

// reload loads the manifests of c with a variation of its options. That cannot fail, because
// no variation changes an option that Load checks.
func (c *Config) reload(opts *Options) *Config {
	again, _ := Load(c.Set, opts)
	return again
}

// Unprotected returns c as its own controllers would serve it, which do not keep broader routes
// from the requests of a guard as readdress does. It returns c itself if that changes nothing, or
// if readdress is the controller.
func (c *Config) Unprotected() *Config {
	isProtected := func(s *Site) bool { return s.Entry.Protection() >= ingress.ClosedForCause }
	if c.Objects == nil || c.opts.DropIn || !slices.ContainsFunc(c.Sites, isProtected) {
		return c
	}
	opts := c.opts
	opts.unprotected = true
	own := c.reload(&opts)
	unaffected := func(a, b *Site) bool { return a.Entry.Pattern == b.Entry.Pattern && a.Entry.Closed == b.Entry.Closed }
	if slices.EqualFunc(c.Sites, own.Sites, unaffected) {
		return c
	}
	return own
}

// InCompat returns c in Compat mode. It returns c itself if that is its mode, or if it has no manifests.
func (c *Config) InCompat() *Config {
	if c.Objects == nil || c.opts.Compat {
		return c
	}
	opts := c.opts
	opts.Compat = true
	return c.reload(&opts)
}
