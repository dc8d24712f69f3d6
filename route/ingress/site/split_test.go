package site_test

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

func weighted(weights ...uint32) (e ingress.Entry) {
	for i, w := range weights {
		e.Backends = append(e.Backends, ingress.Backend{Upstream: fmt.Sprintf("v%d:80", i), Weight: w})
	}
	return e
}

func decision(t *testing.T, s *site.Site, url string) *site.Decision {
	d := new(site.Decision)
	s.Decide(d, request(t, url, nil), nil)
	return d
}

// Every request is followed by a reload that moves the route within its object.
func TestContinueIsSmooth(t *testing.T) {
	for _, variants := range []int{1, 3} {
		var s *site.Site
		var got, ideal float64
		for n := range 300 {
			heavy := 9 + n%variants
			e := weighted(uint32(heavy), 1)
			e.Source.Path, e.Pattern.Priority = n, n
			s = site.Join(nil, build(t, e)).Continue(s)
			got += float64(decision(t, s, "http://h/").Pick(0))
			ideal += 1 / float64(heavy+1)
			require.InDelta(t, ideal, got, 0.51, "request %d with %d sets of weights", n, variants)
		}
	}
}

func TestContinueUnderLoad(t *testing.T) {
	next := build(t, weighted(7, 3))
	var current atomic.Pointer[site.Site]
	current.Store(build(t, weighted(7, 3)))
	var light atomic.Int64
	var wg sync.WaitGroup
	for range 4 {
		wg.Go(func() {
			for range 250 {
				old := current.Load()
				current.Store(next.Continue(old))
				light.Add(int64(decision(t, old, "http://h/").Pick(0)))
			}
		})
	}
	wg.Wait()
	assert.EqualValues(t, 300, light.Load())
	assert.Same(t, slices.Collect(next.Routes())[0], slices.Collect(current.Load().Routes())[0])
}

func TestContinueKeepsListenersApart(t *testing.T) {
	var s *site.Site
	for n := range 6 {
		s = site.Select(func(port int, _ string) int { return port / 443 }, build(t, weighted(1, 1)), build(t, weighted(1, 1))).Continue(s)
		assert.Equal(t, n%2, decision(t, s, "http://h/").Pick(0))
		assert.Equal(t, n%2, decision(t, s, "https://h/").Pick(0))
	}
}

func TestPickExcept(t *testing.T) {
	e := weighted(1, 100, 0, 1)
	e.Backends[1].Invalid = true
	d := decision(t, build(t, e), "http://h/")
	first := func(i int) bool { return i == 0 }
	for range 20 {
		assert.Equal(t, 3, d.PickExcept(first))
	}
	assert.Equal(t, -1, d.PickExcept(func(i int) bool { return i == 0 || i == 3 }))
	assert.Equal(t, 1, d.Pick(0), "an invalid backend keeps its share")

	s := build(t, shop()...)
	assert.Equal(t, -1, decision(t, s, "http://h/api").PickExcept(first))
	for path, want := range map[string]int{"/api": 0, "/closed": -1, "/zero": -1} {
		assert.Equal(t, want, decision(t, s, "http://h"+path).PickExcept(nil), path)
	}
}

func TestBackendNames(t *testing.T) {
	web := ingress.Backend{Service: ingress.Service{Namespace: "shop", Name: "web", Port: 80}}
	r := site.Route{Entry: &ingress.Entry{Backends: []ingress.Backend{web, web, {Service: ingress.Service{Name: "web"}}, {Upstream: "a:1"}, {}}}}
	assert.Equal(t, []string{"shop/web:80", "shop/web:80#2", "web", "a:1", "(none)"}, r.BackendNames())
}
