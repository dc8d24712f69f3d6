package guard_test

// This file tests the parts of a request other than its URL by which a client could get past a guard.

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestConnectionHidesNoHeaderFromAGuard(t *testing.T) {
	header := []string{"Cookie", "session=ann", "X-Tenant", "bank", "Keep-Alive", "timeout=5", "Connection", "X-Tenant, Keep-Alive"}
	r := serve(byService)
	require.Equal(t, 200, r.get(outsider, "/", header...).Code)
	for _, got := range []http.Header{r.asked.Header, r.forwarded.Header} {
		assert.Equal(t, "bank", got.Get("X-Tenant"))
		assert.Empty(t, got.Get("Keep-Alive"))
		assert.Empty(t, got.Get("Connection"))
	}
	r = serve(nil)
	require.Equal(t, 200, r.get(outsider, "/", header...).Code)
	assert.Empty(t, r.forwarded.Header.Get("X-Tenant"), "an open route removes it")
}

func TestConnectionRemovesNoHeaderBehindAnyPolicy(t *testing.T) {
	for _, policy := range []string{onlyOffice, perHour(5), `{opaque: {name: a}, handled: true}`, `{header_block: {header: X-Tenant, values: [shop]}}`} {
		r := serveFile(t, `[{upstream: "x:1", policies: [`+policy+`]}]`)
		require.Equal(t, 200, r.get(insider, "/", "X-Tenant", "bank", "Connection", "X-Tenant").Code, policy)
		assert.Equal(t, "bank", r.forwarded.Header.Get("X-Tenant"), policy)
	}
}

func TestAMethodIsAlsoReadInCapitals(t *testing.T) {
	const refusal = "if ($request_method = DELETE) { return 403; }\n"
	r := new(rig).load(
		newIngress("orders", "nginx", values{"configuration-snippet": refusal}, "/orders"),
		newIngress("old", "nginx", values{"configuration-snippet": refusal + "rewrite ^/old/(.*)$ /$1 last;"}, "/old"),
		newIngress("moved", "nginx", values{"configuration-snippet": "rewrite ^/moved/(.*)$ /$1 last;"}, "/moved"),
		newIngress("web", "nginx", nil),
		newIngress("web", "nginx", values{"allowlist-source-range": office}, "/admin"),
	)
	for request, want := range map[string]int{
		"DELETE /orders/7": 403, "delete /orders/7": 400, "Delete /orders/7": 400, "delete //orders/7": 400,
		"delete /old/7": 400, "delete /moved/orders/7": 400,
		"delete /news": 200, "patch /orders/7": 200, "patch /old/7": 200, "delete /moved/news": 200,
	} {
		method, path, _ := strings.Cut(request, " ")
		assert.Equal(t, want, r.do(httptest.NewRequest(method, "http://h"+path, nil)).Code, request)
	}
}

func TestAMethodInLowerCaseCountsAgainstTheLimitOfItsCapitals(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"},
  {path: /login, when: {methods: [POST]}, upstream: "x:1", policies: [{rate_limit: {requests: 1, seconds: 3600, burst: 1, status: 429}}]}]`)
	assert.Equal(t, 200, r.do(httptest.NewRequest("post", "/login", nil)).Code)
	assert.Equal(t, 429, r.do(httptest.NewRequest("post", "/login", nil)).Code)
}

func TestAClientCannotSetAHeaderThatAnUnsupportedDirectiveWouldReplace(t *testing.T) {
	for _, c := range []struct{ header, ofNginx, ofHAProxy, want string }{
		{"X-User", "$remote_user", "%[http_auth_user]", ""},
		{"X-User", `"${remote_user}@shop"`, "%[ssl_c_s_dn(cn)]@shop", ""},
		{"X-Country", "$geoip2_city_country_code", "%[src,map_ip(/geo.map)]", ""},
		{"X-User", `"$http_x_user:$other"`, "%[req.hdr(X-User),lower]", "root"},
		{"Cookie", "$other", "%[var(txn.cookie)]", "root"},
	} {
		snippet := fmt.Sprintf("proxy_set_header %s %s;", c.header, c.ofNginx)
		for _, in := range []struct{ class, key, text string }{
			{"nginx", "configuration-snippet", snippet},
			{"nginxorg", "nginx.org/location-snippets", snippet},
			{"haproxy", "haproxy.org/request-set-header", c.header + " " + c.ofHAProxy},
			{"haproxy", "haproxy.org/backend-config-snippet", "http-request set-header " + c.header + " " + c.ofHAProxy},
		} {
			r := new(rig).load(newIngress("web", in.class, values{in.key: in.text}))
			require.Equal(t, 200, r.get(outsider, "/", c.header, "root").Code, in)
			assert.Equal(t, c.want, r.forwarded.Header.Get(c.header), in)
		}
	}
}

func TestAResponseFromBehindAGuardIsPrivate(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: /admin, upstream: "x:1", policies: [`+onlyOffice+`]}, {path: /search, upstream: "x:1", policies: [`+perHour(5)+`]}]`)
	for path, want := range map[string]string{"/admin": "private", "/search": "", "/": ""} {
		assert.Equal(t, want, r.get(insider, path).Header().Get("Cache-Control"), path)
	}
}

func TestVaryNamesTheHeadersThatChooseTheRoute(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: /shop, upstream: "x:1"},
		{path: /shop, upstream: "y:1", priority: 1, when: {headers: [{name: x-beta, value: "1"}]}},
		{path: /shop, upstream: "z:1", priority: 2, when: {cookies: [{name: beta, value: "1"}]}}]`)
	assert.Equal(t, "X-Beta, Cookie", r.get(outsider, "/shop").Header().Get("Vary"))
	assert.Equal(t, "X-Beta, Cookie", r.get(outsider, "/shop", "X-Beta", "1").Header().Get("Vary"))
	assert.Empty(t, r.get(outsider, "/news").Header().Get("Vary"))
}

// The server fills in the trailers when the body ends, including those that a guard has removed.
func TestAWithheldHeaderIsNoTrailerAfterTheBodyHasBeenRead(t *testing.T) {
	entry := ingress.Entry{
		Backends: []ingress.Backend{{Upstream: "x:1", Weight: 1}},
		Policies: policy.List{{Spec: &policy.Access{Withhold: []string{"X-User"}}}},
	}
	s, _ := site.New([]ingress.Entry{entry}, &site.Options{Guard: guard.New(nil)})
	var trailers []string
	proxy := httptest.NewServer(sitehttp.New(s, &sitehttp.Options{
		Middleware: func(_ *site.Route, next http.Handler) http.Handler {
			return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
				io.Copy(io.Discard, req.Body)
				next.ServeHTTP(w, req)
			})
		},
		Transport: transport(func(_ http.ResponseWriter, req *http.Request) { trailers = slices.Collect(maps.Keys(req.Trailer)) }),
	}))
	defer proxy.Close()

	req, err := http.NewRequest("POST", proxy.URL, io.MultiReader(strings.NewReader("x")))
	require.NoError(t, err)
	req.Trailer = http.Header{"X-User": {"boss"}, "X_user": {"boss"}, "Sum": {"1"}}
	res, err := proxy.Client().Do(req)
	require.NoError(t, err)
	res.Body.Close()
	proxy.Close() // it waits for the handler
	assert.Equal(t, []string{"Sum"}, trailers)
}
