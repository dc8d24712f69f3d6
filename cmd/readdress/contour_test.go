package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

const proxyHead = "---\napiVersion: projectcontour.io/v1\nkind: HTTPProxy\n"

// Compat leaves such a root out beside the default class, but its own Contour serves it.
func TestDiffSeesRootsOfOtherClasses(t *testing.T) {
	dir := t.TempDir()
	write := func(name, service string) string {
		return writeLines(t, dir, name,
			proxyHead+"metadata: {name: shop}\nspec: {virtualhost: {fqdn: shop.example}, routes: [{services: [{name: web, port: 80}]}]}",
			proxyHead+"metadata: {name: wiki}\nspec: {ingressClassName: internal, virtualhost: {fqdn: wiki.example}, includes: [{name: pages}]}",
			proxyHead+"metadata: {name: pages}\nspec: {routes: [{services: [{name: "+service+", port: 80}]}]}")
	}
	before, after := write("before.yaml", "pages"), write("after.yaml", "other")
	exit, output := runInProcess(fmt.Sprintf("diff -mode compat -require-proof %s %s", before, after))
	assert.Equal(t, 1, exit, output)
	assert.Contains(t, output, "GET http://wiki.example/")
	exit, output = runInProcess(fmt.Sprintf("diff -mode compat -require-proof %s %[1]s", before))
	assert.Zero(t, exit, output)
}

func TestChallengesMayPassTheGuardOfHTTPS(t *testing.T) {
	for path, want := range map[string]int{"/.well-known/acme-challenge/token": 0, "/reports": 1} {
		file := writeLines(t, t.TempDir(), "shop.yaml",
			proxyHead+"metadata: {name: shop}\nspec:",
			"  virtualhost: {fqdn: shop.example, tls: {secretName: cert}, authorization: {extensionRef: {name: sso}}}",
			"  routes: [{services: [{name: web, port: 80}]}]",
			"---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: extra}\nspec:",
			"  ingressClassName: contour",
			"  rules: [{host: shop.example, http: {paths: [{path: "+path+", pathType: Exact, backend: {service: {name: extra, port: {number: 80}}}}]}}]")
		exit, output := runInProcess("lint -handled authorization " + file)
		assert.Equal(t, want, exit, output)
	}
}
