package e2e

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRewrites(t *testing.T) {
	ns := newNamespace(t, "web")
	annotations := values{"rewrite-target": "/$2", "upstream-vhost": "inner.test", "x-forwarded-prefix": "/api"}
	remove := ns.ingress("shop", spec{path: "/api(/|$)(.*)", annotations: annotations})
	r := start(t)
	got := r.expect("200 web /users?page=2", "http://shop.test/api/users?page=2").echo
	assert.Equal(t, "inner.test", got.Host)
	assert.Equal(t, "/api", got.Header.Get("X-Forwarded-Prefix"))
	assert.Equal(t, "shop.test", got.Header.Get("X-Forwarded-Host"))
	r.expect("200 web /", "http://shop.test/api")
	r.expect("404", "http://shop.test/apiary")

	annotations["rewrite-target"] = "/v2/$2"
	ns.ingress("shop", spec{path: "/api(/|$)(.*)", annotations: annotations})
	r.await("200 web /v2/users", "http://shop.test/api/users")
	remove()
	r.await("404", "http://shop.test/api/users")
}

func TestRedirects(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("moved", spec{annotations: values{"permanent-redirect": "https://new.test/", "permanent-redirect-code": "308"}})
	ns.ingress("away", spec{annotations: values{"temporal-redirect": "https://status.test/down"}})
	ns.ingress("secure", spec{annotations: values{"force-ssl-redirect": "true"}})
	ns.ingress("bare", spec{annotations: values{"from-to-www-redirect": "true"}})
	ns.ingress("root", spec{path: "/app", annotations: values{"app-root": "/app"}})
	r := start(t)
	r.expect("308 https://new.test/", "http://moved.test/x")
	r.expect("302 https://status.test/down", "http://away.test/x")
	r.expect("308 https://secure.test/x?y", "http://secure.test/x?y")
	r.expect("308 http://bare.test:80/x", "http://www.bare.test/x")
	r.expect("302 http://root.test/app", "http://root.test/")
	r.expect("200 web /app", "http://root.test/app")
}

// tally counts the answers to n requests.
func (r *replica) tally(n int, url string) map[string]int {
	counts := make(map[string]int)
	for range n {
		counts[r.send("GET", url).String()]++
	}
	return counts
}

func TestCanary(t *testing.T) {
	ns := newNamespace(t, "web", "next")
	ns.ingress("shop", spec{})
	ns.ingress("canary", spec{host: "shop.test", service: "next", annotations: values{
		"canary": "true", "canary-weight": "20", "canary-by-header": "X-Canary", "canary-by-cookie": "canary",
	}})
	r := start(t)
	assert.Equal(t, map[string]int{"200 web /": 80, "200 next /": 20}, r.tally(100, "http://shop.test/"))
	for range 5 {
		r.expect("200 next /", "http://shop.test/", "X-Canary: always")
		r.expect("200 next /", "http://shop.test/", "Cookie: canary=always")
		r.expect("200 web /", "http://shop.test/", "X-Canary: never", "Cookie: canary=always")
	}
}

func TestCORS(t *testing.T) {
	const allowed = "Access-Control-Allow-Origin"
	newNamespace(t, "web").ingress("api", spec{annotations: values{
		"enable-cors": "true", "cors-allow-origin": "https://a.test, https://b.test", "cors-allow-methods": "PUT",
	}})
	r := start(t)
	assert.Equal(t, "https://b.test", r.expect("200 web /", "http://api.test/", "Origin: https://b.test").Header.Get(allowed))
	assert.Empty(t, r.expect("200 web /", "http://api.test/", "Origin: https://c.test").Header.Get(allowed))
	preflight := r.send("OPTIONS", "http://api.test/", "Origin: https://a.test", "Access-Control-Request-Method: PUT")
	require.Equal(t, "204", preflight.String())
	assert.Equal(t, "https://a.test", preflight.Header.Get(allowed))
	assert.Equal(t, "PUT", preflight.Header.Get("Access-Control-Allow-Methods"))
}

// In ingress-nginx, one Ingress makes expressions of all paths of its host.
func TestHostWideExpressions(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{path: "/item/[0-9]+"})
	compat, strict := start(t), start(t, "-strict")
	compat.expect("404", "http://shop.test/ITEM/7")

	remove := ns.ingress("neighbor", spec{host: "shop.test", path: "/v[12]", annotations: values{"use-regex": "true"}})
	compat.await("200 web /ITEM/7", "http://shop.test/ITEM/7")
	strict.await("200 web /v1", "http://shop.test/v1")
	strict.expect("404", "http://shop.test/item/7")
	remove()
	compat.await("404", "http://shop.test/ITEM/7")
}

func TestConfigMap(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{})
	ns.ingress("plain", spec{annotations: values{"force-ssl-redirect": "false"}})
	r := start(t)
	r.expect("200 web /", "http://shop.test/")
	configure(t, values{"force-ssl-redirect": "true", "http-redirect-code": "301"})
	r.await("301 https://shop.test/", "http://shop.test/")
	r.expect("200 web /", "http://plain.test/")
}

// The backends give the Service's named target port different numbers.
func TestEndpoints(t *testing.T) {
	ns := newNamespace(t)
	ns.ingress("shop", spec{})
	r := start(t)
	r.expect("500", "http://shop.test/")

	a, b := newBackend(t, "a", nil), newBackend(t, "b", nil)
	shares := func() map[string]int { return r.tally(10, "http://shop.test/") }
	ns.service("web", a, b)
	await(t, map[string]int{"200 a /": 5, "200 b /": 5}, shares)
	a.NotReady = true
	ns.service("web", a, b)
	await(t, map[string]int{"200 b /": 10}, shares)
	ns.service("web", a)
	await(t, map[string]int{"503": 10}, shares)
}

func TestBadObjectsStopNoOther(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.secret("torn", "kubernetes.io/tls", values{"tls.crt": "x", "tls.key": "y"})
	ns.ingress("expression", spec{host: "shop.test", path: "/a(", annotations: values{"use-regex": "true"}})
	ns.ingress("service", spec{host: "shop.test", path: "/b", service: "absent"})
	ns.ingress("certificate", spec{secret: "torn"})
	ns.ingress("shop", spec{})
	r := start(t)
	r.expect("200 web /", "http://shop.test/")
	r.expect("500", "http://shop.test/b")
	ns.awaitWarning("expression", "nginx-regex")
	ns.awaitWarning("service", "absent")
	ns.awaitWarning("certificate", "torn")
	ns.ingress("later", spec{})
	r.await("200 web /", "http://later.test/")
}
