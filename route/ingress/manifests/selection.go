package manifests

// This file records how a kustomization departs from its folder: by what it leaves out, takes from
// elsewhere or renames. That is common and gets no note, but two folders that depart in
// different ways are not equal, whatever their files hold.

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
	"github.com/readdress/readdress/internal/ingress/survey"
)

// owner returns the kustomization of the closest directory above a file or directory, or nil.
func (f *folder) owner(name string) *kustomization {
	for dir := path.Dir(name); ; dir = path.Dir(dir) {
		if k := f.kustomizations[dir]; k != nil || dir == path.Dir(dir) {
			return k
		}
	}
}

// addUnlisted records the objects of a file that its kustomization does not list.
func (f *folder) addUnlisted(file string, objects []*Object) {
	k := f.owner(file)
	if k == nil || k.lists[file] {
		return
	}
	for _, o := range objects {
		if isKnown(o.Ref) {
			k.unlisted = append(k.unlisted, fmt.Sprint(identity(o.Ref)))
		} else if o.Ref.Name != "" && !o.configuresKustomize() {
			u := unknownField{place: place{field: "resources"}, text: fmt.Sprint(o.Ref)}
			k.targeted = append(k.targeted, targetedField{u, []target{{o.Ref.Kind, o.Ref.Name}}})
		}
	}
}

// recordDepartures needs all files to have been read.
func (f *folder) recordDepartures(all []*kustomization, files []string) {
	for _, k := range all {
		if above := f.owner(k.dir); above != nil && above != k && !above.lists[k.dir] {
			above.unlisted = append(above.unlisted, k.dir)
		}
	}
	isRead := make(map[string]bool, len(files))
	for _, file := range files {
		isRead[file] = true
	}
	for _, k := range all {
		resources := k.unlisted
		for _, name := range k.resources {
			isThere := isRead[name] || f.kustomizations[name] != nil
			if !isThere || f.owner(name) != k {
				resources = append(resources, name)
			}
			if !isThere {
				f.set.forTool().LacksResources = true
			}
		}
		slices.Sort(resources)
		f.addDeparture(k, "resources", strings.Join(resources, "\n"))
		f.addDeparture(k, "namespace", k.namespace)
		f.addDeparture(k, "namePrefix", k.prefix)
		f.addDeparture(k, "nameSuffix", k.suffix)
	}
}

func (f *folder) addDeparture(k *kustomization, field, value string) {
	if value != "" {
		part := &cause.Unknown{Dir: k.dir, Field: field, Digest: hashOf(value)}
		f.set.recordDeparture(k.Position, part)
	}
}

func (s *Set) recordDeparture(at Position, part *cause.Unknown) {
	record := s.forTool()
	record.Departures = append(record.Departures, survey.Departure{Unknown: part, Position: document.Position(at)})
}
