package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func newTestServer(t *testing.T, configText string) *http.Server {
	t.Helper()
	c, err := readConfig(configText)
	require.NoError(t, err)
	t.Cleanup(startBackends(c.Services))
	server, err := newServer(c)
	require.NoError(t, err)
	return server
}

// withStableAt returns config.yaml with a URL for the backend that gets the first requests.
func withStableAt(t *testing.T, url string) string {
	return edited(t, "- host: stable.internal", "- host: stable.internal\n  url: "+url)
}

func ask(server *http.Server, target string, headers ...string) *httptest.ResponseRecorder {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)
	for _, name := range headers {
		r.Header.Set(name, "/v2")
	}
	server.Handler.ServeHTTP(w, r)
	return w
}

func TestTraffic(t *testing.T) {
	traffictest.Run(t, traffictest.Proxy{New: func(t *testing.T, target *url.URL) http.Handler {
		return newTestServer(t, fmt.Sprintf(`
services: [{host: web, namespace: default, url: %q}]
routes:
- path: /app
  annotations: {bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/app"}]'}
  backends: [{name: web, weight: 1}]`, target)).Handler
	}})
}

func TestEachHookRunsOnceAndInItsTurn(t *testing.T) {
	server := newTestServer(t, `
services: [{host: web, namespace: default}]
routes:
- path: /
  annotations:
    bfe.ingress.kubernetes.io/rewrite-url.query-add: '[
      {"params": {"hook": "forward"}, "when": "Forward"},
      {"params": {"hook": "after"}, "when": "AfterLocation"},
      {"params": {"hook": "before"}, "when": "BeforeLocation"}]'
  backends: [{name: web, weight: 1}]`)
	assert.Equal(t, "web got /?hook=before&hook=after&hook=forward\n", ask(server, "/").Body.String())
}

func TestOnlyBeforeLocationChangesTheRoute(t *testing.T) {
	for hook, backend := range map[string]string{"BeforeLocation": "second", "AfterLocation": "first", "Forward": "first"} {
		server := newTestServer(t, fmt.Sprintf(`
services: [{host: first, namespace: default}, {host: second, namespace: default}]
routes:
- path: /
  annotations: {bfe.ingress.kubernetes.io/rewrite-url.path-prefix-add: '[{"params": "/v2", "when": %q}]'}
  backends: [{name: first, weight: 1}]
- path: /v2
  backends: [{name: second, weight: 1}]`, hook))
		assert.Equal(t, backend+" got /v2/cart\n", ask(server, "/cart").Body.String(), hook)
		assert.Equal(t, "/login", ask(server, "/account").Header().Get("Location"), hook)
	}
}

func TestASecondRouteRunsOnlyItsLaterRules(t *testing.T) {
	for hook, want := range map[string]string{"Forward": "/v2/cart", "BeforeLocation": "/v2/cart?token=1"} {
		server := newTestServer(t, edited(t, "Forward", hook))
		assert.Equal(t, "stable.internal got "+want+"\n", ask(server, "/old/cart?token=1").Body.String())
	}
}

func TestOtherSpellingsDoNotLeaveARoute(t *testing.T) {
	server := newTestServer(t, edited(t, "path: /ledger", "path: /api/admin"))
	for target, status := range map[string]int{
		"/api/cart": 200, "/api/a%2Fb": 200, "/apix": 404, "/api/admin": 500, "/api//admin": 500, "/old//admin": 500,
		"/api/../secret": 400, "/api/..%2Fsecret": 400, "/api/..%5Csecret": 400, "/api/..;/secret": 400,
	} {
		assert.Equal(t, status, ask(server, target).Code, target)
	}
}

func TestLiveClientsStayBelowThePrefixOnNginx(t *testing.T) {
	nginx, addr := live.Find(t, "nginx", "nginx-light"), live.ReserveAddr(t)
	live.StartNginx(t, addr, "server { listen "+addr+"; return 200 $uri; }\n", nginx)
	server := newTestServer(t, withStableAt(t, "http://"+addr))
	assert.Equal(t, "/v2/cart", ask(server, "/api/cart").Body.String())
	assert.Equal(t, http.StatusBadRequest, ask(server, "/api/..%2Fsecret").Code)

	usual := input
	defer func() { input = usual }()
	input = rewrite.Input{DotSegments: rewrite.KeepDotSegments}
	assert.Equal(t, "/secret", ask(server, "/api/..%2Fsecret").Body.String())
}

func TestHeadersWithAPathDoNotReachTheBackend(t *testing.T) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header) }))
	defer backend.Close()
	server := newTestServer(t, withStableAt(t, backend.URL))
	got := strings.ToLower(ask(server, "/api/secret", "SCRIPT_NAME", "X-Script-Name", "X_Script_Name", "X-Original-URL", "api_key").Body.String())
	assert.NotContains(t, got, "script")
	assert.NotContains(t, got, "original")
	assert.Contains(t, got, "api_key")
}

func TestANamespaceGetsItsOwnServiceForAHost(t *testing.T) {
	other := httptest.NewServer(newBackend("other"))
	defer other.Close()
	text := edited(t, "\nservices:", "\nservices:\n- {host: ledger.internal, namespace: shop, url: '"+other.URL+"'}")
	assert.Equal(t, "other got /ledger\n", ask(newTestServer(t, text), "/ledger").Body.String())
}

func TestARouteWithoutBackendsSaysSo(t *testing.T) {
	w := ask(newTestServer(t, "routes: [path: /]"), "/")
	assert.Equal(t, "500 the route has no backend\n", fmt.Sprint(w.Code, " ", w.Body))
}

func TestBothSidesHaveTimeouts(t *testing.T) {
	server := newTestServer(t, configText)
	assert.Positive(t, server.ReadHeaderTimeout)
	assert.Positive(t, server.IdleTimeout)

	_, proxies, err := indexServices(config{Services: []service{{Host: "web", Namespace: "shop", URL: "http://web"}}})
	require.NoError(t, err)
	require.Len(t, proxies, 1)
	for _, proxy := range proxies {
		assert.Positive(t, proxy.(*httputil.ReverseProxy).Transport.(*rewritehttp.ProxyTransport).ResponseHeaderTimeout)
	}
}

func TestLinkedProxyCanBeCopiedAlone(t *testing.T) {
	optin.Linked.Require(t)
	// With -export, go list compiles the file without linking it, so that it needs no main function.
	dependencies, err := exec.Command("go", "list", "-export", "-deps", "proxy.go").CombinedOutput()
	require.NoError(t, err, "%s", dependencies)
	assert.NotContains(t, string(dependencies), "/ingress")
}
