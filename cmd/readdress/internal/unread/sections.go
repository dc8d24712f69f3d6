package unread

// This file finds the names of listeners, rules and ports that mean something to others. The
// remaining ones can change without effect.

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/readdress/readdress/cmd/readdress/internal/mention"
)

// A section is a listener, a rule or a port, as a reference names it. An empty field stands for any.
type section struct{ kind, namespace, object, name string }

const (
	whySection = "a policy or a route may have that name in sectionName, so check that it still attaches"
	whyPort    = "Istio takes the protocol from the name of a port, and policies and endpoints refer to it, so check those"
)

// sectionFields has, by kind, the field that a sectionName refers to. For ports, see prepareService.
var sectionFields = map[string]string{"Gateway": "spec.listeners.name", "HTTPRoute": "spec.rules.name"}

// indexSections records the sections that objects name.
func (x *Index) indexSections() {
	if chartOf(x.config.Set) != "" { // its routes may name any listener
		put(&x.sections, section{kind: "Gateway"})
	}
	for _, o := range x.all {
		isIdle := o.isOfHarmlessKind() || o.Ref.Kind == "CustomResourceDefinition" || x.isExemptOfProxy(o)
		if !isIdle && bytes.Contains(o.JSON, []byte(sectionName)) {
			x.addSections(o)
		}
	}
}

const (
	sectionName = "sectionName"
	unplaced    = "default" // the namespace of the objects that name none, and so may get any
)

// addSections records those that o names.
func (x *Index) addSections(o *object) {
	values, known, present := o.values(), make(map[string]string), make(map[string]bool)
	for _, v := range values {
		present[v.path] = true
		if !mention.HasPlaceholder(v.text) {
			known[v.path] = v.text
		}
	}
	for _, v := range values {
		parent, field := cutLastField(v.path)
		named := section{known[parent+".kind"], known[parent+".namespace"], known[parent+".name"], known[v.path]}
		isLocal := strings.HasPrefix(parent, "spec.targetRef") && !present[parent+".namespace"]
		if isLocal && o.Ref.Namespace != unplaced && !mention.HasPlaceholder(o.Ref.Namespace) {
			named.namespace = o.Ref.Namespace
		}
		showsInRoutes := o.is("HTTPRoute") && cmp.Or(named.kind, "Gateway") == "Gateway"
		switch {
		case field == sectionName && v.text != "" && !showsInRoutes:
			put(&x.sections, named)
			named.namespace = unplaced
			put(&x.sections, named)
		case strings.Contains(v.text, sectionName): // values or a patch as text, or the name of a parameter
			for name := range mention.In(v.text + " " + known[parent+".value"]) {
				put(&x.sections, section{name: name})
			}
		}
	}
}

// isNamedSection reports whether another object may name a section of o.
func (x *Index) isNamedSection(o *object, name string) bool {
	for _, kind := range []string{o.Ref.Kind, ""} {
		for _, namespace := range []string{o.Ref.Namespace, ""} {
			for _, object := range []string{o.Ref.Name, ""} {
				if x.sections[section{kind, namespace, object, name}] || x.sections[section{kind, namespace, object, ""}] {
					return true
				}
			}
		}
	}
	return false
}

// portProtocols are those that Istio takes from the name of a port, as in grpc-orders.
var portProtocols = strings.Fields("grpc http http2 https mongo mysql redis tcp tls udp")

// protocolOf returns the protocol that the name of a port selects, or "". It counts in all
// configurations, because their files need not show that the cluster has a mesh.
func protocolOf(port string) string {
	port = strings.ToLower(port)
	if strings.HasPrefix(port, "grpc-web") {
		return "grpc-web"
	}
	if prefix, _, _ := strings.Cut(port, "-"); slices.Contains(portProtocols, prefix) {
		return prefix
	}
	return ""
}
