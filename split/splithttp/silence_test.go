package splithttp_test

// When a server is silent, and when a request leaves its version, with a simulated clock.

import (
	"fmt"
	"log"
	"net/http"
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

	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// stallsOnReports lets the paths that begin with /report time out, and answers the others at once.
func stallsOnReports(r *http.Request) time.Duration {
	if strings.HasPrefix(r.URL.Path, "/report") {
		return time.Minute
	}
	return 0
}

// askFor sends a request for each path, a gap apart, and returns when the last has ended.
func askFor(h http.Handler, gap, patience time.Duration, paths ...string) {
	var all sync.WaitGroup
	for i, path := range paths {
		all.Go(func() {
			time.Sleep(time.Duration(i) * gap)
			ask(h, "", path, patience)
		})
	}
	all.Wait()
}

// isSilentFor reports whether a request for path wakes the standby.
func isSilentFor(h http.Handler, spare *fakeServer, path string) bool {
	before := spare.requests.Load()
	ask(h, "", path, time.Millisecond)
	return spare.requests.Load() > before
}

func TestWhatMakesAServerSilent(t *testing.T) {
	const patient, impatient = time.Hour, 2 * time.Second
	for name, c := range map[string]struct {
		gap, patience time.Duration
		paths         string // the last one is asked for again
		wantForPath   bool
		wantForAll    bool
	}{
		"two timeouts":                  {time.Second, patient, "/report /report", false, false},
		"three within a second":         {499 * time.Millisecond, patient, "/report /report /report", false, false},
		"three that span a second":      {500 * time.Millisecond, patient, "/report /report /report", true, false},
		"three with two paths":          {500 * time.Millisecond, patient, "/report/1 /report/1 /report/2", true, true},
		"three that break off":          {500 * time.Millisecond, patient, "/abort /abort /abort", true, false},
		"a second path breaks off":      {500 * time.Millisecond, patient, "/abort /abort /abort /abort/2", true, true},
		"an answer meanwhile":           {time.Second, patient, "/report /report /report / /report", false, false},
		"a 5xx meanwhile":               {time.Second, patient, "/error /error /report /report /report /error /report", false, false},
		"one timeout after many 5xx":    {time.Second, patient, "/error /error /error /error /error /report", false, false},
		"clients leave within a minute": {29 * time.Second, impatient, "/report /report /report", false, false},
		"clients leave for a minute":    {30 * time.Second, impatient, "/report /report /report", true, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			spare := &fakeServer{name: "spare"}
			pool := withStandby(spare, &fakeServer{name: "main", answerTime: stallsOnReports})
			paths := strings.Fields(c.paths)
			askFor(pool, c.gap, c.patience, paths...)
			assert.Equal(t, c.wantForAll, pool.Servers()[0].Err != nil && strings.Contains(pool.Servers()[0].Err.Error(), "silent"), name)
			assert.Equal(t, c.wantForPath, isSilentFor(pool, spare, paths[len(paths)-1]), name)
			assert.Equal(t, c.wantForAll, isSilentFor(pool, spare, "/cart"), name)
		})
	}
}

func TestARequestThatLeavesNoDebtDoesNotStretchABurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		main, spare := &fakeServer{name: "main", answerTime: takesAsLongAsAsked}, &fakeServer{name: "spare"}
		pool := withStandby(spare, main)
		askFor(pool, time.Second, time.Hour, "/error?1s", "/error?1s", "/error?1s", "/error?1s") // which leaves a debt
		leaveEarly := func() { ask(pool, "", "/?1s", time.Millisecond) }
		leaveEarly()
		time.Sleep(time.Minute)
		time.AfterFunc(5*time.Second, leaveEarly)
		askFor(pool, time.Millisecond, time.Hour, "/?1m", "/?1m", "/?1m")
		assert.False(t, isSilentFor(pool, spare, "/"))
	})
}

func TestOverlappingRequestsThatLeaveNoDebtDoNotStretchABurst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spare := &fakeServer{name: "spare"}
		pool := withStandby(spare, &fakeServer{name: "main", answerTime: takesAsLongAsAsked})
		ask(pool, "", "/?1s", time.Hour)
		time.AfterFunc(2*time.Second, func() { askFor(pool, 100*time.Millisecond, 150*time.Millisecond, "/?1s", "/?1s", "/?1s", "/?1s") })
		askFor(pool, time.Millisecond, time.Hour, "/?1m", "/?1m", "/?1m")
		assert.False(t, isSilentFor(pool, spare, "/"))
	})
}

func TestOneSlowAnswerDoesNotHideAFreezeFromImpatientClients(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := &fakeServer{name: "stuck", answerTime: takesAsLongAsAsked}
		var pool splithttp.Pool
		pool.Set(nil, nil, byName(stuck))
		ask(&pool, "", "/?1s", time.Hour)
		stuck.answerTime = frozen
		pool.Set(nil, nil, byName(stuck, &fakeServer{name: "up"}))
		askFor(&pool, 500*time.Millisecond, 800*time.Millisecond, slices.Repeat([]string{"/"}, 200)...)
		assert.Less(t, stuck.requests.Load(), int32(25))
		assert.ErrorContains(t, pool.Servers()[0].Err, "is silent")
	})
}

func TestTheRecoveryOfAFailingServerEndsNoSilenceOfItsPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spare, stuck, other := &fakeServer{name: "spare"}, &fakeServer{name: "a", answerTime: stallsOnReports}, &fakeServer{name: "b"}
		pool := withStandby(spare, stuck, other)
		pool.SetOut("b", true)
		askFor(pool, time.Second, time.Hour, "/error", "/error", "/error", "/report/1", "/report/2", "/report/3")
		pool.SetOut("b", false)
		askFor(pool, time.Millisecond, time.Hour, "/error", "/error", "/error", "/")
		pool.SetOut("b", true)
		assert.True(t, isSilentFor(pool, spare, "/"))
	})
}

func TestAPauseThatIsOverDoesNotHideASilence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := &fakeServer{name: "a", isDown: true, answerTime: frozen}
		var pool splithttp.Pool
		pool.Set(nil, nil, byName(server))
		ask(&pool, "", "/", time.Hour)
		assert.ErrorContains(t, pool.Servers()[0].Err, "is paused")
		server.isDown = false
		askFor(&pool, time.Second, time.Hour, "/1", "/2", "/3")
		assert.ErrorContains(t, pool.Servers()[0].Err, "is silent")
	})
}

func TestTheFirstRequestThatWakesTheStandbyReportsTheSilence(t *testing.T) {
	for range 8 { // since the turns begin at random
		synctest.Test(t, func(t *testing.T) {
			spare := &fakeServer{name: "spare"}
			pool := withStandby(spare, &fakeServer{name: "main", answerTime: frozen})
			askFor(pool, time.Second, time.Hour, "/", "/", "/")
			require.NoError(t, pool.Servers()[0].Err)
			assert.True(t, isSilentFor(pool, spare, "/"))
			assert.ErrorContains(t, pool.Servers()[0].Err, "is silent")
		})
	}
}

func TestALossRestartsTheWaitAtTenSecondsUnlessItBrokeOff(t *testing.T) {
	for path, wait := range map[string]time.Duration{"/report": 10 * time.Second, "/abort": time.Second} {
		synctest.Test(t, func(t *testing.T) {
			spare := &fakeServer{name: "spare"}
			pool := withStandby(spare, &fakeServer{name: "main", answerTime: stallsOnReports})
			askFor(pool, 500*time.Millisecond, time.Hour, path, path, path)
			time.Sleep(wait - 1)
			assert.True(t, isSilentFor(pool, spare, path), path)
			time.Sleep(time.Nanosecond)
			assert.False(t, isSilentFor(pool, spare, path), "one request for %s tries it", path)
			assert.True(t, isSilentFor(pool, spare, path), path)
		})
	}
}

func TestAnyResponseOrAFailedDialEndsTheSilence(t *testing.T) {
	for _, other := range []*fakeServer{{}, {status: http.StatusInternalServerError}, {isDown: true}} {
		synctest.Test(t, func(t *testing.T) {
			main, spare := &fakeServer{name: "main", answerTime: stallsOnReports}, &fakeServer{name: "spare"}
			pool := withStandby(spare, main)
			askFor(pool, time.Second, time.Hour, "/report", "/report", "/report")
			main.status, main.isDown = other.status, other.isDown
			count(pool, 1)
			main.isDown = false
			time.Sleep(time.Second) // which ends a pause
			assert.False(t, isSilentFor(pool, spare, "/report"))
		})
	}
}

func TestSilenceForOnePathIsLoggedOnlyWhenARequestPassesTheServerOver(t *testing.T) {
	for _, session := range []string{"", "ann", "bob", "cyd"} {
		synctest.Test(t, func(t *testing.T) {
			var logged strings.Builder
			main := withWeight(&fakeServer{name: "main", answerTime: stallsOnReports}, 1)
			main.Proxy.ErrorLog = log.New(&logged, "", 0)
			pool := &splithttp.Pool{SessionOf: sessionOf}
			pool.SetServers(nil, nil, weighted{"main": main})
			askFor(pool, time.Second, time.Hour, "/report", "/report", "/report", "/report")
			assert.Equal(t, "504", ask(pool, session, "/report", time.Hour), "the only server still serves")
			assert.NotContains(t, logged.String(), "splithttp")
			assert.NoError(t, pool.Servers()[0].Err)

			pool.SetServers(nil, nil, weighted{"main": main, "spare": asStandby(&fakeServer{name: "spare"})})
			for range 2 { // one of them has its turn
				assert.Equal(t, "spare", ask(pool, session, "/report", time.Hour))
			}
			assert.Equal(t, 1, strings.Count(logged.String(), `splithttp: server "main" of version "0" at main is silent: i/o timeout`), session)
			assert.Equal(t, "main", ask(pool, session, "/cart", time.Hour))
			assert.NoError(t, pool.Servers()[0].Err)
		})
	}
}

func TestAFrozenVersionKeepsItsRequestsOnlyIfItHasOverHalfOfTheWeight(t *testing.T) {
	for weight, wantToStay := range map[uint32]bool{10: false, 50: false, 51: true, 90: true} {
		synctest.Test(t, func(t *testing.T) {
			stuck := &fakeServer{name: "stuck", answerTime: frozen}
			var pool splithttp.Pool
			picker := pickerOf(t, split.Backend{Weight: weight}, split.Backend{Weight: 100 - weight})
			pool.Set(picker, nil, byName(stuck), byName(&fakeServer{name: "up"}))
			sendSteadily(t, &pool, 5*time.Second, time.Hour)
			stuck.requests.Store(0)
			sendSteadily(t, &pool, 5*time.Second, time.Hour)
			if wantToStay {
				assert.EqualValues(t, weight, stuck.requests.Load())
				return
			}
			assert.Zero(t, stuck.requests.Load(), weight)
			assert.ErrorContains(t, pool.Servers()[0].Err, "is silent")
		})
	}
}

func TestAFailingCanaryKeepsItsShareAndIsReportedAfterASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		picker := pickerOf(t, split.Backend{Weight: 9}, split.Backend{Weight: 1})
		pool.Set(picker, nil, byName(&fakeServer{name: "stable"}), byName(&fakeServer{name: "canary", status: 500}))
		for _, pause := range []time.Duration{0, time.Second - 1, 1} {
			assert.NoError(t, pool.Servers()[1].Err)
			time.Sleep(pause)
			assert.Equal(t, map[string]int{"stable": 90, "500": 10}, count(&pool, 100))
		}
		assert.ErrorContains(t, pool.Servers()[1].Err, "is failing")
	})
}

func TestAFailedCheckChangesTheVersionUnlessAllFail(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stable, canary := &fakeServer{name: "stable", healthStatus: 503, answerTime: stallsOnReports}, &fakeServer{name: "canary"}
		var pool splithttp.Pool
		pool.Set(pickerOf(t, split.Backend{Weight: 9}, split.Backend{Weight: 1}), nil, byName(stable), byName(canary))
		require.NoError(t, pool.Check("/healthz", time.Second))
		assert.Equal(t, map[string]int{"canary": 10}, count(&pool, 10))

		canary.healthStatus = 503
		require.NoError(t, pool.Check("/healthz", time.Second))
		askFor(&pool, time.Second, time.Hour, "/report/1", "/report/2", "/report/3", "/report/4")
		assert.Equal(t, map[string]int{"stable": 9, "canary": 1}, count(&pool, 10), "nor does the majority's silence then")
	})
}

// A thawingServer is frozen until a time, behind a transport that waits two seconds for a response.
type thawingServer struct {
	fakeServer
	thawsAt time.Time
}

func (s *thawingServer) RoundTrip(r *http.Request) (*http.Response, error) {
	const timeout = 2 * time.Second
	if time.Until(s.thawsAt) > timeout {
		time.Sleep(timeout)
		return nil, os.ErrDeadlineExceeded
	}
	time.Sleep(time.Until(s.thawsAt))
	return s.fakeServer.RoundTrip(r)
}

// These are the pools of bench/cmd/failover. They get 25 requests a second, and one server is frozen for ten seconds.
func TestAFrozenServerStallsFewRequestsInEachFormOfPool(t *testing.T) {
	b, c := &fakeServer{name: "b"}, &fakeServer{name: "c"}
	for name, form := range map[string]struct {
		weight    uint32
		others    weighted
		sessionOf func(*http.Request) string
		atMost    int32
	}{
		"weights":  {2, weighted{"b": withWeight(b, 2), "c": withWeight(c, 1)}, nil, 5},
		"sessions": {1, weighted{"b": withWeight(b, 1), "c": withWeight(c, 1)}, sessionOf, 20},
		"standby":  {1, weighted{"b": asStandby(b)}, nil, 52},
	} {
		synctest.Test(t, func(t *testing.T) {
			proxy := proxyTo("a", "")
			proxy.Transport = &thawingServer{thawsAt: time.Now().Add(10 * time.Second)}
			form.others["a"] = splithttp.Server{Proxy: proxy, Weight: form.weight}
			pool := &splithttp.Pool{SessionOf: form.sessionOf}
			pool.SetServers(nil, nil, form.others)
			var stalled atomic.Int32
			var all sync.WaitGroup
			for n := range 400 {
				all.Go(func() {
					began := time.Now()
					r := request([]string{"GET", "POST"}[n%2], "/cart", "")
					r.Header.Set("Session", fmt.Sprint(n))
					outcome(pool, r)
					if time.Since(began) > time.Second {
						stalled.Add(1)
					}
				})
				time.Sleep(40 * time.Millisecond)
			}
			all.Wait()
			assert.Positive(t, stalled.Load(), name)
			assert.LessOrEqual(t, stalled.Load(), form.atMost, name)
		})
	}
}
