package e2e

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// The controller field of each IngressClass selects the dialect.
func TestDialects(t *testing.T) {
	cases := []struct{ controller, key, value, want string }{
		{"k8s.io/ingress-nginx", "rewrite-target", "/nginx", "200 web /nginx"},
		{"nginx.org/ingress-controller", "nginx.org/rewrites", "serviceName=web rewrite=/f5", "200 web /f5/x"},
		{"haproxy.org/ingress-controller/haproxy", "haproxy.org/path-rewrite", `/api/(.*) /tech/\1`, "200 web /tech/x"},
		{"haproxy-ingress.github.io/controller", "ingress.kubernetes.io/rewrite-target", "/community", "200 web /community/x"},
		{"traefik.io/ingress-controller", "traefik.ingress.kubernetes.io/router.pathmatcher", "Path", "404"},
		{"projectcontour.io/ingress-controller", "ingress.kubernetes.io/force-ssl-redirect", "true", "301 https://class5.test/api/x"},
		{"ingress-controllers.konghq.com/kong", "konghq.com/strip-path", "true", "200 web /x"},
		{"bfe-networks.com/ingress-controller", "bfe.ingress.kubernetes.io/rewrite-url.path", `[{"params": "/bfe"}]`, "200 web /bfe"},
	}
	ns := newNamespace(t, "web")
	var args []string
	for i, c := range cases {
		class := fmt.Sprint("class", i)
		ns.apply("apiVersion: networking.k8s.io/v1\nkind: IngressClass\nmetadata: {name: %s}\nspec: {controller: %s}", class, c.controller)
		ns.ingress(class, spec{class: class, path: "/api", pathType: "ImplementationSpecific", annotations: values{c.key: c.value}})
		args = append(args, "-ingress-class", class)
	}
	r := start(t, args...)
	for i, c := range cases {
		r.expect(c.want, fmt.Sprintf("http://class%d.test/api/x", i))
	}
	r.expect("200 web /api", "http://class4.test/api")
}

// define installs a CRD that accepts any fields. It stays after the test.
func define(t *testing.T, kind string, r schema.GroupVersionResource) {
	t.Helper()
	require.NoError(t, cluster.Apply(t.Context(), "", fmt.Sprintf(`
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: %[1]s.%[2]s}
spec:
  group: %[2]s
  scope: Namespaced
  names: {plural: %[1]s, kind: %[3]s}
  versions:
  - name: %[4]s
    served: true
    storage: true
    subresources: {status: {}}
    schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}
`, r.Resource, r.Group, kind, r.Version)))
}

var (
	middlewares = schema.GroupVersionResource{Group: "traefik.io", Version: "v1alpha1", Resource: "middlewares"}
	httpProxies = schema.GroupVersionResource{Group: "projectcontour.io", Version: "v1", Resource: "httpproxies"}
)

const middleware = "apiVersion: traefik.io/v1alpha1\nkind: Middleware\nmetadata: {name: edit}\nspec: %s"

// The CRD is installed while the controller runs.
func TestTraefikMiddleware(t *testing.T) {
	ns := newNamespace(t, "web")
	ns.ingress("shop", spec{class: "traefik", annotations: values{"traefik.ingress.kubernetes.io/router.middlewares": ns.name + "-edit@kubernetescrd"}})
	r := start(t, "-ingress-class=traefik")
	r.expect("500", "http://shop.test/api/x")

	define(t, "Middleware", middlewares)
	ns.apply(middleware, "{stripPrefix: {prefixes: [/api]}}")
	r.await("200 web /x", "http://shop.test/api/x")
	ns.apply(middleware, "{basicAuth: {secret: users}}")
	r.await("500", "http://shop.test/api/x")
}

func (ns *namespace) httpProxy(name, virtualHost, routes string) {
	ns.t.Helper()
	define(ns.t, "HTTPProxy", httpProxies)
	ns.apply(`
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: %s}
spec: {ingressClassName: readdress, virtualhost: %s, routes: %s}
`, name, virtualHost, routes)
}

func TestHTTPProxy(t *testing.T) {
	ns := newNamespace(t, "web")
	const web = "services: [{name: web, port: 80}]"
	ns.httpProxy("shop", "{fqdn: shop.test}", "[{conditions: [{prefix: /api}], pathRewritePolicy: {replacePrefix: [{replacement: /v2}]}, "+web+"}]")
	ns.httpProxy("guarded", "{fqdn: guarded.test}", "[{ipAllowPolicy: [{source: Peer, cidr: 203.0.113.0/24}], "+web+"}]")
	ns.httpProxy("closed", "{fqdn: closed.test}", "[{jwtVerificationPolicy: {require: login}, "+web+"}]")
	ns.httpProxy("malformed", "{fqdn: malformed.test}", "7")
	r := start(t)
	r.expect("200 web /v2/x", "http://shop.test/api/x")
	r.expect("403", "http://guarded.test/")
	r.expect("500", "http://closed.test/")
	for name, want := range (values{"shop": "valid", "guarded": "valid", "closed": "invalid", "malformed": "invalid"}) {
		await(t, want, func() string {
			proxy, err := cluster.Dynamic.Resource(httpProxies).Namespace(ns.name).Get(t.Context(), name, metav1.GetOptions{})
			require.NoError(t, err)
			status, _, _ := unstructured.NestedString(proxy.Object, "status", "currentStatus")
			return status
		}, name)
	}
}
