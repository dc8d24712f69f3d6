package forward_test

// Connections to backends that have become unfit, and those that are reserved for a login.

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/serve/forward"
)

func outcome(h http.Handler, r *http.Request) string {
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return fmt.Sprint(w.Code, " ", strings.TrimSpace(w.Body.String()))
}

func TestASurplusReachesNoOtherClient(t *testing.T) {
	for _, surplus := range []string{"HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nstored", "HTTP/1.1 204 Stored\r\n\r\n", "junk\r\n"} {
		for method, want := range map[string]string{"GET": "200 /own", "DELETE": "502 Bad Gateway"} {
			simulate(t, fmt.Sprintf("%s after %.12s", method, surplus), func(t *testing.T) {
				proxy, transport := proxyTo(serveRaw(t, func(conn net.Conn, r *http.Request) bool {
					page := map[bool]string{true: surplus, false: r.URL.Path}[r.Method == "HEAD"]
					fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(page), page)
					return true
				}), 1)
				defer transport.CloseIdleConnections()
				// The next request takes the connection at the moment at which the transport offers it.
				next := make(chan string, 1)
				ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{PutIdleConn: func(error) {
					go func() { next <- outcome(proxy, httptest.NewRequest(method, "/own", nil)) }()
					time.Sleep(time.Millisecond)
				}})
				outcome(proxy, httptest.NewRequestWithContext(ctx, "HEAD", "/archive", nil))
				assert.Equal(t, want, <-next)
				assert.Equal(t, "200 /third", outcome(proxy, httptest.NewRequest("GET", "/third", nil)))
			})
		}
	}
}

// relayTo returns a network that passes bytes to and from backend. Once forget has been called, it drops those
// of the connections that it had by then.
func relayTo(t *testing.T, backend network) (relay network, dials *atomic.Int32, forget func()) {
	var forgotten atomic.Int32
	dials = new(atomic.Int32)
	return serveConns(t, func(near net.Conn) {
		number := dials.Add(1)
		far, _ := backend.dial(t.Context(), "", "")
		defer far.Close()
		pass := func(to, from net.Conn) {
			buffer := make([]byte, 32<<10)
			for n, err := from.Read(buffer); err == nil; n, err = from.Read(buffer) {
				if number > forgotten.Load() {
					to.Write(buffer[:n])
				}
			}
		}
		go pass(near, far)
		pass(far, near)
	}), dials, func() { forgotten.Store(dials.Load()) }
}

func TestOnlyADeadHTTP2ConnectionIsGivenUp(t *testing.T) {
	for name, c := range map[string]struct {
		isDead   bool
		patience time.Duration
		want     string
	}{
		"dead":                            {true, time.Second, "504 504 200 200, 2 connections"},
		"dead, but nobody waits a second": {true, 900 * time.Millisecond, "504 504 504 504, 1 connections"},
		"alive, with one slow request":    {false, time.Second, "504 200 200 200, 1 connections"},
	} {
		simulate(t, name, func(t *testing.T) {
			relay, dials, forget := relayTo(t, serveFunc(t, func(_ http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/slow" {
					<-r.Context().Done()
				}
			}))
			proxy, _ := proxyTo(relay, 2)
			get := func(path string) string {
				defer synctest.Wait()
				ctx, cancel := context.WithTimeout(t.Context(), c.patience)
				defer cancel()
				return outcome(proxy, httptest.NewRequestWithContext(ctx, "GET", path, nil))[:3]
			}
			get("/")
			if c.isDead {
				forget()
			}
			assert.Equal(t, c.want, fmt.Sprintf("%s %s %s %s, %d connections", get("/slow"), get("/"), get("/"), get("/"), dials.Load()))
		})
	}
}

// countingEcho counts each body that arrives whole, and sends it back.
func countingEcho(arrivals *counter) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err == nil {
			arrivals.add(string(body))
		}
		w.Write(body)
	}
}

func TestAPostSurvivesAnHTTP2ConnectionThatExpires(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		var arrivals counter
		proxy, _ := proxyTo(serveFunc(t, countingEcho(&arrivals)), 2)
		outcome(proxy, httptest.NewRequest("GET", "/", nil))
		delay := sync.OnceFunc(func() { time.Sleep(2 * forward.DefaultIdleConnTimeout) })
		ctx := httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{GotConn: func(httptrace.GotConnInfo) { delay() }})
		assert.Equal(t, "200 order", outcome(proxy, httptest.NewRequestWithContext(ctx, "POST", "/", strings.NewReader("order"))))
		assert.Equal(t, 1, arrivals.of("order"))
	})
}

// goingAway takes the first request on an HTTP/2 connection, and then sends a GOAWAY that names the last stream
// which it has accepted.
func goingAway(conn net.Conn, lastStream byte) {
	const settings, windowUpdate, goAway, noFlags = 4, 8, 7, 0
	go io.Copy(io.Discard, conn)
	conn.Write([]byte{0, 0, 6, settings, noFlags, 0, 0, 0, 0, 0, 4, 0, 16, 0, 0}) // a window of 1 MB for each stream
	conn.Write([]byte{0, 0, 4, windowUpdate, noFlags, 0, 0, 0, 0, 0, 16, 0, 0})
	time.Sleep(100 * time.Millisecond)
	conn.Write([]byte{0, 0, 8, goAway, noFlags, 0, 0, 0, 0, 0, 0, 0, lastStream, 0, 0, 0, 0})
	time.Sleep(100 * time.Millisecond)
}

func TestASmallPostIsRepeatedOnlyIfAGoAwaySaysThatItHasNotRun(t *testing.T) {
	for name, c := range map[string]struct {
		lastStream byte
		size       int
		pause      time.Duration
		want       int
	}{
		"not accepted":          {0, 64 << 10, 0, 1},
		"its rest is under way": {0, 1000, 300 * time.Millisecond, 1},
		"too large to keep":     {0, 64<<10 + 1, 0, 0},
		"accepted":              {1, 1000, 0, 0},
	} {
		simulate(t, name, func(t *testing.T) {
			var arrivals counter
			var dials atomic.Int32
			sound := serveFunc(t, countingEcho(&arrivals))
			proxy, transport := proxyTo(serveConns(t, func(conn net.Conn) {
				if dials.Add(1) == 1 {
					goingAway(conn, c.lastStream)
					return
				}
				sound.conns <- conn
				<-t.Context().Done()
			}), 2)
			dial := transport.DialContext
			transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
				time.Sleep(time.Duration(dials.Load()) * 2 * time.Second) // so that the clock ticks between the two connections
				return dial(ctx, network, address)
			}
			order := strings.Repeat("abcdefg", 10_000)[:c.size]
			body, client := io.Pipe()
			go func() {
				io.WriteString(client, order[:10])
				time.Sleep(c.pause)
				io.WriteString(client, order[10:20])
				time.Sleep(20 * c.pause)
				io.WriteString(client, order[20:])
				client.Close()
			}()
			got := outcome(proxy, httptest.NewRequest("POST", "/", body))
			assert.True(t, got == []string{"502 Bad Gateway", "200 " + order}[c.want], "%.40s", got)
			assert.Equal(t, c.want, arrivals.of(order))
		})
	}
}

// net/http would repeat these requests if it could get their bodies again.
func TestNoBodyThatAnHTTP1BackendMayHaveRunIsSentAgain(t *testing.T) {
	for _, method := range []string{"GET", "POST"} {
		simulate(t, method, func(t *testing.T) {
			var arrivals counter
			proxy, _ := proxyTo(serveRaw(t, func(conn net.Conn, r *http.Request) bool {
				arrivals.add(r.URL.Path)
				if r.URL.Path == "/" {
					io.WriteString(conn, "HTTP/1.1 204 Fine\r\n\r\n")
				}
				io.Copy(io.Discard, r.Body)
				return r.URL.Path == "/"
			}), 1)
			outcome(proxy, httptest.NewRequest("GET", "/", nil))
			r := httptest.NewRequest(method, "/crash", strings.NewReader("order"))
			r.Header.Set("Idempotency-Key", "7")
			assert.Equal(t, "502 Bad Gateway", outcome(proxy, r))
			assert.Equal(t, 1, arrivals.of("/crash"))
		})
	}
}

func TestALoginKeepsItsConnectionUntil1024LaterOnesHaveBegun(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		var open atomic.Int32
		proxy, _ := proxyTo(serveRaw(t, func(conn net.Conn, _ *http.Request) bool {
			open.Add(1)
			defer open.Add(-1)
			io.WriteString(conn, refusal)
			io.Copy(io.Discard, conn)
			return false
		}), 1)
		for client := range 1100 {
			r := httptest.NewRequest("GET", "/", nil)
			r.RemoteAddr = fmt.Sprint("192.0.2.1:", client)
			r.Header.Set("Authorization", "NTLM "+base64.StdEncoding.EncodeToString([]byte("NTLMSSP\x00\x01\x00\x00\x00")))
			outcome(proxy, r)
		}
		time.Sleep(9 * time.Second) // far beyond the limit of other idle connections
		assert.EqualValues(t, 1024, open.Load())
	})
}
