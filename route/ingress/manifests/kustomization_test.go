package manifests_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/cause"
	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// kustomized are the resources of each kustomization below. Only a guard has the office's range.
const kustomized = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: web, labels: {a: b}, annotations: {team: shop}}
spec:
  rules: [{host: shop.example, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: web, port: {number: 80}}}}]}}]
---
apiVersion: traefik.io/v1alpha1
kind: Middleware
metadata: {name: lan}
spec: {ipAllowList: {sourceRange: [192.168.0.0/16]}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: ingress-nginx-controller}
data: {use-gzip: 'true'}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: values}
data: {office: 10.0.0.0/8, word: other}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: app}
spec: {replicas: 1, template: {spec: {containers: [{name: app, image: app}]}}}
`

const (
	allowList = "nginx.ingress.kubernetes.io/whitelist-source-range"
	office    = "10.0.0.0/8"
)

// A verdict is what a Set makes of a kustomization.
type verdict string

const (
	isHarmless verdict = "harmless"
	isUnknown  verdict = "unknown"
	isRouting  verdict = "routing"
	isGuard    verdict = "guard"
)

// A kustomizeCase has files by their names from the directory that is read.
type kustomizeCase map[string]string

func withFields(fields string, files ...string) kustomizeCase {
	c := kustomizeCase{"kustomization.yaml": "resources: [all.yaml]\n" + fields}
	for i := 0; i < len(files); i += 2 {
		c[files[i]] = files[i+1]
	}
	return c
}

func builtin(kind, fields string) string {
	return "{apiVersion: builtin, kind: " + kind + "Transformer, metadata: {name: t}, " + fields + "}"
}

func withTransformer(kind, fields string, files ...string) kustomizeCase {
	return withFields("transformers: [t.yaml]", append(files, "t.yaml", builtin(kind, fields))...)
}

func replacement(source, selector, path string) string {
	return fmt.Sprintf("{source: {name: values, fieldPath: data.%s}, targets: [{select: {%s}, fieldPaths: ['%s'], options: {create: true}}]}", source, selector, path)
}

func withReplacement(source, selector, path string) kustomizeCase {
	return withFields("replacements: [{path: r.yaml}]", "r.yaml", replacement(source, selector, path))
}

// kustomizeCases are those that kustomize can build.
func kustomizeCases() map[verdict]map[string]kustomizeCase {
	const (
		pair        = "{" + allowList + ": " + office + "}"
		everywhere  = "[{path: metadata/annotations, create: true}]"
		guardPath   = "metadata.annotations.[" + allowList + "]"
		toIngress   = "target: {kind: Ingress, name: web}, "
		ingressHead = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata:\n  name: web\n  "
		guardPatch  = ingressHead + "annotations: " + pair
		component   = "kind: Component\n"
	)
	operation := func(path, value string) string {
		return fmt.Sprintf(`'[{"op": "add", "path": %q, "value": %q}]'`, path, value)
	}
	guardOperation := operation("/metadata/annotations/"+strings.Replace(allowList, "/", "~1", 1), office)
	annotate := builtin("Annotations", "annotations: "+pair+", fieldSpecs: "+everywhere)
	describe := builtin("Annotations", "annotations: {team: a}, fieldSpecs: "+everywhere)
	replace := replacement("office", "kind: Ingress", guardPath)
	return map[verdict]map[string]kustomizeCase{
		isGuard: {
			"file":              withFields("transformers: [t.yaml]", "t.yaml", annotate),
			"file of any name":  withFields("transformers: [t.txt]", "t.txt", builtin("Hash", "a: b")+"\n---\n"+annotate),
			"inline":            withFields("transformers: ['" + annotate + "']"),
			"directory":         withFields("transformers: [t]", "t/Kustomization", "resources: [u]", "t/u/kustomization.yml", "resources: [a.yaml]", "t/u/a.yaml", annotate),
			"outside":           withFields("transformers: [../t]", "../t/kustomization.yaml", "resources: [a.yaml]", "../t/a.yaml", annotate),
			"repeated field":    withFields("transformers: []\ntransformers: [t.yaml]", "t.yaml", annotate),
			"capitals":          withFields("Transformers: [t.yaml]", "t.yaml", annotate),
			"Kustomization":     {"Kustomization": "resources: [all.yaml]\ncommonAnnotations: " + pair},
			"component":         withFields("components: [c]", "c/kustomization.yaml", component+"transformers: [t.yaml]", "c/t.yaml", annotate),
			"outside component": withFields("components: [../c]", "../c/Kustomization", component+"patches: [{path: p.yaml}]", "../c/p.yaml", guardPatch),
			"patched transformer": withFields("transformers: [t]", "t/a.yaml", describe, "t/p.yaml", builtin("Annotations", "annotations: "+pair),
				"t/kustomization.yaml", "resources: [a.yaml]\npatches: [{path: p.yaml}]"),
			"labels as annotations":  withFields("labels: [{pairs: " + pair + ", fields: " + everywhere + "}]"),
			"label transformer":      withTransformer("Label", "labels: "+pair+", fieldSpecs: "+everywhere),
			"patch":                  withTransformer("Patch", "path: p.yaml", "p.yaml", guardPatch),
			"inline patch":           withTransformer("Patch", "target: {name: web}, patch: "+guardOperation),
			"JSON patch":             withTransformer("PatchJson6902", toIngress+"jsonOp: "+guardOperation),
			"merge patch":            withTransformer("PatchStrategicMerge", "paths: [p.yaml]", "p.yaml", guardPatch),
			"value":                  withTransformer("ValueAdd", "value: "+office+", targets: [{fieldPath: 'metadata/annotations/"+strings.Replace(allowList, "/", `\/`, 1)+"'}]"),
			"replacing transformer":  withTransformer("Replacement", "replacements: [{path: r.yaml}]", "r.yaml", replace),
			"inline replacement":     withFields("replacements: [" + replace + "]"),
			"list of replacements":   withFields("replacements: [{path: r.yaml}]", "r.yaml", "- "+replace),
			"replacement by name":    withReplacement("office", "name: web", guardPath),
			"replacement by pattern": withReplacement("office", "kind: 'Ingr.+'", guardPath),
			"escaped replacement":    withReplacement("office", "kind: Ingress", "metadata.annotations."+strings.ReplaceAll(allowList, ".", `\.`)),
			"Middleware":             withReplacement("office", "kind: Middleware", "spec.ipAllowList.sourceRange.0"),
			"ConfigMap":              withReplacement("office", "name: ingress-nginx-controller", "data.whitelist-source-range"),
			"patch of a ConfigMap":   withFields("patches: [{target: {kind: ConfigMap, name: ingress-nginx-controller}, patch: " + operation("/data/whitelist-source-range", office) + "}]"),
			"generator":              withFields("configMapGenerator: [{name: ingress-nginx-controller, behavior: merge, literals: [whitelist-source-range=" + office + "]}]"),
		},
		isRouting: {
			"host":            withReplacement("word", "kind: Ingress", "spec.rules.0.host"),
			"host by name":    withReplacement("word", "name: web", "spec.rules.[host=shop.example].host"),
			"annotation":      withTransformer("Annotations", "annotations: {nginx.ingress.kubernetes.io/rewrite-target: /}, fieldSpecs: "+everywhere),
			"prefix of hosts": withTransformer("Prefix", "prefix: a., fieldSpecs: [{kind: Ingress, path: spec/rules/host}]"),
			"patch":           withTransformer("Patch", toIngress+"patch: "+operation("/spec/ingressClassName", "kong")),
		},
		isUnknown: {
			"namespace":  withFields("transformers: ['{apiVersion: builtin, kind: NamespaceTransformer, metadata: {name: t, namespace: a}, fieldSpecs: [{path: metadata/namespace, create: true}]}']"),
			"prefix":     withTransformer("Prefix", "prefix: a-, fieldSpecs: [{path: metadata/name}]"),
			"annotation": withTransformer("Annotations", "annotations: {proxy.example/policy: a}, fieldSpecs: "+everywhere),
			"patch":      withTransformer("Patch", "path: p.yaml", "p.yaml", ingressHead+"annotations: {proxy.example/policy: a}"),
			"field":      withReplacement("word", "name: lan", "spec.plugin.a"),
			"generator":  withFields("configMapGenerator: [{name: ingress-nginx-controller, behavior: merge, literals: [use-gzip=false]}]"),
		},
		isHarmless: {
			"fields": withFields("labels: [{pairs: {c: d}, includeSelectors: true}]\nimages: [{name: app, newTag: '2'}]\n" +
				"replicas: [{name: app, count: 2}]\nconfigMapGenerator: [{name: web, literals: [a=b]}]\ngenerators: []"),
			"labels":               withTransformer("Label", "labels: {c: d}, fieldSpecs: [{path: metadata/labels, create: true}, {path: spec/selector/matchLabels}]"),
			"description":          withFields("transformers: ['" + describe + "']"),
			"annotations of pods":  withTransformer("Annotations", "annotations: "+pair+", fieldSpecs: [{path: spec/template/metadata/annotations}]"),
			"guard of a workload":  withTransformer("Annotations", "annotations: "+pair+", fieldSpecs: [{kind: Deployment, path: metadata/annotations, create: true}]"),
			"image":                withTransformer("ImageTag", "imageTag: {name: app, newTag: '2'}, fieldSpecs: [{path: 'spec/template/spec/containers[]/image'}]"),
			"replicas":             withTransformer("ReplicaCount", "replica: {name: app, count: 2}, fieldSpecs: [{path: spec/replicas}]"),
			"prefix of workloads":  withTransformer("Prefix", "prefix: a-, fieldSpecs: [{kind: Deployment, path: metadata/name}]"),
			"patch of a label":     withTransformer("Patch", "path: p.yaml", "p.yaml", ingressHead+"labels: {c: d}"),
			"patch of a workload":  withTransformer("Patch", "target: {name: app}, patch: "+operation("/spec/template/spec/serviceAccountName", "a")),
			"replaced label":       withReplacement("word", "kind: Ingress", "metadata.labels.[app.kubernetes.io/name]"),
			"replaced image":       withReplacement("word", "name: app", "spec.template.spec.containers.[name=app].image"),
			"component of images":  withFields("components: [../c]", "../c/kustomization.yaml", component+"images: [{name: app, newTag: '2'}]"),
			"directory of labels":  withFields("transformers: [../t]", "../t/kustomization.yaml", "resources: [a.yaml]", "../t/a.yaml", describe),
			"a harmless file name": {"Kustomization": "resources: [all.yaml]"},
		},
	}
}

// write returns the directory of the kustomization.
func (c kustomizeCase) write(t *testing.T) string {
	root := t.TempDir()
	files := fstest.MapFS{"o/all.yaml": {Data: []byte(kustomized)}}
	for name, text := range c {
		files[filepath.ToSlash(filepath.Join("o", name))] = &fstest.MapFile{Data: []byte(text)}
	}
	require.NoError(t, os.CopyFS(root, files))
	return filepath.Join(root, "o")
}

func verdictOn(t *testing.T, dir string) verdict {
	survey := manifests.Set{Survey: true}
	require.NoError(t, survey.ReadPath(dir))
	result := isHarmless
	for _, p := range survey.Problems {
		if _, ok := errors.AsType[*cause.Unknown](p.Err); ok && result == isHarmless {
			result = isUnknown
		}
		if p.Severity != ingress.Note {
			assert.Equal(t, manifests.CodeUnrendered, p.Code, p)
			result = isRouting
		}
	}
	if err := new(manifests.Set).ReadPath(dir); err != nil {
		assert.ErrorContains(t, err, "the kustomization restricts access")
		assert.Equal(t, isRouting, result, "a guard is a warning too")
		return isGuard
	}
	return result
}

func TestKustomizationIsJudgedByWhatItTouches(t *testing.T) {
	const plugin = "apiVersion: example.com/v1\nkind: Plugin\nmetadata: {name: a}\n"
	cases := kustomizeCases()
	maps.Copy(cases[isGuard], map[string]kustomizeCase{
		"plugin":             withFields("transformers: [t.yaml]", "t.yaml", plugin+"set: {"+allowList+": "+office+"}"),
		"argument":           withFields("transformers: [t.yaml]", "t.yaml", plugin+"key: "+allowList),
		"broken transformer": withFields("transformers: [t.txt]", "t.txt", allowList+": "+office+"\n]"),
	})
	maps.Copy(cases[isUnknown], map[string]kustomizeCase{
		"plugin":             withFields("transformers: [t.yaml]", "t.yaml", plugin),
		"new builtin":        withTransformer("Future", "a: b"),
		"remote transformer": withFields("transformers: ['https://git.example/t.yaml']"),
		"remote component":   withFields("components: ['https://git.example/c']"),
		"no replacement":     withFields("replacements: [{path: r.yaml}]"),
		"new field":          withFields("future: true"),
		"generators":         withFields("generators: [g.yaml]"),
		"chart":              withFields("helmCharts: [{name: a}]"),
		"users": withFields("secretGenerator: [{name: users, literals: [auth=a]}]",
			"login.yaml", "kind: Middleware\nmetadata: {name: login}\nspec: {basicAuth: {secret: users}}"),
	})
	cases[isHarmless]["cycle"] = withFields("transformers: [t]", "t/kustomization.yaml", "resources: [., ../t, u]", "t/u/kustomization.yaml", "resources: [..]")
	for want, named := range cases {
		for name, c := range named {
			t.Run(string(want)+"/"+name, func(t *testing.T) { assert.Equal(t, want, verdictOn(t, c.write(t))) })
		}
	}
}

// routing returns the parts of some manifests that requests depend on.
func routing(t *testing.T, text string) string {
	objects, err := manifests.Parse("", []byte(text))
	require.NoError(t, err)
	parts := make(map[ingress.ObjectRef]string)
	for _, o := range objects {
		var v struct{ Spec, Data any }
		require.NoError(t, o.Decode(&v))
		delete(o.Annotations, "team")
		if o.Ref.Kind == "Ingress" || o.Ref.Kind == "Middleware" || strings.HasSuffix(o.Ref.Name, "-controller") {
			parts[o.Ref] = fmt.Sprint(o.Annotations, v)
		}
	}
	return fmt.Sprint(parts)
}

func TestLiveKustomizeAgreesWithVerdicts(t *testing.T) {
	kustomize := live.FindConda(t, "kustomize", "kustomize")
	before := routing(t, kustomized)
	for want, named := range kustomizeCases() {
		for name, c := range named {
			t.Run(string(want)+"/"+name, func(t *testing.T) {
				t.Parallel()
				var stderr strings.Builder
				build := exec.CommandContext(t.Context(), kustomize, "build", c.write(t))
				build.Stderr = &stderr
				out, err := build.Output()
				require.NoError(t, err, stderr.String())
				after := routing(t, string(out))
				assert.Equal(t, want == isGuard, strings.Contains(after, office), after)
				assert.Equal(t, want == isHarmless, after == before, after)
			})
		}
	}
}

func TestLinksGiveAKustomizationEndlessNames(t *testing.T) {
	const loops = "components: [a, b]\nresources: [a, b]"
	dir := withFields("components: [../c]\ntransformers: [../c]\ngenerators: [../c]", "../c/kustomization.yaml", "resources: [a, b]").write(t)
	c := filepath.Join(dir, "..", "c")
	if err := errors.Join(os.Symlink(".", filepath.Join(c, "a")), os.Symlink(".", filepath.Join(c, "b"))); err != nil {
		t.Skipf("this system does not allow symbolic links: %v", err)
	}
	assert.Equal(t, isUnknown, verdictOn(t, dir))
	require.NoError(t, os.WriteFile(filepath.Join(c, "kustomization.yaml"), []byte(loops), 0o644))
	assert.Equal(t, isUnknown, verdictOn(t, dir))
}

func TestWorkIsLinearInTransformers(t *testing.T) {
	cost.NewCounter(t).Linear("transformers", 10, func(n int) func() {
		files := fstest.MapFS{"all.yaml": {Data: []byte(kustomized)}}
		var names []string
		for i := range n {
			name := strconv.Itoa(i)
			names = append(names, name)
			files[name+"/kustomization.yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, "resources: [t.yaml, ../%d]", (i+1)%n)}
			files[name+"/t.yaml"] = &fstest.MapFile{Data: []byte(builtin("Future", "a: b"))}
		}
		files["kustomization.yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, "transformers: [%s]\ngenerators: [%[1]s]", strings.Join(names, ", "))}
		return func() {
			set := manifests.Set{Survey: true}
			require.NoError(t, set.ReadFS(files, "."))
		}
	})
}
