package diff

// Proofs beside what is not rendered, and beside what the files leave to a cluster.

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

// verdictOfTree is like verdictOf for a folder, which also gets an Ingress in site.yaml.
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

var (
	newImage        = workload("web", "image: «a¦b»")
	argoApplication = objectText("argoproj.io/v1alpha1", "Application", "shop", "spec: {}")
	openedAllowList = objectText("traefik.io/v1alpha1", "Middleware", "lan, namespace: shop", "spec: {ipAllowList: {sourceRange: [«10.0.0.0/8¦0.0.0.0/0»]}}")
)

func TestBesideARendererAllFilesHaveToBeEqual(t *testing.T) {
	for name, files := range map[string]tree{
		"a mild kustomization": {"app/kustomization.yaml": "namespace: shop"},
		"a chart":              {"app/Chart.yaml": "name: shop"},
		"Flux":                 {"flux.yaml": flux("path: app")},
		"Argo CD":              {"argo.yaml": argoApplication},
		"one on a single side": {"argo.yaml": "«¦" + argoApplication + "»" + workload("other", "image: a")},
	} {
		for _, changed := range []tree{files.with("pods.yaml", newImage), files.with("app/secret.env", "A=«1¦2»")} {
			assert.Contains(t, verdictOfTree(t, changed, "Kustomization", "Application"), "readdress does not render", name)
		}
		if name != "one on a single side" {
			assert.Equal(t, "proved", verdictOfTree(t, files.with(".git/HEAD", "«a¦b»").with("app/.git", "«a¦b»")), name)
		}
	}
	assert.Equal(t, "proved", verdictOfTree(t, tree{"kustomization.yaml": "resources: [site.yaml, pods.yaml]", "pods.yaml": newImage, "README": "«a¦b»"}))
}

func TestBesideARendererInAFileAllObjectsHaveToBeEqual(t *testing.T) {
	for _, renderer := range []string{flux("path: app"), argoApplication} {
		assert.Contains(t, verdictOf(t, renderer+newImage), "the sides differ in Deployment default/web")
		assert.Equal(t, "proved", verdictOf(t, "# «a¦b»\n"+renderer))
	}
}

func TestBesideAChartAllThatARouteCanNameCounts(t *testing.T) {
	grant := objectText("gateway.networking.k8s.io/v1beta1", "ReferenceGrant", "g", "spec: {from: [{kind: HTTPRoute, namespace: «a¦b»}], to: [{kind: Service}]}")
	for _, changed := range []string{
		openedAllowList,
		grant,
		changedData("Secret", "users"),
		changedData("ConfigMap", "pages"),
		objectText("v1", "Service", "web", "spec: {ports: [{name: a, port: 80}, {name: b, port: «81¦82»}]}"),
		objectText("networking.k8s.io/v1", "IngressClass", "inner", "spec: {controller: a.example/«a¦b»}"),
	} {
		assert.Equal(t, "proved", verdictOfTree(t, tree{"a.yaml": changed}), changed)
		for _, chart := range []tree{
			{"release.yaml": release("wiki", "")},
			{"k3s.yaml": objectText("helm.cattle.io/v1", "HelmChart", "wiki", "spec: {}")},
			{"wiki/Values.yaml.gotmpl": "replicas: 1"},
		} {
			assert.Contains(t, verdictOfTree(t, chart.with("a.yaml", changed), "Helm*"), "a route of a chart may need it", "%v\n%s", chart, changed)
			assert.Equal(t, "proved", verdictOfTree(t, chart.with("a.yaml", newImage)), chart)
		}
	}
}

func TestFilesThatMayHaveValuesCount(t *testing.T) {
	const changed = "replicas: «1¦2»"
	for _, c := range []struct {
		files  tree
		counts bool
	}{
		{tree{"prod/values.yaml": changed}, true},
		{tree{"values/prod.yaml.gotmpl": changed}, true},
		{tree{"docs/values.md": changed}, false},
		{tree{"property-values/pods.yaml": newImage}, false},
		{tree{"prod.yaml": changed}, false},
		{tree{"prod.yaml": changed, "release.yaml": release("wiki", "")}, true},
		{tree{"prod.yaml": changed, "helmfile.yaml.gotmpl": "releases: []"}, true},
		{tree{"README.md": changed, "release.yaml": release("wiki", "")}, false},
	} {
		assert.Equal(t, c.counts, strings.Contains(verdictOfTree(t, c.files), "may have the values of a chart"), c.files)
	}
}

func TestAnExemptionDoesNotCoverTheRoutesInAnObject(t *testing.T) {
	operated := objectText("example.com/v1", "Wiki", "w, namespace: shop", "spec: {ingress: {middlewares: [lan]}}")
	expectProof(t, false, operated+openedAllowList, "Wiki")
	expectProof(t, true, operated+changedData("Secret", "database, namespace: shop"), "Wiki")
	expectProof(t, false, release("wiki", "targetNamespace: «a¦b», values: {ingress: {enabled: true}}"), "HelmRelease")
	expectProof(t, true, release("wiki", "targetNamespace: «a¦b», values: {replicas: «1¦2»}"), "HelmRelease")
}

func TestALoserCountsUnlessTheFilesShowItsAge(t *testing.T) {
	withTLS := func(text, secret string) string {
		return strings.Replace(text, "spec: {", "spec: {tls: [{hosts: [h.example], secretName: "+secret+"}], ", 1)
	}
	for ages, proved := range map[[2]string]bool{
		{"", ""}: false,
		{"", ", creationTimestamp: '2020-01-01T00:00:00Z'"}:                                            false,
		{", creationTimestamp: '2020-01-01T00:00:00Z'", ", creationTimestamp: '2021-01-01T00:00:00Z'"}: true,
	} {
		winner := ingressText("a"+ages[0], "nginx", "/", "web", "")
		expectProof(t, proved, winner+ingressText("b"+ages[1], "nginx", "/", "«old¦new»", ""))
		expectProof(t, proved, withTLS(winner, "first")+withTLS(ingressText("b"+ages[1], "nginx", "/b", "web", ""), "«old¦new»"))
	}
	expectProof(t, true, ingressText("a", "nginx", "/api/(.*)", "web", "N@rewrite-target: /$1")+ingressText("«b¦c»", "nginx", "/static", "web", ""))
	renamed := ingressText("«a¦b»", "nginx", "/", "web", "")
	expectProof(t, false, renamed+ingressText("c", "nginx", "/", "other", ""))
	expectProof(t, false, withTLS(renamed, "first")+withTLS(ingressText("c", "nginx", "/c", "web", ""), "second"))
}

func TestANewPathUnderALimitForEachRouteIsNotProved(t *testing.T) {
	const limited = "traefik.ingress.kubernetes.io/router.middlewares: default-slow@kubernetescrd"
	slow := objectText("traefik.io/v1alpha1", "Middleware", "slow", "spec: {rateLimit: {average: 10}}")
	expectProof(t, false, slow+ingressText("a", "traefik", "/", "web", limited)+"«¦"+ingressText("b", "traefik", "/b", "web", limited)+"»")
	expectProof(t, true, slow+ingressText("«a¦b»", "traefik", "/", "web", limited))
}

func TestAValueThatOnlyKubectlMergesCountsInAnyDocument(t *testing.T) {
	const web = "{kind: Ingress, metadata: {name: web}, spec: {ingressClassName: nginx%s}}"
	plain := fmt.Sprintf(web, "")
	expectProof(t, false, "---\n{kind: List, items: ["+plain+"], <<: {items: [«¦"+fmt.Sprintf(web, ", rules: []")+"»]}}\n")
	expectProof(t, false, "---\n"+plain+"\n---\n"+fmt.Sprintf(web, ", <<: {ingressClassName: «a¦b»}")+"\n")
}

func TestAChangeThatAnotherOrderOfAgesWouldShowIsNotProved(t *testing.T) {
	route := func(name, expression, service string) string {
		rule := "{matches: [{path: {type: RegularExpression, value: '" + expression + "'}}], backendRefs: [{name: " + service + ", port: 80}]}"
		return objectText("gateway.networking.k8s.io/v1", "HTTPRoute", name, "spec: {rules: ["+rule+"]}")
	}
	expectProof(t, false, route("a", "/(x|y)", "web")+route("b", "/(y|x)", "«old¦new»"))
	expectProof(t, true, route("a", "/(x|y)", "web")+route("«b¦c»", "/(v|w)", "other"))
	expectProof(t, false, ingressText("a", "nginx", "/", "web", "N@server-alias: b.example")+
		strings.Replace(ingressText("b", "nginx", "/", "other", "«¦N@server-alias: b.example»"), "h.example", "c.example", 1))
}

func TestAVersionThatAClusterMayNotServeIsNotProved(t *testing.T) {
	const group = "gateway.networking.k8s.io/"
	route := func(version, name string) string {
		return objectText(group+version, "HTTPRoute", name, "spec: {rules: [{backendRefs: [{name: web, port: 80}]}]}")
	}
	assert.Contains(t, verdictOf(t, route("«v1¦v1alpha2»", "a")), "HTTPRoute default/a differs in apiVersion")
	expectProof(t, false, route("«v1¦v1alpha2»", "«a¦b»"))
	expectProof(t, true, route("«v1beta1¦v1»", "a"))
	expectProof(t, true, route("v1alpha2", "a")+newImage)
	expectProof(t, false, objectText(group+"«v1beta1¦v1alpha2»", "ReferenceGrant", "g", "spec: {from: [{kind: HTTPRoute, namespace: a}], to: [{kind: Service}]}"))
	expectProof(t, false, objectText("traefik.io/«v1alpha1¦v1»", "Middleware", "m", "spec: {addPrefix: {prefix: /a}}"))
	expectProof(t, false, objectText("example.com/«v1¦v2»", "Wiki", "w", "spec: {}"))
}

func TestAMoveToAnotherFolderIsNotProved(t *testing.T) {
	shop := func(name string) string { return ingressText(name, "nginx", "/shop", "web", "") }
	moving := func(from, to, before, after string) tree {
		stays := func(name string) string { return workload(name, "image: a") } // so that no file is empty
		return tree{from: stays("one") + "«" + before + "¦»", to: stays("two") + "«¦" + after + "»"}
	}
	between := moving("eu/a.yaml", "us/a.yaml", shop("a"), shop("a"))
	assert.Contains(t, verdictOfTree(t, between), `Ingress default/a moves from the folder "eu" to "us"`)
	assert.Contains(t, verdictOfTree(t, moving("eu/a.yaml", "us/a.yaml", shop("a"), shop("b"))), `the route h.example/shop Prefix moves from the folder "eu" to "us"`)

	swapped := func(name, before, after string) string {
		return objectText("gateway.networking.k8s.io/v1", "HTTPRoute", name, "spec: {hostnames: [h.example], parentRefs: [{name: g}], rules: "+
			"[{matches: [{headers: [{name: X-A, value: «"+before+"¦"+after+"»}]}], backendRefs: [{name: web, port: 80}]}]}")
	}
	assert.Contains(t, verdictOfTree(t, tree{"eu/a.yaml": swapped("a", "one", "two"), "us/b.yaml": swapped("b", "two", "one")}), "moves from the folder")

	pods := workload("web", "image: a")
	for name, files := range map[string]tree{
		"within a folder":        moving("eu/a.yaml", "eu/b.yaml", shop("a"), shop("a")),
		"within a kustomization": between.with("kustomization.yaml", "resources: [site.yaml, eu/a.yaml, us/a.yaml]"),
		"a backend's workload":   moving("eu/a.yaml", "us/a.yaml", pods, pods),
	} {
		assert.Equal(t, "proved", verdictOfTree(t, files), name)
	}
}
