package dialects_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
)

// A tenant is an Ingress whose paths lead to the Service that is named after its namespace.
type tenant struct {
	name        string // namespace/name
	class       string // by default nginx
	urls        string // Prefix paths as host/path, separated by spaces, such as "a.example/x /y"
	annotations string // N/ and H/ stand for the prefixes of ingress-nginx and haproxy-ingress
	spec        string // further fields of the spec, as YAML
}

// manifestsOf returns Ingresses that were created in the given order.
func manifestsOf(tenants ...tenant) (list []string) {
	prefixes := strings.NewReplacer("N/", "nginx.ingress.kubernetes.io/", "H/", "haproxy-ingress.github.io/")
	for i, in := range tenants {
		namespace, name, _ := strings.Cut(in.name, "/")
		var rules []string
		for url := range strings.FieldsSeq(in.urls) {
			host, path, _ := strings.Cut(url, "/")
			rules = append(rules, fmt.Sprintf("{host: %q, http: {paths: [{path: /%s, pathType: Prefix, backend: {service: {name: %s, port: {number: 80}}}}]}}", host, path, namespace))
		}
		if in.class == "" {
			in.class = "nginx"
		}
		list = append(list, fmt.Sprintf("kind: Ingress\nmetadata: {namespace: %s, name: %s, creationTimestamp: '%d-01-01T00:00:00Z', annotations: {%s}}\nspec: {ingressClassName: %s, rules: [%s], %s}",
			namespace, name, 2001+i, prefixes.Replace(in.annotations), in.class, strings.Join(rules, ", "), in.spec))
	}
	return list
}

// crossingsIn returns a line for each cross-namespace problem, with its severity, the object that it
// is reported on and the related object, such as "error other/x shop/web".
func crossingsIn(problems []ingress.Problem) (list []string) {
	for _, p := range problems {
		if p.Code == dialects.CodeCrossNamespace {
			list = append(list, fmt.Sprintf("%v %s/%s %s/%s", p.Severity, p.Source.Namespace, p.Source.Name, p.Related[0].Namespace, p.Related[0].Name))
		}
	}
	return list
}

func TestSettingThatReachesAnotherNamespaceWarnsBothIngresses(t *testing.T) {
	const haproxy = "haproxy-ingress"
	for _, c := range []struct {
		class, shop, other, annotations, spec string
		crosses                               bool
	}{
		{shop: "a.example/", other: "a.example/x"},
		{shop: "a.example/", other: "a.example/x", annotations: "N/use-regex: 'false', N/enable-cors: 'true'"},
		{shop: "a.example/", other: "b.example/", annotations: "N/app-root: /x, N/server-alias: '*.example', N/from-to-www-redirect: 'true'"},
		{shop: "a.example/", other: "*.example/", annotations: "N/app-root: /x"},
		{shop: "a.example/", other: "A.example/", annotations: "N/canary: 'true', N/canary-weight: '100'", crosses: true},
		{shop: "/", other: "/", annotations: "N/canary: 'true', N/canary-by-header: x", crosses: true},
		{shop: "a.example/", other: "a.example/x", annotations: "N/server-alias: b.example", crosses: true},
		{shop: "a.example/", other: "b.example/", annotations: "N/server-alias: 'c.example, a.example'", crosses: true},
		{shop: "*.example/", other: "b.test/", annotations: "N/server-alias: a.example", crosses: true},
		{shop: "*.a.example/", other: "a.example/", annotations: "N/from-to-www-redirect: 'true'", crosses: true},
		{shop: "a.example/", other: "a.example/x", annotations: "N/rewrite-target: /", crosses: true},
		{shop: "a.example/", other: "a.example/x", annotations: "N/auth-tls-secret: other/missing", crosses: true},
		{shop: "a.example/", other: "a.example/x", annotations: "N/server-snippet: 'return 403;'", crosses: true},
		{shop: "a.example/", other: "a.example/x", annotations: "N/ssl-passthrough: 'true'", crosses: true},
		{shop: "a.example/", other: "b.example/", spec: "tls: [{hosts: [a.example], secretName: x}]", crosses: true},
		{class: haproxy, shop: "a.example/", other: "b.example/", annotations: "H/app-root: /x"},
		{class: haproxy, shop: "a.example/", other: "*.example/", annotations: "H/app-root: /x", crosses: true},
		{class: haproxy, shop: "a.example/", other: "b.example/", annotations: "H/redirect-from: a.example", crosses: true},
		{class: "kong", shop: "a.example/", other: "b.example/x", annotations: "konghq.com/host-aliases: a.example", crosses: true},
	} {
		shop := tenant{name: "shop/web", class: c.class, urls: c.shop}
		other := tenant{"other/x", c.class, c.other, c.annotations, c.spec}
		var want []string
		if c.crosses {
			want = []string{"warning shop/web other/x", "warning other/x shop/web"}
		}
		for _, opts := range profiles {
			for _, order := range [][]tenant{{shop, other}, {other, shop}} {
				_, problems := dialects.Load(read(t, manifestsOf(order...)...), nil, &opts)
				assert.ElementsMatch(t, want, crossingsIn(problems), "%+v", c)
			}
		}
		other.name = "shop/x"
		_, problems := dialects.Load(read(t, manifestsOf(shop, other, tenant{name: "third/x", urls: "third.test/"})...), nil, nil)
		assert.Empty(t, crossingsIn(problems), "within one namespace: %+v", c)
	}
}

func TestNumberOfCrossNamespaceWarningsIsLinear(t *testing.T) {
	const n = 50
	var tenants []tenant
	for i := range n {
		tenants = append(tenants, tenant{name: fmt.Sprintf("team%d/web", i), urls: fmt.Sprint("a.example/", i), annotations: "N/use-regex: 'true'"})
	}
	_, problems := dialects.Load(read(t, manifestsOf(tenants...)...), nil, nil)
	// Every Ingress gets a warning about its own setting, and one about the setting of the oldest
	// other Ingress. The oldest gets one about the setting of each of the others.
	assert.Len(t, crossingsIn(problems), n+2*(n-1), "each is told of its own setting and of the oldest other, and the oldest of all others")
}

func TestTwoCertificatesForAHostWarnOnlyIfTheDialectsDiffer(t *testing.T) {
	const tls = "tls: [{hosts: [a.example], secretName: x}]"
	for class, want := range map[string]int{"nginx": 0, "haproxy": 4} {
		objects := manifestsOf(tenant{name: "shop/web", urls: "a.example/", spec: tls}, tenant{name: "other/x", class: class, urls: "a.example/x", spec: tls})
		_, problems := dialects.Load(read(t, objects...), nil, nil)
		assert.Len(t, crossingsIn(problems), want, class)
	}
}
