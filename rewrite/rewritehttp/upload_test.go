package rewritehttp_test

// Uploads whose backend answers early, refuses them or fails.

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// rawBackend serves one request on each connection, which it closes when backend returns.
func rawBackend(t *testing.T, backend func(net.Conn, *http.Request)) *url.URL {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for {
			conn, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				defer conn.Close()
				r, err := http.ReadRequest(bufio.NewReader(conn))
				if err == nil {
					backend(conn, r)
				}
			}()
		}
	}()
	return &url.URL{Scheme: "http", Host: listener.Addr().String()}
}

func quietProxy(target *url.URL) *httputil.ReverseProxy {
	proxy := rewritehttp.NewProxy(target)
	proxy.Transport, proxy.ErrorLog = rewritehttp.NewProxyTransport(), log.New(io.Discard, "", 0)
	return proxy
}

// An uploader is a client that decides for itself when it writes and when it reads.
type uploader struct {
	net.Conn
	answers   *bufio.Reader
	isChunked bool
}

// beginUpload sends the header of a request with a body of that length, or in chunks if it is -1.
func beginUpload(t *testing.T, address string, length int, moreHeaders string) uploader {
	conn, err := net.Dial("tcp", address)
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	conn.SetDeadline(time.Now().Add(live.Patience))
	framing := fmt.Sprint("Content-Length: ", length)
	if length < 0 {
		framing = "Transfer-Encoding: chunked"
	}
	fmt.Fprintf(conn, "POST / HTTP/1.1\r\nHost: shop.example\r\n%s%s\r\n\r\n", moreHeaders, framing)
	return uploader{conn, bufio.NewReader(conn), length < 0}
}

// send sends a piece of the body. The size 0 ends a chunked one.
func (u uploader) send(size int) error {
	piece := strings.Repeat("x", size)
	if u.isChunked {
		piece = fmt.Sprintf("%x\r\n%s\r\n", size, piece)
	}
	_, err := io.WriteString(u, piece)
	return err
}

// page returns the final status and its body.
func (u uploader) page() (string, error) {
	for {
		res, err := http.ReadResponse(u.answers, nil)
		if err != nil {
			return "", err
		}
		if res.StatusCode >= http.StatusOK {
			body, err := io.ReadAll(res.Body)
			return fmt.Sprint(res.StatusCode, " ", string(body)), err
		}
	}
}

var refusalPage = strings.Repeat("no", 4500)

// earlyBackends send their head, and then treat the upload in their own way before they send their tail.
var earlyBackends = []struct {
	name, head, tail string
	closes           bool // without reading the upload
	want             string
}{
	{name: "late", tail: "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\nok", want: "200 ok"},
	{name: "progress", head: "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\no\r\n", tail: "1\r\nk\r\n0\r\n\r\n", want: "200 ok"},
	{name: "header first", head: "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n", tail: "ok", want: "200 ok"},
	{name: "short page", head: "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", want: "200 ok"},
	{name: "chunked refusal", head: "HTTP/1.1 401 No\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nno\r\n0\r\n\r\n", want: "401 no"},
	{name: "closing refusal", head: "HTTP/1.1 413 No\r\nConnection: close\r\nContent-Length: 9000\r\n\r\n" + refusalPage, closes: true, want: "413 " + refusalPage},
	{name: "empty refusal", head: "HTTP/1.1 413 No\r\nConnection: close\r\nContent-Length: 0\r\n\r\n", closes: true, want: "413 "},
}

var frontsOfUploads = map[string]func(*url.URL) http.Handler{
	"NewProxy": func(target *url.URL) http.Handler { return quietProxy(target) },
	"mounted":  func(target *url.URL) http.Handler { return rewritehttp.Mount("/", quietProxy(target)) },
	"limited":  func(target *url.URL) http.Handler { return http.MaxBytesHandler(quietProxy(target), 1<<30) },
	"by hand": func(target *url.URL) http.Handler {
		return &httputil.ReverseProxy{
			Rewrite:        func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, target) },
			ModifyResponse: rewritehttp.ModifyResponse(nil),
			Transport:      rewritehttp.NewProxyTransport(),
		}
	},
}

// Every client gets the whole page, and no backend takes a part of an upload for all of it.
func TestNoUploadLosesBytesInSilence(t *testing.T) {
	random := testseed.Rand(t, 1, 2)
	var all sync.WaitGroup
	for frontName, front := range frontsOfUploads {
		for _, b := range earlyBackends {
			for _, isChunked := range []bool{false, true} {
				pieces, size, readsLast := 2+random.IntN(10), 1+random.IntN(100_000), random.IntN(2) == 0
				name := fmt.Sprintf("%s, %s, %d pieces of %d, chunked %t, reads last %t", frontName, b.name, pieces, size, isChunked, readsLast)
				stored := make(chan struct{})
				address := serve(t, front(rawBackend(t, func(conn net.Conn, r *http.Request) {
					defer close(stored)
					io.WriteString(conn, b.head)
					if b.closes {
						return
					}
					n, err := io.Copy(io.Discard, r.Body)
					assert.True(t, n == int64(pieces*size) || err != nil && b.tail == "", "%s: %d bytes, %v", name, n, err)
					io.WriteString(conn, b.tail)
				})))
				length := pieces * size
				if isChunked {
					length = -1
				}
				client := beginUpload(t, address, length, "")
				sendAll := func() (err error) {
					for range pieces {
						err = errors.Join(err, client.send(size))
						time.Sleep(rand.N(20 * time.Millisecond))
					}
					return errors.Join(err, client.send(0))
				}
				all.Go(func() {
					if readsLast {
						assert.NoError(t, sendAll(), name)
					} else {
						all.Go(func() { sendAll() })
					}
					page, err := client.page()
					assert.NoError(t, err, name)
					assert.True(t, page == b.want, "%s: %.40q", name, page)
					<-stored
				})
			}
		}
	}
	all.Wait()
}

func TestARefusalOfALargeUploadArrivesWhole(t *testing.T) {
	address := serve(t, quietProxy(rawBackend(t, func(conn net.Conn, _ *http.Request) {
		fmt.Fprintf(conn, "HTTP/1.1 401 No\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s", len(refusalPage), refusalPage)
	})))
	for range 10 {
		client := beginUpload(t, address, 8<<20, "")
		require.NoError(t, client.send(8<<20))
		page, err := client.page()
		require.NoError(t, err)
		require.True(t, page == "401 "+refusalPage, "%.40q", page)
	}
}

// The backend's page ends only with its connection, which it resets in the middle.
func TestAPageThatAResetCutsNeverLooksWhole(t *testing.T) {
	address := serve(t, quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
		io.WriteString(conn, "HTTP/1.1 401 No\r\n\r\nthe first half")
		io.CopyN(io.Discard, r.Body, rand.Int64N(1<<20))
		conn.(*net.TCPConn).SetLinger(0)
	})))
	for range 40 {
		client := beginUpload(t, address, 4<<20, "")
		go client.send(4 << 20)
		page, err := client.page()
		require.True(t, err != nil || strings.HasPrefix(page, "502"), page)
		client.Close()
	}
}

func TestAHeldPageKeepsTheClientsConnection(t *testing.T) {
	answered := make(chan struct{}, 2)
	client := beginUpload(t, serve(t, quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
		io.WriteString(conn, "HTTP/1.1 401 No\r\nConnection: close\r\nContent-Length: 2\r\n\r\nno")
		answered <- struct{}{}
		io.Copy(io.Discard, r.Body)
	}))), -1, "")
	client.send(10)
	<-answered
	client.send(1 << 20)
	client.send(0)
	io.WriteString(client, "GET / HTTP/1.1\r\nHost: shop.example\r\n\r\n")
	for range 2 {
		page, err := client.page()
		require.NoError(t, err)
		assert.Equal(t, "401 no", page)
	}
}

func TestARefusalDoesNotInviteAClientThatExpects100(t *testing.T) {
	for _, connection := range []string{"close", "keep-alive"} {
		client := beginUpload(t, serve(t, quietProxy(rawBackend(t, func(conn net.Conn, _ *http.Request) {
			fmt.Fprintf(conn, "HTTP/1.1 413 No\r\nConnection: %s\r\nContent-Length: 2\r\n\r\nno", connection)
			io.Copy(io.Discard, conn)
		}))), 100, "Expect: 100-continue\r\n")
		res, err := http.ReadResponse(client.answers, nil)
		require.NoError(t, err)
		assert.Equal(t, http.StatusRequestEntityTooLarge, res.StatusCode, connection)
	}
}

// A retryingTransport sends a request to a second address after any failure or refusal.
type retryingTransport struct {
	next   http.RoundTripper
	second string
}

func (t retryingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := t.next.RoundTrip(r)
	if err == nil {
		res.Body.Close()
	}
	r = r.Clone(r.Context())
	r.URL.Host = t.second
	return t.next.RoundTrip(r)
}

func TestATransportCanSendAnUnreadBodyElsewhere(t *testing.T) {
	refusing := rawBackend(t, func(conn net.Conn, _ *http.Request) {
		io.WriteString(conn, "HTTP/1.1 503 No\r\nConnection: close\r\nContent-Length: 2\r\n\r\nno")
	})
	second := backendOf(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, sizeOf(r.Body)) })
	for _, first := range []*url.URL{refusing, {Scheme: "http", Host: live.ReserveAddr(t)}} {
		proxy := quietProxy(first)
		proxy.Transport = retryingTransport{proxy.Transport, second.Host}
		client := beginUpload(t, serve(t, proxy), 100, "Expect: 100-continue\r\n")
		_, err := client.answers.Peek(1)
		require.NoError(t, err)
		client.send(100)
		page, _ := client.page()
		assert.Equal(t, "200 100", page)
	}
}

func TestATransportCannotSendAUsedUpBodyAsAnEmptyOne(t *testing.T) {
	backend := backendOf(t, func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, sizeOf(r.Body)) })
	proxy := quietProxy(backend)
	proxy.Transport = retryingTransport{proxy.Transport, backend.Host}
	client := beginUpload(t, serve(t, http.MaxBytesHandler(proxy, 100)), -1, "")
	client.send(5)
	client.send(0)
	page, _ := client.page()
	assert.Equal(t, "502 Bad Gateway\n", page)
}

func sizeOf(body io.Reader) int64 {
	n, _ := io.Copy(io.Discard, body)
	return n
}

func TestATunnelBeginsBehindTheBodyOfItsRequest(t *testing.T) {
	const size = 1 << 20
	address := serve(t, rewritehttp.Mount("/", quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
		io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
		fmt.Fprint(conn, sizeOf(r.Body))
	}))))
	for range 10 {
		client := beginUpload(t, address, -1, "Connection: Upgrade\r\nUpgrade: echo\r\n")
		for range size / 1024 {
			client.send(1024)
		}
		client.send(0)
		_, err := http.ReadResponse(client.answers, nil)
		require.NoError(t, err)
		got, _ := io.ReadAll(client.answers)
		require.Equal(t, fmt.Sprint(size), string(got))
	}
}

// The clock is simulated. The transport of Go takes 50 ms to give up its own write.
func TestDiscardingAnUploadHasALimit(t *testing.T) {
	for name, c := range map[string]struct {
		pause, deadline, want time.Duration
	}{
		"endless":         {100 * time.Millisecond, time.Hour, 5 * time.Second},
		"silent":          {time.Hour, time.Hour, 5 * time.Second},
		"with a deadline": {100 * time.Millisecond, 3 * time.Second, 1500 * time.Millisecond},
	} {
		synctest.Test(t, func(t *testing.T) {
			proxy := proxyOverPipe(func(conn net.Conn, r *http.Request) {
				r.Body.Read(make([]byte, 1))
				io.WriteString(conn, "HTTP/1.1 401 No\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nno\r\n0\r\n\r\n")
				io.Copy(io.Discard, conn)
			})
			body, client := io.Pipe()
			go func() {
				for err := error(nil); err == nil; time.Sleep(c.pause) {
					_, err = io.WriteString(client, "x")
				}
			}()
			w, start, modify := httptest.NewRecorder(), time.Now(), proxy.ModifyResponse
			proxy.ModifyResponse = func(res *http.Response) error {
				err := modify(res)
				assert.InDelta(t, c.want, time.Since(start), float64(200*time.Millisecond), name)
				return err
			}
			ctx, cancel := context.WithTimeout(t.Context(), c.deadline)
			defer cancel()
			proxy.ServeHTTP(w, httptest.NewRequestWithContext(ctx, "PUT", "/", body))
			assert.Less(t, time.Since(start), 2*c.want+200*time.Millisecond, "%s: the rest gets as long again behind the page", name)
			assert.Equal(t, http.Header{"Connection": {"close"}, "Content-Length": {"2"}}, w.Header(), name)
			assert.True(t, w.Flushed, name)
			body.Close()
			time.Sleep(2 * time.Hour) // until the client has noticed that
		})
	}
}

func TestTheCallerCanStreamAnEarlyAnswerOfAnyStatus(t *testing.T) {
	proxy := quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
		io.WriteString(conn, "HTTP/1.1 409 No\r\nTransfer-Encoding: chunked\r\n\r\n")
		n, _ := io.Copy(io.Discard, r.Body)
		fmt.Fprintf(conn, "2\r\n%d\r\n0\r\n\r\n", n)
	}))
	modify := proxy.ModifyResponse
	proxy.ModifyResponse = func(res *http.Response) error {
		res.Header.Set("Connection", "close")
		return modify(res)
	}
	client := beginUpload(t, serve(t, proxy), -1, "")
	client.send(10)
	_, err := client.answers.Peek(1)
	require.NoError(t, err)
	client.send(10)
	client.send(0)
	page, err := client.page()
	require.NoError(t, err)
	assert.Equal(t, "409 20", page)
}

func TestAFallbackNeverTakesTheRestOfAnUploadForAllOfIt(t *testing.T) {
	for name, c := range map[string]struct {
		answer                         string
		callsOurOwn, wrapsIn, wrapsOut bool
	}{
		"no answer":                      {},
		"no answer, behind a middleware": {wrapsIn: true},
		"a rejected page, wrapped again": {answer: "HTTP/1.1 503 No\r\nContent-Length: 2\r\n\r\nno", wrapsOut: true},
		"a rejected page":                {answer: "HTTP/1.1 503 No\r\nContent-Length: 2\r\n\r\nno"},
		"a page that has been held":      {answer: "HTTP/1.1 503 No\r\nContent-Length: 2\r\n\r\nno", callsOurOwn: true},
		"a stream that would be flushed": {answer: "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n", callsOurOwn: true},
	} {
		var isFooled atomic.Bool
		fallback := quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
			_, err := io.Copy(io.Discard, r.Body)
			isFooled.Store(err == nil)
		}))
		failed := make(chan struct{})
		first := quietProxy(rawBackend(t, func(conn net.Conn, r *http.Request) {
			r.Body.Read(make([]byte, 1))
			io.WriteString(conn, c.answer)
			close(failed)
		}))
		prepare, modify := first.Rewrite, first.ModifyResponse
		first.Rewrite = func(pr *httputil.ProxyRequest) {
			prepare(pr)
			if c.wrapsOut {
				pr.Out.Body = http.MaxBytesReader(nil, pr.Out.Body, 1000)
			}
		}
		first.ModifyResponse = func(res *http.Response) error {
			if c.callsOurOwn {
				modify(res)
			}
			return assert.AnError
		}
		client := beginUpload(t, serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if c.wrapsIn {
				r.Body = http.MaxBytesReader(w, r.Body, 1000)
			}
			first.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { fallback.ServeHTTP(w, r) }
			first.ServeHTTP(w, r)
		})), -1, "")
		client.send(10)
		<-failed
		for range 10 {
			time.Sleep(10 * time.Millisecond)
			client.send(10)
		}
		client.send(0)
		page, _ := client.page()
		assert.Equal(t, "502 Bad Gateway\n", page, name)
		assert.False(t, isFooled.Load(), name)
	}
}

// The server has to notice that the body was closed early, although a middleware has replaced it.
func TestTheRestOfAFailedUploadIsNoRequest(t *testing.T) {
	var requests atomic.Int32
	failed := make(chan struct{})
	proxy := quietProxy(rawBackend(t, func(net.Conn, *http.Request) { close(failed) }))
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	client := beginUpload(t, serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		r.Body = http.MaxBytesReader(w, r.Body, 1<<30)
		proxy.ServeHTTP(w, r)
	})), 1<<30, "")
	client.send(1)
	<-failed
	go func() {
		for err := error(nil); err == nil; {
			_, err = io.WriteString(client, "GET / HTTP/1.1\r\nHost: shop.example\r\n\r\n")
		}
	}()
	io.Copy(io.Discard, client)
	assert.EqualValues(t, 1, requests.Load())
}

// The pipe imitates the server, which closes the body of a client that has not been told to continue.
func TestAClosedBodyDoesNotCutTheAnswerAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		proxy := proxyOverPipe(func(conn net.Conn, _ *http.Request) {
			io.WriteString(conn, "HTTP/1.1 200 OK\r\n\r\n")
			time.Sleep(500 * time.Millisecond)
			io.WriteString(conn, "the whole page")
		})
		body, server := io.Pipe()
		time.AfterFunc(time.Millisecond, func() { server.CloseWithError(http.ErrBodyReadAfterClose) })
		r := httptest.NewRequest("POST", "/", body)
		r.ContentLength = 5
		assert.Equal(t, "the whole page", outcome(proxy, r))
		time.Sleep(time.Second)
	})
}

func TestBytesBeforeA101ArriveOnce(t *testing.T) {
	tunnel := quietProxy(rawBackend(t, func(conn net.Conn, _ *http.Request) {
		io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\n")
		all, _ := io.ReadAll(conn) // so both ends need CloseWrite
		conn.Write(all)
	}))
	echoFromBuffer := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		conn, buffered, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\n\r\n")
		io.Copy(conn, buffered)
	})
	pass := func(next http.Handler) http.Handler { return next }
	for name, h := range map[string]http.Handler{
		"mount":       rewritehttp.Mount("/", tunnel),
		"two mounts":  rewritehttp.Mount("/", rewritehttp.Mount("/", tunnel)),
		"guard":       rewritehttp.GuardExcept(tunnel, pass, "/static/"),
		"own handler": rewritehttp.Mount("/", echoFromBuffer),
	} {
		conn, err := net.Dial("tcp", serve(t, h))
		require.NoError(t, err)
		defer conn.Close()
		io.WriteString(conn, "GET / HTTP/1.1\r\nHost: shop.example\r\nConnection: Upgrade\r\nUpgrade: echo\r\n\r\nbefore ")
		answers := bufio.NewReader(conn)
		_, err = http.ReadResponse(answers, nil)
		require.NoError(t, err)
		io.WriteString(conn, "after")
		conn.(*net.TCPConn).CloseWrite()
		echoed, err := io.ReadAll(answers)
		assert.NoError(t, err, name)
		assert.Equal(t, "before after", string(echoed), name)
	}
}
