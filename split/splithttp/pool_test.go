package splithttp_test

// What a Pool adds to a Handler, and logins.

import (
	"encoding/base64"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

type named = map[string]*httputil.ReverseProxy

// byName makes new proxies, as a reload does.
func byName(fakes ...*fakeServer) named {
	proxies := named{}
	for i, proxy := range proxiesOf(fakes...) {
		proxies[fakes[i].name] = proxy
	}
	return proxies
}

func TestAZeroPool(t *testing.T) {
	var pool splithttp.Pool
	assert.Equal(t, "500", outcome(&pool, request("GET", "/", "")))
	assert.Empty(t, pool.Servers())
	assert.False(t, pool.SetOut("a", true))
}

func TestANameKeepsItsStateAsLongAsItStays(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		crashing, up := &fakeServer{name: "crashing", crashes: true}, &fakeServer{name: "up"}
		for range 20 {
			pool.Set(nil, nil, byName(crashing, up))
			count(&pool, 2)
		}
		assert.EqualValues(t, 2, crashing.requests.Load())

		pool.Set(pickerOf(t, split.Backend{Name: "old"}, split.Backend{Name: "new", Weight: 1}), nil, nil, byName(up, crashing))
		assert.Equal(t, map[string]int{"up": 10}, count(&pool, 10))
		list := pool.Servers()
		assert.EqualError(t, list[0].Err, `splithttp: server "crashing" of version "0" at crashing is silent: unexpected EOF`)
		assert.Equal(t, []splithttp.Status{{Name: "crashing", Version: "new", Err: list[0].Err}, {Name: "up", Version: "new"}}, list)

		pool.Set(nil, nil, byName(up))
		pool.Set(nil, nil, byName(crashing, up))
		assert.NoError(t, pool.Servers()[0].Err)
	})
}

func TestTheResultOfSetKeepsItsGenerationAndSharesTheState(t *testing.T) {
	var pool splithttp.Pool
	a, b, c := &fakeServer{name: "a"}, &fakeServer{name: "b"}, &fakeServer{name: "c"}
	proxies := byName(a, b)
	old := pool.Set(nil, nil, proxies)
	clear(proxies)
	pool.Set(nil, nil, byName(b, c))
	assert.Equal(t, map[string]int{"a": 2, "b": 2}, count(old, 4))
	assert.Equal(t, map[string]int{"b": 2, "c": 2}, count(&pool, 4))
	assert.True(t, pool.SetOut("b", true))
	assert.False(t, pool.SetOut("a", true))
	assert.Equal(t, map[string]int{"a": 4}, count(old, 4))
}

func TestAServerThatIsOutFinishesItsRequestsAndGetsNoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		slow := &fakeServer{name: "slow", answerTime: func(*http.Request) time.Duration { return time.Second }}
		pool.Set(nil, nil, byName(slow))
		var open sync.WaitGroup
		open.Go(func() { assert.Equal(t, map[string]int{"slow": 1}, count(&pool, 1)) })
		synctest.Wait()
		pool.SetOut("slow", true)
		pool.Set(nil, nil, byName(slow))
		assert.Equal(t, map[string]int{"502": 3}, count(&pool, 3), "it is the last")
		assert.Equal(t, []splithttp.Status{{Name: "slow", Version: "0", Active: 1, IsOut: true}}, pool.Servers())
		open.Wait()
		assert.Zero(t, pool.Servers()[0].Active)
		pool.SetOut("slow", false)
		assert.Equal(t, map[string]int{"slow": 1}, count(&pool, 1))
	})
}

func TestARequestThatHasGoneOnIsActiveOnlyAtItsNewServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		slow := &fakeServer{name: "slow", answerTime: func(*http.Request) time.Duration { return time.Second }}
		picker := pickerOf(t, split.Backend{Weight: split.MaxWeight}, split.Backend{Weight: 1})
		pool.Set(picker, nil, byName(&fakeServer{name: "down", isDown: true}), byName(slow))
		var open sync.WaitGroup
		open.Go(func() { count(&pool, 1) })
		synctest.Wait()
		assert.Equal(t, []int{0, 1}, []int{pool.Servers()[0].Active, pool.Servers()[1].Active})
		open.Wait()
	})
}

func TestASetThatPanicsChangesNothing(t *testing.T) {
	var pool splithttp.Pool
	proxies := byName(&fakeServer{name: "a"})
	pool.Set(nil, nil, proxies)
	assert.PanicsWithValue(t, `splithttp: server "b" of version 0 is nil: leave it out`, func() { pool.Set(nil, nil, named{"b": nil}) })
	assert.PanicsWithValue(t, "splithttp: the picker is nil: pass the result of split.New, or the servers of exactly one version", func() {
		pool.Set(nil, nil, proxies, proxies)
	})
	assert.PanicsWithValue(t, `splithttp: server "b" of version 0 has the weight 1000001: scale the weights of that version down to 1000000 at most`, func() {
		pool.SetServers(nil, nil, map[string]splithttp.Server{"b": {Proxy: proxies["a"], Weight: split.MaxWeight + 1}})
	})
	assert.Equal(t, map[string]int{"a": 1}, count(&pool, 1))
}

// A writerFunc is the output of a log.
type writerFunc func(line string)

func (f writerFunc) Write(p []byte) (int, error) {
	f(string(p))
	return len(p), nil
}

func TestTheLogIsNotWrittenUnderTheLock(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		var lines, states []string
		down := &fakeServer{name: "down", isDown: true}
		proxies := byName(down, &fakeServer{name: "up"})
		proxies["down"].ErrorLog = log.New(writerFunc(func(line string) {
			lines, states = append(lines, line), append(states, fmt.Sprint(pool.Servers()[0].Err))
		}), "", 0)
		pool.Set(nil, nil, proxies)
		count(&pool, 10)
		down.isDown = false
		time.Sleep(time.Second)
		count(&pool, 10)
		const server = `splithttp: server "down" of version "0" at down `
		assert.Equal(t, []string{server + "is paused: connection refused\n", server + "is back\n"}, lines)
		assert.Equal(t, []string{server + "is paused: connection refused", "<nil>"}, states)
	})
}

// logIn sends both messages of NTLM from one address, and returns who has answered them.
func logIn(h http.Handler, client int, between func()) (first, last string) {
	send := func(kind byte) string {
		r := request("POST", "/", "")
		r.RemoteAddr = fmt.Sprint("192.0.2.1:", 40000+2*client)
		r.Header.Set("Authorization", "NTLM "+base64.StdEncoding.EncodeToString(append([]byte("NTLMSSP\x00"), kind, 0, 0, 0)))
		return outcome(h, r)
	}
	first = send(1)
	between()
	return first, send(3)
}

func TestBothMessagesOfALoginReachOneServerAndTakeNoTurn(t *testing.T) {
	a, b, c := &fakeServer{name: "a"}, &fakeServer{name: "b"}, &fakeServer{name: "c"}
	var pool splithttp.Pool
	pool.Set(pickerOf(t, split.Backend{Name: "stable", Weight: 2}, split.Backend{Name: "canary", Weight: 1}), nil, byName(a, b), byName(c))
	logins, others := map[string]int{}, map[string]int{}
	for client := range 300 {
		first, last := logIn(&pool, client, func() { others[outcome(&pool, request("GET", "/", ""))]++ })
		require.Equal(t, first, last)
		logins[first]++
	}
	assert.Equal(t, map[string]int{"a": 100, "b": 100, "c": 100}, others)
	for _, name := range []string{"a", "b", "c"} {
		assert.InDelta(t, 100, logins[name], 35, name)
	}
}

func TestAFrozenServerStallsFewLogins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := &fakeServer{name: "stuck", answerTime: frozen}
		h := oneVersion(t, proxiesOf(stuck, &fakeServer{name: "up"}))
		var open sync.WaitGroup
		for client := range 500 {
			open.Go(func() { logIn(h, client, func() {}) })
			time.Sleep(100 * time.Millisecond)
		}
		assert.Less(t, stuck.requests.Load(), int32(15), "its share is 250")
		open.Wait()
	})
}

func TestAServerThatIsPutBackIsTriedAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		restarted := &fakeServer{name: "restarted", isDown: true}
		pool.Set(nil, nil, byName(restarted, &fakeServer{name: "up"}))
		sendSteadily(t, &pool, 20*time.Second, time.Hour)
		restarted.isDown = false
		pool.SetOut("restarted", false)
		assert.Equal(t, map[string]int{"up": 10}, count(&pool, 10), "it has not been out")
		pool.SetOut("restarted", true)
		pool.SetOut("restarted", false)
		assert.Equal(t, map[string]int{"restarted": 5, "up": 5}, count(&pool, 10))
	})
}

// With Kerberos, every request can be a login.
func TestLoginsAloneFindABrokenServerAndItsReturn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		crashing := &fakeServer{name: "crashing", crashes: true}
		h := oneVersion(t, proxiesOf(crashing, &fakeServer{name: "up"}))
		answers := func() (names []string) {
			for client := range 20 {
				_, last := logIn(h, client, func() {})
				names = append(names, last)
			}
			return names
		}
		assert.Contains(t, answers(), "502")
		time.Sleep(time.Second - 1)
		assert.Contains(t, answers(), "502", "it has not been behind for a second")
		time.Sleep(time.Nanosecond)
		assert.NotContains(t, answers(), "502")
		crashing.crashes = false
		time.Sleep(14 * time.Second)
		assert.NotContains(t, answers(), "crashing", "a try could split a login")
		time.Sleep(time.Second)
		assert.Contains(t, answers(), "crashing")
	})
}

// Requests, reloads, drains and faults come in any order.
func TestEveryRequestIsCountedOnceAndNoneReachesAServerThatIsOut(t *testing.T) {
	random := testseed.Rand(t, 226, 2)
	synctest.Test(t, func(t *testing.T) {
		second := func(*http.Request) time.Duration { return time.Second }
		fakes := []*fakeServer{
			{name: "a"}, {name: "b", isDown: true}, {name: "c", crashes: true}, {name: "d", status: 503},
			{name: "e", answerTime: frozen}, {name: "f", answerTime: second},
		}
		var pool splithttp.Pool
		var open sync.WaitGroup
		picker := pickerOf(t, split.Backend{Weight: 3}, split.Backend{Weight: 1})
		generations := []http.Handler{pool.Set(picker, nil, byName(fakes...), nil)}
		dialsWhenOut := map[*fakeServer]int32{}
		for range 2000 {
			switch s := fakes[random.IntN(len(fakes))]; random.IntN(10) {
			case 0:
				random.Shuffle(len(fakes), func(i, j int) { fakes[i], fakes[j] = fakes[j], fakes[i] })
				generations = append(generations, pool.Set(picker, nil, byName(fakes[:4]...), byName(fakes[3:]...)))
			case 1:
				pool.SetOut(s.name, true)
				dialsWhenOut[s] = s.dials.Load()
			case 2, 3:
				pool.SetOut(s.name, false)
				delete(dialsWhenOut, s)
			default:
				h, method := generations[random.IntN(len(generations))], []string{"GET", "POST"}[random.IntN(2)]
				open.Go(func() { outcome(h, request(method, "/", "")) })
			}
			time.Sleep(time.Duration(random.IntN(300)) * time.Millisecond)
			synctest.Wait()
			for s, dials := range dialsWhenOut {
				require.Equal(t, dials, s.dials.Load(), s.name)
			}
		}
		open.Wait()
		assert.False(t, slices.ContainsFunc(pool.Servers(), func(s splithttp.Status) bool { return s.Active != 0 }), pool.Servers())
		for _, s := range pool.Servers() {
			assert.True(t, s.Err == nil || !strings.Contains("af", s.Name), s)
		}
	})
}
