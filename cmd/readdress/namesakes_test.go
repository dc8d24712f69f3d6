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
	root := t.TempDir()
	for i, name := range []string{"game", "wiki"} {
		dir, kustomization := filepath.Join(root, name), "resources: [all.yaml]"
		if namespaces[i] != "" {
			kustomization += "\nnamespace: " + namespaces[i]
		}
		require.NoError(t, os.Mkdir(dir, 0o755))
		writeLines(t, dir, "kustomization.yaml", kustomization)
		writeLines(t, dir, "all.yaml", []string{game, wiki}[i])
	}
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
	)
	for name, c := range map[string]struct {
		namespaces       [2]string
		game, wiki, code string
		stands           bool
	}{
		"the other Service lacks the port": {apart, wrong, right + byNumber, "unknown-port", false},
		"or its name":                      {apart, wrong, right + ingress("wiki", "name: web", ""), "unresolved-port", false},
		"for an HTTPRoute":                 {apart, wrong, right + gateway("web") + route, "unknown-port", false},
		"with namespaces from outside":     {unset, wrong, right + byNumber, "unknown-port", false},
		"the own Service is not in a file": {apart, wrong, byNumber, "unknown-port", false},
		"the other Service is annotated":   {apart, annotated, right + onKong, "kong-value", false},
		"the other Gateway lacks the name": {apart, gateway("game"), right + gateway("web") + route, "gateway-parent", false},
		"the other Service has a guard":    {apart, right + guarded, right + byNumber, "open-path", false},
		"the own Service lacks the port":   {apart, wrong + byNumber, right, "unknown-port", true},
		"both Services lack it":            {apart, wrong, service("port: 81") + byNumber, "unknown-port", true},
		"the only Service lacks it":        {together, wrong, byNumber, "unknown-port", true},
		"both Gateways lack the name":      {apart, gateway("game"), right + gateway("game") + route, "gateway-parent", true},
		"one Service is guarded and open":  {together, right + guarded, byNumber, "open-path", true},
		"the own Service has a guard too":  {apart, right + guarded, right + alsoGuarded + byNumber, "open-path", true},
		"the namespaces may be one":        {unset, right + guarded, byNumber, "open-path", true},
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
