package dialects_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestDefaultServerGetsNoRequestsForTheHostOfAnHTTPProxy(t *testing.T) {
	var set manifests.Set
	require.NoError(t, set.Read("shop.yaml", strings.NewReader(`
apiVersion: projectcontour.io/v1
kind: HTTPProxy
metadata: {name: shop}
spec: {virtualhost: {fqdn: shop}, routes: [{services: [{name: web, port: 80}]}]}
`)))
	s, _ := dialects.Load(&set, nil, &dialects.Options{DropIn: true, DefaultBackend: ingress.Service{Name: "pages"}})
	for u, want := range map[rewrite.URL]string{
		{Scheme: "http", Host: "shop", Path: "/healthz"}:   "HTTPProxy",
		{Scheme: "http", Host: "other", Path: "//healthz"}: "health",
		{Scheme: "http", Host: "other", Path: "/"}:         "default-backend",
	} {
		var d site.Decision
		s.Decide(&d, site.Request{URL: u}, nil)
		assert.Contains(t, d.Route.Entry.Source.String(), want)
	}
}

func TestDefaultServerHasBlockLists(t *testing.T) {
	enforce := func(policy.Spec, *ingress.Cluster) (any, error) { return struct{}{}, nil }
	for _, enforce := range []ingress.EnforceFunc{nil, enforce} {
		for key, guarded := range map[string]bool{"block-cidrs": true, "whitelist-source-range": false} {
			s, _ := dialects.Load(new(manifests.Set), nil, &dialects.Options{
				DropIn: true, DefaultBackend: ingress.Service{Name: "pages"}, Enforce: enforce,
				ConfigMaps: map[string]*ingress.ConfigMap{"nginx": {Data: map[string]string{key: "192.0.2.0/24"}}},
			})
			var d site.Decision
			s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "other", Path: "/x"}}, nil)
			assert.Equal(t, guarded, d.Route.Entry.Policies.Guarded(), key)
			assert.Equal(t, guarded && enforce == nil, d.Route.Entry.IsClosed(), key)
		}
	}
}

func TestDropInRefusesOnlyForIngressNginx(t *testing.T) {
	for _, c := range []cluster{f5, community} {
		c.ingress("plain.example/ p web")
		set := read(t, c.objects...)
		served, _ := dialects.Load(set, nil, &dialects.Options{Mode: ingress.Compat, DropIn: true})
		assert.Equal(t, "web", decide(served, "https://plain.example/"), c.class)
		predicted, _ := dialects.Load(set, nil, &dialects.Options{Mode: ingress.Compat, DropIn: true, RefuseLikeController: true})
		assert.Equal(t, "404", decide(predicted, "https://plain.example/"), c.class)
	}

	c := f5
	c.ingress("*.shop.example/ p web")
	c.class, c.prefix = ingressNginx.class, ingressNginx.prefix
	c.ingress("snippet.example/ p web", "configuration-snippet=add_header A b;")
	s, _ := dialects.Load(read(t, c.objects...), nil, &dialects.Options{Mode: ingress.Compat, DropIn: true})
	assert.Equal(t, "web", decide(s, "https://a.b.shop.example/"), "a wildcard of F5's controller has any depth")
	assert.Equal(t, "404", decide(s, "http://snippet.example/"), "ingress-nginx rejects snippets")
}
