// Package insite is the way into package site that package inspect describes.
package insite

import (
	"net/netip"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// A Layout is what a Site's choice of a route depends on.
type Layout = inspect.Layout[site.Site, site.Route, site.Request, site.Listener, rewrite.Input]

var inspector = inspect.Find[interface {
	LayoutOf(*site.Site) Layout
	ExplainBriefly(*site.Site, netip.Addr, site.Request) *site.Explanation
	AddGuards(*site.Site, map[ingress.Target][]*ingress.Entry)
	WithRefusal(*site.Site, *ingress.LostGuardError) *site.Site
	HasRefusal(*site.Site) bool
}]()

// LayoutOf returns the Layout of s. A proof has to cover all tables and listeners, whereas the
// methods of a Site show only those that a given request meets.
func LayoutOf(s *site.Site) Layout { return inspector.LayoutOf(s) }

// ExplainBriefly is ExplainFor without candidates, and with only the rules that match. It takes
// about as long as a decision, so tracing a request for each route takes linear time.
func ExplainBriefly(s *site.Site, client netip.Addr, r site.Request) *site.Explanation {
	return inspector.ExplainBriefly(s, client, r)
}

// AddGuards tells a Site that site.New has just made about the guarded entries of its whole configuration.
// Hidden dots can lead to their paths too, even if they are in another Site, or were rejected and are in none.
func AddGuards(s *site.Site, all map[ingress.Target][]*ingress.Entry) { inspector.AddGuards(s, all) }

// WithRefusal returns a copy of s that is refused for the given reason, or is not refused if that is nil.
func WithRefusal(s *site.Site, why *ingress.LostGuardError) *site.Site {
	return inspector.WithRefusal(s, why)
}

// HasRefusal reports whether s or any of its parts is refused.
func HasRefusal(s *site.Site) bool { return inspector.HasRefusal(s) }
