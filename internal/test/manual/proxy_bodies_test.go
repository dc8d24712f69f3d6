package manual_test

// The section "Incomplete bodies" of the page on uploads. Its part on gin is tested in examples/routers.

import (
	"bufio"
	"fmt"
	"go/build"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

func closeAfterUploads(proxy *httputil.ReverseProxy) {
	modify := proxy.ModifyResponse
	proxy.ModifyResponse = func(res *http.Response) error {
		isUpload := res.Request.ProtoMajor == 1 && res.Request.ContentLength != 0
		if isUpload && res.StatusCode != http.StatusSwitchingProtocols {
			res.Header.Set("Connection", "close")
		}
		return modify(res)
	}
}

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

// A receipt says what a backend has read of an upload.
type receipt struct {
	bytes int64
	err   error
}

// proxyToEarlyAnswer has a backend that sends a 103 and begins its answer before it reads an upload.
// The proxy passes the 103 on, which tells a test that the answer is on its way.
func proxyToEarlyAnswer(t *testing.T) (*httputil.ReverseProxy, <-chan receipt) {
	receipts := make(chan receipt, 1)
	proxy := rewritehttp.NewProxy(serving(t, func(w http.ResponseWriter, r *http.Request) {
		http.NewResponseController(w).EnableFullDuplex()
		w.WriteHeader(http.StatusEarlyHints)
		w.Header().Set("Location", "http://shop.example:8080/file")
		http.NewResponseController(w).Flush()
		n, err := io.Copy(io.Discard, r.Body)
		receipts <- receipt{n, err}
	}))
	proxy.Transport = rewritehttp.NewProxyTransport().Transport
	return proxy, receipts
}

func TestAnEarlyAnswerCutsAChunkedUpload(t *testing.T) {
	const size = 4096
	proxy, receipts := proxyToEarlyAnswer(t)
	client := connect(t, proxy, chunkedHead+"\r\n"+chunkOf(size))
	client.expect(t, http.StatusEarlyHints)
	answered := make(chan error, 1)
	go func() {
		_, err := client.answers.Peek(1)
		answered <- err
	}()
	sent := int64(size)
	for ; len(answered) == 0; sent += size {
		io.WriteString(client, chunkOf(size))
	}
	io.WriteString(client, lastChunk)

	if slices.Contains(build.Default.ReleaseTags, "go1.27") {
		assert.Error(t, (<-receipts).err)
		return
	}
	const discarded = 256<<10 + 1
	assert.Equal(t, receipt{bytes: sent - discarded}, <-receipts)
	require.NoError(t, <-answered)
	client.expect(t, http.StatusOK)
}

// The server and the transport compete for the rest of the upload, so either may get all of it.
func TestAnUploadWithALengthIsNeverCutInSilence(t *testing.T) {
	const parts, size = 25, 8192
	proxy, receipts := proxyToEarlyAnswer(t)
	part := strings.Repeat("x", size)
	client := connect(t, proxy, fmt.Sprint(uploadHead, "Content-Length: ", parts*size, "\r\n\r\n", part))
	client.expect(t, http.StatusEarlyHints)
	for range parts - 1 {
		time.Sleep(2 * time.Millisecond)
		io.WriteString(client, part)
	}
	got := <-receipts
	assert.Equal(t, got.bytes < parts*size, got.err != nil, "the backend has read %d bytes", got.bytes)
}

func TestRemedyForAnEarlyAnswer(t *testing.T) {
	proxy, receipts := proxyToEarlyAnswer(t)
	addAlias(proxy)
	closeAfterUploads(proxy)
	for _, half := range []int{10_000, 500_000} { // below and above what the server discards
		data := strings.Repeat("x", half)
		for beginning, rest := range map[string]string{
			chunkedHead + "\r\n" + chunkOf(half):                                 chunkOf(half) + lastChunk,
			fmt.Sprint(uploadHead, "Content-Length: ", 2*half, "\r\n\r\n", data): data,
		} {
			client := connect(t, proxy, beginning)
			client.expect(t, http.StatusEarlyHints)
			res := client.expect(t, http.StatusOK)
			io.WriteString(client, rest)
			assert.Equal(t, receipt{bytes: int64(2 * half)}, <-receipts)
			_, err := io.ReadAll(res.Body)
			assert.NoError(t, err)
			assert.True(t, res.Close)
			assert.Equal(t, "http://shop.example/file", res.Header.Get("Location"))
		}
	}
}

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
		closeAfterUploads(proxy)

		client := connect(t, proxy, chunkedHead+"\r\n"+chunkOf(10))
		client.expect(t, status)
		io.WriteString(client, chunkOf(10)+lastChunk)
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

func TestRemedyForAnEarlyAnswerSparesDownloadsAndUpgrades(t *testing.T) {
	downloads, _ := proxyToEarlyAnswer(t)
	closeAfterUploads(downloads)
	client := connect(t, downloads, "GET / HTTP/1.1\r\nHost: shop.example\r\n\r\n")
	client.expect(t, http.StatusEarlyHints)
	assert.False(t, client.expect(t, http.StatusOK).Close)

	upgrades := rewritehttp.NewProxy(serving(t, echoAfterUpgrade))
	closeAfterUploads(upgrades)
	connect(t, upgrades, uploadHead+"Content-Length: 1\r\n"+upgradeFields+"x").expect(t, http.StatusSwitchingProtocols)
}

func TestBytesBeforeThe101AreLost(t *testing.T) {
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

func TestLiveRemedyForABrokenDownloadBehindNginx(t *testing.T) {
	nginx, front := live.Find(t, "nginx", "nginx-light"), live.ReserveAddr(t)
	proxy := serving(t, rewritehttp.NewProxy(serving(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Write(make([]byte, 100_000))
		panic(http.ErrAbortHandler)
	})).ServeHTTP)
	// 1.0 is the default of nginx 1.22.
	live.StartNginx(t, front, fmt.Sprintf(`server {
	listen %[1]s;
	location /1.0 { proxy_pass %[2]s; proxy_http_version 1.0; }
	location /1.1 { proxy_pass %[2]s; proxy_http_version 1.1; }
}
`, front, proxy), nginx)
	for path, want := range map[string]error{"/1.0": nil, "/1.1": io.ErrUnexpectedEOF} {
		res, err := http.Get("http://" + front + path)
		require.NoError(t, err)
		_, err = io.ReadAll(res.Body)
		res.Body.Close()
		assert.Equal(t, want, err, path)
	}
}
