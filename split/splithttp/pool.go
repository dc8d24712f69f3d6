package splithttp

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httputil"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/readdress/readdress/internal/inspect/insplit"
	"github.com/readdress/readdress/split"
)

// Handler returns a handler that sends each request to one server of one version. versions has a list of servers
// for each backend of picker, in the same order:
//
//	handler := splithttp.Handler(picker, userOf, []*httputil.ReverseProxy{stable1, stable2}, []*httputil.ReverseProxy{canary})
//
// It is a [Pool] whose servers are fixed, and are named by their indexes in their lists. userOf is as for [Pool.Set]. Handler copies
// the lists. It panics if picker or a proxy is nil, or if the number of lists is wrong.
func Handler(picker *split.Picker, userOf func(*http.Request) string, versions ...[]*httputil.ReverseProxy) http.Handler {
	lists := make([][]*server, len(versions))
	for v, proxies := range versions {
		for i, proxy := range proxies {
			lists[v] = append(lists[v], &server{name: fmt.Sprint(v, "/", i), label: strconv.Itoa(i), proxy: proxy})
		}
	}
	return new(Pool).set(picker, userOf, lists)
}

// A Pool sends each request to one server of one version, and remembers the state of its servers when they are
// replaced, as by a reload. The zero Pool answers 500 until Set is called. It starts no goroutine, is safe for
// concurrent use, and must not be copied.
type Pool struct {
	latest atomic.Pointer[generation]

	mu         sync.Mutex // guards the turns and the health of the servers, in all generations
	afterwards []func()   // what locked runs when it has freed the lock
}

// A generation is the result of one Set.
type generation struct {
	pool     *Pool
	picker   *split.Picker
	userOf   func(*http.Request) string
	versions []*version
	health   map[string]*health // by the names of the servers
}

// Set replaces the versions and their servers. versions has a map for each backend of picker, in the same order, whose
// keys are the names of the servers. For a plain pool, pass a nil picker and one map. To change the weights, pass a
// picker from [split.Picker.With].
//
// A name that stays keeps its state, even with a new proxy or in another version, and one that is in several versions
// has one state. A name that is left out is forgotten.
//
// userOf returns the ID of a request's user, who then stays on one version, as with [split.Picker.PickHash].
// If it is nil or returns "", the version is picked by weight. It must not read the request's body.
//
// The result serves these very versions and servers even after a later Set, for a table of routes that is swapped as
// a whole. Set copies the maps. It panics, and changes nothing, if a proxy is nil or the number of maps is wrong.
func (p *Pool) Set(picker *split.Picker, userOf func(*http.Request) string, versions ...map[string]*httputil.ReverseProxy) http.Handler {
	if picker == nil && len(versions) == 1 {
		picker, _ = split.New([]split.Backend{{Weight: 1}}, nil) // which is valid
	}
	lists := make([][]*server, len(versions))
	for v, proxies := range versions {
		for _, name := range slices.Sorted(maps.Keys(proxies)) {
			lists[v] = append(lists[v], &server{name: name, label: strconv.Quote(name), proxy: proxies[name]})
		}
	}
	return p.set(picker, userOf, lists)
}

func (p *Pool) set(picker *split.Picker, userOf func(*http.Request) string, lists [][]*server) *generation {
	if picker == nil {
		panic("splithttp: the picker is nil: pass the result of split.New, or give Set exactly one map")
	}
	names, validity := insplit.Backends(picker)
	if len(names) != len(lists) {
		panic(fmt.Sprintf("splithttp: the picker has %d backends, but there are %d lists of servers: "+
			"pass one list for each backend, in the same order", len(names), len(lists)))
	}
	g := &generation{pool: p, picker: picker, userOf: userOf, health: map[string]*health{}}
	p.mu.Lock()
	defer p.mu.Unlock()
	for v, servers := range lists {
		first := uint64(rand.Uint32()) // so that frequent reloads do not favor one server
		g.versions = append(g.versions, &version{cmp.Or(names[v], strconv.Itoa(v)), validity[v], servers, first, first})
		for _, s := range servers {
			if s.proxy == nil {
				panic(fmt.Sprintf("splithttp: server %s of version %d is nil: leave it out", s.label, v))
			}
			g.health[s.name] = cmp.Or(g.health[s.name], p.current().health[s.name], new(health))
			s.pool, s.version, s.health = p, g.versions[v].name, g.health[s.name]
		}
	}
	p.latest.Store(g)
	return g
}

var unset generation // that of a zero Pool, whose nil picker has no backends

func (p *Pool) current() *generation { return cmp.Or(p.latest.Load(), &unset) }

// ServeHTTP serves a request with the versions and servers of the latest Set.
func (p *Pool) ServeHTTP(w http.ResponseWriter, r *http.Request) { p.current().ServeHTTP(w, r) }

// SetOut takes a server out, as for a drain or after a health check, or puts it back. A server that is out finishes
// its requests and gets no others, even if it is the last. SetOut returns false if the latest Set had no such name.
func (p *Pool) SetOut(name string, isOut bool) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	h := p.current().health[name]
	if h == nil {
		return false
	}
	if h.isOut && !isOut {
		h.wait = wait{} // it may have been restarted, so its next turn tries it
	}
	h.isOut = isOut
	return true
}

// A Status describes a server of a Pool.
type Status struct {
	Name, Version string // the server's key in its map, and the name of its backend in the picker or else its index
	Active        int    // its requests in progress, since Set has last added its name
	IsOut         bool   // as SetOut has last said
	Err           error  // why it is passed over, from the time when its ErrorLog is told until it is back
}

// Servers returns the state of the servers of the latest Set, in the order of their versions and then by their names.
func (p *Pool) Servers() (list []Status) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, v := range p.current().versions {
		for _, s := range v.servers {
			list = append(list, Status{s.name, v.name, s.active, s.isOut, s.reportedFault})
		}
	}
	return list
}

// locked makes a change under the lock. Its log lines are written afterwards, since a log can be slow, or call Servers.
func (p *Pool) locked(change func()) {
	p.mu.Lock()
	change()
	afterwards := p.afterwards
	p.afterwards = nil
	p.mu.Unlock()
	for _, f := range afterwards {
		f()
	}
}
