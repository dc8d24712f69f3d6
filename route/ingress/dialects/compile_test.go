package dialects_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/guard"
	"github.com/readdress/readdress/route/ingress/site"
)

// TestPrograms lists the inputs that the programs of this module read differently, each
// with the option that makes the difference.
func TestPrograms(t *testing.T) {
	const web = "kind: Service\nmetadata: {name: web}\nspec: {ports: [{port: 80, appProtocol: kubernetes.io/h2c}]}"
	gateway := func(name, host string, port int) string {
		return fmt.Sprintf("kind: Gateway\nmetadata: {name: %s}\nspec: {listeners: [{name: http, protocol: HTTP, port: %d}]}\n---\n", name, port) + httpRoute(name, host)
	}
	route := func(annotation, path string) string {
		return fmt.Sprintf("kind: Ingress\nmetadata: {name: web, annotations: {nginx.ingress.kubernetes.io/%s}}\nspec: {ingressClassName: nginx, rules: [{host: a.example, "+
			"http: {paths: [{path: %s, pathType: ImplementationSpecific, backend: {service: {name: web, port: {number: 80}}}}]}}]}", annotation, path)
	}
	plain := route("use-regex: 'false'", "/")
	for name, c := range map[string]struct {
		objects       []string
		opts          dialects.Options
		assumePort    func(ingress.Service) int
		without, with string
	}{
		"two Gateways": {objects: []string{gateway("a-wild", "*.example", 80), gateway("b-exact", "a.example", 80)},
			opts: dialects.Options{GuessListener: true}, without: "a-wild", with: "b-exact"},
		"a Gateway on port 8080": {objects: []string{gateway("web", "a.example", 8080)}, opts: dialects.Options{GuessListener: true}, without: "404", with: "web"},
		"no Gateway":             {objects: []string{httpRoute("web", "a.example")}, opts: dialects.Options{RequireGateways: true}, without: "web", with: "404"},
		"an allow list": {objects: []string{route("allowlist-source-range: 10.0.0.0/8", "/")},
			opts: dialects.Options{Enforce: guard.New(nil).Enforce}, without: "500 nginx-access", with: "web allow 10.0.0.0/8"},
		"a missing Service": {objects: []string{plain, "kind: Service\nmetadata: {name: other}"},
			assumePort: func(s ingress.Service) int { return s.Port }, without: "500", with: "web"},
		"use-regex":          {objects: []string{route("use-regex: 'true'", "/api")}, opts: dialects.Options{Mode: ingress.Compat}, without: "404", with: "web"},
		"an h2c Service":     {objects: []string{plain, web}, opts: dialects.Options{AppProtocol: true}, without: "web", with: "web HTTP/2"},
		"a rejected backend": {objects: []string{plain}, opts: dialects.Options{CheckBackend: func(ingress.Source, ingress.Backend) bool { return false }}, without: "web", with: "500"},
		"an include across namespaces": {objects: []string{
			"kind: HTTPProxy\nmetadata: {name: root}\nspec: {virtualhost: {fqdn: a.example}, includes: [{name: child, namespace: shop, conditions: [{prefix: /API}]}]}",
			"kind: HTTPProxy\nmetadata: {name: child, namespace: shop}\nspec: {routes: [{services: [{name: web, port: 80}]}]}",
		}, opts: dialects.Options{RequireGrants: true}, without: "web", with: "500 contour-include"},
	} {
		set := read(t, strings.Join(c.objects, "\n---\n"))
		s, _ := dialects.Load(set, nil, nil)
		assert.Equal(t, c.without, outcome(s), name)

		// A controller gets the same objects from its caches.
		objects, cluster := dialects.Objects{Ingresses: set.Ingresses(), Gateways: set.Gateways(), HTTPRoutes: set.HTTPRoutes(), HTTPProxies: set.HTTPProxies()}, set.Cluster()
		assert.Equal(t, c.without, outcome(objects.Compile(cluster, nil).Site), name)
		cluster.AssumePort = c.assumePort
		assert.Equal(t, c.with, outcome(objects.Compile(cluster, &c.opts).Site), name)
	}
}

func TestEveryWayToLoadInfersTheClass(t *testing.T) {
	set := read(t, "kind: ConfigMap\nmetadata: {name: nginx-config}\ndata: {server-snippets: 'deny all;'}\n---\n"+
		"kind: Ingress\nmetadata: {name: web}\nspec: {ingressClassName: nginx, defaultBackend: {service: {name: web, port: {number: 80}}}}")
	loaded, _ := dialects.Load(set, nil, nil)
	found, _ := set.ConfigMaps(nil)
	objects := dialects.Objects{Ingresses: set.Ingresses()}
	dispatched, _ := site.New(objects.Dispatch(nil, &dialects.Options{ConfigMaps: found}).Entries, nil)
	assert.Equal(t, "500 nginxorg-unsupported", outcome(loaded))
	assert.Equal(t, outcome(loaded), outcome(dispatched))
}

func httpRoute(name, host string) string {
	return fmt.Sprintf("kind: HTTPRoute\nmetadata: {name: %s}\nspec: {parentRefs: [{name: %[1]s}], hostnames: [%q], rules: [{backendRefs: [{name: %[1]s, port: 80}]}]}", name, host)
}

// outcome returns the status of one request, or its Service with the settings.
func outcome(s *site.Site) string {
	var d site.Decision
	s.Decide(&d, site.Request{URL: rewrite.URL{Scheme: "http", Host: "a.example", Path: "/APIx"}}, nil)
	if d.Status != 0 {
		return fmt.Sprint(d.Status)
	}
	f := d.Forward(d.Pick(0), nil)
	if f.Status != 0 {
		return strings.TrimSpace(fmt.Sprint(f.Status, " ", d.Route.Entry.Closed))
	}
	text := f.Backend.Service.Name
	for _, setting := range slices.Concat(d.Route.Entry.Settings(), f.Backend.Settings()) {
		if !setting.Default {
			text += " " + setting.Text
		}
	}
	return text
}
