package splithttp_test

// Health checks, drains, and the state as JSON.

import (
	"context"
	jsonv1 "encoding/json"
	"encoding/json/v2"
	"fmt"
	"log"
	"net/http"
	"net/http/httputil"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// check runs a check, and returns the Err of the first server.
func check(t *testing.T, pool *splithttp.Pool) error {
	assert.NoError(t, pool.Check("/healthz", 5*time.Second))
	return pool.Servers()[0].Err
}

func TestOnlyA5xxOrNoResponseFailsACheck(t *testing.T) {
	for s, want := range map[*fakeServer]string{
		{status: 200}:        "",
		{status: 301}:        "",
		{status: 404}:        "",
		{status: 499}:        "",
		{status: 500}:        "it has responded with 500",
		{isDown: true}:       "connection refused",
		{crashes: true}:      "unexpected EOF",
		{answerTime: frozen}: "context deadline exceeded",
	} {
		synctest.Test(t, func(t *testing.T) {
			s.name = "web"
			var pool splithttp.Pool
			pool.Set(nil, nil, byName(s))
			if want == "" {
				assert.NoError(t, check(t, &pool))
				return
			}
			assert.EqualError(t, check(t, &pool), `splithttp: server "web" of version "0" at web has failed its health check: `+want)
		})
	}
}

func TestACheckPassesRewriteAndTransportAndNothingElse(t *testing.T) {
	seen := make(chan string, 1)
	address := listen(t, func(w http.ResponseWriter, r *http.Request) {
		seen <- fmt.Sprint(r.Method, " ", r.Header.Get("X-Forwarded-Proto"), " ", r.Host, " ", r.RequestURI)
		w.WriteHeader(http.StatusEarlyHints)
		w.WriteHeader(http.StatusOK)
		http.NewResponseController(w).Flush()
		<-r.Context().Done() // the body never ends
	})
	proxy := proxyTo(address, "/base")
	proxy.ModifyResponse = func(*http.Response) error { return assert.AnError }
	proxy.ErrorHandler = func(_ http.ResponseWriter, _ *http.Request, err error) { t.Error(err) }
	var pool splithttp.Pool
	pool.Set(nil, nil, named{"web": proxy})
	for _, transport := range []http.RoundTripper{proxy.Transport, new(http.Transport)} {
		proxy.Transport = transport
		for target, want := range map[string]string{
			"/up?deep=1":                "GET http " + address + " /base/up?deep=1",
			"/a%2Fb":                    "GET http " + address + " /base/a%2Fb",
			"http://shop.example":       "GET http shop.example /base/",
			"https://shop.example:8/up": "GET https shop.example:8 /base/up",
		} {
			require.NoError(t, pool.Check(target, 0))
			assert.Equal(t, want, <-seen)
			assert.Equal(t, []splithttp.Status{{Name: "web", Version: "0"}}, pool.Servers())
		}
	}
}

func TestAMalformedTargetIsAnErrorAndSendsNothing(t *testing.T) {
	s := &fakeServer{name: "web"}
	var pool splithttp.Pool
	require.NoError(t, pool.Check("/healthz", time.Second), "a zero pool has nothing to check")
	pool.Set(nil, nil, byName(s))
	for _, target := range []string{
		"", "healthz", "*", "web:80/healthz", "ftp://web/healthz", "http:///healthz", "http://ann:secret@web/", "/a/../b", "/%zz", "/a\n", "/a#b",
	} {
		err := pool.Check(target, time.Second)
		require.ErrorContains(t, err, "pass a path such as /healthz", target)
		assert.NotContains(t, err.Error(), "secret")
	}
	assert.Zero(t, s.dials.Load())
	assert.NoError(t, pool.Servers()[0].Err)
}

func TestARewriteThatPanicsFailsTheCheck(t *testing.T) {
	var pool splithttp.Pool
	pool.Set(nil, nil, named{"web": {Rewrite: func(*httputil.ProxyRequest) { panic("no user") }, ErrorLog: proxyTo("web", "").ErrorLog}})
	assert.ErrorContains(t, check(t, &pool), "its proxy has panicked: no user")
}

func TestACheckAsksEachNameOnceAndAtOnceAndAppliesTheResultsTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sick := &fakeServer{name: "a", healthStatus: 503}
		stuck := []*fakeServer{{name: "b", answerTime: frozen}, {name: "c", answerTime: frozen}}
		var pool splithttp.Pool
		pool.Set(pickerOf(t, split.Backend{Weight: 1}, split.Backend{Weight: 1}), nil, byName(sick, stuck[0]), byName(stuck...))
		go check(t, &pool)
		time.Sleep(5*time.Second - 1)
		for _, s := range pool.Servers() {
			assert.Equal(t, splithttp.Status{Name: s.Name, Version: s.Version}, s)
		}
		time.Sleep(time.Nanosecond)
		synctest.Wait()
		for _, s := range pool.Servers() {
			assert.Error(t, s.Err, s.Name)
		}
		assert.EqualValues(t, 1, stuck[0].requests.Load())
	})
}

func TestAResultThatANewerCheckHasOvertakenIsDropped(t *testing.T) {
	for older, newer := range map[int]int{200: 503, 503: 200} {
		synctest.Test(t, func(t *testing.T) {
			s := &fakeServer{name: "a", healthStatus: older}
			var pool splithttp.Pool
			pool.Set(nil, nil, byName(s, &fakeServer{name: "stuck", answerTime: frozen}))
			var slow sync.WaitGroup
			slow.Go(func() { check(t, &pool) })
			synctest.Wait()
			s.healthStatus = newer
			require.NoError(t, pool.Check("/healthz", time.Second))
			slow.Wait()
			assert.Equal(t, newer == 503, pool.Servers()[0].Err != nil)
		})
	}
}

func TestAFailedCheckIsLoggedOnceAndExpiresAfterTwoMinutes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		proxies := byName(&fakeServer{name: "a", healthStatus: 503}, &fakeServer{name: "b"})
		proxies["a"].ErrorLog = log.New(&logged, "", 0)
		var pool splithttp.Pool
		pool.Set(nil, nil, proxies)
		for range 3 {
			require.Error(t, check(t, &pool))
			pool.Set(nil, nil, proxies)
			time.Sleep(2*time.Minute - 1)
			assert.Equal(t, map[string]int{"b": 4}, count(&pool, 4))
		}
		time.Sleep(time.Nanosecond)
		assert.NoError(t, pool.Servers()[0].Err)
		assert.Equal(t, map[string]int{"a": 2, "b": 2}, count(&pool, 4))
		assert.Equal(t, `splithttp: server "a" of version "0" at a has failed its health check: it has responded with 503
splithttp: server "a" of version "0" at a is back
`, logged.String())
	})
}

func TestAnAnswerDoesNotUndoAFailedCheck(t *testing.T) {
	var logged strings.Builder
	proxies := byName(&fakeServer{name: "a", healthStatus: 503})
	proxies["a"].ErrorLog = log.New(&logged, "", 0)
	var pool splithttp.Pool
	pool.Set(nil, nil, proxies)
	failure := check(t, &pool)
	assert.Equal(t, map[string]int{"a": 3}, count(&pool, 3))
	assert.Equal(t, failure, pool.Servers()[0].Err)
	assert.NotContains(t, logged.String(), "is back")
}

func TestOnlyAPassAfterAFailureCountsAsAnAnswer(t *testing.T) {
	for _, broken := range []*fakeServer{{isDown: true}, {crashes: true}, {status: 503}, {answerTime: frozen}} {
		for _, hasFailedCheck := range []bool{false, true} {
			synctest.Test(t, func(t *testing.T) {
				s := &fakeServer{name: "a", isDown: broken.isDown, crashes: broken.crashes, status: broken.status, answerTime: broken.answerTime}
				var pool splithttp.Pool
				pool.Set(nil, nil, byName(s, &fakeServer{name: "b"}))
				sendSteadily(t, &pool, 4500*time.Millisecond, time.Hour)
				require.Equal(t, map[string]int{"b": 2}, count(&pool, 2))
				if hasFailedCheck {
					check(t, &pool)
				}
				*s = fakeServer{name: "a"}
				assert.Equal(t, hasFailedCheck, check(t, &pool) == nil)
				assert.Equal(t, hasFailedCheck, count(&pool, 10)["a"] == 5)
			})
		}
	}
}

func TestADrainEndsWithTheLastRequestAndNoCheckUndoesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := &fakeServer{name: "a", answerTime: func(*http.Request) time.Duration { return 3 * time.Second }}
		var pool splithttp.Pool
		pool.Set(nil, nil, byName(slow))
		began := time.Now()
		for range 2 {
			go func() { assert.Equal(t, map[string]int{"a": 1}, count(&pool, 1)) }()
			time.Sleep(time.Second)
		}
		pool.Set(nil, nil, byName(slow, &fakeServer{name: "b"}))

		briefly, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var drains sync.WaitGroup
		for range 2 {
			drains.Go(func() { assert.NoError(t, pool.Drain(t.Context(), "a")) })
		}
		assert.Equal(t, context.DeadlineExceeded, pool.Drain(briefly, "a"))
		drains.Wait()
		assert.Equal(t, 4*time.Second, time.Since(began))
		assert.NoError(t, pool.Drain(briefly, "a"), "an idle server needs no time")

		for _, slow.healthStatus = range []int{503, 200} {
			check(t, &pool)
		}
		assert.Equal(t, splithttp.Status{Name: "a", Version: "0", IsOut: true}, pool.Servers()[0])
		assert.Equal(t, map[string]int{"b": 4}, count(&pool, 4))
		assert.EqualError(t, pool.Drain(t.Context(), "c"), `splithttp: the pool has no server "c": pass a name that Servers lists`)
	})
}

func TestADrainEndsAlthoughAReloadRemovesItsServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		pool.Set(nil, nil, byName(&fakeServer{name: "a", answerTime: frozen}))
		go count(&pool, 1)
		synctest.Wait()
		time.AfterFunc(time.Second, func() { pool.Set(nil, nil, byName(&fakeServer{name: "b"})) })
		began := time.Now()
		assert.NoError(t, pool.Drain(t.Context(), "a"))
		assert.Equal(t, time.Minute, time.Since(began))
	})
}

func TestAStatusIsWrittenAsJSONWithTheTextOfItsError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var pool splithttp.Pool
		pool.Set(nil, nil, byName(&fakeServer{name: "a", answerTime: frozen}, &fakeServer{name: "b"}))
		assert.ErrorIs(t, check(t, &pool), context.DeadlineExceeded)
		const want = `[
			{"Name": "a", "Version": "0", "Active": 0, "IsOut": false,
			 "Err": "splithttp: server \"a\" of version \"0\" at a has failed its health check: context deadline exceeded"},
			{"Name": "b", "Version": "0", "Active": 0, "IsOut": false, "Err": null}
		]`
		text, err := json.Marshal(pool.Servers())
		require.NoError(t, err)
		assert.JSONEq(t, want, string(text))
		text, err = jsonv1.Marshal(pool.Servers())
		require.NoError(t, err)
		assert.JSONEq(t, want, string(text))
	})
}
