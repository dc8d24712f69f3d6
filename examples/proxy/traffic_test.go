package main

// These tests call load and serve in their own process. They share its table, so none is parallel.

import (
	"fmt"
	"log"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/traffictest"
)

func loadRoutes(t *testing.T, routes string) {
	file := filepath.Join(t.TempDir(), "routes.yaml")
	require.NoError(t, os.WriteFile(file, []byte(routes), 0o600))
	require.NoError(t, load(file))
	t.Cleanup(func() { table.Store(nil) })
}

// bePatient keeps a busy machine from failing health checks.
func bePatient(t *testing.T) {
	usual := healthTimeout
	healthTimeout = time.Minute
	t.Cleanup(func() { healthTimeout = usual })
}

func listen(t *testing.T, h http.HandlerFunc) (address string) {
	server := httptest.NewServer(h)
	t.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

func TestTraffic(t *testing.T) {
	traffictest.Run(t, traffictest.Proxy{New: func(t *testing.T, target *url.URL) http.Handler {
		loadRoutes(t, fmt.Sprintf(`
- path: /app
  rules: [{action: {trimPathPrefix: /app}}, {hook: Forward, action: {setHost: app.internal}}]
  backends: [{name: %q, weight: 1}]`, target.Host))
		return http.HandlerFunc(serve)
	}})
}

func TestAReloadContinuesThePickerOfEachRoute(t *testing.T) {
	bePatient(t)
	named := func(name string) string {
		return listen(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, name) })
	}
	addresses := strings.NewReplacer("STABLE", named("stable"), "CANARY", named("canary"))
	// These are the same routes in another order and spelling. The backend without a name is down.
	files := []string{`
- {host: example.com, path: /api, backends: [{name: STABLE, weight: 99}, {name: CANARY, weight: 1}, {weight: 50}]}
- {host: example.com, path: /api, when: {methods: [POST, PUT]}, backends: [{name: STABLE, weight: 98}, {name: CANARY, weight: 2}]}`, `
- {path: /new}
- {host: example.com, path: /api, when: {methods: [PUT, POST]}, backends: [{name: CANARY, weight: 2}, {name: STABLE, weight: 98}]}
- {host: Example.com, path: /api, backends: [{name: STABLE, weight: 99}, {name: CANARY, weight: 1}, {weight: 50}]}`}

	got := make(map[string]int)
	for i := range 20 {
		loadRoutes(t, addresses.Replace(files[i%2]))
		for _, method := range slices.Repeat([]string{"GET", "POST"}, 10) {
			w := httptest.NewRecorder()
			serve(w, httptest.NewRequest(method, "/api", nil))
			got[method+" "+w.Body.String()]++
		}
	}
	assert.Equal(t, map[string]int{"GET stable": 198, "GET canary": 2, "POST stable": 196, "POST canary": 4}, got)
}

func TestEachChangeOfHealthIsLoggedOnceForEachRoute(t *testing.T) {
	bePatient(t)
	var status atomic.Int32
	shared := listen(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(int(status.Load())) })
	both := fmt.Sprintf(`
- {path: /a, backends: [{name: %q, weight: 1}, {name: "ann:secret@h:1", weight: 1}]}
- {path: /b, backends: [{name: %[1]q, weight: 1}, {name: "ann:secret", weight: 1}, {name: "h:1:ann:secret", weight: 1}]}`, shared)
	failed, recovered := "has failed its health check", "is back"
	var logged strings.Builder
	defer log.SetOutput(log.Writer())
	log.SetOutput(&logged)
	t.Cleanup(func() { table.Store(nil) })

	file := filepath.Join(t.TempDir(), "routes.yaml")
	for i, step := range []struct {
		routes               string
		status               int32
		failures, recoveries int
	}{
		{both, 200, 0, 0},
		{both, 503, 1, 0},
		{both, 503, 1, 0},
		{both, 200, 1, 1},
		{both, 503, 2, 1},
		{"- path: /a", 503, 2, 1},
		{both, 503, 3, 1}, // it is new to the routes
	} {
		status.Store(step.status)
		require.NoError(t, os.WriteFile(file, []byte(step.routes), 0o600))
		require.NoError(t, load(file))
		checkHealth(table.Load())
		assert.Equal(t, 2*step.failures, strings.Count(logged.String(), failed), "step %d", i)
		assert.Equal(t, 2*step.recoveries, strings.Count(logged.String(), recovered), "step %d", i)
	}
	assert.NotContains(t, logged.String(), "secret")
	assert.Contains(t, logged.String(), "backend 2 counts as down")
}

func TestAHealthCheckFollowsNoRedirect(t *testing.T) {
	bePatient(t)
	address := listen(t, func(w http.ResponseWriter, r *http.Request) {
		assert.Equal(t, "/healthz", r.URL.Path)
		http.Redirect(w, r, "/elsewhere", http.StatusFound)
	})
	loadRoutes(t, fmt.Sprintf("- backends: [{name: %s, weight: 1}]", address))
	for _, s := range table.Load().All() {
		assert.NoError(t, s.pool.Servers()[0].Err)
	}
}

// namedServers starts a server for each name, which answers with the name and keeps no connection.
func namedServers(t *testing.T, names ...string) (servers []*httptest.Server, addresses []any) {
	for _, name := range names {
		server := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, name) }))
		server.Config.SetKeepAlivesEnabled(false)
		server.Start()
		servers, addresses = append(servers, server), append(addresses, server.Listener.Addr().String())
	}
	return servers, addresses
}

func TestLosingAServerMovesNoUser(t *testing.T) {
	bePatient(t)
	for user, prefix := range map[string]string{"{cookie: session}": "session=", "{header: cookie}": ""} {
		servers, addresses := namedServers(t, "stable", "stable", "canary")
		loadRoutes(t, fmt.Sprintf(`
- user: `+user+`
  backends:
  - {name: stable, weight: 90, servers: [%s, %s]}
  - {name: canary, weight: 10, servers: [%s]}`, addresses...))
		versionsOfUsers := func() (versions []string) {
			for i := range 100 {
				w, r := httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader("order"))
				r.Header.Set("Cookie", fmt.Sprint(prefix, i))
				serve(w, r)
				versions = append(versions, w.Body.String())
			}
			return versions
		}
		before := versionsOfUsers()
		require.Subset(t, before, []string{"stable", "canary"})
		servers[0].Close()
		assert.Equal(t, before, versionsOfUsers(), "before the health check")
		checkHealth(table.Load())
		assert.Equal(t, before, versionsOfUsers(), "after it")
	}
}

func TestAServerThatFailsItsCheckIsLeftOutOfItsBackend(t *testing.T) {
	bePatient(t)
	_, addresses := namedServers(t, "healthy")
	sick := listen(t, func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) })
	loadRoutes(t, fmt.Sprintf("- backends: [{weight: 1, servers: [%s, %s]}]", sick, addresses[0]))
	for range 4 {
		w := httptest.NewRecorder()
		serve(w, httptest.NewRequest("GET", "/", nil))
		assert.Equal(t, "healthy", w.Body.String())
	}
}

func TestAReloadKeepsAServerOutThatPassesItsCheckButHangsUp(t *testing.T) {
	bePatient(t)
	_, addresses := namedServers(t, "healthy")
	var crashes atomic.Int32
	crashing := listen(t, func(_ http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/healthz" {
			crashes.Add(1)
			panic(http.ErrAbortHandler)
		}
	})
	for range 30 {
		loadRoutes(t, fmt.Sprintf("- backends: [{weight: 1, servers: [%s, %s]}]", crashing, addresses[0]))
		for range 2 {
			serve(httptest.NewRecorder(), httptest.NewRequest("POST", "/", strings.NewReader("order")))
		}
	}
	assert.Less(t, crashes.Load(), int32(10), "its share is 30, and it gets 2 in the first second")
}

func TestARouteWithoutAHealthyServerKeepsAskingThemAll(t *testing.T) {
	bePatient(t)
	_, addresses := namedServers(t, "drained")
	sick := listen(t, func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "sick", http.StatusServiceUnavailable) })
	loadRoutes(t, fmt.Sprintf("- backends: [{name: %s, weight: 1}, {name: %s, weight: 0}]", sick, addresses[0]))
	w := httptest.NewRecorder()
	serve(w, httptest.NewRequest("GET", "/", nil))
	assert.Equal(t, "sick\n", w.Body.String())
}
