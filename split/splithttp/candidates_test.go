package splithttp_test

// Sessions, weights and standbys, with a simulated clock.

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

type weighted = map[string]splithttp.Server

func sessionOf(r *http.Request) string { return r.Header.Get("Session") }

// ask sends a POST of a session, which may be empty. Its client leaves after patience.
func ask(h http.Handler, session, path string, patience time.Duration) string {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	r := request("POST", path, "").WithContext(ctx)
	r.Header.Set("Session", session)
	return outcome(h, r)
}

// homes returns who answers each of some sessions.
func homes(h http.Handler, sessions int) (names []string) {
	for i := range sessions {
		names = append(names, ask(h, fmt.Sprint("session-", i), "/", time.Hour))
	}
	return names
}

func tally(names []string) map[string]int {
	counts := map[string]int{}
	for _, name := range names {
		counts[name]++
	}
	return counts
}

func withWeight(s *fakeServer, weight uint32) splithttp.Server {
	return splithttp.Server{Proxy: proxiesOf(s)[0], Weight: weight}
}

func asStandby(s *fakeServer) splithttp.Server {
	return splithttp.Server{Proxy: proxiesOf(s)[0], IsStandby: true}
}

// withStandby returns a pool with sessions, and with one version.
func withStandby(spare *fakeServer, others ...*fakeServer) *splithttp.Pool {
	list := weighted{spare.name: asStandby(spare)}
	for _, s := range others {
		list[s.name] = withWeight(s, 1)
	}
	pool := &splithttp.Pool{SessionOf: sessionOf}
	pool.SetServers(nil, nil, list)
	return pool
}

func TestHandlerNeedsNoPickerForOneList(t *testing.T) {
	h := splithttp.Handler(nil, nil, proxiesOf(&fakeServer{name: "a"}, &fakeServer{name: "b"}))
	assert.Equal(t, map[string]int{"a": 5, "b": 5}, count(h, 10))
}

// Replicas of different releases have to agree, so the hash is that of package split, which never changes.
func TestASessionGoesByTheNamesAndWeightsOfTheServersAlone(t *testing.T) {
	backends := []split.Backend{{Name: "a", Weight: 1}, {Name: "b", Weight: 4}, {Name: "c", Weight: 2}}
	list := weighted{}
	for _, b := range backends {
		list[b.Name] = withWeight(&fakeServer{name: b.Name}, b.Weight)
	}
	salted, err := split.New([]split.Backend{{Name: "web", Weight: 1}}, &split.Options{Salt: 7})
	require.NoError(t, err)
	pool := &splithttp.Pool{SessionOf: sessionOf}
	pool.SetServers(salted, nil, list)

	reference := pickerOf(t, backends...)
	for n, got := range homes(pool, 200) {
		i, err := reference.PickHash(split.Hash(fmt.Sprint("session-", n)))
		require.NoError(t, err)
		require.Equal(t, backends[i].Name, got)
	}
	assert.Equal(t, map[string]int{"a": 10, "b": 40, "c": 20}, count(pool, 70), "requests without a session take turns")
}

func TestAServerWithTheNameOfItsVersionGetsNoMoreSessions(t *testing.T) {
	pool := &splithttp.Pool{SessionOf: sessionOf}
	pool.Set(pickerOf(t, split.Backend{Name: "stable", Weight: 3}, split.Backend{Name: "canary", Weight: 1}), nil,
		byName(&fakeServer{name: "stable"}), byName(&fakeServer{name: "canary"}, &fakeServer{name: "canary-2"}))
	sessions := tally(homes(pool, 2000))
	assert.InDelta(t, 250, sessions["canary"], 50)
	assert.InDelta(t, 250, sessions["canary-2"], 50)
}

func TestOnlyTheSessionsOfAServerThatIsGoneMove(t *testing.T) {
	for how, remove := range map[string]func(pool *splithttp.Pool, a, b, c *fakeServer){
		"reload":  func(pool *splithttp.Pool, _, b, c *fakeServer) { pool.Set(nil, nil, byName(b, c)) },
		"out":     func(pool *splithttp.Pool, _, _, _ *fakeServer) { pool.SetOut("a", true) },
		"refusal": func(_ *splithttp.Pool, a, _, _ *fakeServer) { a.isDown = true },
	} {
		synctest.Test(t, func(t *testing.T) {
			a, b, c := &fakeServer{name: "a"}, &fakeServer{name: "b"}, &fakeServer{name: "c"}
			pool := &splithttp.Pool{SessionOf: sessionOf}
			pool.Set(nil, nil, byName(a, b, c))
			before := homes(pool, 120)
			remove(pool, a, b, c)
			moves := map[string]bool{}
			for i, is := range homes(pool, 120) {
				moves[before[i]+is] = true
			}
			assert.Equal(t, map[string]bool{"ab": true, "ac": true, "bb": true, "cc": true}, moves, how)

			a.isDown = false
			pool.SetOut("a", false)
			pool.Set(nil, nil, byName(a, b, c))
			time.Sleep(time.Second)
			assert.Equal(t, before, homes(pool, 120), how)
		})
	}
}

func TestAUserChoosesTheVersionAndASessionTheServer(t *testing.T) {
	picker := pickerOf(t, split.Backend{Name: "old", Weight: 1}, split.Backend{Name: "new", Weight: 1})
	versions := []named{
		byName(&fakeServer{name: "old 1"}, &fakeServer{name: "old 2"}),
		byName(&fakeServer{name: "new 1"}, &fakeServer{name: "new 2"}),
	}
	ann := func(*http.Request) string { return "ann" }
	pool := new(splithttp.Pool)

	withoutSessions := pool.Set(picker, ann, versions...)
	pool.SessionOf = sessionOf
	ofAnn := tally(homes(withoutSessions, 40))
	require.Len(t, ofAnn, 2)
	for name, requests := range ofAnn {
		assert.Equal(t, 20, requests, "%s takes turns, because that Set has not seen SessionOf", name)
	}

	pool.Set(picker, ann, versions...)
	for name := range tally(homes(pool, 40)) {
		assert.Contains(t, ofAnn, name)
	}

	pool.Set(picker, nil, versions...)
	first := homes(pool, 41)
	assert.Len(t, tally(first), 4)
	assert.Equal(t, first, homes(pool, 41), "the session is the user")
}

func TestASessionOutranksTheAddressOfALogin(t *testing.T) {
	pool := withStandby(&fakeServer{name: "spare"}, &fakeServer{name: "a"}, &fakeServer{name: "b"})
	for i, home := range homes(pool, 20) {
		r := request("GET", "/", "")
		r.Header = http.Header{"Session": {fmt.Sprint("session-", i)}, "Authorization": {"Negotiate AAAA"}}
		assert.Equal(t, home, outcome(pool, r))
	}
}

func TestAServerIsBehindByItsDebtForItsWeight(t *testing.T) {
	// The other server owes nothing, so the frozen one gets requests until (debt − 1) ÷ weight reaches 1 ÷ otherWeight.
	for _, c := range []struct{ weight, otherWeight, debt uint32 }{{0, 0, 2}, {1, 9, 2}, {3, 3, 2}, {5, 2, 4}, {6, 2, 4}, {40, 1, 41}} {
		synctest.Test(t, func(t *testing.T) {
			stuck := &fakeServer{name: "stuck", answerTime: frozen}
			var pool splithttp.Pool
			pool.SetServers(nil, nil, weighted{"stuck": withWeight(stuck, c.weight), "up": withWeight(&fakeServer{name: "up"}, c.otherWeight)})
			for range 100 {
				go count(&pool, 1)
				synctest.Wait()
			}
			assert.EqualValues(t, c.debt, stuck.requests.Load(), c)
			time.Sleep(time.Minute)
		})
	}
}

func TestTheOthersKeepTheirProportionsWithoutAServer(t *testing.T) {
	for weight, delta := range map[uint32]float64{1: 0, 4: 0, 500: 6, split.MaxWeight: 6} {
		var pool splithttp.Pool
		pool.SetServers(nil, nil, weighted{
			"a": withWeight(&fakeServer{name: "a"}, 3), "b": withWeight(&fakeServer{name: "b"}, 1), "out": withWeight(&fakeServer{name: "out"}, weight),
		})
		pool.SetOut("out", true)
		assert.InDeltaMapValues(t, map[string]int{"a": 300, "b": 100}, count(&pool, 400), delta, weight)
	}
}

func TestAStandbyServesOnlyWhileAllOthersAreDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a, b, spare, canary := &fakeServer{name: "a"}, &fakeServer{name: "b"}, &fakeServer{name: "spare"}, &fakeServer{name: "canary"}
		var pool splithttp.Pool
		pool.SetServers(pickerOf(t, split.Backend{Weight: 4}, split.Backend{Weight: 1}), nil,
			weighted{"a": withWeight(a, 1), "b": withWeight(b, 1), "spare": asStandby(spare)}, weighted{"canary": withWeight(canary, 1)})
		assert.Equal(t, map[string]int{"a": 20, "b": 20, "canary": 10}, count(&pool, 50))
		a.isDown = true
		b.status = http.StatusServiceUnavailable
		assert.Equal(t, map[string]int{"503": 40, "canary": 10}, count(&pool, 50))
		b.isDown = true
		assert.Equal(t, map[string]int{"spare": 40, "canary": 10}, count(&pool, 50))
		a.isDown = false
		time.Sleep(time.Second)
		assert.Equal(t, map[string]int{"a": 40, "canary": 10}, count(&pool, 50))
	})
}

func TestEachMarkOutweighsAllBeforeIt(t *testing.T) {
	// The name of a server lists its marks.
	for better, worse := range map[string]string{
		"standby":                  "silent",
		"standby silent":           "unhealthy",
		"standby silent unhealthy": "paused",
		"standby unhealthy paused": "out",
	} {
		synctest.Test(t, func(t *testing.T) {
			fakes := []*fakeServer{{name: better}, {name: worse}}
			list := weighted{}
			for _, s := range fakes {
				list[s.name] = splithttp.Server{Proxy: proxiesOf(s)[0], IsStandby: strings.Contains(s.name, "standby")}
				if strings.Contains(s.name, "unhealthy") {
					s.healthStatus = http.StatusServiceUnavailable
				}
			}
			var pool splithttp.Pool
			onlyFirst := pickerOf(t, split.Backend{Weight: 1}, split.Backend{})
			for _, s := range fakes {
				alone := pool.SetServers(onlyFirst, nil, weighted{s.name: list[s.name]}, list)
				if strings.Contains(s.name, "silent") {
					s.answerTime = frozen
					sendSteadily(t, alone, 2*time.Second, time.Hour)
					s.answerTime = nil
				}
				s.isDown = strings.Contains(s.name, "paused")
				if s.isDown {
					count(alone, 1)
					s.isDown = false
				}
			}
			pool.SetServers(nil, nil, list)
			require.NoError(t, pool.Check("/healthz", time.Second))
			pool.SetOut("out", true)
			assert.Equal(t, map[string]int{better: 1}, count(&pool, 1))
		})
	}
}
