package dialects_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

func read(t *testing.T, objects ...string) *manifests.Set {
	t.Helper()
	set := new(manifests.Set)
	require.NoError(t, set.Read("test.yaml", strings.NewReader("---\n"+strings.Join(objects, "\n---\n"))))
	return set
}

func anIngress(class, annotations string) string {
	return fmt.Sprintf(`{kind: Ingress, metadata: {name: web, annotations: {%s}}, spec: {ingressClassName: %s, rules: [
  {host: shop.example, http: {paths: [{path: /a, pathType: Prefix, backend: {service: {name: ingress, port: {number: 80}}}}]}}]}}`, annotations, class)
}

// answer returns the Service that gets a request, or the status.
func answer(t *testing.T, s *site.Site, url string) string {
	t.Helper()
	u, err := rewrite.Parse(url)
	require.NoError(t, err)
	var d site.Decision
	s.Decide(&d, site.Request{URL: u}, nil)
	if d.Status != 0 {
		return fmt.Sprint(d.Status)
	}
	f := d.Forward(d.Pick(0), nil)
	if f.Status != 0 {
		return fmt.Sprint(f.Status)
	}
	return f.Backend.Service.Name
}

func TestLoad(t *testing.T) {
	s, problems := dialects.Load(read(t, anIngress("bfe", ""),
		`{kind: Gateway, metadata: {name: edge}, spec: {listeners: [{name: web, protocol: HTTP, port: 80}, {name: admin, protocol: HTTP, port: 9000}]}}`,
		`{kind: HTTPRoute, metadata: {name: web}, spec: {parentRefs: [{name: edge, port: 80}], hostnames: ["*.example"], rules: [{backendRefs: [{name: route, port: 80}]}]}}`,
		`{kind: HTTPRoute, metadata: {name: admin}, spec: {parentRefs: [{name: edge, port: 9000}], rules: [{backendRefs: [{name: admin, port: 80}]}]}}`,
		`{kind: HTTPProxy, metadata: {name: web}, spec: {virtualhost: {fqdn: shop.test}, routes: [{services: [{name: proxy, port: 80}]}]}}`,
	), nil, &dialects.Options{Input: &rewrite.Input{DotSegments: rewrite.ResolveDotSegments}})
	assert.Empty(t, problems)
	for url, want := range map[string]string{
		"http://shop.example/a":   "ingress",
		"http://shop.example/b":   "route",
		"http://a.b.example/":     "route",
		"http://shop.test/a/../b": "proxy",
		"http://shop.test/":       "proxy",
		"https://shop.example/b":  "404",
		"http://other:9000/":      "404",
	} {
		assert.Equal(t, want, answer(t, s, url), url)
	}
}

func TestHandled(t *testing.T) {
	for _, tt := range []struct{ name, object string }{
		{"auth-url", anIngress("nginx", "nginx.ingress.kubernetes.io/auth-url: 'http://auth.example'")},
		{"basic-auth-secret", anIngress("nginx", "nginx.org/basic-auth-secret: users")},
		{"allow-list", anIngress("haproxy", "haproxy.org/allow-list: 192.0.2.0/24")},
		{"plugins", anIngress("kong", "konghq.com/plugins: auth")},
		{"plugins", `{kind: HTTPRoute, metadata: {name: web, annotations: {konghq.com/plugins: auth}}, spec: {parentRefs: [{name: edge}], rules: [{backendRefs: [{name: ingress, port: 80}]}]}}`},
	} {
		set := read(t, tt.object)
		s, _ := dialects.Load(set, nil, nil)
		assert.Equal(t, "500", answer(t, s, "http://shop.example/a"), tt.object)
		s, _ = dialects.Load(set, nil, &dialects.Options{Handled: []string{tt.name}})
		assert.Equal(t, "ingress", answer(t, s, "http://shop.example/a"), tt.object)
	}
}

func TestConfigMapGuard(t *testing.T) {
	given := map[string]*ingress.ConfigMap{"nginx": {Name: "given", Data: map[string]string{"block-cidrs": "192.0.2.0/24"}}}
	for _, tt := range []struct {
		name, class    string
		opts           *dialects.Options
		closed, warned bool
	}{
		{"ingress-nginx-controller", "nginx", nil, true, false},
		{"ingress-nginx-controller", "kong", nil, false, true},
		{"unusual", "nginx", nil, false, true},
		{"unusual", "nginx", &dialects.Options{ConfigMapNames: map[string]string{"nginx": "unusual"}}, true, false},
		{"unusual", "nginx", &dialects.Options{ConfigMaps: given}, true, true},
		{"unusual", "kong", &dialects.Options{ConfigMaps: given}, false, true},
	} {
		set := read(t, anIngress(tt.class, ""), "{kind: ConfigMap, metadata: {name: "+tt.name+"}, data: {block-cidrs: 192.0.2.0/24}}")
		cluster := set.Cluster()
		result := dialects.ObjectsOf(set, tt.opts).Dispatch(cluster, tt.opts)
		assert.Equal(t, tt.closed, result.Entries[0].Backends[0].Invalid, "%+v", tt)
		assert.Equal(t, tt.warned, strings.Contains(fmt.Sprint(result.Problems), "the paths are open"), "%+v", tt)
		assert.Empty(t, cluster.Classes, "the caller's Cluster was modified")
	}
}

func TestSecondConfigMapOpensNoPath(t *testing.T) {
	const guard, other = "whitelist-source-range: 10.0.0.0/8", "whitelist-source-range: 192.0.2.0/24"
	configMap := func(namespace, data string) string {
		return fmt.Sprintf("{kind: ConfigMap, metadata: {name: ingress-nginx-controller, namespace: %s}, data: {%s}}", namespace, data)
	}
	for _, c := range []struct{ first, namespace, second, class, want string }{
		{"", "b", "proxy-body-size: 1m", "nginx", "ingress"},
		{"", "b", guard, "nginx", "500"},
		{"", "a", guard, "nginx", "500"},
		{"", "b", guard, "kong", "ingress"},
		{guard, "b", "", "nginx", "ingress"},
		{guard, "b", guard, "nginx", "ingress"},
		{guard, "b", other, "nginx", "500"},
	} {
		set := read(t, configMap("a", c.first), configMap(c.namespace, c.second), anIngress(c.class, ""))
		s, problems := dialects.Load(set, nil, &dialects.Options{Enforce: admitAll})
		assert.Equal(t, c.want, answer(t, s, "http://shop.example/a"), c)
		require.Len(t, problems, 1, c)
		assert.Equal(t, ingress.Error, problems[0].Severity, c)
		assert.Regexp(t, "ConfigMap "+c.namespace+`/ingress-nginx-controller.*"a/ingress-nginx-controller"`, problems[0].Error())
	}
}

func TestNamesOfMiddlewares(t *testing.T) {
	middleware := func(namespace, name, spec string) string {
		return fmt.Sprintf("{kind: Middleware, metadata: {namespace: %s, name: %s}, spec: {%s}}", namespace, name, spec)
	}
	for _, c := range []struct {
		reference, served, refused string
		problems                   int
	}{
		{"shop-prod-moved-v2", "302", "302", 0},
		{"shop-prod-chain", "302", "302", 0},
		{"shop--prod_moved.v2", "302", "302", 0},
		{"shop--prod-moved.v2", "302", "500", 1},
		{"shop-prod-moved.v2", "500", "500", 1},
		{"shop-prod-moved", "500", "500", 1},
	} {
		set := read(t, anIngress("traefik", "traefik.ingress.kubernetes.io/router.middlewares: "+c.reference+"@kubernetescrd"),
			middleware("shop--prod", "moved.v2", "redirectScheme: {scheme: https}"), middleware("shop--prod", "chain", "chain: {middlewares: [{name: moved-v2}]}"))
		s, problems := dialects.Load(set, nil, &dialects.Options{RefuseLikeController: true})
		assert.Equal(t, c.served, answer(t, s, "http://shop.example/a"), c)
		assert.Len(t, problems, c.problems, c)
		s, _ = dialects.Load(set, nil, &dialects.Options{Mode: ingress.Compat})
		assert.Equal(t, c.served, answer(t, s, "http://shop.example/a"), c)
		s, _ = dialects.Load(set, nil, &dialects.Options{Mode: ingress.Compat, RefuseLikeController: true})
		assert.Equal(t, c.refused, answer(t, s, "http://shop.example/a"), c)
	}
}
