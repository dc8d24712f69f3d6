package dialects_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/nginx"
)

func compileWithOwners(t *testing.T, opts dialects.Options, objects ...string) *dialects.Config {
	set := read(t, objects...)
	opts.HostOwners, opts.Enforce = true, admitAll
	return dialects.ObjectsOf(set, &opts).Compile(set.Cluster(), &opts)
}

func TestHostOwnersGiveEachHostToItsOldestNamespace(t *testing.T) {
	const guarded = "N/whitelist-source-range: 10.0.0.0/8"
	shop := tenant{name: "shop/web", urls: "a.example/"}
	refused := []string{"error other/x shop/web", "warning shop/web other/x"}
	proxy := func(year int, route string) string {
		return fmt.Sprintf("kind: HTTPProxy\nmetadata: {namespace: other, name: x, creationTimestamp: '%d-01-01T00:00:00Z'}\n"+
			"spec: {virtualhost: {fqdn: a.example}, routes: [{conditions: [{prefix: /x}], services: [{name: other, port: 80}], %s}]}", year, route)
	}
	for name, c := range map[string]struct {
		objects  []string
		answers  map[string]string // by host and path
		problems []string
	}{
		"a newer namespace gets no path on an owned host, however it spells the host": {
			manifestsOf(shop, tenant{name: "other/x", urls: "A.example./x a.example:80/x b.example/"}),
			map[string]string{"a.example/x": "shop", "b.example/": "other"}, refused,
		},
		"a canary of another namespace gets no requests": {
			manifestsOf(shop, tenant{name: "other/x", urls: "a.example/", annotations: "N/canary: 'true', N/canary-weight: '100'"}),
			map[string]string{"a.example/": "shop"}, refused,
		},
		"the app-root, aliases and certificates of a refused Ingress have no effect": {
			manifestsOf(shop, tenant{name: "other/x", urls: "a.example/x", spec: "tls: [{hosts: [a.example]}]",
				annotations: "N/app-root: /x, N/auth-tls-secret: other/ca, N/server-alias: b.example, N/from-to-www-redirect: 'true'"}),
			map[string]string{"a.example/": "shop", "b.example/": "404", "b.example/x": "404", "www.a.example/": "404"}, refused,
		},
		"a Kong alias for an owned host is refused, and the Ingress keeps its own host": {
			manifestsOf(shop, tenant{name: "other/x", class: "kong", urls: "b.example/x", annotations: "konghq.com/host-aliases: a.example"}),
			map[string]string{"a.example/x": "shop", "b.example/x": "other"}, refused,
		},
		"an older alias owns its host": {
			manifestsOf(tenant{name: "shop/web", urls: "a.example/", annotations: "N/server-alias: b.example"}, tenant{name: "other/x", urls: "b.example/"}),
			map[string]string{"b.example/": "shop"}, refused,
		},
		"an older wildcard owns the hosts one label below it, but not deeper ones": {
			manifestsOf(tenant{name: "shop/web", urls: "*.example/"}, tenant{name: "other/x", urls: "a.example/ deep.a.example/"}),
			map[string]string{"a.example/": "shop", "deep.a.example/": "other"}, refused,
		},
		"a newer wildcard is refused if it covers an owned host": {
			manifestsOf(shop, tenant{name: "other/x", urls: "*.example/"}),
			map[string]string{"a.example/": "shop", "b.example/": "404"}, refused,
		},
		"the oldest rule without a host owns the unknown hosts, but not the named ones": {
			manifestsOf(tenant{name: "shop/web", urls: "/"}, tenant{name: "other/x", urls: "/x b.example/"}),
			map[string]string{"c.example/x": "shop", "b.example/": "other"}, refused,
		},
		"an Ingress without a host owns the hosts that its spec.tls lists": {
			manifestsOf(tenant{name: "shop/web", urls: "/", spec: "tls: [{hosts: [a.example]}]", annotations: "N/ssl-redirect: 'false'"}, tenant{name: "other/x", urls: "a.example/"}),
			map[string]string{"a.example/": "shop"}, refused,
		},
		"an Ingress owns its host even if it produces no route": {
			manifestsOf(tenant{name: "shop/web", urls: "a.example/", annotations: "N/canary: 'true'"}, tenant{name: "other/x", urls: "a.example/"}),
			map[string]string{"a.example/": "404"}, refused,
		},
		"the Ingresses of one namespace share a host and its wildcard": {
			manifestsOf(shop, tenant{name: "shop/more", urls: "*.example/ a.example/x", annotations: "N/permanent-redirect: 'http://c.test/'"}),
			map[string]string{"a.example/": "shop", "a.example/x": "301 http://c.test/", "b.example/": "301 http://c.test/"}, nil,
		},
		"the guarded path of a refused host is not open through a rule without a host": {
			manifestsOf(shop, tenant{name: "other/x", urls: "a.example/admin", annotations: guarded}, tenant{name: "other/rest", urls: "/"}),
			map[string]string{"a.example/admin": "shop", "c.example/": "other", "c.example/admin": "500"}, refused,
		},
		"the guarded path of a refused wildcard is not open on a host below it": {
			manifestsOf(shop, tenant{name: "other/x", urls: "*.example/admin", annotations: guarded}, tenant{name: "other/b", urls: "b.example/"}),
			map[string]string{"b.example/": "other", "b.example/admin": "500"}, refused,
		},
		"a newer HTTPProxy is refused, and its guarded path is not open on the unknown hosts": {
			append(manifestsOf(shop, tenant{name: "other/rest", urls: "/"}), proxy(2020, "ipAllowPolicy: [{source: Peer, cidr: 10.0.0.0/8}]")),
			map[string]string{"a.example/x": "shop", "c.example/x": "500"}, refused,
		},
		"a rule without a host gets no request for the HTTPProxy of another namespace": {
			append(manifestsOf(tenant{name: "shop/web", urls: "/"}), proxy(2020, "")),
			map[string]string{"a.example/x": "other", "A.example.:80/x": "other", "a.example/": "404", "c.example/x": "shop"}, nil,
		},
		"an older HTTPProxy owns its host, and the Ingress is refused": {
			append(manifestsOf(shop), proxy(2000, "")),
			map[string]string{"a.example/x": "other", "a.example/": "404"}, []string{"error shop/web other/x", "warning other/x shop/web"},
		},
	} {
		for _, opts := range profiles {
			config := compileWithOwners(t, opts, c.objects...)
			for url, want := range c.answers {
				assert.Equal(t, want, decide(config.Site, "http://"+url), "%s: %s in %v", name, url, opts.Mode)
			}
			assert.Equal(t, c.problems, crossingsIn(config.Problems), name)
		}
	}
}

func TestIngressThatLosesAHostKeepsTheGuardsOfItsOtherHosts(t *testing.T) {
	config := compileWithOwners(t, dialects.Options{Mode: ingress.Compat}, manifestsOf(
		tenant{name: "shop/web", urls: "a.example/"},
		tenant{name: "other/x", urls: "a.example/x b.example/x", annotations: "N/server-snippet: 'return 403;'"},
		tenant{name: "other/rest", urls: "b.example/"})...)
	assert.Equal(t, "shop", decide(config.Site, "http://a.example/"))
	assert.Equal(t, "403", decide(config.Site, "http://b.example/"))
}

func TestHostOwnersWithDropInHaveOneDefaultServerAndReportOnlyOwnedHosts(t *testing.T) {
	var hosts []string
	opts := dialects.Options{Mode: ingress.Compat, DropIn: true, DefaultBackend: ingress.Service{Namespace: "infra", Name: "fallback"}}
	opts.OnNginxHost = func(h nginx.Host) { hosts = append(hosts, fmt.Sprint(h.Name, " ", h.Passthrough != nil)) }
	config := compileWithOwners(t, opts, append(manifestsOf(
		tenant{name: "shop/web", urls: "*.example/"},
		tenant{name: "other/x", urls: "a.example/ b.test/", annotations: "N/ssl-passthrough: 'true'"}),
		"kind: ConfigMap\nmetadata: {name: ingress-nginx-controller}\ndata: {no-such-key: x}")...)

	assert.ElementsMatch(t, []string{"*.example false", "b.test true"}, hosts)
	assert.Equal(t, "fallback", decide(config.Site, "http://c.test/"))
	assert.Equal(t, "200", decide(config.Site, "http://c.test/healthz"))
	for host, want := range map[string]string{"A.example.": "shop", "b.test": "other", "c.test": ""} {
		assert.Equal(t, want, config.Owner(host), host)
	}
	codes := make(map[ingress.Code]int)
	for _, p := range config.Problems {
		codes[p.Code]++
	}
	assert.Equal(t, 1, codes[nginx.CodeUnknown], "every namespace reads the ConfigMap")
	assert.Zero(t, codes[ingress.CodeShadowed], "there is one default server")
}
