package main

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestAHandledMiddlewareOfABackendGuardsOnlyIfItKeepsClientsOut(t *testing.T) {
	const objects = `{kind: Gateway, metadata: {name: edge}, spec: {gatewayClassName: traefik, listeners: [{name: http, port: 80, protocol: HTTP}]}}
---
{apiVersion: traefik.io/v1alpha1, kind: Middleware, metadata: {name: m}, spec: {%s}}
---
{kind: HTTPRoute, metadata: {name: open}, spec: {parentRefs: [name: edge], hostnames: [b.example], rules: [backendRefs: [{name: web, port: 80}]]}}
---
kind: HTTPRoute
metadata: {name: admin}
spec:
  parentRefs: [name: edge]
  hostnames: [a.example]
  rules:
  - matches: [path: {value: /admin}]
    backendRefs: [{name: web, port: 80, filters: [{type: ExtensionRef, extensionRef: {group: traefik.io, kind: Middleware, name: m}}]}]`
	file := func(spec string) string {
		dir := t.TempDir()
		writeLines(t, dir, "all.yaml", fmt.Sprintf(objects, spec))
		return filepath.Join(dir, "all.yaml")
	}
	header := file("headers: {customRequestHeaders: {X-A: b}}")
	exit, output := runInProcess("lint -handled Middleware -f " + header)
	assert.Equal(t, 0, exit, output)
	exit, output = runInProcess("diff -require-proof=false -handled Middleware " + header + " " + file("headers: {customRequestHeaders: {X-A: c}}"))
	assert.Equal(t, 1, exit, output)

	for _, guard := range []string{"ipAllowList: {sourceRange: [192.0.2.0/24]}", "plugin: {login: {realm: staff}}"} {
		_, output = runInProcess("lint -handled Middleware -f " + file(guard))
		assert.Contains(t, output, "open-path", guard)
	}
}
