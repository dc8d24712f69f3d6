package diff

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func TestOneRequestPerRouteReachesAll(t *testing.T) {
	text := `kind: Gateway
metadata: {name: g}
spec: {gatewayClassName: c, listeners: [{name: a, port: 80, protocol: HTTP}, {name: b, port: 9000, protocol: HTTP}]}
---
kind: HTTPProxy
metadata: {name: p}
spec:
  virtualhost: {fqdn: proxy.test}
  routes:
  - conditions: [{prefix: /p}, {header: {name: X, present: true}}, {header: {name: X, exact: one}}]
    services: [{name: web, port: 80}]
`
	for i, r := range []struct{ listener, host, match string }{
		{"a", "a.example", ""},
		{"a", "'*.example'", ""},
		{"a", "", "path: {value: /any}"},
		{"b", "a.example", ""},
		{"a", "a.example", "path: {type: Exact, value: /}"},
		{"a", "a.example", "method: GET"},
		{"a", "a.example", "method: POST"},
		{"a", "a.example", "method: PATCH"},
		{"a", "a.example", "headers: [{name: A, value: b}], queryParams: [{name: q, type: RegularExpression, value: '[0-9]{70}'}]"},
		{"a", "b.test", "path: {type: RegularExpression, value: '/blobs/sha256:[0-9a-f]{64}/[^/]+/end'}"},
	} {
		text += fmt.Sprintf("---\nkind: HTTPRoute\nmetadata: {name: r%d}\nspec: {parentRefs: [{name: g, sectionName: %s}], hostnames: [%s], rules: [{matches: [{%s}], backendRefs: [{name: web, port: 80}]}]}\n",
			i, r.listener, r.host, r.match)
	}
	set := new(manifests.Set)
	require.NoError(t, set.Read("f", strings.NewReader(text)))
	c, err := engine.Load(set, nil)
	require.NoError(t, err)
	require.Len(t, c.Sites, 11, c.Problems)
	for seed := range uint64(20) {
		d := New(c, c)
		for r := range NewGenerator(c, c, testseed.Of(t, seed)).Requests(len(c.Sites)) {
			require.NoError(t, d.Compare(&r))
		}
		for _, s := range c.Sites {
			assert.True(t, d.Reached(s), "seed %d: %v", seed, s.Entry.Source)
		}
	}
}
