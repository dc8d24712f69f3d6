package controller

// The local copy of the cluster, and the watches that keep it current.

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/tools/cache"

	"github.com/readdress/readdress/route/ingress/endpoints"
)

// A store holds the objects of all kinds. It is safe for concurrent use.
type store struct {
	endpoints endpoints.Index
	onDelete  func(key)
	wake      chan struct{} // signals that there are changes to take
	version   atomic.Uint64 // counts changes, including those of status

	mu      sync.RWMutex
	objects map[*kind]map[key]*object
	changes map[key]*object
}

func newStore(onDelete func(key)) *store {
	s := &store{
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
		if k.kind != endpointSlices {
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

// A feed passes what a client-go Reflector receives on to the store.
type feed struct {
	store  *store
	scope  key    // an empty namespace or name stands for all
	synced func() // called after each complete list
}

// scopes returns the scope of each feed.
func (c *controller) scopes() (scopes []key) {
	for _, k := range kinds {
		switch k {
		case ownServices:
			scopes = append(scopes, key{kind: k, namespace: c.Namespace})
		case caBundles:
			if c.CAConfigMaps {
				scopes = append(scopes, key{kind: k})
			}
		case configMaps:
			for _, name := range c.ConfigMaps {
				scopes = append(scopes, parseKey(k, c.Namespace, name))
			}
		default:
			scopes = append(scopes, key{kind: k})
		}
	}
	return scopes
}

// watch runs a feed until ctx ends. While the API server is unreachable, the store
// keeps what it has.
func (c *controller) watch(ctx context.Context, f *feed) {
	resource, selector := f.scope.kind.resource(), ""
	if f.scope.name != "" {
		selector = "metadata.name=" + f.scope.name
	} else if f.scope.kind == secrets {
		selector = "type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token"
	}
	client := c.dynamic.Resource(resource).Namespace(f.scope.namespace)
	reflector := cache.NewReflectorWithOptions(&cache.ListWatch{
		ListWithContextFunc: func(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
			return f.list(ctx, client, selector)
		},
		WatchFuncWithContext: func(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error) {
			opts.FieldSelector = selector
			return client.Watch(ctx, opts)
		},
	}, &unstructured.Unstructured{}, f, cache.ReflectorOptions{
		Name: resource.Resource,
		// The default grows to a minute, during which endpoints would be stale.
		Backoff: &wait.Backoff{Duration: time.Second, Jitter: 1},
	})

	// A kind without its CRD has no objects until the CRD is installed. An API server
	// that is starting may not know it yet, so a single 404 deletes nothing.
	absent := false
	for pause := time.Duration(0); sleep(ctx, wait.Jitter(pause, 0.2)); {
		err := reflector.ListAndWatchWithContext(ctx)
		if pause = time.Second; err != nil {
			pause = retryInterval
		}
		trusted := absent || reflector.LastSyncResourceVersion() == ""
		if absent = apierrors.IsNotFound(err); absent && trusted {
			err = f.Replace(nil, "")
		}
		if f.scope.kind == tlsPolicies && apierrors.IsForbidden(err) {
			f.synced() // the ClusterRole of an earlier release must not keep the controller from starting
		}
		if err != nil && ctx.Err() == nil {
			c.Logger.Warn("cannot watch", "resource", resource.GroupResource(), "error", err)
		}
	}
}

// list is for API servers that cannot stream a list. It converts each page before it
// asks for the next, because a whole unstructured list would double the peak memory.
func (f *feed) list(ctx context.Context, client dynamic.ResourceInterface, selector string) (runtime.Object, error) {
	all, opts := new(metav1.List), metav1.ListOptions{FieldSelector: selector, Limit: 500}
	for {
		page, err := client.List(ctx, opts)
		if err != nil {
			return nil, err
		}
		all.ResourceVersion = page.GetResourceVersion()
		for i := range page.Items {
			all.Items = append(all.Items, runtime.RawExtension{Object: f.object(&page.Items[i])})
		}
		if opts.Continue = page.GetContinue(); opts.Continue == "" {
			return all, nil
		}
	}
}

func (f *feed) object(item any) *object {
	if u, ok := item.(*unstructured.Unstructured); ok {
		return newObject(f.scope.kind, u)
	}
	return item.(*object)
}

// Transformer has the Reflector convert the items of a list as they stream in.
func (f *feed) Transformer() cache.TransformFunc {
	return func(item any) (any, error) { return f.object(item), nil }
}

func (f *feed) Resync() error      { return nil }
func (f *feed) Add(item any) error { return f.Update(item) }

func (f *feed) Update(item any) error {
	o := f.object(item)
	f.store.update(map[key]*object{o.key: o})
	return nil
}

func (f *feed) Delete(item any) error {
	f.store.update(map[key]*object{f.object(item).key: nil})
	return nil
}

func (f *feed) Replace(items []any, _ string) error {
	objects := make(map[key]*object, len(items))
	for _, o := range f.store.list(f.scope.kind) {
		if f.scope.name == "" || f.scope == o.key {
			objects[o.key] = nil
		}
	}
	for _, item := range items {
		o := f.object(item)
		objects[o.key] = o
	}
	f.store.update(objects)
	f.synced()
	return nil
}
