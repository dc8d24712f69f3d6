package dialects_test

import (
	"slices"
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

// Each manifest strips /app. No controller maps the response back, and Strict does
// unless it is told not to.
func TestDerivedMappingByMode(t *testing.T) {
	annotated := func(path, annotations string) string {
		return `{kind: Ingress, metadata: {name: a, annotations: {` + annotations + `}}, spec: {rules: [{host: h, http: {paths: [
  {path: "` + path + `", pathType: ImplementationSpecific, backend: {service: {name: a, port: {number: 80}}}}]}}]}}`
	}
	const mapped, f5 = "/app/in Path=/app", `nginx.org/rewrites: "serviceName=a rewrite=/"`
	const nginx, snippet = "nginx.ingress.kubernetes.io/rewrite-target: /$2", ", nginx.ingress.kubernetes.io/configuration-snippet: "
	for manifest, strict := range map[string]string{
		annotated("/app/", f5): mapped,
		annotated("/app/", f5+`, nginx.org/proxy-redirect-from: "off"`):                                     "/in Path=/app",
		annotated("/app(/|$)(.*)", nginx):                                                                   mapped,
		annotated("/app(/|$)(.*)", nginx+`, nginx.ingress.kubernetes.io/proxy-cookie-path: "off"`):          "/app/in Path=/",
		annotated("/app(/|$)(.*)", nginx+snippet+`"proxy_redirect off;"`):                                   "/in Path=/app",
		annotated("/app(/|$)(.*)", nginx+`, nginx.ingress.kubernetes.io/x-forwarded-prefix: /app`):          "/in Path=/",
		annotated("/app", `haproxy.org/path-rewrite: '/app/(.*) /\1'`):                                      mapped,
		annotated("/app", `konghq.com/strip-path: "true"`):                                                  mapped,
		annotated("/app", `bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/app"}]'`): mapped,
		`{apiVersion: projectcontour.io/v1, kind: HTTPProxy, metadata: {name: a}, spec: {virtualhost: {fqdn: h}, routes: [{conditions: [{prefix: /app}],
  services: [{name: a, port: 80}], pathRewritePolicy: {replacePrefix: [{replacement: /}]}}]}}`: mapped,
		`{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: a}, spec: {rules: [{matches: [{path: {value: /app}}],
  backendRefs: [{name: a, port: 80}], filters: [{type: URLRewrite, urlRewrite: {path: {type: ReplacePrefixMatch, replacePrefixMatch: /}}}]}]}}`: mapped,
	} {
		var set manifests.Set
		require.NoError(t, set.Read("a.yaml", strings.NewReader("---\n"+manifest)))
		for mode, want := range map[ingress.Mode]string{ingress.Strict: strict, ingress.Compat: "/in Path=/"} {
			s, problems := dialects.Load(&set, nil, &dialects.Options{Mode: mode})
			var d site.Decision
			s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: "/app/x"}}, nil)
			f := d.Forward(d.Pick(0), nil)
			require.Equal(t, "/x", f.URL.Path, "%s: %v", manifest, problems)
			location, _ := f.Inverse().Location("/in")
			cookie, _ := f.Inverse().SetCookie("a=1; Path=/")
			assert.Equal(t, want, location+strings.TrimPrefix(cookie, "a=1;"), "%v: %s", mode, manifest)
			if e := d.Route.Entry; strings.Contains(manifest, "konghq") || strings.Contains(manifest, "nginx") {
				assert.Equal(t, mode == ingress.Compat && strings.Contains(manifest, "konghq"), e.SendPrefix)
				assert.Equal(t, mode == ingress.Compat, e.BufferRequest)
				assert.Equal(t, mode == ingress.Compat, e.Retry != nil && e.Retry.OnTimeout && slices.Contains(e.Defaults, "retries"))
			}
		}
	}
}

// A comparison excuses defaults, so a retry that the route asks for must not be one.
func TestRetryOfKongRoute(t *testing.T) {
	for retry, isDefault := range map[string]bool{"": true, ", retry: {attempts: 2}": false} {
		var set manifests.Set
		require.NoError(t, set.Read("a.yaml", strings.NewReader(`---
{apiVersion: gateway.networking.k8s.io/v1, kind: GatewayClass, metadata: {name: kong}, spec: {controllerName: konghq.com/kic-gateway-controller}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: g}, spec: {gatewayClassName: kong, listeners: [{name: l, protocol: HTTP, port: 80}]}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: HTTPRoute, metadata: {name: a, annotations: {konghq.com/strip-path: "true"}},
  spec: {parentRefs: [{name: g}], rules: [{matches: [{path: {value: /app}}], backendRefs: [{name: a, port: 80}]`+retry+`}]}}`)))
		s, problems := dialects.Load(&set, nil, &dialects.Options{Mode: ingress.Compat})
		var d site.Decision
		s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "h", Path: "/app"}}, nil)
		require.NotNil(t, d.Route, problems)
		assert.NotNil(t, d.Route.Entry.Retry, retry)
		assert.Equal(t, isDefault, slices.Contains(d.Route.Entry.Defaults, "retries"), retry)
	}
}
