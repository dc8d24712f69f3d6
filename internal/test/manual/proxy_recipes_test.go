package manual_test

// The manual's recipes for a proxy, and all of them together. Each also has a test of its own, in
// proxy_test.go or proxy_migration_test.go.

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"log"
	"maps"
	"net/http"
	"net/http/httputil"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/split"
	"github.com/readdress/readdress/split/splithttp"
)

// The recipe for a Unix socket is left out, because it needs another kind of backend. So is that for
// early answers, which is only for some routes, and fails the row of the ignored upload.
func TestTrafficThroughTheStackedRecipes(t *testing.T) {
	for name, p := range map[string]traffictest.Proxy{"plain": {}, "h2c": {H2C: true}} {
		p.New = func(t *testing.T, target *url.URL) http.Handler {
			proxy, err := proxyTo(target.String())
			require.NoError(t, err)
			setHeaders(proxy)
			handleErrors(proxy, proxy.ErrorHandler)
			addAlias(proxy)
			if p.H2C {
				speakH2C(proxy, new(http.Server))
			} else {
				adjustTransport(proxy, nil)
			}
			proxy.Transport = mounttest.WebDAV(proxy.Transport)

			mux := http.NewServeMux()
			proxies := addCanary(mux, target, target, target, passingOn)
			handler := behindBalancer(rewritehttp.Handler(nil, nil, withHostOf(target, mux)), proxy)
			for _, p := range proxies {
				*p = *proxy
			}
			return handler
		}
		t.Run(name, func(t *testing.T) { traffictest.Run(t, p) })
	}
}

func setHeaders(proxy *httputil.ReverseProxy) {
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		if pr.Out.Context().Err() != nil {
			return
		}
		maps.DeleteFunc(pr.Out.Header, func(name string, _ []string) bool { return strings.ContainsAny(name, "_.") })
		pr.Out.Header.Set("X-Script-Name", "/app")
	}
}

func withHostOf(target *url.URL, handler http.Handler) http.Handler {
	program := rewrite.MustCompile([]rewrite.Rule{{Action: rewrite.SetHost(target.Host)}}, nil)
	handler = rewritehttp.Handler(program, nil, handler)
	return handler
}

func handleErrors(proxy *httputil.ReverseProxy, yourErrorHandler func(http.ResponseWriter, *http.Request, error)) {
	answer := proxy.ErrorHandler
	proxy.ErrorHandler = func(w http.ResponseWriter, r *http.Request, err error) {
		if errors.Is(err, rewrite.ErrRefused) || r.Context().Err() != nil {
			answer(w, r, err)
			return
		}
		yourErrorHandler(w, r, err)
	}
}

func behindBalancer(mux http.Handler, proxy *httputil.ReverseProxy) http.Handler {
	balancers := netip.MustParsePrefix("192.0.2.0/24") // put their addresses here
	fromBalancer := func(r *http.Request) bool {
		peer, err := netip.ParseAddrPort(r.RemoteAddr)
		return err == nil && balancers.Contains(peer.Addr())
	}
	isHTTPS := func(r *http.Request) bool {
		proto := r.Header.Get("X-Forwarded-Proto")
		return fromBalancer(r) && (proto == "https" || proto == "wss") // Traefik sends wss for a WebSocket
	}
	trusting := rewritehttp.TrustHTTPS(mux, isHTTPS)
	thenRewriting(proxy, func(pr *httputil.ProxyRequest) {
		if fromBalancer(pr.In) && !isHTTPS(pr.In) {
			list := slices.Concat(pr.In.Header["X-Forwarded-For"], pr.Out.Header["X-Forwarded-For"])
			pr.Out.Header.Set("X-Forwarded-For", strings.Join(list, ", "))
			pr.Out.Header["X-Real-Ip"] = pr.In.Header["X-Real-Ip"]
			pr.Out.Header["X-Forwarded-Port"] = pr.In.Header["X-Forwarded-Port"]
		}
	})
	return trusting
}

func proxyTo(text string) (*httputil.ReverseProxy, error) {
	target, err := url.Parse(text)
	isHTTP := err == nil && (target.Scheme == "http" || target.Scheme == "https")
	if !isHTTP || target.Hostname() == "" || target.User != nil {
		return nil, errors.New("write the target like http://127.0.0.1:9001, without a user or password")
	}
	return rewritehttp.NewProxy(target), nil
}

func adjustTransport(proxy *httputil.ReverseProxy, roots *x509.CertPool) {
	transport := rewritehttp.NewProxyTransport()
	transport.ResponseHeaderTimeout = 30 * time.Second
	proxy.Transport = transport
	transport.TLSClientConfig = &tls.Config{RootCAs: roots}
}

func speakH2C(proxy *httputil.ReverseProxy, server *http.Server) {
	h2c := rewritehttp.NewProxyTransport()
	h2c.Protocols = new(http.Protocols)
	h2c.Protocols.SetUnencryptedHTTP2(true) // and no HTTP/1, so use it only for such backends
	proxy.Transport = h2c

	server.Protocols = new(http.Protocols)
	server.Protocols.SetUnencryptedHTTP2(true)
	server.Protocols.SetHTTP1(true)
}

func addAlias(proxy *httputil.ReverseProxy) {
	proxy.ModifyResponse = rewritehttp.ModifyResponse(func(res *http.Response) rewrite.Inverse {
		return rewritehttp.Inverse(res.Request, "shop.example:8080")
	})
}

// addCanary returns its proxies, which the caller can overwrite.
func addCanary(mux *http.ServeMux, first, second, third *url.URL, requireLogin func(http.Handler) http.Handler) []*httputil.ReverseProxy {
	backends := []split.Backend{{Name: "stable", Weight: 90}, {Name: "canary", Weight: 10}}
	picker, err := split.New(backends, &split.Options{Salt: split.Hash("checkout")})
	if err != nil {
		log.Fatal(err)
	}
	stable := []*httputil.ReverseProxy{rewritehttp.NewProxy(first), rewritehttp.NewProxy(second)}
	canary := []*httputil.ReverseProxy{rewritehttp.NewProxy(third)}
	pool := splithttp.Handler(picker, userOf, stable, canary)
	mux.Handle("/app/", rewritehttp.GuardExcept(rewritehttp.Mount("/app", pool), requireLogin, "/app/static/"))
	return append(stable, canary...)
}

// userOf takes the value of the session's cookie for the user's ID.
func userOf(r *http.Request) string {
	cookie, err := r.Cookie("sid")
	if err != nil {
		return ""
	}
	return cookie.Value
}
