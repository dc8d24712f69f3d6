// Package inroute is the way into package route that package inspect describes.
package inroute

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
)

var inspector = inspect.Find[interface {
	MatchIndex(table any, u rewrite.URL, r route.Request) int
	Captures(table any, expr, path string) []inspect.Capture
	Finder(table any) any
	LiteralShadows(table any) []route.Shadow
}]()

// MatchIndex returns the index of the route that Match chooses, or -1. The values of routes
// cannot tell them apart, because they may be equal or not comparable at all.
func MatchIndex[T any](t *route.Table[T], u rewrite.URL, r route.Request) int {
	return inspector.MatchIndex(t, u, r)
}

// Captures returns the named groups of one of t's expressions in a path that it has matched. A
// Pattern cannot do that by itself, because only the table has compiled its expression.
func Captures[T any](t *route.Table[T], expr, path string) []inspect.Capture {
	return inspector.Captures(t, expr, path)
}

// A Finder is like Table.Match for the parts of a URL, but returns a refusal as an error. If no route
// matches, the value is zero, and others has methods with which one would. Unless that includes
// token.AnyMethod, it has all of them, which saves a lookup for each.
type Finder[T any] = func(scheme, host, path, query string, r route.Request) (value T, others token.Methods, err error)

// NewFinder returns the Finder of t.
func NewFinder[T any](t *route.Table[T]) Finder[T] { return inspector.Finder(t).(Finder[T]) }

// LiteralShadows is Table.Shadows, but compares regular expressions only by their literal beginnings.
func LiteralShadows[T any](t *route.Table[T]) []route.Shadow { return inspector.LiteralShadows(t) }
