// Package survey holds what package manifests notes about a source repository for the tool, which
// needs more than the usable objects to tell what a change can affect.
//
// The type parameter Object is always manifests.Object, which this package cannot import.
package survey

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
	// Merged has a digest of what kubectl would send for each object in which it reads a << differently.
	Merged map[string]string
	// Folder is the directory that was read last, or nil.
	Folder *Folder
}

// A Keeper gives a Record to the struct that embeds it. It exports no field or method, so it adds
// nothing to the API of that struct.
type Keeper[Object any] struct{ kept Record[Object] }

func (k *Keeper[Object]) record() *Record[Object] { return &k.kept }

// Of returns the Record of a *manifests.Set, which embeds a Keeper.
func Of[Object any](set interface{ record() *Record[Object] }) *Record[Object] {
	return set.record()
}
