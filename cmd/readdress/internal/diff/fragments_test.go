package diff

// The values of charts that are in no object, and namespaces that are set from outside.

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/cmd/readdress/internal/engine"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// A tree has the texts of a folder by their paths.
type tree map[string]string

// with returns a copy that has one more file.
func (files tree) with(name, text string) tree {
	files = maps.Clone(files)
	files[name] = text
	return files
}

// verdictOfTree is like verdictOf for a folder.
func verdictOfTree(t *testing.T, files tree, harmless ...string) string {
	side := func(alternative string) *engine.Config {
		fsys := make(fstest.MapFS)
		for name, text := range files.with("site.yaml", ingressText("site", "nginx", "/site", "web", "")) {
			fsys[name] = &fstest.MapFile{Data: []byte(choice.ReplaceAllString(text, alternative))}
		}
		set := &manifests.Set{Survey: true}
		require.NoError(t, set.ReadFS(fsys, "."))
		c, err := engine.Load(set, &engine.Options{Compat: true, Enforce: true})
		require.NoError(t, err)
		return c
	}
	return verdict(t, side("$1"), side("$2"), harmless...)
}

const (
	guardedValues = "{ingress: {middlewares: [lan]}}"
	takesMore     = "valuesFrom: [{kind: ConfigMap, name: more}]"
)

// kustomized returns a folder with one file of objects, whose kustomization has further fields.
func kustomized(objects, fields string) tree {
	return tree{"app/all.yaml": objects, "app/kustomization.yaml": "resources: [all.yaml]\n" + fields}
}

// overlaid returns a folder with a base, and an overlay for each of some namespaces.
func overlaid(objects string, namespaces ...string) tree {
	files := kustomized(objects, "")
	for _, namespace := range namespaces {
		files[namespace+"/kustomization.yaml"] = "resources: [../app]\nnamespace: " + namespace
	}
	return files
}

// setting returns a JSON patch for the releases that a selector asks for.
func setting(selector, path, value string) string {
	return "patches: [{target: {kind: HelmRelease" + selector + "}, patch: '[{op: add, path: " + path + ", value: " + value + "}]'}]"
}

// replacing returns a replacement of a field of all releases.
func replacing(path string) string {
	return "replacements: [{source: {kind: ConfigMap, name: c}, targets: [{select: {kind: HelmRelease}, fieldPaths: [" + path + "]}]}]"
}

func TestValuesOutsideObjects(t *testing.T) {
	plain, patch := wikiRelease("values: {replicas: 1}"), wikiRelease("values: "+guardedValues)
	generator := func(source string) string { return "configMapGenerator: [{name: more, " + source + "}]" }
	more := objectText("v1", "ConfigMap", "more", "data: {values.yaml: '"+guardedValues+"'}")
	takesRenamed := wikiRelease("valuesFrom: [{kind: ConfigMap, name: p-more}]")
	named := func(file string) tree { return tree{"app.yaml": application("shop", "valueFiles: ['"+file+"']")} }
	for name, files := range map[string]tree{
		"a patch":           kustomized(plain, "patches: [{patch: '"+strings.TrimPrefix(patch, "---\n")+"'}]"),
		"a patch in a file": kustomized(plain, "patches: [{path: patch.yaml}]").with("app/patch.yaml", patch),
		"a JSON patch":      kustomized(plain, setting(", name: wiki", "/spec/values/ingress", "{middlewares: [lan]}")),
		"a patch for all":   kustomized(plain, setting("", "/spec/values", guardedValues)),
		"a patch of Flux":   {"all.yaml": plain + flux(setting("", "/spec/values", guardedValues))},
		"a transformer": kustomized(plain, "transformers: [t.yaml]").with("app/patch.yaml", patch).
			with("app/t.yaml", objectText("builtin", "PatchTransformer", "t", "path: patch.yaml")),

		"a generator's file":     kustomized(wikiRelease(takesMore), generator("files: [values.yaml=a.txt]")).with("app/a.txt", guardedValues),
		"a generator's literal":  kustomized(wikiRelease(takesMore), generator("literals: ['values.yaml="+guardedValues+"']")),
		"data that is moved":     kustomized(wikiRelease(takesMore)+more, "namespace: shop"),
		"data that is renamed":   kustomized(more, "namePrefix: p-").with("chart.yaml", takesRenamed),
		"a renamed generator":    kustomized("", "namePrefix: p-\n"+generator("literals: ['a="+guardedValues+"']")).with("chart.yaml", takesRenamed),
		"a source from a patch":  kustomized(plain+more, setting("", "/spec/valuesFrom", "[{kind: ConfigMap, name: more}]")),
		"a file that is named":   named("$repo/apps/Wiki.yaml").with("apps/Wiki.yaml", guardedValues),
		"a name with a variable": named("{{ .env }}.yaml").with("prod.yaml", guardedValues),
		"a file called values":   {"values/wiki.yaml": guardedValues},
		"values with a kind":     {"values.yaml": "kind: DaemonSet\ningress: {middlewares: [lan]}"},
	} {
		t.Run(name, func(t *testing.T) {
			for _, change := range []string{openedAllowList("lan, namespace: shop"), "«" + grantFor("shop") + "¦»"} {
				changed := files.with("needed.yaml", change)
				assert.Regexp(t, "^undecided.*may need it", verdictOfTree(t, changed))
				assert.Regexp(t, "^undecided.*may need it", verdictOfTree(t, changed, "HelmRelease", "Application", "Kustomization"))
			}
			assert.Equal(t, "proved", verdictOfTree(t, files.with("other.yaml", openedAllowList("office, namespace: shop"))))
		})
	}
}

func TestTextsThatAreNotTheValuesOfThatNamespace(t *testing.T) {
	elsewhere := release("wiki, namespace: other", takesMore)
	const env = "patches: [{target: {kind: Deployment}, patch: '[{op: add, path: /spec/template/spec/containers/0/env/-, " +
		"value: {name: GATEWAY, value: lan}}]'}]"
	for name, files := range map[string]tree{
		"another tool's file":    {"app.yaml": application("shop", "valueFiles: ['values-{{env}}.yaml']"), "alerts.yaml": "route: {receiver: lan}"},
		"values without a route": {"values.yaml": "network: lan"},
		"a workload's patch":     kustomized(workload("wiki", "image: a"), env),
		"a workload's ConfigMap": kustomized(wikiRelease(takesMore), "configMapGenerator: [{name: own, literals: ['a="+guardedValues+"']}]"),
		"a patch elsewhere":      kustomized(elsewhere, setting(", name: wiki", "/spec/values", guardedValues)),
		"a generator elsewhere": kustomized(elsewhere, "configMapGenerator: [{name: more, files: [values.yaml]}]").
			with("app/values.yaml", guardedValues),
	} {
		changes := openedAllowList("lan, namespace: shop") + "«" + grantFor("shop") + "¦»"
		assert.Equal(t, "proved", verdictOfTree(t, files.with("needed.yaml", changes)), name)
	}
}

func TestNamespacesThatAreSetFromOutside(t *testing.T) {
	staged := release("wiki, namespace: staging", "values: "+guardedValues)
	targeted := release("wiki, namespace: flux", "targetNamespace: staging, values: "+guardedValues)
	argo := objectText("argoproj.io/v1alpha1", "Application", "all", "spec: {source: {kustomize: {namespace: shop}}}")
	transformer := objectText("builtin", "NamespaceTransformer", "t, namespace: shop", "setRoleBindingSubjects: none")
	retarget := setting("", "/spec/targetNamespace", "shop")
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"by Flux":                            {tree{"all.yaml": staged + flux("targetNamespace: shop")}, "^undecided"},
		"by a variable":                      {tree{"all.yaml": staged + flux("targetNamespace: '${APP}'")}, "^undecided"},
		"over a kustomization":               {kustomized(staged, "namespace: test").with("flux.yaml", flux("targetNamespace: shop")), "^undecided"},
		"by Argo CD":                         {tree{"all.yaml": staged + argo}, "^undecided"},
		"by a patch":                         {kustomized(targeted, retarget), "^undecided"},
		"by a patch of Flux":                 {tree{"all.yaml": targeted + flux(retarget)}, "^undecided"},
		"by a component":                     {kustomized(staged, "components: [../c]").with("c/kustomization.yaml", "namespace: shop"), "^undecided"},
		"by a transformer":                   {kustomized(staged, "transformers: [t.yaml]").with("app/t.yaml", transformer), "^undecided"},
		"by a replacement":                   {kustomized(targeted, replacing("spec.targetNamespace")), "^undecided"},
		"by a replacement of something else": {kustomized(targeted, replacing("spec.interval")), "^proved"},
		"not at all":                         {tree{"all.yaml": staged + flux("path: ./apps")}, "^proved"},
	} {
		for _, change := range []string{openedAllowList("lan, namespace: shop"), "«" + grantFor("shop") + "¦»"} {
			assert.Regexp(t, c.want, verdictOfTree(t, c.files.with("needed.yaml", change), "HelmRelease"), name)
		}
	}

	// What is needed can move to the release too. A release that is moved keeps its targetNamespace.
	expectProof(t, false, targeted+flux("targetNamespace: staging")+openedAllowList("lan, namespace: shop"), "HelmRelease")
	expectProof(t, true, targeted+flux("targetNamespace: shop")+"«"+grantFor("shop")+"¦»", "HelmRelease")
	expectProof(t, true, staged+flux("targetNamespace: other")+"«"+grantFor("shop")+"¦»", "HelmRelease")
}

func TestAnExemptReleaseTakesItsRoutesAlong(t *testing.T) {
	for values, proved := range map[string]bool{guardedValues: false, "{ingress: {enabled: false}}": true, "{replicas: 1}": true} {
		expectProof(t, proved, wikiRelease("targetNamespace: «a¦b», values: "+values), "HelmRelease")
		expectProof(t, proved, application("«a¦b»", "valuesObject: "+values), "Application")
	}
}

func TestAGrantBesideABaseThatIsRead(t *testing.T) {
	verdict := func(files tree) string {
		return verdictOfTree(t, files.with("grant.yaml", "«¦"+grantFor("shop")+"»"))
	}
	plain, chart := overlaid(workload("wiki", "image: a"), "shop"), release("wiki", "values: "+guardedValues)
	assert.Equal(t, "proved", verdict(plain))
	assert.Regexp(t, "^undecided", verdict(plain.with("shop/kustomization.yaml", "resources: [../app, ../remote]")))
	assert.Equal(t, "proved", verdict(overlaid(chart, "dev", "prod")))
	assert.Regexp(t, "^undecided", verdict(overlaid(chart, "dev", "shop")))
	assert.Regexp(t, "^undecided", verdict(overlaid(chart, "dev", "''")), "Flux may set the other")
}

func TestOnlyTheNewNameThatARouteHasCounts(t *testing.T) {
	chart := wikiRelease("values: {ingress: {tls: [{secretName: prod-cert}]}}")
	for name, want := range map[string]string{"cert": "^undecided", "database": "^proved"} {
		files := kustomized(changedData("Secret", name), "namespace: shop\nnamePrefix: prod-").with("chart.yaml", chart)
		assert.Regexp(t, want, verdictOfTree(t, files, "HelmRelease"), name)

		generator := "namePrefix: prod-\nsecretGenerator: [{name: " + name + ", literals: [key=«a¦b»]}]"
		assert.Regexp(t, want, verdictOfTree(t, kustomized(chart, generator), "HelmRelease"), name)
	}
}

func TestARouteThatIsMovedNeedsAnotherGrant(t *testing.T) {
	route := func(backend string) string {
		const spec = "spec: {parentRefs: [{name: edge}], hostnames: [r.example], rules: [{backendRefs: [{name: db, port: 80%s}]}]}"
		return objectText("gateway.networking.k8s.io/v1", "HTTPRoute", "r, namespace: dev", fmt.Sprintf(spec, backend))
	}
	far, near := route(", namespace: backends"), route("")
	grants := strings.Replace(grantFor("dev"), "name: g,", "name: dev,", 1) + "«" + grantFor("shop") + "¦»"
	for name, c := range map[string]struct {
		files tree
		want  string
	}{
		"by an overlay":        {overlaid(far, "dev", "shop"), "^undecided.*HTTPRoute dev/r may need it"},
		"by Flux":              {tree{"all.yaml": far + flux("targetNamespace: shop")}, "^undecided.*HTTPRoute dev/r may need it"},
		"to another namespace": {overlaid(far, "dev", "prod"), "^proved"},
		"with its backend":     {overlaid(near, "dev", "shop"), "^proved"},
		"not at all":           {tree{"all.yaml": far}, "^proved"},
	} {
		assert.Regexp(t, c.want, verdictOfTree(t, c.files.with("grants.yaml", grants)), name)
	}
}

func TestNamesThatAreSetFromOutside(t *testing.T) {
	chart := wikiRelease("values: {ingress: {annotations: {middlewares: shop-prod-lan@kubernetescrd}}}")
	argo := objectText("argoproj.io/v1alpha1", "Application", "all", "spec: {source: {kustomize: {namePrefix: prod-}}}")
	var many strings.Builder
	for i := range 100 {
		many.WriteString(strings.Replace(flux(fmt.Sprintf("namePrefix: p%d-", i)), "apps", fmt.Sprint("k", i), 1))
	}
	for renamer, proved := range map[string]bool{
		argo:                      false,
		flux("namePrefix: prod-"): false,
		many.String() + flux("namePrefix: prod-"): false,
		flux("namePrefix: prod-, nameSuffix: -b"): true,
		"": true,
	} {
		expectProof(t, proved, chart+renamer+openedAllowList("lan, namespace: shop"), "HelmRelease")
	}
}

func TestRenamedValuesAreCompared(t *testing.T) {
	files := kustomized(changedData("ConfigMap", "more, namespace: shop"), "namePrefix: p-")
	assert.Regexp(t, "^undecided", verdictOfTree(t, files.with("chart.yaml", wikiRelease("valuesFrom: [{kind: ConfigMap, name: p-more}]"))))
}

func TestAReplacementMayTurnRoutesOn(t *testing.T) {
	files := kustomized(wikiRelease("values: {route: {enabled: false}}"), replacing("spec.values.route.enabled"))
	assert.Regexp(t, "^undecided", verdictOfTree(t, files.with("grant.yaml", "«"+grantFor("shop")+"¦»")))
}

func TestFluxAndArgoChangeOnlyTheirDirectory(t *testing.T) {
	files := overlaid(release("wiki, namespace: staging", "values: "+guardedValues), "staging").
		with("jobs/all.yaml", workload("jobs", "image: a")).with("grant.yaml", "«"+grantFor("shop")+"¦»")
	for dir, want := range map[string]string{
		"./jobs":                  "^proved",
		"./kubernetes/apps/jobs/": "^proved",
		"./app":                   "^undecided",
		"kubernetes/staging":      "^undecided",
		"./kubernetes":            "^undecided",
		"./":                      "^undecided",
		"${CLUSTER}/jobs":         "^undecided",
	} {
		argo := objectText("argoproj.io/v1alpha1", "Application", "all", "spec: {sources: [{path: '"+dir+"', kustomize: {namespace: shop}}]}")
		for _, deployer := range []string{flux("targetNamespace: shop, path: '" + dir + "'"), argo} {
			assert.Regexp(t, want, verdictOfTree(t, files.with("deployer.yaml", deployer)), deployer)
		}
	}
}

func TestAFileOfValuesGoesWhereItsReleasesDo(t *testing.T) {
	app := func(name, namespace, source string) string {
		spec := fmt.Sprintf("spec: {destination: {namespace: %s}, source: {%s}}", namespace, source)
		return objectText("argoproj.io/v1alpha1", "Application", name+", namespace: argocd", spec)
	}
	const byRoot, byChart = "helm: {valueFiles: [$repo/kubernetes/apps/wiki/values.yaml]}", "path: apps/wiki"
	for releases, want := range map[string]string{
		app("a", "wiki", byRoot):  "^proved",
		app("a", "wiki", byChart): "^proved",
		app("a", "wiki", "path: apps/chart, helm: {valueFiles: [../wiki/values.yaml]}"): "^proved",

		app("a", "shop", byRoot):                             "^undecided",
		app("a", "wiki", byRoot) + app("b", "shop", byChart): "^undecided",
		app("a", "wiki", byRoot) + app("b", "shop", "helm: {valueFiles: ['{{ .app }}/values.yaml']}"): "^undecided",
		app("a", "wiki", byRoot) + app("b", "shop", "path: '{{ .path }}'"):                            "^undecided",
		app("a", "wiki", "path: apps/other"):                                                          "^undecided",
	} {
		files := tree{"releases.yaml": releases, "apps/wiki/values.yaml": guardedValues}
		for _, change := range []string{openedAllowList("lan, namespace: shop"), "«" + grantFor("shop") + "¦»"} {
			assert.Regexp(t, want, verdictOfTree(t, files.with("needed.yaml", change)), releases)
		}
	}
}
