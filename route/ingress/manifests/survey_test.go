package manifests_test

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
)

func ExampleSet_Attribute() {
	repository := fstest.MapFS{
		"web.yaml": {Data: []byte("kind: HTTPRoute\nmetadata: {name: web}\nspec: {hostnames: ['shop.${ZONE}']}")},
	}
	set := manifests.Set{Survey: true}
	if err := set.ReadFS(repository, "."); err != nil {
		fmt.Println(err)
		return
	}
	p := set.Problems[len(set.Problems)-1]
	fmt.Println(p.Code, "follows from", set.Attribute(p))
	fmt.Println(set.Affects(p, rewrite.URL{Host: "shop.example", Path: "/"}, nil))
	fmt.Println(set.Affects(p, rewrite.URL{Host: "blog.example", Path: "/"}, nil))
	// Output:
	// manifest-field follows from web.yaml:3:26: warning: manifest-unrendered: variables such as ${ZONE} are not substituted: set them, and check the output of flux envsubst < web.yaml
	// true
	// false
}

const surveyedIngress = `kind: Ingress
metadata:
  name: %s
  annotations: {%s}
spec:
  ingressClassName: nginx
  rules: [{host: h.example, http: {paths: [{path: %s, backend: {service: {name: web, port: {number: 80}}}}]}}]
`

func TestBrokenFileOpensNoPath(t *testing.T) {
	guarded := fmt.Sprintf(surveyedIngress, "admin", "nginx.ingress.kubernetes.io/auth-type: basic", "/admin")
	for _, broken := range []string{
		guarded + "]",
		guarded[len("kind: Ingress\n"):] + "apiVersion: v1",
		"{{ if .on }}\n" + guarded,
		"{{ if .on }}\n" + strings.Replace(guarded, "h.example", "{{ .host }}", 1),
		"sops: {}\n" + strings.Replace(guarded, "h.example", "'ENC[x]'", 1),
		"sops: {}\n" + strings.Replace(guarded, "Ingress", "ENC[x]", 1),
	} {
		var set manifests.Set
		assert.Error(t, set.ReadFS(fstest.MapFS{
			"admin.yaml": {Data: []byte(broken)},
			"web.yaml":   {Data: fmt.Appendf(nil, surveyedIngress, "web", "", "/")},
		}, "."))
		s, _ := dialects.Load(&set, nil, nil) // as a server would that only logs the error
		for path, want := range map[string]string{"/admin/users": "^answered with 500", "/cart": "^forwarded"} {
			assert.Regexp(t, want, s.Explain(site.Request{URL: rewrite.URL{Scheme: "http", Host: "h.example", Path: path}}), broken)
		}
	}
}

func TestPlaceholderOpensNoPath(t *testing.T) {
	guarded := fmt.Sprintf(surveyedIngress, "admin", "nginx.ingress.kubernetes.io/auth-type: basic", "/admin/users")
	open := fmt.Sprintf(surveyedIngress, "admin", "", "/admin/users")
	for text, want := range map[string]string{
		strings.Replace(guarded, "h.example", "'h.${ZONE}'", 1):          "^answered with 500",
		strings.Replace(guarded, "h.example", "'{{ .Values.host }}'", 1): "^answered with 500",
		strings.Replace(guarded, "/admin/users", "'/admin/${PAGE}'", 1):  "^answered with 500",
		strings.Replace(guarded, "/admin/users", "'/admin/{{ .a }}'", 1): "^answered with 500",
		strings.Replace(open, "{}", "{{ toYaml .Values.a }}", 1):         "^answered with 500",
		strings.Replace(open, "{}", "${ANNOTATIONS}", 1):                 "^answered with 500",
		strings.Replace(open, "h.example", "'h.${ZONE}'", 1):             "^forwarded",
		strings.Replace(open, "{}", "{note: '${A}'}", 1):                 "^forwarded",
	} {
		var set manifests.Set
		require.NoError(t, set.Read("a.yaml", strings.NewReader(text+"---\n"+fmt.Sprintf(surveyedIngress, "web", "", "/"))))
		s, _ := dialects.Load(&set, nil, nil)
		elsewhere := "^forwarded"
		if s.Err() != nil {
			elsewhere = "^answered with 500"
		}
		for path, want := range map[string]string{"/admin/users": want, "/cart": elsewhere} {
			assert.Regexp(t, want, s.Explain(site.Request{URL: rewrite.URL{Scheme: "http", Host: "h.example", Path: path}}), text)
		}
	}
}

func TestSurveyWorkIsLinear(t *testing.T) {
	cost.NewCounter(t).Linear("overlays", 40, func(n int) func() {
		files := fstest.MapFS{"top/kustomization.yaml": {Data: []byte("namespace: a\nresources: [../0]")}}
		for i := range n {
			dir := strconv.Itoa(i)
			files[dir+"/kustomization.yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, "resources: [a.yaml, ../%d]", (i+1)%n)}
			files[dir+"/a.yaml"] = &fstest.MapFile{Data: fmt.Appendf(nil, surveyedIngress, "${NAME}", "", "/")}
		}
		return func() {
			set := manifests.Set{Survey: true}
			require.NoError(t, set.ReadFS(files, "."))
			for _, p := range set.Problems {
				assert.NotEqual(t, manifests.CodeDuplicate, set.Attribute(p).Code)
			}
		}
	})
}

func FuzzSurvey(f *testing.F) {
	text := fmt.Sprintf(surveyedIngress, "${A}", "konghq.com/plugins: '{{ .a }}'", "/")
	f.Add(text+"---\n"+text, "namespace: a\nresources: [a.yaml, .]\npatches: [b, {patch: 'kind: Ingress'}]")
	f.Add(text+"]", "sops: {mac: 'ENC['}\nkind: Kustomization")
	f.Fuzz(func(t *testing.T, text, kustomization string) {
		set := manifests.Set{Survey: true}
		require.NoError(t, set.ReadFS(fstest.MapFS{
			"a.yaml": {Data: []byte(text)}, "kustomization.yaml": {Data: []byte(kustomization)}, "readable:.yaml": {Data: []byte(yamlB)},
			"Chart.yaml": {}, "templates/a.yaml": {Data: []byte(text)},
		}, "."))
		for _, p := range set.Problems {
			require.NotEmpty(t, set.Attribute(p).Position.File)
			set.Affects(p, rewrite.URL{Host: "h.example", Path: "/"}, nil)
		}
	})
}

func TestProblemsOfPlaceholdersAreAttributed(t *testing.T) {
	annotated := func(annotation string) string { return fmt.Sprintf(surveyedIngress, "web", annotation, "/") }
	const service = "---\n{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {%s}}"
	for text, want := range map[string]ingress.Code{
		annotated("nginx.ingress.kubernetes.io/enable-modsecurity: '${WAF}'"):                      manifests.CodeUnrendered,
		annotated("nginx.ingress.kubernetes.io/configuration-snippet: '${LINES};'"):                manifests.CodeUnrendered,
		annotated("nginx.ingress.kubernetes.io/auth-url: 'http://login/${PATH}'"):                  "nginx-access",
		strings.Replace(annotated(""), "ingressClassName: nginx", "ingressClassName: ${CLASS}", 1): manifests.CodeUnrendered,
		annotated("") + fmt.Sprintf(service, "ports: [{port: 80, protocol: '${PROTOCOL}'}]"):       "",
		annotated("") + fmt.Sprintf(service, "ports: [{port: 80}], ipFamilies: '${FAMILIES}'"):     "",
	} {
		set := manifests.Set{Survey: true}
		require.NoError(t, set.Read("a.yaml", strings.NewReader(text)))
		_, problems := dialects.Load(&set, nil, nil)
		var got ingress.Code
		for _, p := range problems {
			if p := set.Attribute(manifests.Problem{Position: set.Locate(p.Source, p.Origin), Problem: p}); p.Severity != ingress.Note {
				got = p.Code
			}
		}
		assert.Equal(t, want, got, text)
	}
}
