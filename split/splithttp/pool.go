package splithttp

// Giving a pool its versions and their servers.

import (
	"cmp"
	"fmt"
	"maps"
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
// It is a [Pool] whose servers are fixed, and are named by their indexes in their lists. picker and userOf are as for
// [Pool.Set], so picker may be nil if there is one list. Handler copies the lists. It panics if a proxy is nil, or if
// the number of lists is wrong.
func Handler(picker *split.Picker, userOf func(*http.Request) string, versions ...[]*httputil.ReverseProxy) http.Handler {
	lists := make([][]*server, len(versions))
	for v, proxies := range versions {
		for i, proxy := range proxies {
			lists[v] = append(lists[v], newServer(fmt.Sprint(v, "/", i), strconv.Itoa(i), Server{Proxy: proxy}))
		}
	}
	return new(Pool).set(picker, userOf, lists)
}

// A Pool sends each request to one server of one version, and remembers the state of its servers when they are
// replaced, as by a reload. The zero Pool answers 500 until Set or SetServers is called. A Pool has no goroutine that
// outlives a call, is safe for concurrent use, and must not be copied.
type Pool struct {
	// SessionOf returns the ID of a request's session, which then stays on one server as long as that is not down.
	// If it is nil or returns "", the servers take turns. It must not read the request's body.
	// Set and SetServers read this field, so assign it before you call them.
	SessionOf func(*http.Request) string

	latest atomic.Pointer[generation]
	checks atomic.Uint64 // how many calls of Check have begun

	mu         sync.Mutex // guards the health of the servers, in all generations
	afterwards []func()   // what locked runs when it has freed the lock
}

// A Server is a proxy with its settings, for [Pool.SetServers].
type Server struct {
	Proxy *httputil.ReverseProxy
	// Weight decides its share of the requests and the sessions of its version. 0 counts as 1, and
	// [split.MaxWeight] is the most.
	Weight uint32
	// IsStandby makes it a backup as in nginx, which serves only while all regular servers of its version are down.
	IsStandby bool
}

// A generation is the result of one Set. Only the health of its servers ever changes.
type generation struct {
	pool      *Pool
	picker    *split.Picker
	userOf    func(*http.Request) string
	sessionOf func(*http.Request) string
	versions  []*version
	byName    map[string]*server // the first server of each name
}

// A server is a proxy in one version of one generation. Its methods need the pool's lock, unless they say otherwise.
type server struct {
	*health   // which it shares with all other servers of its name
	pool      *Pool
	version   *version
	name      string
	label     string // what the log calls it
	proxy     *httputil.ReverseProxy
	weight    uint32
	isStandby bool
}

func newServer(name, label string, settings Server) *server {
	return &server{name: name, label: label, proxy: settings.Proxy, weight: max(settings.Weight, 1), isStandby: settings.IsStandby}
}

// Set replaces the versions and their servers. versions has a map for each backend of picker, in the same order, whose
// keys are the names of the servers. For a plain pool, pass a nil picker and one map. To change the weights, pass a
// picker from [split.Picker.With].
//
// A name that stays keeps its state, even with a new proxy or in another version, and one that is in several versions
// has one state. A name that is left out is forgotten.
//
// userOf returns the ID of a request's user, who then stays on one version, as with [split.Picker.PickHash], but not on
// one server. If it is nil or returns "", the request's session counts as its user. Without either, the version is
// picked by weight. userOf must not read the request's body.
//
// The result serves these very versions and servers even after a later Set, for a table of routes that is swapped as
// a whole. Set copies the maps. It panics, and changes nothing, if a proxy is nil or the number of maps is wrong.
func (p *Pool) Set(picker *split.Picker, userOf func(*http.Request) string, versions ...map[string]*httputil.ReverseProxy) http.Handler {
	servers := make([]map[string]Server, len(versions))
	for v, proxies := range versions {
		servers[v] = map[string]Server{}
		for name, proxy := range proxies {
			servers[v][name] = Server{Proxy: proxy}
		}
	}
	return p.SetServers(picker, userOf, servers...)
}

// SetServers is like [Pool.Set], for servers that have weights or are standbys. It also panics, and changes nothing,
// if a weight is above [split.MaxWeight].
func (p *Pool) SetServers(picker *split.Picker, userOf func(*http.Request) string, versions ...map[string]Server) http.Handler {
	lists := make([][]*server, len(versions))
	for v, servers := range versions {
		for _, name := range slices.Sorted(maps.Keys(servers)) {
			lists[v] = append(lists[v], newServer(name, strconv.Quote(name), servers[name]))
		}
	}
	return p.set(picker, userOf, lists)
}

func (p *Pool) set(picker *split.Picker, userOf func(*http.Request) string, lists [][]*server) *generation {
	if picker == nil && len(lists) == 1 {
		picker, _ = split.New([]split.Backend{{Weight: 1}}, nil) // which is valid
	}
	if picker == nil {
		panic("splithttp: the picker is nil: pass the result of split.New, or the servers of exactly one version")
	}
	backends := insplit.Backends(picker).([]split.Backend)
	mustBeValid(backends, lists)
	g := &generation{pool: p, picker: picker, userOf: userOf, sessionOf: p.SessionOf, byName: map[string]*server{}}
	g.versions = newVersions(backends, lists)

	p.mu.Lock()
	defer p.mu.Unlock()
	for _, s := range slices.Concat(lists...) {
		s.pool = p
		if namesake := g.byName[s.name]; namesake != nil { // in an earlier version
			s.health = namesake.health
			continue
		}
		g.byName[s.name] = s
		s.health = new(health)
		if predecessor := p.current().byName[s.name]; predecessor != nil {
			s.health = predecessor.health
		}
	}
	p.latest.Store(g)
	return g
}

// mustBeValid panics unless there is one list for each backend, and every server can be used.
func mustBeValid(backends []split.Backend, lists [][]*server) {
	if len(backends) != len(lists) {
		panic(fmt.Sprintf("splithttp: the picker has %d backends, but there are %d lists of servers: "+
			"pass one list for each backend, in the same order", len(backends), len(lists)))
	}
	for v, servers := range lists {
		for _, s := range servers {
			if s.proxy == nil {
				panic(fmt.Sprintf("splithttp: server %s of version %d is nil: leave it out", s.label, v))
			}
			if s.weight > split.MaxWeight {
				panic(fmt.Sprintf("splithttp: server %s of version %d has the weight %d: "+
					"scale the weights of that version down to %d at most", s.label, v, s.weight, split.MaxWeight))
			}
		}
	}
}

var unset generation // that of a zero Pool, whose nil picker has no backends

func (p *Pool) current() *generation { return cmp.Or(p.latest.Load(), &unset) }

// ServeHTTP serves a request with the versions and servers of the latest Set or SetServers.
func (p *Pool) ServeHTTP(w http.ResponseWriter, r *http.Request) { p.current().ServeHTTP(w, r) }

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
