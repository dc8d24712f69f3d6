package dialects_test

// The parts of a Config, for programs that serve them without Config.Site.

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestEachPartClosesAnUnservedGuardBelowItsWildcard(t *testing.T) {
	ingressFor := func(class, host, path, service string) *ingress.Ingress {
		paths := []ingress.Path{{Path: path, Type: "Prefix", Backend: &ingress.BackendRef{Service: service, Port: 80}}}
		return &ingress.Ingress{Name: class, ClassName: class, Rules: []ingress.Rule{{Host: host, Paths: paths}}}
	}
	staff := ingressFor("alb", "a.example", "/admin", "web")
	staff.Annotations = map[string]string{"alb.ingress.kubernetes.io/auth-type": "cognito"}

	// Only a wildcard that leads to the guarded Service loses the path.
	for service, wantAdmin := range map[string]int{"web": 500, "other": 0} {
		backends := `[{"name": "` + service + `", "port": 80}]`
		httpRoute, proxy := new(gateway.HTTPRoute), new(contour.HTTPProxy)
		require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"name": "all"},
			"spec": {"hostnames": ["*.example"], "rules": [{"backendRefs": `+backends+`}]}}`), httpRoute))
		require.NoError(t, json.Unmarshal([]byte(`{"metadata": {"name": "all"},
			"spec": {"virtualhost": {"fqdn": "*.example"}, "routes": [{"services": `+backends+`}]}}`), proxy))
		objects := dialects.Objects{
			Ingresses:  []*ingress.Ingress{staff, ingressFor("nginx", "*.example", "/", service)},
			HTTPRoutes: []*gateway.HTTPRoute{httpRoute}, HTTPProxies: []*contour.HTTPProxy{proxy},
		}
		config := objects.Compile(nil, nil)
		for name, part := range map[string]*site.Site{
			"Site": config.Site, "Ingresses": config.Ingresses, "HTTPProxies": config.HTTPProxies, "Gateways": config.Gateways[0].Sites[0],
		} {
			status := func(host, path string) int {
				var d site.Decision
				part.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: host, Path: path}}, nil)
				if d.Status == 0 && d.Route.Entry.IsClosed() {
					return 500
				}
				return d.Status
			}
			assert.Equal(t, wantAdmin, status("a.example", "/admin"), "%s to %s", name, service)
			assert.Zero(t, status("a.example", "/shop"), "%s to %s", name, service)
			assert.Zero(t, status("b.example", "/admin"), "%s to %s", name, service)
		}
	}
}
