package manifests_test

import (
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// judge returns the level of what a folder says about the kustomization of shop, which lies beside one of base.
// That is "" if it is plain, "note" if it is mild, and otherwise "warning".
func judge(t *testing.T, kustomization string) (level string) {
	t.Helper()
	fsys := make(fstest.MapFS)
	for name, text := range map[string]string{
		"apps/shop/kustomization.yaml":     kustomization,
		"apps/shop/web.yaml":               "{apiVersion: v1, kind: Service, metadata: {name: web}}",
		"apps/shop/package.json":           `{"name": "shop"}`,
		"apps/shop/api/kustomization.yaml": "resources: [api.yaml]",
		"apps/shop/api/api.yaml":           "{apiVersion: v1, kind: Service, metadata: {name: api}}",
		"apps/base/kustomization.yaml":     "resources: []",
		"outside/kustomization.yaml":       "resources: []",
	} {
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
	}
	survey := &manifests.Set{Survey: true}
	require.NoError(t, survey.ReadFS(fsys, "apps"))
	for _, p := range survey.Problems {
		if p.Code == manifests.CodeUnrendered {
			assert.Contains(t, p.Detail, "kubectl kustomize apps/shop,")
			level += p.Severity.String()
		}
	}
	err := new(manifests.Set).ReadFS(fsys, "apps")
	assert.Equal(t, level == "warning", err != nil, "a Set that is served: %s: %v", kustomization, err)
	return level
}

func TestAKustomizationIsJudgedByTheNamesOfItsFields(t *testing.T) {
	const all = "resources: [web.yaml, api]\n"
	for level, texts := range map[string][]string{
		"": {all, "kind: Kustomization\nResources: [./web.yaml]\nbases: [api/]", all + "patches: []\nnamespace:\ncommonAnnotations: {}"},
		"note": {
			"resources: [web.yaml]", "resources: [api]", "resources: [web.yaml, api, ../base]", "resources: [web.yaml, api/api.yaml, api]",
			all + "namespace: a", all + "namePrefix: a", all + "NameSuffix: a", all + "commonLabels: {a: b}", all + "labels: [{pairs: {a: b}}]",
			all + "images: [{name: a}]", all + "replicas: [{name: a}]", all + "secretGenerator: [{name: a}]", all + "generatorOptions: {a: b}",
		},
		"warning": {
			"resources: [../../outside]", "resources: [missing.yaml]", "resources: ['https://example.com/web.yaml']", "resources: [/web.yaml]",
			"resources: web.yaml", "resources: [", "", "- web.yaml", all + "---\npatches: [a]", all + "resources: [web.yaml]",
			all + "Resources: [web.yaml]", all + "<<: {resources: [web.yaml]}",
			all + "labels: [{pairs: {a: b}, Fields: [{path: metadata/annotations}]}]", all + "namespace: a\nfuture: 1",
		},
	} {
		for _, text := range texts {
			assert.Equal(t, level, judge(t, text), text)
		}
	}
	for field := range strings.FieldsSeq("patches patchesJson6902 commonAnnotations components configMapGenerator helmCharts replacements transformers vars") {
		assert.Equal(t, "warning", judge(t, all+field+": [a]"), field)
	}
}

func TestAFileThatIsNamedAsAPatchIsSkipped(t *testing.T) {
	const service = "{apiVersion: v1, kind: Service, metadata: {name: web}}"
	for _, patches := range []string{"patches: [{path: patch.yaml}]", "patchesStrategicMerge: [patch.yaml]"} {
		set := &manifests.Set{Survey: true}
		require.NoError(t, set.ReadFS(fstest.MapFS{
			"kustomization.yaml": {Data: []byte("resources: [web.yaml]\n" + patches)},
			"patch.yaml":         {Data: []byte(service)},
			"web.yaml":           {Data: []byte(service)},
		}, "."))
		require.Len(t, set.Problems, 1, patches)
		assert.Equal(t, "kustomization.yaml:2:1", set.Problems[0].Position.String())
		assert.Equal(t, "web.yaml", set.Objects()[0].Position().File)
	}
}

func TestKustomizationsThatIncludeEachOtherAreRead(t *testing.T) {
	set := &manifests.Set{Survey: true}
	require.NoError(t, set.ReadFS(fstest.MapFS{
		"a/kustomization.yaml": {Data: []byte("resources: [., ../b, web.yaml]")},
		"b/kustomization.yaml": {Data: []byte("resources: [../a]")},
		"a/web.yaml":           {Data: []byte("{apiVersion: v1, kind: Service, metadata: {name: web}}")},
	}, "."))
	assert.Len(t, set.Problems, 2)
}

func TestAKustomizationThatContradictsARouteGetsItsFolderRefused(t *testing.T) {
	const (
		base  = "resources: [route.yaml]\n"
		over  = "resources: [../base]\n"
		above = "resources: [../prod]\n"
	)
	for _, tt := range []struct{ root, base, prod, top, want string }{
		{"", base + "namespace: sales\nnamePrefix: ''", over + "images: [{name: a}]", above + "namespace: sales", ""},
		{"resources: [base]", base, over, "resources: []\nnamespace: other", ""},
		{"resources: [top]", base, over, above, ""},
		{"", "images: [a]\nresources: []", over, above, "base/kustomization.yaml:1:1: the kustomization does not list base/route.yaml with its KIND"},
		{"resources: [top]", base, over, "resources: []", "kustomization.yaml:1:1: the kustomization does not list prod with its KIND"},
		{"", base + "namespace: other", over, above, "base/kustomization.yaml:2:12: the kustomization moves its KIND to another namespace"},
		{"", base, over, above + "Namespace: other", "top/kustomization.yaml:2:12: the kustomization moves its KIND to another namespace"},
		{"", base, over + "namePrefix: a-", above, "prod/kustomization.yaml:2:13: the kustomization renames its KIND"},
		{"", base, "resources: [../base, ../top]", above + "nameSuffix: -a", "top/kustomization.yaml:2:13: the kustomization renames its KIND"},
	} {
		for _, kind := range []string{
			"networking.k8s.io/v1, kind: Ingress", "gateway.networking.k8s.io/v1, kind: HTTPRoute", "projectcontour.io/v1, kind: HTTPProxy",
			"traefik.io/v1alpha1, kind: IngressRoute", "gateway.networking.k8s.io/v1, kind: Gateway",
			"gateway.networking.k8s.io/v1beta1, kind: ReferenceGrant", "gateway.networking.k8s.io/v1, kind: BackendTLSPolicy",
		} {
			_, name, _ := strings.Cut(kind, "kind: ")
			fsys := fstest.MapFS{"base/route.yaml": {Data: []byte("{apiVersion: " + kind + ", metadata: {name: a, namespace: sales}, spec: {}}")}}
			for dir, text := range map[string]string{"": tt.root, "base/": tt.base, "prod/": tt.prod, "top/": tt.top} {
				if text != "" {
					fsys[dir+"kustomization.yaml"] = &fstest.MapFile{Data: []byte(text)}
				}
			}
			survey := &manifests.Set{Survey: true}
			require.NoError(t, survey.ReadFS(fsys, "."))
			warns := slices.ContainsFunc(survey.Problems, func(p manifests.Problem) bool {
				return p.Code == manifests.CodeUnrendered && p.Severity == ingress.Warning
			})
			assert.Equal(t, tt.want != "", warns, tt)
			if err := new(manifests.Set).ReadFS(fsys, "."); tt.want == "" {
				assert.NoError(t, err, tt)
			} else {
				assert.ErrorContains(t, err, strings.Replace(tt.want, "KIND", name, 1), tt)
			}
		}
	}
}

func TestAKustomizationMayLeaveOutTheGatewayOfAnotherGroup(t *testing.T) {
	assert.NoError(t, new(manifests.Set).ReadFS(fstest.MapFS{
		"mesh.yaml":          {Data: []byte("{apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: a}}")},
		"kustomization.yaml": {Data: []byte("resources: []")},
	}, "."))
}

func TestEveryRouteOfAKustomizationCounts(t *testing.T) {
	route := func(namespace string) string {
		return "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: a, namespace: " + namespace + "}}\n---\n"
	}
	for _, routes := range []string{route("first"), route("prod") + route("b"), route("prod") + route("prod") + route("b") + route("c")} {
		err := new(manifests.Set).ReadFS(fstest.MapFS{
			"a/route.yaml":         {Data: []byte(route("first"))}, // of which b may have a duplicate
			"b/route.yaml":         {Data: []byte(routes)},
			"b/kustomization.yaml": {Data: []byte("resources: [route.yaml]")},
			"c/kustomization.yaml": {Data: []byte("resources: [../b]\nnamespace: prod")},
		}, ".")
		assert.ErrorContains(t, err, "moves its Ingress", routes)
	}
}
