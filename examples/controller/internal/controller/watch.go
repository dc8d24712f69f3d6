package controller

// The watches that keep the store current.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/tools/cache"
)

// A feed passes what a client-go Reflector receives on to the store.
type feed struct {
	store *store
	scope key // an empty namespace or name stands for all

	settled context.Context // done after the first list, or once an optional kind is denied
	settle  context.CancelFunc
	listed  atomic.Bool
	gone    atomic.Bool // its namespace has been deleted, and the right to list with it
	stale   atomic.Bool // changes do not arrive
}

func newFeed(s *store, scope key) *feed {
	f := &feed{store: s, scope: scope}
	f.settled, f.settle = context.WithCancel(context.Background())
	return f
}

// scopes returns the scopes in which a kind is watched. They do not overlap.
func (c *controller) scopes(k *kind) (scopes []key) {
	var extra key // what a flag needs beyond -watch-namespace
	switch {
	case k == namespaces, k == ingressClasses, k == gatewayClasses:
		return []key{{kind: k}}
	case k == ownServices:
		return []key{{kind: k, namespace: c.Namespace}}
	case k == configMaps:
		for _, name := range c.ConfigMaps {
			scopes = append(scopes, parseKey(k, c.Namespace, name))
		}
		return scopes
	case k == otherConfigMaps && !c.CAConfigMaps && !c.DropIn:
		return nil
	case len(c.WatchNamespaces) == 0:
		return []key{{kind: k}}
	case k == otherConfigMaps:
		extra = key{kind: k, namespace: parseKey(k, c.Namespace, c.ConfigMaps["nginx"]).namespace}
	case k == secrets && c.DefaultCertificate != "":
		extra = parseKey(k, c.Namespace, c.DefaultCertificate)
	case (k == services || k == endpointSlices) && c.DefaultBackend != "":
		extra = key{kind: k, namespace: parseKey(k, c.Namespace, c.DefaultBackend).namespace}
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(c.WatchNamespaces))) {
		scopes = append(scopes, key{kind: k, namespace: name})
	}
	if extra.kind != nil && !slices.Contains(c.WatchNamespaces, extra.namespace) {
		scopes = append(scopes, extra)
	}
	return scopes
}

// startFeeds calls start for each feed, and waits until all have settled or ctx ends. The
// optional kinds come last, because an API server that is starting denies everything.
func (c *controller) startFeeds(ctx context.Context, start func(*feed)) {
	for _, optional := range []bool{false, true} {
		for _, k := range kinds {
			if k.optional() != optional {
				continue
			}
			for _, scope := range c.scopes(k) {
				f := newFeed(c.store, scope)
				c.feeds = append(c.feeds, f)
				start(f)
			}
		}
		for _, f := range c.feeds {
			select {
			case <-f.settled.Done():
			case <-ctx.Done():
				return
			}
		}
	}
	var denied []string
	for _, k := range kinds {
		if c.denied(k) != nil {
			denied = append(denied, k.resource().GroupResource().String())
		}
	}
	if denied != nil {
		c.Logger.Info("some resources are not read, because there is no right to watch them", "resources", denied)
	}
}

// denied returns an error if the controller has never been allowed to list one of the kinds.
func (c *controller) denied(kinds ...*kind) error {
	for _, f := range c.feeds {
		if slices.Contains(kinds, f.scope.kind) && !f.listed.Load() && !f.gone.Load() {
			return fmt.Errorf("cannot watch %v: grant the controller list and watch", f.scope.kind.resource().GroupResource())
		}
	}
	return nil
}

// watch runs a feed until ctx ends. While the API server is unreachable, the store
// keeps what it has.
func (c *controller) watch(ctx context.Context, f *feed) {
	ctx = context.WithValue(ctx, feedKey{}, f)
	k := f.scope.kind
	reflector := cache.NewReflectorWithOptions(c.listWatch(f), nil, f, cache.ReflectorOptions{
		Name: k.plural, TypeDescription: k.name,
		// The default grows to a minute, during which endpoints would be stale.
		Backoff: &wait.Backoff{Duration: time.Second, Jitter: 1},
	})

	absent := false
	for pause := time.Duration(0); sleep(ctx, wait.Jitter(pause, 0.2)); {
		err := reflector.ListAndWatchWithContext(ctx)
		pause = retryInterval
		// A kind without its CRD has no objects until the CRD is installed. An API server
		// that is starting may not know it yet, so a single 404 deletes nothing.
		trusted := absent || reflector.LastSyncResourceVersion() == ""
		wasGone := f.gone.Swap(apierrors.IsForbidden(err) && c.isGone(f.scope))
		absent = apierrors.IsNotFound(err)
		switch {
		case err == nil || ctx.Err() != nil:
			pause = time.Second
		case absent && trusted:
			c.setStale(f, f.Replace(nil, ""))
		case f.gone.Load():
			if !wasGone && k == ingresses {
				c.Logger.Warn("a watched namespace does not exist, so it counts as empty: check -watch-namespace", "namespace", f.scope.namespace)
			}
			f.replace(nil)
			fallthrough
		case apierrors.IsForbidden(err) && k.optional() && !f.listed.Load():
			c.setStale(f, nil)
			f.settle()
			pause = 6 * retryInterval // each denial is a line in the cluster's audit log
		default:
			c.metrics.countDenial(err)
			if c.setStale(f, err) && !f.listed.Load() {
				c.Logger.Warn("not ready", "error", err) // the cause may have changed
			}
		}
	}
}

// isGone reports whether scope is in a namespace of -watch-namespace that does not exist or
// is being deleted. What -configmap names never counts as empty, because it may have guards.
func (c *controller) isGone(scope key) bool {
	if scope.kind == configMaps || !slices.Contains(c.WatchNamespaces, scope.namespace) {
		return false
	}
	o, err := c.fetch(key{kind: namespaces, name: scope.namespace})
	n := valueOf[namespace](o)
	return err == nil && o == nil || n != nil && n.Metadata.DeletionTimestamp != ""
}

// setStale records why f is stale, or that it is not, and returns whether it was before.
func (c *controller) setStale(f *feed, err error) (was bool) {
	resource := f.scope.kind.resource().GroupResource()
	was = f.stale.Swap(err != nil)
	if !was && err != nil {
		c.metrics.staleWatches.Inc()
		c.Logger.Warn("cannot watch, so the objects are stale", "resource", resource, "error", err)
	} else if was && err == nil {
		c.metrics.staleWatches.Dec()
		c.Logger.Info("no longer stale", "resource", resource)
	}
	return was
}

type feedKey struct{}

// A watchMonitor sees the requests of feeds, because client-go retries some failures
// without returning them, such as a refused connection.
type watchMonitor struct {
	c    *controller
	next http.RoundTripper
}

func (m watchMonitor) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := m.next.RoundTrip(r)
	switch f, _ := r.Context().Value(feedKey{}).(*feed); {
	case f == nil || r.Context().Err() != nil:
	case err != nil:
		m.c.setStale(f, err)
	case res.StatusCode == http.StatusTooManyRequests && f.listed.Load(): // it is usual while a cache starts
		m.c.setStale(f, errors.New(res.Status))
	case res.StatusCode == http.StatusOK && r.URL.Query().Has("watch"):
		m.c.setStale(f, nil)
	}
	return res, err
}

func (c *controller) listWatch(f *feed) *cache.ListWatch {
	resource, page := f.scope.kind.resource(), metav1.ListOptions{Limit: 500}
	if f.scope.name != "" {
		page.FieldSelector = "metadata.name=" + f.scope.name
	} else if f.scope.kind == secrets {
		page.FieldSelector = "type!=helm.sh/release.v1,type!=kubernetes.io/service-account-token"
	}
	if f.scope.kind.onDemand() {
		page.Limit = 25 // kubectl apply copies the whole object into an annotation
		return newListWatch(f, c.metadata.Resource(resource).Namespace(f.scope.namespace), page)
	}
	return newListWatch(f, c.reader.Resource(resource).Namespace(f.scope.namespace), page)
}

type pagedList interface {
	runtime.Object
	metav1.ListInterface
}

// A lister is a client for whole objects, or for their metadata.
type lister[L pagedList] interface {
	List(context.Context, metav1.ListOptions) (L, error)
	Watch(context.Context, metav1.ListOptions) (watch.Interface, error)
}

func newListWatch[L pagedList](f *feed, client lister[L], firstPage metav1.ListOptions) *cache.ListWatch {
	return &cache.ListWatch{
		WatchFuncWithContext: func(ctx context.Context, opts metav1.ListOptions) (watch.Interface, error) {
			opts.FieldSelector = firstPage.FieldSelector
			return client.Watch(ctx, opts)
		},
		// This is for API servers that cannot stream a list. It converts each page before
		// it asks for the next, because a whole list would double the peak memory.
		ListWithContextFunc: func(ctx context.Context, _ metav1.ListOptions) (runtime.Object, error) {
			for all, opts := new(metav1.List), firstPage; ; {
				page, err := client.List(ctx, opts)
				if err != nil {
					return nil, err
				}
				all.ResourceVersion = page.GetResourceVersion()
				err = meta.EachListItem(page, func(item runtime.Object) error {
					all.Items = append(all.Items, runtime.RawExtension{Object: f.object(item)})
					return nil
				})
				opts.Continue = page.GetContinue()
				if opts.Continue == "" || err != nil {
					return all, err
				}
			}
		},
	}
}

func (f *feed) object(item any) *object {
	switch item := item.(type) {
	case *unstructured.Unstructured:
		return newObject(f.scope.kind, item)
	case *metav1.PartialObjectMetadata:
		return newStub(f.scope.kind, item)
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
	f.replace(items)
	f.listed.Store(true)
	f.settle()
	return nil
}

// replace makes items the only objects in the scope of f.
func (f *feed) replace(items []any) {
	objects := make(map[key]*object, len(items))
	for _, o := range f.store.list(f.scope.kind) {
		if cmp.Or(f.scope.namespace, o.namespace) == o.namespace && cmp.Or(f.scope.name, o.name) == o.name {
			objects[o.key] = nil
		}
	}
	for _, item := range items {
		o := f.object(item)
		objects[o.key] = o
	}
	f.store.update(objects)
}
