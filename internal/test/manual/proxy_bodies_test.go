package manual_test

// The limits on the page on uploads. That on gin is tested in examples/routers.

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// A rawClient decides for itself when it writes and when it reads.
type rawClient struct {
	net.Conn
	answers *bufio.Reader
}

// connect serves h, and sends it the beginning of a request.
func connect(t *testing.T, h http.Handler, beginning string) rawClient {
	conn, err := net.Dial("tcp", serving(t, h.ServeHTTP).Host)
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	conn.SetDeadline(time.Now().Add(live.Patience))
	io.WriteString(conn, beginning)
	return rawClient{conn, bufio.NewReader(conn)}
}

func (c rawClient) expect(t *testing.T, status int) *http.Response {
	res, err := http.ReadResponse(c.answers, nil)
	require.NoError(t, err)
	require.Equal(t, status, res.StatusCode)
	return res
}

const (
	uploadHead  = "POST / HTTP/1.1\r\nHost: shop.example\r\n"
	chunkedHead = uploadHead + "Transfer-Encoding: chunked\r\n"
	lastChunk   = "0\r\n\r\n"
)

func chunkOf(size int) string { return fmt.Sprintf("%x\r\n%s\r\n", size, strings.Repeat("x", size)) }

func TestAStatusAbove299StopsAnUploadToAnHTTP2Backend(t *testing.T) {
	for status, patience := range map[int]time.Duration{http.StatusOK: live.Patience, http.StatusUnauthorized: 200 * time.Millisecond} {
		ended := make(chan error, 1)
		backend := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			w.WriteHeader(status)
			http.NewResponseController(w).Flush()
			http.NewResponseController(w).SetReadDeadline(time.Now().Add(patience))
			_, err := io.Copy(io.Discard, r.Body)
			ended <- err
		}))
		backend.EnableHTTP2 = true
		backend.StartTLS()
		t.Cleanup(backend.Close)
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "https", Host: backend.Listener.Addr().String()})
		proxy.Transport = backend.Client().Transport
		answered, modify := make(chan struct{}), proxy.ModifyResponse
		proxy.ModifyResponse = func(res *http.Response) error {
			close(answered)
			return modify(res)
		}

		client := connect(t, proxy, chunkedHead+"\r\n"+chunkOf(10))
		<-answered
		io.WriteString(client, chunkOf(10)+lastChunk)
		client.expect(t, status)
		assert.Equal(t, status > 299, <-ended != nil, status)
	}
}

const upgradeFields = "Connection: Upgrade\r\nUpgrade: echo\r\n\r\n"

// echoAfterUpgrade returns the first four bytes that it gets through a tunnel.
func echoAfterUpgrade(w http.ResponseWriter, r *http.Request) {
	io.Copy(io.Discard, r.Body)
	conn, buffered, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(err)
	}
	defer conn.Close()
	io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\n"+upgradeFields)
	io.CopyN(conn, buffered, 4)
}

func TestBytesBeforeThe101AreLostOutsideAMount(t *testing.T) {
	client := connect(t, rewritehttp.NewProxy(serving(t, echoAfterUpgrade)), uploadHead+upgradeFields+"soon")
	client.expect(t, http.StatusSwitchingProtocols)
	io.WriteString(client, "late")
	echoed, err := io.ReadAll(client.answers)
	require.NoError(t, err)
	assert.Equal(t, "late", string(echoed))
}

func TestTheValuesOfRequestTrailersAreLost(t *testing.T) {
	const request = chunkedHead + "Trailer: Sum\r\n\r\n1\r\nx\r\n0\r\nSum: 7\r\n\r\n"
	backend := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		w.Header().Set("Seen", r.Trailer.Get("Sum"))
	})
	for want, h := range map[string]http.Handler{"7": backend, "": rewritehttp.NewProxy(serving(t, backend))} {
		assert.Equal(t, want, connect(t, h, request).expect(t, http.StatusOK).Header.Get("Seen"))
	}
}

func TestLiveRemediesForABrokenDownloadBehindNginx(t *testing.T) {
	nginx, front := live.Find(t, "nginx", "nginx-light"), live.ReserveAddr(t)
	proxy := rewritehttp.NewProxy(serving(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Write(make([]byte, 100_000))
		panic(http.ErrAbortHandler)
	}))
	handler := rewritehttp.Handler(nil, nil, proxy)
	secure := httptest.NewTLSServer(handler)
	defer secure.Close()
	// 1.0 is the default of nginx 1.22.
	live.StartNginx(t, front, fmt.Sprintf(`server {
	listen %[1]s;
	proxy_http_version 1.0;
	location /bare { proxy_pass %[2]s; }
	location /1.1 { proxy_pass %[2]s; proxy_http_version 1.1; }
	location /handler { proxy_pass %[3]s; }
	location /tls { proxy_pass %[4]s; }
}
`, front, serving(t, proxy.ServeHTTP), serving(t, handler.ServeHTTP), secure.URL), nginx)
	for path, wantWhole := range map[string]bool{"/bare": true, "/1.1": false, "/handler": false, "/tls": false} {
		res, err := http.Get("http://" + front + path)
		if err == nil {
			_, err = io.ReadAll(res.Body)
			res.Body.Close()
		}
		assert.Equal(t, wantWhole, err == nil && res.StatusCode == http.StatusOK, path)
	}
}
