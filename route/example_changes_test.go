package route_test

// Routes that change all the time. Changes that arrive during one build are gathered into the next.
// One goroutine with many changes should make them all before it builds.

import (
	"fmt"
	"log"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
)

type registry struct {
	table atomic.Pointer[route.Table[string]] // requests read only this

	mu      sync.Mutex // guards the next two
	routes  map[route.Pattern]route.Route[string]
	changes int

	building sync.Mutex // allows one build at a time, and guards served
	served   int        // how many of the changes the table has
}

func newRegistry() *registry { return &registry{routes: map[route.Pattern]route.Route[string]{}} }

// set adds or replaces a route, or removes it if backend is empty. It returns once that is served.
func (r *registry) set(p route.Pattern, backend string) error {
	if err := route.Validate(p, route.Conditions{}, nil); err != nil {
		return err
	}
	key := p.Canonical()
	key.Priority = 0 // a route is still the same one if its priority changes

	r.mu.Lock()
	if backend == "" {
		delete(r.routes, key)
	} else {
		r.routes[key] = route.Route[string]{Pattern: p.Canonical(), Value: backend}
	}
	r.changes++
	mine := r.changes
	r.mu.Unlock()

	r.building.Lock()
	defer r.building.Unlock()
	if r.served < mine { // or another caller's build has included it
		runtime.Gosched() // let callers that are ready add their changes, even on one core
		routes, changes := r.snapshot()
		table, _ := route.NewTable(routes, nil) // each route has been validated
		r.table.Store(table)
		r.served = changes
	}
	return nil
}

func (r *registry) snapshot() (routes []route.Route[string], changes int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	routes = slices.Collect(maps.Values(r.routes))
	// The order breaks ties, so it must not change from one build to the next.
	slices.SortFunc(routes, func(a, b route.Route[string]) int { return strings.Compare(a.Pattern.Path, b.Pattern.Path) })
	return routes, r.changes
}

// A table cannot be changed, so routes that come and go need a new one each time. Here, all changes
// that arrive during one build go into the next, and each caller waits until its own is served.
//
// The routes are sorted by path, so if one regular expression has to be tried before another, give it
// a higher Priority.
func Example_changingRoutes() {
	r := newRegistry()
	var clients sync.WaitGroup
	for i := range 1000 {
		clients.Go(func() {
			host := fmt.Sprintf("client%d.example", i)
			if err := r.set(route.Pattern{Host: host}, fmt.Sprint("tunnel ", i)); err != nil {
				log.Fatal(err)
			}
			if _, ok := r.table.Load().Lookup(host, "/"); !ok {
				fmt.Println(host, "is not served")
			}
		})
	}
	clients.Wait()
	fmt.Println(r.table.Load().Lookup("client7.example", "/"))

	if err := r.set(route.Pattern{Host: "client7.example"}, ""); err != nil {
		log.Fatal(err)
	}
	_, ok := r.table.Load().Lookup("client7.example", "/")
	fmt.Println(ok)
	// Output:
	// tunnel 7 true
	// false
}

// burst adds n routes at once, and returns a function that waits for them and counts the
// different tables that their callers have seen.
func burst(tb testing.TB, r *registry, n int) (wait func() (tables int)) {
	var clients sync.WaitGroup
	seen := make([]*route.Table[string], n)
	for i := range n {
		clients.Go(func() {
			if err := r.set(route.Pattern{Host: fmt.Sprintf("client%d.example", i)}, "tunnel"); err != nil {
				tb.Error(err)
			}
			seen[i] = r.table.Load()
		})
	}
	return func() int {
		clients.Wait()
		tables := map[*route.Table[string]]bool{}
		for _, table := range seen {
			tables[table] = true
		}
		return len(tables)
	}
}

func TestChangesDuringABuildShareTheNextOne(t *testing.T) {
	r := newRegistry()
	r.building.Lock() // as if a build were running
	wait := burst(t, r, 100)
	for changes := 0; changes < 100; runtime.Gosched() {
		_, changes = r.snapshot()
	}
	r.building.Unlock()
	if tables := wait(); tables != 1 {
		t.Errorf("the callers have seen %d tables", tables)
	}
}

func TestRegistryReplacesARouteWhosePriorityChanges(t *testing.T) {
	r := newRegistry()
	for _, step := range []struct {
		pattern route.Pattern
		backend string
		want    string // for /api/users
	}{
		{route.Pattern{Path: "/api/users"}, "users", "users"},
		{route.Pattern{Path: "/api", Priority: 5}, "old", "old"},
		{route.Pattern{Path: "/api", Priority: 1}, "new", "new"},
		{route.Pattern{Path: "/api/"}, "new", "users"},
		{route.Pattern{Path: "/api", Priority: 9}, "newer", "newer"},
		{route.Pattern{Path: "/api"}, "", "users"},
	} {
		require.NoError(t, r.set(step.pattern, step.backend))
		got, _ := r.table.Load().Lookup("shop.example", "/api/users")
		assert.Equal(t, step.want, got, "after setting %v to %q", step.pattern, step.backend)
	}
}

func BenchmarkBurstOfRoutes(b *testing.B) {
	tables := 0
	for b.Loop() {
		tables += burst(b, newRegistry(), 1000)()
	}
	b.ReportMetric(float64(tables)/float64(b.N), "builds/op")
}
