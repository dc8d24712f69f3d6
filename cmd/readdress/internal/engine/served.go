package engine

// This file connects a Config to package analysis.

import (
	"github.com/readdress/readdress/route/ingress/analysis"
	"github.com/readdress/readdress/route/ingress/site"
)

// Served returns the Site that decides on requests. It is nil for a rule file.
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
