package controller

// Most Secrets and ConfigMaps of a cluster have nothing to do with routes. The store
// therefore has only stubs of them, and a build fetches those that it needs.

import (
	"context"
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	fetchTimeout = 5 * time.Second
	maxFetches   = 16 // at a time
)

func newStub(k *kind, m *metav1.PartialObjectMetadata) *object {
	return &object{
		key:             key{k, m.Namespace, m.Name},
		uid:             string(m.UID),
		resourceVersion: m.ResourceVersion,
		digest:          sha256.Sum256([]byte(m.ResourceVersion)),
		stub:            true,
	}
}

// contents has the objects behind the stubs that are in use. It is safe for concurrent use.
type contents struct {
	fetch func(key) (*object, error) // returns nil if there is no such object

	mu      sync.Mutex
	fetched map[key]content
	failure error // ends all fetching for the current rebuild
}

type content struct{ stub, full *object }

// of returns the whole object for o, which may be nil or whole already. With an error
// it returns the last version that it has, if any.
func (c *contents) of(o *object) (*object, error) {
	if o == nil || !o.stub {
		return o, nil
	}
	c.mu.Lock()
	last, failure := c.fetched[o.key], c.failure
	c.mu.Unlock()
	if same(last.stub, o) {
		return last.full, nil
	} else if failure != nil {
		return last.full, failure
	}
	full, err := c.fetch(o.key)
	c.mu.Lock()
	defer c.mu.Unlock()
	if err != nil {
		c.failure = fmt.Errorf("cannot read %v: %w", o.source(), err)
		return last.full, c.failure
	}
	c.fetched[o.key] = content{o, full}
	return full, nil
}

// prefetch fetches several objects at a time, which speeds up the first build.
func (c *contents) prefetch(objects []*object) {
	missing := make(map[*object]bool)
	c.mu.Lock()
	for _, o := range objects {
		if o != nil && !same(c.fetched[o.key].stub, o) {
			missing[o] = true
		}
	}
	c.mu.Unlock()
	var group errgroup.Group
	group.SetLimit(maxFetches)
	for o := range missing {
		group.Go(func() error {
			_, err := c.of(o)
			return err
		})
	}
	_ = group.Wait() // the build gets the error when it asks for the object
}

// prune ends a rebuild. It drops what none of the views has read.
func (c *contents) prune(views []*view) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.failure = nil
	maps.DeleteFunc(c.fetched, func(k key, _ content) bool {
		return !slices.ContainsFunc(views, func(v *view) bool { return v.read[k] != nil })
	})
}

// fetch reads one object. It asks for a list, which needs no right that a watch does not.
func (c *controller) fetch(k key) (*object, error) {
	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	list, err := c.reader.Resource(k.kind.resource()).Namespace(k.namespace).List(ctx, metav1.ListOptions{FieldSelector: "metadata.name=" + k.name})
	if k.kind != namespaces { // isGone does without that right
		c.metrics.countDenial(err)
	}
	if err != nil || len(list.Items) == 0 {
		return nil, err
	}
	return newObject(k.kind, &list.Items[0]), nil
}
