package site_test

// The guards of Ingresses that no rewriter claims.

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestAnOpenRouteDoesNotServeTheGuardedPathOfAnUnclaimedIngress(t *testing.T) {
	ingressFor := func(class, host, path, service string) *ingress.Ingress {
		paths := []ingress.Path{{Path: path, Type: "Prefix", Backend: &ingress.BackendRef{Service: service, Port: 80}}}
		return &ingress.Ingress{Name: class, ClassName: class, Rules: []ingress.Rule{{Host: host, Paths: paths}}}
	}
	login := map[string]string{"haproxy.org/auth-type": "basic-auth"}
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)})
	require.NoError(t, err)
	for name, c := range map[string]struct {
		annotations         map[string]string
		host, path, service string
		wantAdmin           int
	}{
		"a login":            {login, "a.example", "/admin", "web", 500},
		"an expression":      {login, "a.example", "/admin(/|$)(.*)", "web", 500},
		"a Middleware":       {map[string]string{"traefik.ingress.kubernetes.io/router.middlewares": "default-login@kubernetescrd"}, "a.example", "/admin", "web", 500},
		"another Service":    {login, "a.example", "/admin", "other", 0},
		"an internal host":   {login, "internal.example", "/", "web", 0},
		"a migration":        {login, "a.example", "/", "web", 0},
		"an invalid host":    {login, "a b", "/admin", "web", 0},
		"no guard":           {nil, "a.example", "/admin", "web", 0},
		"a list of everyone": {map[string]string{"haproxy.org/allow-list": "0.0.0.0/0"}, "a.example", "/admin", "web", 0},
	} {
		t.Run(name, func(t *testing.T) {
			unclaimed := ingressFor("haproxy", c.host, c.path, c.service)
			unclaimed.Annotations = c.annotations
			result := d.Dispatch([]*ingress.Ingress{unclaimed, ingressFor("nginx", "a.example", "/", "web")}, nil)
			s, _ := site.New(result.Entries, nil)
			for path, want := range map[string]int{"/admin": c.wantAdmin, "/admin/x": c.wantAdmin, "/shop": 0} {
				assert.Equal(t, want, statusOver(s, "a.example", path), path)
			}
		})
	}
}

// statusOver returns the status with which s answers a request over http, or 0 if it forwards it.
func statusOver(s *site.Site, host, path string) int {
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: host, Path: path}}, nil)
	if d.Status == 0 && d.Route.Entry.IsClosed() {
		return 500
	}
	return d.Status
}
