package dialects_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

const (
	threeListeners = `{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: g}, spec: {gatewayClassName: c, listeners: [
  {name: http, port: 80, protocol: HTTP}, {name: other, port: 8080, protocol: HTTP},
  {name: https, port: 443, protocol: HTTPS, tls: {certificateRefs: [{name: c}]}}]}}`
	allowList  = `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: ip}, spec: {ipAllowList: {sourceRange: [192.0.2.1/32]}}}`
	useFilter  = `{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: ip}}`
	adminProxy = `{apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: admin}, spec: {virtualhost: {fqdn: a.example}, routes: [
  {conditions: [{prefix: /admin}], services: [{name: app, port: 80}], ipAllowPolicy: [{cidr: 10.0.0.0/8, source: Peer}]}]}}`
)

func routeToApp(name, listener, hosts, path, filters string) string {
	return fmt.Sprintf(`{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: %s}, spec: {
  parentRefs: [{name: g, sectionName: %q}], hostnames: [%s],
  rules: [{matches: [{path: {value: %s}}], filters: [%s], backendRefs: [{name: app, port: 80}]}]}}`, name, listener, hosts, path, filters)
}

func ingressToApp(annotation, path, pathType string) string {
	return fmt.Sprintf(`{kind: Ingress, metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/%s}}, spec: {ingressClassName: nginx, rules: [
  {host: a.example, http: {paths: [{path: %s, pathType: %s, backend: {service: {name: app, port: {number: 80}}}}]}}]}}`, annotation, path, pathType)
}

func admitAll(policy.Spec, *ingress.Cluster) (any, error) { return struct{}{}, nil }

func TestAnotherTableUndoesNoProtection(t *testing.T) {
	everything := routeToApp("all", "http", "", "/", "")
	for _, c := range []struct {
		name, host, path string
		dropIn           bool
		objects          []string
	}{
		{"an open Ingress path inside a denied location does not reopen the guarded path of an HTTPRoute",
			"b.example", "/admin/pub", false, []string{
				everything, routeToApp("secret", "https", `"*.example"`, "/admin/pub", useFilter),
				ingressToApp(`server-snippet: "location /admin { deny all; }"`, "/admin/pub", "Exact"),
			}},
		{"the broader guard of an HTTPProxy does not reopen the guarded path of a rejected HTTPRoute",
			"a.example", "/admin/secret", false, []string{
				everything, routeToApp("secret", "typo", "a.example", "/admin/secret", useFilter), adminProxy,
			}},
		{"an open HTTPRoute path does not reopen a guarded Ingress path through the default backend",
			"unknown.test", "/admin/pub", true, []string{
				routeToApp("admin", "http", "a.example", "/admin", useFilter), routeToApp("pub", "http", "a.example", "/admin/pub", ""),
				ingressToApp(`allowlist-source-range: 10.0.0.0/8`, "/", "Prefix"),
			}},
	} {
		opts := &dialects.Options{Enforce: admitAll}
		if c.dropIn {
			opts.DropIn, opts.DefaultBackend = true, ingress.Service{Namespace: "default", Name: "app", Port: 80}
		}
		s, _ := dialects.Load(read(t, append(c.objects, threeListeners, allowList)...), nil, opts)
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: c.host, Path: c.path}}, nil)
		assert.Equal(t, ingress.CodeBypass, d.Route.Entry.Closed, c.name)
	}
}

func TestBypassOfAGuardIsReportedOnceForAllListeners(t *testing.T) {
	set := read(t, threeListeners, routeToApp("all", "", "", "/", ""), adminProxy)
	_, problems := dialects.Load(set, nil, &dialects.Options{Enforce: admitAll})
	reported := 0
	for _, p := range problems {
		if p.Code == ingress.CodeBypass {
			reported++
		}
	}
	assert.Equal(t, 1, reported, problems)
}

func TestAnExceptionUnderAnAliasDoesNotGoToACanary(t *testing.T) {
	const (
		alias  = "server-alias: www.example"
		canary = `canary: "true", nginx.ingress.kubernetes.io/canary-by-header: Beta`
	)
	named := func(name, service, annotation, path string) string {
		return strings.NewReplacer("name: web", "name: "+name, "name: app", "name: "+service).Replace(ingressToApp(annotation, path, "Prefix"))
	}
	for _, annotation := range []string{`enable-cors: "false"`, alias} {
		s, _ := dialects.Load(read(t,
			named("site", "app", alias, "/"), named("site-beta", "beta", canary, "/"),
			named("admin", "app", "allowlist-source-range: 10.0.0.0/8", "/admin"), named("admin-beta", "beta", canary, "/admin"),
			named("health", "app", annotation, "/admin/health"),
		), nil, &dialects.Options{Enforce: admitAll})
		assert.Equal(t, "app", decide(s, "http://www.example/admin/health"), annotation)
	}
}
