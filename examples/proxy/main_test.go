//go:build unix

package main

import (
	"bufio"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
)

// TestMain lets the test binary stand in for the proxy.
func TestMain(m *testing.M) {
	if os.Getenv("RUN_AS_PROXY") != "" {
		main()
		return
	}
	m.Run()
}

// A world is the running proxy with routes.yaml, and its three servers.
type world struct {
	*testing.T
	url, file  string
	routes     string // the text of routes.yaml, with the addresses of the backends
	process    *os.Process
	log        *bufio.Scanner
	canaryDown atomic.Bool
	waiting    chan chan struct{} // a request for /wait sends a channel, and is answered when that is closed
	exited     func() error
}

func start(t *testing.T, flags ...string) *world {
	t.Parallel()
	w := &world{T: t, file: filepath.Join(t.TempDir(), "routes.yaml"), waiting: make(chan chan struct{})}
	text, err := os.ReadFile("routes.yaml")
	require.NoError(t, err)
	w.routes = strings.NewReplacer("127.0.0.1:9001", w.backend("stable"), "127.0.0.1:9003", w.backend("stable"), "127.0.0.1:9002", w.backend("canary")).Replace(string(text))
	require.NoError(t, os.WriteFile(w.file, []byte(w.routes), 0o600))

	cmd := command(t, w.file)
	cmd.Args = append(cmd.Args, flags...)
	accessLog, err := os.Create(w.file + ".log")
	require.NoError(t, err)
	defer accessLog.Close()
	cmd.Stdout = accessLog
	stderr, err := cmd.StderrPipe()
	require.NoError(t, err)
	require.NoError(t, cmd.Start())
	w.exited = cmd.Wait
	t.Cleanup(func() { cmd.Wait() }) // the test's context has ended it
	w.process, w.log = cmd.Process, bufio.NewScanner(stderr)
	w.url = "http://" + w.logged("listening on ")
	return w
}

func command(t *testing.T, file string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-routes", file, "-listen", "127.0.0.1:0")
	cmd.Env = append(os.Environ(), "RUN_AS_PROXY=1")
	return cmd
}

func (w *world) backend(name string) (address string) {
	server := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/healthz" && name == "canary" && w.canaryDown.Load():
			out.WriteHeader(http.StatusServiceUnavailable)
		case r.URL.Path == "/login":
			out.Header().Set("Set-Cookie", "session=1; Path=/cart; Domain="+r.Host)
			http.Redirect(out, r, "http://"+r.Host+"/home", http.StatusFound)
		case r.URL.Path == "/prefix":
			fmt.Fprint(out, r.Header.Get("X-Forwarded-Prefix"))
		case r.URL.Path == "/socket":
			conn, buffered, _ := http.NewResponseController(out).Hijack()
			defer conn.Close()
			io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
			io.Copy(conn, buffered)
		case r.URL.Path == "/wait":
			release := make(chan struct{})
			w.waiting <- release
			<-release
		case r.URL.Path == "/crash":
			panic(http.ErrAbortHandler)
		default:
			fmt.Fprintf(out, "%s %s%s for %s", name, r.Host, r.RequestURI, r.Header.Get("X-Forwarded-For"))
		}
	}))
	w.Cleanup(server.Close)
	return server.Listener.Addr().String()
}

// logged waits for a line of the log that has text, and returns the rest of that line.
func (w *world) logged(text string) string {
	w.Helper()
	defer time.AfterFunc(time.Minute, func() { w.process.Kill() }).Stop()
	for w.log.Scan() {
		if _, rest, found := strings.Cut(w.log.Text(), text); found {
			return rest
		}
	}
	w.Fatalf("the proxy has not logged %q", text)
	return ""
}

func (w *world) reload(routes string) {
	require.NoError(w, os.WriteFile(w.file, []byte(routes), 0o600))
	require.NoError(w, w.process.Signal(syscall.SIGHUP))
}

func (w *world) get(target string, canary ...string) (*http.Response, string) {
	r, err := http.NewRequest("GET", w.url+target, nil)
	require.NoError(w, err)
	r.Host = "shop.example"
	r.Header = http.Header{"X-Forwarded-For": {"203.0.113.1"}, "X-Forwarded-Prefix": {"/outer"}, "X-Canary": canary}
	res, err := http.DefaultTransport.RoundTrip(r)
	require.NoError(w, err)
	defer res.Body.Close()
	body, err := io.ReadAll(res.Body)
	require.NoError(w, err)
	return res, string(body)
}

// canaryShare returns how many of 100 requests the canary gets. All have to succeed.
func (w *world) canaryShare() (n int) {
	for range 100 {
		res, body := w.get("/api/cart")
		require.Equal(w, http.StatusOK, res.StatusCode, body)
		if strings.HasPrefix(body, "canary") {
			n++
		}
	}
	return n
}

func (w *world) awaitShare(want int) {
	w.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(50 * time.Millisecond) {
		got := w.canaryShare()
		if got == want {
			return
		}
		require.True(w, time.Now().Before(deadline), "the canary gets %d of 100 requests, want %d", got, want)
	}
}

func TestAllThreeHooksRun(t *testing.T) {
	w := start(t)
	for _, prefix := range []string{"/api", "/v1"} {
		_, body := w.get(prefix + "/a%2Fb?x=1;y=2")
		assert.Equal(t, "stable api.internal/a%2Fb?x=1;y=2 for 127.0.0.1", body)
	}
}

func TestAHeaderChoosesTheCanary(t *testing.T) {
	_, body := start(t).get("/v1/cart", "always")
	assert.Equal(t, "canary api.internal/cart for 127.0.0.1", body)
}

func TestLocationAndCookiesAreMappedBack(t *testing.T) {
	w := start(t)
	for _, prefix := range []string{"/api", "/v1"} {
		res, _ := w.get(prefix + "/login")
		assert.Equal(t, "http://shop.example"+prefix+"/home", res.Header.Get("Location"))
		assert.Equal(t, "session=1; Path="+prefix+"/cart; Domain=shop.example", res.Header.Get("Set-Cookie"))
	}
}

func TestFailures(t *testing.T) {
	w := start(t)
	w.apply(w.routes + `
- path: /empty
- path: /dots
  rules: [{hook: Forward, action: {rewritePath: ['^/dots/x(.*)', '/$1']}}]
  backends: [{name: 127.0.0.1:1, weight: 1}]
`)
	for target, want := range map[string]int{"/apix": 404, "/api/../admin": 400, "/dots/x../a": 400, "/empty": 500, "/api/crash": 502} {
		res, _ := w.get(target)
		assert.Equal(t, want, res.StatusCode, target)
	}
}

func TestTheCanaryFollowsItsHealth(t *testing.T) {
	w := start(t)
	assert.Equal(t, 10, w.canaryShare())
	w.canaryDown.Store(true)
	w.awaitShare(0)
	w.logged("has failed its health check")
	w.canaryDown.Store(false)
	w.awaitShare(10)
	w.logged("is back")
}

func TestReload(t *testing.T) {
	w := start(t)
	for routes, want := range map[string]string{
		"":                                 "the file is empty",
		"- backends: [{weight: 0}]":        "a weight of 1 or more",
		"- backends: [{weight: 0.8}]":      `"weight" is 0.8`,
		"- pth: /api":                      `the key "pth" is unknown`,
		"- path: api":                      "route 0: Pattern.Path",
		"- rules: [action: {setPort: x}]":  "SetPort",
		"- backends: [{weight: 2000000}]":  "weight 2000000",
		"- rules: [action: {stripAll: x}]": "stripAll",
	} {
		w.reload(routes)
		w.logged(want)
		assert.Equal(t, 10, w.canaryShare(), "after %q", routes)
	}
	w.reload(strings.Replace(w.routes, "weight: 90", "weight: 10", 1))
	w.awaitShare(50)

	w.reload(strings.Replace(w.routes, "trimPathPrefix: /api", "trimPathPrefix: /api/*", 1))
	w.logged("can never match")
}

// apply reloads the proxy, and waits until the routes are in use.
func (w *world) apply(routes string) {
	w.reload(routes + "\n- path: /{applied}\n")
	w.logged("{applied}")
	w.reload("") // reloads run in turn, so the first has ended when this one fails
	w.logged("keeping the old routes")
}

func TestSlashesMayNotChangeTheRoute(t *testing.T) {
	w := start(t)
	w.apply(w.routes + "- path: /api/admin")
	for target, want := range map[string]int{"/api/admin": 500, "/api//admin": 400, "/v1//admin": 400, "//api": 400, "//other": 404} {
		res, _ := w.get(target)
		assert.Equal(t, want, res.StatusCode, target)
	}
	_, body := w.get("/api/fetch/http://a.example/", "always")
	assert.Equal(t, "canary api.internal/fetch/http://a.example/ for 127.0.0.1", body)
}

func TestARouteWithTwoSlashesHasToMatchOneToo(t *testing.T) {
	w := start(t)
	backends := fmt.Sprintf("backends: [{name: %q, weight: 1}]", w.backend("fetch"))
	w.apply(w.routes + `- {path: "/old/https://", type: RegexFirst, ` + backends + "}\n" +
		`- {path: "/fetch/https:/+", type: RegexFirst, ` + backends + "}")
	res, _ := w.get("/old/https://a.example/")
	assert.Equal(t, http.StatusBadRequest, res.StatusCode)
	_, body := w.get("/fetch/https://a.example/")
	assert.Equal(t, "fetch shop.example/fetch/https://a.example/ for 127.0.0.1", body)
}

func TestAClientsPrefixIsDropped(t *testing.T) {
	_, prefix := start(t).get("/api/prefix")
	assert.Empty(t, prefix)
}

func TestStrictRefusesAnEscapedSlash(t *testing.T) {
	w := start(t, "-strict")
	res, _ := w.get("/api/admin%2F")
	assert.Equal(t, http.StatusBadRequest, res.StatusCode)
}

func TestAReloadWithAWeightThatCountsOtherwiseIsRefused(t *testing.T) {
	w := start(t)
	w.reload(strings.Replace(w.routes, "weight: 90", "weight: 012", 1))
	assert.Contains(t, w.logged(`line 10: "weight" is 012`), "octal number 10")
	w.awaitShare(10)
}

func TestDuplicatesAreReported(t *testing.T) {
	w := start(t)
	w.reload(w.routes + "- path: /api\n")
	assert.Contains(t, w.logged("route 3 is never chosen"), "route 1")
}

func TestABackendWithoutAnAddressCountsAsDown(t *testing.T) {
	w := start(t)
	routes := fmt.Sprintf(`
- {path: /none, backends: [{weight: 1}, {name: "ann:secret@h:1", weight: 1}, {name: "http://h:1", weight: 1}, {name: "[]:1", weight: 1}]}
- {path: /port, backends: [{name: "%s", weight: 1}]}
- {path: /some, backends: [{weight: 1}, {name: %q, weight: 1}]}
- {path: /invalid, backends: [{weight: 1, invalid: true}]}`, strings.TrimPrefix(w.backend("stable"), "127.0.0.1"), w.backend("stable"))
	w.reload(routes)
	assert.NotContains(t, w.logged("backend 1 counts as down"), "secret")
	w.apply(routes)
	for range 3 {
		for target, want := range map[string]int{"/none": 502, "/some": 200, "/port": 200, "/invalid": 500} {
			res, _ := w.get(target)
			assert.Equal(t, want, res.StatusCode, target)
		}
	}
}

// No backend answers before all have been asked, so checks in turn would find only the last one healthy.
func TestAllBackendsAreAskedOnceAndAtOnce(t *testing.T) {
	const count = 5
	paths := []string{"/a", "/b"}
	var asked atomic.Int32
	everyoneAsked := make(chan struct{})
	var backends []backend
	for range count {
		server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			assert.True(t, r.Close, "a check must not occupy a connection")
			if asked.Add(1) == count {
				close(everyoneAsked)
			}
			select {
			case <-everyoneAsked:
			case <-r.Context().Done():
			}
		}))
		defer server.Close()
		backends = append(backends, backend{Name: server.Listener.Addr().String(), Weight: 1})
	}
	var routes []route.Route[*service]
	for _, path := range paths {
		s := &service{Backends: backends}
		require.NoError(t, s.compile(func(any) {}))
		routes = append(routes, route.Route[*service]{Pattern: route.Pattern{Path: path}, Value: s})
	}
	both, err := route.NewTable(routes, nil)
	require.NoError(t, err)
	bePatient(t)

	setPools(both, nil)
	checkHealth(both)
	assert.EqualValues(t, count, asked.Load())
	for _, s := range both.All() {
		for _, server := range s.pool.Servers() {
			assert.NoError(t, server.Err)
		}
	}
}

func TestTimeoutLimitsTheWaitForAResponse(t *testing.T) {
	w := start(t, "-timeout", "100ms")
	released := make(chan struct{})
	go func() {
		release := <-w.waiting
		<-released
		close(release)
	}()
	res, _ := w.get("/api/wait", "always")
	close(released)
	assert.Equal(t, http.StatusGatewayTimeout, res.StatusCode)
}

func TestSIGTERMLetsOpenRequestsFinish(t *testing.T) {
	w := start(t)
	status := make(chan int, 1)
	go func() {
		defer close(status)
		res, err := http.Get(w.url + "/api/wait")
		if assert.NoError(t, err) {
			res.Body.Close()
			status <- res.StatusCode
		}
	}()
	release := <-w.waiting
	require.NoError(t, w.process.Signal(syscall.SIGTERM))
	w.logged("finishing the open requests")
	close(release)
	assert.Equal(t, http.StatusOK, <-status)
	assert.NoError(t, w.exited())
}

func TestSIGTERMWaitsForAWebSocket(t *testing.T) {
	w := start(t)
	r, err := http.NewRequest("GET", w.url+"/api/socket", nil)
	require.NoError(t, err)
	r.Header = http.Header{"Connection": {"Upgrade"}, "Upgrade": {"websocket"}}
	res, err := http.DefaultTransport.RoundTrip(r)
	require.NoError(t, err)
	require.NoError(t, w.process.Signal(syscall.SIGTERM))
	w.logged("finishing the open requests")
	for range 1000 { // a proxy that does not wait would be gone long before the last
		io.WriteString(res.Body.(io.Writer), "x")
		_, err = res.Body.Read(make([]byte, 1))
		require.NoError(t, err)
	}
	res.Body.Close()
	assert.NoError(t, w.exited())
}

func TestAnInvalidFileStopsTheStart(t *testing.T) {
	out, err := command(t, "missing.yaml").CombinedOutput()
	assert.Error(t, err)
	assert.Contains(t, string(out), "missing.yaml")
}

func TestTheAccessLogNamesTheRouteAndTheVersion(t *testing.T) {
	for flag, want := range map[string]string{
		"-access-log=true":  `\A.* path=/v1/cart status=200 .* route=/api version=(stable|canary) endpoint=127.0.0.1:\d+ attempts=1 .*\n\z`,
		"-access-log=false": `\A\z`,
	} {
		t.Run(flag, func(t *testing.T) {
			w := start(t, flag)
			res, err := http.Get(w.url + "/v1/cart?token=1")
			require.NoError(t, err)
			res.Body.Close()
			require.NoError(t, w.process.Signal(syscall.SIGTERM))
			require.NoError(t, w.exited())
			lines, err := os.ReadFile(w.file + ".log")
			require.NoError(t, err)
			assert.Regexp(t, want, string(lines))
		})
	}
}
