// Package inmanifests gives the loader access to what package manifests does not export.
package inmanifests

import (
	"github.com/readdress/readdress/internal/inspect"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

var inspector = inspect.Find[interface {
	LostGuards(*manifests.Set, []ingress.Problem, []string) []*ingress.LostGuardError
}]()

// LostGuards returns an error for each problem that may have lost a guard, among those of a Set and the given
// ones of its translation. handled lists the kinds and names of policies that the caller enforces.
func LostGuards(s *manifests.Set, ofTranslation []ingress.Problem, handled []string) []*ingress.LostGuardError {
	return inspector.LostGuards(s, ofTranslation, handled)
}
