// Package iningress is the way into package ingress that package inspect describes.
package iningress

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
)

var inspector = inspect.Find[interface {
	ProtectJoined(*ingress.Translation, []ingress.Entry, *ingress.Cluster, LastTable)
	HasForeignExpression(*ingress.Cluster, string) bool
}]()

// A LastTable is offered a closed entry for a guarded path that is not served, and whose requests a wider
// host would get. It reports whether it has added that entry to a table that comes after all others.
type LastTable = func(unserved, standIn *ingress.Entry) (isAdded bool)

// ProtectJoined is t.Protect(others, c) for a caller that joins several tables.
func ProtectJoined(t *ingress.Translation, others []ingress.Entry, c *ingress.Cluster, addToLast LastTable) {
	inspector.ProtectJoined(t, others, c, addToLast)
}

// HasForeignExpression reports whether a Dispatcher, which has passed c to one rewriter, has given
// another one a path that may be a regular expression on a host. The host is in lower case.
func HasForeignExpression(c *ingress.Cluster, host string) bool {
	return inspector.HasForeignExpression(c, host)
}
