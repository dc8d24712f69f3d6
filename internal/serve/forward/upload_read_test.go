package forward_test

// What a second attempt gets of an upload.

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/serve/forward"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/split/splithttp"
)

// countBytes answers with the length of an upload that looks whole.
func countBytes(w http.ResponseWriter, r *http.Request) {
	n, err := io.Copy(io.Discard, r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	fmt.Fprint(w, n)
}

// hangingUpAfter returns a backend that reads so many bytes of an upload, and sends no response.
func hangingUpAfter(t *testing.T, limit int64) network {
	return serveRaw(t, func(_ net.Conn, r *http.Request) bool {
		io.CopyN(io.Discard, r.Body, limit)
		return false
	})
}

func TestASecondAttemptNeverTakesTheRestForTheWhole(t *testing.T) {
	const pieces = 30
	for name, middleware := range middlewares {
		for _, version := range []int{1, 2} {
			for _, limit := range []int64{10, 500_000, 2_000_000} {
				simulate(t, fmt.Sprint(name, ", ", version, ", ", limit), func(t *testing.T) {
					proxy, first := proxyTo(hangingUpAfter(t, limit), 1)
					_, second := proxyTo(serveFunc(t, countBytes), 1)
					proxy.Transport = secondChance{first, second}
					front, nextRecord := observe(t, new(http.Server), middleware(proxy))
					go front.post(version, dripping(t, pieces, 10*time.Millisecond), -1)
					assert.Equal(t, http.StatusBadGateway, nextRecord().Status)
				})
			}
		}
	}
}

// hidingClose is a transport that tries twice, and keeps the first attempt from closing the body. If it replays, the second
// attempt gets a copy of what the first has read, followed by the rest.
type hidingClose struct {
	first, second http.RoundTripper
	replays       bool
}

func (h hidingClose) RoundTrip(r *http.Request) (*http.Response, error) {
	var copied bytes.Buffer
	send := func(next http.RoundTripper, body io.Reader) (*http.Response, error) {
		attempt := r.Clone(r.Context())
		attempt.Body = io.NopCloser(body)
		return next.RoundTrip(attempt)
	}
	res, err := send(h.first, io.TeeReader(r.Body, &copied))
	if err == nil {
		return res, nil
	}
	if !h.replays {
		copied.Reset()
	}
	return send(h.second, io.MultiReader(&copied, r.Body))
}

func TestATransportThatHidesCloseHasToReplayWhatItHasSent(t *testing.T) {
	for _, limit := range []int64{10, 500_000, 2_000_000} {
		for replays, want := range map[bool]string{false: "502 Bad Gateway", true: "200 1200000"} {
			simulate(t, fmt.Sprint(limit, replays), func(t *testing.T) {
				proxy, first := proxyTo(hangingUpAfter(t, limit), 1)
				_, second := proxyTo(serveFunc(t, countBytes), 1)
				proxy.Transport = hidingClose{first, second, replays}
				assert.Equal(t, want, outcome(proxy, httptest.NewRequest("POST", "/", dripping(t, 30, 10*time.Millisecond))))
			})
		}
	}
}

func TestARetryBehindASignerHasToRewindTheBodyAgain(t *testing.T) {
	for rewindsAgain, want := range map[bool]string{false: "502 Bad Gateway", true: "200 1200000"} {
		simulate(t, want, func(t *testing.T) {
			stored := bytes.NewReader(make([]byte, 1_200_000))
			proxy, first := proxyTo(hangingUpAfter(t, 10), 1)
			_, second := proxyTo(serveFunc(t, countBytes), 1)
			sign := transportFunc(func(r *http.Request) (*http.Response, error) {
				io.Copy(io.Discard, r.Body)
				stored.Seek(0, io.SeekStart)
				return first.RoundTrip(r)
			})
			retry := transportFunc(func(r *http.Request) (*http.Response, error) {
				if rewindsAgain {
					stored.Seek(0, io.SeekStart)
				}
				return second.RoundTrip(r)
			})
			proxy.Transport = secondChance{sign, retry}
			assert.Equal(t, want, outcome(proxy, httptest.NewRequest("POST", "/", io.NopCloser(stored))))
		})
	}
}

type transportFunc func(*http.Request) (*http.Response, error)

func (f transportFunc) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func TestAFallbackThatFindsTheUploadUsedUpDoesNotBlameTheClient(t *testing.T) {
	for _, limit := range []int64{10, 2_000_000} {
		simulate(t, fmt.Sprint(limit), func(t *testing.T) {
			first, _ := proxyTo(hangingUpAfter(t, limit), 1)
			second, _ := proxyTo(serveFunc(t, countBytes), 1)
			first.ErrorHandler = func(w http.ResponseWriter, r *http.Request, _ error) { second.ServeHTTP(w, r) }
			assert.Equal(t, "502 Bad Gateway", outcome(first, httptest.NewRequest("POST", "/", dripping(t, 30, 0))))
		})
	}
}

func TestAFallbackFromAPoolDoesNotSendAUsedUpBodyAsAnEmptyOne(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		first, _ := proxyTo(hangingUpAfter(t, 1<<30), 1)
		second, _ := proxyTo(serveFunc(t, countBytes), 1)
		pool := splithttp.Handler(nil, nil, []*httputil.ReverseProxy{first})
		front, nextRecord := observe(t, new(http.Server), http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.Body = http.MaxBytesReader(w, r.Body, 1<<30)
			first.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { second.ServeHTTP(w, r) }
			pool.ServeHTTP(w, r)
		}))
		go front.post(1, dripping(t, 2, 0), -1)
		assert.Equal(t, http.StatusBadGateway, nextRecord().Status)
	})
}

func TestARetryWithAStoredCopyKeepsTheClientsConnection(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		stored := make([]byte, 1_200_000)
		proxy, first := proxyTo(hangingUpAfter(t, 10), 1)
		_, second := proxyTo(serveFunc(t, countBytes), 1)
		proxy.Transport = secondChance{first, transportFunc(func(r *http.Request) (*http.Response, error) {
			r = r.Clone(r.Context())
			r.Body = io.NopCloser(bytes.NewReader(stored))
			return second.RoundTrip(r)
		})}
		w := httptest.NewRecorder()
		proxy.ServeHTTP(w, httptest.NewRequest("POST", "/", bytes.NewReader(stored)))
		assert.Equal(t, "1200000", w.Body.String())
		assert.Empty(t, w.Header()["Connection"])
	})
}

// storing is a transport that reads the body into memory, and gives each attempt a copy.
type storing struct{ first, second http.RoundTripper }

func (s storing) RoundTrip(r *http.Request) (*http.Response, error) {
	stored, err := io.ReadAll(r.Body)
	if err != nil {
		return nil, err
	}
	send := func(next http.RoundTripper) (*http.Response, error) {
		attempt := r.Clone(r.Context())
		attempt.Body = io.NopCloser(bytes.NewReader(stored))
		return next.RoundTrip(attempt)
	}
	res, err := send(s.first)
	if err != nil {
		return send(s.second)
	}
	return res, nil
}

func TestATransportThatStoresAnUploadCanRepeatAHalfSentOne(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		proxy, first := proxyTo(hangingUpAfter(t, 10), 1)
		_, second := proxyTo(serveFunc(t, countBytes), 1)
		proxy.Transport = storing{first, second}
		res, err := serve(t, &http.Server{Handler: proxy}).post(1, dripping(t, 30, 0), -1)
		require.NoError(t, err)
		page, _ := io.ReadAll(res.Body)
		assert.Equal(t, "1200000", string(page))
	})
}

// uploadFor returns what the transport would get for a chunked body whose Close a middleware has hidden.
func uploadFor(body io.Reader) io.ReadCloser {
	in := httptest.NewRequest("POST", "/", nil)
	in.Body = io.NopCloser(body)
	in.ContentLength = -1
	pr := &httputil.ProxyRequest{In: in, Out: in.Clone(in.Context())}
	forward.WrapUpload(pr)
	return pr.Out.Body
}

func TestAStoredBodyCanBeReadAgainOnceItIsRewound(t *testing.T) {
	stored := strings.NewReader("order")
	body := uploadFor(stored)
	for _, closes := range []bool{false, true, true} { // a signer does not close it, but an attempt does
		got, err := io.ReadAll(body)
		require.NoError(t, err)
		assert.Equal(t, "order", string(got))
		if closes {
			body.Close()
		}
		stored.Seek(0, io.SeekStart)
	}
}

func TestACloseDuringTheLastReadCountsForTheNextAttempt(t *testing.T) {
	simulate(t, "", func(t *testing.T) {
		from, to := io.Pipe()
		body := uploadFor(from)
		go io.Copy(io.Discard, body)
		io.WriteString(to, "order")
		synctest.Wait()
		go body.Close()
		synctest.Wait()
		to.Close()
		synctest.Wait()
		_, err := io.ReadAll(body)
		assert.ErrorContains(t, err, "another backend has read")
	})
}

// Each attempt makes some reads, and then calls Close. One that sees the end has got all of the body.
func TestNoSeriesOfAttemptsSeesTheEndOfAPart(t *testing.T) {
	random := testseed.Rand(t, 234, 1)
	for range 2000 {
		size := []int{0, 1, 100_000, 400_000}[random.IntN(4)]
		body := uploadFor(io.LimitReader(zeros{}, int64(size)))
		for range 4 {
			limit := []int64{0, 1, 100_000, 1 << 20}[random.IntN(4)]
			n, err := io.CopyN(io.Discard, body, limit)
			if err == io.EOF {
				require.EqualValues(t, size, n)
			}
			body.Close()
		}
	}
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) { return len(p), nil }

func TestAFormThatAHandlerHasReadIsNotSentEmpty(t *testing.T) {
	const simple, parts = "application/x-www-form-urlencoded", "multipart/form-data; boundary=b"
	const field = "--b\r\nContent-Disposition: form-data; name=item\r\n\r\n7\r\n--b--\r\n"
	for _, c := range []struct {
		contentType, body string
		isPutBack         bool
		want              string
	}{
		{simple, "item=7", false, "500 Internal Server Error"},
		{parts, field, false, "500 Internal Server Error"},
		{simple, "item=7", true, "200 6"},
		{parts, field, true, fmt.Sprint("200 ", len(field))},
		{simple, "", false, "200 0"},
		{"application/json", "{}", false, "200 2"},
	} {
		for _, length := range []int{-1, len(c.body)} {
			for _, version := range []int{1, 2} {
				simulate(t, fmt.Sprintf("%.6q %t %d %d", c.body, c.isPutBack, length, version), func(t *testing.T) {
					var logged strings.Builder
					proxy, _ := proxyTo(serveFunc(t, countBytes), version)
					proxy.ErrorLog = log.New(&logged, "", 0)
					var failure error
					answer := proxy.ErrorHandler
					proxy.ErrorHandler = func(w http.ResponseWriter, r *http.Request, err error) {
						failure = err
						answer(w, r, err)
					}
					r := httptest.NewRequest("POST", "/?key=1", strings.NewReader(c.body))
					r.ProtoMajor = version
					r.ContentLength = int64(length)
					r.Header.Set("Content-Type", c.contentType)
					r.FormValue("key")
					if c.isPutBack {
						r.Body = io.NopCloser(strings.NewReader(c.body))
					}
					assert.Equal(t, c.want, outcome(proxy, r))
					if strings.HasPrefix(c.want, "500") {
						assert.ErrorIs(t, failure, rewrite.ErrRefused)
						assert.Contains(t, logged.String(), "put a copy of the body back")
					}
				})
			}
		}
	}
}

type seekable struct{ *strings.Reader }

func (seekable) Close() error { return nil }

func TestAStoredFormHasToBeRewound(t *testing.T) {
	for rewinds, want := range map[bool]string{false: "500 Internal Server Error", true: "200 6"} {
		simulate(t, want, func(t *testing.T) {
			proxy, _ := proxyTo(serveFunc(t, countBytes), 1)
			stored := seekable{strings.NewReader("item=7")}
			r := httptest.NewRequest("POST", "/", stored)
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			r.ParseForm()
			if rewinds {
				stored.Seek(0, io.SeekStart)
			}
			assert.Equal(t, want, outcome(proxy, r))
		})
	}
}
