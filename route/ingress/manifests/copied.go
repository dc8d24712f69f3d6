package manifests

// Replacements and variables copy a value from one object, their source, into others. If the value may land in
// an object that affects requests, diff has to notice when the value changes. So the digest of a part that copies
// includes what the source holds in its file, and each part of a kustomization that may change the source.

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
)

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

// copiedFrom returns the names of the sources of the unknown fields.
func copiedFrom(all []*kustomization) map[string]bool {
	names := make(map[string]bool)
	for _, k := range all {
		for _, u := range k.unknown {
			selector, _ := u.source()
			names[targetOf(selector).name] = true
		}
	}
	return names
}

// A sourceIndex finds what decides the value that is copied from a source.
type sourceIndex struct {
	objects map[target][]*Object // by kind and name, and also by each of the two alone
	// changes has one digest for all the parts with the same target. A part also counts
	// under the keys that have anyWord in place of its target's kind, name or both.
	changes map[target]string
	patches string // the digest of all patches, because one that only sets a label may have no target
}

const anyWord = "*"

func (f *folder) indexSources(all []*kustomization) *sourceIndex {
	x := &sourceIndex{objects: make(map[target][]*Object), changes: make(map[target]string)}
	for _, o := range f.set.objects {
		for _, key := range []target{{o.Ref.Kind, o.Ref.Name}, {kind: o.Ref.Kind}, {name: o.Ref.Name}} {
			x.objects[key] = append(x.objects[key], o)
		}
	}
	for _, k := range all {
		for _, patch := range k.fragments {
			x.patches = hashOf(x.patches + fmt.Sprint(patch.Targets) + patch.Text())
		}
	}
	// The parts that copy come last, as in kustomize, because they may pass on what a patch has changed.
	for _, copies := range []bool{false, true} {
		for _, k := range all {
			d := f.newDigester(k)
			for _, t := range k.targeted {
				if selector, _ := t.source(); copies == (selector != nil) {
					x.addChange(t.digest(d, func() *sourceIndex { return x }), t.targets)
				}
			}
		}
	}
	return x
}

func (x *sourceIndex) addChange(digest string, targets []target) {
	for _, t := range targets {
		for _, key := range []target{t, {t.kind, anyWord}, {anyWord, t.name}, {anyWord, anyWord}} {
			x.changes[key] = hashOf(x.changes[key] + digest)
		}
	}
}

// digest identifies the value at a path of a source.
func (x *sourceIndex) digest(d *digester, source target, fieldPath string) string {
	digest := copiedValues(d, x.objects[source], fieldPath)
	for _, kind := range keysFor(source.kind) {
		for _, name := range keysFor(source.name) {
			digest += x.changes[target{kind, name}]
		}
	}
	// Images, labels and annotations are also changed by parts that have no object as their target.
	fieldPath = strings.ToLower(fieldPath)
	if strings.Contains(fieldPath, "containers") {
		digest += x.changes[target{cause.Image, anyWord}]
	}
	if strings.Contains(fieldPath, "labels") {
		digest += x.changes[target{cause.Label, anyWord}] + x.patches
	}
	if strings.Contains(fieldPath, "annotations") {
		digest += x.changes[target{cause.Annotation, anyWord}]
	}
	return digest
}

// keysFor returns the kinds or names in sourceIndex.changes that may select a source with the given one.
func keysFor(word string) []string {
	if word == "" {
		return []string{anyWord}
	}
	return []string{word, ""}
}

// maxSources limits the objects that are searched for the source of a replacement. kustomize accepts only one.
const maxSources = 16

// copiedValues identifies what the selected objects hold at a path. Where the path goes on
// into a list, the whole list counts.
func copiedValues(d *digester, selected []*Object, fieldPath string) (digest string) {
	steps := splitPath(cmp.Or(fieldPath, "metadata.name"), '.')
	for _, o := range selected[:min(len(selected), maxSources)] {
		value := o.root()
		for i := 0; i < len(steps) && value.Kind() == document.Object; i++ {
			value = value.Get(steps[i])
		}
		digest += d.value(d.root, value)
	}
	return digest
}
