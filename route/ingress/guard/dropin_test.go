package guard_test

import (
	"encoding/base64"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// dropIn returns a rig that takes the place of ingress-nginx, with config as the controller's
// ConfigMap. Any other object that is looked up is a ConfigMap for auth-proxy-set-headers.
func dropIn(config values, list ...*ingress.Ingress) *rig {
	r := &rig{mode: ingress.Compat, dropIn: true, config: map[string]values{"nginx": config}}
	r.cluster = &ingress.Cluster{Object: func(ref ingress.ObjectRef) ([]byte, bool) {
		return []byte(`{"data": {"Team": "blue", "Theme": "$cookie_theme", "Accept": ""}}`), true
	}}
	return r.load(list...)
}

func web(annotations values, paths ...string) *ingress.Ingress {
	return newIngress("web", "nginx", annotations, paths...)
}

func TestBlockListsOfTheConfigMapApplyToEveryIngress(t *testing.T) {
	config := values{"block-cidrs": "203.0.113.0/24", "block-user-agents": `~*crawler, Spider, "Bad Bot", ~^v\d`, "block-referers": "spam"}
	r := dropIn(config, web(nil), newIngress("api", "nginx", nil, "/api"))
	for _, path := range []string{"/", "/api"} {
		for agent, want := range map[string]int{"a CRAWLER": 403, "spider": 403, "Spiders": 200, "Bad Bot": 403, "v1": 403, "V1": 200} {
			assert.Equal(t, want, r.get(insider, path, "User-Agent", agent).Code, agent)
		}
		assert.Equal(t, 403, r.get(insider, path, "Referer", "ham", "Referer", "spam").Code)
		assert.Equal(t, 403, r.get(outsider, path).Code)
	}
	for _, list := range []string{"~(?!x)", "two words", ","} {
		assert.Equal(t, 503, dropIn(values{"block-referers": list}, web(nil)).get(insider, "/").Code, list)
	}
}

func TestAuthServiceGetsTheConfiguredHeaders(t *testing.T) {
	in := web(with(byService, values{"auth-proxy-set-headers": "shop/headers", "auth-snippet": "proxy_set_header X-Forwarded-Host $host;"}))
	for allowed, want := range (values{"true": "h", "false": ""}) {
		r := dropIn(values{"allow-snippet-annotations": allowed, "annotations-risk-level": "Critical"}, in)
		r.get(insider, "/", "Team", "red", "Cookie", "theme=dark", "Accept", "*/*")
		assert.Subset(t, r.asked.Header, http.Header{"Team": {"blue"}, "Theme": {"dark"}})
		assert.NotContains(t, r.asked.Header, "Accept")
		assert.Equal(t, want, r.asked.Header.Get("X-Forwarded-Host"))
	}
	foreign := web(with(byService, values{"auth-proxy-set-headers": "other/headers"}))
	assert.Equal(t, 503, dropIn(nil, foreign).get(insider, "/").Code)
	assert.Equal(t, 401, dropIn(values{"allow-cross-namespace-resources": "true"}, foreign).get(insider, "/").Code)
}

func TestAuthAnswerIsReusedOnlyForTheSameKeyRouteAndHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := dropIn(nil, web(values{
			"auth-url": "http://auth/", "auth-response-headers": "X-User", "server-alias": "alias",
			"auth-cache-key": "$remote_user$http_a$http_b", "auth-cache-duration": "401 1s, 200 1m 30s",
		}, "/", "/admin"))
		extra := http.Header{"X-User": {"ann"}}
		r.service = func(w http.ResponseWriter, _ *http.Request) { maps.Copy(w.Header(), extra) }
		// asks sends a request, and reports whether the authentication service was asked.
		asks := func(target string, header ...string) bool {
			require.Equal(t, 200, r.get(insider, target, header...).Code)
			return r.asked != nil
		}
		assert.True(t, asks("/", "A", "xy"))
		time.Sleep(89 * time.Second)
		assert.False(t, asks("/other", "A", "xy"))
		assert.Equal(t, "ann", r.forwarded.Header.Get("X-User"))
		assert.True(t, asks("/", "A", "x", "B", "y"))
		assert.True(t, asks("/", "A", "xy", "Authorization", ann))
		assert.True(t, asks("/admin", "A", "xy"))
		assert.True(t, asks("http://alias/", "A", "xy"))
		time.Sleep(time.Second)
		for _, extra = range []http.Header{{"Set-Cookie": {"a=b"}}, {"Cache-Control": {"No-Store"}}, {"Cache-Control": {"max-age=0"}}, {"Vary": {"Cookie"}}, nil} {
			assert.True(t, asks("/", "A", "xy"), extra)
		}
	})
}

func TestAuthCookiesAreSetOnlyOnSuccessByDefault(t *testing.T) {
	for _, test := range []struct {
		always string
		status int
		want   []string
	}{{"", 200, []string{"a=b", "cart=1"}}, {"", 401, nil}, {"true", 401, []string{"a=b"}}} {
		r := dropIn(nil, web(with(byService, values{"auth-always-set-cookie": test.always})))
		r.service = func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Set-Cookie", "a=b")
			w.WriteHeader(test.status)
		}
		assert.Equal(t, test.want, r.get(insider, "/").Header()["Set-Cookie"])
	}
}

func TestUnknownPathOfAGuardedIngressAsksForALoginBefore404(t *testing.T) {
	r := dropIn(nil, web(byService, "/app"), newIngress("younger", "nginx", values{"use-regex": "true"}, "/.*.css"))
	assert.Equal(t, 401, r.get(insider, "/").Code)
	assert.Equal(t, 404, r.get(insider, "/", "Cookie", "session=ann").Code)
	assert.Equal(t, 200, r.get(insider, "/a.css").Code)
}

func TestDropInAcceptsPlainPasswordsButNoEmptyHash(t *testing.T) {
	r := dropIn(nil, web(values{"auth-type": "basic", "auth-secret": "lenient"}))
	for login, want := range map[string]int{"ann:sesame": 200, "ann:{PLAIN}sesame": 401, "bob:": 401} {
		assert.Equal(t, want, r.get(insider, "/", "Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(login))).Code, login)
	}
}

func TestClientCannotSendAnAuthResponseHeaderAsATrailer(t *testing.T) {
	r, req := serve(with(byService, values{"auth-response-headers": "X-User"})), httptest.NewRequest("POST", "http://h/", strings.NewReader("x"))
	req.ContentLength, req.Header["Cookie"], req.Trailer = -1, []string{"session=ann"}, http.Header{"X-User": {"boss"}, "Sum": {"1"}}
	require.Equal(t, 200, r.do(req).Code)
	assert.Equal(t, []string{"Sum"}, slices.Collect(maps.Keys(r.forwarded.Trailer)))
}

func TestPassthroughIsUsedOnlyIfItSkipsNoGuard(t *testing.T) {
	host := func(list ...*ingress.Ingress) (h nginx.Host) {
		r := dropIn(nil)
		opts := r.loaderOptions()
		opts.Enforce = guard.New(r.options()).Enforce
		opts.OnNginxHost = func(found nginx.Host) { h = found }
		objects := dialects.Objects{Ingresses: list}
		objects.Dispatch(nil, opts)
		return h
	}
	on, ranges := values{"ssl-passthrough": "true"}, values{"allowlist-source-range": office}
	h := host(web(with(on, ranges)))
	assert.Equal(t, "web", h.Passthrough.Service.Name)
	assert.True(t, h.Admits(netip.MustParseAddrPort(insider).Addr()))
	assert.False(t, h.Admits(netip.MustParseAddrPort(outsider).Addr()))
	assert.Nil(t, host(web(on, "/app")).Passthrough)
	assert.Nil(t, host(web(with(on, byService))).Passthrough)
	assert.Nil(t, host(web(on), newIngress("admin", "nginx", ranges, "/admin")).Passthrough)
}
