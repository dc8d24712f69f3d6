package forward_test

// Peers that fall silent, and those that are merely slow.

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite/rewritehttp"
)

const large = 8 << 20 // more than the windows of HTTP/2

func readAll(_ http.ResponseWriter, r *http.Request) { io.Copy(io.Discard, r.Body) }

// sendLarge declares its length, since httputil would otherwise wait for a lock, which stops a simulated clock.
func sendLarge(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Length", fmt.Sprint(large))
	w.Write(make([]byte, large))
}

func sendHalf(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Length", "80000")
	drip(w, 2, forever)
}

var stalls = map[string]struct {
	pieces   int // of the upload, which pauses after the first if they are 2
	backend  http.HandlerFunc
	status   int
	culprit  string
	isSender bool
}{
	"the client sends nothing":               {2, readAll, 408, "client", true},
	"the client takes nothing":               {0, sendLarge, 200, "client", false},
	"the client takes nothing after a POST":  {1, func(w http.ResponseWriter, r *http.Request) { readAll(w, r); sendLarge(w, r) }, 200, "client", false},
	"the backend sends nothing":              {0, sendHalf, 200, "backend", true},
	"the backend sends nothing after a POST": {1, func(w http.ResponseWriter, r *http.Request) { readAll(w, r); sendHalf(w, r) }, 200, "backend", true},
	"the backend takes nothing after its header": {200, func(w http.ResponseWriter, _ *http.Request) {
		http.NewResponseController(w).EnableFullDuplex()
		w.Header().Set("Content-Length", "2000000")
		drip(w, 2, forever)
	}, 200, "backend", false},
	"the backend takes nothing of the upload": {200, func(http.ResponseWriter, *http.Request) { time.Sleep(forever) }, 504, "backend", false},
}

func TestASilentPeerIsGivenUpAtItsLimit(t *testing.T) {
	for name, c := range stalls {
		for _, version := range []int{1, 2} {
			for _, setting := range []time.Duration{0, 20 * time.Second, -1} {
				simulate(t, fmt.Sprint(name, ", HTTP ", version, ", ", setting), func(t *testing.T) {
					proxy, transport := proxyTo(serveFunc(t, c.backend), version)
					transport.MaxSenderPause, transport.MaxReceiverPause = setting, 2*setting
					proxy.Transport = transport.Clone()
					front, nextRecord := observe(t, new(http.Server), proxy)
					var body io.Reader
					if c.pieces > 0 {
						body = dripping(t, c.pieces, map[int]time.Duration{2: forever}[c.pieces])
					}
					go func() {
						res, err := front.post(version, body, int64(c.pieces)*40_000)
						if err == nil && (c.isSender || c.culprit == "backend") {
							io.Copy(io.Discard, res.Body)
						}
					}()
					rec := nextRecord()
					if setting < 0 {
						assert.Zero(t, rec.Status)
						return
					}
					forSender, forReceiver := time.Minute, 10*time.Minute
					if setting > 0 {
						forSender, forReceiver = setting, 2*setting
					}
					limit := forReceiver
					if c.isSender && (version == 1 || c.culprit == "backend") {
						limit = forSender
					}
					assert.InDelta(t, limit, rec.Duration, float64(time.Second)) // an early answer first waits for its upload
					assert.Equal(t, c.status, rec.Status)
					assert.ErrorContains(t, rec.Err, "the "+c.culprit+" has")
					assert.Equal(t, c.culprit == "backend" && c.status == 200, errors.Is(rec.Err, http.ErrAbortHandler))
				})
			}
		}
	}
}

func TestASlowOrQuietExchangeGoesOn(t *testing.T) {
	const pause, long = 59 * time.Second, 3 * time.Hour
	for name, c := range map[string]struct {
		pieces    int // of the upload
		pause     time.Duration
		hasLength bool
		backend   http.HandlerFunc
		want      int64
	}{
		"a slow upload": {30, pause, true, func(w http.ResponseWriter, r *http.Request) { readAll(w, r); drip(w, 1, 0) }, 1},
		"a long poll":   {1, 0, true, func(w http.ResponseWriter, r *http.Request) { readAll(w, r); time.Sleep(long); drip(w, 1, 0) }, 1},
		"events":        {1, 0, true, func(w http.ResponseWriter, r *http.Request) { readAll(w, r); drip(w, 3, long) }, 3},
		"a slow backend": {1, 0, true, func(w http.ResponseWriter, r *http.Request) {
			readAll(w, r)
			w.Header().Set("Content-Length", "1200000")
			drip(w, 30, pause)
		}, 30},
		"a dialogue": {3, long, false, echo, 3},
		"an upload that pauses while its answer moves": {2, 20 * pause, true, func(w http.ResponseWriter, r *http.Request) {
			http.NewResponseController(w).EnableFullDuplex()
			go readAll(w, r)
			drip(w, 22, pause)
		}, 22},
	} {
		for _, version := range []int{1, 2} {
			simulate(t, fmt.Sprint(name, ", HTTP ", version), func(t *testing.T) {
				proxy, _ := proxyTo(serveFunc(t, c.backend), version)
				front, nextRecord := observe(t, new(http.Server), proxy)
				length := map[bool]int64{true: int64(c.pieces) * 40_000, false: -1}[c.hasLength]
				res, err := front.post(version, dripping(t, c.pieces, c.pause), length)
				require.NoError(t, err)
				n, err := io.Copy(io.Discard, res.Body)
				assert.NoError(t, err)
				assert.Equal(t, c.want*40_000, n)
				assert.NoError(t, nextRecord().Err)
			})
		}
	}
}

func echo(w http.ResponseWriter, r *http.Request) {
	controller := http.NewResponseController(w)
	controller.EnableFullDuplex()
	for err := error(nil); err == nil; controller.Flush() {
		_, err = io.CopyN(w, r.Body, 20_000)
	}
}

func TestAnUploadPastReadTimeoutGets408OnTime(t *testing.T) {
	for _, versions := range [][2]int{{1, 1}, {1, 2}, {2, 1}, {2, 2}} {
		for _, hasOurTransport := range []bool{true, false} {
			simulate(t, fmt.Sprint(versions, hasOurTransport), func(t *testing.T) {
				proxy, transport := proxyTo(serveFunc(t, readAll), versions[1])
				if !hasOurTransport {
					proxy.Transport = transport.Transport
				}
				front, nextRecord := observe(t, &http.Server{ReadTimeout: 20500 * time.Millisecond}, proxy)
				go front.post(versions[0], dripping(t, 100, time.Second), -1)
				rec := nextRecord()
				assert.Equal(t, "408 after 20.5s", fmt.Sprint(rec.Status, " after ", rec.Duration))
				assert.ErrorContains(t, rec.Err, "not sent its upload in time")
			})
		}
	}
}

func TestADeadlineOfTheContextEndsAPausedUpload(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(serveFunc(t, readAll), 1)
		front, nextRecord := observe(t, new(http.Server), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			ctx, cancel := context.WithTimeout(r.Context(), 9500*time.Millisecond)
			defer cancel()
			proxy.ServeHTTP(w, r.WithContext(ctx))
		}))
		assert.Equal(t, "504 Gateway Timeout\n", front.ask("Content-Length: 9\r\n\r\nabc"))
		rec := nextRecord()
		assert.Equal(t, 10*time.Second, rec.Duration)
		assert.ErrorIs(t, rec.Err, context.DeadlineExceeded)
	})
}

// The transport has read the whole upload, so only its hook shows that the last piece is still unsent.
func TestABackendThatLeavesTheLastPieceIsGivenUp(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		backend := &http.Server{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) { time.Sleep(forever) })}
		backend.HTTP2 = &http.HTTP2Config{MaxReceiveBufferPerStream: 70_000}
		proxy, _ := proxyTo(serve(t, backend), 2)
		w := httptest.NewRecorder()
		proxy.ServeHTTP(w, httptest.NewRequest("PUT", "/", bytes.NewReader(make([]byte, 70_001))))
		assert.Equal(t, http.StatusGatewayTimeout, w.Code)
	})
}

func TestAProxyWithoutAnUploadDropsASilentClientToo(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		_, transport := proxyTo(serveFunc(t, readAll), 1)
		byHand := &httputil.ReverseProxy{Transport: transport, ErrorLog: quiet, Rewrite: func(pr *httputil.ProxyRequest) {
			pr.Out.URL.Scheme, pr.Out.URL.Host = "http", "backend.example"
		}}
		front, began := serve(t, &http.Server{Handler: rewritehttp.Handler(nil, nil, byHand)}), time.Now()
		assert.Equal(t, "502 ", front.ask("Content-Length: 9\r\n\r\nabc"))
		assert.Equal(t, time.Minute, time.Since(began))
	})
}

// Many a ModifyResponse replaces the body without closing it.
func TestTheClockStopsAtTheEndOfABodyThatIsNeverClosed(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, _ := proxyTo(serveFunc(t, func(w http.ResponseWriter, _ *http.Request) { io.WriteString(w, "page") }), 1)
		proxy.ModifyResponse = func(res *http.Response) error {
			page, err := io.ReadAll(res.Body)
			res.Body = io.NopCloser(strings.NewReader(strings.ToUpper(string(page))))
			time.Sleep(time.Hour)
			return err
		}
		assert.Equal(t, "200 PAGE", serve(t, &http.Server{Handler: rewritehttp.Handler(nil, nil, proxy)}).ask("\r\n"))
	})
}
