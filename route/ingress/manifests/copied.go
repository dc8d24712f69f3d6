package manifests

// Replacements and variables copy a value from one object, their source, into others. If the value may land in
// a route, diff has to compare the source too, and each part of a kustomization that changes the source.

import (
	"regexp"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
)

// variableUse matches $(NAME), which kustomize replaces with the value of an item of vars.
var variableUse = regexp.MustCompile(`\$\(([^()]+)\)`)

// addUsedVariables makes an unknown field of each variable that is used by an object which this package reads.
// Most variables are only for workloads.
func (f *folder) addUsedVariables(all []*kustomization) {
	used := sync.OnceValue(f.set.usedVariables)
	for _, k := range all {
		for _, v := range k.variables {
			if used()[field(v.value, "name").Text()] {
				k.unknown = append(k.unknown, v)
			}
		}
	}
}

func (s *Set) usedVariables() map[string]bool {
	used := make(map[string]bool)
	var visit func(n *document.Node)
	visit = func(n *document.Node) {
		for _, use := range variableUse.FindAllStringSubmatch(n.Text(), -1) {
			used[use[1]] = true
		}
		for item := range n.Items() {
			visit(item)
		}
		for _, value := range n.Members() {
			visit(value)
		}
	}
	for _, o := range s.objects {
		if isKnown(o.Ref) {
			visit(o.root())
		}
	}
	return used
}

// source returns the selector of the source of a replacement or a variable, or nil, and the path of the copied
// value. A variable's path ends before a subscript, so all of spec.ports counts for spec.ports[0].port.
func (u *unknownField) source() (selector *document.Node, fieldPath string) {
	if selector := field(u.value, "objref"); selector != nil {
		fieldPath, _, _ := strings.Cut(field(field(u.value, "fieldref"), "fieldpath").Text(), "[")
		return selector, strings.TrimSuffix(fieldPath, ".")
	}
	selector = field(u.value, "source")
	return selector, field(selector, "fieldPath").Text()
}

// A sourceSet has each source by its kind alone and by its name alone. It has the kind cause.Image if a value
// is copied from a container, because the field images can then change that value.
type sourceSet map[target]bool

// copiedFrom returns the sources of the unknown fields.
func copiedFrom(all []*kustomization) sourceSet {
	sources := make(sourceSet)
	for _, k := range all {
		for _, u := range k.unknown {
			selector, fieldPath := u.source()
			if selector == nil {
				continue
			}
			from := targetOf(selector)
			sources[target{kind: from.kind}], sources[target{name: from.name}] = true, true
			if strings.Contains(strings.ToLower(fieldPath), "containers") {
				sources[target{kind: cause.Image}] = true
			}
		}
	}
	return sources
}

// mayBeChangedBy reports whether a part of a kustomization that has the target t may change a source.
func (s sourceSet) mayBeChangedBy(t target) bool {
	hasKind := t.kind == "" || s[target{kind: t.kind}]
	hasName := t.name == "" || t.kind == cause.Image || s[target{name: t.name}]
	return len(s) > 0 && hasKind && hasName
}
