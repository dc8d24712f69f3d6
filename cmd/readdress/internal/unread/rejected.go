package unread

// This file finds the objects that Kubernetes would reject, or of which it would drop a field.

import (
	"regexp"
	"slices"
	"strings"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/manifests"
)

var rejections = []ingress.Code{manifests.CodeField, manifests.CodeValue, manifests.CodeObject, gateway.CodeValue}

// markRejected gives each of them a warning, or a note if all of its problems are notes.
func (c *census) markRejected() {
	c.rejected = make(map[ingress.Source]ingress.Severity)
	add := func(source ingress.Source, p *ingress.Problem) {
		if slices.Contains(rejections, p.Code) && c.rejected[source] != ingress.Warning {
			c.rejected[source] = max(p.Severity, ingress.Warning)
		}
	}
	bareLists := make(map[string]bool) // the files that kubectl does not read
	for _, p := range c.config.Set.Problems {
		add(p.Source.Object(), &p.Problem)
		if p.Code == manifests.CodeField && p.Source.Kind == "" {
			bareLists[p.Position.File] = true
		}
	}
	for _, p := range c.config.Problems {
		add(p.Source.Object(), &p)
	}
	for _, o := range c.list {
		if hasInvalidName(o) || len(bareLists) > 0 && bareLists[o.Position().File] {
			c.rejected[o.source()] = ingress.Warning
		}
	}
}

var validName = regexp.MustCompile(`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`)

// hasInvalidName is for the kinds whose names package manifests does not check. Roles and their
// bindings may have any name, and one with a variable is not final.
func hasInvalidName(o *object) bool {
	isFree := strings.Contains(o.Ref.Kind, "Role") || strings.Contains(o.Ref.Name, "{")
	return !isFree && !validName.MatchString(o.Ref.Name)
}
