package routehttp

// Remembering the table that routed a request, so that its Inverse can ask where a Location leads.

import (
	"net/http"

	"github.com/readdress/readdress/internal/httpcopy"
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/inspect/inroute"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

// withRouter is like rewritehttp.WithInverse, and gives the request's Inverse a Router in the same allocation.
func withRouter[T any](r *http.Request, c *httpcopy.Change, own router[T]) *http.Request {
	both := &struct {
		record httpcopy.Record
		router router[T]
	}{router: own}
	both.router.record = &both.record
	return both.record.Copy(&both.router, r, c, "")
}

// A router is the rewrite.Router of a request, and the context that carries it.
type router[T any] struct {
	httpcopy.HookRun
	table  *route.Table[T]
	rules  func(T) *rewrite.Program
	routed rewrite.URL
	record *httpcopy.Record
}

func (c *router[T]) Value(key any) any {
	if key == (httpcopy.RouterKey{}) {
		return c
	}
	return c.HookRun.Value(key)
}

// SameRoute implements rewrite.Router.
func (c *router[T]) SameRoute(u rewrite.URL) bool {
	if c.record.IsBalanced() { // the client uses https, but its requests are routed as http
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
