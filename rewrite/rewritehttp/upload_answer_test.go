package rewritehttp_test

// How long an early answer waits for its upload, and who gets the blame if either breaks off.

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

const streamedHead, streamedTail = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", "4\r\ndone\r\n0\r\n\r\n"

// The client sends a byte at each pause. The backend begins its answer at once, and ends it after eight seconds.
func TestAStreamedAnswerWaitsForAnUploadThatGoesOn(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		length              int64
		pause               time.Duration
		isIgnored, isLast   bool
		wantWait            time.Duration
		wantClose, wantHeld bool
	}{
		"it ends":               {length: 10, pause: 300 * ms, wantWait: 2700 * ms},
		"it takes too long":     {length: 20, pause: 300 * ms, wantWait: 5000 * ms, wantClose: true},
		"it has no length":      {length: -1, pause: 300 * ms, wantClose: true},
		"the client pauses":     {length: 10, pause: 600 * ms, isLast: true, wantWait: 500 * ms, wantClose: true},
		"the backend pauses":    {length: 10, isIgnored: true, wantWait: 100 * ms, wantClose: true},
		"the same behind nginx": {length: 10, isIgnored: true, isLast: true, wantWait: 8000 * ms, wantHeld: true},
	} {
		synctest.Test(t, func(t *testing.T) {
			proxy := proxyOverPipe(func(conn net.Conn, r *http.Request) {
				io.WriteString(conn, streamedHead)
				if !c.isIgnored {
					go io.Copy(io.Discard, r.Body)
				}
				time.Sleep(8 * time.Second)
				io.WriteString(conn, streamedTail)
			})
			began, modify := time.Now(), proxy.ModifyResponse
			proxy.ModifyResponse = func(res *http.Response) error {
				err := modify(res)
				assert.InDelta(t, c.wantWait, time.Since(began), float64(60*ms), name) // a transport takes 50 ms to give up a write
				return err
			}
			body, client := io.Pipe()
			go func() {
				defer client.Close()
				for range max(c.length, 10) {
					io.WriteString(client, "x")
					time.Sleep(c.pause)
				}
			}()
			w, r := httptest.NewRecorder(), httptest.NewRequest("PUT", "/", body)
			r.ContentLength, r.Close = c.length, c.isLast
			proxy.ServeHTTP(w, r)
			assert.Equal(t, "done", w.Body.String(), name)
			assert.Equal(t, c.wantClose, w.Header().Get("Connection") == "close", name)
			assert.Equal(t, c.wantHeld, w.Header().Get("Content-Length") == "4", name)
			time.Sleep(time.Hour)
		})
	}
}

// The client has asked to close its connection, and the backend pauses, so the answer is held at first.
func TestAnEndlessAnswerIsNotHeldForEver(t *testing.T) {
	for readsAfter, want := range map[time.Duration]time.Duration{time.Second: 1200 * time.Millisecond, time.Hour: 5100 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			proxy := proxyOverPipe(func(conn net.Conn, r *http.Request) {
				defer time.AfterFunc(readsAfter, func() { io.Copy(io.Discard, r.Body) }).Stop()
				_, err := io.WriteString(conn, streamedHead)
				for err == nil {
					time.Sleep(300 * time.Millisecond)
					_, err = io.WriteString(conn, "1\r\nx\r\n")
				}
			})
			began, modify := time.Now(), proxy.ModifyResponse
			proxy.ModifyResponse = func(res *http.Response) error {
				assert.NoError(t, modify(res))
				assert.Equal(t, want, time.Since(began))
				return context.Canceled
			}
			proxy.ErrorHandler = func(http.ResponseWriter, *http.Request, error) {}
			r := httptest.NewRequest("PUT", "/", strings.NewReader(strings.Repeat("x", 1<<20)))
			r.Close = true
			outcome(proxy, r)
			time.Sleep(time.Minute)
		})
	}
}

// The error of a closed body of HTTP/2 is known only by its text.
func TestABodyThatTheProgramHasClosedIsNotTheClientsFault(t *testing.T) {
	proxy := quietProxy(backendOf(t, func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) }))
	for _, h2c := range []bool{false, true} {
		front := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Body.Close()
			proxy.ServeHTTP(w, r)
		}))
		front.Config.Protocols = traffictest.Protocols(h2c)
		front.Start()
		client := &http.Client{Transport: &http.Transport{Protocols: traffictest.Protocols(h2c)}}
		res, err := client.Post(front.URL, "text/plain", strings.NewReader("order"))
		require.NoError(t, err)
		res.Body.Close()
		assert.Equal(t, http.StatusBadGateway, res.StatusCode, h2c)
	}
}

func TestLiveNginxGetsTheEndOfAnEarlyAnswer(t *testing.T) {
	nginx, address := live.Find(t, "nginx", "nginx-light"), live.ReserveAddr(t)
	proxy := serve(t, quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
		// Without that header, the next upload could take this connection just before it is closed.
		io.WriteString(conn, strings.Replace(streamedHead, "\r\n", "\r\nConnection: close\r\n", 1))
		io.Copy(io.Discard, r.Body)
		io.WriteString(conn, streamedTail)
	})))
	const server = "server { listen %s; client_max_body_size 0; location / { proxy_pass http://%s; proxy_request_buffering off; } }"
	live.StartNginx(t, address, fmt.Sprintf(server, address, proxy), nginx)
	for range 5 {
		client := beginUpload(t, address, 8<<20, "")
		go client.send(8 << 20)
		page, err := client.page()
		require.NoError(t, err)
		require.Equal(t, "200 done", page)
	}
}

func TestAHeldPageThatBreaksOffIsA502(t *testing.T) {
	address := serve(t, quietProxy(rawBackend(t, func(conn net.Conn, _ *http.Request) {
		io.WriteString(conn, "HTTP/1.1 401 No\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\n")
		conn.(*net.TCPConn).CloseWrite()
		io.Copy(io.Discard, conn)
	})))
	page, err := beginUpload(t, address, 5000, "Expect: 100-continue\r\n").page()
	assert.NoError(t, err)
	assert.Equal(t, "502 Bad Gateway\n", page)
}

func TestABrokenChunkIsTheClientsFault(t *testing.T) {
	for _, head := range []string{"", "HTTP/1.1 401 No\r\nTransfer-Encoding: chunked\r\n\r\n"} {
		var logged strings.Builder
		began, isCut := make(chan struct{}), make(chan bool, 1)
		proxy := quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
			io.WriteString(conn, head)
			close(began)
			_, err := io.Copy(io.Discard, r.Body)
			isCut <- err != nil
		}))
		proxy.ErrorLog = log.New(&logged, "", 0)
		client := beginUpload(t, serve(t, proxy), -1, "")
		client.send(3)
		<-began
		io.WriteString(client, "zz\r\n")
		page, _ := client.page()
		assert.Equal(t, "400 Bad Request\n", page, head)
		assert.True(t, <-isCut, head)
		assert.Empty(t, logged.String(), head)
	}
}

func TestOnlyAFailureOfTheClientsOwnBodyIsRefused(t *testing.T) {
	for _, h2c := range []bool{false, true} {
		backend := httptest.NewTestServer(t, http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) }))
		backend.Config.Protocols = traffictest.Protocols(h2c)
		backend.Start()
		transport := rewritehttp.NewProxyTransport()
		transport.Protocols = traffictest.Protocols(h2c)
		for _, major := range []int{1, 2} {
			for name, c := range map[string]struct {
				failure              error
				isSubstitute, leaves bool
				want                 string
			}{
				"broken":         {failure: assert.AnError, want: "400"},
				"too large":      {failure: new(http.MaxBytesError), want: "413"},
				"too slow":       {failure: os.ErrDeadlineExceeded, want: "408"},
				"left":           {failure: io.ErrUnexpectedEOF, leaves: true, want: "499"},
				"closed by us":   {failure: http.ErrBodyReadAfterClose, want: "502"},
				"of the program": {failure: assert.AnError, isSubstitute: true, want: "502"},
			} {
				proxy := quietProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
				proxy.Transport = transport
				prepare := proxy.Rewrite
				proxy.Rewrite = func(pr *httputil.ProxyRequest) {
					if c.isSubstitute {
						pr.Out.Body = io.NopCloser(pr.Out.Body)
					}
					prepare(pr)
				}
				ctx, leave := context.WithCancel(t.Context())
				failing := onRead{iotest.ErrReader(c.failure), func() {
					if c.leaves {
						leave()
					}
				}}
				r := httptest.NewRequestWithContext(ctx, "POST", "/", io.MultiReader(strings.NewReader("abc"), failing))
				r.Body, r.ProtoMajor = &closeCounter{Reader: r.Body}, major
				assert.Equal(t, c.want, outcome(proxy, r), "%s, HTTP/%d, h2c %t", name, major, h2c)
				leave()
			}
		}
	}
}

// An onRead calls a function before each read.
type onRead struct {
	io.Reader
	before func()
}

func (r onRead) Read(p []byte) (int, error) {
	r.before()
	return r.Reader.Read(p)
}
