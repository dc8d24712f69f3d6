package rewritehttp

// Remembering the table that routed a request, for package routehttp.

import (
	"context"
	"fmt"
	"net/http"

	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
)

func init() { inspect.WithRoutes = withRoutes }

// withRoutes is like WithInverse, and gives the request's Inverse a Router in the same allocation.
func withRoutes(r *http.Request, client, u rewrite.URL, result rewrite.Result, table, rules any) *http.Request {
	both := &struct {
		inverse inverseContext
		router  routerContext
	}{router: routerContext{r.Context(), table, rules, client}}
	return (&Change{client, u, result}).copyInto(&both.inverse, &both.router, r, "")
}

// A routerContext is the rewrite.Router of a request.
type routerContext struct {
	context.Context
	table, rules any
	routed       rewrite.URL
}

type routerKey struct{}

func (c *routerContext) Value(key any) any {
	if key == (routerKey{}) {
		return c
	}
	return c.Context.Value(key)
}

// String keeps a handler that logs its context from logging the table.
func (c *routerContext) String() string { return fmt.Sprint(c.Context) }

// SameRoute implements rewrite.Router.
func (c *routerContext) SameRoute(u rewrite.URL) bool {
	return inspect.SameRoute(c.table, c.rules, c.routed, u)
}
