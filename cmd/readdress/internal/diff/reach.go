package diff

// Reaching every route with generated requests.

import (
	"iter"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/rewrite"
)

const (
	// MinRequests is the size of the sample for small configurations.
	MinRequests = 10_000
	// maxProbes bounds the search for a route, which others may hide completely.
	maxProbes = 300
)

// Enough returns how many requests it takes to try the edges of every route.
func (g *Generator) Enough() int {
	return max(MinRequests, len(g.routes)+len(g.corners)+2*len(variants)*len(g.distinct))
}

// Requests returns n valid requests. It begins with one for each route that it
// can reach and for each corner, and continues with those of [Generator.Next].
func (g *Generator) Requests(n int) iter.Seq[engine.Request] {
	return func(yield func(engine.Request) bool) {
		// The limit is for routes that match only invalid requests.
		for i, left := 0, n; left > 0 && i/maxProbes < n; i++ {
			var r engine.Request
			if i < len(g.routes) {
				r = g.reach(&g.routes[i])
			} else if at := i - len(g.routes); at < len(g.corners) {
				r = g.corners[at]
			} else {
				r = g.Next()
			}
			if validate(&r) != nil { // no configuration would see it
				continue
			}
			left--
			if !yield(r) {
				return
			}
		}
	}
}

// validate returns why a proxy refuses a request before it looks for a route.
func validate(r *engine.Request) error {
	u, err := r.Parse()
	if err != nil {
		return err
	}
	return (*rewrite.Input)(nil).Clean(&u, nil)
}

// reach searches for a request that is routed to s, and remembers its scheme and
// host for trying the edges of the path. If it finds none, it returns its last try.
func (g *Generator) reach(s *seed) (r engine.Request) {
	for try := range maxProbes {
		name, path := s.host, g.path(&s.pattern)
		if try > 2 { // a narrower route has the obvious request
			name = s.withPort(host(s.pattern.Host, unlisted*g.rng.IntN(2)))
			path = variants[g.rng.IntN(len(variants))](path)
		}
		r = g.request(s, "", name, path, "", try > maxProbes/3)
		if a, err := s.config.Run(&r); err == nil && a.Site == s.site {
			u, _ := r.Parse() // Run has parsed it
			s.scheme, s.host = u.Scheme, name
			break
		}
	}
	return r
}
