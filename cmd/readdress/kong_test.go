package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The wildcard still serves all other hosts.
func TestInheritedPathIsNotShadowed(t *testing.T) {
	const ingress = "---\napiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: %s, annotations: {konghq.com/methods: POST}}\n" +
		"spec: {ingressClassName: kong, rules: [{host: %q, http: {paths: [{path: %s, pathType: Prefix, backend: {service: {name: %[1]s, port: {number: 80}}}}]}}]}"
	file := writeLines(t, t.TempDir(), "shop.yaml", fmt.Sprintf(ingress, "wide", "*.shop.example", "/api"), fmt.Sprintf(ingress, "own", "a.shop.example", "/"))
	exit, output := runInProcess("lint -mode compat " + file)
	assert.Zero(t, exit, output)
}
