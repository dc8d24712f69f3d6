package livetest_test

// The ways past a guard that Python's servers offer, tried on the library and on the gateway.

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// The first application answers with its path. The second answers with all paths that it has been asked for.
const pythonApps = `
import asyncio

def wsgi(environ, start_response):
    start_response("200 OK", [])
    return [environ["PATH_INFO"].removeprefix(environ.get("HTTP_X_SCRIPT_NAME", "")).encode()]

paths = set()

async def asgi(scope, receive, send):
    paths.add(scope["path"])
    await asyncio.sleep(0.2)
    await send({"type": "http.response.start", "status": 200})
    await send({"type": "http.response.body", "body": " ".join(paths).encode()})
`

func startPython(t *testing.T, addr, server string, args ...string) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "apps.py"), []byte(pythonApps), 0o600))
	live.Start(t, addr, dir, "", server, args...)
}

// frontsWithoutAdmin returns each kind of proxy that serves /static/ of a backend, but not /admin.
func frontsWithoutAdmin(t *testing.T, addr string) map[string]http.Handler {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: addr})
	refuse := func(http.Handler) http.Handler { return http.NotFoundHandler() }
	s, problems := site.New([]ingress.Entry{{
		Pattern: route.Pattern{Path: "/static"}, Backends: []ingress.Backend{{Upstream: addr, Weight: 1}},
	}}, nil)
	require.Empty(t, problems)
	return map[string]http.Handler{
		"Guard":                    rewritehttp.Guard(proxy, refuse, "/admin"),
		"GuardExcept":              rewritehttp.GuardExcept(proxy, refuse, "/static/"),
		"gateway":                  sitehttp.New(s, nil),
		"gateway with a Transport": sitehttp.New(s, &sitehttp.Options{Transport: rewritehttp.NewProxyTransport()}),
	}
}

func pageWithHeader(h http.Handler, target string, header http.Header) string {
	w, r := httptest.NewRecorder(), httptest.NewRequest("GET", target, nil)
	r.Header = header
	h.ServeHTTP(w, r)
	return w.Body.String()
}

func TestAppsNoScriptNameLeadsToGunicornsGuardedPage(t *testing.T) {
	gunicorn, addr := live.FindCondaApp(t, "gunicorn", "gunicorn"), live.ReserveAddr(t)
	startPython(t, addr, gunicorn, "--bind", addr, "apps:wsgi")
	plain := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: addr})

	// The gateway passes these spellings.
	assert.Equal(t, "/static/a", pageWithHeader(plain, "/static/a", http.Header{"Script-Name": {"/static"}, "Script.name": {"/static"}}))

	for _, header := range []http.Header{{"Script_name": {"/static"}}, {"X-Script-Name": {"/static"}}} {
		require.Equal(t, "/admin/k", pageWithHeader(plain, "/static/admin/k", header), "%v has no effect, so this proves nothing", header)
		for name, front := range frontsWithoutAdmin(t, addr) {
			assert.NotEqual(t, "/admin/k", pageWithHeader(front, "/static/admin/k", header), "%s with %v", name, header)
			assert.Equal(t, "/static/a", pageWithHeader(front, "/static/a", http.Header{"X-Script-Name": {"/app"}}), name)
		}
	}
}

// offerRequestAsBody offers an upgrade whose body is a request for /admin. uvicorn discards a body that
// arrives with the head, so this one comes late, and is too long for the gateway to wait for it.
func offerRequestAsBody(t *testing.T, front http.Handler) {
	server := httptest.NewServer(front)
	defer server.Close()
	conn, err := net.Dial("tcp", server.Listener.Addr().String())
	require.NoError(t, err)
	defer conn.Close()
	conn.SetDeadline(time.Now().Add(live.Patience))

	body := "GET /admin HTTP/1.1\r\nHost: a\r\n\r\n" + strings.Repeat("\r\n", 150_000)
	fmt.Fprintf(conn, "POST /static/a HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: other\r\nContent-Length: %d\r\n\r\n", len(body))
	time.Sleep(50 * time.Millisecond)
	go io.WriteString(conn, body)
	// The status does not matter, and the proxy may hang up, since the backend does so with the body unread.
	res, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err == nil {
		res.Body.Close()
	}
}

func TestAppsUvicornServesNoBodyOfADeclinedUpgrade(t *testing.T) {
	uvicorn, addr := live.FindCondaApp(t, "uvicorn", "uvicorn httptools"), live.ReserveAddr(t)
	host, port, _ := net.SplitHostPort(addr)
	startPython(t, addr, uvicorn, "--host", host, "--port", port, "--http", "httptools", "--lifespan", "off", "apps:asgi")

	for name, front := range frontsWithoutAdmin(t, addr) {
		offerRequestAsBody(t, front)
		require.Equal(t, "/static/a", pageWithHeader(front, "/static/a", http.Header{}), name)
	}

	plain := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: addr})
	for range 5 { // on a busy machine, the body may not be late enough
		offerRequestAsBody(t, plain)
		if strings.Contains(pageWithHeader(plain, "/static/a", http.Header{}), "/admin") {
			return
		}
	}
	t.Error("the request does not pass a plain proxy either, so this proves nothing")
}
