package rewritehttp_test

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
)

// copyingProxies returns a function that makes proxies to a backend which answers with its path and the Destination.
func copyingProxies(t *testing.T) (to func(base string) *httputil.ReverseProxy, address string) {
	backend := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		io.WriteString(w, r.URL.EscapedPath()+" to "+strings.Join(r.Header["Destination"], " and "))
	}))
	t.Cleanup(backend.Close)
	address = backend.Listener.Addr().String()
	return func(base string) *httputil.ReverseProxy {
		return rewritehttp.NewProxy(&url.URL{Scheme: "http", Host: address, Path: base})
	}, address
}

func copyTo(t *testing.T, h http.Handler, line string, destinations ...string) string {
	r := read(t, line)
	r.Header["Destination"] = destinations
	return outcome(h, r)
}

func settingHeader(proxy *httputil.ReverseProxy, name, value string) http.Handler {
	prepare := proxy.Rewrite
	proxy.Rewrite = func(pr *httputil.ProxyRequest) {
		prepare(pr)
		pr.Out.Header.Set(name, value)
	}
	return proxy
}

func TestADestinationGetsTheRewritesOfItsRequest(t *testing.T) {
	to, address := copyingProxies(t)
	mount, tenant, plain := rewritehttp.Mount, to("/t/acme"), to("")
	byHand := &httputil.ReverseProxy{Transport: rewritehttp.NewProxyTransport(), ErrorHandler: tenant.ErrorHandler}
	byHand.Rewrite = func(pr *httputil.ProxyRequest) {
		rewritehttp.SetUpstream(pr, &url.URL{Scheme: "http", Host: address, Path: "/t/acme"})
	}
	behindBalancer := rewritehttp.TrustHTTPS(mount("/a", mount("/dav", tenant)), func(*http.Request) bool { return true })
	byExpression := rewritehttp.Handler(rules(rewrite.ReplacePathRegex("^/(dav|files)/(.*)", "/t/acme/$2")), nil, rewritehttp.Public(plain))
	mapsItself := editing(plain, func(r *http.Request) { r.Header.Set("Destination", "/dav/b") })
	overriding := editing(tenant, func(r *http.Request) { r.Method = "MOVE" })
	for i, c := range []struct {
		handler                 http.Handler
		line, destination, want string
	}{
		{tenant, "COPY /a", "http://shop.example/t/globex/x", "/t/acme/a to http://shop.example/t/acme/t/globex/x"},
		{tenant, "move /a", "/b", "/t/acme/a to /t/acme/b"},
		{tenant, "COPY /a", "t/globex/x", "400"},
		{tenant, "COPY /a", "/../globex/x", "400"},
		{tenant, "COPY /a", "/b#/../../globex/x", "400"},
		{tenant, "COPY /a", "//shop.example/b", "400"},
		{byExpression, "COPY /dav/a", "/t/globex/x", "400"},
		{byHand, "COPY /a", "t/globex/x", "400"},
		{tenant, "COPY /a", "http://other.example/b", "400"},
		{tenant, "POST /a", "queue", "/t/acme/a to queue"},
		{byHand, "COPY /a", "/b", "/t/acme/a to /t/acme/b"},
		{mount("/dav", overriding), "POST /dav/a", "/t/globex/x", "400"},
		{mount("/t/acme", tenant), "COPY /t/acme/a", "/t/globex/x", "400"},
		{behindBalancer, "COPY /a/dav/a", "https://shop.example/a/dav/b", "/t/acme/a to http://shop.example/t/acme/b"},
		{behindBalancer, "COPY /a/dav/a", "/dav/b", "400"},
		{rewritehttp.Handler(forwardRules(rewrite.AddPathPrefix("/v2")), nil, tenant), "COPY /a", "/b", "/v2/t/acme/a to /v2/t/acme/b"},
		{rewritehttp.Handler(rules(rewrite.SetPath("/fixed")), nil, plain), "COPY /a", "/b", "400"},

		// There is no folder to leave.
		{plain, "COPY /a", "https://other.example/b", "/a to https://other.example/b"},
		{mount("/dav", plain), "COPY /dav/a", "/dav/dav/b", "/a to /dav/b"},
		{mount("/dav", plain), "COPY /dav/a", "stew?rev=1", "/a to stew?rev=1"},
		{mount("/dav", plain), "COPY /dav/a", "/photos/stew", "/a to /photos/stew"},

		// A handler has edited the path.
		{http.StripPrefix("/dav", to("/dav")), "MOVE /dav/a", "/dav/b", "/dav/a to /dav/b"},
		{mount("/m", http.StripPrefix("/dav", tenant)), "MOVE /m/dav/a", "/m/dav/b", "400"},
		{mount("/dav", tenant), "MOVE /dav/a%20|", "/dav/b", "/t/acme/a%20%7C to /t/acme/b"},

		// The program has changed the header.
		{mount("/dav", mapsItself), "COPY /dav/a", "/dav/dav/b", "/a to /dav/b"},
		{settingHeader(to("/t/acme"), "Destination", "/trash/a"), "MOVE /a", "/b", "/t/acme/a to /trash/a"},

		// The backend is told its prefix.
		{mount("/dav", rewritehttp.Public(plain)), "MOVE /dav/a", "/dav/b", "/a to /dav/b"},
		{mount("/dav", settingHeader(to(""), "X-Script-Name", "/dav")), "MOVE /dav/a", "/dav/b", "/a to /dav/b"},
		{mount("/dav", rewritehttp.Public(tenant)), "MOVE /dav/a", "/t/acme/b", "/t/acme/a to /t/acme/b"},
		{mount("/dav", rewritehttp.Public(tenant)), "MOVE /dav/a", "/t/globex/x", "400"},
		{mount("/dav", rewritehttp.Public(tenant)), "MOVE /dav/a", "/t/acme/..;/globex/x", "400"},
		{settingHeader(to("/t/acme"), "X-Script-Name", "/dav"), "MOVE /a", "/t/acme-2/x", "400"},
	} {
		assert.Equal(t, c.want, copyTo(t, c.handler, c.line, c.destination), "row %d", i)
	}
	assert.Equal(t, "/t/acme/a to /t/acme/b and /t/acme/c", copyTo(t, tenant, "COPY /a", "/b", "/c"))
}

func TestNoDestinationLeavesTheFolderOfItsTarget(t *testing.T) {
	to, _ := copyingProxies(t)
	random, tenant := testseed.Rand(t, 3, 4), to("/t/acme")
	pieces := []string{"/t/acme", "/t/globex", "/dav", "/x", "/", "..", "/..", "%2e", "%2F", `\`, ";", "?", "#", "@"}
	decode := strings.NewReplacer("%2e", ".", "%2F", "/", `\`, "/", "%5C", "/").Replace
	origin, parameters := regexp.MustCompile(`^http://[^/?#]*`), regexp.MustCompile(`;[^/]*`)
	for range 1500 {
		var h http.Handler = tenant
		prefix, stack := "", ""
		for range random.IntN(4) {
			layer := random.IntN(5)
			switch stack += fmt.Sprint(layer); layer {
			case 0:
				h, prefix = rewritehttp.Mount("/dav", h), "/dav"+prefix
			case 1:
				h, prefix = behindRules(h, rewrite.TrimPathPrefix("/t/acme")), "/t/acme"+prefix
			case 2:
				h = rewritehttp.Handler(rules(rewrite.SetHost("web")), nil, h)
			case 3:
				h = rewritehttp.Handler(nil, nil, h)
			case 4:
				h = rewritehttp.Public(h)
			}
		}
		if !strings.Contains(stack, "4") {
			require.Regexp(t, `^/t/acme/a to http://[a-z.]+/t/acme/b$`, copyTo(t, h, "COPY "+prefix+"/a", "http://shop.example"+prefix+"/b"), stack)
		}
		value := []string{"", "http://shop.example"}[random.IntN(2)] + []string{"", prefix}[random.IntN(2)]
		for range random.IntN(6) {
			value += pieces[random.IntN(len(pieces))]
		}
		if got := copyTo(t, h, "COPY "+prefix+"/a", value); got != "400" {
			_, sent, _ := strings.Cut(got, " to ")
			sent = origin.ReplaceAllString(sent, "")
			sent = sent[:strings.IndexAny(sent+"?", "?#")]
			require.Regexp(t, `^/t/acme(/|$)`, path.Clean(parameters.ReplaceAllString(decode(sent), "")), "%q through %s", value, stack)
		}
	}
}
