package controller

// The local copy of the cluster.

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/readdress/readdress/route/ingress/endpoints"
)

// A store holds the objects of all kinds. It is safe for concurrent use.
type store struct {
	endpoints endpoints.Index
	contents  contents
	onDelete  func(key)
	wake      chan struct{} // signals that there are changes to take
	version   atomic.Uint64 // counts changes, including those of status

	mu      sync.RWMutex
	objects map[*kind]map[key]*object
	changes map[key]*object
}

func newStore(fetch func(key) (*object, error), onDelete func(key)) *store {
	s := &store{
		contents: contents{fetch: fetch, fetched: make(map[key]content)},
		onDelete: onDelete,
		wake:     make(chan struct{}, 1),
		objects:  make(map[*kind]map[key]*object),
		changes:  make(map[key]*object),
	}
	for _, k := range kinds {
		s.objects[k] = make(map[key]*object)
	}
	return s
}

func (s *store) get(k key) *object {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.objects[k.kind][k]
}

func (s *store) list(k *kind) []*object {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return slices.Collect(maps.Values(s.objects[k]))
}

// update stores objects, and deletes those that are nil, in one step.
func (s *store) update(objects map[key]*object) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for k, o := range objects {
		old := s.objects[k.kind][k]
		if o == nil {
			delete(s.objects[k.kind], k)
			s.onDelete(k)
		} else {
			s.objects[k.kind][k] = o
		}
		if !same(old, o) {
			s.index(k, o)
			s.changes[k] = o
		} else if o != nil {
			o.value = old.value // routes refer to it, so keep only that copy
		}
		if k.kind != endpointSlices && !k.kind.onDemand() {
			s.version.Add(1)
		}
	}
	select {
	case s.wake <- struct{}{}:
	default:
	}
}

// index passes a change on to the endpoints, where the next request sees it.
func (s *store) index(k key, o *object) {
	switch service, slice := valueOf[endpoints.Service](o), valueOf[endpoints.Slice](o); {
	case service != nil:
		s.endpoints.SetService(service)
	case slice != nil:
		s.endpoints.SetSlice(slice)
	case k.kind == services:
		s.endpoints.DeleteService(k.namespace, k.name)
	case k.kind == endpointSlices:
		s.endpoints.DeleteSlice(k.namespace, k.name)
	}
}

// takeChanges returns the objects that have changed in more than their status
// since the last call. Deleted ones are nil.
func (s *store) takeChanges() map[key]*object {
	s.mu.Lock()
	defer s.mu.Unlock()
	changes := s.changes
	s.changes = make(map[key]*object)
	return changes
}
