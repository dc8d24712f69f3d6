package splithttp_test

// Servers that accept requests and do not answer, with a simulated clock.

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
	for _, patience := range []time.Duration{time.Hour, 300 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			arrivals := make(chan time.Time, 1000)
			stuck := &fakeServer{name: "stuck", answerTime: func(r *http.Request) time.Duration {
				arrivals <- time.Now()
				return frozen(r)
			}}
			var logged strings.Builder
			proxies := proxiesOf(stuck, &fakeServer{name: "up"})
			proxies[0].ErrorLog, proxies[0].ErrorHandler = log.New(&logged, "", 0), func(http.ResponseWriter, *http.Request, error) {}
			h := splithttp.Handler(pickerOf(t, split.Backend{Name: "stable", Weight: 1}), nil, proxies)
			sendSteadily(t, h, 40*time.Second, patience)

			close(arrivals)
			var seconds []float64
			first := <-arrivals
			for at := range arrivals {
				seconds = append(seconds, at.Sub(first).Seconds())
			}
			assert.Equal(t, []float64{0.1, 0.2, 0.3, 0.4, 0.5, 0.6, 0.7, 0.8, 0.9, 1, 2, 4, 8, 16, 26, 36}, seconds)

			stuck.answerTime = nil
			time.Sleep(10 * time.Second)
			assert.Equal(t, map[string]int{"stuck": 5, "up": 5}, count(h, 10))
			assert.Equal(t, `splithttp: server 0 of version "stable" at stuck is silent: it has answered nothing for over a second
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
		assert.EqualValues(t, 100, failing.requests.Load())
	})
}

func TestAServerThatWasFrozenAndThenDownReturnsAfterItsPause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		stuck := &fakeServer{name: "stuck", answerTime: frozen}
		var logged strings.Builder
		proxies := proxiesOf(stuck, &fakeServer{name: "up"})
		proxies[0].ErrorLog = log.New(&logged, "", 0)
		h := oneVersion(t, proxies)
		sendSteadily(t, h, 20*time.Second, time.Hour)
		stuck.answerTime, stuck.isDown = nil, true
		count(h, 2)
		assert.Contains(t, logged.String(), "is paused")
		stuck.isDown = false
		time.Sleep(time.Second)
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

func TestARefusalDoesNotMakeAServerSilent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		first := &fakeServer{name: "first"}
		proxies := proxiesOf(first, &fakeServer{name: "second"})
		proxies[0].Transport = refusing{first}
		h := oneVersion(t, proxies)
		for range 2 {
			outcome(h, request("POST", "/refused", ""))
		}
		time.Sleep(time.Hour)
		first.answerTime = func(*http.Request) time.Duration { return 900 * time.Millisecond }
		sendSteadily(t, h, time.Second, time.Hour)
		assert.EqualValues(t, 1+10, first.requests.Load())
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
