package splithttp_test

// Turns and pauses, with servers in memory and a simulated clock.

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptrace"
	"net/http/httputil"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// A fakeServer is a transport that reports its connections as that of net/http does, and answers with its name.
// It hangs up on any path that begins with /abort, and responds to /error with 500.
type fakeServer struct {
	name            string
	isDown, crashes bool
	status          int // or 0 for 200
	healthStatus    int // for /healthz, or 0 for the same as for other paths
	dialTime        time.Duration
	answerTime      func(*http.Request) time.Duration // after which it answers, or times out if that is a minute
	dials, requests atomic.Int32
}

func (s *fakeServer) RoundTrip(r *http.Request) (*http.Response, error) {
	if trace := httptrace.ContextClientTrace(r.Context()); trace.GetConn != nil {
		trace.GetConn(s.name)
		s.dials.Add(1)
		time.Sleep(s.dialTime)
		if s.isDown {
			return nil, errors.New("connection refused")
		}
		if trace.GotConn != nil {
			trace.GotConn(httptrace.GotConnInfo{})
		}
	}
	s.requests.Add(1)
	if err := s.await(r); err != nil {
		return nil, err
	}
	if s.crashes || strings.HasPrefix(r.URL.Path, "/abort") {
		return nil, io.ErrUnexpectedEOF
	}
	status := cmp.Or(s.status, http.StatusOK)
	switch r.URL.Path {
	case "/healthz":
		status = cmp.Or(s.healthStatus, status)
	case "/error":
		status = http.StatusInternalServerError
	}
	body := io.NopCloser(strings.NewReader(s.name))
	return &http.Response{StatusCode: status, Header: http.Header{}, Body: body, ContentLength: int64(len(s.name)), Request: r}, nil
}

func (s *fakeServer) await(r *http.Request) error {
	if s.answerTime == nil {
		return nil
	}
	wait := s.answerTime(r)
	select {
	case <-r.Context().Done():
		return r.Context().Err()
	case <-time.After(wait):
	}
	if wait == time.Minute {
		return os.ErrDeadlineExceeded
	}
	return nil
}

func proxiesOf(fakes ...*fakeServer) (proxies servers) {
	for _, s := range fakes {
		proxy := proxyTo(s.name, "")
		proxy.Transport = s
		proxies = append(proxies, proxy)
	}
	return proxies
}

func oneVersion(t testing.TB, proxies servers) http.Handler {
	return splithttp.Handler(pickerOf(t, split.Backend{Weight: 1}), nil, proxies)
}

func count(h http.Handler, requests int) map[string]int {
	got := map[string]int{}
	for range requests {
		got[outcome(h, request("POST", "/", "order"))]++
	}
	return got
}

func TestTheOtherServersShareTheTurnsOfADeadOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, c := &fakeServer{name: "a"}, &fakeServer{name: "b"}, &fakeServer{name: "c"}
		h := oneVersion(t, proxiesOf(a, b, c))
		assert.Equal(t, map[string]int{"a": 20, "b": 20, "c": 20}, count(h, 60))
		b.isDown = true
		count(h, 3)
		assert.Equal(t, map[string]int{"a": 30, "c": 30}, count(h, 60))
	})
}

func TestTheFirstServerIsRandom(t *testing.T) {
	proxies, first := proxiesOf(&fakeServer{name: "a"}, &fakeServer{name: "b"}), map[string]bool{}
	for range 64 {
		first[outcome(oneVersion(t, proxies), request("GET", "/", ""))] = true
	}
	assert.Len(t, first, 2)
}

func TestOneRequestTriesAnUnreachableServerAfterEachWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		dead := &fakeServer{name: "dead", isDown: true}
		proxies := proxiesOf(dead, &fakeServer{name: "up"})
		proxies[0].ErrorLog = log.New(&logged, "", 0)
		h := oneVersion(t, proxies)
		count(h, 10)
		time.Sleep(time.Second - 1)
		count(h, 10)
		assert.EqualValues(t, 1, dead.dials.Load())

		dead.dialTime = 10 * time.Second
		var all sync.WaitGroup
		for range 90 { // for nine seconds, during which the dials hang
			time.Sleep(100 * time.Millisecond)
			all.Go(func() { assert.Equal(t, map[string]int{"up": 1}, count(h, 1)) })
		}
		all.Wait()
		assert.EqualValues(t, 4, dead.dials.Load(), "after waits of 1, 2 and 4 seconds")
		assert.Equal(t, "splithttp: server 0 of version \"0\" at dead is paused: connection refused\n", logged.String())
		logged.Reset()

		dead.isDown, dead.dialTime = false, 0
		time.Sleep(8 * time.Second)
		assert.Equal(t, map[string]int{"dead": 5, "up": 5}, count(h, 10))
		assert.Equal(t, "splithttp: server 0 of version \"0\" at dead is back\n", logged.String())
	})
}

func TestARollingRestartFindsTheServerThatHasReturned(t *testing.T) {
	for _, dialTime := range []time.Duration{0, 10 * time.Second} { // the second server refuses, or is switched off
		synctest.Test(t, func(t *testing.T) {
			first, second, canary := &fakeServer{name: "first", isDown: true}, &fakeServer{name: "second"}, &fakeServer{name: "canary"}
			picker := pickerOf(t, split.Backend{Weight: 9}, split.Backend{Weight: 1})
			h := splithttp.Handler(picker, nil, proxiesOf(first, second), proxiesOf(canary))
			sendSteadily(t, h, 17*time.Second, time.Hour) // which ends early in a wait of ten seconds
			first.isDown, second.isDown, second.dialTime = false, true, dialTime
			canary.requests.Store(0)
			second.dials.Store(0)
			sendSteadily(t, h, 5*time.Second, time.Hour)
			assert.EqualValues(t, 10, canary.requests.Load())
			assert.Less(t, second.dials.Load(), int32(30), "of 90")
		})
	}
}

func TestARefusedRequestDoesNotUseUpTheTryAfterAPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := &fakeServer{name: "first", isDown: true}
		proxies := proxiesOf(first, &fakeServer{name: "second"})
		h := inOrder(t, proxies...)
		count(h, 1)
		first.isDown = false
		time.Sleep(time.Second)
		proxies[0].Transport = nil
		assert.Equal(t, "400", outcome(h, request("GET", "/a/../b", "")))
		proxies[0].Transport = first
		assert.Equal(t, map[string]int{"first": 1}, count(h, 1))
	})
}

func TestAClientThatLeavesDuringASlowDialPausesTheServer(t *testing.T) {
	for patience, want := range map[time.Duration]string{time.Second / 2: "504", 2 * time.Second: "up"} {
		synctest.Test(t, func(t *testing.T) {
			h := inOrder(t, proxiesOf(&fakeServer{name: "off", isDown: true, dialTime: patience}, &fakeServer{name: "up"})...)
			ask := func() string {
				ctx, cancel := context.WithTimeout(t.Context(), patience-1)
				defer cancel()
				return outcome(h, request("GET", "/", "").WithContext(ctx))
			}
			assert.Equal(t, "504", ask())
			assert.Equal(t, want, ask())
		})
	}
}

func TestAPausedServerIsTheLastResort(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stable, canary := &fakeServer{name: "stable", isDown: true}, &fakeServer{name: "canary"}
		h := inOrder(t, proxiesOf(stable, canary)...)
		count(h, 1)
		stable.isDown = false
		assert.Equal(t, map[string]int{"canary": 3}, count(h, 3))
		canary.isDown = true
		assert.Equal(t, map[string]int{"stable": 3}, count(h, 3))
	})
}

func TestASlowDialPausesAServerForTheWholeWaitAndARefusalForASecond(t *testing.T) {
	// The requests come one after the other, a second apart. A slow dial adds its two seconds to that.
	for dialTime, want := range map[time.Duration]int32{0: 30, 2 * time.Second: 6} {
		synctest.Test(t, func(t *testing.T) {
			off := &fakeServer{name: "off", isDown: true, dialTime: dialTime}
			h := withStandby(&fakeServer{name: "spare"}, off)
			for range 30 {
				assert.Equal(t, map[string]int{"spare": 3}, count(h, 3))
				time.Sleep(time.Second)
			}
			assert.Equal(t, want, off.dials.Load(), dialTime)
		})
	}
}

func TestAfterSixteenServersARequestTriesNoPausedOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fakes []*fakeServer
		for range 100 {
			fakes = append(fakes, &fakeServer{name: "web", isDown: true})
		}
		h := oneVersion(t, proxiesOf(fakes...))
		dials := func(want string) (n int) {
			assert.Equal(t, want, outcome(h, request("POST", "/", "order")))
			for _, s := range fakes {
				n += int(s.dials.Swap(0))
			}
			return n
		}
		assert.Equal(t, 100, dials("502"), "none is paused yet")
		assert.Equal(t, 16, dials("502"))
		fakes[70].isDown = false
		time.Sleep(time.Second)
		assert.LessOrEqual(t, dials("web"), 100)
	})
}

// Servers go down, crash, freeze and return at random. The reference is what a user could work out from their states.
func TestPromisesHoldForAnyFailures(t *testing.T) {
	random := testseed.Rand(t, 1, 2)
	synctest.Test(t, func(t *testing.T) {
		for range 200 {
			var backends []split.Backend
			var fakes [][]*fakeServer
			var versions []servers
			for v := range 1 + random.IntN(4) {
				backends = append(backends, split.Backend{Name: fmt.Sprint(v), Weight: uint32(1 + random.IntN(9))})
				fakes = append(fakes, nil)
				for range random.IntN(4) {
					fakes[v] = append(fakes[v], &fakeServer{name: fmt.Sprint(v)})
				}
				versions = append(versions, proxiesOf(fakes[v]...))
			}
			picker, all := pickerOf(t, backends...), slices.Concat(fakes...)
			h := splithttp.Handler(picker, func(r *http.Request) string { return r.URL.RawQuery }, versions...)
			for range 20 {
				hasCrashes := random.IntN(3) == 0
				for _, s := range all {
					s.isDown, s.crashes = random.IntN(2) == 0, hasCrashes && random.IntN(2) == 0
					s.answerTime = nil
					if hasCrashes && random.IntN(4) == 0 {
						s.answerTime = frozen
					}
				}
				areWaitsOver := random.IntN(2) == 0
				if areWaitsOver {
					time.Sleep(10 * time.Second)
				}
				user, method := fmt.Sprint("user", random.IntN(50)), []string{"GET", "POST"}[random.IntN(2)]
				got := outcome(h, request(method, "/?"+user, ""))

				receivers := 0
				for _, s := range all {
					require.LessOrEqual(t, s.dials.Swap(0), int32(1), "a server is tried once")
					receivers += int(s.requests.Swap(0))
				}
				require.LessOrEqual(t, receivers, map[string]int{"GET": 3, "POST": 1}[method])
				if hasCrashes {
					continue
				}
				isUp := func(s *fakeServer) bool { return !s.isDown }
				require.Equal(t, slices.ContainsFunc(all, isUp), got != "502", "any server that is up answers")
				want, err := picker.PickExcept(split.Hash(user), func(v int) bool { return !slices.ContainsFunc(fakes[v], isUp) })
				if err == nil && areWaitsOver {
					require.Equal(t, backends[want].Name, got, "the version changes only if it has no server")
				}
			}
		}
	})
}

// A discardingWriter allocates nothing.
type discardingWriter http.Header

func (w discardingWriter) Header() http.Header       { return http.Header(w) }
func (discardingWriter) Write(p []byte) (int, error) { return len(p), nil }
func (discardingWriter) WriteHeader(int)             {}

// bareAndPooled returns two functions that serve the same request, with a proxy alone and with a pool around it.
func bareAndPooled(t testing.TB, proxy *httputil.ReverseProxy, method, body string) (bare, pooled func()) {
	r, w, reader := request(method, "/cart", body), discardingWriter{}, strings.NewReader(body)
	r.Body = io.NopCloser(reader)
	serve := func(h http.Handler) func() {
		return func() {
			reader.Reset(body)
			clear(w)
			h.ServeHTTP(w, r)
		}
	}
	picker := pickerOf(t, split.Backend{Name: "stable", Weight: 90}, split.Backend{Name: "canary", Weight: 10})
	return serve(proxy), serve(splithttp.Handler(picker, func(*http.Request) string { return "ann" }, servers{proxy, proxy}, servers{proxy}))
}

func TestAllocationsBesideABareProxy(t *testing.T) {
	for body, want := range map[string]float64{"": 6, "order": 7} {
		bare, pooled := bareAndPooled(t, proxiesOf(&fakeServer{name: "web"})[0], "POST", body)
		assert.Equal(t, want, testing.AllocsPerRun(200, pooled)-testing.AllocsPerRun(200, bare), body)
	}
}

func TestSessionsWeightsAndStandbysAllocateNothing(t *testing.T) {
	proxy := proxiesOf(&fakeServer{name: "web"})[0]
	r, w := request("GET", "/", ""), discardingWriter{}
	allocations := func(h http.Handler) float64 {
		return testing.AllocsPerRun(200, func() {
			clear(w)
			h.ServeHTTP(w, r)
		})
	}
	for _, session := range []string{"", "ann", "bob", "cyd"} {
		pool := &splithttp.Pool{SessionOf: func(*http.Request) string { return session }}
		pool.SetServers(nil, nil, weighted{
			"a": {Proxy: proxy, Weight: 3}, "b": {Proxy: proxy}, "spare": {Proxy: proxy, Weight: 1000, IsStandby: true},
		})
		assert.EqualValues(t, 6, allocations(pool)-allocations(proxy), session)
	}
}

func TestAllocationsBesideAProxyWithItsOwnTransport(t *testing.T) {
	if testsize.Race() {
		t.Skip("the race detector makes sync.Pool drop what it is given")
	}
	bare, pooled := bareAndPooled(t, proxyTo(listen(t, func(http.ResponseWriter, *http.Request) {}), ""), "GET", "")
	mean := func(serve func()) float64 { // AllocsPerRun would round down, and the goroutines of a connection vary a little
		return testing.AllocsPerRun(1, func() {
			for range 300 {
				serve()
			}
		}) / 300
	}
	assert.InDelta(t, 6, mean(pooled)-mean(bare), 0.5)
}

func BenchmarkHandler(b *testing.B) {
	for path, proxy := range map[string]*httputil.ReverseProxy{
		"memory":   proxiesOf(&fakeServer{name: "web"})[0],
		"loopback": proxyTo(listen(b, func(http.ResponseWriter, *http.Request) {}), ""),
	} {
		bare, pooled := bareAndPooled(b, proxy, "GET", "")
		for by, serve := range map[string]func(){"bare": bare, "pool": pooled} {
			b.Run("path="+path+"/by="+by, func(b *testing.B) {
				b.ReportAllocs()
				for b.Loop() {
					serve()
				}
			})
		}
	}
}
