package manual_test

// The manual's code for authors of controllers.

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/ingresstest"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/split"
)

func matchPlain(in *ingress.Ingress, c *ingress.Cluster) bool {
	return c.Claims(in, []string{"plain"}, nil) // every Ingress of the class "plain"
}

func translatePlain(in *ingress.Ingress, c *ingress.Cluster) ingress.Translation {
	paths, problems := c.Paths(in)
	t := ingress.Translation{Problems: problems}
	for _, p := range paths {
		pattern := route.Pattern{Host: p.Host, Path: p.Path}
		if p.Type == "Exact" {
			pattern.Type = route.Exact
		}
		t.Entries = append(t.Entries, ingress.Entry{Source: p.Source, Pattern: pattern, Backends: []ingress.Backend{p.Backend}})
	}
	return t
}

func TestTheMinimalRewriterTakesThePlaceOfAReadyMadeOne(t *testing.T) {
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: ingress.Each("plain", matchPlain, translatePlain)})
	require.NoError(t, err)
	api := ingress.Path{Path: "/api", Type: "Prefix", Backend: &ingress.BackendRef{Service: "api", Port: 8080}}
	in := &ingress.Ingress{Namespace: "shop", Name: "web", ClassName: "plain", Rules: []ingress.Rule{{Host: "shop.example", Paths: []ingress.Path{api}}}}
	result := dispatcher.Dispatch([]*ingress.Ingress{in}, nil)
	assert.Empty(t, result.Problems)
	require.Len(t, result.Entries, 1)
	assert.Equal(t, route.Pattern{Host: "shop.example", Path: "/api"}, result.Entries[0].Pattern)
	assert.Equal(t, "api.shop.svc.cluster.local:8080", result.Entries[0].Backends[0].Upstream)
}

func TestWhatAReadyMadeRewriterMakesOfALoginAndOfARedirect(t *testing.T) {
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
	require.NoError(t, err)
	entriesWith := func(annotation, value string) []ingress.Entry {
		admin := ingress.Path{Path: "/admin", Type: "Prefix", Backend: &ingress.BackendRef{Service: "admin", Port: 80}}
		in := &ingress.Ingress{Name: "web", ClassName: "nginx", Rules: []ingress.Rule{{Host: "shop.example", Paths: []ingress.Path{admin}}}}
		in.Annotations = map[string]string{"nginx.ingress.kubernetes.io/" + annotation: value}
		entries := dispatcher.Dispatch([]*ingress.Ingress{in}, nil).Entries
		require.NotEmpty(t, entries)
		return entries
	}
	login := entriesWith("auth-url", "http://login.example/check")[0]
	assert.True(t, login.Backends[0].Invalid)
	assert.Empty(t, login.Rules)
	assert.Empty(t, entriesWith("permanent-redirect", "https://other.example/")[0].Backends)
}

func TestTheManualsRewriterKeepsTheContract(t *testing.T) {
	assert.NoError(t, ingresstest.Test(ingress.Each("plain", matchPlain, translatePlain), &ingresstest.Options{Class: "plain"}))
}

func TestDispatchClosesALoginThatTheManualsRewriterIgnores(t *testing.T) {
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: ingress.Each("plain", matchPlain, translatePlain)})
	require.NoError(t, err)
	admin := ingress.Path{Path: "/admin", Type: "Prefix", Backend: &ingress.BackendRef{Service: "admin", Port: 80}}
	in := &ingress.Ingress{Name: "web", ClassName: "plain", Rules: []ingress.Rule{{Host: "shop.example", Paths: []ingress.Path{admin}}}}
	open := dispatcher.Dispatch([]*ingress.Ingress{in}, nil)

	in.Annotations = map[string]string{"nginx.ingress.kubernetes.io/auth-url": "http://login.example/check"}
	withLogin := dispatcher.Dispatch([]*ingress.Ingress{in}, nil)
	assert.False(t, open.Entries[0].IsClosed())
	assert.True(t, withLogin.Entries[0].IsClosed())
	require.Len(t, withLogin.Problems, 1)
	assert.Equal(t, ingress.CodeUnenforced, withLogin.Problems[0].Code)
}

func TestAClosedEntryIsNotServedByTheRouteOfAllHosts(t *testing.T) {
	closing := func(in *ingress.Ingress, c *ingress.Cluster) ingress.Translation {
		translation := translatePlain(in, c)
		for i := range translation.Entries {
			if len(in.Annotations) > 0 {
				translation.Entries[i].Close(ingress.CodeUnenforced)
			}
		}
		return translation
	}
	dispatcher, err := ingress.NewDispatcher(ingress.Registration{Rewriter: ingress.Each("plain", matchPlain, closing)})
	require.NoError(t, err)
	rules := func(host, path string) []ingress.Rule {
		backend := &ingress.BackendRef{Service: "web", Port: 80}
		return []ingress.Rule{{Host: host, Paths: []ingress.Path{{Path: path, Type: "Prefix", Backend: backend}}}}
	}
	result := dispatcher.Dispatch([]*ingress.Ingress{
		{Name: "open", ClassName: "plain", Rules: rules("", "/")},
		{Name: "admin", ClassName: "plain", Rules: rules("shop.example", "/admin"), Annotations: map[string]string{"example.com/login": "on"}},
	}, nil)
	table, _ := ingress.Build(result.Entries, nil, func(e *ingress.Entry, _ *ingress.Compiled) (bool, error) {
		return !e.Backends[0].Invalid, nil
	})
	for _, host := range []string{"shop.example", "other.example"} {
		isServed, _ := table.Lookup(host, "/admin")
		assert.False(t, isServed, host)
	}
	isServed, _ := table.Lookup("other.example", "/Admin")
	assert.True(t, isServed, "another spelling")
}

func TestTheKeyAndTheInvalidUpstreamForNginx(t *testing.T) {
	backends := []split.Backend{{Name: "coffee_v1", Weight: 1}, {Name: "gone", Weight: 1, Invalid: true}}
	rules := []split.NginxRule{{Namespace: "default", Route: "cafe", Backends: backends}}
	config, targets, err := split.AppendNginx(nil, rules, &split.NginxOptions{Names: split.NKG, Key: "$cookie_id"})
	require.NoError(t, err)
	assert.Contains(t, string(config), targets[0])
	assert.Equal(t, "split_clients $cookie_id $default_cafe_rule0 {\n    50.00% coffee_v1;\n    * invalid_backend_ref; # 50.00%\n}\n", string(config))
}
