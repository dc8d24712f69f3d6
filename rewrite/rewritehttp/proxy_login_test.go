package rewritehttp_test

// Logins by NTLM, whose two messages have to share a connection.

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

const ntlmSignature = "NTLMSSP\x00"

// ntlmMessage returns credentials of the type 1 or 3, with a name in place of the real contents.
func ntlmMessage(kind byte, name string) string {
	return "NTLM " + base64.StdEncoding.EncodeToString([]byte(ntlmSignature+string([]byte{kind, 0, 0, 0})+name))
}

// An ntlmConnection is what a backend knows of one connection.
type ntlmConnection struct{ challenged, user string }

func (c *ntlmConnection) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(r.Header.Get("Authorization"), "NTLM "))
	if message, ok := strings.CutPrefix(string(token), ntlmSignature); ok {
		kind, name := message[0], message[4:]
		switch {
		case kind == 1:
			*c = ntlmConnection{challenged: name}
		case name == c.challenged:
			*c = ntlmConnection{user: name}
		}
	}
	if c.user == "" {
		w.WriteHeader(http.StatusUnauthorized)
	}
	io.WriteString(w, c.user)
}

// ntlmBackend returns a server that has not been started.
func ntlmBackend(t *testing.T) *httptest.Server {
	type key struct{}
	backend := httptest.NewTestServer(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Context().Value(key{}).(*ntlmConnection).ServeHTTP(w, r)
	}))
	backend.Config.ConnContext = func(ctx context.Context, _ net.Conn) context.Context {
		return context.WithValue(ctx, key{}, new(ntlmConnection))
	}
	return backend
}

func TestALoginThatCannotReserveAConnectionUsesTheSharedOnes(t *testing.T) {
	for _, h2c := range []bool{false, true} {
		backend, transport := ntlmBackend(t), rewritehttp.NewProxyTransport()
		backend.Config.Protocols, transport.Protocols = traffictest.Protocols(h2c), traffictest.Protocols(h2c)
		backend.Start()
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: backend.Listener.Addr().String()})
		proxy.Transport = transport
		for i, step := range []struct {
			kind byte
			want string
		}{{1, "401"}, {3, "ann"}} {
			r := requestWith(http.Header{"Authorization": {ntlmMessage(step.kind, "ann")}}, "")
			r.RemoteAddr, r.Close = fmt.Sprint("192.0.2.1:", i), !h2c // as from nginx
			assert.Equal(t, step.want, outcome(proxy, r), h2c)
		}
	}
}

func TestLoginsThatOverlapSucceedAndAreNotShared(t *testing.T) {
	for _, isHTTPS := range []bool{false, true} {
		backend := ntlmBackend(t)
		transport := rewritehttp.NewProxyTransport()
		if isHTTPS {
			backend.EnableHTTP2, backend.TLS = true, &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
			backend.StartTLS()
			transport.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool()}
			transport.TLSClientConfig.RootCAs.AddCert(backend.Certificate())
		} else {
			backend.Start()
		}
		target, _ := url.Parse(backend.URL)
		proxy := rewritehttp.NewProxy(target)
		proxy.Transport = transport
		front := serve(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			r.RemoteAddr = "192.0.2.1:0" // as a middleware for a load balancer sets it
			proxy.ServeHTTP(w, r)
		}))
		connect := func() func(credentials string) string {
			client := new(http.Transport)
			t.Cleanup(client.CloseIdleConnections)
			return func(credentials string) string {
				r, _ := http.NewRequest("POST", "http://"+front, strings.NewReader("order"))
				r.Header.Set("Authorization", credentials)
				res, err := client.RoundTrip(r)
				require.NoError(t, err)
				defer res.Body.Close()
				page, _ := io.ReadAll(res.Body)
				return fmt.Sprint(res.StatusCode, " ", string(page))
			}
		}
		ann, bob, stranger := connect(), connect(), connect()
		for range 3 {
			assert.Equal(t, "401 ", stranger(""))
			ann(ntlmMessage(1, "ann"))
			bob(ntlmMessage(1, "bob"))
			assert.Equal(t, "401 ", stranger(ntlmMessage(3, "ann")))
			assert.Equal(t, "200 ann", ann(ntlmMessage(3, "ann")))
			assert.Equal(t, "200 bob", bob(ntlmMessage(3, "bob")))
		}
	}
}

func TestALoginThatTheCallerAddsLaterIsNotShared(t *testing.T) {
	proxy := quietProxy(backendOf(t, func(w http.ResponseWriter, r *http.Request) { io.WriteString(w, r.RemoteAddr) }))
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		if pr.In.URL.Path == "/login" {
			pr.Out.Header.Set("Authorization", "Negotiate YIIB")
		}
	}
	assert.NotEqual(t, outcome(proxy, read(t, "GET /login")), outcome(proxy, read(t, "GET /")))
}

func TestAnUnfinishedLoginHoldsOneConnectionForTenSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var open atomic.Int32
		transport := rewritehttp.NewProxyTransport()
		transport.DialContext = func(context.Context, string, string) (net.Conn, error) {
			near, far := net.Pipe()
			open.Add(1)
			go func() {
				defer open.Add(-1)
				requests := bufio.NewReader(far)
				for r, err := http.ReadRequest(requests); err == nil; r, err = http.ReadRequest(requests) {
					fmt.Fprintf(far, "HTTP/1.1 %s No\r\nContent-Length: 2\r\n\r\nno", r.URL.Path[1:])
				}
			}()
			return near, nil
		}
		proxy := rewritehttp.NewProxy(anyTarget)
		proxy.Transport = transport
		first, second := new(net.TCPAddr), new(net.TCPAddr)
		openAfter := func(status string, connection net.Addr) int32 {
			r := httptest.NewRequestWithContext(context.WithValue(t.Context(), http.LocalAddrContextKey, connection), "GET", "/"+status, nil)
			r.RemoteAddr = time.Now().String() // a middleware may let the client choose it
			r.Header.Set("Authorization", ntlmMessage(1, "ann"))
			outcome(proxy, r)
			synctest.Wait()
			return open.Load()
		}
		assert.EqualValues(t, 0, openAfter("200", first))
		for range 5 {
			assert.EqualValues(t, 1, openAfter("401", first))
			time.Sleep(9 * time.Second)
		}
		assert.EqualValues(t, 2, openAfter("401", second))
		time.Sleep(10 * time.Second)
		synctest.Wait()
		assert.Zero(t, open.Load())
	})
}
