// Package iningress is the way into package ingress that package inspect describes.
package iningress

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
)

// Rivals has a function for each closed entry that stands in for a guarded path with a mistake. The
// key is the index of that entry. The function reports whether a route may take what the path meant.
type Rivals = map[int]func(route *ingress.Entry) bool

var inspector = inspect.Find[interface {
	ProtectFrom(*ingress.Translation, Rivals, *ingress.Cluster)
	ProtectJoined(*ingress.Translation, []ingress.Entry, *ingress.Cluster) []ingress.Entry
}]()

// ProtectFrom is t.Protect(nil, c), except that the rivals of a stand-in are no exceptions to it.
// They look more specific only because it has no more than the beginning of the guarded path.
func ProtectFrom(t *ingress.Translation, rivals Rivals, c *ingress.Cluster) {
	inspector.ProtectFrom(t, rivals, c)
}

// ProtectJoined is t.Protect(others, c) for a caller that joins several tables. It returns closed
// entries for a further one, which has to come last. They keep the wider hosts of t from getting the
// requests for guarded paths that are not served.
func ProtectJoined(t *ingress.Translation, others []ingress.Entry, c *ingress.Cluster) (last []ingress.Entry) {
	return inspector.ProtectJoined(t, others, c)
}
