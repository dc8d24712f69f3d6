// Package inroute is the way into package route that package inspect describes.
package inroute

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

var inspector = inspect.Find[interface {
	MatchIndex(table any, u rewrite.URL, r route.Request) int
}]()

// MatchIndex returns the index of the route that Match chooses, or -1. The values of routes
// cannot tell them apart, because they may be equal or not comparable at all.
func MatchIndex[T any](t *route.Table[T], u rewrite.URL, r route.Request) int {
	return inspector.MatchIndex(t, u, r)
}
