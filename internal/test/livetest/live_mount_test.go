package livetest

import (
	"fmt"
	"net"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/mounttest"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// With its defaults, nginx builds a redirect from the client's host name and its own port.
func TestLiveMountedProxyBeforeNginx(t *testing.T) {
	addr := live.ReserveAddr(t)
	startNginx(t, addr, fmt.Sprintf("server {\nlisten %s;\nroot %s;\nautoindex on;\nlocation = /old { return 302 /docs/a.txt; }\n}\n", addr, mounttest.Folder(t)))
	_, port, _ := net.SplitHostPort(addr)
	upstream := &url.URL{Scheme: "http", Host: "localhost:" + port} // not the client's name, so that only the port is the same
	for _, hasModifyResponse := range []bool{false, true} {
		proxy := &httputil.ReverseProxy{Rewrite: func(pr *httputil.ProxyRequest) { rewritehttp.SetUpstream(pr, upstream) }}
		if hasModifyResponse {
			proxy.ModifyResponse = rewritehttp.ModifyResponse(nil)
		}
		// Even at the root, a proxy needs a Handler to hide the port of nginx.
		mounttest.Browse(t, rewritehttp.Handler(nil, nil, proxy),
			mounttest.Visit{Target: "/docs", Shows: `href="a.txt"`},
			mounttest.Visit{Target: "/old", Shows: "0123456789"},
		)
	}
}

// Both servers redirect /docs to an absolute URL. nginx writes its own port, and so does Apache if it is told to.
func TestLiveNewProxyBeforeNginxAndApache(t *testing.T) {
	nginx, apache := live.ReserveAddr(t), live.ReserveAddr(t)
	const text = "0123456789"
	startNginx(t, nginx, fmt.Sprintf("server {\nlisten %s;\nlocation = /docs { return 301 /docs/; }\nlocation /docs/ { return 200 %s; }\n}\n", nginx, text))
	startApache(t, apache, "UseCanonicalPhysicalPort On\nRewriteEngine On\nRewriteRule ^/docs$ /docs/ [R=301]\nErrorDocument 404 "+`"page `+text+`"`+"\n")
	for _, addr := range []string{nginx, apache} {
		_, port, _ := net.SplitHostPort(addr)
		proxy := rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: "localhost:" + port})
		mounttest.Browse(t, proxy, mounttest.Visit{Target: "/docs", Shows: text})
	}
}

func TestLiveHiddenDotsStayBelowTheTargetOnNginx(t *testing.T) {
	addr := live.ReserveAddr(t)
	nginx := startNginx(t, addr, fmt.Sprintf("server {\nlisten %s;\nreturn 200 \"echo $uri\";\n}\n", addr))
	front := httptest.NewServer(rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: addr, Path: "/public"}))
	defer front.Close()
	proxy := &server{t: t, addr: front.Listener.Addr().String()}
	for _, target := range []string{"/..%2Fsecret", "//%2e%2e%2fsecret", "/.%2F..%2Fsecret", "/guide/..%2F..%2Fsecret"} {
		assert.Equal(t, "/secret", nginx.answer("shop.example", "/public"+target))
		assert.Equal(t, "400", proxy.answer("shop.example", target))
	}
	assert.Equal(t, "/public/img/a.png", proxy.answer("shop.example", "/img%2Fa.png"))
}
