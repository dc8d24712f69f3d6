package splithttp

// Taking turns among the servers of a version, and passing over those that are paused or silent.

import (
	"cmp"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	"net/http/httputil"
	"slices"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/internal/text/logtext"
)

const pauseLength = time.Second

// A version is the servers behind one backend of the picker.
type version struct {
	name    string
	servers []server
	turns   atomic.Uint64
	// The turns of servers that are passed over have their own counter. Giving them to the next in line
	// would double that one's load.
	spareTurns atomic.Uint64
}

func (v *version) setServers(proxies []*httputil.ReverseProxy) {
	v.servers = make([]server, len(proxies))
	for i, proxy := range proxies {
		v.servers[i] = server{proxy: proxy, version: v.name, index: i, silence: silence{epoch: time.Now()}}
	}
	v.turns.Store(uint64(rand.Uint32())) // so that the first server is not favored if handlers are often replaced
	v.spareTurns.Store(uint64(rand.Uint32()))
}

// candidates says which servers may be chosen.
type candidates bool

const (
	ready         candidates = false // those that are not paused, or whose pause is over
	readyOrPaused candidates = true
)

// A turn is a server's right to one attempt.
type turn struct {
	server *server
	probe  *pause // if this is the one request that tries a server after its pause
}

// take returns the turn of a server that has not been tried, or the zero turn. Silent servers come last.
func (v *version) take(c candidates, tried map[*server]bool) turn {
	if len(v.servers) == 0 {
		return turn{}
	}
	var inLine []*server // the one whose turn it is
	if len(tried) == 0 { // a retry that took a turn would make the failed server the next request's first choice too
		next := &v.servers[v.turns.Add(1)%uint64(len(v.servers))]
		if next.keepsTurn() {
			if t := next.take(c); t.server != nil {
				return t
			}
		}
		inLine = append(inLine, next)
	}
	var others []*server
	for i := range v.servers {
		if s := &v.servers[i]; s.isAmong(c, tried) {
			others = append(others, s)
		}
	}
	// A server that fails every request at once must not get the turns of those that are merely slow.
	sound := slices.DeleteFunc(slices.Clone(others), func(s *server) bool { return s.isSilent() || s.errorsInARow.Load() >= 3 })
	first := v.spareTurns.Add(1)
	for _, group := range [][]*server{sound, inLine, others} {
		for i := range uint64(len(group)) {
			if t := group[(first+i)%uint64(len(group))].take(c); t.server != nil {
				return t
			}
		}
	}
	return turn{}
}

func (v *version) has(c candidates, tried map[*server]bool) bool {
	for i := range v.servers {
		if v.servers[i].isAmong(c, tried) {
			return true
		}
	}
	return false
}

type server struct {
	proxy        *httputil.ReverseProxy
	pause        atomic.Pointer[pause] // nil while it is reachable
	silence      silence
	errorsInARow atomic.Int64 // how many of its latest answers were a 5xx

	version    string
	index      int          // among the servers of its version
	address    atomic.Value // the string that its transport has last dialed, which unlike a URL no client can choose
	isReported atomic.Bool  // as paused or silent, and not yet as back
}

// A pause lasts from a failed connection to the next attempt's result.
type pause struct {
	end      time.Time
	isProbed atomic.Bool // a request is trying the server, which can take as long as a dial
}

func (s *server) isAmong(c candidates, tried map[*server]bool) bool {
	if tried[s] {
		return false
	}
	p := s.pause.Load()
	return p == nil || c == readyOrPaused || !p.isProbed.Load() && !time.Now().Before(p.end)
}

// take returns the zero turn if s is not among c, as when another request has just begun to probe it.
func (s *server) take(c candidates) turn {
	p := s.pause.Load()
	switch {
	case p == nil || c == readyOrPaused:
		return turn{server: s}
	case !time.Now().Before(p.end) && p.isProbed.CompareAndSwap(false, true):
		return turn{s, p}
	}
	return turn{}
}

// end lets another request probe the server, in case this one has ended before it had a result.
func (t turn) end() {
	if t.probe != nil {
		t.probe.isProbed.Store(false)
	}
}

// noteUnreachable begins a new pause. That replaces a silence, whose longer waits would delay the server's return.
func (s *server) noteUnreachable(cause error) {
	s.silence.end()
	if s.pause.Swap(&pause{end: time.Now().Add(pauseLength)}) == nil {
		s.isReported.Store(true)
		s.logf("splithttp: %v is paused: %v", s, cause)
	}
}

func (s *server) noteReachable() {
	if s.pause.Load() != nil { // writing each time would slow down all requests that share the server
		s.pause.Store(nil)
	}
}

func (s *server) noteAnswer(status int) {
	if status >= http.StatusInternalServerError {
		s.errorsInARow.Add(1)
	} else {
		s.errorsInARow.Store(0)
	}
	s.silence.answers.Add(1)
	s.silence.end()
	isBack := s.isReported.Load() && s.pause.Load() == nil // one that is stopping still answers its last requests
	if isBack && s.isReported.Swap(false) {
		s.logf("splithttp: %v is back", s)
	}
}

// reportSilence logs it and returns true, unless s has been reported since it was last back.
func (s *server) reportSilence(cause any) (isNews bool) {
	isNews = !s.isReported.Swap(true)
	if isNews {
		s.logf("splithttp: %v is silent: %v", s, cause)
	}
	return isNews
}

func (s *server) String() string {
	return fmt.Sprintf("server %d of version %q at %v", s.index, s.version, cmp.Or(s.address.Load(), "an unknown address"))
}

func (s *server) logf(format string, args ...any) {
	cmp.Or(s.proxy.ErrorLog, log.Default()).Print(logtext.Printable(fmt.Sprintf(format, args...)))
}
