package unread

// This file finds the ReferenceGrants that are needed in a way that the comparison of routes does not show.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/ingress/mention"
)

// otherRouteKey matches the keys below an ingress that may make a route of their own.
var otherRouteKey = regexp.MustCompile(`(?i)route|gateway|\.enabled$`)

// mayMakeRoutes reports whether some values about routes are not turned off by an enabled: false beside or
// above them. Other values that turn them on again count by themselves.
func mayMakeRoutes(routes []value) bool {
	var off map[string]bool
	isOff := func(v value) bool { return strings.HasSuffix(v.path, ".enabled") && v.text == "false" }
	for _, v := range routes {
		if section, _ := cutLastField(v.path); isOff(v) {
			put(&off, section)
		}
	}
	return slices.ContainsFunc(routes, func(v value) bool {
		section := v.path
		for section != "" && !off[section] {
			section, _ = cutLastField(section)
		}
		return !isOff(v) && (section == "" || otherRouteKey.MatchString(v.path[len(section):]))
	})
}

// backendNamespaceField matches the fields of an HTTPRoute that can make it need a grant.
var backendNamespaceField = regexp.MustCompile(`\.backendRefs?(\[\d+\])?\.namespace$`)

// addNeedsOfMovedRoute records the namespaces to which a route may move. The comparison of routes
// only shows which grants it needs where it is written.
func (c *census) addNeedsOfMovedRoute(n needs, route *object) {
	doc := c.documents[route.Object]
	mayMove := doc != nil && doc.Listed || c.imposedOn(route).namespaces != nil
	if !mayMove || !slices.ContainsFunc(route.values(), func(v value) bool { return backendNamespaceField.MatchString(v.path) }) {
		return
	}
	for _, namespace := range c.namespacesOf(route) {
		if namespace != route.Ref.Namespace {
			n.addGrantee(namespace, route.source().String())
		}
	}
}

func (n needs) addGrantee(namespace, by string) {
	n.grantees[namespace], n.grantees[pooled] = by, by
}

// grantFrom matches the fields in which a ReferenceGrant names the namespaces of routes.
var grantFrom = regexp.MustCompile(`^spec\.from\[\d+\]\.namespace$`)

// granteeOf returns what may deploy routes to a namespace which a grant is for, or "".
func (n needs) granteeOf(grant *object) string {
	for _, v := range grant.values() {
		if !grantFrom.MatchString(v.path) {
			continue
		}
		namespace := v.text
		if mention.HasPlaceholder(namespace) {
			namespace = pooled
		}
		if by := n.grantees[namespace]; by != "" {
			return by
		}
	}
	return n.grantees[anywhere]
}
