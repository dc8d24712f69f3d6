package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// lintFolders lints the folders game and wiki, which are read in that order. Each has a kustomization with the given
// namespace, where "" is none.
func lintFolders(t *testing.T, namespaces [2]string, game, wiki string) string {
	files := map[string]string{"game/all.yaml": game, "wiki/all.yaml": wiki}
	for i, name := range []string{"game", "wiki"} {
		files[name+"/kustomization.yaml"] = "resources: [all.yaml]\nnamespace: '" + namespaces[i] + "'"
	}
	root := writeTree(t, files)
	_, output := runInProcess("lint -keep-controller " + root)
	return output
}

func TestNamesakesOfOtherKustomizationsAreNotAccused(t *testing.T) {
	const api = "gateway.networking.k8s.io/v1"
	service := func(port string) string { return manifest("v1", "Service", "proxy", "spec: {ports: [{"+port+"}]}") }
	ingress := func(name, port, annotations string) string {
		const spec = "spec: {ingressClassName: nginx, rules: [{host: %s.example, http: {paths: " +
			"[{path: /, pathType: Prefix, backend: {service: {name: proxy, port: {%s}}}}]}}]}"
		return manifest("networking.k8s.io/v1", "Ingress", name+", annotations: {"+annotations+"}", fmt.Sprintf(spec, name, port))
	}
	gateway := func(listener string) string {
		return manifest(api, "Gateway", "edge", "spec: {gatewayClassName: c, listeners: [{name: "+listener+", port: 80, protocol: HTTP}]}")
	}
	var (
		apart, together, unset = [2]string{"game", "wiki"}, [2]string{"shop", "shop"}, [2]string{}

		right, wrong = service("name: web, port: 80"), service("port: 19132")
		byNumber     = ingress("wiki", "number: 80", "")
		guarded      = ingress("admin", "number: 80", "nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8")
		alsoGuarded  = strings.ReplaceAll(guarded, "admin", "staff")
		onKong       = strings.Replace(byNumber, "ingressClassName: nginx", "ingressClassName: kong", 1)
		annotated    = strings.Replace(right, "proxy", "proxy, annotations: {konghq.com/protocol: nonsense}", 1)
		route        = manifest(api, "HTTPRoute", "r", "spec: {parentRefs: [{name: edge, sectionName: web}], hostnames: [r.example], "+
			"rules: [{backendRefs: [{name: proxy, port: 80}]}]}")
		otherRoute = strings.Replace(route, "name: r", "name: s", 1)
	)
	for name, c := range map[string]struct {
		namespaces       [2]string
		game, wiki, code string
		stands           bool
	}{
		"the other Service lacks the port":   {apart, wrong, right + byNumber, "unknown-port", false},
		"or its name":                        {apart, wrong, right + ingress("wiki", "name: web", ""), "unresolved-port", false},
		"for an HTTPRoute":                   {apart, wrong, right + gateway("web") + route, "unknown-port", false},
		"with namespaces from outside":       {unset, wrong, right + byNumber, "unknown-port", false},
		"the own Service is not in a file":   {apart, wrong, byNumber, "unknown-port", false},
		"the other Service is annotated":     {apart, annotated, right + onKong, "kong-value", false},
		"the other Gateway lacks the name":   {apart, gateway("game"), right + gateway("web") + route, "gateway-parent", false},
		"the other Service has a guard":      {apart, right + guarded, right + byNumber, "open-path", false},
		"each Gateway has the host":          {apart, right + gateway("web") + route, right + gateway("web") + otherRoute, "shadowed", false},
		"one Gateway has it twice":           {together, right + gateway("web") + route, otherRoute, "shadowed", true},
		"the own Gateway lacks the name too": {apart, gateway("game"), right + gateway("wiki") + route, "gateway-parent", true},
		"the own Service lacks the port":     {apart, wrong + byNumber, right, "unknown-port", true},
		"both Services lack it":              {apart, wrong, service("port: 81") + byNumber, "unknown-port", true},
		"the only Service lacks it":          {together, wrong, byNumber, "unknown-port", true},
		"both Gateways lack the name":        {apart, gateway("game"), right + gateway("game") + route, "gateway-parent", true},
		"one Service is guarded and open":    {together, right + guarded, byNumber, "open-path", true},
		"the own Service has a guard too":    {apart, right + guarded, right + alsoGuarded + byNumber, "open-path", true},
		"the namespaces may be one":          {unset, right + guarded, byNumber, "open-path", true},
	} {
		output := lintFolders(t, c.namespaces, c.game, c.wiki)
		if c.stands {
			assert.Regexp(t, c.code+": (error|warning)", output, name)
		} else {
			assert.NotContains(t, output, c.code, name)
			assert.Contains(t, output, "manifest-unrendered: warning", name)
		}
	}
}

// writeTree writes files, and the folders for them.
func writeTree(t *testing.T, files map[string]string) (root string) {
	root = t.TempDir()
	for name, text := range files {
		dir := filepath.Join(root, filepath.Dir(name))
		require.NoError(t, os.MkdirAll(dir, 0o755))
		writeLines(t, dir, filepath.Base(name), text)
	}
	return root
}

func TestFindingsAboutASharedBaseStand(t *testing.T) {
	base := manifest("v1", "Service", "shop", "spec: {ports: [{port: 80}]}") + hostedIngress("shop", "nginx", "shop.example", "/", "")
	admin := strings.Replace(hostedIngress("shop", "nginx", "admin.example", "/", ""), "{name: shop", "{name: admin", 1)
	const allowList = "annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8"
	for code, route := range map[string]string{
		"unknown-port: error": strings.Replace(admin, "number: 80", "number: 8080", 1),
		"open-path: warning":  strings.Replace(admin, "annotations: {", allowList, 1),
	} {
		for _, layout := range []struct{ base, dev, prod string }{
			{"", "resources: [../base]", "resources: [../base, route.yaml]"},
			{"namespace: base", "resources: []", "resources: [../base, route.yaml]"},
			{"", "resources: [../base/all.yaml]", "resources: [../base/all.yaml, route.yaml]"},
		} {
			root := writeTree(t, map[string]string{
				"base/all.yaml":            base,
				"base/kustomization.yaml":  "resources: [all.yaml]\n" + layout.base,
				"prod/route.yaml":          route,
				"prod/kustomization.yaml":  "namespace: prod\n" + layout.prod,
				"dev/kustomization.yaml":   "namespace: dev\n" + layout.dev,
				"stage/kustomization.yaml": "namespace: stage\n" + layout.dev,
			})
			_, output := runInProcess("lint -keep-controller " + root)
			assert.Contains(t, output, code, layout)
		}
	}
}

func TestAPortThatNoNamesakeHasIsMissing(t *testing.T) {
	for port, stands := range map[string]bool{"81": true, "80": false} {
		root := writeTree(t, map[string]string{
			"a/all.yaml": manifest("v1", "Service", "shop", "spec: {ports: [{port: 8080}]}"),
			"b/all.yaml": manifest("v1", "Service", "shop", "spec: {ports: [{port: "+port+"}]}"),
			"c/all.yaml": hostedIngress("shop", "nginx", "shop.example", "/", ""),

			"a/kustomization.yaml": "resources: [all.yaml]",
			"b/kustomization.yaml": "resources: [all.yaml]",
			"c/kustomization.yaml": "resources: [all.yaml]",
		})
		_, output := runInProcess("lint -keep-controller " + root)
		assert.Equal(t, stands, strings.Contains(output, "unknown-port: error"), output)
	}
}

func TestAChartDeploysToTheNamespaceOfItsKustomization(t *testing.T) {
	grant := func(namespace string) string {
		return manifest("gateway.networking.k8s.io/v1", "ReferenceGrant", "g",
			"spec: {from: [{kind: HTTPRoute, namespace: "+namespace+"}], to: [{kind: Service, name: «a¦b»}]}")
	}
	allowList := func(name string) string {
		return manifest("traefik.io/v1alpha1", "Middleware", name, "spec: {ipAllowList: {sourceRange: [«10.0.0.0/8¦0.0.0.0/0»]}}")
	}
	for _, c := range []struct {
		kustomization, object string
		want                  int
	}{
		{"namespace: other", grant("wiki"), 1},
		{"namespace: other", grant("blog"), 0},
		{"namespace: wiki", allowList("lan"), 1},
		{"namespace: other", allowList("lan"), 0},
		{"namespace: auth", allowList("sso"), 1},
		{"namespace: other", allowList("sso"), 0},
		{"namespace: wiki\nnamePrefix: l", allowList("an"), 1},
	} {
		side := func(i int) string {
			return writeTree(t, map[string]string{
				"shop.yaml": hostedIngress("shop", "nginx", "shop.example", "/", ""),
				"wiki/all.yaml": manifest("helm.toolkit.fluxcd.io/v2", "HelmRelease", "wiki",
					"spec: {values: {route: {middlewares: [lan, auth-sso@kubernetescrd]}}}"),
				"wiki/kustomization.yaml":  "resources: [all.yaml]\nnamespace: wiki",
				"other/all.yaml":           alternative(c.object, i),
				"other/kustomization.yaml": "resources: [all.yaml]\n" + c.kustomization,
			})
		}
		exit, output := runInProcess("diff -require-proof -harmless HelmRelease " + side(0) + " " + side(1))
		assert.Equal(t, c.want, exit, "%s\n%s\n%s", c.kustomization, c.object, output)
	}
}

func TestFindingsStandBesideANamesakeThatIsNotRead(t *testing.T) {
	service := func(port string) string {
		return manifest("v1", "Service", "shop", "spec: {ports: [{port: "+port+"}]}")
	}
	open := hostedIngress("shop", "nginx", "shop.example", "/", "")
	guarded := edited(open, "{name: shop, annotations: {", "{name: admin, annotations: {"+
		"nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8", "shop.example", "admin.example")
	for code, files := range map[string]struct{ base, dev, prod, tools string }{
		"open-path: warning":  {base: service("80"), dev: guarded, prod: guarded + open},
		"unknown-port: error": {base: service("8080"), dev: open, tools: service("80")},
	} {
		root := writeTree(t, map[string]string{
			"base/all.yaml":            files.base,
			"base/kustomization.yaml":  "resources: [all.yaml]",
			"dev/all.yaml":             files.dev,
			"dev/kustomization.yaml":   "resources: [../base, all.yaml]\nnamespace: dev",
			"prod/all.yaml":            files.prod,
			"prod/kustomization.yaml":  "resources: [../base, all.yaml]\nnamespace: prod",
			"tools/all.yaml":           files.tools,
			"tools/kustomization.yaml": "resources: [all.yaml]\nnamespace: tools",
		})
		_, output := runInProcess("lint -keep-controller " + root)
		assert.Contains(t, output, code)
	}
}
