package controller

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

func TestWhatRebuilds(t *testing.T) {
	r := newRig(t, Config{})
	spec := ingressSpec("nginx", "a.example", `tls: [{secretName: cert}]`)
	assert.True(t, r.put(ingresses, "a", spec), "a new Ingress")

	assert.False(t, r.put(ingresses, "a", spec+`, metadata: {resourceVersion: "2"}, status: {loadBalancer: {}}`), "its status")
	assert.False(t, r.delete(endpointSlices, "web"), "its endpoints")
	assert.Equal(t, 503, r.get("https://a.example/").Code)
	assert.False(t, r.put(secrets, "other", ``), "another Secret")
	assert.False(t, r.put(services, "other", ``), "another Service")
	assert.False(t, r.put(namespaces, "/other", ``), "a Namespace")
	assert.False(t, r.put(httpRoutes, "other", `spec: {parentRefs: [{name: other}]}`), "a route of another Gateway")
	assert.False(t, r.put(ingresses, "b", ingressSpec("other", "b.example", ``)), "another class")
	assert.False(t, r.delete(ingresses, "b"), "another class")

	assert.True(t, r.put(secrets, "cert", ``), "the missing Secret")
	assert.True(t, r.delete(services, "web"), "its Service")
	assert.True(t, r.put(ingresses, "a", ingressSpec("other", "a.example", ``)), "leaving the class")
	assert.Equal(t, 404, r.get("https://a.example/").Code)
}

func TestRelist(t *testing.T) {
	r := newRig(t, Config{})
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	r.put(ingresses, "b", ingressSpec("nginx", "b.example", ``))
	f := newFeed(r.store, key{kind: ingresses})
	require.NoError(t, f.Replace([]any{r.object(ingresses, "a", ingressSpec("nginx", "a.example", ``))}, ""))
	assert.Equal(t, map[key]*object{{ingresses, "shop", "b"}: nil}, r.store.takeChanges())

	r.put(configMaps, "a", ``)
	f.scope = key{configMaps, "shop", "b"}
	require.NoError(t, f.Replace(nil, ""))
	assert.Len(t, r.store.list(configMaps), 1, "each ConfigMap has its own feed")
}

func TestClasses(t *testing.T) {
	r := newRig(t, Config{IngressClasses: map[string]string{"declared": "", "forced": "kong", "traefik": "", "unknown": ""}})
	r.put(ingressClasses, "/declared", `spec: {controller: projectcontour.io/contour}`)
	r.put(ingressClasses, "/forced", `spec: {controller: projectcontour.io/contour}`)
	dialect := func(class string) string {
		r.put(ingresses, "a", ingressSpec(class, "a.example", ``))
		if decisions := r.ingressBuild.Load().decisions; len(decisions) > 0 {
			return decisions[0].Rewriter
		}
		return ""
	}
	for class, want := range map[string]string{"declared": "contour", "forced": "kong", "traefik": "traefik", "unknown": "nginx", "nginx": "", "": ""} {
		assert.Equal(t, want, dialect(class), "class %q", class)
	}
	r.put(ingressClasses, "/forced", `metadata: {annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}`)
	assert.Equal(t, "kong", dialect(""))
	r.put(ingressClasses, "/traefik", `metadata: {annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}`)
	assert.Equal(t, "kong", dialect(""), "of equally old defaults the first by name wins, as in package manifests")

	r = newRig(t, Config{DefaultClass: "nginx"})
	assert.Equal(t, "nginx", dialect(""))
}

func TestAGuardedIngressOfAnotherClassDoesNotFallToAServedRoute(t *testing.T) {
	r := newRig(t, Config{})
	r.put(ingresses, "open", ingressSpec("nginx", "*.shop.example", ``))
	r.put(ingresses, "admin", ingressSpec("alb", "admin.shop.example", ``)+`, metadata: {annotations: {alb.ingress.kubernetes.io/auth-type: oidc}}`)
	assert.Equal(t, 500, r.get("http://admin.shop.example/").Code)
	assert.Len(t, r.ingressBuild.Load().decisions, 1, "the other Ingress gets no status")

	const guard = `, metadata: {annotations: {nginx.ingress.kubernetes.io/allowlist-source-range: 10.0.0.0/8}}`
	r.put(ingresses, "remedy", ingressSpec("nginx", "admin.shop.example", ``)+guard)
	assert.Equal(t, 403, r.get("http://admin.shop.example/").Code)
	assert.Equal(t, 200, r.get("http://www.shop.example/").Code)
}

func TestUndecodableObject(t *testing.T) {
	r := newRig(t, Config{})
	r.put(httpProxies, "bad", `spec: {ingressClassName: nginx, routes: 7}`)
	r.put(httpProxies, "foreign", `spec: {ingressClassName: other, routes: 7}`)
	r.put(httpProxies, "good", `spec: {ingressClassName: nginx, virtualhost: {fqdn: a.example}, routes: [{services: [{name: web, port: 80}]}]}`)
	assert.Equal(t, []ingress.Code{codeUndecodable}, r.errors())
	assert.Equal(t, 200, r.get("http://a.example/").Code)

	r.put(httpProxies, "bad", `kind: HTTPProxy, spec: {ingressClassName: nginx, routes: [{conditions: [{prefix: /admin}], authPolicy: {}, services: 7}]}`)
	assert.Equal(t, 500, r.get("http://a.example/admin").Code)
}

func TestDeletedConfigMapKeepsItsGuards(t *testing.T) {
	r := newRig(t, Config{ConfigMaps: map[string]string{"nginx": "shop/settings"}})
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	r.put(configMaps, "settings", `data: {whitelist-source-range: 10.0.0.0/8}`)
	r.delete(configMaps, "settings")
	assert.Equal(t, 403, r.get("http://a.example/").Code)
	assert.Equal(t, []ingress.Code{codeConfigMap}, r.errors())
	r.put(configMaps, "settings", ``)
	assert.Equal(t, 200, r.get("http://a.example/").Code)
}

func TestLimitsAreOptIn(t *testing.T) {
	for enforce, want := range map[bool]int{false: 200, true: 503} {
		r := newRig(t, Config{EnforceLimits: enforce})
		r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``)+`, metadata: {annotations: {nginx.ingress.kubernetes.io/limit-rpm: "1"}}`)
		for range 10 {
			r.get("http://a.example/")
		}
		assert.Equal(t, want, r.get("http://a.example/").Code)
	}
}

func TestIncludeNeedsGrant(t *testing.T) {
	r := newRig(t, Config{DefaultClass: "nginx"})
	r.put(httpProxies, "child", `spec: {routes: [{services: [{name: web, port: 80}]}]}`)
	const root = `spec: {virtualhost: {fqdn: %s}, includes: [{namespace: shop, name: child, conditions: [{prefix: /shop}]}]}`
	r.put(httpProxies, "root", fmt.Sprintf(root, "shop.example"))
	r.put(httpProxies, "other/root", fmt.Sprintf(root, "other.example"))
	assert.Equal(t, 200, r.get("http://shop.example/shop").Code)
	assert.Equal(t, 500, r.get("http://other.example/shop").Code)
	r.put(referenceGrants, "other", `spec: {from: [{group: projectcontour.io, kind: HTTPProxy, namespace: other}], to: [{group: projectcontour.io, kind: HTTPProxy}]}`)
	assert.Equal(t, 200, r.get("http://other.example/shop").Code)
}

func TestTraefikObjects(t *testing.T) {
	r := newRig(t, Config{IngressClasses: map[string]string{"traefik": ""}})
	r.put(ingresses, "a", `metadata: {annotations: {traefik.ingress.kubernetes.io/router.middlewares: shop-secure@kubernetescrd}}, `+
		ingressSpec("traefik", "a.example", `tls: [{}]`))
	assert.Equal(t, 500, r.get("https://a.example/").Code)
	r.put(keyOf(ingress.Source{Kind: "Middleware"}).kind, "secure", `spec: {addPrefix: {prefix: /v1}}`)
	assert.Equal(t, 200, r.get("https://a.example/").Code)
	r.put(keyOf(ingress.Source{Kind: "TLSOption"}).kind, "elsewhere/default", `spec: {clientAuth: {secretNames: [ca]}}`)
	assert.Equal(t, 500, r.get("https://a.example/").Code)
}

func TestExternalName(t *testing.T) {
	for _, allowed := range []bool{false, true} {
		r := newRig(t, Config{ExternalNames: allowed})
		port := r.store.endpoints.Lookup(&ingress.Backend{Service: ingress.Service{Namespace: "shop", Name: "web", Port: 80}})[0][len("192.0.2.1:"):]
		r.put(services, "web", `spec: {type: ExternalName, externalName: 192.0.2.2, ports: [{port: `+port+`}]}`)
		r.put(ingresses, "a", strings.Replace(ingressSpec("nginx", "a.example", ``), "80", port, 1))
		if allowed {
			assert.Equal(t, 200, r.get("http://a.example/").Code)
		} else {
			assert.Equal(t, 500, r.get("http://a.example/").Code)
			assert.Contains(t, r.errors(), codeExternalName)
		}
	}
}

func TestH2C(t *testing.T) {
	r := newRig(t, Config{})
	backend := httptest.NewUnstartedServer(protocolHandler)
	backend.Config.Protocols = new(http.Protocols)
	backend.Config.Protocols.SetUnencryptedHTTP2(true)
	backend.Start()
	r.setEndpoint(backend)
	r.put(services, "web", `spec: {ports: [{port: 80, appProtocol: kubernetes.io/h2c}]}`)
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	assert.Equal(t, "HTTP/2.0", r.get("http://a.example/").Body.String())
}

func TestBackendTLS(t *testing.T) {
	certificate, right := newCertificate(t, "web.example")
	_, wrong := newCertificate(t, "web.example")
	for insecure, withoutCA := range map[bool]int{false: 502, true: 200} {
		r := newRig(t, Config{InsecureBackends: insecure})
		backend := httptest.NewUnstartedServer(protocolHandler)
		backend.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
		backend.StartTLS()
		r.setEndpoint(backend)
		status := func() int { return r.get("http://a.example/").Code }
		const proxy = `spec: {ingressClassName: nginx, virtualhost: {fqdn: a.example}, routes: [{services: [{name: web, port: 80, protocol: tls, %s}]}]}`

		r.put(httpProxies, "a", fmt.Sprintf(proxy, ``))
		assert.Equal(t, withoutCA, status())
		r.put(secrets, "pki/ca", right)
		r.put(httpProxies, "a", fmt.Sprintf(proxy, `validation: {caSecret: pki/ca, subjectName: web.example}`))
		assert.Equal(t, 500, status(), "without a grant")
		r.put(referenceGrants, "pki/shop", `spec: {from: [{group: projectcontour.io, kind: HTTPProxy, namespace: shop}], to: [{kind: Secret}]}`)
		assert.Equal(t, 200, status())
		r.put(secrets, "pki/ca", wrong)
		assert.Equal(t, 502, status(), "with another CA")
		r.put(secrets, "pki/ca", ``)
		assert.Equal(t, 500, status(), "without ca.crt")
		assert.Equal(t, []ingress.Code{codeCertificate}, r.errors())
	}
}

func TestProblemsAreReportedOnce(t *testing.T) {
	r := newRig(t, Config{})
	var reported []string
	failure := errors.New("unavailable")
	pass := r.reportOnce(func(_ context.Context, f finding) error {
		if failure == nil && f.code == codeCertificate {
			reported = append(reported, f.source.Name)
		}
		return failure
	})
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", `tls: [{secretName: none}, {secretName: none}]`))
	require.ErrorIs(t, pass(t.Context()), failure)
	failure = nil
	require.NoError(t, pass(t.Context()))
	r.put(ingresses, "b", ingressSpec("nginx", "b.example", `tls: [{secretName: none}]`))
	require.NoError(t, pass(t.Context()))
	assert.Equal(t, []string{"a", "b"}, reported)
}

func TestMetricLabelsAreBounded(t *testing.T) {
	r := newRig(t, Config{})
	metrics := func() string {
		w := httptest.NewRecorder()
		r.adminHandler().ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
		return w.Body.String()
	}
	r.put(ingresses, "a", ingressSpec("nginx", "*.a.example", ``))
	for i := range 3 {
		r.get(fmt.Sprintf("http://h%d.a.example/%[1]d", i))
		r.get(fmt.Sprintf("http://h%d.example/", i))
	}
	assert.Contains(t, metrics(), `readdress_requests_total{code="2xx",kind="Ingress",name="a",namespace="shop"} 3`)
	assert.Contains(t, metrics(), `readdress_requests_total{code="4xx",kind="",name="",namespace=""} 3`)
	assert.Contains(t, metrics(), `readdress_object_request_duration_seconds_count{kind="Ingress",name="a",namespace="shop"} 3`)
	r.delete(ingresses, "a")
	assert.NotContains(t, metrics(), `"shop"`)
}

func TestCertificateExpiry(t *testing.T) {
	for _, cfg := range []Config{{}, {DropIn: true}, {HostOwners: true}} {
		cfg.DefaultCertificate = "shop/default"
		r := newRig(t, cfg)
		series := func() (list []string) {
			families, err := r.metrics.registry.Gather()
			require.NoError(t, err)
			for _, family := range families {
				for _, m := range family.Metric {
					if family.GetName() == "readdress_certificate_expiry_timestamp_seconds" {
						list = append(list, m.Label[0].GetValue()+" "+m.Label[2].GetValue())
					}
				}
			}
			return list
		}
		for name, host := range map[string]string{"default": "*.test", "wild": "*.example"} {
			_, secret := newCertificate(t, host)
			r.put(secrets, name, secret)
		}
		r.put(ingresses, "a", ingressSpec("nginx", "a.example", `tls: [{hosts: [a.example], secretName: wild}]`))
		r.put(ingresses, "b", ingressSpec("nginx", "b.test", `tls: [{hosts: [b.test]}]`))
		r.put(ingresses, "c", ingressSpec("nginx", "c.example", ``))
		r.put(gatewayClasses, "/ours", `spec: {controllerName: `+Name+`}`)
		for _, name := range []string{"one", "two"} {
			r.put(gateways, name, `spec: {gatewayClassName: ours, listeners: [{name: https, port: 443, protocol: HTTPS, hostname: d.example, tls: {certificateRefs: [{name: wild}]}}]}`)
		}
		assert.Equal(t, []string{"_ default", "a.example wild", "b.test default", "d.example wild"}, series())
		r.delete(ingresses, "a")
		assert.NotContains(t, series(), "a.example wild")
	}
}

func TestInvalidFlags(t *testing.T) {
	for arg, want := range map[string]string{
		"-ingress-class=a=apache":      "name=dialect",
		"-ingress-class=a,b":           "write one name",
		"-configmap=settings":          "write dialect=name",
		"-default-class=a":             "add -ingress-class a",
		"-watch-namespace=a,B":         "-watch-namespace B",
		"-publish-status-address=a:80": "an IP address or a host name",
		"-default-backend-service=a":   "add -drop-in",
		"-gateway-port=70000":          "1 to 65535",
	} {
		var cfg Config
		flags := flag.NewFlagSet("", flag.ContinueOnError)
		cfg.RegisterFlags(flags)
		require.NoError(t, flags.Parse([]string{arg}))
		assert.ErrorContains(t, cfg.validate(), want)
	}
}

// BenchmarkChange changes one of 10,000 Ingresses, each with its own host and Service.
func BenchmarkChange(b *testing.B) {
	r := newRig(b, Config{})
	for i := range 10_000 {
		name := fmt.Sprint("app-", i)
		spec := strings.Replace(ingressSpec("nginx", name+".example", ``), "web", name, 1)
		if i%5 == 0 {
			spec = `metadata: {annotations: {nginx.ingress.kubernetes.io/rewrite-target: /$2}}, ` +
				strings.Replace(spec, "/, pathType: Prefix", `"/`+name+`(/|$)(.*)", pathType: ImplementationSpecific`, 1)
		}
		in, service := r.object(ingresses, name, spec), r.object(services, name, `spec: {ports: [{port: 80}]}`)
		r.store.update(map[key]*object{in.key: in, service.key: service})
	}
	r.rebuild()
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		r.put(ingresses, "a", ingressSpec("nginx", fmt.Sprintf("a%d.example", i), ``))
	}
	var stats runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&stats)
	b.ReportMetric(float64(stats.HeapAlloc)/1e6, "live-MB")
	require.Empty(b, r.errors())
}

// Each of Traefik's Ingresses looks for the default TLSOption. If it appears during a
// build, those that came first must not stay open.
func TestChangeDuringBuild(t *testing.T) {
	k := keyOf(ingress.Source{Kind: "TLSOption"}).kind
	for _, namespace := range []string{"", "shop"} {
		r := newRig(t, Config{})
		v := newView(r.store)
		v.objectJSON(key{k, namespace, "default"}.ref())
		o := r.object(k, "default", `spec: {clientAuth: {secretNames: [ca]}}`)
		r.store.update(map[key]*object{o.key: o})
		v.objectJSON(key{k, "", "default"}.ref())
		assert.True(t, v.affectedBy(r.store.takeChanges()), "first lookup in %q", namespace)
	}
}

func TestProblemsAddressOperators(t *testing.T) {
	r := newRig(t, Config{ConfigMaps: map[string]string{"nginx": "shop/settings"}})
	r.put(configMaps, "settings", `data: {use-proxy-protocol: "true", allow-snippet-annotations: "true", annotations-risk-level: Critical}`)
	r.put(ingresses, "a", `metadata: {annotations: {nginx.ingress.kubernetes.io/enable-modsecurity: "true",
		nginx.ingress.kubernetes.io/configuration-snippet: "auth_request /check;"}}, `+ingressSpec("nginx", "a.example", ``))
	var all string
	require.NoError(t, r.reportOnce(func(_ context.Context, f finding) error {
		all += f.String() + "\n"
		return nil
	})(t.Context()))
	assert.Contains(t, all, "unsupported (it may restrict access); the path answers 500")
	assert.Contains(t, all, "use an annotation; the path answers 500")
	assert.Contains(t, all, "use-proxy-protocol: this setting is not applied: apply it with -drop-in")
	assert.NotContains(t, all, "Options.")
}

func TestUnusableCertificateIsReported(t *testing.T) {
	r := newRig(t, Config{})
	_, secret := newCertificate(t, "*.shop.example")
	r.put(secrets, "cert", secret)
	for items, want := range map[string][]ingress.Code{
		`{hosts: [a.shop.example, "*.shop.example"], secretName: cert}`: nil,
		`{hosts: [a.shop.example]}, {secretName: cert}`:                 nil,
		`{hosts: [a.shop.example]}`:                                     {codeCertificate},
		`{hosts: [shop.example], secretName: cert}`:                     {codeCertificate},
		`{hosts: [shop.example], secretName: none}`:                     {codeCertificate},
	} {
		r.put(ingresses, "a", ingressSpec("nginx", "a.shop.example", "tls: ["+items+"]"))
		assert.Equal(t, want, r.errors(), items)
	}
}

func TestFailedRequestsAreLogged(t *testing.T) {
	var log strings.Builder
	r := newRig(t, Config{})
	r.Logger = slog.New(slog.NewTextHandler(&log, nil))
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	r.get("http://a.example/")
	r.get("http://unknown.example/")
	assert.Empty(t, log.String())

	r.delete(endpointSlices, "web")
	r.get("http://a.example/")
	assert.Regexp(t, `status=503 route="Ingress shop/a.*endpoints`, log.String())
	for range 3 {
		r.observeRequest(nil, sitehttp.Record{Status: 502, Err: errors.New("refused")})
	}
	assert.Equal(t, 1, strings.Count(log.String(), "refused"), "in one second")
}

func TestNamespaceSelector(t *testing.T) {
	r := newRig(t, Config{NamespaceSelector: labels.Set{"team": "blue"}.AsSelector()})
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	for i, team := range []string{"red", "blue", "green"} {
		r.put(namespaces, "/shop", `metadata: {labels: {team: `+team+`}}`)
		assert.Equal(t, []int{404, 200, 404}[i], r.get("http://a.example/").Code, team)
	}
}

func TestDisableCatchAll(t *testing.T) {
	r := newRig(t, Config{DisableCatchAll: true})
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	spec := ingressSpec("nginx", "a.example", `defaultBackend: {service: {name: web, port: {number: 80}}}`)
	r.put(ingresses, "b", strings.Replace(spec, "path: /", "path: /admin", 1)+annotated("allowlist-source-range: 10.0.0.0/8"))
	assert.Equal(t, []ingress.Code{codeCatchAll}, r.errors())
	assert.NotContains(t, fmt.Sprint(r.ingressBuild.Load().problems), unservedClass)
	assert.Equal(t, 200, r.get("http://a.example/").Code)
	assert.Equal(t, 500, r.get("http://a.example/admin").Code)
}

func TestDeniedKinds(t *testing.T) {
	for class, want := range map[string]int{"nginx": 200, "traefik": 404} {
		r := newRig(t, Config{IngressClasses: map[string]string{class: ""}})
		r.feeds = []*feed{newFeed(r.store, keyOf(ingress.Source{Kind: "TLSOption"})), newFeed(r.store, key{kind: gateways})}
		r.put(ingresses, "a", ingressSpec(class, "a.example", ``))
		assert.Equal(t, want, r.get("http://a.example/").Code)
		assert.Equal(t, want == 200, r.ingressBuild.Load().incomplete == nil)

		r.put(gatewayClasses, "/ours", `spec: {controllerName: `+Name+`}`)
		assert.ErrorContains(t, r.gatewayBuild.Load().incomplete, "cannot watch gateways")
		assert.NoError(t, r.writeServices(t.Context()), "it must not use the API server, which the rig lacks")
	}
}

func TestAReplicaGetsReadyWithoutTheRightToHTTPProxies(t *testing.T) {
	r := newRig(t, Config{})
	r.feeds = []*feed{newFeed(r.store, key{kind: httpProxies})}
	r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``))
	assert.Equal(t, 200, r.get("http://a.example/").Code)
	assert.NoError(t, r.ingressBuild.Load().incomplete)
}

func TestMirrorToAnyAddressIsOptIn(t *testing.T) {
	for cfg, allowed := range map[*Config]bool{{}: false, {ExternalNames: true}: true, {DropIn: true}: true} {
		r := newRig(t, *cfg)
		r.put(ingresses, "a", ingressSpec("nginx", "a.example", ``)+annotated(`mirror-target: "http://192.0.2.2/copy"`))
		assert.Equal(t, allowed, r.endpoints(&ingress.Backend{Upstream: "192.0.2.2:80"}) != nil)
		assert.Equal(t, !allowed, strings.Contains(fmt.Sprint(r.ingressBuild.Load().problems), "the mirror gets no copies"))
	}
}
