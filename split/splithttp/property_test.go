package splithttp_test

// What no generated traffic may do to sessions and to a canary, with a simulated clock.

import (
	"fmt"
	"math/rand/v2"
	"net/http"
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

// faults are the states of a server that is not sound.
var faults = []*fakeServer{
	{isDown: true}, {isDown: true, dialTime: 10 * time.Second}, {crashes: true}, {status: 503}, {answerTime: frozen}, {healthStatus: 503},
}

// takesAsLongAsAsked answers after the duration in the query. A minute is a timeout.
func takesAsLongAsAsked(r *http.Request) time.Duration {
	wait, _ := time.ParseDuration(r.URL.RawQuery)
	return wait
}

// A flakyServer is sound in some periods of 20 seconds, and has one of the faults in the others.
type flakyServer []*fakeServer

func newFlakyServer(random *rand.Rand) (periods flakyServer) {
	for range 7 {
		periods = append(periods, &fakeServer{}, faults[random.IntN(len(faults))])
	}
	random.Shuffle(len(periods), func(i, j int) { periods[i], periods[j] = periods[j], periods[i] })
	return periods
}

func (f flakyServer) RoundTrip(r *http.Request) (*http.Response, error) {
	return f[time.Now().Unix()/20%int64(len(f))].RoundTrip(r)
}

// A witness tells a test which server has got a request.
type witness struct {
	http.RoundTripper
	name string
	saw  func(server string, r *http.Request)
}

func (w witness) RoundTrip(r *http.Request) (*http.Response, error) {
	w.saw(w.name, r)
	return w.RoundTripper.RoundTrip(r)
}

// A generatedPool has a stable version with over half of the weight, and a canary. A server's name begins with that
// of its version, and goes on with "sound", "flaky" or "standby".
type generatedPool struct {
	splithttp.Pool
	picker   *split.Picker
	versions [2]weighted
}

// generatePool calls saw for each attempt but those of checks. The stable version has at least one sound server.
func generatePool(t *testing.T, random *rand.Rand, saw func(server string, r *http.Request)) *generatedPool {
	p := &generatedPool{versions: [2]weighted{{}, {}}}
	p.SessionOf = sessionOf
	percent := 51 + random.Uint32N(45)
	p.picker = pickerOf(t, split.Backend{Name: "stable", Weight: percent}, split.Backend{Name: "canary", Weight: 100 - percent})
	for v, version := range []string{"stable", "canary"} {
		for i := range 1 + random.IntN(4) {
			kind := []string{"sound", "flaky", "standby"}[random.IntN(3)]
			if v == 0 && i == 0 {
				kind = "sound"
			}
			name := fmt.Sprint(version, "-", kind, i)
			var transport http.RoundTripper = &fakeServer{answerTime: takesAsLongAsAsked}
			if kind == "flaky" {
				transport = newFlakyServer(random)
			}
			proxy := proxyTo(name, "")
			proxy.Transport = witness{transport, name, func(server string, r *http.Request) {
				if r.URL.Path != "/healthz" {
					saw(server, r)
				}
			}}
			p.versions[v][name] = splithttp.Server{Proxy: proxy, Weight: random.Uint32N(6), IsStandby: kind == "standby"}
		}
	}
	p.reload()
	return p
}

func (p *generatedPool) reload() { p.SetServers(p.picker, nil, p.versions[:]...) }

// ownServer returns the server that a session has while no server is down, or "" if its version has only standbys.
func (p *generatedPool) ownServer(t *testing.T, session string) string {
	v, err := p.picker.PickHash(split.Hash(session))
	require.NoError(t, err)
	var backends []split.Backend
	for name, s := range p.versions[v] {
		if !s.IsStandby {
			backends = append(backends, split.Backend{Name: name, Weight: max(s.Weight, 1)})
		}
	}
	if len(backends) == 0 {
		return ""
	}
	i, err := pickerOf(t, backends...).PickHash(split.Hash(session))
	require.NoError(t, err)
	return backends[i].Name
}

// sendTraffic sends POSTs for the targets, among checks and reloads. Until impatienceEnds, some clients leave early.
func (p *generatedPool) sendTraffic(t *testing.T, random *rand.Rand, targets []string, impatienceEnds time.Time) {
	var all sync.WaitGroup
	longestGap := []time.Duration{100 * time.Millisecond, time.Second, 5 * time.Second}[random.IntN(3)]
	for range 200 {
		session := fmt.Sprint("session-", random.IntN(30))
		target := targets[random.IntN(len(targets))]
		patience := time.Hour
		if time.Now().Before(impatienceEnds) {
			patience = []time.Duration{100 * time.Millisecond, 2 * time.Second, time.Hour}[random.IntN(3)]
		}
		all.Go(func() { ask(p, session, target, patience) })
		switch random.IntN(20) {
		case 0:
			p.reload()
		case 1:
			all.Go(func() { assert.NoError(t, p.Check("/healthz", time.Second)) })
		}
		time.Sleep(time.Duration(random.Int64N(int64(longestGap))))
	}
	all.Wait()
}

// A sound server responds to each request within 25 seconds, although perhaps with a 500. Clients leave only in the
// first 50 seconds, because a server is silent if all of them do so for a minute.
func TestNoSessionOfASoundServerEverMoves(t *testing.T) {
	random := testseed.Rand(t, 235, 1)
	for range 25 {
		synctest.Test(t, func(t *testing.T) {
			own := map[string]string{}
			p := generatePool(t, random, func(server string, r *http.Request) {
				if want := own[sessionOf(r)]; strings.Contains(want, "sound") {
					assert.Equal(t, want, server)
				}
			})
			for i := range 30 {
				session := fmt.Sprint("session-", i)
				own[session] = p.ownServer(t, session)
			}
			p.sendTraffic(t, random, []string{"/", "/?300ms", "/poll?25s", "/error", "/error?3s"}, time.Now().Add(50*time.Second))
		})
	}
}

// The requests are POSTs, because a GET that has crashed all stable servers goes on to the canary like any other retry.
func TestNoRequestOfASoundMajorityReachesACanary(t *testing.T) {
	random := testseed.Rand(t, 235, 2)
	for range 25 {
		synctest.Test(t, func(t *testing.T) {
			var p *generatedPool
			p = generatePool(t, random, func(server string, r *http.Request) {
				if v, _ := p.picker.PickHash(split.Hash(sessionOf(r))); v == 0 {
					assert.NotContains(t, server, "canary")
				}
			})
			targets := []string{"/", "/poll?25s", "/error", "/abort/1", "/abort/2", "/hang/1?1m", "/hang/2?1m"}
			if random.IntN(2) == 0 {
				targets = targets[3:] // which makes every server silent
			}
			p.sendTraffic(t, random, targets, time.Now().Add(time.Hour))
		})
	}
}
