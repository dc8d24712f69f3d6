package main

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/readdress/readdress/annotation"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress/site"
)

// routes is a manifest with one Ingress whose service names its route. A
// route is written "host path [pathType]"; host - is any.
func routes(list ...string) string {
	var b strings.Builder
	b.WriteString("apiVersion: networking.k8s.io/v1\nkind: Ingress\nspec:\n  rules:\n")
	for i, r := range list {
		f := strings.Fields(r + " Prefix")
		fmt.Fprintf(&b, "    - {host: %q, http: {paths: [{path: %q, pathType: %s, backend: {service: {name: r%d, port: {number: 80}}}}]}}\n",
			strings.TrimPrefix(f[0], "-"), f[1], f[2], i)
	}
	return b.String()
}

// mustLoad loads a manifest that has no faults.
func mustLoad(t *testing.T, l *loader, manifest string) *config {
	t.Helper()
	c, err := l.load("m.yaml", []byte(manifest))
	if err != nil {
		t.Fatal(err)
	}
	if c.faulty {
		t.Fatal(strings.Join(c.problems, "\n"))
	}
	return c
}

type decision struct {
	site.Forward
	location string
}

// decide returns what c does with a GET, without sending it.
func decide(c *config, url string) (decision, error) {
	u, err := rewrite.Parse(url)
	if err != nil {
		return decision{}, err
	}
	var d site.Decision
	c.site.Decide(&d, site.Request{URL: u}, nil)
	if d.Status != 0 {
		return decision{location: d.Location}, d.Err
	}
	f := d.Forward(d.Pick(0), nil)
	return decision{Forward: f}, f.Err
}

func TestUpstreamAddress(t *testing.T) {
	for _, tt := range []struct{ service, want string }{
		{"plain", "plain.shop.svc.cluster.local:8080"},
		{"given", "127.0.0.1:1"},
		{"narrow", "127.0.0.1:2"},
	} {
		l := newLoader()
		l.upstreams = map[string][]string{"given": {"127.0.0.1:1"}, "narrow": {"127.0.0.1:1"}, "shop/narrow": {"127.0.0.1:2"}, "else/plain": {"127.0.0.1:3"}}
		manifest := strings.NewReplacer("name: test", "namespace: shop", "name: svc", "name: "+tt.service, "80", "8080").Replace(oneRoute())
		c := mustLoad(t, &l, manifest)
		d, err := decide(c, "http://shop.example/")
		if err != nil {
			t.Fatal(err)
		}
		if got := d.URL.Scheme + "://" + l.endpoints(d.Backend)[0]; got != "http://"+tt.want {
			t.Errorf("%s: got %s, want http://%s", tt.service, got, tt.want)
		}
	}
}

// A List, other kinds, empty documents, anchors and block scalars are what
// real manifests have.
func TestManifestForms(t *testing.T) {
	manifest := `# a comment
---
kind: Service
metadata: {name: x}
---
apiVersion: v1
kind: List
items:
  - apiVersion: networking.k8s.io/v1
    kind: Ingress
    metadata:
      name: a
      creationTimestamp: 2026-01-02T03:04:05Z
      annotations:
        unrelated: &path |
          [{"params":
            "/set"}]
        bfe.ingress.kubernetes.io/rewrite-url.path: *path
    spec:
      rules: [{host: a.example, http: {paths: [{path: /, backend: {service: {name: svc, port: {number: 80}}}}]}}]
---
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: b
  annotations:
spec:
  rules: [{host: b.example, http: {paths: [{path: /, backend: {service: {name: svc, port: {number: 80}}}}]}}]
`
	l := newLoader()
	c := mustLoad(t, &l, manifest)
	for host, want := range map[string]string{"a.example": "/set", "b.example": "/x"} {
		d, err := decide(c, "http://"+host+"/x")
		if err != nil || d.URL.Path != want {
			t.Errorf("%s: got %s, %v, want %s", host, d.URL.Path, err, want)
		}
	}
}

// What is not YAML, or has no Ingress, cannot be loaded.
func TestNotAManifest(t *testing.T) {
	for _, tt := range []struct{ name, manifest, want string }{
		{"empty", "", "m.yaml:1:1: there is no object in this file: write one with kind and metadata.name"},
		{"no kind", "a: b\n", "m.yaml:1:1: this is not a Kubernetes object: write apiVersion, kind and metadata"},
		{"no Ingress", "kind: Service\nmetadata: {name: x}\n", "m.yaml: there is no Ingress, HTTPRoute or HTTPProxy in this manifest"},
		{"YAML syntax", "a: b\nc: d: e\n", "m.yaml:2:1: this is not YAML: mapping values are not allowed in this context: put a string with a colon in quotes, or correct the indentation"},
		{"YAML anchor", "a: b\nc: *nowhere\n", "m.yaml:2:4: this is not YAML: unknown anchor 'nowhere' referenced: put a string that begins with * in quotes, or name an anchor that is written before"},
		{"control byte", "a: b\nc: \x01\n", "m.yaml:2:4: there is a control character, U+0001: remove it, or write it as an escape in double quotes"},
		{"invalid UTF-8", "a: b\n\nc: \xff\n", "m.yaml:3:4: byte 0xff is not UTF-8: save the file as UTF-8"},
		{"syntax behind an Ingress", oneRoute() + "---\na: b: c\n", "m.yaml:14:1: this is not YAML: mapping values are not allowed in this context: put a string with a colon in quotes, or correct the indentation"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l := newLoader()
			c, err := l.load("m.yaml", []byte(tt.manifest))
			if c != nil || err == nil || err.Error() != tt.want {
				t.Errorf("got %v, %v, want %s", c, err, tt.want)
			}
		})
	}
}

// Each manifest has faults of its own. They are listed with their lines, and the
// Ingress beside them is served.
func TestFaults(t *testing.T) {
	const p = annotation.DefaultPrefix
	column := regexp.MustCompile(`^(m.yaml:\d+):\d+`)
	for _, tt := range []struct {
		name, manifest string
		want           []string // without file and column, in any order; … is any text
	}{
		{"annotation without quotes", oneRoute(`path: [{"params": "/x"}]`),
			[]string{"6: error: Ingress default/test: manifest-value: metadata.annotations[" + p + "path] is not a string: put it in single quotes"}},
		{"annotations without quotes", oneRoute(`path: 1`, `host: true`), []string{
			"6: error: Ingress default/test: manifest-value: metadata.annotations[" + p + "path] is not a string: put it in single quotes",
			"7: error: Ingress default/test: manifest-value: metadata.annotations[" + p + "host] is not a string: put it in single quotes",
		}},
		{"an annotation twice", oneRoute(`path: '[]'`, `path: '[]'`), []string{"7: error: Ingress default/test: manifest-object: duplicate key …"}},
		{"annotations that are none", "kind: Ingress\nmetadata: {annotations: none}\n", []string{"2: error: Ingress default/: manifest-object: …write an object"}},
		{"kind", "kind: [Ingress]\n", []string{"1: error: manifest-object: this is not a Kubernetes object…"}},
		{"no object", "- Ingress\n", []string{"1: error: manifest-object: this is not a Kubernetes object…"}},
		{"no kind, beside an Ingress", "Kind: Ingress\n", []string{"1: error: manifest-object: this is not a Kubernetes object…"}},
		{"listener on another port", "kind: Gateway\nmetadata: {name: g}\nspec: {listeners: [{name: admin, protocol: HTTP, port: 9000}]}\n",
			[]string{`1: warning: Gateway default/g: listener "admin" is not served…`}},
		{"guard that is not applied", "kind: ConfigMap\nmetadata: {name: nginx-configuration}\ndata: {block-cidrs: 10.0.0.0/8}\n",
			[]string{"3: warning: ConfigMap default/nginx-configuration: data.block-cidrs: manifest-guard: …"}},
		{"items", "kind: IngressList\nitems: {a: b}\n", []string{"2: error: IngressList default/: manifest-object: items is an object…"}},
		{"the same Ingress twice", oneRoute() + "---\n" + strings.Replace(oneRoute(), "shop.example", "other.example", 1),
			[]string{"14: error: Ingress default/test: manifest-duplicate: it is already defined at m.yaml:1:1…"}},
		{"wrong type", strings.Replace(oneRoute(), "number: 80", "number: web", 1),
			[]string{"12: error: Ingress default/test: manifest-object: …write a whole number"}},
		{"path", routes("a.example x", "a.example /ok"),
			[]string{"5: error: Ingress default/ rules[0].paths[0]: …: write \"/x\"; the path is not served; requests such as \"/x\" now match no route"}},
		{"host", routes("a_b!.example /"),
			[]string{"5: error: Ingress default/ rules[0].paths[0]: …'!' is not allowed in a host; the path is not served; requests such as \"/\" now match no route"}},
		{"path type", routes("a.example /y Regex"),
			[]string{"5: warning: Ingress default/ rules[0].paths[0]: path-type: …"}},
		{"the same route twice", routes("a.example /x", "a.example /x/"),
			[]string{"6: warning: Ingress default/ rules[1].paths[0]: shadowed: …"}},
		{"unknown class", strings.Replace(oneRoute(), "spec:\n", "spec:\n  ingressClassName: other\n", 1),
			[]string{"1: warning: Ingress default/test: unmatched: …"}},
		{"no service", strings.Replace(oneRoute(), "name: svc, ", "", 1),
			[]string{"11: error: Ingress default/test rules[0].paths[0]: bad-name: …"}},
		{"named port", strings.Replace(oneRoute(), "number: 80", "name: web", 1),
			[]string{"11: error: Ingress default/test rules[0].paths[0]: unresolved-port: …"}},
		{"unknown annotation", oneRoute(`path-add: '[{"params": "/x"}]'`),
			[]string{"6: error: Ingress default/test: " + p + "path-add: …write " + p + "path-prefix-add"}},
		{"annotation on several lines", oneRoute("path: >-\n      [{\"params\": \"/service\"\n        \"when\": \"Forward\"}]"),
			[]string{"8: error: Ingress default/test: " + p + "path at offset 25: …\n\t  \"when\": \"Forward\"}]\n\t  ^"}},
		{"every fault", oneRoute(`path: '[{"params": 1}]'`, `host: '[{"params": null}]'`), []string{
			"6: error: Ingress default/test: " + p + "path at offset 12: …\n\t[{\"params\": 1}]\n\t            ^",
			"7: error: Ingress default/test: " + p + "host at offset 12: …",
		}},
		{"by its alias", oneRoute(`host: &list '[]'`, `path: *list`),
			[]string{"6: error: Ingress default/test: " + p + "host at offset 1: …", "6: error: Ingress default/test: " + p + "path at offset 1: …"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			good := strings.NewReplacer("shop.example", "good.example", "name: test", "name: good").Replace(oneRoute())
			l := newLoader()
			c, err := l.load("m.yaml", []byte(tt.manifest+"---\n"+good))
			if err != nil {
				t.Fatal(err)
			}
			if _, err := decide(c, "http://good.example/"); err != nil {
				t.Errorf("the good Ingress: %v", err)
			}
			for _, want := range tt.want {
				head, tail, open := strings.Cut("m.yaml:"+want, "…")
				found := false
				for _, got := range c.problems {
					got = column.ReplaceAllString(got, "$1")
					found = found || got == head || open && strings.HasPrefix(got, head) && strings.HasSuffix(got, tail)
				}
				if !found {
					t.Errorf("%s is not in\n%s", want, strings.Join(c.problems, "\n"))
				}
			}
			if len(c.problems) < len(tt.want) || c.faulty != strings.Contains(tt.want[0], " error:") {
				t.Errorf("faulty is %v\n%s", c.faulty, strings.Join(c.problems, "\n"))
			}
		})
	}
}

// A redirect leads to the hosts that the operator allows, and to no others.
func TestRedirectHosts(t *testing.T) {
	l := newLoader()
	l.options.AllowedHosts = []string{"*.tenants.example"}
	manifest := strings.ReplaceAll(oneRoute("url-from-query: next"), "rewrite-url.", "redirect.")
	c := mustLoad(t, &l, manifest)
	for next, want := range map[string]string{
		"https://a.tenants.example/x": "https://a.tenants.example/x",
		"/x":                          "/x",
		"https://other.example/x":     "",
	} {
		d, err := decide(c, "http://shop.example/?next="+next)
		if d.location != want || (err == nil) != (want != "") {
			t.Errorf("%s: got %q, %v", next, d.location, err)
		}
	}
}

// The class and a named port come from other objects, and one Service is missing.
func TestClusterFile(t *testing.T) {
	l := newLoader()
	c := mustLoad(t, &l, `
kind: List
items:
- {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}
- {kind: IngressClass, metadata: {name: public}, spec: {controller: k8s.io/ingress-nginx}}
- {kind: Service, metadata: {name: web}, spec: {ports: [{name: http, port: 8080}]}}
- kind: Ingress
  metadata: {name: shop}
  spec:
    ingressClassName: public
    rules:
    - host: shop.example
      http:
        paths:
        - {path: /, pathType: Prefix, backend: {service: {name: web, port: {name: http}}}}
        - {path: /api, pathType: Prefix, backend: {service: {name: api, port: {number: 9000}}}}
`)
	if len(c.problems) > 0 {
		t.Error(c.problems)
	}
	for path, want := range map[string]string{"/": "web.default.svc.cluster.local:8080", "/api": "api.default.svc.cluster.local:9000"} {
		d, err := decide(c, "http://shop.example"+path)
		if err != nil {
			t.Fatal(err)
		}
		if got := l.endpoints(d.Backend)[0]; got != want {
			t.Errorf("%s goes to %s, want %s", path, got, want)
		}
	}
}

func TestConfigMap(t *testing.T) {
	const guard = "kind: ConfigMap\nmetadata: {name: ingress-nginx-controller}\ndata: {block-cidrs: 10.0.0.0/8}\n---\n"
	const web = "kind: Ingress\nmetadata: {name: web}\nspec: {ingressClassName: nginx, defaultBackend: {service: {name: web}}}"
	l := newLoader()
	c, err := l.load("cluster.yaml", []byte(guard+web))
	if err != nil || len(slices.Collect(c.site.Routes())) != 1 {
		t.Fatalf("load = %v, %v; want one site", c, err)
	}
	for r := range c.site.Routes() {
		if !r.Entry.Backends[0].Invalid {
			t.Error("the path is served without the ConfigMap's guard")
		}
	}
}

func TestAManifestWithAnUnreadPolicyIsUnfitUnlessThatIsHandled(t *testing.T) {
	const policy = "---\n{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: SecurityPolicy, metadata: {name: staff}, spec: {targetRefs: [{name: a}], jwt: {}}}"
	for handled, isUnfit := range map[string]bool{"SecurityPolicy": false, "staff": false, "other": true} {
		c, err := (&loader{handled: []string{handled}}).load("m.yaml", []byte(routes("h /")+policy))
		if err != nil || c.unfit != isUnfit {
			t.Errorf("with -handled %s: %v, %+v", handled, err, c)
		}
	}
}

func TestAGuardingIngressRouteCanBeListedAsHandled(t *testing.T) {
	const text = `{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a}, spec: {defaultBackend: {service: {name: app, port: {number: 80}}}}}
---
{apiVersion: traefik.io/v1alpha1, kind: IngressRoute, metadata: {name: staff}, spec: {routes: [{middlewares: [{name: login}], services: [{name: app}]}]}}`
	for handled, isUnfit := range map[string]bool{"IngressRoute/staff": false, "other": true} {
		c, err := (&loader{handled: []string{handled}}).load("m.yaml", []byte("---\n"+text))
		if err != nil || c.unfit != isUnfit {
			t.Errorf("with -handled %s: %v, %+v", handled, err, c)
		}
	}
}

func TestHandledOpensNoGuardOfAnIngress(t *testing.T) {
	const login = "metadata: {annotations: {nginx.ingress.kubernetes.io/auth-url: 'http://login/'}}\n"
	c, err := (&loader{handled: []string{"auth-url"}}).load("m.yaml", []byte(routes("h /")+login))
	if err != nil {
		t.Fatal(err)
	}
	if d, _ := decide(c, "http://h/"); d.Status != 500 {
		t.Errorf("the request gets %+v", d)
	}
}
