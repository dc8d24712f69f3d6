package livetest

// What docs/nginx.md says about single directives, each tried with nginx and with its counterpart. edge_test.go has the program.
// Time limits are shortened, so these tests show what a limit covers, and not its default.

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"log"
	"log/slog"
	"maps"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/observehttp"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	ingresssite "github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

const (
	shortLimit    = 250 * time.Millisecond // written as 250ms for nginx and in entries
	beyondLimit   = 2 * shortLimit
	beyondSockets = 32 << 20 // more bytes than the sockets on the way can hold
)

// nginxServing starts an nginx with one server. The text of blocks stands beside that server.
func nginxServing(t *testing.T, blocks, directives string) *server {
	addr := live.ReserveAddr(t)
	return startNginx(t, addr, fmt.Sprintf("%s\nserver { listen %s; %s }\n", blocks, addr, directives))
}

// nginxBefore starts an nginx that passes every request to backend.
func nginxBefore(t *testing.T, backend, directives string) *server {
	return nginxServing(t, "", directives+" location / { proxy_pass http://"+backend+"; }")
}

func listening(t *testing.T, s *http.Server) *server {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go s.Serve(listener)
	t.Cleanup(func() { s.Close() })
	return &server{t: t, addr: listener.Addr().String()}
}

func serving(t *testing.T, h http.Handler) *server { return listening(t, &http.Server{Handler: h}) }

func backendOf(t *testing.T, h http.HandlerFunc) (addr string) { return serving(t, h).addr }

func namedBackend(t *testing.T, name string) (addr string) {
	return backendOf(t, func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "echo ", name) })
}

func quietProxy(backend string) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	return proxy
}

// gatewayBefore starts a gateway with one entry, which has the given keys and leads to backend.
func gatewayBefore(t *testing.T, backend, keys string, opts *sitehttp.Options) *server {
	var entries []ingress.Entry
	require.NoError(t, rewriteyaml.Unmarshal(fmt.Appendf(nil, "- {upstream: %q, %s}", backend, keys), &entries))
	g := guard.New(&guard.Options{Transport: rewritehttp.NewProxyTransport()})
	s, problems := ingresssite.New(entries, &ingresssite.Options{Guard: g})
	require.Empty(t, problems)
	return listening(t, sitehttp.NewServer(sitehttp.New(s, opts)))
}

// begin opens a connection, and sends the beginning of a request.
func (s *server) begin(text string) net.Conn {
	conn, err := net.DialTimeout("tcp", s.addr, patience)
	require.NoError(s.t, err)
	s.t.Cleanup(func() { conn.Close() })
	conn.SetDeadline(time.Now().Add(patience))
	_, err = io.WriteString(conn, text)
	require.NoError(s.t, err)
	return conn
}

const plainGet = "GET / HTTP/1.1\r\nHost: shop.example\r\n\r\n"

func headOfPost(length int) string {
	return fmt.Sprintf("POST / HTTP/1.1\r\nHost: shop.example\r\nContent-Length: %d\r\n\r\n", length)
}

// post sends a body of the given length, and returns the status even if that comes first.
func (s *server) post(length int) int {
	conn := s.begin(headOfPost(length))
	go conn.Write(make([]byte, length))
	return statusOn(conn)
}

// statusOn reads a response. It returns 0 if there is none.
func statusOn(conn net.Conn) int {
	res, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return 0
	}
	return res.StatusCode
}

// happens reports whether an event arrives within the given time.
func happens[T any](events <-chan T, within time.Duration) bool {
	select {
	case <-events:
		return true
	case <-time.After(within):
		return false
	}
}

func TestLiveNginxPageProxyPass(t *testing.T) {
	backend := echo(t)
	nginx := nginxServing(t, "", fmt.Sprintf("location /app/ { proxy_pass http://%s/; } location /keep/ { proxy_pass http://%[1]s; }", backend))
	assert.Equal(t, "http://"+backend+"/cart?a=1", nginx.answer("shop.example", "/app/cart?a=1"))
	assert.Equal(t, "http://"+backend+"/keep/cart?a=1", nginx.answer("shop.example", "/keep/cart?a=1"))

	mux := http.NewServeMux()
	mux.Handle("/app/", rewritehttp.Mount("/app", quietProxy(backend)))
	mux.Handle("/keep/", rewritehttp.Handler(nil, nil, quietProxy(backend)))
	library := serving(t, mux)
	assert.Equal(t, "http://shop.example/cart?a=1", library.answer("shop.example", "/app/cart?a=1"))
	assert.Equal(t, "http://shop.example/keep/cart?a=1", library.answer("shop.example", "/keep/cart?a=1"))
}

func TestLiveNginxPageCookiePath(t *testing.T) {
	backend := backendOf(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Set-Cookie", "id=7; Path=/") })
	res, _ := nginxServing(t, "", "location /app/ { proxy_pass http://"+backend+"/; }").get("shop.example", "/app/", nil)
	assert.Equal(t, "id=7; Path=/", res.Header.Get("Set-Cookie"))
	res, _ = serving(t, rewritehttp.Mount("/app", quietProxy(backend))).get("shop.example", "/app/", nil)
	assert.Equal(t, "id=7; Path=/app", res.Header.Get("Set-Cookie"))
}

// nginx's limit for connecting includes the TLS handshake, which a test can stall on every system.
func TestLiveNginxPageConnectTimeout(t *testing.T) {
	mute, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer mute.Close()
	nginx := nginxServing(t, "", fmt.Sprintf("proxy_connect_timeout 250ms; location / { proxy_pass https://%s; }", mute.Addr()))
	assert.Equal(t, "504", nginx.answer("shop.example", "/"))

	transport := rewritehttp.NewProxyTransport()
	assert.Equal(t, 10*time.Second, transport.TLSHandshakeTimeout)
	transport.TLSHandshakeTimeout = shortLimit
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: mute.Addr().String()})
	proxy.Transport, proxy.ErrorLog = transport, log.New(io.Discard, "", 0)
	assert.Equal(t, "504", serving(t, proxy).answer("shop.example", "/"))
}

func TestLiveNginxPageReadTimeout(t *testing.T) {
	backend := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/frozen" {
			fmt.Fprint(w, "echo begun")
			http.NewResponseController(w).Flush()
		}
		if r.URL.Path == "/pause" {
			time.Sleep(2 * beyondLimit)
			fmt.Fprint(w, " and ended")
			return
		}
		<-r.Context().Done()
	})
	nginx := nginxBefore(t, backend, "proxy_read_timeout 250ms; proxy_http_version 1.1; proxy_buffering off;")
	for name, s := range map[string]*server{"nginx": nginx, "gateway": gatewayBefore(t, backend, "timeouts: {read: 250ms}", nil)} {
		assert.Equal(t, "504", s.answer("shop.example", "/frozen"), name)
		_, _, err := s.tryGet("shop.example", "/stop", nil)
		assert.ErrorIs(t, err, io.ErrUnexpectedEOF, name)
	}

	proxy, transport := quietProxy(backend), rewritehttp.NewProxyTransport()
	assert.Zero(t, transport.ResponseHeaderTimeout)
	transport.ResponseHeaderTimeout = beyondLimit
	proxy.Transport = transport
	library := serving(t, proxy)
	assert.Equal(t, "504", library.answer("shop.example", "/frozen"))
	assert.Equal(t, "begun and ended", library.answer("shop.example", "/pause"))
	assert.Equal(t, "begun and ended", serving(t, withPauses(backend, shortLimit)).answer("shop.example", "/pause"), "a stream has no limit")
}

func TestLiveNginxPageSendTimeout(t *testing.T) {
	backend := backendOf(t, func(http.ResponseWriter, *http.Request) { <-t.Context().Done() })
	nginx := nginxBefore(t, backend, "proxy_send_timeout 250ms; client_max_body_size 0;")
	assert.Equal(t, 504, nginx.post(beyondSockets))
	assert.Equal(t, 504, gatewayBefore(t, backend, "timeouts: {write: 250ms}", nil).post(beyondSockets))

	proxy, transport := quietProxy(backend), rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = shortLimit
	proxy.Transport = transport
	library, statuses := serving(t, proxy), make(chan int, 1)
	conn := library.begin(headOfPost(beyondSockets))
	go conn.Write(make([]byte, beyondSockets))
	go func() { statuses <- statusOn(conn) }()
	assert.False(t, happens(statuses, beyondLimit), "ResponseHeaderTimeout is no counterpart")
	assert.Equal(t, 504, serving(t, withPauses(backend, shortLimit)).post(beyondSockets))
}

// withPauses returns the library's proxy with one limit for both kinds of pauses.
func withPauses(backend string, limit time.Duration) http.Handler {
	proxy, transport := quietProxy(backend), rewritehttp.NewProxyTransport()
	proxy.Transport, transport.MaxSenderPause, transport.MaxReceiverPause = transport, limit, limit
	return rewritehttp.Handler(nil, nil, proxy)
}

func TestLiveNginxPageClientsThatSendNoRequest(t *testing.T) {
	backend := echo(t)
	for name, s := range map[string]*server{
		"nginx":   nginxBefore(t, backend, "client_header_timeout 250ms; keepalive_timeout 250ms;"),
		"library": listening(t, &http.Server{Handler: quietProxy(backend), ReadHeaderTimeout: shortLimit, IdleTimeout: shortLimit}),
	} {
		for _, sent := range []string{"GET / HTTP/1.1\r\n", plainGet} {
			_, err := io.ReadAll(s.begin(sent))
			assert.NotErrorIs(t, err, os.ErrDeadlineExceeded, "%s keeps the connection after %q", name, sent)
		}
	}
}

func TestLiveNginxPageClientsThatStall(t *testing.T) {
	cutOff := make(chan struct{}, 3)
	backend := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if r.Method == http.MethodGet {
			for piece, err := make([]byte, 1<<16), error(nil); err == nil; {
				_, err = w.Write(piece)
			}
			cutOff <- struct{}{}
		}
	})
	nginx := nginxBefore(t, backend, "client_body_timeout 250ms; send_timeout 250ms; proxy_buffering off;")
	gateway := gatewayBefore(t, backend, "", &sitehttp.Options{ClientTimeout: shortLimit})
	library := listening(t, &http.Server{Handler: quietProxy(backend), ReadTimeout: shortLimit, WriteTimeout: shortLimit})
	pauses := serving(t, withPauses(backend, shortLimit))
	for name, s := range map[string]*server{"nginx": nginx, "gateway": gateway, "library": library, "pauses": pauses} {
		_, err := io.ReadAll(s.begin(headOfPost(2) + "a"))
		assert.NotErrorIs(t, err, os.ErrDeadlineExceeded, "%s waits for the rest of the body", name)
		s.begin(plainGet)
		assert.True(t, happens(cutOff, patience), "%s waits for the client to read", name)
	}
}

// nginx, the gateway and the proxy's transport limit each pause, whereas the fields of http.Server limit the whole.
func TestLiveNginxPageSteadyTransfers(t *testing.T) {
	const limit, pieces = 400 * time.Millisecond, 30
	trickle := func(w io.Writer, flush func() error) {
		for range pieces {
			io.WriteString(w, "a")
			flush()
			time.Sleep(limit / 20)
		}
	}
	backend := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		if r.Method == http.MethodGet {
			trickle(w, http.NewResponseController(w).Flush)
		}
	})
	nginx := nginxBefore(t, backend, "client_body_timeout 400ms; send_timeout 400ms; proxy_buffering off;")
	gateway := gatewayBefore(t, backend, "", &sitehttp.Options{ClientTimeout: limit})
	library := listening(t, &http.Server{Handler: quietProxy(backend), ReadTimeout: limit, WriteTimeout: limit})
	pauses := serving(t, withPauses(backend, limit))
	for name, s := range map[string]*server{"nginx": nginx, "gateway": gateway, "library": library, "pauses": pauses} {
		conn := s.begin(headOfPost(pieces))
		go trickle(conn, func() error { return nil })
		_, page, _ := s.tryGet("shop.example", "/", nil)
		assert.Equal(t, s != library, len(page) == pieces, "whether %s completes the download", name)
		assert.Equal(t, s != library, statusOn(conn) == 200, "whether %s completes the upload", name)
	}
}

func TestLiveNginxPageBodySize(t *testing.T) {
	const limit = 1 << 20
	reads := make(chan error, 5)
	backend := backendOf(t, func(_ http.ResponseWriter, r *http.Request) {
		_, err := io.Copy(io.Discard, r.Body)
		reads <- err
	})
	nginx, limited := nginxBefore(t, backend, ""), serving(t, http.MaxBytesHandler(quietProxy(backend), limit))
	for _, status := range []int{nginx.post(limit), limited.post(limit), serving(t, quietProxy(backend)).post(8 * limit)} {
		require.Equal(t, 200, status)
		assert.NoError(t, <-reads)
	}
	assert.Equal(t, 200, gatewayBefore(t, backend, "", nil).post(8*limit))
	assert.NoError(t, <-reads)
	assert.Equal(t, 413, nginx.post(limit+1))
	assert.Empty(t, reads, "nginx does not ask the backend")
	require.Equal(t, 413, limited.post(limit+1))
	assert.ErrorIs(t, <-reads, io.ErrUnexpectedEOF, "the backend gets a body that breaks off")
}

func TestLiveNginxPageRequestBuffering(t *testing.T) {
	lengths := make(chan int64, 3)
	backend := backendOf(t, func(_ http.ResponseWriter, r *http.Request) {
		lengths <- r.ContentLength
		io.Copy(io.Discard, r.Body)
	})
	const unfinished = "POST / HTTP/1.1\r\nHost: shop.example\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n"
	for name, s := range map[string]*server{"nginx": nginxBefore(t, backend, ""), "gateway": gatewayBefore(t, backend, "buffer_request: true", nil)} {
		conn := s.begin(unfinished)
		require.False(t, happens(lengths, shortLimit), name)
		io.WriteString(conn, "0\r\n\r\n")
		require.Equal(t, 200, statusOn(conn), name)
		assert.EqualValues(t, 1, <-lengths, name)
	}
	serving(t, quietProxy(backend)).begin(unfinished)
	assert.EqualValues(t, -1, <-lengths, "the backend gets the unfinished request, without a length")
}

func TestLiveNginxPageResponseBuffering(t *testing.T) {
	written := make(chan struct{}, 3)
	backend := backendOf(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Write(make([]byte, beyondSockets))
		written <- struct{}{}
	})
	nginxBefore(t, backend, "").begin(plainGet)
	assert.True(t, happens(written, patience), "nginx frees the backend although its client reads nothing")
	serving(t, quietProxy(backend)).begin(plainGet)
	gatewayBefore(t, backend, "", nil).begin(plainGet)
	assert.False(t, happens(written, beyondLimit))
}

func TestLiveNginxPageUnderscores(t *testing.T) {
	backend := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprint(w, r.Header.Get("X_User"), r.Header.Get("X.User"), r.Header.Get("X-Other"))
	})
	seenBehind := func(s *server) string {
		_, page := s.get("shop.example", "/", fields{"X_User": "a", "X.User": "a", "X-Other": "b"})
		return page
	}
	assert.Equal(t, "b", seenBehind(nginxBefore(t, backend, "")))
	assert.Equal(t, "aab", seenBehind(serving(t, quietProxy(backend))))
	assert.Equal(t, "aab", seenBehind(gatewayBefore(t, backend, "", nil)))
	assert.Equal(t, "b", seenBehind(gatewayBefore(t, backend, "", &sitehttp.Options{Forwarded: ingress.Forwarded{DropUnderscores: true}})))

	dropping := quietProxy(backend) // as in docs/proxy-settings.md
	prepare := dropping.Rewrite
	dropping.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		if pr.Out.Context().Err() != nil {
			return
		}
		maps.DeleteFunc(pr.Out.Header, func(name string, _ []string) bool { return strings.ContainsAny(name, "_.") })
	}
	assert.Equal(t, "b", seenBehind(serving(t, dropping)))
}

// poolOf returns a pool whose versions have the given weights and servers. The query names the user.
func poolOf(t *testing.T, weights []uint32, servers ...[]string) http.Handler {
	var backends []split.Backend
	versions := make([][]*httputil.ReverseProxy, len(weights))
	for i, weight := range weights {
		backends = append(backends, split.Backend{Name: fmt.Sprint("v", i), Weight: weight})
		for _, addr := range servers[i] {
			versions[i] = append(versions[i], quietProxy(addr))
		}
	}
	picker, err := split.New(backends, nil)
	require.NoError(t, err)
	return splithttp.Handler(picker, func(r *http.Request) string { return r.URL.RawQuery }, versions...)
}

func TestLiveNginxPageMaxFails(t *testing.T) {
	alive, revived := namedBackend(t, "alive"), live.ReserveAddr(t)
	nginx := nginxServing(t, fmt.Sprintf("upstream b { server %s; server %s; }", revived, alive), "location / { proxy_pass http://b; }")
	library := serving(t, poolOf(t, []uint32{1}, []string{revived, alive}))
	fourAnswers := func(s *server) (answers []string) {
		for range 4 {
			answers = append(answers, s.answer("shop.example", "/"))
		}
		return answers
	}
	onlyAlive := []string{"alive", "alive", "alive", "alive"}
	assert.Equal(t, onlyAlive, fourAnswers(nginx))
	assert.Equal(t, onlyAlive, fourAnswers(library))

	listener, err := net.Listen("tcp", revived)
	require.NoError(t, err)
	backend := &httptest.Server{Listener: listener, Config: &http.Server{Handler: http.NotFoundHandler()}}
	backend.Start()
	defer backend.Close()
	time.Sleep(time.Second + shortLimit)
	assert.Equal(t, onlyAlive, fourAnswers(nginx))
	assert.Contains(t, fourAnswers(library), "404")
}

func TestLiveNginxPageBackup(t *testing.T) {
	dead, spare := live.ReserveAddr(t), namedBackend(t, "spare")
	nginx := nginxServing(t, fmt.Sprintf("upstream b { server %s; server %s backup; }", dead, spare), "location / { proxy_pass http://b; }")
	assert.Equal(t, "spare", nginx.answer("shop.example", "/"))
	assert.Equal(t, "502", serving(t, poolOf(t, []uint32{1, 0}, []string{dead}, []string{spare})).answer("shop.example", "/"))
	assert.Equal(t, "502", gatewayBefore(t, dead, fmt.Sprintf("fallback: {upstream: %q}", spare), nil).answer("shop.example", "/"))
}

func TestLiveNginxPageSplitClients(t *testing.T) {
	stable, canary := namedBackend(t, "stable"), namedBackend(t, "canary")
	nginx := nginxServing(t, fmt.Sprintf("split_clients $args $version { 75%% %s; * %s; }", stable, canary), "location / { proxy_pass http://$version; }")
	library := serving(t, poolOf(t, []uint32{75, 25}, []string{stable}, []string{canary}))
	const users = 200
	canaryUsers := func(s *server) (found []int) {
		for user := range users {
			target := fmt.Sprint("/?user-", user)
			version := s.answer("shop.example", target)
			assert.Equal(t, version, s.answer("shop.example", target))
			if version == "canary" {
				found = append(found, user)
			}
		}
		assert.InDelta(t, users/4, len(found), users/10)
		return found
	}
	assert.NotEqual(t, canaryUsers(nginx), canaryUsers(library))
}

func TestLiveNginxPageAuthRequest(t *testing.T) {
	var served atomic.Int32
	backend := backendOf(t, func(http.ResponseWriter, *http.Request) { served.Add(1) })
	statusOf := map[string]int{"ann": 204, "bob": 403, "crash": 500, "stranger": 302}
	service := backendOf(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/form" {
			w.Header().Set("Location", "/form")
			w.WriteHeader(cmp.Or(statusOf[r.Header.Get("Cookie")], 401))
		}
	})
	client := &http.Client{Timeout: 5 * time.Second, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	check := func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			answer, err := client.Do(&http.Request{URL: &url.URL{Scheme: "http", Host: service}, Header: http.Header{"Cookie": r.Header["Cookie"]}})
			if err != nil {
				w.WriteHeader(http.StatusInternalServerError)
				return
			}
			answer.Body.Close()
			if answer.StatusCode/100 == 2 {
				next.ServeHTTP(w, r)
			} else {
				w.WriteHeader(answer.StatusCode)
			}
		})
	}
	for name, s := range map[string]*server{
		"nginx":   nginxBefore(t, backend, "auth_request /auth; location = /auth { internal; proxy_pass http://"+service+"; }"),
		"library": serving(t, rewritehttp.GuardExcept(quietProxy(backend), check)),
		"gateway": gatewayBefore(t, backend, "policies: [{access: {external: {url: 'http://"+service+"/auth'}}}]", nil),
	} {
		for user, want := range map[string]int{"ann": 200, "bob": 403, "nobody": 401, "crash": 500} {
			res, _ := s.get("shop.example", "/admin", fields{"Cookie": user})
			assert.Equal(t, want, res.StatusCode, "%s, %s", name, user)
		}
		s.get("shop.example", "/admin", fields{"Cookie": "stranger"}) // whom the service sends to a form that answers 200
		assert.EqualValues(t, 1, served.Swap(0), name)
	}
}

func TestLiveNginxPageAccelRedirect(t *testing.T) {
	backend := backendOf(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("X-Accel-Redirect", "/files/a") })
	res, page := nginxBefore(t, backend, "location /files/ { internal; return 200 file; }").get("shop.example", "/", nil)
	assert.Equal(t, []string{"", "file"}, []string{res.Header.Get("X-Accel-Redirect"), page})
	res, page = serving(t, rewritehttp.Handler(nil, nil, quietProxy(backend))).get("shop.example", "/", nil)
	assert.Equal(t, []string{"/files/a", ""}, []string{res.Header.Get("X-Accel-Redirect"), page})
}

func TestLiveNginxPageAccessLog(t *testing.T) {
	backend, theirs, mine := echo(t), filepath.Join(t.TempDir(), "nginx.log"), filepath.Join(t.TempDir(), "library.log")
	nginx := nginxBefore(t, backend, "access_log "+theirs+";")
	file, err := os.Create(mine)
	require.NoError(t, err)
	defer file.Close()
	library := serving(t, observehttp.Handler(quietProxy(backend), observehttp.Log(slog.New(slog.NewTextHandler(file, nil)))))
	for name, s := range map[string]*server{theirs: nginx, mine: library} {
		s.get("shop.example", "/cart?the-query", fields{"Referer": "the-referer", "User-Agent": "the-agent"})
		var line []byte
		require.Eventually(t, func() bool {
			line, _ = os.ReadFile(name)
			return len(line) > 0
		}, patience, time.Millisecond)
		assert.Contains(t, string(line), "/cart")
		for _, text := range []string{"the-query", "the-referer", "the-agent"} {
			assert.Equal(t, s == nginx, strings.Contains(string(line), text), "%s in %s", text, line)
		}
	}
}
