package ingress

// This file marks the entries that a dialect adds for a purpose of its own.

import (
	"strings"

	"github.com/readdress/readdress/internal/ingress/controllers"
)

// A Role says why a dialect has added an entry, as [RoleAppRoot] does for the redirect of an app-root
// annotation. Only the entries that other code of this module has to recognise have one. A proxy
// serves them like any other, and entries of your own need none.
type Role int8

const (
	// NoRole is the role of all other entries.
	NoRole Role = iota
	// RoleAppRoot marks the redirect of the path / that the annotation app-root asks for, and the
	// redirect to another scheme that precedes it.
	RoleAppRoot
	// RoleUpgrade marks the redirect to another scheme that Traefik's redirectScheme asks for.
	RoleUpgrade
	// RoleOtherPort marks the redirect by which redirectScheme leads to the default port if the Host
	// header names another. Comparisons and conversions leave such requests out.
	RoleOtherPort
	// RoleRejected marks a closed entry for those requests of a path that a snippet of its backend
	// could reject. Each path to that backend is preceded by such entries of its own.
	RoleRejected
	// RoleOverBudget marks a protected path under a host that is not served, because its namespace
	// has used up [Cluster.RouteBudget]. Such an entry is in [Translation.Outside], so that no wider
	// host takes its requests to the Service.
	RoleOverBudget
)

// String returns None, or the name of the constant without Role.
func (r Role) String() string {
	return nameOf(r, "Role", "None", "AppRoot", "Upgrade", "OtherPort", "Rejected", "OverBudget")
}

// storedRole returns the role of an entry that is stored without one. Earlier versions had only
// Source.Part to say it, and this is the one place that reads a role from that text. It checks the
// kind of object too, because the Part of an HTTPProxy is a path that a user has written.
func (e *Entry) storedRole() Role {
	part := e.Source.Part
	isIngress := e.Source.Kind == "Ingress"
	switch {
	case e.Redirect == nil:
		return NoRole
	case isIngress && strings.HasSuffix(part, controllers.PartOtherPort):
		return RoleOtherPort
	case isIngress && strings.HasPrefix(part, controllers.PartAppRoot):
		return RoleAppRoot
	case (isIngress || e.Source.Kind == "HTTPRoute") && strings.HasSuffix(part, controllers.PartUpgrade):
		return RoleUpgrade
	}
	return NoRole
}
