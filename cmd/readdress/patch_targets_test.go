package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// The expected values follow kustomize 5.8, which applies a patch to all that its target selects,
// whatever kind and name the patch itself has.
func TestDiffGoesByTheTargetOfAPatch(t *testing.T) {
	var (
		controller = workload("edge", "registry.k8s.io/ingress-nginx/controller:v1.12.0")
		backend    = workload("web", "web") + manifest("v1", "ConfigMap", "web", "data: {a: b}") + manifest("v1", "Secret", "web", "data: {}")
		settings   = manifest("v1", "ConfigMap", "ingress-nginx-controller", "data: {use-gzip: 'true'}")
		named      = hostedIngress("staff", "nginx", "staff.example", "/", "N@auth-type: basic, N@auth-secret: users, N@custom-headers: default/headers") +
			manifest("v1", "Secret", "users", "data: {auth: YQ==}") + manifest("v1", "ConfigMap", "headers", "data: {X-A: b}")
	)
	const (
		flags     = "{kind: Deployment, metadata: {name: not-important}, spec: {template: {spec: {containers: [{name: a, args: [$]}]}}}}"
		allowList = "{kind: Deployment, metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/$}}}"
		merged    = "{kind: ConfigMap, metadata: {name: not-important}, data: {whitelist-source-range: 10.0.0.0/$}}"
		added     = "[{op: add, path: /data/whitelist-source-range, value: 10.0.0.0/$}]"
	)
	for _, c := range []struct {
		objects, target, patch string
		proved                 bool
	}{
		{controller, "{kind: Deployment}", flags, false},
		{controller, "{labelSelector: tier=edge}", flags, false},
		{controller, "{}", flags, false},
		{controller, "{kind: Deployment, name: web}", flags, true},
		{controller, "{name: web}", flags, true},
		{controller, "null", edited(flags, "not-important", "web"), true},
		{"", "{kind: Deployment}", flags, true},
		{"", "{labelSelector: tier=edge}", flags, true},
		{"", "{kind: Deployment}", edited(flags, "not-important", "ingress-nginx-controller"), false}, // it may come from elsewhere
		{"", "{name: shop}", allowList, false},

		{settings, "{kind: ConfigMap}", added, false},
		{settings, "{kind: ConfigMap}", merged, false},
		{settings, "{kind: ConfigMap, name: 'ingress-.*'}", added, false},
		{settings, "{labelSelector: tier=edge}", merged, false},
		{settings, "{kind: ConfigMap, name: web}", merged, true},
		{"", "{kind: ConfigMap}", merged, true},
		{"", "{kind: Secret}", added, true},
		{named, "{kind: Secret}", added, false},
		{named, "{kind: ConfigMap}", added, false},
		{named, "{kind: ConfigMap, name: headers}", added, false},
		{named, "{kind: ConfigMap, name: web}", added, true},
	} {
		for _, form := range []string{
			"patches: [{target: %s, patch: %q}]",
			"transformers: [transformer.yaml]",
		} {
			folder := func(value string) string {
				dir, patch := t.TempDir(), strings.ReplaceAll(c.patch, "$", value)
				field := form
				if strings.Contains(form, "%") {
					field = fmt.Sprintf(form, c.target, patch)
				} else {
					writeLines(t, dir, "transformer.yaml", manifest("builtin", "PatchTransformer", "a", fmt.Sprintf("target: %s, patch: %q", c.target, patch)))
				}
				writeLines(t, dir, "all.yaml", hostedIngress("shop", "nginx", "shop.example", "/", ""), backend, c.objects)
				writeLines(t, dir, "kustomization.yaml", "resources: [all.yaml]", field)
				return dir
			}
			exit, output := runInProcess("diff -mode compat -enforce -require-proof " + folder("8") + " " + folder("0"))
			assert.Equal(t, c.proved, exit == exitOK, "%s\n%s", fmt.Sprint(form, c.target, c.patch), output)
		}
	}
}

func TestDiffCountsAPatchForAllConfigMapsIfSomeAreNotInTheFiles(t *testing.T) {
	for _, source := range []string{
		"resources: [all.yaml, 'https://git.example/base']",
		"resources: [all.yaml]\nconfigMapGenerator: [{name: ingress-nginx-controller, literals: [use-gzip=true]}]",
	} {
		for target, proved := range map[string]bool{"{kind: ConfigMap}": false, "{kind: ConfigMap, name: 'ingress-.*'}": false, "{kind: ConfigMap, name: web}": true} {
			folder := func(bits string) string {
				dir, patch := t.TempDir(), "{kind: ConfigMap, metadata: {name: not-important}, data: {whitelist-source-range: 10.0.0.0/"+bits+"}}"
				writeLines(t, dir, "all.yaml", hostedIngress("shop", "nginx", "shop.example", "/", ""))
				writeLines(t, dir, "kustomization.yaml", source, fmt.Sprintf("patches: [{target: %s, patch: %q}]", target, patch))
				return dir
			}
			exit, output := runInProcess("diff -require-proof " + folder("8") + " " + folder("0"))
			assert.Equal(t, proved, exit == exitOK, "%s\n%s\n%s", source, target, output)
		}
	}
}

func TestDiffCountsAnUnnamedPatchOfWorkloadsIfSomeAreNotInTheFiles(t *testing.T) {
	const remote, chart = "resources: [all.yaml, 'https://git.example/base']", "resources: [all.yaml]\nhelmCharts: [{name: edge}]"
	for _, c := range []struct {
		source, target string
		proved         bool
	}{
		{remote, "{kind: Deployment}", false},
		{remote, "{kind: DaemonSet, name: 'edge-.*'}", false},
		{remote, "{labelSelector: tier=edge}", false},
		{chart, "{kind: Deployment}", false},
		{remote, "{kind: Deployment, name: web}", true},
		{remote, "null", true},
		{"resources: [all.yaml]", "{kind: Deployment}", true},
	} {
		folder := func(flag string) string {
			dir, patch := t.TempDir(), "{kind: Deployment, metadata: {name: web}, spec: {template: {spec: {containers: [{name: a, args: ["+flag+"]}]}}}}"
			writeLines(t, dir, "all.yaml", hostedIngress("shop", "nginx", "shop.example", "/", ""))
			writeLines(t, dir, "kustomization.yaml", c.source, fmt.Sprintf("patches: [{target: %s, patch: %q}]", c.target, patch))
			return dir
		}
		exit, output := runInProcess("diff -require-proof " + folder("a") + " " + folder("b"))
		assert.Equal(t, c.proved, exit == exitOK, "%s\n%s\n%s", c.source, c.target, output)
	}
}

func TestLintIgnoresTheNameInAPatchBesideATarget(t *testing.T) {
	const patch = "{kind: Ingress, metadata: {name: not-important}, spec: {rules: [{host: shop.example}]}}"
	for target, reported := range map[string]bool{"{labelSelector: tier=edge}": false, "{name: shop}": false, "{name: news}": true, "null": true} {
		dir := t.TempDir()
		writeLines(t, dir, "all.yaml", hostedIngress("shop", "nginx", "SET_BY_PATCH", "/", ""))
		writeLines(t, dir, "kustomization.yaml", "resources: [all.yaml]", fmt.Sprintf("patches: [{target: %s, patch: %q}]", target, patch))
		_, output := runInProcess("lint " + dir)
		assert.Equal(t, reported, strings.Contains(output, "SET_BY_PATCH"), "%s\n%s", target, output)
	}
}
