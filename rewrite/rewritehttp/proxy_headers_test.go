package rewritehttp_test

// What a client cannot make NewProxy say or forget.

import (
	"bufio"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/http/httputil"
	"net/textproto"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// sentBy returns the request that proxy sends if h, which leads to it, gets r. It is nil if none is sent.
func sentBy(proxy *httputil.ReverseProxy, h http.Handler, r *http.Request) (sent *http.Request, status int) {
	proxy.Transport = recordingTransport{&sent}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return sent, w.Code
}

type recordingTransport struct{ sent **http.Request }

func (t recordingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Context().Err() != nil {
		return nil, context.Cause(r.Context())
	}
	*t.sent = r
	return &http.Response{StatusCode: http.StatusOK, Header: http.Header{}, Body: http.NoBody, Request: r}, nil
}

func requestWith(header http.Header, body string) *http.Request {
	r := httptest.NewRequest("GET", "/", strings.NewReader(body))
	r.Header = header
	return r
}

var anyTarget = &url.URL{Scheme: "http", Host: "web"}

func TestOnlyATrustedBalancerSpeaksForTheClient(t *testing.T) {
	const gone, peer, kept = "", "192.0.2.1", "claimed"
	for name, want := range map[string]struct{ ofClient, ofBalancer string }{
		"SCRIPT_NAME": {gone, gone}, "X-Script-Name": {gone, gone}, "X_script.name": {gone, gone},
		"X-Original-Url": {gone, gone}, "X_rewrite_url": {gone, gone},
		"X-Forwarded-Port": {gone, kept}, "X-Forwarded-Server": {gone, kept}, "X-Forwarded-Uri": {gone, kept}, "X-Forwarded-Method": {gone, kept},
		"X_forwarded_port": {gone, gone}, "X-Forwarded_user": {gone, gone}, "X.forwarded.ssl": {gone, gone}, "X-Forwarded-Client_cert": {gone, gone},
		"X-Real-Ip": {peer, kept}, "X-Real-IP": {peer, kept}, "X_real_ip": {gone, gone},
		"X-Forwarded-User": {kept, kept}, "Api_key": {kept, kept}, "X_request_id": {kept, kept}, "X-Forwarded": {kept, kept},
	} {
		proxy := rewritehttp.NewProxy(anyTarget)
		sent, _ := sentBy(proxy, proxy, requestWith(http.Header{name: {kept}}, ""))
		assert.Equal(t, want.ofClient, strings.Join(sent.Header[name], ""), name)

		trusting := rewritehttp.TrustHTTPS(proxy, func(*http.Request) bool { return true })
		sent, _ = sentBy(proxy, trusting, requestWith(http.Header{name: {kept}}, ""))
		assert.Equal(t, want.ofBalancer, strings.Join(sent.Header[name], ""), "%s of a balancer", name)
	}
}

func TestRealIPIsReplacedOnlyInTheRequestThatIsSent(t *testing.T) {
	proxy := rewritehttp.NewProxy(anyTarget)
	r := requestWith(http.Header{"X-Real-Ip": {"a", "b"}}, "")
	sent, _ := sentBy(proxy, proxy, r)
	assert.Equal(t, []string{"192.0.2.1"}, sent.Header["X-Real-Ip"])
	assert.Equal(t, []string{"a", "b"}, r.Header["X-Real-Ip"])

	r.RemoteAddr = "@" // a Unix socket
	sent, _ = sentBy(proxy, proxy, r)
	assert.NotContains(t, sent.Header, "X-Real-Ip")
}

func TestConnectionRemovesOnlyHopByHopHeaders(t *testing.T) {
	for connection, want := range map[string]int{
		"X-User": 400, "keep-alive, x-user": 400, "close\n,\tX-USER ": 400, "Cookie": 400,
		"keep-alive": 200, "close, TE": 200, "Upgrade, HTTP2-Settings": 200, "X-Absent": 200, "": 200, "Proxy-Connection": 200,
	} {
		header := http.Header{"Connection": strings.Split(connection, "\n"), "Upgrade": {"h2c"}}
		for _, name := range []string{"X-User", "Cookie", "Keep-Alive", "Te", "Http2-Settings", "Proxy-Connection"} {
			header.Set(name, "1")
		}
		proxy := rewritehttp.NewProxy(anyTarget)
		sent, status := sentBy(proxy, proxy, requestWith(header, ""))
		assert.Equal(t, want, status, connection)
		assert.Equal(t, want == 200, sent != nil, connection)
	}
}

func TestSetUpstreamRefusesAConnectionThatNamesAHeader(t *testing.T) {
	target := backendOf(t, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.Header.Get("X-Role")) })
	for _, transport := range []http.RoundTripper{rewritehttp.NewProxyTransport(), new(http.Transport)} {
		proxy := &httputil.ReverseProxy{
			Rewrite:   func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) },
			Transport: transport,
			ErrorHandler: func(w http.ResponseWriter, r *http.Request, err error) {
				assert.ErrorIs(t, err, rewrite.ErrRefused)
				assert.ErrorIs(t, context.Cause(r.Context()), rewrite.ErrRefused)
				w.WriteHeader(http.StatusBadRequest)
			},
		}
		for connection, want := range map[string]string{"keep-alive": "guest", "X-Absent": "guest", "close, x-role": "400"} {
			assert.Equal(t, want, outcome(proxy, requestWith(http.Header{"Connection": {connection}, "X-Role": {"guest"}}, "")), connection)
		}
	}
}

func TestASecondSpellingCannotOverrideAHeader(t *testing.T) {
	proxy := rewritehttp.NewProxy(backendOf(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, r.Header["X_user"]) }))
	for want, headers := range map[string][]http.Header{
		"[ann]": {
			{"X_user": {"ann"}, "User_agent": {"app"}},
			{"X_user": {"ann"}, "X-User": {"ann"}, "X.user": {"ann"}},
			{"X_user": {"ann"}, "X-Users": {"bob"}, "Xuser": {"bob"}},
		},
		"400": {
			{"X_user": {"root"}, "X-User": {"ann"}},
			{"X.user": {"root"}, "X-User": {"ann"}},
			{"X_user": {"ann", "root"}, "X-User": {"ann"}},
			{"X_user": {"root"}, "X-User": nil},
			{"X_user": {"ann"}, "X-User": {"ann"}, "X~user": {"root"}},
			{"X-A_b": {"root"}, "X_a-B": {"ann"}},
		},
	} {
		for _, header := range headers {
			assert.Equal(t, want, outcome(proxy, requestWith(header, "order")), header)
		}
	}
}

func TestAnInvalidUpgradeIsRefusedAndNotLogged(t *testing.T) {
	var logged strings.Builder
	proxy := rewritehttp.NewProxy(backendOf(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "page") }))
	proxy.ErrorLog = log.New(&logged, "", 0)
	assert.Equal(t, "400", outcome(proxy, requestWith(http.Header{"Connection": {"Upgrade"}, "Upgrade": {"wébsocket"}}, "")))
	assert.Equal(t, "page", outcome(proxy, requestWith(http.Header{"Upgrade": {"wébsocket"}}, "")), "without Connection, it is no offer")
	assert.Empty(t, logged.String())
}

func TestOnlyTheProxysOwnAltSvcReachesTheClient(t *testing.T) {
	proxy := rewritehttp.NewProxy(backendOf(t, func(w http.ResponseWriter, _ *http.Request) { w.Header().Set("Alt-Svc", `h2="web:8443"`) }))
	w := httptest.NewRecorder()
	w.Header().Set("Alt-Svc", `h3=":443"`)
	proxy.ServeHTTP(w, httptest.NewRequest("GET", "/", nil))
	assert.Equal(t, []string{`h3=":443"`}, w.Header()["Alt-Svc"])
}

func TestAConnectionThatMayBeLoggedInOrConfusedIsClosed(t *testing.T) {
	token := func(text string) string {
		return base64.StdEncoding.EncodeToString([]byte(text + strings.Repeat("x", 200)))
	}
	first, third := token("NTLMSSP\x00\x01\x00\x00\x00"), token("NTLMSSP\x00\x03\x00\x00\x00")
	wrappedFirst := token(strings.Repeat("\x30", 34) + "NTLMSSP\x00\x01\x00\x00\x00")
	byHand := &httputil.ReverseProxy{Rewrite: func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, anyTarget) }}
	for _, c := range []struct {
		credentials, upgrade, body string
		closes                     bool
		connection                 string
	}{
		{credentials: "Basic YTpi"},
		{credentials: "NTLM " + first},
		{credentials: "Negotiate " + first},
		{credentials: "Negotiate " + wrappedFirst},
		{credentials: "NTLM " + third, closes: true, connection: "close"},
		{credentials: "NTLM\t" + third, closes: true, connection: "close"},
		{credentials: "negotiate  YIIB", closes: true, connection: "close"},
		{credentials: "Kerberos YIIB", closes: true, connection: "close"},
		{credentials: "Negotiate !", closes: true, connection: "close"},
		{credentials: "Negotiate YIIB", upgrade: "websocket", closes: true, connection: "Upgrade, close"},
		{upgrade: "websocket", connection: "Upgrade"},
		{upgrade: "websocket", body: "a", closes: true, connection: "Upgrade, close"},
		{upgrade: "h2c", body: "a"},
	} {
		for _, proxy := range []*httputil.ReverseProxy{rewritehttp.NewProxy(anyTarget), byHand} {
			header := http.Header{"Authorization": {c.credentials}}
			if c.upgrade != "" {
				header["Connection"], header["Upgrade"] = []string{"Upgrade"}, []string{c.upgrade}
			}
			sent, _ := sentBy(proxy, proxy, requestWith(header, c.body))
			assert.Equal(t, c.closes, sent.Close, c)
			assert.Equal(t, c.connection, strings.Join(sent.Header["Connection"], "\n"), c)
			assert.Equal(t, strings.HasPrefix(c.connection, "Upgrade"), sent.Header.Get("Upgrade") != "", c)
		}
	}
}

// hintingBackend sends a 103, a 100 if it is asked for one, and then fails.
func hintingBackend(t *testing.T) *url.URL {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusEarlyHints)
		io.Copy(io.Discard, r.Body)
		w.WriteHeader(http.StatusInsufficientStorage)
	}))
	t.Cleanup(backend.Close)
	return &url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}
}

// noting returns a context in which the statuses of interim responses are appended to statuses.
func noting(ctx context.Context, statuses *[]int) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{Got1xxResponse: func(status int, _ textproto.MIMEHeader) error {
		*statuses = append(*statuses, status)
		return nil
	}})
}

// uploadTo sends h an upload that waits for 100 Continue, behind a middleware that sets a header.
func uploadTo(t *testing.T, h http.Handler) (outcome string) {
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Security-Policy", "kept")
		h.ServeHTTP(w, r)
	}))
	defer front.Close()
	var interim []int
	r, err := http.NewRequestWithContext(noting(t.Context(), &interim), "PUT", front.URL, strings.NewReader("a file"))
	require.NoError(t, err)
	r.Header.Set("Expect", "100-continue")
	res, err := (&http.Client{Transport: rewritehttp.NewProxyTransport()}).Do(r)
	require.NoError(t, err)
	res.Body.Close()
	return fmt.Sprint(interim, " ", res.StatusCode, " ", res.Header.Get("Content-Security-Policy"))
}

func TestInterimResponsesOfTheBackendAreWithheld(t *testing.T) {
	target := hintingBackend(t)
	cloning := rewritehttp.NewProxy(target)
	cloning.Transport = rewritehttp.NewProxyTransport().Clone()
	for name, h := range map[string]http.Handler{
		"the shared transport": rewritehttp.NewProxy(target),
		"a time limit":         http.TimeoutHandler(rewritehttp.NewProxy(target), time.Minute, ""),
		"a clone":              cloning,
		"a proxy built by hand": &httputil.ReverseProxy{
			Rewrite: func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) }, Transport: rewritehttp.NewProxyTransport(),
		},
	} {
		assert.Equal(t, "[100] 507 kept", uploadTo(t, h), name)
	}

	passing := rewritehttp.NewProxy(target)
	passing.Transport = rewritehttp.NewProxyTransport().Transport
	assert.Contains(t, uploadTo(t, passing), "[103")
}

func TestTheCallersOwnHookGetsInterimResponses(t *testing.T) {
	var before, after []int
	proxy := rewritehttp.NewProxy(hintingBackend(t))
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		pr.Out = pr.Out.WithContext(noting(pr.Out.Context(), &after))
	}
	assert.Equal(t, "[100] 507 kept", uploadTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		proxy.ServeHTTP(w, r.WithContext(noting(r.Context(), &before)))
	})))
	assert.Equal(t, []int{103, 100}, before)
	assert.Equal(t, before, after)
}

func TestTheHookOfAProxyBuiltByHandGetsInterimResponses(t *testing.T) {
	var statuses []int
	target := hintingBackend(t)
	proxy := &httputil.ReverseProxy{Transport: rewritehttp.NewProxyTransport(), Rewrite: func(pr *httputil.ProxyRequest) {
		pr.Out = pr.Out.WithContext(noting(pr.Out.Context(), &statuses))
		rewritehttp.SetUpstream(pr, target)
	}}
	assert.Equal(t, "[100] 507 kept", uploadTo(t, proxy))
	assert.Equal(t, []int{103, 100}, statuses)
}

// The race detector judges this test.
func TestSeveralAttemptsAtOnceShareATrace(t *testing.T) {
	const attempts = 8
	var calls atomic.Int32
	proxy := rewritehttp.NewProxy(hintingBackend(t))
	transport := proxy.Transport
	proxy.Transport = roundTripper(func(r *http.Request) (*http.Response, error) {
		var all sync.WaitGroup
		for range attempts {
			all.Go(func() {
				res, err := transport.RoundTrip(r)
				if assert.NoError(t, err) {
					res.Body.Close()
				}
			})
		}
		all.Wait()
		return nil, context.Canceled
	})
	ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{Got1xxResponse: func(int, textproto.MIMEHeader) error {
		calls.Add(1)
		return nil
	}})
	proxy.ServeHTTP(httptest.NewRecorder(), read(t, "GET /").WithContext(ctx))
	assert.EqualValues(t, attempts, calls.Load())
}

// Node.js answers like this backend, which sends 100 Continue and the head of its response at once.
func TestAClientIsInvitedToUploadBeforeAnEarlyResponse(t *testing.T) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		conn, buffered, err := http.NewResponseController(w).Hijack()
		if assert.NoError(t, err) {
			defer conn.Close()
			io.WriteString(conn, "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nConnection: close\r\n\r\n")
			io.CopyN(conn, buffered, int64(len("file")))
		}
	}))
	defer backend.Close()
	front := httptest.NewServer(rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()}))
	defer front.Close()

	for range 20 {
		conn, err := net.Dial("tcp", front.Listener.Addr().String())
		require.NoError(t, err)
		defer conn.Close()
		io.WriteString(conn, "PUT / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 4\r\n\r\n")
		answers := bufio.NewReader(conn)
		res, err := http.ReadResponse(answers, nil)
		require.NoError(t, err)
		require.Equal(t, http.StatusContinue, res.StatusCode)

		io.WriteString(conn, "file")
		res, err = http.ReadResponse(answers, nil)
		require.NoError(t, err)
		body, _ := io.ReadAll(res.Body)
		assert.Equal(t, "file", string(body))
	}
}
