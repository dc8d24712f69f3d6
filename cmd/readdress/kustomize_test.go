package main

import (
	"fmt"
	"strings"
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

func TestDiffComparesWhatKustomizationsDoToOtherObjects(t *testing.T) {
	const all = "resources: [all.yaml, release.yaml]\n"
	folder := func(kustomization, value string) string {
		dir := t.TempDir()
		writeLines(t, dir, "all.yaml", "kind: Ingress\nmetadata: {name: web}\n"+
			"spec: {ingressClassName: nginx, defaultBackend: {service: {name: web, port: {number: 80}}}}\n---\n"+
			"kind: Deployment\nmetadata: {name: edge}\nspec: {template: {spec: {containers: [{image: traefik, args: [--labelselector=shard]}]}}}")
		const release = "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: shop}\n"
		writeLines(t, dir, "release.yaml", release+"spec: {valuesFrom: [{name: values}], values: {ingress: {tls: [{secretName: cert}]}}}")
		if strings.Contains(kustomization, "patch.yaml") {
			writeLines(t, dir, "patch.yaml", release+"spec: {values: "+value+"}")
		}
		writeLines(t, dir, "kustomization.yaml", "kind: Kustomization\n"+strings.ReplaceAll(kustomization, "$", value))
		return dir
	}
	const patch = `patches: [{target: {kind: Deployment, name: %s}, patch: '[{"op": "add", "path": "/spec/paused", "value": $}]'}]`
	for _, c := range []struct {
		kustomization, flags string
		want                 int
	}{
		{"patches: [{path: patch.yaml}]", "", 1},
		{"patches: [{path: patch.yaml}]", "-harmless HelmRelease ", 0},
		{fmt.Sprintf(patch, "edge"), "", 1},
		{fmt.Sprintf(patch, "web"), "", 0},
		{"configMapGenerator: [{name: values, literals: [a=$]}]", "", 1},
		{"secretGenerator: [{name: cert, literals: [a=$]}]", "-harmless HelmRelease ", 1},
		{"secretGenerator: [{name: app, literals: [a=$]}]", "-harmless HelmRelease ", 0},
		{"configMapGenerator: [{name: app, literals: [a=$]}]", "", 0},
		{"replicas: [{name: edge, count: $}]", "", 1},
		{"replicas: [{name: web, count: $}]", "", 0},
		{"images: [{name: traefik, newTag: v$}]", "", 1},
		{"images: [{name: web, newTag: v$}]", "", 0},
		{"commonLabels: {shard: v$}", "", 1},
		{"labels: [{pairs: {shard: v$}}]", "", 1},
		{"labels: [{pairs: {shard: a, version: v$}}]", "", 0},
	} {
		was, now := folder(all+c.kustomization, "1"), folder(all+c.kustomization, "0")
		exit, output := runInProcess("diff -require-proof " + c.flags + was + " " + now)
		assert.Equal(t, c.want, exit, "%s\n%s", c.kustomization, output)
	}
	exit, output := runInProcess("diff -require-proof " + folder(all, "") + " " + folder("resources: [all.yaml]", ""))
	assert.Equal(t, 1, exit, output)
}

func TestDiffComparesPatchesOfCertificates(t *testing.T) {
	folder := func(secret, value string) string {
		dir := t.TempDir()
		writeLines(t, dir, "web.yaml", "kind: Ingress\nmetadata: {name: web}\nspec: {ingressClassName: nginx, "+
			"tls: [{hosts: [a.example], secretName: cert}], defaultBackend: {service: {name: web, port: {number: 80}}}}")
		writeLines(t, dir, "kustomization.yaml", "kind: Kustomization\nresources: [web.yaml]\n"+
			"patches: [{patch: '{kind: Secret, metadata: {name: "+secret+"}, stringData: {tls.crt: "+value+"}}'}]")
		return dir
	}
	for secret, want := range map[string]int{"cert": 1, "web": 0} {
		exit, output := runInProcess("diff -require-proof " + folder(secret, "a") + " " + folder(secret, "b"))
		assert.Equal(t, want, exit, output)
	}
}

func TestRoutesFromElsewhereMayNeedAnyMiddlewareServiceOrGrant(t *testing.T) {
	folder := func(fields, object string) string {
		dir := t.TempDir()
		shop := hostedIngress("shop", "traefik", "shop.example", "/", "") + manifest("v1", "Service", "shop", "spec: {ports: [{port: 80}]}")
		writeLines(t, dir, "all.yaml", shop, object)
		writeLines(t, dir, "kustomization.yaml", "kind: Kustomization\n"+fields)
		return dir
	}
	for _, object := range []string{
		manifest("traefik.io/v1alpha1", "Middleware", "office", "spec: {ipAllowList: {sourceRange: [«10.0.0.0/8¦0.0.0.0/0»]}}"),
		manifest("v1", "Service", "wiki", "spec: {ports: [{port: 80, targetPort: «8080¦9090»}]}"),
		manifest("gateway.networking.k8s.io/v1", "ReferenceGrant", "g", "spec: {from: [{kind: HTTPRoute, namespace: «a¦b»}], to: [{kind: Service}]}"),
	} {
		for fields, want := range map[string]int{
			"resources: [all.yaml]":                             0,
			"resources: [all.yaml, ../base]":                    1,
			"resources: [all.yaml]\nhelmCharts: [{name: wiki}]": 1,
		} {
			was, now := folder(fields, alternative(object, 0)), folder(fields, alternative(object, 1))
			exit, output := runInProcess("diff -require-proof " + was + " " + now)
			assert.Equal(t, want, exit, output)
		}
	}
}

func TestDiffDoesNotPredictWhatKustomizeMakesOfAField(t *testing.T) {
	workload := func(name, image string) string {
		return manifest("apps/v1", "Deployment", name,
			"spec: {template: {metadata: {labels: {app: "+name+"}}, spec: {containers: [{image: "+image+", args: [--labelselector=shard]}]}}}")
	}
	folder := func(fields, pods string) string {
		dir := t.TempDir()
		writeLines(t, dir, "all.yaml", hostedIngress("shop", "nginx", "shop.example", "/", ""), workload("edge", "traefik"), workload(pods, "app"),
			manifest("v1", "Service", "shop", "spec: {selector: {app: shop}, ports: [{port: 80}]}"))
		writeLines(t, dir, "kustomization.yaml", "resources: [all.yaml]\n"+fields)
		return dir
	}
	expect := func(want int, fields, pods string) {
		exit, output := runInProcess("diff -mode compat -require-proof " + folder(alternative(fields, 0), pods) + " " + folder(alternative(fields, 1), pods))
		assert.Equal(t, want, exit, "%s\n%s", fields, output)
		assert.Equal(t, want == 1, strings.Contains(output, "compare the output of kubectl kustomize"), "%s\n%s", fields, output)
	}
	builtin := func(kind, fields string) string {
		return "transformers: ['{apiVersion: builtin, kind: " + kind + ", metadata: {name: t}, " + fields + "}']"
	}
	for _, fields := range []string{
		"«generatorOptions: {disableNameSuffixHash: true}¦»",
		"secretGenerator: [{name: app«, options: {disableNameSuffixHash: true}¦»}]",
		"commonAnnotations: {config.kubernetes.io/local-config: '«false¦true»'}",
		"labels: [{pairs: {istio-injection: «enabled¦disabled»}}]",
		"labels: [{pairs: {team: «a¦b»}, fields: [{kind: Service, path: spec/selector}]}]",
		"replicas: [{name: edge«, count: 2¦»}]",
		"patches: [{patch: '{kind: Service, metadata: {name: shop, annotations: {example.com/a: «b¦c»}}}'}]",
		builtin("LabelTransformer", "labels: {shard: «a¦b»}, fieldSpecs: [{path: metadata/labels}]"),
		builtin("LabelTransformer", "labels: {app: «a¦b»}, fieldSpecs: [{kind: Service, path: spec/selector}]"),
		builtin("ImageTagTransformer", "imageTag: {name: traefik, newTag: «v2¦v3»}"),
		builtin("ReplicaCountTransformer", "replica: {name: edge, count: «1¦0»}"),
	} {
		expect(1, fields, "shop")
	}
	for _, fields := range []string{
		"generatorOptions: {disableNameSuffixHash: true}",
		"configMapGenerator: [{name: app, options: {immutable: true}, literals: [a=«1¦2»]}]",
		"commonAnnotations: {example.com/owner: «a¦b»}",
		builtin("ImageTagTransformer", "imageTag: {name: app, newTag: «v2¦v3»}"),
	} {
		expect(0, fields, "shop")
	}
	for _, fields := range []string{"commonLabels: {team: «a¦b»}", "labels: [{pairs: {team: a}, includeSelectors: «false¦true»}]"} {
		expect(0, fields, "shop")
		expect(1, fields, "other") // the Service's pods come from elsewhere, and lack the label
	}
}

func TestPortsThatAPatchAddsAreNotMissed(t *testing.T) {
	service := func(spec string) string { return manifest("v1", "Service", "shop", "spec: {"+spec+"}") }
	byNumber := strings.Replace(hostedIngress("shop", "nginx", "shop.example", "/", ""), "number: 80", "number: 81", 1)
	byName := strings.Replace(byNumber, "number: 81", "name: admin", 1)
	const (
		patched   = "patches: [{path: patch.yaml}]"
		jsonPatch = "patches: [{target: {kind: Service}, patch: '[{op: replace, path: /spec/ports/0/port, value: 81}]'}]"
	)
	adds := service("ports: [{name: admin, port: 81}]")
	for name, c := range map[string]struct {
		route, fields, patch string
		stands               bool
	}{
		"by its number":      {byNumber, patched, adds, false},
		"by its name":        {byName, patched, adds, false},
		"by a JSON patch":    {byNumber, jsonPatch, "", false},
		"by a component":     {byNumber, "components: [../extra]", "", false},
		"under a dummy name": {byNumber, "patches: [{path: patch.yaml, target: {kind: Service}}]", strings.Replace(adds, "shop", "any", 1), false},
		"by an expression":   {byNumber, strings.Replace(jsonPatch, "kind: Service", "name: 'sh.*'", 1), "", false},
		"a target port":      {byNumber, patched, service("ports: [{port: 80, targetPort: 81}]"), true},
		"another port":       {byNumber, patched, service("ports: [{port: 82}]"), true},
		"another field":      {byNumber, patched, service("healthCheckNodePort: 81"), true},
		"another Service":    {byNumber, patched, strings.Replace(adds, "shop", "wiki", 1), true},
		"an unused folder":   {byNumber, "", "", true},
	} {
		root := writeTree(t, map[string]string{
			"base/all.yaml":            service("ports: [{name: web, port: 80}]"),
			"base/kustomization.yaml":  "resources: [all.yaml]",
			"extra/kustomization.yaml": "kind: Component\n" + jsonPatch,
			"prod/route.yaml":          c.route,
			"prod/patch.yaml":          c.patch,
			"prod/kustomization.yaml":  "resources: [../base, route.yaml]\n" + c.fields,
		})
		_, output := runInProcess("lint -keep-controller " + root)
		if c.stands {
			assert.Contains(t, output, "unknown-port: error", name)
		} else {
			assert.NotRegexp(t, "un(known|resolved)-port", output, name)
			assert.Contains(t, output, "manifest-unrendered: warning", name)
		}
	}
}

func TestAPortIsMissedIfOneOverlayLacksThePatch(t *testing.T) {
	service := manifest("v1", "Service", "shop", "spec: {ports: [{port: 81}]}")
	route := hostedIngress("shop", "nginx", "shop.example", "/", "")
	const patch = "patches: [{target: {kind: Service}, patch: '[{op: add, path: /spec/ports/-, value: {port: 80}}]'}]"
	for name, c := range map[string]struct {
		inBase, inProd, prodPatch string
		stands                    bool
	}{
		"the route is in the other overlay": {service, route, "", true},
		"the route is in the base":          {service + route, "", "", true},
		"both overlays have the patch":      {service + route, "", patch, false},
	} {
		root := writeTree(t, map[string]string{
			"base/all.yaml":           c.inBase,
			"base/kustomization.yaml": "resources: [all.yaml]",
			"dev/kustomization.yaml":  "resources: [../base]\n" + patch,
			"prod/all.yaml":           c.inProd,
			"prod/kustomization.yaml": "resources: [../base, all.yaml]\n" + c.prodPatch,
		})
		_, output := runInProcess("lint -keep-controller " + root)
		assert.Equal(t, c.stands, strings.Contains(output, "unknown-port: error"), "%s\n%s", name, output)
	}
}

func TestAProofNamesAChangeToRoutesInAFileOfValues(t *testing.T) {
	folder := func(values string) string {
		return writeTree(t, map[string]string{"all.yaml": hostedIngress("shop", "nginx", "shop.example", "/", ""), "wiki/values.yaml": values})
	}
	for values, isNamed := range map[string]bool{
		"ingress: {host: «a¦b».example}":                         true,
		"ingress: {enabled: «true¦false»}":                       true,
		"ingress: {enabled: false, host: «a¦b».example}":         false,
		"ingress: {host: «a¦'a'»}\nimage: {tag: «first¦second»}": false,
	} {
		exit, output := runInProcess("diff -require-proof " + folder(alternative(values, 0)) + " " + folder(alternative(values, 1)))
		assert.Equal(t, exitOK, exit, output)
		assert.Equal(t, isNamed, strings.Contains(output, "wiki/values.yaml affects no request"), "%s\n%s", values, output)
	}
}
