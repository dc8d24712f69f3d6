package dialects_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/site"
)

// Each case gives the role of the entry with a Source.Part. The entries must keep their roles in
// JSON without the key role, because earlier versions have stored them that way.
func TestRolesOfAddedEntries(t *testing.T) {
	const middleware = `{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: https}, spec: {redirectScheme: {scheme: https}}}`
	withTLS := func(object string) string {
		return strings.Replace(object, "rules:", "tls: [{hosts: [shop.example]}], rules:", 1)
	}
	tests := map[string]struct {
		object string
		opts   *dialects.Options
		want   map[string]ingress.Role
	}{
		"Traefik's redirectScheme and app-root": {
			anIngress("traefik", `traefik.ingress.kubernetes.io/app-root: /a, traefik.ingress.kubernetes.io/router.middlewares: default-https@kubernetescrd`),
			&dialects.Options{Mode: ingress.Compat, RefuseLikeController: true},
			map[string]ingress.Role{
				"":                              ingress.NoRole,
				"redirect-scheme":               ingress.RoleUpgrade,
				"redirect other ports":          ingress.RoleOtherPort,
				"app-root":                      ingress.RoleAppRoot,
				"app-root redirect-scheme":      ingress.RoleAppRoot,
				"app-root redirect other ports": ingress.RoleOtherPort,
			},
		},
		"ingress-nginx's app-root": {
			withTLS(anIngress("nginx", `nginx.ingress.kubernetes.io/app-root: /a`)), nil,
			map[string]ingress.Role{"": ingress.NoRole, "https": ingress.NoRole, "app-root": ingress.RoleAppRoot, "app-root,https": ingress.RoleAppRoot},
		},
		"haproxy-ingress's app-root": {
			withTLS(anIngress("haproxy", `haproxy-ingress.github.io/app-root: /a`)), nil,
			map[string]ingress.Role{
				"": ingress.NoRole, "ssl-redirect": ingress.NoRole, "app-root": ingress.RoleAppRoot, "app-root ssl-redirect": ingress.RoleAppRoot,
			},
		},
		"F5's app-root": {
			anIngress("nginx", `nginx.org/app-root: /a`), nil,
			map[string]ingress.Role{"": ingress.NoRole, "app-root": ingress.RoleAppRoot},
		},
		"redirectScheme as the filter of an HTTPRoute": {
			`{kind: HTTPRoute, metadata: {name: web}, spec: {hostnames: [shop.example], rules: [{backendRefs: [{name: web, port: 80}],
  filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: https}}]}]}}`, nil,
			map[string]ingress.Role{"shop.example": ingress.NoRole, "shop.example redirect-scheme": ingress.RoleUpgrade},
		},
		"an HTTPProxy whose path reads like an added redirect has no role": {
			`{kind: HTTPProxy, metadata: {name: root}, spec: {virtualhost: {fqdn: shop.example}, includes: [{name: web}]}}
---
{kind: HTTPProxy, metadata: {name: web}, spec: {routes: [{conditions: [{prefix: /redirect other ports}], requestRedirectPolicy: {path: /a}}]}}`, nil,
			map[string]ingress.Role{"shop.example/redirect other ports": ingress.NoRole},
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			s, _ := dialects.Load(read(t, middleware, tt.object), nil, tt.opts)
			got := make(map[string]ingress.Role)
			for part := range s.Parts(site.Request{}) {
				for r := range part.Routes() {
					got[r.Entry.Source.Part] = r.Entry.Role

					text, err := json.Marshal(r.Entry)
					require.NoError(t, err)
					roleKey := regexp.MustCompile(`"role":"\w+",`)
					assert.Equal(t, r.Entry.Role != ingress.NoRole, roleKey.Match(text), "%s", text)
					text = roleKey.ReplaceAll(text, nil)
					var stored ingress.Entry
					require.NoError(t, json.Unmarshal(text, &stored))
					assert.Equal(t, r.Entry.Role, stored.Role, "after reading %s", text)
				}
			}
			assert.Equal(t, tt.want, got)
		})
	}
}
