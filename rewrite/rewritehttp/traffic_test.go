package rewritehttp_test

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/readdress/readdress/internal/test/traffictest"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// runTraffic runs the table on what around makes of a NewProxy, with both protocols to the backend.
func runTraffic(t *testing.T, around func(*testing.T, *httputil.ReverseProxy) http.Handler) {
	for name, h2c := range map[string]bool{"to HTTP1": false, "to HTTP2": true} {
		transport := rewritehttp.NewProxyTransport()
		transport.Protocols = traffictest.Protocols(h2c)
		newHandler := func(t *testing.T, target *url.URL) http.Handler {
			proxy := rewritehttp.NewProxy(target)
			proxy.Transport = transport
			return around(t, proxy)
		}
		t.Run(name, func(t *testing.T) { traffictest.Run(t, traffictest.Proxy{New: newHandler, H2C: h2c}) })
	}
}

func TestTrafficThroughAMountedProxy(t *testing.T) {
	runTraffic(t, func(_ *testing.T, proxy *httputil.ReverseProxy) http.Handler { return rewritehttp.Mount("/app", proxy) })
}
