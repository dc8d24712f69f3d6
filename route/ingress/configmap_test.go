package ingress_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/nginx"
)

type keys = map[string]string

// configured translates two Ingresses of a class, each with TLS and the path /app.
func configured(class string, data, annotations keys, handled ...string) ingress.Translation {
	m := &ingress.ConfigMap{Namespace: "system", Name: "config", Data: data}
	r, prefix := nginx.New(&nginx.Options{ConfigMap: m, Handled: handled}), "nginx.ingress.kubernetes.io/"
	switch class {
	case "haproxy":
		r, prefix = haproxy.New(&haproxy.Options{TechConfigMap: m, Handled: handled}), "haproxy.org/"
	case "haproxy-ingress":
		// Both controllers have the class haproxy by default, so the ConfigMap decides.
		r, prefix, class = haproxy.New(&haproxy.Options{CommunityConfigMap: m, Handled: handled}), "haproxy-ingress.github.io/", "haproxy"
	}
	clear(m.Data) // the rewriter has a copy
	var list []*ingress.Ingress
	for _, name := range []string{"a", "b"} {
		path := ingress.Path{Path: "/app", Type: "Prefix", Backend: &ingress.BackendRef{Service: "web", Port: 80}}
		in := &ingress.Ingress{Name: name, ClassName: class, Annotations: keys{}, TLS: []ingress.TLS{{Hosts: []string{name}}}}
		in.Rules = []ingress.Rule{{Host: name, Paths: []ingress.Path{path}}}
		for key, value := range annotations {
			in.Annotations[prefix+key] = value
		}
		list = append(list, in)
	}
	return r.Rewrite(list, nil)
}

// summarize returns the status for http://a/app, and the ConfigMap's warnings and errors.
func summarize(t ingress.Translation) string {
	status := "404"
	for _, e := range t.Entries {
		switch {
		case e.Pattern.Path != "/app" || status != "404":
		case e.Redirect != nil:
			status = fmt.Sprint(e.Redirect.Status)
		case e.Backends[0].Invalid:
			status = "500"
		default:
			status = "200"
		}
	}
	for _, p := range t.Problems {
		if p.Source.Kind == "ConfigMap" && p.Severity != ingress.Note {
			status += fmt.Sprint(" ", p.Severity, " ", strings.TrimPrefix(p.Origin.Key, "data."))
		}
	}
	return status
}

func TestConfigMap(t *testing.T) {
	const login, office, everyone = "https://login/", "10.0.0.0/8", "0.0.0.0/0,::/0"
	for class, cases := range map[string][]struct {
		data, annotations keys
		want              string
	}{
		"nginx": {
			{nil, nil, "308"},
			{keys{"ssl-redirect": "false"}, nil, "200"},
			{keys{"ssl-redirect": "false"}, keys{"ssl-redirect": "true"}, "308"},
			{keys{"ssl-redirect": "false"}, keys{"ssl-redirect": "maybe"}, "200"},
			{keys{"ssl-redirect": "maybe"}, nil, "308 error ssl-redirect"},
			{keys{"force-ssl-redirect": "true"}, keys{"ssl-redirect": "false"}, "308"},
			{keys{"http-redirect-code": "301"}, nil, "301"},
			{keys{"http-redirect-code": "303"}, nil, "308 error http-redirect-code"},
			{nil, keys{"http-redirect-code": "301"}, "308"},
			{keys{"no-tls-redirect-locations": "/x, /a"}, nil, "200"},
			{keys{"no-tls-redirect-locations": ""}, nil, "308"},
			{keys{"proxy-body-size": "large"}, nil, "308 error proxy-body-size"},
			{keys{"use-gzip": "true", "hsts": "false", "global-auth-signin": login, "block-cidrs": ""}, nil, "308"},
			{keys{"add-headers": "system/headers"}, nil, "308 warning add-headers"},
			{keys{"allowlist-source-range": office}, nil, "308 warning allowlist-source-range"},
			{keys{"global-auth-url": login}, nil, "500 error global-auth-url"},
			{keys{"global-auth-url": login}, keys{"enable-global-auth": "false"}, "308"},
			{keys{"global-auth-url": login}, keys{"enable-global-auth": "off"}, "500 error global-auth-url"},
			{keys{"global-auth-url": login}, keys{"auth-url": login}, "500"},
			{keys{"global-auth-url": login, "no-auth-locations": "/app"}, nil, "308 error global-auth-url"},
			{nil, keys{"enable-global-auth": "true"}, "308"},
			{keys{"whitelist-source-range": everyone}, nil, "308"},
			{keys{"whitelist-source-range": office}, keys{"whitelist-source-range": ""}, "500 error whitelist-source-range"},
			{keys{"whitelist-source-range": office}, keys{"whitelist-source-range": everyone}, "308"},
			{keys{"whitelist-source-range": office}, keys{"allowlist-source-range": everyone}, "308"},
			{keys{"denylist-source-range": office, "no-auth-locations": "/"}, nil, "500 error denylist-source-range"},
			{keys{"enable-modsecurity": "true"}, keys{"enable-modsecurity": "false"}, "308"},
			{keys{"enable-modsecurity": "true"}, keys{"enable-modsecurity": "off"}, "500 error enable-modsecurity"},
			{keys{"block-user-agents": "curl"}, keys{"block-user-agents": "none"}, "500 error block-user-agents"},
			{keys{"server-snippet": "deny all;"}, keys{"server-snippet": "gzip on;"}, "500 error server-snippet"},
			{keys{"location-snippet": "add_header A b;"}, nil, "308 warning location-snippet"},
			{keys{"http-snippet": "map $a $b { default 0; }"}, nil, "308"},
			{keys{"http-snippet": "map $a $b {"}, nil, "500 error http-snippet"},
		},
		"haproxy": {
			{keys{"ssl-redirect": "false", "ssl-redirect-code": "301"}, nil, "200"},
			{keys{"ssl-redirect": "false", "ssl-redirect-code": "301"}, keys{"ssl-redirect": "true"}, "301"},
			{keys{"ssl-redirect": "false"}, keys{"ssl-redirect": ""}, "302"},
			{keys{"path-rewrite": "a b c"}, nil, "500 error path-rewrite"},
			{keys{"allow-list": everyone, "maxconn": "1000"}, nil, "302"},
			{keys{"allow-list": office}, keys{"allow-list": everyone}, "500 error allow-list"},
			{keys{"blacklist": office}, nil, "500 error blacklist"},
			{keys{"client-ca": "system/ca"}, nil, "500 error client-ca"},
			{keys{"frontend-config-snippet": "unique-id-format %ci"}, nil, "302"},
			{keys{"backend-config-snippet": "http-request deny"}, keys{"backend-config-snippet": "retries 1"}, "500 error backend-config-snippet"},
		},
		"haproxy-ingress": {
			{keys{"ssl-redirect": "false"}, nil, "200"},
			{keys{"ssl-redirect-code": "308"}, nil, "308"},
			{keys{"no-tls-redirect-locations": "/app"}, nil, "200"},
			{keys{"redirect-to-code": "301"}, keys{"redirect-to": login}, "301"},
			{keys{"no-redirect-locations": "/app", "ssl-redirect": "false"}, keys{"redirect-to": login}, "200"},
			{keys{"auth-url": login}, nil, "500 error auth-url"},
			{keys{"auth-url": login}, keys{"auth-url": ""}, "302"},
			{keys{"oauth": "oauth2_proxy"}, nil, "302 warning oauth"},
			{keys{"waf": "modsecurity", "waf-mode": "detect"}, nil, "302"},
			{keys{"waf": "modsecurity"}, keys{"waf-mode": "detect"}, "302"},
			{keys{"waf": "modsecurity", "waf-mode": "detect"}, keys{"waf-mode": "deny"}, "500 error waf"},
			{keys{"config-backend": "http-request deny"}, nil, "500 error config-backend"},
			{keys{"config-frontend": "http-request deny"}, nil, "500 error config-frontend"},
		},
	} {
		for _, c := range cases {
			name := fmt.Sprint(class, c.data, c.annotations)
			assert.Equal(t, c.want, summarize(configured(class, c.data, c.annotations)), name)
		}
	}
}

func TestConfigMapSetsFieldsOfEntries(t *testing.T) {
	for _, class := range []string{"nginx", "haproxy-ingress"} {
		got := configured(class, keys{"ssl-redirect": "false", "proxy-body-size": "2k"}, nil)
		assert.EqualValues(t, 2048, got.Entries[0].MaxBodySize, class)
	}
	for class, data := range map[string]keys{
		"nginx":           {"proxy-connect-timeout": "3", "proxy-read-timeout": "90"},
		"haproxy":         {"timeout-connect": "3s", "timeout-server": "90s"},
		"haproxy-ingress": {"timeout-connect": "3s", "timeout-server": "90s"},
	} {
		data["ssl-redirect"] = "false"
		got := configured(class, data, nil).Entries[0].Timeouts
		assert.Equal(t, 3*time.Second, got.Connect, class)
		assert.Equal(t, 90*time.Second, got.Read, class)
	}
	got := configured("nginx", keys{"http-redirect-code": "301"}, keys{"from-to-www-redirect": "true"})
	assert.Equal(t, "www.a", got.Entries[0].Pattern.Host)
	assert.Equal(t, 301, got.Entries[0].Redirect.Status)

	got = configured("haproxy-ingress", keys{"redirect-from-code": "301"}, keys{"redirect-from": "old"})
	assert.Equal(t, 301, got.Entries[len(got.Entries)-1].Redirect.Status)
}

func TestConfigMapProblems(t *testing.T) {
	for class, guard := range (keys{"nginx": "global-auth-url", "haproxy": "auth-type", "haproxy-ingress": "auth-url"}) {
		got := configured(class, keys{guard: "x", "ssl-redirekt": "true"}, nil)
		require.Len(t, got.Problems, 2, class)
		assert.Contains(t, got.Problems[0].Detail, "did you mean ssl-redirect?")
		assert.Regexp(t, "^error: ConfigMap system/config: data."+guard+": .*; see Ingress default/a, Ingress default/b$", got.Problems[1].Error())
		assert.Equal(t, "200", summarize(configured(class, keys{guard: "x", "ssl-redirect": "false"}, nil, guard)))
		assert.Empty(t, configured(class, keys{guard: "x", "ssl-redirect": "false"}, nil, "data."+guard).Problems)
	}
	got := configured("nginx", keys{"allow-snippet-annotations": "false"}, keys{"configuration-snippet": "add_header A b;"})
	assert.Contains(t, got.Problems[0].Detail, "reject this snippet")
}
