package rewritehttp_test

import (
	"errors"
	"fmt"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httptrace"
	"net/http/httputil"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
)

// maxAttempts keeps a request that crashes its backend from reaching all of them. A failed dial does not count.
// Within one attempt, net/http can repeat a GET on each of its idle connections to that backend.
const maxAttempts = 3

// A retrier is a handler that picks a backend, and another one if that fails. Only the failure of a request's
// last attempt reaches the ErrorHandler of its proxy, so yours does not see a failed dial that is followed by
// another attempt. To mark such a backend as down, do that in try.
type retrier struct {
	backends []split.Backend
	picker   *split.Picker
	proxies  []*httputil.ReverseProxy // a NewProxy for each backend
}

func (h *retrier) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	i, err := h.picker.Pick()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	h.try(w, r, i, nil, maxAttempts)
}

// try sends r to backend i. The next attempt runs inside ErrorHandler, while the body is still open. It gets
// r too, since the request that has failed is already rewritten.
func (h *retrier) try(w http.ResponseWriter, r *http.Request, i int, tried []int, attemptsLeft int) {
	tried = append(tried, i)
	shared := h.proxies[i]
	proxy := *shared // a copy, whose functions belong to this attempt

	// If a backend crashes on a reused connection, net/http dials again and reports only that failure.
	var wasSent atomic.Bool
	trace := &httptrace.ClientTrace{WroteHeaders: func() { wasSent.Store(true) }}

	hasResponse := false
	proxy.ModifyResponse = func(res *http.Response) error {
		hasResponse = true
		return shared.ModifyResponse(res)
	}
	proxy.ErrorHandler = func(w http.ResponseWriter, out *http.Request, failure error) {
		if wasSent.Load() || !isFailedDial(failure) {
			attemptsLeft--
		}
		if hasResponse || attemptsLeft == 0 || !mayRepeat(out, failure) {
			shared.ErrorHandler(w, out, failure)
			return
		}
		next, err := h.picker.PickExcept(0, func(i int) bool { return slices.Contains(tried, i) || h.backends[i].Invalid })
		if err != nil {
			shared.ErrorHandler(w, out, failure)
			return
		}
		log.Printf("trying %s, because %s has failed: %v", h.backends[next].Name, h.backends[i].Name, failure)
		h.try(w, r, next, tried, attemptsLeft)
	}
	proxy.ServeHTTP(w, r.WithContext(httptrace.WithClientTrace(r.Context(), trace)))
}

// mayRepeat reports whether a failed request cannot have been executed, or may be executed twice. That holds
// for any failed dial, because net/http dials again only for a request that the backend has turned away, or
// that is idempotent, as by its Idempotency-Key.
func mayRepeat(out *http.Request, failure error) bool {
	if out.Context().Err() != nil || errors.Is(failure, rewrite.ErrRefused) {
		return false
	}
	onlyReads := (out.Method == http.MethodGet || out.Method == http.MethodHead) && out.Body == nil
	return onlyReads || isFailedDial(failure)
}

func isFailedDial(failure error) bool {
	network, ok := errors.AsType[*net.OpError](failure)
	return ok && network.Op == "dial"
}

// A request whose backend is down goes to another one.
func ExampleNewProxy_retry() {
	green := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintln(w, "green got", r.Method, r.RequestURI)
	}))
	defer green.Close()
	backends := []split.Backend{
		{Name: "127.0.0.1:1", Weight: 90}, // nothing listens there
		{Name: green.Listener.Addr().String(), Weight: 10},
	}
	picker, err := split.New(backends, nil)
	if err != nil {
		log.Fatal(err)
	}

	transport := rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = 30 * time.Second // or a frozen backend would never fail
	handler := &retrier{backends: backends, picker: picker}
	for _, b := range backends {
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: b.Name})
		proxy.Transport = transport
		handler.proxies = append(handler.proxies, proxy)
	}

	w := httptest.NewRecorder()
	handler.ServeHTTP(w, httptest.NewRequest("GET", "/users", nil))
	fmt.Print(w.Code, " ", w.Body)
	// Output:
	// 200 green got GET /users
}
