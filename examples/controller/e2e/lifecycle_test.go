package e2e

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/examples/controller/internal/testcluster"
)

const loadClients = 4

// load sends requests until stop is called, and fails the test if one is not answered
// with 200. They are POST requests, which are not retried once they have been sent.
func (r *replica) load(url string) (stop func()) {
	ctx, cancel := context.WithTimeout(r.t.Context(), 5*patience)
	var clients sync.WaitGroup
	var answered atomic.Int64
	for range loadClients {
		clients.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(5 * time.Millisecond) {
				if a := r.send("POST", url); !strings.HasPrefix(a.String(), "200 ") {
					r.t.Errorf("after %d requests: %v", answered.Load(), a)
					return
				}
				answered.Add(1)
			}
		})
	}
	r.t.Cleanup(clients.Wait)
	await(r.t, true, func() bool { return answered.Load() > loadClients })
	return func() {
		cancel()
		clients.Wait()
		r.t.Logf("%d requests were answered", answered.Load())
	}
}

func TestRollingUpdate(t *testing.T) {
	const url = "http://shop.test/"
	ns := newNamespace(t)
	pods := []*testcluster.Backend{newBackend(t, "pod0", nil), newBackend(t, "pod1", nil)}
	ns.service("web", pods...)
	ns.ingress("shop", spec{})
	r := start(t)
	ns.awaitAddress("shop", publicIP)
	rebuilds := r.metric("rebuilds_total")
	require.Positive(t, rebuilds)

	stop := r.load(url)
	for i := 2; i < 12; i++ {
		old, fresh := pods[0], newBackend(t, fmt.Sprint("pod", i), nil)
		pods = append(pods, fresh)
		ns.service("web", pods...)
		r.await("200 "+fresh.Name+" /", url)

		// Like a pod with a preStop hook, the old one stays until its traffic has ended.
		old.NotReady = true
		ns.service("web", pods...)
		await(t, 0, func() int { return r.tally(100, url)["200 "+old.Name+" /"] })
		old.Close()
		pods = pods[1:]
	}
	stop()
	assert.Equal(t, rebuilds, r.metric("rebuilds_total"))
	assert.NotContains(t, r.expect("200", admin+"/metrics").body, `code="5xx"`)
}

func TestDrain(t *testing.T) {
	ns := newNamespace(t)
	var arrived atomic.Bool
	held, release := context.WithCancel(t.Context())
	defer release()
	ns.service("web", newBackend(t, "web", http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/slow" {
			arrived.Store(true)
			<-held.Done()
		}
	})))
	ns.ingress("shop", spec{})

	// During the delay, a replica is unready but accepts connections and changes.
	r := start(t, "-shutdown-delay=1h")
	require.NoError(t, r.Signal(syscall.SIGTERM))
	r.await("503", admin+"/readyz")
	r.expect("200", admin+"/healthz")
	ns.ingress("later", spec{})
	r.await("200", "http://later.test/")
	r.Stop()

	// After it, a replica stops listening and finishes the requests that it has.
	r = start(t, "-drain-timeout=1h")
	slow := make(chan answer, 1)
	go func() { slow <- r.send("POST", "http://shop.test/slow") }()
	await(t, true, arrived.Load)
	require.NoError(t, r.Signal(syscall.SIGTERM))
	await(t, false, func() (listening bool) {
		conn, err := net.Dial("tcp", r.ports["80"])
		if err == nil {
			conn.Close()
		}
		return err == nil
	})
	release()
	assert.Equal(t, "200", (<-slow).String())
	assert.NoError(t, r.Wait())
}

func TestFailover(t *testing.T) {
	ns := newNamespace(t, "web")
	first := start(t)
	first.awaitMetric(1, "leader")
	second := start(t)
	ns.ingress("shop", spec{annotations: misspelled})
	first.await("200 web /", "http://shop.test/")
	second.await("200 web /", "http://shop.test/")
	ns.settle()
	await(t, 1, func() int { return first.metric("leader") + second.metric("leader") })
	if second.metric("leader") == 1 { // a starved machine can make the first miss a renewal
		first, second = second, first
	}

	stop := second.load("http://shop.test/")
	first.Stop() // without releasing the Lease
	ns.settle()
	second.awaitMetric(1, "leader")
	stop()
	assert.Len(t, ns.warnings("shop"), 1)
}

func TestAPIServerRestart(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{})
	ns.httpProxy("proxy", "{fqdn: proxy.test}", "[{services: [{name: web, port: 80}]}]")
	removeOld := ns.ingress("old", spec{})
	r := start(t)
	r.awaitMetric(1, "leader")
	stopIngress, stopProxy := r.load("http://shop.test/"), r.load("http://proxy.test/")

	cluster.StopAPIServer()
	restart := sync.OnceFunc(func() { require.NoError(t, cluster.StartAPIServer(context.Background())) })
	defer restart()
	late := launch(t)
	late.await("200", admin+"/healthz")
	r.awaitMetric(0, "leader")
	r.expect("200", admin+"/readyz")
	late.expect("503", admin+"/readyz")
	for _, r := range []*replica{r, late} {
		r.awaitLog("the objects are stale")
		assert.Positive(t, r.metric("stale_watches"))
	}

	restart()
	removeOld()
	ns.service("next", newBackend(t, "next", nil))
	ns.ingress("new", spec{service: "next"})
	// A replica is ready only when it has everything.
	late.await("200", admin+"/readyz")
	late.expect("200 web /", "http://shop.test/")
	late.expect("200 web /", "http://proxy.test/")
	r.await("200 next /", "http://new.test/")
	r.await("404", "http://old.test/")
	ns.awaitAddress("new", publicIP)
	r.awaitMetric(0, "stale_watches")
	stopIngress()
	stopProxy()
}
