package main

// What diff makes of the values that a kustomization copies with replacements and vars.

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestDiffComparesTheVariablesOfAKustomization(t *testing.T) {
	const objects = `kind: Ingress
metadata: {name: web, annotations: {nginx.ingress.kubernetes.io/auth-realm: $(BASE)}}
spec: {ingressClassName: nginx, rules: [http: {paths: [{path: /a, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}]}
---
kind: ConfigMap
metadata: {name: paths}
data: {base: %[1]s, other: %[2]s}
---
kind: Deployment
metadata: {name: app}
spec: {template: {spec: {containers: [{image: app, args: [%[1]s]}]}}}`
	folder := func(variable, base, other string, more ...string) string {
		dir := t.TempDir()
		writeLines(t, dir, "all.yaml", fmt.Sprintf(objects, base, other))
		writeLines(t, dir, "kustomization.yaml", "resources: [all.yaml]", "vars: [{name: BASE, "+variable+"}]",
			"configMapGenerator: [{name: made, literals: [base="+base+"]}]", strings.Join(more, "\n"))
		return dir
	}
	exitOfDiff := func(a, b string) int {
		exit, _ := runInProcess("diff -require-proof " + a + " " + b)
		return exit
	}
	for _, variable := range []string{
		"objref: {kind: ConfigMap, name: paths}, fieldref: {fieldpath: data.base}",
		"objref: {kind: ConfigMap, name: made}, fieldref: {fieldPath: data.base}",
		"objref: {kind: Deployment, name: app}, fieldref: {fieldpath: 'spec.template.spec.containers[0].args[0]'}",
	} {
		before := folder(variable, "v1", "x")
		assert.Equal(t, 0, exitOfDiff(before, folder(variable, "v1", "y")), variable)
		assert.Equal(t, 1, exitOfDiff(before, folder(variable, "v2", "x")), variable)
		assert.Equal(t, 1, exitOfDiff(before, folder("objref: {kind: Deployment, name: app}", "v1", "x")), variable)
	}

	const (
		fromData   = "objref: {kind: ConfigMap, name: paths}, fieldref: {fieldpath: data.base}"
		fromSecret = "objref: {kind: Secret, name: s}, fieldref: {fieldpath: "
		fromImage  = "objref: {kind: Deployment, name: app}, fieldref: {fieldpath: 'spec.template.spec.containers[0].image'}"
	)
	for _, c := range []struct {
		variable, change string
		want             int
	}{
		{fromData, "patches: [patch: '{kind: ConfigMap, metadata: {name: paths}, data: {base: %s}}']", 1},
		{fromData, "patches: [patch: '{kind: Deployment, metadata: {name: app}, spec: {serviceName: %s}}']", 0},
		{fromData, "images: [{name: app, newTag: %s}]", 0},
		{fromData, "patches: [patch: '{kind: ConfigMap, metadata: {name: paths}, data: {other: %s}}']", 0},
		{fromData, "patches: [patch: '{kind: ConfigMap, metadata: {name: paths}, data: {$patch: %s}}']", 1},
		{fromData, `patches: [{target: {kind: ConfigMap}, patch: '[{op: add, path: /data, value: {base: %s}}]'}]`, 1},
		{strings.Replace(fromData, "kind: ConfigMap, ", "", 1), "patches: [patch: '{kind: ConfigMap, metadata: {name: paths}, data: {base: %s}}']", 1},
		{fromData, "patches: [{target: {kind: ConfigMap, name: 'pa.*'}, patch: '- {op: replace, path: /data/base, value: %s}'}]", 1},
		{fromData, "patches: [{target: {kind: 'Secret|ConfigMap', name: paths}, patch: '- {op: replace, path: /data/base, value: %s}'}]", 1},
		{fromData, "namePrefix: p-\npatches: [patch: '{kind: ConfigMap, metadata: {name: p-paths}, data: {base: %s}}']", 1},
		{fromData, "namePrefix: p-\npatches: [patch: '{kind: ConfigMap, metadata: {name: p-made}, data: {base: %s}}']", 0},
		{fromSecret + "data.base}", "secretGenerator: [{name: s, literals: [base=%s, other=x]}]", 1},
		{fromSecret + "data.base}", "secretGenerator: [{name: s, literals: [base=x, other=%s]}]", 0},
		{fromSecret + "metadata.name}", "secretGenerator: [{name: s, literals: [base=x, other=%s]}]", 1},
		{strings.Replace(fromImage, ".image", ".args[0]", 1), "images: [{name: app, newTag: %s}]", 0},
		{fromImage, "images: [{name: app, newTag: %s}]", 1},
		{fromData + "}, {name: UNUSED_%s, " + fromData, "# %s", 0},
	} {
		with := func(value string) string {
			return folder(strings.ReplaceAll(c.variable, "%s", value), "v1", "x", fmt.Sprintf(c.change, value))
		}
		assert.Equal(t, c.want, exitOfDiff(with("a"), with("b")), c)
	}
}

// No route uses the variable or gets the replacement here, so the other users decide whether the value counts.
func TestDiffComparesACopiedValueIfItsUserCounts(t *testing.T) {
	const (
		source = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: paths, labels: {tier: x}}\ndata: {base: %s}"
		route  = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: web}\nspec: {ingressClassName: nginx, " +
			"rules: [http: {paths: [{path: /a, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}]}"
		workload = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s}\n" +
			"spec: {template: {spec: {containers: [{name: main, image: app, args: [%s]}]}}}"

		controller  = "ingress-nginx-controller"
		resources   = "resources: [all.yaml]\n"
		variable    = "vars: [{name: BASE, objref: {apiVersion: v1, kind: ConfigMap, name: paths}, fieldref: {fieldpath: data.base}}]\n"
		replacement = "replacements: [{source: {kind: ConfigMap, name: paths, fieldPath: data.base}, " +
			"targets: [{select: {kind: Deployment, name: USER}, fieldPaths: [spec.template.spec.containers.0.args.0]}]}]\n"
		patchOfData  = "patches: [patch: '{apiVersion: v1, kind: ConfigMap, metadata: {name: paths}, data: {base: VALUE}}']\n"
		patchOfLabel = "patches: [patch: '{apiVersion: v1, kind: ConfigMap, metadata: {name: paths, labels: {tier: VALUE}}}']\n"
		patchOfUser  = "patches: [path: user.yaml]\n"
	)
	variableOfLabel := strings.ReplaceAll(variable, "data.base", "metadata.labels.tier")
	for name, c := range map[string]struct {
		kustomization, base, argument string
		always                        bool // the value counts even if the only user in the folder is a backend
	}{
		"the source changes":         {resources + variable, "VALUE", "$(BASE)", false},
		"a patch changes the source": {resources + variable + patchOfData, "x", "$(BASE)", false},
		"a patch changes its label":  {resources + variableOfLabel + patchOfLabel, "x", "$(BASE)", false},
		"all objects get that label": {resources + variableOfLabel + "labels: [pairs: {tier: VALUE}]", "x", "$(BASE)", false},
		"a patch adds the use":       {resources + variable + patchOfUser, "VALUE", "x", false},
		"a replacement copies":       {resources + replacement + patchOfData, "x", "x", false},
		"a base is elsewhere":        {"resources: [all.yaml, ../base]\n" + variable, "VALUE", "x", true},
		"a chart adds objects":       {resources + variable + "helmCharts: [name: app]", "VALUE", "x", true},
	} {
		for _, user := range []string{"app", controller} {
			folder := func(value string) string {
				dir, fill := t.TempDir(), strings.NewReplacer("VALUE", value, "USER", user).Replace
				writeLines(t, dir, "all.yaml", route, "---", fill(fmt.Sprintf(source, c.base)), "---", fmt.Sprintf(workload, user, c.argument))
				writeLines(t, dir, "kustomization.yaml", fill(c.kustomization))
				if strings.Contains(c.kustomization, patchOfUser) {
					writeLines(t, dir, "user.yaml", fmt.Sprintf(workload, user, "$(BASE)"))
				}
				return dir
			}
			exit, output := runInProcess("diff -require-proof " + folder("a") + " " + folder("a"))
			assert.Equal(t, 0, exit, "%s, %s\n%s", name, user, output)
			exit, output = runInProcess("diff -require-proof " + folder("a") + " " + folder("b"))
			assert.Equal(t, c.always || user == controller, exit == 1, "%s, %s\n%s", name, user, output)
		}
	}
}

func TestDiffAlwaysComparesAVariableWithManyUsers(t *testing.T) {
	for users, want := range map[int]int{32: 0, 33: 1} {
		folder := func(value string) string {
			objects := []string{"{kind: Ingress, metadata: {name: web}, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}",
				"{kind: ConfigMap, metadata: {name: paths}, data: {base: " + value + "}}"}
			for i := range users {
				objects = append(objects, fmt.Sprintf("{kind: Job, metadata: {name: job%d}, spec: {args: [$(BASE), $(BASE)]}}", i))
			}
			dir := t.TempDir()
			writeLines(t, dir, "all.yaml", strings.Join(objects, "\n---\n"))
			writeLines(t, dir, "kustomization.yaml", "resources: [all.yaml]",
				"vars: [{name: BASE, objref: {kind: ConfigMap, name: paths}, fieldref: {fieldpath: data.base}}]")
			return dir
		}
		exit, output := runInProcess("diff -require-proof " + folder("a") + " " + folder("b"))
		assert.Equal(t, want, exit, "%d\n%s", users, output)
	}
}

// The value is copied into the controller's arguments, so it always counts.
func TestDiffFollowsOnlyTheChangesToACopiedField(t *testing.T) {
	const (
		objects = `{kind: Ingress, metadata: {name: web}, spec: {defaultBackend: {service: {name: web, port: {number: 80}}}}}
---
{kind: Deployment, metadata: {name: ingress-nginx-controller}, spec: {template: {spec: {containers: [{name: main, args: [x]}]}}}}
---
{kind: Deployment, metadata: {name: app}, spec: {template: {spec: {containers: [{name: app, image: app, ports: [containerPort: 80]}]}}}}`
		copying = "replacements: [{source: {%s}, targets: [{select: {kind: Deployment, name: ingress-nginx-controller}, " +
			"fieldPaths: [spec.template.spec.containers.0.args.0]}]}]"

		port     = "kind: Deployment, name: app, fieldPath: 'spec.template.spec.containers.[name=app].ports.0.containerPort'"
		label    = "kind: Deployment, name: app, fieldPath: metadata.labels.tier"
		merge    = "patches: [patch: '{kind: Deployment, metadata: {name: app}, spec: {template: {spec: {containers: [%s]}}}}']"
		json     = "patches: [{target: {kind: Deployment, name: app}, patch: '- {op: add, path: /spec/template/spec/containers/%s}'}]"
		fromEnv  = "configMapGenerator: [{name: made, envs: [params.env]}]"
		intoPort = "replacements: [{source: {kind: ConfigMap, name: made, fieldPath: data.MOVES}, " +
			"targets: [{select: {kind: Deployment, name: app}, fieldPaths: [spec.template.spec.containers.0.%s]}]}]\n" + fromEnv
	)
	for _, c := range []struct {
		source, base string // base is for the kustomization that the copying one includes
		want         int
	}{
		{port, fmt.Sprintf(merge, "{name: app, resources: {limits: {memory: VALUE}}}"), 0},
		{port, fmt.Sprintf(merge, "{name: app, ports: [containerPort: VALUE]}"), 1},
		{port, fmt.Sprintf(merge, "{name: sideVALUE}"), 1},
		{port, fmt.Sprintf(json, "0/image, value: VALUE"), 0},
		{port, fmt.Sprintf(json, "0, value: {ports: [containerPort: VALUE]}"), 1},
		{port, fmt.Sprintf(intoPort, "image"), 0},
		{port, fmt.Sprintf(intoPort, "ports.0.containerPort"), 1},
		{"name: app, fieldPath: metadata.name", "images: [{name: app, newTag: VALUE}]", 0},
		{"kind: Deployment, name: app, fieldPath: spec.replicas", "replicas: [{name: app, count: VALUE}]", 1},
		{label, "labels: [pairs: {version: VALUE}]", 0},
		{label, "labels: [pairs: {tier: VALUE}]", 1},
		{"kind: ConfigMap, name: made, fieldPath: data.STAYS", fromEnv, 0},
		{"kind: ConfigMap, name: made, fieldPath: data.MOVES", fromEnv, 1},
	} {
		folder := func(value string) string {
			dir := t.TempDir()
			prod, shared := filepath.Join(dir, "prod"), filepath.Join(dir, "shared") // the overlay is read first
			require.NoError(t, os.Mkdir(prod, 0o700))
			require.NoError(t, os.Mkdir(shared, 0o700))
			writeLines(t, shared, "all.yaml", objects)
			writeLines(t, shared, "params.env", "STAYS=1", "MOVES="+value)
			writeLines(t, shared, "kustomization.yaml", "resources: [all.yaml]", strings.ReplaceAll(c.base, "VALUE", value))
			writeLines(t, prod, "kustomization.yaml", "resources: [../shared]", fmt.Sprintf(copying, c.source))
			return dir
		}
		exit, output := runInProcess("diff -require-proof " + folder("81") + " " + folder("82"))
		assert.Equal(t, c.want, exit, "%v\n%s", c, output)
	}
}
