package livetest

// What docs/uploads.md and docs/troubleshooting.md say about WebDAV, with that of Apache.

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// startWebDAV starts an Apache that has WebDAV in the folders /app and /other.
func startWebDAV(t *testing.T) *url.URL { return startWebDAVCalled(t, "localhost") }

func startWebDAVCalled(t *testing.T, serverName string) *url.URL {
	apache, addr := live.FindApp(t, "apache2", "apache2"), live.ReserveAddr(t)
	root, err := os.MkdirTemp("", "webdav") // Apache may run as another user, who cannot enter t.TempDir
	require.NoError(t, err)
	t.Cleanup(func() { assert.NoError(t, os.RemoveAll(root)) })
	for _, name := range []string{".", "app", "other"} {
		require.NoError(t, os.MkdirAll(filepath.Join(root, name), 0o777))
		require.NoError(t, os.Chmod(filepath.Join(root, name), 0o777))
	}
	startApacheAt(t, apache, addr, fmt.Sprintf(`
LoadModule dav_module /usr/lib/apache2/modules/mod_dav.so
LoadModule dav_fs_module /usr/lib/apache2/modules/mod_dav_fs.so
ServerName %[2]s
DocumentRoot %[1]s
DavLockDB %[1]s/locks
<LocationMatch ^/(app|other)/>
Dav On
</LocationMatch>
`, root, serverName))
	return &url.URL{Scheme: "http", Host: addr}
}

// putAndMove uploads a file, and returns the status of moving it to a path.
func putAndMove(v *visitor, to string) int {
	v.t.Helper()
	require.Less(v.t, v.send("PUT", "/app/a.txt", nil, "text").status, 300)
	return v.send("MOVE", "/app/a.txt", fields{"Destination": v.origin + to}, "").status
}

func TestAppsWebDAVNeedsThePrefixKept(t *testing.T) {
	proxy := rewritehttp.NewProxy(startWebDAV(t))
	for path, handler := range map[string]http.Handler{
		"/app/plain.txt":  keepsPrefix(proxy),
		"/app/strict.txt": rewritehttp.Handler(nil, &rewrite.Input{Strict: true}, proxy),
	} {
		v := visit(t, httptest.NewServer(belowApp(handler)))
		assert.Equal(t, http.StatusCreated, putAndMove(v, path))
		assert.Equal(t, "text", v.get(path).body)
		assert.Contains(t, v.send("PROPFIND", "/app/", fields{"Depth": "1"}, "").body, "<D:href>"+path+"</D:href>")
	}
}

func TestAppsWebDAVFailsWithTheOtherHandlers(t *testing.T) {
	proxy := rewritehttp.NewProxy(startWebDAV(t))
	for _, handler := range []http.Handler{stripsAndRestores(proxy), onlyStrips(proxy)} {
		v := visit(t, httptest.NewServer(belowApp(handler)))
		assert.Equal(t, http.StatusMethodNotAllowed, v.send("PUT", "/app/a.txt", nil, "text").status)
	}
}

func TestAppsWebDAVBehindTLSNeedsItsTransport(t *testing.T) {
	target := startWebDAV(t)
	atRoot := visit(t, httptest.NewTLSServer(rewritehttp.NewProxy(target)))
	assert.Equal(t, http.StatusBadGateway, putAndMove(atRoot, "/app/b.txt"))

	proxy := rewritehttp.NewProxy(target)
	proxy.Transport = mounttest.WebDAV(proxy.Transport)
	trusting := httptest.NewServer(rewritehttp.TrustHTTPS(proxy, func(*http.Request) bool { return true }))
	defer trusting.Close()
	balancer := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: trusting.Listener.Addr().String()})
	for path, endsTLS := range map[string]http.Handler{"/app/direct.txt": proxy, "/app/balanced.txt": balancer} {
		v := visit(t, httptest.NewTLSServer(endsTLS))
		assert.Equal(t, http.StatusCreated, putAndMove(v, path))
		assert.Equal(t, "text", v.get(path).body)
	}
}

func TestAppsWebDAVStaysBelowThePathOfTheTarget(t *testing.T) {
	target := startWebDAV(t)
	unconfined := visit(t, httptest.NewServer(belowApp(rewritehttp.NewProxy(target))))
	assert.Equal(t, http.StatusCreated, putAndMove(unconfined, "/other/b.txt"))

	target.Path = "/app"
	proxy := rewritehttp.NewProxy(target)
	withHost := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.TrimPathPrefix("/app")}, {Action: rewrite.SetHost(target.Host)}}, nil)
	for path, front := range map[string]*httptest.Server{
		"/app/plain.txt": httptest.NewServer(rewritehttp.Mount("/app", proxy)),
		"/app/tls.txt":   httptest.NewTLSServer(rewritehttp.Mount("/app", proxy)),
		"/app/host.txt":  httptest.NewTLSServer(rewritehttp.Handler(withHost, nil, proxy)),
	} {
		v := visit(t, front)
		for _, outside := range []string{"/other/c.txt", "/app/../other/c.txt", "/app//../other/c.txt", "/app/..%2Fother/c.txt"} {
			assert.Equal(t, http.StatusBadRequest, putAndMove(v, outside), outside)
		}
		assert.Equal(t, http.StatusCreated, putAndMove(v, path))
		assert.Equal(t, "text", v.get(path).body)
	}
}

func TestAppsWebDAVWithAnHTTPSServerNameNeedsTheClientsURL(t *testing.T) {
	target := startWebDAVCalled(t, "https://shop.example")
	proxy := rewritehttp.NewProxy(target.JoinPath("app"))
	mounted := visit(t, httptest.NewTLSServer(stripsAndRestores(proxy)))
	assert.Equal(t, http.StatusBadGateway, putAndMove(mounted, "/app/b.txt"))

	public := visit(t, httptest.NewTLSServer(onlyStrips(proxy)))
	assert.Equal(t, http.StatusCreated, putAndMove(public, "/app/b.txt"))
	assert.Equal(t, "text", public.get("/app/b.txt").body)
	assert.Equal(t, http.StatusBadRequest, putAndMove(public, "/other/b.txt"))

	unchanged := visit(t, httptest.NewTLSServer(keepsPrefix(rewritehttp.NewProxy(target))))
	assert.Equal(t, http.StatusCreated, putAndMove(unchanged, "/app/c.txt"), "it needs no transport of its own")
}

// The mount leads to the root of Apache, whose folder /app the client knows as /app/app.
func TestAppsWebDAVWithAnotherTargetNeedsAPlainServerName(t *testing.T) {
	const from, to = "/app/other/a.txt", "/app/other/b.txt"
	move := func(serverName string, wrap func(http.Handler) http.Handler) (*visitor, int) {
		proxy := rewritehttp.NewProxy(startWebDAVCalled(t, serverName))
		v := visit(t, httptest.NewTLSServer(wrap(proxy)))
		require.Equal(t, http.StatusCreated, v.send("MKCOL", "/app/app/other", nil, "").status)
		require.Equal(t, http.StatusCreated, v.send("PUT", from, nil, "text").status)
		return v, v.send("MOVE", from, fields{"Destination": v.origin + to}, "").status
	}
	_, status := move("https://shop.example", stripsAndRestores)
	assert.Equal(t, http.StatusBadGateway, status)

	v, status := move("https://shop.example", onlyStrips)
	assert.Equal(t, http.StatusCreated, status)
	assert.Equal(t, "text", v.get("/app"+to).body, "the file is in the wrong folder")

	v, status = move("shop.example", stripsAndRestores)
	assert.Equal(t, http.StatusCreated, status)
	assert.Equal(t, "text", v.get(to).body)
}

func TestAppsWebDAVStaysInTheFolderOfATenant(t *testing.T) {
	target := startWebDAV(t)
	direct := visit(t, httptest.NewServer(rewritehttp.NewProxy(target)))
	tenant := visit(t, httptest.NewTLSServer(rewritehttp.NewProxy(target.JoinPath("app"))))
	require.Equal(t, http.StatusCreated, direct.send("PUT", "/other/b.txt", nil, "theirs").status)
	require.Equal(t, http.StatusCreated, tenant.send("PUT", "/a.txt", nil, "mine").status)
	for _, to := range []string{tenant.origin + "/other/b.txt", "/other/b.txt", "/../other/b.txt", "other/b.txt"} {
		assert.GreaterOrEqual(t, tenant.send("COPY", "/a.txt", fields{"Destination": to}, "").status, http.StatusBadRequest, to)
	}
	assert.Equal(t, "theirs", direct.get("/other/b.txt").body)
	assert.Equal(t, http.StatusCreated, tenant.send("COPY", "/a.txt", fields{"Destination": tenant.origin + "/b.txt"}, "").status)
	assert.Equal(t, "mine", direct.get("/app/b.txt").body)
}
