package routehttp

// Remembering the table that routed a request, so that its Inverse can ask where a Location leads.

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/internal/serve/httpcopy"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// A router is the rewrite.Router of a request. It holds the request's Record to save an allocation.
type router[T any] struct {
	record httpcopy.Record
	table  *route.Table[T]
	rules  func(T) *rewrite.Program
	routed rewrite.URL
	asked  []string
}

// Vary implements httpcopy.VaryingRouter.
func (c *router[T]) Vary() []string { return c.asked }

// SameRoute implements rewrite.Router.
func (c *router[T]) SameRoute(u rewrite.URL) bool {
	if c.record.IsBehindTLSBalancer() { // the client's next request is routed as this one was
		u.Scheme = c.routed.Scheme
	}
	header := new(inspect.UnknownHeader)
	own := c.find(c.routed, header)
	return own >= 0 && own == c.find(u, header) && !header.Asked
}

// find returns the index of the route for a request, or -1.
func (c *router[T]) find(u rewrite.URL, header route.Request) int {
	_, _, err := c.table.Route(&u, header, c.rules, nil)
	if err != nil {
		return -1
	}
	return inroute.MatchIndex(c.table, u, header) // Route has left the URL that matched
}
