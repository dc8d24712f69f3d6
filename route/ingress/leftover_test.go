package ingress_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/kong"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/nginxorg"
	"github.com/readdress/readdress/route/ingress/traefik"
)

var allClasses = []string{"nginx", "nginxorg", "haproxy", "haproxy-ingress", "traefik", "contour", "kong", "bfe"}

// dispatchOne dispatches an Ingress with one path to all dialects.
func dispatchOne(t *testing.T, class string, onIngress, onService map[string]string) (closed bool, problems []ingress.Problem) {
	t.Helper()
	var all []ingress.Registration
	for _, r := range []ingress.Rewriter{nginx.New(nil), nginxorg.New(nil), haproxy.New(nil), traefik.New(nil), contour.New(nil), kong.New(nil), bfe.New(nil)} {
		all = append(all, ingress.Registration{Rewriter: r})
	}
	d, err := ingress.NewDispatcher(all...)
	require.NoError(t, err)
	path := ingress.Path{Path: "/a", Type: "Exact", Backend: &ingress.BackendRef{Service: "web", Port: 80}}
	in := &ingress.Ingress{Name: "web", ClassName: class, Annotations: onIngress, Rules: []ingress.Rule{{Host: "h", Paths: []ingress.Path{path}}}}
	result := d.Dispatch([]*ingress.Ingress{in}, &ingress.Cluster{Service: func(_, _ string) (ingress.ServiceInfo, bool) {
		return ingress.ServiceInfo{Ports: []ingress.ServicePort{{Number: 80}}, Annotations: onService}, true
	}})
	require.Len(t, result.Entries, 1)
	return result.Entries[0].Backends[0].Invalid, result.Problems
}

// A guard closes the path under its own class, and under any other, where it also gets a problem that says whose it is.
func TestGuardsOfEveryPair(t *testing.T) {
	type classes = []string
	for _, g := range []struct {
		key, value, owner string
		readBy            classes
		onService         bool
	}{
		{"nginx.ingress.kubernetes.io/auth-url", "https://login/", "ingress-nginx", classes{"nginx"}, false},
		{"nginx.ingress.kubernetes.io/server-snippet", "deny all;", "ingress-nginx", classes{"nginx"}, false},
		{"nginx.org/basic-auth-secret", "users", "F5", classes{"nginx", "nginxorg"}, false},
		{"nginx.com/jwt-key", "key", "F5", classes{"nginx", "nginxorg"}, false},
		{"nginx.org/location-snippets", "deny all;", "F5", classes{"nginx", "nginxorg"}, false},
		{"haproxy.org/allow-list", "10.0.0.0/8", "HAProxy Technologies", classes{"haproxy"}, false},
		{"haproxy.org/backend-config-snippet", "http-request deny", "HAProxy Technologies", classes{"haproxy"}, true},
		{"haproxy-ingress.github.io/oauth", "oauth2_proxy", "haproxy-ingress", classes{"haproxy", "haproxy-ingress"}, false},
		{"traefik.ingress.kubernetes.io/router.middlewares", "default-login@kubernetescrd", "Traefik", classes{"traefik"}, false},
		{"ingress.kubernetes.io/allowed-hosts", "h", "Traefik", classes{"traefik"}, false},
		{"konghq.com/plugins", "key-auth", "Kong", classes{"kong"}, false},
		{"konghq.com/plugins", "key-auth", "Kong", classes{"kong"}, true},
		{"k8s.apisix.apache.org/auth-uri", "https://login/", "APISIX", nil, false},
		{"higress.io/auth-tls-secret", "shop-cacert", "Higress", nil, false},
		{"zalando.org/skipper-filter", "oauthGrant()", "Skipper", nil, false},
		{"yarp.ingress.kubernetes.io/authorization-policy", "staff", "YARP", nil, false},
	} {
		for _, class := range allClasses {
			t.Run(class+" "+g.key, func(t *testing.T) {
				onIngress, onService := map[string]string{g.key: g.value}, map[string]string(nil)
				if g.onService {
					onIngress, onService = onService, onIngress
				}
				closed, problems := dispatchOne(t, class, onIngress, onService)
				isRead := slices.Contains(g.readBy, class)
				require.Equal(t, isRead || !g.onService, closed, problems)
				if isRead {
					return
				}
				require.Len(t, problems, 1)
				assert.Equal(t, closed, problems[0].Severity == ingress.Error)
				assert.Equal(t, nginx.CodeForeign, problems[0].Code)
				for _, text := range []string{g.key, g.owner} {
					assert.Contains(t, problems[0].Detail, text)
				}
			})
		}
	}
}

// cert-manager's solver has an allow list of everyone, under any prefix and class.
func TestAllowListOfEveryone(t *testing.T) {
	for _, key := range []string{
		"nginx.ingress.kubernetes.io/whitelist-source-range", "ingress.kubernetes.io/whitelist-source-range", "haproxy.org/allow-list",
		"haproxy-ingress.github.io/allowlist-source-range", "traefik.ingress.kubernetes.io/whitelist-source-range",
	} {
		for _, class := range allClasses {
			closed, problems := dispatchOne(t, class, map[string]string{key: "0.0.0.0/0,::/0"}, nil)
			assert.False(t, closed, "%s %s", class, key)
			assert.Empty(t, problems, "%s %s", class, key)
		}
	}
}

func TestNamesThatAreNotRead(t *testing.T) {
	const own, shared = "nginx.ingress.kubernetes.io/", "ingress.kubernetes.io/"
	for _, c := range []struct{ class, key, want string }{
		{"nginx", own + "websocket-services", "no such annotation"},
		{"nginx", own + "secure-backends", "in version 0.21.0, so it has no effect: use backend-protocol"},
		{"nginx", own + "add-base-url", "in version 0.22.0, so it has no effect: remove it"},
		{"nginx", own + "use-http2", "only from its ConfigMap"},
		{"nginx", own + "http-redirect-code", "only from its ConfigMap"},
		{"nginx", own + "lua-resty-waf", "does not read it"},
		{"kong", own + "lua-resty-waf", "does not read it"},
		{"nginx", shared + "rewrite-target", "write " + own + "rewrite-target"},
		{"nginx", "kubernetes.io/ingress.allow-http", "GKE"},
		{"haproxy", "networking.gke.io/v1beta1.FrontendConfig", "GKE"},
		{"haproxy", "haproxy.org/timeout-tunnel", "only from its ConfigMap"},
		{"haproxy", "haproxy.org/ingress.class", "use spec.ingressClassName"},
		{"contour", "contour.heptio.com/retry-on", "in version 1.11.0, so it has no effect: use projectcontour.io/"},
	} {
		closed, problems := dispatchOne(t, c.class, keys{c.key: "false"}, nil)
		assert.False(t, closed, c.key)
		require.Len(t, problems, 1, c.key)
		assert.Equal(t, ingress.Warning, problems[0].Severity, c.key)
		assert.Contains(t, problems[0].Detail, c.want)
	}
	_, problems := dispatchOne(t, "nginx", keys{shared + "ssl-redirect": "true", own + "ssl-redirect": "true"}, nil)
	assert.Empty(t, problems, "a chart may set a name under both prefixes")
}

func TestAnnotationsOfOtherTools(t *testing.T) {
	others := keys{
		"cert-manager.io/cluster-issuer": "acme", "kubernetes.io/tls-acme": "true", "external-dns.alpha.kubernetes.io/ttl": "60",
		"ingress.kubernetes.io/url-map": "k8s2-um", "cloud.google.com/neg": "{}", "meta.helm.sh/release-name": "web",
	}
	for _, class := range allClasses {
		_, problems := dispatchOne(t, class, others, others)
		assert.Empty(t, problems, class)
	}
}

func TestNameOfAGuardUnderAnUnknownPrefix(t *testing.T) {
	const key = "ingress.example.com/whitelist-source-range"
	for _, class := range allClasses {
		closed, problems := dispatchOne(t, class, keys{key: "10.0.0.0/8"}, nil)
		assert.False(t, closed, class)
		require.Len(t, problems, 1, class)
		assert.Equal(t, ingress.Note, problems[0].Severity, class)
		assert.Equal(t, key, problems[0].Origin.Key, class)

		_, problems = dispatchOne(t, class, keys{key: "0.0.0.0/0,::/0", "checksum/auth-secret": "1f", "waf": "to do"}, nil)
		assert.Empty(t, problems, class)
	}
}

func TestLeftoverNameOfAnUnknownPluginConfigIsOnlyANote(t *testing.T) {
	for _, class := range allClasses {
		closed, problems := dispatchOne(t, class, keys{"k8s.apisix.apache.org/plugin-config-name": "cors"}, nil)
		assert.False(t, closed, class)
		require.Len(t, problems, 1, class)
		assert.Equal(t, ingress.Note, problems[0].Severity, class)
	}
}

func TestSharedGuardThatIsSwitchedOff(t *testing.T) {
	for _, class := range []string{"haproxy", "haproxy-ingress"} {
		for _, mode := range []string{"detect", "deny"} {
			closed, _ := dispatchOne(t, class, keys{"ingress.kubernetes.io/waf": "modsecurity", "ingress.kubernetes.io/waf-mode": mode}, nil)
			assert.Equal(t, mode == "deny", closed, class)
		}
	}
}

func TestMistypedPrefix(t *testing.T) {
	for _, c := range []struct{ class, key, meant string }{
		{"nginx", "nginx.ingress.kubernets.io/rewrite-target", "nginx.ingress.kubernetes.io/rewrite-target"},
		{"nginx", "nginx.kubernetes.io/auth-url", "nginx.ingress.kubernetes.io/auth-url"},
		{"kong", "konghq.io/plugins", "konghq.com/plugins"},
	} {
		_, problems := dispatchOne(t, c.class, map[string]string{c.key: "x"}, nil)
		require.Len(t, problems, 1, c.key)
		assert.Contains(t, problems[0].Detail, "did you mean "+c.meant)
	}
	_, problems := dispatchOne(t, "nginx", map[string]string{"example.com/auth-url": "x"}, nil)
	require.Len(t, problems, 1)
	assert.Equal(t, ingress.Note, problems[0].Severity, "an unrelated prefix is no typing mistake")
}
