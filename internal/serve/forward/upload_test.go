package forward_test

// Uploads that end before their last byte.

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

const (
	streamHead = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n"
	refusal    = "HTTP/1.1 401 No\r\nContent-Length: 2\r\n\r\nno"
)

// answering returns a backend that sends its answer at once, reads all the while, and hangs up after two seconds.
func answering(t *testing.T, answer string) network {
	return serveRaw(t, func(conn net.Conn, _ *http.Request) bool {
		go io.Copy(io.Discard, conn)
		if answer != "" {
			io.WriteString(conn, answer)
		}
		time.Sleep(2 * time.Second)
		return false
	})
}

// middlewares stand between the handler that lends its writer and the proxy.
var middlewares = map[string]func(http.Handler) http.Handler{
	"none":    func(next http.Handler) http.Handler { return next },
	"a limit": func(next http.Handler) http.Handler { return http.MaxBytesHandler(next, 1<<30) },
	"one that hides Close and the deadlines": func(next http.Handler) http.Handler {
		mount := rewritehttp.Mount("/", next)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r = r.WithContext(r.Context())
			r.Body = io.NopCloser(r.Body)
			mount.ServeHTTP(struct{ http.ResponseWriter }{w}, r)
		})
	},
}

func TestAPausedClientLearnsOfTheBackendsEndWithinSeconds(t *testing.T) {
	const invitation, failed = "HTTP/1.1 100 Continue\r\n\r\n", "502 Bad Gateway\n"
	const declared, chunked, expecting = "Content-Length: 99\r\n\r\nabc", "Transfer-Encoding: chunked\r\n\r\n1\r\nb\r\n", "Content-Length: 99\r\nExpect: 100-continue\r\n\r\n"
	for name, c := range map[string]struct{ request, answer, want string }{
		"it hangs up":                       {declared, "", failed},
		"it hangs up, in chunks":            {chunked, "", failed},
		"it hangs up after inviting":        {expecting, invitation, failed},
		"it refuses":                        {declared, refusal, "401 no"},
		"it refuses without inviting":       {expecting, refusal, "401 no"},
		"it refuses after inviting":         {expecting, invitation + refusal, "401 no"},
		"it ends a stream":                  {declared, streamHead + "0\r\n\r\n", "200 a"},
		"it ends a stream, in chunks":       {chunked, streamHead + "0\r\n\r\n", "200 a"},
		"it ends a stream without inviting": {expecting, streamHead + "0\r\n\r\n", "200 a"},
		"it breaks off":                     {chunked, streamHead, "200 cut|none"},
		"it breaks off after inviting":      {expecting, invitation + streamHead, failed},
		"it breaks off, and has closed":     {expecting, strings.Replace(streamHead, "OK", "OK\r\nConnection: close", 1), "200 cut|none"},
	} {
		for between, middleware := range middlewares {
			simulate(t, name+", "+between, func(t *testing.T) {
				proxy, _ := proxyTo(answering(t, c.answer), 1)
				front, nextRecord := observe(t, new(http.Server), middleware(proxy))
				began := time.Now()
				assert.Contains(t, strings.Split(c.want, "|"), front.ask(c.request))
				assert.NotErrorIs(t, nextRecord().Err, context.Canceled)
				assert.Less(t, time.Since(began), 7*time.Second)
			})
		}
	}
}

func TestAPausedClientLearnsThatNoBackendCanBeReached(t *testing.T) {
	for between, middleware := range middlewares {
		simulate(t, between, func(t *testing.T) {
			proxy, transport := proxyTo(network{}, 1)
			transport.DialContext = func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
			front, _ := observe(t, new(http.Server), middleware(proxy))
			began := time.Now()
			assert.Equal(t, "502 Bad Gateway\n", front.ask("Content-Length: 99\r\n\r\nabc"))
			assert.LessOrEqual(t, time.Since(began), 5*time.Second)
		})
	}
}

func TestAMiddlewareCanRetryAnUploadThatHasReachedNoBackend(t *testing.T) {
	for _, version := range []int{1, 2} {
		simulate(t, fmt.Sprint(version), func(t *testing.T) {
			down, transport := proxyTo(network{}, 1)
			transport.DialContext = func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
			up, _ := proxyTo(serveFunc(t, func(w http.ResponseWriter, r *http.Request) { io.Copy(w, r.Body) }), 1)
			front, _ := observe(t, new(http.Server), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				kept := r.WithContext(r.Context())
				kept.Body = io.NopCloser(r.Body)
				down.ServeHTTP(httptest.NewRecorder(), kept)
				up.ServeHTTP(w, r)
			}))
			res, err := front.post(version, strings.NewReader("order"), 5)
			require.NoError(t, err)
			page, _ := io.ReadAll(res.Body)
			assert.Equal(t, "order", string(page))
		})
	}
}

// A secondChance tries its second transport if the first fails.
type secondChance [2]http.RoundTripper

func (s secondChance) RoundTrip(r *http.Request) (*http.Response, error) {
	res, err := s[0].RoundTrip(r)
	if err != nil {
		return s[1].RoundTrip(r)
	}
	return res, nil
}

func TestAnUploadLastsForAllAttempts(t *testing.T) {
	for _, version := range []int{1, 2} {
		simulate(t, fmt.Sprint(version), func(t *testing.T) {
			proxy, up := proxyTo(serveFunc(t, func(w http.ResponseWriter, r *http.Request) { io.Copy(w, r.Body) }), 1)
			down := up.Clone()
			down.DialContext = func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
			proxy.Transport = secondChance{down, up}
			res, err := serve(t, &http.Server{Handler: proxy}).post(version, strings.NewReader("order"), 5)
			require.NoError(t, err)
			page, _ := io.ReadAll(res.Body)
			assert.Equal(t, "order", string(page))
		})
	}
}

// A tolerant writer ignores that its reader has gone.
type tolerant struct{ io.Writer }

func (w tolerant) Write(p []byte) (int, error) {
	w.Writer.Write(p)
	return len(p), nil
}

func TestAFailedMirrorSparesTheClient(t *testing.T) {
	count := func(w http.ResponseWriter, r *http.Request) {
		n, err := io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, n, err)
	}
	for _, answer := range []string{"", refusal, streamHead} {
		for _, c := range []struct{ isMainAProxy, isPipeHidden bool }{{true, false}, {true, true}, {false, false}} {
			simulate(t, fmt.Sprintf("%.12s, %+v", answer, c), func(t *testing.T) {
				mirror, _ := proxyTo(answering(t, answer), 1)
				var main http.Handler = http.HandlerFunc(count)
				if c.isMainAProxy {
					main, _ = proxyTo(serveFunc(t, count), 1)
				}
				front, _ := observe(t, new(http.Server), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					copied, both := r.Clone(r.Context()), r.Clone(r.Context())
					from, to := io.Pipe()
					defer to.Close()
					copied.Body, both.Body = from, io.NopCloser(io.TeeReader(r.Body, tolerant{to}))
					if c.isPipeHidden {
						copied.Body = struct{ io.ReadCloser }{from}
					}
					go func() {
						defer func() { _ = recover() }()
						mirror.ServeHTTP(httptest.NewRecorder(), copied)
					}()
					main.ServeHTTP(w, both)
				}))
				res, err := front.post(1, dripping(t, 2, 50*time.Second), 80_000)
				require.NoError(t, err)
				page, _ := io.ReadAll(res.Body)
				assert.Equal(t, "80000 <nil>", string(page))
			})
		}
	}
}

// Whatever the two peers do, the request ends, and the backend either gets the whole upload or an error.
func TestEveryUploadEndsAndNoPartLooksWhole(t *testing.T) {
	random := testseed.Rand(t, 225, 1)
	pauses := []time.Duration{0, 50 * time.Millisecond, 700 * time.Millisecond, 8 * time.Second, forever}
	answers := []string{"", refusal, streamHead, streamHead + "0\r\n\r\n"}
	for range 300 {
		pieces, pause, isChunked := 1+random.IntN(4), pauses[random.IntN(len(pauses))], random.IntN(2) == 0
		answer, delay, isLast := answers[random.IntN(len(answers))], pauses[random.IntN(len(pauses)-1)], random.IntN(2) == 0
		between := []string{"none", "a limit", "one that hides Close and the deadlines"}[random.IntN(3)]
		simulate(t, fmt.Sprintf("%d %v %t %.12s %v %t %s", pieces, pause, isChunked, answer, delay, isLast, between), func(t *testing.T) {
			proxy, _ := proxyTo(serveRaw(t, func(conn net.Conn, r *http.Request) bool {
				go func() {
					n, err := io.Copy(io.Discard, r.Body)
					assert.True(t, err != nil || n == int64(pieces)*40_000, "%d bytes look whole", n)
				}()
				time.Sleep(delay)
				io.WriteString(conn, answer)
				time.Sleep(30 * time.Second)
				return false
			}), 1)
			front, nextRecord := observe(t, new(http.Server), middlewares[between](proxy))
			conn, _ := front.dial(t.Context(), "", "")
			go io.Copy(io.Discard, conn)
			r, _ := http.NewRequest("POST", "http://shop.example/", dripping(t, pieces, pause))
			r.ContentLength, r.Close = map[bool]int64{true: -1, false: int64(pieces) * 40_000}[isChunked], isLast
			go r.Write(conn)
			rec := nextRecord()
			assert.NotZero(t, rec.Status)
			assert.Less(t, rec.Duration, delay+45*time.Second)
		})
	}
}

// A stalledWriter belongs to a client that reads nothing until the channel is closed.
type stalledWriter struct {
	http.ResponseWriter
	resumed chan struct{}
}

func (w stalledWriter) WriteHeader(status int) {
	<-w.resumed
	w.ResponseWriter.WriteHeader(status)
}

func TestOnly64LargePagesAreHeldAtOnce(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(serveRaw(t, func(conn net.Conn, r *http.Request) bool {
			go io.Copy(io.Discard, r.Body)
			page := httputil.NewChunkedWriter(conn)
			io.WriteString(conn, "HTTP/1.1 401 No\r\nTransfer-Encoding: chunked\r\n\r\n")
			drip(page, len(r.URL.Path)-1, 0)
			io.WriteString(conn, "1\r\na\r\n0\r\n\r\n")
			return false
		}), 1)
		var all sync.WaitGroup
		var outcomes counter
		resumed := make(chan struct{})
		for _, path := range append(strings.Fields(strings.Repeat("/xx ", 70)), "/") {
			all.Go(func() {
				w := httptest.NewRecorder()
				proxy.ServeHTTP(stalledWriter{w, resumed}, httptest.NewRequest("PUT", path, dripping(t, 2, time.Second)))
				outcomes.add(fmt.Sprint(w.Body.Len(), " ", w.Header().Get("Content-Length")))
			})
			synctest.Wait()
		}
		assert.Equal(t, 64, forward.LargePages())
		close(resumed)
		all.Wait()
		assert.Equal(t, map[string]int{"80001 80001": 64, "80001 ": 6, "1 1": 1}, outcomes.counts)
		assert.Zero(t, forward.LargePages())
	})
}

func TestTheRefusalOfAnUninvitedUploadMayTakeItsTime(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(serveRaw(t, func(conn net.Conn, _ *http.Request) bool {
			io.WriteString(conn, strings.TrimSuffix(refusal, "o"))
			time.Sleep(5 * time.Minute)
			io.WriteString(conn, "o")
			return true
		}), 1)
		conn, _ := serve(t, &http.Server{Handler: proxy}).dial(t.Context(), "", "")
		io.WriteString(conn, "PUT / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 9\r\n\r\n")
		res, err := http.ReadResponse(bufio.NewReader(conn), nil)
		require.NoError(t, err)
		assert.Equal(t, http.StatusUnauthorized, res.StatusCode, "there is no 100 before it")
	})
}

// The server cancels the context of a connection if its deadline passes after the body has been read.
func TestAConnectionThatWasCutServesNoOtherRequest(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(answering(t, ""), 1)
		proxy.ErrorHandler = nil
		front, _ := observe(t, new(http.Server), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			io.Copy(io.Discard, r.Body)
			r.Body, r.ContentLength = io.NopCloser(dripping(t, 2, 10*time.Second)), -1 // as if it were slow to convert
			proxy.ServeHTTP(w, r)
		}))
		res, err := front.post(1, strings.NewReader("order"), 5)
		require.NoError(t, err)
		assert.Equal(t, http.StatusBadGateway, res.StatusCode)
		assert.True(t, res.Close)
	})
}

func TestAFailureWhileTheRestIsDiscardedDoesNotClearTheBackend(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(answering(t, ""), 1)
		front, nextRecord := observe(t, &http.Server{ReadTimeout: 3 * time.Second}, proxy)
		go front.post(1, dripping(t, 100, 700*time.Millisecond), -1)
		assert.Equal(t, http.StatusBadGateway, nextRecord().Status)
	})
}

func TestTheTimeOfDiscardingIsNoPauseOfTheClient(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, transport := proxyTo(answering(t, refusal), 1)
		transport.MaxReceiverPause = time.Second
		front, nextRecord := observe(t, new(http.Server), proxy)
		res, err := front.post(1, dripping(t, 10, 400*time.Millisecond), -1)
		require.NoError(t, err)
		assert.Equal(t, http.StatusUnauthorized, res.StatusCode)
		assert.NoError(t, nextRecord().Err)
	})
}

func TestAFallbackCanTakeTheRequestOfTheErrorHandler(t *testing.T) {
	for _, version := range []int{1, 2} {
		simulate(t, fmt.Sprint(version), func(t *testing.T) {
			down, transport := proxyTo(network{}, 1)
			transport.DialContext = func(context.Context, string, string) (net.Conn, error) { return nil, net.ErrClosed }
			up, _ := proxyTo(serveFunc(t, countingEcho(new(counter))), 1)
			down.ErrorHandler = func(w http.ResponseWriter, r *http.Request, _ error) { up.ServeHTTP(w, r) }
			res, err := serve(t, &http.Server{Handler: down}).post(version, strings.NewReader("order"), 5)
			require.NoError(t, err)
			page, _ := io.ReadAll(res.Body)
			assert.Equal(t, "order", string(page))
		})
	}
}

func TestAClientIsInvitedIfAnHTTP2BackendBeginsItsAnswerWithoutA100(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(serveFunc(t, func(w http.ResponseWriter, r *http.Request) {
			http.NewResponseController(w).Flush()
			time.Sleep(5 * time.Second)
		}), 2)
		conn, _ := serve(t, &http.Server{Handler: proxy}).dial(t.Context(), "", "")
		io.WriteString(conn, "PUT / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\n")
		res, err := http.ReadResponse(bufio.NewReader(conn), nil)
		require.NoError(t, err)
		require.Equal(t, http.StatusContinue, res.StatusCode)
		io.WriteString(conn, "order")
		assert.Equal(t, "200 ", readAnswer(conn))
	})
}

func TestAClientThatKeepsReadingAHeldPageGetsAllOfIt(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(answering(t, "HTTP/1.1 401 No\r\nContent-Length: 900000\r\n\r\n"+strings.Repeat("x", 900_000)), 1)
		front, nextRecord := observe(t, new(http.Server), proxy)
		res, err := front.post(1, dripping(t, 2, time.Second), 80_000)
		for ; err == nil; time.Sleep(time.Minute) {
			_, err = io.CopyN(io.Discard, res.Body, 32<<10)
		}
		assert.Equal(t, io.EOF, err)
		assert.NoError(t, nextRecord().Err)
	})
}
