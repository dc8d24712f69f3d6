package rewritehttp_test

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"time"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
)

// A retrier is a transport that picks an instance, and another one if that fails. It is for a
// ReverseProxy, which closes the request's body itself.
type retrier struct {
	instances []split.Backend // each Name is a host:port
	picker    *split.Picker
	once      http.RoundTripper
}

func (t *retrier) RoundTrip(r *http.Request) (*http.Response, error) {
	var failure error
	tried := make([]bool, len(t.instances))
	i, err := t.picker.Pick()
	for err == nil {
		tried[i] = true
		var res *http.Response
		res, failure = t.attempt(r, t.instances[i].Name)
		if failure == nil || !mayRepeat(r, failure) {
			return res, failure
		}
		i, err = t.picker.PickExcept(0, func(i int) bool { return tried[i] })
	}
	return nil, cmp.Or(failure, err)
}

func (t *retrier) attempt(r *http.Request, address string) (*http.Response, error) {
	out := r.Clone(r.Context())
	out.URL.Host = address
	if r.Body != nil {
		out.Body = io.NopCloser(r.Body) // a failed dial closes it, although nothing has been read
	}
	res, err := t.once.RoundTrip(out)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", address, err)
	}
	return res, nil
}

// mayRepeat reports whether a failed request cannot have been executed, or may be executed twice.
func mayRepeat(r *http.Request, failure error) bool {
	if r.Context().Err() != nil || errors.Is(failure, rewrite.ErrRefused) {
		return false
	}
	network, ok := errors.AsType[*net.OpError](failure)
	neverConnected := ok && network.Op == "dial"
	onlyReads := (r.Method == http.MethodGet || r.Method == http.MethodHead) && r.Body == nil
	return neverConnected || onlyReads
}

// The retrier stands before Transport, which runs the rules of each instance.
func ExampleTransport_retry() {
	green := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "%s %s%s\n", r.Method, r.Host, r.RequestURI)
	}))
	defer green.Close()
	instances := []split.Backend{
		{Name: "127.0.0.1:1", Weight: 90}, // nothing listens there
		{Name: green.Listener.Addr().String(), Weight: 10},
	}
	programs := map[string]*rewrite.Program{
		instances[0].Name: rewrite.MustCompile([]rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/blue")}}, nil),
		instances[1].Name: rewrite.MustCompile([]rewrite.Rule{{Hook: rewrite.Forward, Action: rewrite.AddPathPrefix("/green")}}, nil),
	}
	picker, err := split.New(instances, nil)
	if err != nil {
		log.Fatal(err)
	}
	rulesOf := func(r *http.Request) *rewrite.Program { return programs[r.URL.Host] }

	transport := rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = 30 * time.Second                     // or a frozen instance would never fail
	proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "users"}) // the retrier replaces the host
	proxy.Transport = &retrier{instances, picker, rewritehttp.Transport(rulesOf, transport)}

	w := httptest.NewRecorder()
	proxy.ServeHTTP(w, httptest.NewRequest("GET", "/users", nil))
	fmt.Print(w.Code, " ", w.Body)
	// Output:
	// 200 GET example.com/green/users
}
