// Package survey holds what package manifests notes about a source repository for the tool, which
// needs more than the usable objects to tell what a change can affect.
//
// The type parameter Object is always manifests.Object, which this package cannot import.
package survey

import (
	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/document"
)

// A Record is what a manifests.Set has met while it was reading. It is complete only if the Set
// has Survey.
type Record[Object any] struct {
	// Documents has every object in the order of the files, whether or not it is usable.
	Documents []*Document[Object]
	// Unused returns each rejected, repeated or encrypted object. One that has no JSON gets a
	// digest of its values as such, which is not computed until somebody asks.
	Unused []func() *Object
	// ForKustomize has the objects that are for kustomize, and not for a cluster.
	ForKustomize map[*Object]bool
	// LacksResources is set if a kustomization lists something that is not among the files.
	LacksResources bool
	Departures     []Departure
	Fragments      []Fragment
	Impositions    []Imposition
}

// An Imposition is what a component, a transformer, Flux or Argo CD may do to all objects that a directory has
// or includes: it replaces their namespace, and adds a prefix and a suffix to their names.
type Imposition struct{ Dir, Namespace, Prefix, Suffix string }

// A Fragment is a text of a folder that is no object, but may become a part of one.
type Fragment struct {
	File string // in which it is written, as messages name that
	Path string // of that file in the folder, if the text is all of it
	// Targets are the objects that a kustomization patches or generates with the text. A patch may lack their
	// kind or name. They are nil for a file that merely lies in the folder.
	Targets []cause.Ref
	Text    func() string
}

// A Departure is a field by which a kustomization departs from its folder.
type Departure struct {
	*cause.Unknown
	Position document.Position
}

// A Keeper gives a Record to the struct that embeds it. It exports no field or method, so it adds
// nothing to the API of that struct.
type Keeper[Object any] struct{ kept Record[Object] }

func (k *Keeper[Object]) record() *Record[Object] { return &k.kept }

// Of returns the Record of a *manifests.Set, which embeds a Keeper.
func Of[Object any](set interface{ record() *Record[Object] }) *Record[Object] {
	return set.record()
}
