package diff

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func withSnippet(t *testing.T, snippet string) *engine.Config {
	t.Helper()
	set := new(manifests.Set)
	require.NoError(t, set.Read("f", strings.NewReader(fmt.Sprintf(`kind: Ingress
metadata: {name: w, annotations: {nginx.ingress.kubernetes.io/server-snippet: %q}}
spec:
  ingressClassName: nginx
  rules: [{host: h.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
`, snippet))))
	c, err := engine.Load(set, nil)
	require.NoError(t, err)
	return c
}

func TestCornersShowDifferencesWithEverySeed(t *testing.T) {
	deny := func(match string) string { return "location " + match + " {deny all;} " }
	serve := func(match string) string { return "location " + match + " {return 200 a;} " }
	swapped := func(a, b string) [2]string { return [2]string{deny(a) + serve(b), serve(b) + deny(a)} }
	for name, snippets := range map[string][2]string{
		"beginning and end": swapped("~ ^/adm", `~ \.png$`),
		"two middles":       swapped("~ /admin/", "~ /export/"),
		"two segments":      swapped("~ ^/u/[^/]+/key$", "~ ^/u/me/[^/]+$"),
		"prefix and end":    {serve("/s") + deny(`~ \.php$`), serve("^~ /s") + deny(`~ \.php$`)},
		"zero in a query":   {`if ($arg_a) {return 403;}`, `if ($arg_a != "") {return 403;}`},
		"zero in a header":  {`if ($http_a) {return 403;}`, `if ($http_a != "") {return 403;}`},
	} {
		a, b := withSnippet(t, snippets[0]), withSnippet(t, snippets[1])
		for seed := range uint64(50) {
			d, g := New(a, b), NewGenerator(a, b, testseed.Of(t, seed))
			for r := range g.Requests(len(g.routes) + len(g.corners)) {
				require.NoError(t, d.Compare(&r))
			}
			require.NotZero(t, d.Different, "%s, seed %d", name, seed)
		}
	}
}

func TestOverlapsAreBoundedAndShared(t *testing.T) {
	var routes []*seed
	for i := range 200 {
		routes = append(routes, &seed{host: "large", pattern: route.Pattern{Path: fmt.Sprintf("/.*/%d/", i), Type: route.Regex}})
	}
	routes = append(routes, &seed{host: "small"}, &seed{host: "small", pattern: routes[0].pattern})
	c := withSnippet(t, "")
	found := NewGenerator(c, c, 1).overlaps(routes)
	assert.LessOrEqual(t, len(found), maxPairs)
	assert.True(t, slices.ContainsFunc(found, func(s seed) bool { return s.host == "small" }))
}
