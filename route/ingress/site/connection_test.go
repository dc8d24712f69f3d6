package site_test

// The server of ExampleSite_Decide, on a Site that comes from annotated Ingresses.

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/policy"
	"github.com/readdress/readdress/route/ingress/site"
)

// annotatedShop has a path that is rewritten, one that is split, and one that needs https.
func annotatedShop(t *testing.T) *site.Site {
	t.Helper()
	const manifest = `
kind: Ingress
metadata: {name: %[1]s, annotations: {%[2]s}}
spec: {ingressClassName: bfe, rules: [{host: shop.example, http: {paths: [
  {path: /%[1]s, pathType: Prefix, backend: {service: {name: %[1]s, port: {number: 80}}}}]}}]}`
	var set manifests.Set
	for name, annotations := range map[string]string{
		"api": `bfe.ingress.kubernetes.io/rewrite-url.path-prefix-trim: '[{"params": "/api"}]',
			bfe.ingress.kubernetes.io/rewrite-url.query-delete: '[{"params": ["debug"]}]'`,
		"coffee":  `bfe.ingress.kubernetes.io/balance.weight: '{"coffee": {"coffee-v1": 80, "coffee-v2": 20}}'`,
		"account": `bfe.ingress.kubernetes.io/redirect.scheme-set: https`,
	} {
		require.NoError(t, set.Read(name+".yaml", strings.NewReader(fmt.Sprintf(manifest, name, annotations))))
	}
	s, problems := dialects.Load(&set, nil, nil)
	require.Empty(t, problems)
	return s
}

func TestDecidingOnARequestLineDoesNotAllocate(t *testing.T) {
	s, c := annotatedShop(t), connection{scheme: "http", port: 8081}
	for target, status := range map[string]int{"/api/items?debug=1&page=2": 0, "/coffee/1": 0, "/apix": 404, "/api/../x": 400} {
		head := &requestHead{method: "GET", host: "Shop.Example:8081", target: target}
		assert.Equal(t, status, c.decide(s, head).Status, target)
		assert.Zero(t, testing.AllocsPerRun(100, func() { c.decide(s, head) }), target)
	}
}

func TestARequestLineCannotClaimHTTPS(t *testing.T) {
	s, c := annotatedShop(t), connection{scheme: "http", port: 80}
	f := c.decide(s, &requestHead{method: "GET", host: "shop.example", target: "https://shop.example/account"})
	assert.Equal(t, 302, f.Status)
	assert.Equal(t, "https://shop.example/account", c.decision.Location)
	assert.Equal(t, "http", c.decision.Client.Scheme)
}

func TestAnInvalidRequestLineLeavesNoEarlierDecision(t *testing.T) {
	s, c := annotatedShop(t), connection{scheme: "http", port: 80}
	c.decide(s, &requestHead{method: "GET", host: "shop.example", target: "/account"})
	require.NotEmpty(t, c.decision.Location)
	assert.Equal(t, 400, c.decide(s, &requestHead{method: "GET", host: "shop.example", target: "account"}).Status)
	assert.Empty(t, c.decision.Location)
}

// An idleGuard stands in for package guard, which would add its dependencies to the go.sum of site's users.
type idleGuard struct{}

func (idleGuard) Enforce(policy.Spec, *ingress.Cluster) (any, error) { return idleGuard{}, nil }

func TestAGuardOpensARouteButTheExampleForwardsNothingPastItsPolicy(t *testing.T) {
	var entries []ingress.Entry
	require.NoError(t, json.Unmarshal([]byte(`[{"upstream": "admin:80", "policies": [{"access": {"allow": ["10.0.0.0/8"]}}]}]`), &entries))
	s, problems := site.New(entries, &site.Options{Guard: idleGuard{}})
	require.Empty(t, problems)
	c := connection{scheme: "http", port: 80}
	assert.Equal(t, 501, c.decide(s, &requestHead{method: "GET", host: "shop.example", target: "/"}).Status)
	assert.Zero(t, c.decision.Status, "Decide itself lets the request pass")
}
