package livetest

// The table "Choose a handler" of docs/proxies.md, with real applications.

import (
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/http/httptest"
	"net/url"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func stripsAndRestores(proxy http.Handler) http.Handler { return rewritehttp.Mount("/app", proxy) }

func keepsPrefix(proxy http.Handler) http.Handler { return rewritehttp.Handler(nil, nil, proxy) }

func onlyStrips(proxy http.Handler) http.Handler {
	return rewritehttp.Mount("/app", rewritehttp.Public(proxy))
}

func TestTheManualHasTheseHandlers(t *testing.T) {
	var handlers []string
	for _, lastCell := range regexp.MustCompile("(?m)\\| `([^`]+)` \\|$").FindAllStringSubmatch(manualSection(t, "proxies.md", "Choose a handler"), -1) {
		handlers = append(handlers, lastCell[1])
	}
	assert.Equal(t, []string{
		`Mount("/app", proxy)`,
		`Handler(nil, nil, proxy)`,
		`Mount("/app", Public(proxy))`,
	}, handlers)
}

// A visitor is a client of one server. It keeps cookies and follows redirects.
type visitor struct {
	t      *testing.T
	origin string
	client *http.Client
}

// A page is the last response to a visitor's request.
type page struct {
	status     int
	path, body string
}

// visit returns a visitor of a running server, which it closes when the test ends.
func visit(t *testing.T, front *httptest.Server) *visitor {
	t.Cleanup(front.Close)
	jar, err := cookiejar.New(nil)
	require.NoError(t, err)
	return &visitor{t, front.URL, &http.Client{Transport: front.Client().Transport, Jar: jar, Timeout: patience}}
}

// belowApp returns a mux that has the two routes of the manual's program.
func belowApp(h http.Handler) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("/app/", h)
	mux.Handle("/app", h)
	return mux
}

func (v *visitor) send(method, path string, header fields, body string) page {
	v.t.Helper()
	r, err := http.NewRequestWithContext(v.t.Context(), method, v.origin+path, strings.NewReader(body))
	require.NoError(v.t, err)
	for name, value := range header {
		r.Header.Set(name, value)
	}
	res, err := v.client.Do(r)
	require.NoError(v.t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	require.NoError(v.t, err)
	require.Equal(v.t, r.URL.Host, res.Request.URL.Host, "a redirect has led past the proxy")
	return page{res.StatusCode, res.Request.URL.Path, string(text)}
}

func (v *visitor) get(path string) page {
	v.t.Helper()
	return v.send("GET", path, nil, "")
}

// click follows the first link of a page whose target contains text.
func (v *visitor) click(from page, text string) page {
	v.t.Helper()
	link := regexp.MustCompile(`href="([^"]*` + regexp.QuoteMeta(text) + `[^"]*)"`).FindStringSubmatch(from.body)
	require.NotNil(v.t, link, "%s has no link to %s:\n%s", from.path, text, from.body)
	to, err := (&url.URL{Path: from.path}).Parse(link[1])
	require.NoError(v.t, err)
	return v.get(to.RequestURI())
}

func TestAppsRcloneNeedsThePrefixStrippedAndRestored(t *testing.T) {
	rclone, addr := live.FindApp(t, "rclone", "rclone"), live.ReserveAddr(t)
	start(t, addr, t.TempDir(), "", rclone, "serve", "http", "--config", "%s", "--addr", addr, mounttest.Folder(t))
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: addr})

	v := visit(t, httptest.NewServer(belowApp(stripsAndRestores(proxy))))
	folder := v.click(v.get("/app"), "docs/")
	file := v.click(folder, "a.txt")
	assert.Equal(t, "/app/docs/a.txt", file.path)
	assert.Contains(t, file.body, "0123456789")
}

// visitFossil starts a Fossil that is told its public URL, behind one of the three handlers.
func visitFossil(t *testing.T, wrap func(proxy http.Handler) http.Handler) *visitor {
	fossil, addr, dir := live.FindApp(t, "fossil", "fossil"), live.ReserveAddr(t), t.TempDir()
	t.Setenv("FOSSIL_HOME", dir)
	t.Setenv("FOSSIL_USER", "admin")
	repository := filepath.Join(dir, "app.fossil")
	for _, args := range [][]string{
		{"init", "--admin-user", "admin", repository},
		{"user", "password", "admin", "secret", "-R", repository},
		{"settings", "backoffice-disable", "on", "-R", repository}, // or a process would outlive the test
	} {
		out, err := exec.Command(fossil, args...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: addr})
	v := visit(t, httptest.NewServer(belowApp(wrap(proxy))))
	start(t, addr, dir, "", fossil, "server", "--nojail", "--port", addr, "--baseurl", v.origin+"/app", repository)
	return v
}

// logInToFossil asks to go on to the page setup, which only an administrator may see.
func logInToFossil(v *visitor) page {
	header := fields{"Content-Type": "application/x-www-form-urlencoded", "Referer": v.origin + "/app/login"}
	return v.send("POST", "/app/login", header, "u=admin&p=secret&g=setup")
}

func TestAppsFossilNeedsThePrefixOnlyStripped(t *testing.T) {
	v := visitFossil(t, onlyStrips)
	login := v.get("/app/setup")
	assert.Equal(t, "/app/login", login.path)
	assert.Equal(t, http.StatusOK, v.click(login, "style.css").status)

	setup := logInToFossil(v)
	assert.Equal(t, "/app/setup", setup.path)
	assert.Contains(t, v.click(setup, "setup_ulist").body, "User List")
}

func TestAppsFossilFailsWithOtherHandlers(t *testing.T) {
	for _, tt := range []struct {
		symptom string
		wrap    func(http.Handler) http.Handler
		status  int
		path    string
	}{
		{"a redirect has the prefix twice", stripsAndRestores, http.StatusNotFound, "/app/app/setup"},
		{"every request gets 404", keepsPrefix, http.StatusNotFound, "/app/login"},
	} {
		t.Run(tt.symptom, func(t *testing.T) {
			got := logInToFossil(visitFossil(t, tt.wrap))
			assert.Equal(t, tt.status, got.status)
			assert.Equal(t, tt.path, got.path)
		})
	}
}
