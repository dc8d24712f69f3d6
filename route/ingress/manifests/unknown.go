package manifests

// This file reports the parts of a kustomization whose effect is not known, in a form
// that can be compared.

import (
	"fmt"
	"strings"
	"sync"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/ingress/mention"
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
		k.addOptions(u.place, u.generates, field(item, "options"))
		if kind == "ConfigMap" && dialectOfName(u.generates) != "" {
			u.generates = ""
			if generatesGuard(item) {
				k.addGuard()
				continue
			}
		}
		k.unknown = append(k.unknown, u)
		k.targeted = append(k.targeted, targetedField{u, []target{{kind, u.generates}}})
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

// reportUnknown adds a note for each unknown field, and records the targeted ones.
// It needs the objects to have been read.
func (f *folder) reportUnknown(all []*kustomization) {
	var used map[string]bool
	sources := sync.OnceValue(func() *sourceIndex { return f.indexSources(all) })
	copied := copiedFrom(all)
	for _, k := range all {
		d := f.newDigester(k)
		for _, u := range k.unknown {
			if u.generates != "" && used == nil {
				used = f.set.usedNames()
			}
			if u.generates != "" && !used[u.generates] && !copied[u.generates] {
				continue
			}
			detail := fmt.Sprintf("%.64q is not applied, and its effect on routes is not known: check the output of kubectl kustomize %s", u.field, shellWord(f.show(k.dir)))
			note := f.set.reportError(ingress.Note, CodeUnrendered, ingress.Source{}, &Error{Position(k.file.Position(u.node)), detail})
			note.Err = &cause.Unknown{Dir: k.dir, Field: u.field, Digest: u.digest(d, sources)}
		}
		for _, t := range k.targeted {
			f.set.addTargeted(k, t, t.digest(d, sources))
		}
	}
}

// digest identifies u, and the values that it copies from one of the sources.
func (u *unknownField) digest(d *digester, sources func() *sourceIndex) string {
	text := d.value(u.dir, u.value) + u.text
	if selector, steps := u.source(); selector != nil {
		text += sources().digest(targetOf(selector), steps)
	}
	return hashOf(text)
}

// copiedFrom returns the names of the objects from which replacements of unknown effect take their values.
func copiedFrom(all []*kustomization) map[string]bool {
	names := make(map[string]bool)
	for _, k := range all {
		for _, u := range k.unknown {
			names[targetOf(field(u.value, "source")).name] = true
		}
	}
	return names
}

// usedNames returns the words that may name a Secret or a ConfigMap in the objects that are read.
func (s *Set) usedNames() map[string]bool {
	used := make(map[string]bool)
	var visit func(n *document.Node, refers bool)
	visit = func(n *document.Node, refers bool) {
		if refers {
			for name, form := range mention.In(n.Text()) {
				used[name] = used[name] || form == mention.Word
			}
		}
		for item := range n.Items() {
			visit(item, refers)
		}
		for key, value := range n.Members() {
			visit(value, refers || mention.MayNameData(key.Text()) || isControllerAnnotation(key.Text()))
		}
	}
	for _, o := range s.objects {
		if isKnown(o.Ref) {
			visit(o.root(), false)
		}
	}
	return used
}
