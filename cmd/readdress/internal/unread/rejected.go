package unread

// This file finds the objects that Kubernetes would reject, or of which it would drop a field.

import (
	"fmt"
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
		if p.Nature == ingress.Quirk { // Kubernetes accepts the object, and a proof is about our reading of it
			continue
		}
		add(p.Source.Object(), &p.Problem)
		if p.Code == manifests.CodeField && p.Source.Kind == "" {
			bareLists[p.Position.File] = true
		}
	}
	for _, p := range c.config.Problems {
		add(p.Source.Object(), &p)
	}
	for _, o := range c.list {
		if isInvalid(o) || len(bareLists) > 0 && bareLists[o.Position().File] {
			c.rejected[o.source()] = ingress.Warning
		}
	}
}

var (
	validName  = regexp.MustCompile(`^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$`)
	validLabel = regexp.MustCompile(`^([[:alnum:]]([-.\w]{0,61}[[:alnum:]])?)?$`)
	validCount = regexp.MustCompile(`^\d+$`)
)

// isInvalid finds the usual mistakes that package manifests does not look for, because they change no route.
func isInvalid(o *object) bool {
	var v struct {
		APIVersion string
		Spec       struct {
			Replicas any
			Ports    []struct{ Name string }
			Template struct {
				Metadata struct{ Labels map[string]string }
			}
		}
	}
	_ = o.Decode(&v) // a field of another type stays empty
	isFreelyNamed := strings.Contains(o.Ref.Kind, "Role")
	if !isFreelyNamed && breaks(validName, o.Ref.Name) || hasInvalidLabel(o.Labels) {
		return true
	}
	if o.isForeign() {
		return false
	}
	if o.Ref.Group == "" && v.APIVersion != "" && v.APIVersion != "v1" {
		return true
	}
	if o.is("Service") && len(v.Spec.Ports) > 1 {
		return slices.ContainsFunc(v.Spec.Ports, func(port struct{ Name string }) bool { return port.Name == "" })
	}
	return v.Spec.Replicas != nil && breaks(validCount, fmt.Sprint(v.Spec.Replicas)) || hasInvalidLabel(v.Spec.Template.Metadata.Labels)
}

func hasInvalidLabel(labels map[string]string) bool {
	return !all(labels, func(_, value string) bool { return !breaks(validLabel, value) })
}

// breaks reports whether a text is against a rule. One with a variable is not final.
func breaks(rule *regexp.Regexp, text string) bool {
	return !strings.Contains(text, "{") && !rule.MatchString(text)
}
