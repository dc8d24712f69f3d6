package manifests

// This file reports the parts of a kustomization whose effect is not known, in a form
// that can be compared.

import (
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/route/ingress"
)

// A place is a field of a kustomization, and the node in it to which a note points.
type place struct {
	field string
	node  *document.Node
}

// An unknownField is a part of a kustomization that may or may not change routes.
type unknownField struct {
	place
	// The part is a value that is written in a directory, or else a text.
	value     *document.Node
	dir, text string
	// generates is the name of a ConfigMap or Secret, if the part matters only while
	// another object refers to that.
	generates string
}

func (k *kustomization) addUnknown(at place, value *document.Node) {
	k.unknown = append(k.unknown, unknownField{place: at, value: value, dir: k.dir})
}

// addGenerated records a list of generators. Most make the configuration of a workload.
func (k *kustomization) addGenerated(fieldName, kind string, list *document.Node) {
	for item := range list.Items() {
		u := unknownField{place: place{fieldName, item}, value: item, dir: k.dir, generates: field(item, "name").Text()}
		if kind == "ConfigMap" && dialectOfName(u.generates) != "" {
			u.generates = ""
			if generatesGuard(item) {
				k.addGuard()
				continue
			}
		}
		k.unknown = append(k.unknown, u)
	}
}

// generatesGuard reports whether the literals for the ConfigMap of a controller have a guard.
func generatesGuard(generator *document.Node) bool {
	for literal := range field(generator, "literals").Items() {
		key, value, _ := strings.Cut(literal.Text(), "=")
		if isGuardOfConfigMap(key, strings.Trim(value, `"'`)) {
			return true
		}
	}
	return false
}

// reportUnknown adds a note for each unknown field. It needs the objects to have been read.
func (f *folder) reportUnknown(all []*kustomization) {
	var used map[string]bool
	for _, k := range all {
		d := &digester{folder: f, root: k.dir, files: make(map[string]string)}
		for _, u := range k.unknown {
			if u.generates != "" && used == nil {
				used = f.set.usedNames()
			}
			if u.generates != "" && !used[u.generates] {
				continue
			}
			detail := fmt.Sprintf("%.64q is not applied, and its effect on routes is not known: check the output of kubectl kustomize %s", u.field, shellWord(f.show(k.dir)))
			note := f.set.reportError(ingress.Note, CodeUnrendered, ingress.Source{}, &Error{Position(k.file.Position(u.node)), detail})
			note.Err = &cause.Unknown{Dir: k.dir, Field: u.field, Digest: hashOf(d.value(u.dir, u.value) + u.text)}
		}
	}
}

// referenceKey matches the fields and annotations that can name a Secret or a ConfigMap.
var referenceKey = regexp.MustCompile(`(?i)secret|configmap|certificateRefs`)

// usedNames returns the words that may name a Secret or a ConfigMap in the objects that are read.
func (s *Set) usedNames() map[string]bool {
	used := make(map[string]bool)
	var visit func(n *document.Node, refers bool)
	visit = func(n *document.Node, refers bool) {
		if refers {
			used[path.Base(n.Text())] = true // without its namespace
		}
		for item := range n.Items() {
			visit(item, refers)
		}
		for key, value := range n.Members() {
			visit(value, refers || referenceKey.MatchString(key.Text()) || isControllerAnnotation(key.Text()))
		}
	}
	for _, o := range s.objects {
		if isKnown(o.Ref) {
			visit(o.root(), false)
		}
	}
	return used
}
