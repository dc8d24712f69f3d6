package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress/manifests"
)

func TestListeners(t *testing.T) {
	text := `
kind: Gateway
metadata: {name: edge}
spec:
  listeners:
  - {name: plain, protocol: HTTP, port: 80}
  - {name: secure, protocol: HTTPS, port: 443}
  - {name: admin, protocol: HTTP, port: 9000}
---
kind: Gateway
metadata: {name: mapped}
spec:
  listeners: [{name: web, protocol: HTTP, port: 8000, hostname: wiki.example}]
`
	for _, r := range [][3]string{
		{"admin", "edge, sectionName: admin"},
		{"both", "edge", "both.example"},
		{"plain", "edge, port: 80"},
		{"secure", "edge, sectionName: secure"},
		{"wiki", "mapped"},
	} {
		text += fmt.Sprintf("---\n{kind: HTTPRoute, metadata: {name: %s}, spec: {parentRefs: [{name: %s}], hostnames: [%s], rules: [{backendRefs: [{name: web, port: 80}]}]}}\n", r[0], r[1], r[2])
	}
	var set manifests.Set
	require.NoError(t, set.Read("test.yaml", strings.NewReader(text)))
	c, err := Load(&set, nil)
	require.NoError(t, err)
	assert.Empty(t, c.Problems)

	for _, r := range []struct {
		url  string
		port int
		want string
	}{
		{"http://h/", 0, "plain"},
		{"https://h/", 0, "secure"},
		{"https://both.example/", 0, "both"},
		{"http://h:9000/", 0, "admin"},
		{"http://h:30080/", 0, "plain"},
		{"http://h/", 9000, "admin"},
		{"http://h/", 81, ""},
		{"http://wiki.example/", 0, "wiki"},
	} {
		a, err := c.Run(&Request{URL: r.url, ListenerPort: r.port})
		require.NoError(t, err)
		got := ""
		if a.Site != nil {
			got = a.Site.Entry.Source.Name
		}
		assert.Equal(t, r.want, got, "%+v", r)
	}

	for port, want := range map[int]string{80: "plain of Gateway default/edge", 81: "none for this scheme, port and host"} {
		x, err := c.Explain(&Request{URL: "http://h/", ListenerPort: port})
		require.NoError(t, err)
		assert.Equal(t, want, x.Lookups[0].Listener)
	}

	var sites []string
	for _, s := range c.Sites {
		sites = append(sites, fmt.Sprintf("%s %s:%d", s.Entry.Source.Name, s.Entry.When.Scheme, s.Port))
	}
	assert.ElementsMatch(t, []string{"admin http:9000", "both :0", "plain http:0", "secure https:0", "wiki :0"}, sites)
}
