package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The files of both sides are equal, so only their kustomizations can tell them apart.
func TestDiffComparesWhatKustomizationsSelect(t *testing.T) {
	const ingress = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: %[1]s}\nspec: {ingressClassName: nginx, " +
		"rules: [{host: %[1]s.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: %[1]s, port: {number: 80}}}}]}}]}"
	folder := func(kustomization, value string) string {
		dir := t.TempDir()
		writeLines(t, dir, "web.yaml", fmt.Sprintf(ingress, "web"))
		writeLines(t, dir, "api.yaml", fmt.Sprintf(ingress, "api"))
		writeLines(t, dir, "job.yaml", "apiVersion: batch/v1\nkind: Job\nmetadata: {name: once}")
		writeLines(t, dir, "vars.yaml", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: vars}\ndata: {x: "+value+"}")
		writeLines(t, dir, "kustomization.yaml", kustomization)
		return dir
	}
	const all = "resources: [web.yaml, api.yaml, vars.yaml, job.yaml]\n"
	for changed, want := range map[string]int{
		"resources: [vars.yaml, api.yaml, web.yaml]":                                                       0,
		"resources: [web.yaml, vars.yaml, job.yaml]":                                                       1,
		"resources: [web.yaml, api.yaml, vars.yaml, job.yaml, ../base]":                                    1,
		all + `patches: [{target: {kind: Service}, patch: '[{"op": "remove", "path": "/spec/ports/0"}]'}]`: 1,
		all + "namespace: other":                                                                           1,
		all + "namePrefix: next-":                                                                          1,
	} {
		exit, output := runInProcess("diff -require-proof " + folder(all, "one") + " " + folder(changed, "one"))
		assert.Equal(t, want, exit, "%s\n%s", changed, output)
	}

	const copying = all + `replacements:
- source: {kind: ConfigMap, name: vars, fieldPath: data.x}
  targets: [{select: {name: web}, fieldPaths: ["metadata.annotations.[example.com/x]"]}]`
	for value, want := range map[string]int{"one": 0, "two": 1} {
		exit, output := runInProcess("diff -require-proof " + folder(copying, "one") + " " + folder(copying, value))
		assert.Equal(t, want, exit, "%s\n%s", value, output)
	}
}
