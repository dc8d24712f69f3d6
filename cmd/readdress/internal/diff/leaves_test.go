package diff

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A generator takes one alternative of each «a¦b» in these. Objects named spare have no route
// that depends on them. No setting has its default value, because leaving that out would change nothing.
var clusters = map[string]string{
	"ingress-nginx": `
kind: Ingress
metadata:
  name: front
  labels: {team: shop}
  annotations: {N@«proxy-buffer-size: 8k¦affinity-mode: persistent¦enable-access-log: 'false'», «cert-manager.io/issuer: acme¦N@proxy-body-size: 2m», N@preserve-trailing-slash: 'true'}
spec:
  ingressClassName: nginx
  tls: [{hosts: [h.example], secretName: cert}]
  rules: [{host: h.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
status: {loadBalancer: {ingress: [{ip: 192.0.2.1}]}}
---
kind: Ingress
metadata:
  name: back
  annotations:
    N@allowlist-source-range: 10.0.0.0/8,192.0.2.0/24
    N@auth-«url: 'http://login.example/', N@auth-always-set-cookie: 'true'¦type: basic, N@auth-secret: users»
    N@«configuration-snippet: 'add_header X-A b always;'¦custom-headers: default/headers»
spec:
  ingressClassName: «nginx¦private»
  rules: [{host: «h¦i».example, http: {paths: [{path: /admin, pathType: «Prefix¦Exact», backend: {service: {name: api, port: {name: http}}}}]}}]
---
{kind: IngressClass, metadata: {name: private}, spec: {controller: k8s.io/ingress-nginx}}
---
kind: ConfigMap
metadata: {name: ingress-nginx-controller}
data: {allow-snippet-annotations: 'true', annotations-risk-level: Critical, global-allowed-response-headers: X-B, «use-gzip: 'true'¦use-forwarded-headers: 'true'¦hsts: 'false'», proxy-real-ip-cidr: 10.0.0.0/8}
---
{kind: ConfigMap, metadata: {name: headers}, data: {X-B: c}}
`,
	"Traefik": `
kind: Ingress
metadata: {name: front, annotations: {T@router.entrypoints: «public¦web», T@router.middlewares: 'default-first@crd,default-chain@crd'}}
spec:
  ingressClassName: traefik
  rules: [{host: h.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
kind: Ingress
metadata: {name: back, annotations: {T@router.tls.options: default-tls@crd}}
spec:
  ingressClassName: traefik
  tls: [{hosts: [h.example], secretName: cert}]
  rules: [{host: h.example, http: {paths: [{path: /admin, pathType: Prefix, backend: {service: {name: api, port: {number: 80}}}}]}}]
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: first}, spec: {«headers: {stsSeconds: 9, customRequestHeaders: {X-Forwarded-Proto: b}}¦compress: {minResponseBodyBytes: 9}¦buffering: {maxRequestBodyBytes: 9, memRequestBodyBytes: 5}»}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: chain}, spec: {chain: {middlewares: [{name: login}]}}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: login}, spec: {«basicAuth: {secret: users, realm: staff}¦forwardAuth: {address: 'http://login.example/', trustForwardHeader: true}»}}
---
{apiVersion: traefik.io/v1alpha1, kind: TLSOption, metadata: {name: tls}, spec: {minVersion: VersionTLS12}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: spare}, spec: {compress: {minResponseBodyBytes: 9}}}
`,
	"Gateway API": `
kind: Gateway
metadata: {name: edge, annotations: {service.beta.kubernetes.io/aws-load-balancer-internal: 'true'}}
spec:
  gatewayClassName: main
  addresses: [{value: 192.0.2.1}]
  listeners:
  - {name: plain, protocol: HTTP, port: 80, allowedRoutes: {namespaces: {from: All}}}
  - {name: secure, protocol: HTTPS, port: 443, hostname: h.example, tls: {certificateRefs: [{name: cert}], options: {example.com/min: '1.3'}}}
---
{kind: GatewayClass, metadata: {name: main}, spec: {controllerName: «traefik.io/gateway-controller¦example.com/other»}}
---
kind: HTTPRoute
metadata: {name: front}
spec:
  parentRefs: [{name: edge«¦, sectionName: secure»}]
  hostnames: [h.example]
  rules:
  - backendRefs: [{name: web, port: 80, weight: 3}«¦, {name: api, port: 80, weight: 1}»]
    «timeouts: {request: 5s}¦sessionPersistence: {sessionName: s, idleTimeout: 5s}»
  - matches: [{path: {type: «PathPrefix¦Exact», value: /admin}«¦, headers: [{name: X-A, value: b}]»}]
    filters: [«{type: URLRewrite, urlRewrite: {hostname: b.example}}¦{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: X-B, value: c}]}}»]
    backendRefs: [{name: api, port: 80}]
---
{apiVersion: gateway.envoyproxy.io/v1alpha1, kind: ClientTrafficPolicy, metadata: {name: clients}, spec: {targetRefs: [{kind: Gateway, name: edge}], enableProxyProtocol: true}}
`,
}

const everyCluster = `---
{kind: Service, metadata: {name: web}, spec: {selector: {app: web}, clusterIP: 10.0.0.1, ports: [{port: 80, targetPort: 8080}]«¦, sessionAffinity: ClientIP»}}
---
{kind: Service, metadata: {name: api}, spec: {«selector: {app: api}¦type: ExternalName, externalName: api.example», ports: [{name: http, port: 80}]}}
---
{kind: Secret, metadata: {name: cert}, type: kubernetes.io/tls, stringData: {tls.crt: a, tls.key: b}}
---
{kind: Secret, metadata: {name: users}, stringData: {auth: a}}
---
{kind: Service, metadata: {name: spare}, spec: {selector: {app: spare}, ports: [{port: 80}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: spare}, spec: {paused: true}}
---
{apiVersion: «example.com/v1, kind: Widget¦serving.example/v1, kind: Service¦example.com/v1, kind: Deployment»,
  metadata: {name: unknown}, spec: {replicas: 2, rules: [{host: a.example}, {path: /}],
    «valuesFrom: [{name: values}]¦flags: '--values=default/values'»}}
---
{kind: ConfigMap, metadata: {name: values}, data: {allow: 10.0.0.0/8}}
`

var alternatives = regexp.MustCompile(`«[^»]*»`)

func generateCluster(rng *rand.Rand, template string) string {
	text := alternatives.ReplaceAllStringFunc(template+everyCluster, func(choice string) string {
		list := strings.Split(strings.Trim(choice, "«»"), "¦")
		return list[rng.IntN(len(list))]
	})
	text = regexp.MustCompile(`(?m)^( +N@.*), N@`).ReplaceAllString(text, "$1\n    N@")
	return spelledOut.Replace(text)
}

// eachChange calls f while one leaf of v is changed or missing, for each leaf.
func eachChange(path string, v any, set func(any), f func(path string)) {
	var changed any
	switch v := v.(type) {
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(v)) {
			eachChange(path+"/"+key, v[key], func(to any) {
				v[key] = to
				if to == nil {
					delete(v, key)
				}
			}, f)
		}
		return
	case []any:
		for i := range v {
			eachChange(path, v[i], func(to any) { v[i] = to }, f)
		}
		return
	case bool:
		changed = !v
	case float64:
		changed = v + 1
	case string:
		changed = strings.NewReplacer("true", "false", "false", "true", " always", "", "/8", "/9", "8k", "9k", "2m", "3m", "5s", "6s", "Prefix", "Exact").Replace(v)
		if changed == v {
			changed = v + "x"
		}
	}
	for _, to := range []any{changed, nil} {
		set(to)
		f(path)
	}
	set(v)
}

// answers is the slow reference. It knows only where requests go.
func answers(t *testing.T, c *engine.Config) (list []string) {
	for _, host := range []string{"h.example", "i.example", "h.examplex", "other.example"} {
		for _, path := range []string{"/", "/x", "/admin", "/admin/x", "/adminx"} {
			for _, scheme := range []string{"http://", "https://"} {
				for _, headers := range [][]engine.Header{nil, {{Name: "X-A", Value: "b"}}} {
					a, err := c.Run(&engine.Request{URL: scheme + host + path, Headers: headers})
					require.NoError(t, err)
					list = append(list, fmt.Sprint(a.Status, a.Location))
					for _, target := range a.Targets {
						list = append(list, fmt.Sprint(target.Service, target.Percent, target.URL()))
					}
				}
			}
		}
	}
	return list
}

var (
	// routing matches the fields whose whole meaning the reference knows.
	routing = regexp.MustCompile(`/(host|hosts|hostname|hostnames|path|pathType|path/type|path/value|weight|port/number|ports/name|listeners/name|sectionName|ingressClassName|protocol)$`)
	// exempt matches the fields that change no request.
	exempt = regexp.MustCompile(`^\w+ spare/|/status/|/labels/|/clusterIP$|/apiVersion$|^(Ingress|HTTPRoute|ClientTrafficPolicy) \w+/metadata/name$`)
)

// isUnused reports whether a path is in an object that the choices of the generator leave unused.
func isUnused(text, path string) bool {
	for object, use := range map[string]string{"Secret users/": "ecret: users", "ConfigMap headers/": "default/headers", "IngressClass private/": "Name: private"} {
		if strings.HasPrefix(path, object) && !strings.Contains(text, use) {
			return true
		}
	}
	return false
}

// isNoLongerKnown reports whether a change has taken the name of an object, or made its kind an unknown one.
func isNoLongerKnown(o *manifests.Object) bool {
	return o.Ref.Name == "" || strings.HasSuffix(o.Ref.Kind, "x")
}

// harmlessEdits write the same configuration in another way.
var harmlessEdits = [][2]string{
	{"front", "store"}, {"name: back", "name: aaa"}, {"first", "outer"}, {"name: plain", "name: http"},
	{"10.0.0.0/8,192.0.2.0/24", "192.0.2.128/25, 10.0.0.0/8, 192.0.2.0/25"}, {"allowlist-source", "whitelist-source"}, {"size: 2m", "size: 2048k"},
	{"{name: http}", "{number: 80}"}, {"targetPort: 8080}", "targetPort: 8080, protocol: TCP}, {name: metrics, port: 9090}"},
	{"  annotations:\n", "  annotations:\n    nginx.ingress.kubernetes.io/proxy-read-timeout: '60'\n    nginx.ingress.kubernetes.io/ssl-redirect: 'true'\n"},
	{"annotations: {", "annotations: {meta.helm.sh/release-name: a, "}, {"metadata: {", "metadata: {uid: a, resourceVersion: '7', managedFields: [{manager: a}], "},
	{"[{name: cert}]", "[{name: cert, kind: Secret, group: ''}]"}, {"{name: api, port: 80}", "{name: api, port: 80, kind: Service, weight: 1}"},
}

func TestHeavyEveryLeafCounts(t *testing.T) {
	optin.Heavy.Require(t)
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		t.Run(name, func(t *testing.T) { checkEveryLeaf(t, name) })
	}
}

func checkEveryLeaf(t *testing.T, name string) {
	var harmless, proved int
	for seed := range uint64(2) {
		text := generateCluster(testseed.Rand(t, seed, 0), clusters[name])
		opts := engine.Options{Compat: true, Enforce: true, DropIn: name == "ingress-nginx" && seed == 0}
		base := loadText(t, text, opts)
		require.Equal(t, "proved", verdict(t, base, loadText(t, text, opts)), text)
		countHarmless := func(what, got string) {
			harmless++
			if got == "proved" {
				proved++
			} else {
				t.Logf("%s, seed %d: %s: %s", name, seed, what, got)
			}
		}
		for _, edit := range harmlessEdits {
			if edited := strings.ReplaceAll(text, edit[0], edit[1]); edited != text {
				countHarmless(edit[1], verdict(t, base, loadText(t, edited, opts)))
			}
		}

		objects, err := manifests.Parse("f", []byte(text))
		require.NoError(t, err)
		items := make([]any, len(objects))
		for i, o := range objects {
			require.NoError(t, o.Decode(&items[i]))
		}
		load := func(items []any) *engine.Config {
			data, err := json.Marshal(map[string]any{"kind": "List", "items": items})
			require.NoError(t, err)
			return loadText(t, string(data), opts)
		}
		for i, o := range objects {
			isUnknown := o.Ref.Name == "unknown"
			if isUnknown {
				without := load(slices.Delete(slices.Clone(items), i, i+1))
				assert.NotEqual(t, "proved", verdict(t, base, without), "%s, seed %d: %v is removed", name, seed, o.Ref)
				assert.NotEqual(t, "proved", verdict(t, without, base), "%s, seed %d: %v is added", name, seed, o.Ref)
			}
			eachChange(o.Ref.Kind+" "+o.Ref.Name, items[i], nil, func(path string) {
				changed := load(items)
				switch got := verdict(t, base, changed); {
				case isUnknown, slices.ContainsFunc(changed.Set.Objects(), isNoLongerKnown):
					assert.NotEqual(t, "proved", got, "%s, seed %d: %s", name, seed, path)
				case exempt.MatchString(path) && !strings.HasSuffix(path, "/apiVersion") && len(changed.Set.Objects()) == len(objects):
					countHarmless(path, got)
				case got != "proved", exempt.MatchString(path), isUnused(text, path):
				case routing.MatchString(path):
					assert.Equal(t, answers(t, base), answers(t, changed), "%s, seed %d: %s", name, seed, path)
				default:
					t.Errorf("%s, seed %d: a change of %s is proved equal", name, seed, path)
				}
			})
		}
	}
	t.Logf("%d of %d harmless changes are proved", proved, harmless)
	assert.GreaterOrEqual(t, 100*proved, 90*harmless)
}
