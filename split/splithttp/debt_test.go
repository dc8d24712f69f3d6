package splithttp_test

// Servers that are slow, fail or do not answer, with a simulated clock.

import (
	"context"
	"log"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

func frozen(*http.Request) time.Duration { return time.Minute }

// sendSteadily sends a POST every 50 ms, whose client leaves after patience, and waits for the last one.
func sendSteadily(t *testing.T, h http.Handler, length, patience time.Duration) {
	var all sync.WaitGroup
	for range length / (50 * time.Millisecond) {
		all.Go(func() {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			defer cancel()
			outcome(h, request("POST", "/", "").WithContext(ctx))
		})
		time.Sleep(50 * time.Millisecond)
	}
	all.Wait()
}

func TestAFrozenServerGetsSingleRequestsAtWaitsThatDouble(t *testing.T) {
	for patience, cause := range map[time.Duration]string{time.Hour: "it has answered nothing for a minute", 300 * time.Millisecond: "context deadline exceeded"} {
		synctest.Test(t, func(t *testing.T) {
			arrivals := make(chan time.Time, 1000)
			stuck := &fakeServer{name: "stuck", answerTime: func(*http.Request) time.Duration {
				arrivals <- time.Now()
				return 2 * time.Hour
			}}
			var logged strings.Builder
			proxies := proxiesOf(stuck, &fakeServer{name: "up"})
			proxies[0].ErrorLog, proxies[0].ErrorHandler = log.New(&logged, "", 0), func(http.ResponseWriter, *http.Request, error) {}
			h := splithttp.Handler(pickerOf(t, split.Backend{Name: "stable", Weight: 1}), nil, proxies)
			sendSteadily(t, h, 70*time.Second, patience)

			close(arrivals)
			var seconds []float64
			first := <-arrivals
			for at := range arrivals {
				seconds = append(seconds, at.Sub(first).Seconds())
			}
			assert.Equal(t, []float64{0.1, 1.1, 3.1, 7.1, 15.1, 25.1, 35.1, 45.1, 55.1, 65.1}, seconds)

			stuck.answerTime = nil
			time.Sleep(10 * time.Second)
			assert.Equal(t, map[string]int{"stuck": 5, "up": 5}, count(h, 10))
			assert.Equal(t, `splithttp: server 0 of version "stable" at stuck is silent: `+cause+`
splithttp: server 0 of version "stable" at stuck is back
`, logged.String())
		})
	}
}

func TestAServerThatHangsUpKeepsOneMoreTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		crashing := &fakeServer{name: "crashing", crashes: true}
		h := oneVersion(t, proxiesOf(crashing, &fakeServer{name: "a"}, &fakeServer{name: "b"}))
		assert.Equal(t, map[string]int{"502": 2, "a": 29, "b": 29}, count(h, 60))
		crashing.crashes = false
		time.Sleep(time.Second)
		assert.Equal(t, map[string]int{"crashing": 20, "a": 20, "b": 20}, count(h, 60))
	})
}

func TestSilentServersKeepTheirVersionAndShareItsTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		longPoll := func(*http.Request) time.Duration { return 30 * time.Second }
		a, b, canary := &fakeServer{name: "a", answerTime: longPoll}, &fakeServer{name: "b", answerTime: longPoll}, &fakeServer{name: "canary"}
		picker := pickerOf(t, split.Backend{Weight: 9}, split.Backend{Weight: 1})
		sendSteadily(t, splithttp.Handler(picker, nil, proxiesOf(a, b), proxiesOf(canary)), 10*time.Second, time.Hour)
		assert.EqualValues(t, 90, a.requests.Load())
		assert.EqualValues(t, 20, canary.requests.Load())
	})
}

func TestScatteredErrorsGiveASilentServerNoTurns(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		crashing, up := &fakeServer{name: "crashing", crashes: true}, &fakeServer{name: "up"}
		h := oneVersion(t, proxiesOf(crashing, up))
		count(h, 4)
		for i := range 30 {
			up.status = []int{500, 500, 200}[i%3]
			count(h, 1)
		}
		assert.EqualValues(t, 2, crashing.requests.Load())
	})
}

func TestAnOfferOfH2CDoesNotHideAServerThatHangsUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		crashing := &fakeServer{name: "crashing", crashes: true}
		h := oneVersion(t, proxiesOf(crashing, &fakeServer{name: "up"}))
		for range 20 {
			r := request("POST", "/", "order")
			r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"h2c"}}
			outcome(h, r)
		}
		assert.EqualValues(t, 2, crashing.requests.Load())
	})
}

func TestAServerThatFailsAtOnceGetsNoTurnsOfSlowOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := func(*http.Request) time.Duration { return 20 * time.Second }
		failing := &fakeServer{name: "failing", status: http.StatusServiceUnavailable}
		h := oneVersion(t, proxiesOf(failing, &fakeServer{name: "a", answerTime: slow}, &fakeServer{name: "b", answerTime: slow}))
		sendSteadily(t, h, 15*time.Second, time.Hour)
		assert.InDelta(t, 100, failing.requests.Load(), 2, "it can get more until its third 5xx")
	})
}

func TestAServerThatWasFrozenAndThenDownReturnsAfterItsWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := &fakeServer{name: "stuck", answerTime: frozen}
		var logged strings.Builder
		proxies := proxiesOf(stuck, &fakeServer{name: "up"})
		proxies[0].ErrorLog = log.New(&logged, "", 0)
		h := oneVersion(t, proxies)
		sendSteadily(t, h, 20*time.Second, time.Hour)
		stuck.answerTime, stuck.isDown = nil, true
		time.Sleep(10 * time.Second) // the wait after its last timeout
		count(h, 2)
		assert.Contains(t, logged.String(), "is paused")
		stuck.isDown = false
		time.Sleep(10 * time.Second)
		assert.Equal(t, map[string]int{"stuck": 5, "up": 5}, count(h, 10))
	})
}

// refusing refuses the requests for /refused, after its server has got them.
type refusing struct{ *fakeServer }

func (s refusing) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := s.fakeServer.RoundTrip(r)
	if r.URL.Path == "/refused" {
		return nil, rewrite.ErrRefused
	}
	return res, err
}

func TestARefusalIsNoDebt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := &fakeServer{name: "first"}
		proxies := proxiesOf(first, &fakeServer{name: "second"})
		proxies[0].Transport = refusing{first}
		h := oneVersion(t, proxies)
		for range 20 {
			outcome(h, request("POST", "/refused", ""))
		}
		left, leave := context.WithCancel(t.Context())
		leave()
		proxies[0].Transport = new(http.Transport) // which asks for no connection then
		for range 20 {
			outcome(h, request("POST", "/", "").WithContext(left))
		}
		proxies[0].Transport = first
		assert.Equal(t, map[string]int{"first": 5, "second": 5}, count(h, 10))
	})
}

func TestALateRefusalDoesNotShortenTheWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := &fakeServer{name: "stuck", answerTime: func(r *http.Request) time.Duration {
			return map[bool]time.Duration{true: 20 * time.Second, false: time.Hour}[r.URL.Path == "/refused"]
		}}
		proxies := proxiesOf(stuck, &fakeServer{name: "up"})
		proxies[0].Transport = refusing{stuck}
		h := oneVersion(t, proxies)
		for range 2 {
			go outcome(h, request("POST", "/refused", ""))
			time.Sleep(time.Millisecond)
		}
		sendSteadily(t, h, 30*time.Second, time.Hour)
		assert.EqualValues(t, 2+5, stuck.requests.Load(), "the tries are after 1, 3, 7, 15 and 25 seconds")
	})
}

func TestFromItsThird5xxAServerLosesItsShareUntilItAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		failing := &fakeServer{name: "failing", status: http.StatusServiceUnavailable}
		proxies := proxiesOf(failing, &fakeServer{name: "up"})
		proxies[0].ErrorLog = log.New(&logged, "", 0)
		h := oneVersion(t, proxies)
		assert.Equal(t, map[string]int{"503": 4, "up": 96}, count(h, 100))
		sendSteadily(t, h, 20*time.Second, time.Hour)
		assert.EqualValues(t, 4+19, failing.requests.Load(), "its responses keep the wait at a second")

		failing.status = 0
		time.Sleep(time.Second)
		assert.Equal(t, map[string]int{"failing": 5, "up": 5}, count(h, 10))
		assert.Equal(t, `splithttp: server 0 of version "0" at failing is failing: its last three responses were a 5xx
splithttp: server 0 of version "0" at failing is back
`, logged.String())
	})
}

func TestServersThatAllFailShareTheirTurns(t *testing.T) {
	a, b := &fakeServer{name: "a", status: 500}, &fakeServer{name: "b", status: 503}
	assert.Equal(t, map[string]int{"500": 50, "503": 50}, count(oneVersion(t, proxiesOf(a, b)), 100))
}

func TestServersThatFailTogetherReturnTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		proxies := proxiesOf(&fakeServer{name: "a"}, &fakeServer{name: "b"}, &fakeServer{name: "c"}, &fakeServer{name: "d"})
		for _, proxy := range proxies {
			proxy.ErrorLog = log.New(&logged, "", 0)
		}
		h := oneVersion(t, proxies)
		for range 40 {
			outcome(h, request("GET", "/error", ""))
		}
		assert.Equal(t, map[string]int{"a": 25, "b": 25, "c": 25, "d": 25}, count(h, 100))
		assert.Empty(t, logged.String(), "they have not failed for a second")
	})
}

func TestAClientThatLeavesEarlyLeavesNoDebt(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		answerTime, patience time.Duration
		wantBlame            bool
	}{
		"sooner than answers take": {400 * ms, 200 * ms, false},
		"later than answers take":  {100 * ms, 200 * ms, true},
		"within a second":          {20 * time.Second, 900 * ms, false},
		"after a second":           {20 * time.Second, 1100 * ms, true},
	} {
		synctest.Test(t, func(t *testing.T) {
			usual := func(*http.Request) time.Duration { return c.answerTime }
			left := &fakeServer{name: "left", answerTime: usual}
			var pool splithttp.Pool
			pool.Set(nil, nil, byName(left, &fakeServer{name: "other"}))
			count(&pool, 2)
			left.answerTime = frozen
			for range 10 {
				ask(&pool, "", "/", c.patience)
			}
			assert.Equal(t, c.wantBlame, pool.Servers()[0].Err != nil, name)
		})
	}
}

func TestAFewQuickAnswersDoNotMakeAnEarlyClientLookPatient(t *testing.T) {
	for quickAnswers, wantBlame := range map[int]bool{5: false, 50: true} {
		synctest.Test(t, func(t *testing.T) {
			var pool splithttp.Pool
			left := &fakeServer{name: "left", answerTime: takesAsLongAsAsked}
			pool.Set(nil, nil, byName(left))
			ask(&pool, "", "/search?400ms", time.Hour)
			count(&pool, quickAnswers)
			pool.Set(nil, nil, byName(left, &fakeServer{name: "other"}))
			for range 10 {
				ask(&pool, "", "/search?400ms", 150*time.Millisecond)
			}
			assert.Equal(t, wantBlame, pool.Servers()[0].Err != nil, quickAnswers)
		})
	}
}

func TestARequestThatGoesOnAvoidsAServerWhichHasOwedAnAnswerForASecond(t *testing.T) {
	for range 20 {
		synctest.Test(t, func(t *testing.T) {
			var pool splithttp.Pool
			owing, down := &fakeServer{name: "owing", answerTime: takesAsLongAsAsked}, &fakeServer{name: "down", isDown: true}
			pool.Set(nil, nil, byName(owing))
			go ask(&pool, "", "/?2s", time.Hour)
			time.Sleep(time.Second)
			pool.SetServers(nil, nil, weighted{
				"down": withWeight(down, split.MaxWeight), "owing": withWeight(owing, 1), "idle": withWeight(&fakeServer{name: "idle"}, 1),
			})
			got := count(&pool, 1)
			if down.dials.Load() > 0 { // or else it was one of the two turns in a million that the others have
				assert.Equal(t, map[string]int{"idle": 1}, got)
			}
			time.Sleep(time.Second)
		})
	}
}

func TestABurstOfSlowRequestsIsShared(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var fakes []*fakeServer
		for range 10 {
			fakes = append(fakes, &fakeServer{name: "slow", answerTime: func(*http.Request) time.Duration { return 30 * time.Second }})
		}
		h := oneVersion(t, proxiesOf(fakes...))
		var all sync.WaitGroup
		for _, burst := range []int{9, 201} {
			for range burst {
				all.Go(func() { count(h, 1) })
			}
			time.Sleep(2 * time.Second)
		}
		all.Wait()
		for _, s := range fakes {
			assert.EqualValues(t, 21, s.requests.Load())
		}
	})
}

func TestLongPollsAreNotLogged(t *testing.T) {
	random := testseed.Rand(t, 226, 1)
	synctest.Test(t, func(t *testing.T) {
		var logged strings.Builder
		poll := func(r *http.Request) time.Duration { return time.Duration(len(r.URL.RawQuery)) * 25 * time.Second }
		proxies := proxiesOf(&fakeServer{name: "a", answerTime: poll}, &fakeServer{name: "b", answerTime: poll}, &fakeServer{name: "c", answerTime: poll})
		for _, proxy := range proxies {
			proxy.ErrorLog = log.New(&logged, "", 0)
		}
		h := oneVersion(t, proxies)
		var all sync.WaitGroup
		for range 2000 {
			target := []string{"/", "/?p"}[random.IntN(2)]
			all.Go(func() { outcome(h, request("POST", target, "")) })
			time.Sleep(100 * time.Millisecond)
		}
		all.Wait()
		assert.Empty(t, logged.String())
	})
}

func TestAReadThatHasTimedOutGoesOnOnceAtMost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := func() *fakeServer { return &fakeServer{name: "stuck", answerTime: frozen} }
		assert.Equal(t, "up", outcome(inOrder(t, proxiesOf(stuck(), &fakeServer{name: "up"})...), request("GET", "/", "")))

		began := time.Now()
		h := inOrder(t, proxiesOf(stuck(), &fakeServer{name: "down", isDown: true}, stuck(), stuck(), stuck())...)
		assert.Equal(t, "504", outcome(h, request("GET", "/", "")))
		assert.Equal(t, 2*time.Minute, time.Since(began))
	})
}

func TestAReadThatIsSlowOnASoundServerDoesNotGoOn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy, spare := &fakeServer{name: "busy"}, &fakeServer{name: "spare"}
		busy.answerTime = func(r *http.Request) time.Duration {
			return map[string]time.Duration{"/report": time.Minute}[r.URL.Path]
		}
		h := inOrder(t, proxiesOf(busy, spare)...)
		time.AfterFunc(time.Second, func() { count(h, 1) })
		assert.Equal(t, "504", outcome(h, httptest.NewRequest("GET", "/report", nil)))
		assert.Zero(t, spare.requests.Load())
	})
}
