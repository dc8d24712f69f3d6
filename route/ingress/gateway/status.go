package gateway

// The conditions that a controller writes into status.

import (
	"fmt"
	"slices"

	"github.com/readdress/readdress/internal/faults/cause"
	"github.com/readdress/readdress/route/ingress"
)

// A Condition is a Kubernetes status condition with the types and reasons of the
// Gateway API. The controller adds observedGeneration and lastTransitionTime.
type Condition struct {
	Type    string `json:"type"`
	Status  string `json:"status"` // True or False
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// A RouteStatus is the status of an HTTPRoute.
type RouteStatus struct {
	Source ingress.Source
	// Parents has an item for each parentRef that names one of the given Gateways.
	// The status for other parents belongs to other controllers.
	Parents []ParentStatus
}

// A ParentStatus is an item of an HTTPRoute's status.parents, without controllerName.
type ParentStatus struct {
	Parent ParentRef `json:"parentRef"`
	// Conditions are Accepted, ResolvedRefs and, if it is true, PartiallyInvalid.
	Conditions []Condition `json:"conditions"`
}

// A ParentError is the Err of a problem about a Gateway that does not accept a route.
type ParentError struct {
	Accepted Condition
}

// Error returns the message of the condition.
func (e *ParentError) Error() string { return e.Accepted.Message }

// Unwrap tells a refusal that depends on the route's namespace from the others.
func (e *ParentError) Unwrap() error {
	if e.Accepted.Reason == notAllowed {
		return cause.ErrNamespace
	}
	return nil
}

const (
	notAllowed   = "NotAllowedByListeners"
	accepted     = "Accepted"
	resolvedRefs = "ResolvedRefs"
)

func met(typ string) Condition { return Condition{Type: typ, Status: "True", Reason: typ} }

func unmet(typ, reason, format string, args ...any) Condition {
	return Condition{typ, "False", reason, fmt.Sprintf(format, args...)}
}

func (c Condition) holds() bool { return c.Status == "True" }

// routeConditions returns the conditions of r for a parent that admits it. t is
// the translation of r.
func routeConditions(r *HTTPRoute, t ingress.Translation, c *ingress.Cluster) []Condition {
	conditions := []Condition{met(accepted), checkRefs(r, c)}
	i := slices.IndexFunc(t.Problems, func(p ingress.Problem) bool {
		return p.Severity == ingress.Error && p.Code != CodeValue && refReasons[p.Code] == ""
	})
	if i < 0 {
		return conditions
	}
	message := t.Problems[i].Origin.Key + ": " + t.Problems[i].Reword(nil) // the owner of a route sets no options
	if slices.ContainsFunc(t.Entries, isOpen) {
		// The API prescribes how this message begins.
		return append(conditions, Condition{"PartiallyInvalid", "True", "UnsupportedValue", "Dropped Rule: " + message})
	}
	conditions[0] = unmet(accepted, "UnsupportedValue", "%s", message)
	if slices.ContainsFunc(r.Rules, func(r Rule) bool { return hasFilter(r.Filters, filterRewrite) && hasFilter(r.Filters, filterRedirect) }) {
		conditions[0].Reason = "IncompatibleFilters"
	}
	return conditions
}

// isOpen reports whether e redirects or names a Service, even a missing one.
func isOpen(e ingress.Entry) bool {
	return e.Redirect != nil || slices.ContainsFunc(e.Backends, func(b ingress.Backend) bool { return b.Service.Name != "" })
}

// refReasons maps the problems of a backendRef to the reasons of ResolvedRefs.
var refReasons = map[ingress.Code]string{
	CodeGrant:                  "RefNotPermitted",
	CodeBackend:                "BackendNotFound",
	ingress.CodeBadName:        "BackendNotFound",
	ingress.CodeUnknownService: "BackendNotFound",
	ingress.CodeUnknownPort:    "BackendNotFound",
}

// checkRefs returns ResolvedRefs. Unlike a translation, it also looks at the
// backends of rules that are not served.
func checkRefs(r *HTTPRoute, c *ingress.Cluster) Condition {
	for i, rule := range r.Rules {
		if hasFilter(rule.Filters, "ExtensionRef") {
			return unmet(resolvedRefs, "InvalidKind", "spec.rules[%d]: no kind of ExtensionRef is supported", i)
		}
		for _, ref := range rule.refs() {
			if !ref.isService() {
				return unmet(resolvedRefs, "InvalidKind", "spec.rules[%d]: the backend %.64q is not a Service", i, ref.Name)
			}
			at := r.unreported()
			readBackend(at, &ref, c)
			for _, p := range at.Out.Problems {
				if reason := refReasons[p.Code]; reason != "" {
					return unmet(resolvedRefs, reason, "spec.rules[%d]: %s", i, p.Detail)
				}
			}
		}
	}
	return met(resolvedRefs)
}
