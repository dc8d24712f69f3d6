package manifests_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

const valid = `apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: web
  annotations: {a/b: c}
spec:
  rules:
  - host: shop.example
    http:
      paths:
      - path: /
        pathType: Prefix
        backend: {service: {name: web, port: {number: 80}}}
---
kind: HTTPRoute
metadata: {name: web}
spec: {hostnames: ['*.example'], rules: [{backendRefs: []}]}
---
kind: HTTPProxy
metadata: {name: web}
spec: {virtualhost: {fqdn: a.example}}
---
kind: Service
metadata: {name: web}
spec: {selector: {Name: web}}
`

// Each mistake gives one warning, and no object is left out.
func TestWarnings(t *testing.T) {
	assert.Empty(t, read(t, valid).Problems)
	for _, c := range []struct{ from, to, want string }{
		{"annotations", "anotations", `5:3: manifest-field: .*"anotations".*write annotations`},
		{"annotations", "Annotations", `5:3: .*write annotations`},
		{"  annotations", "annotations", `5:1: .*indentation`},
		{"  annotations", "\u00a0 annotations", `5:1: .*no-break space`},
		{"a/b", "a/b\u200b", `5:17: .*U\+200B`},
		{"number", "numbr", `13:47: .*write number`},
		{"backendRefs", "backendrefs", `17:43: .*write backendRefs`},
		{"backendRefs: []", "backendRefs: [{name: a, weight:90}]", `17:67: manifest-field: .*"weight:90" as a name without a value.*space`},
		{"backendRefs: []", "matches: [&m {path: {value:/api}}, *m]", `17:64: .*"value:/api".*space`},
		{"fqdn: ", "fqdn=", `21:22: .*a colon and a space`},
		{"fqdn: ", "fqdn ", `21:22: .*a colon and a space`},
		{"fqdn: ", "fqdn:", `21:22: .*"fqdn:a.example".*space`},
		{"number: ", "number:", `13:47: .*"number:80".*space`},
		{"a/b: c", "a/b:c", `5:17: .*"a/b:c".*space`},
		{"Name: web", "Name:web", `25:19: .*"Name:web".*space`},
		{"Service\nmetadata: {name: web}\nspec: {", "ConfigMap\nmetadata: {name: nginx-config}\ndata: {a:b} #", `25:8: .*"a:b".*space`},
		{"virtualhost", "virtualHost", `21:8: .*write virtualhost`},
		{"{service:", "{serviceName: web, service:", `13:19: .*v1beta1.*write service.name`},
		{"  rules:", "  backend: {}\n  rules:", `7:3: .*write defaultBackend`},
		{"name: web", "", `5:3: .*write metadata.name`},
		{"name: web", "name: My_Web", `4:9: .*lower-case`},
		{"shop.example", "shop.example:8080", `8:11: .*remove the port`},
		{"*.example", "a.example:443", `17:20: .*remove the port`},
		{"shop.example", "192.0.2.1", `8:11: .*IP address`},
		{"shop.example", "'{{ .Values.host }}'", `8:11: .*helm template`},
		{"Ingress", "ingress", `2:7: manifest-kind: .*write Ingress`},
		{"HTTPRoute", "HttpRoute", `15:7: .*write HTTPRoute`},
		{"HTTPRoute", "list\nitems: []", `15:7: .*write List`},
		{"Ingress", "Ｉｎｇｒｅｓｓ", `2:7: .*ASCII`},
		{"k8s.io", "k8s.oi", `1:13: .*networking.k8s.io`},
		{"/v1", "/v2", `1:13: .*write networking.k8s.io/v1`},
		{"networking.k8s.io/", "", `1:13: .*write networking.k8s.io/v1`},
		{"annotations: {a/b", "labels: {projectcontour.io/owning-gateway-name: a, konghq.com/plugins", `5:54: .*move it to metadata.annotations`},
		{"Service", "Configmap", `23:7: .*write ConfigMap`},
		{"Service\nmetadata: {name: web}\nspec", "ConfigMap\nmetadata: {name: nginx-config}\nData", `25:1: .*write data`},
		{"Service\nmetadata: {", "KongClusterPlugin\nmetadata: {labels: {global: 'true'}, ", `23:1: manifest-guard`},
		{"Service\nmetadata: {name: web}\nspec: {", "SecurityPolicy\nspec: {targetRefs: [{name: web}], ", `23:1: manifest-guard`},
		{"HTTPRoute", "TCPRoute", `15:1: .*route traffic`},
		{"HTTPProxy", "IngressRoute", `19:1: .*route traffic`},
	} {
		s := read(t, strings.Replace(valid, c.from, c.to, 1))
		require.Len(t, s.Problems, 1, c.to)
		assert.Regexp(t, "^f:"+c.want, problems(s))
		assert.Equal(t, ingress.Warning, s.Problems[0].Severity, c.to)
		assert.Len(t, s.Objects(), 4, c.to)
	}
	assert.Empty(t, read(t, strings.NewReplacer("/v1", "/v1beta1", "{service:", "{serviceName: web, service:").Replace(valid)).Problems)
}

func TestColonsThatKubernetesAcceptsInKeys(t *testing.T) {
	s := read(t, "kind: Middleware\nmetadata: {name: a, managedFields: [fieldsV1: {'f:spec': null}]}\nspec: {plugin: {a: {'urn:b': null}}}")
	assert.Empty(t, s.Problems)
	s = read(t, "kind: HTTPProxy\nmetadata: {name: a}\nspec: {routes: [authPolicy: {context: {'urn:scope': null}}]}")
	assert.Empty(t, s.Problems)
}

func TestAMissingSpaceClosesNoPath(t *testing.T) {
	s := read(t, "kind: Ingress\nmetadata: {name: a, labels: {app:web}, annotations: {nginx.ingress.kubernetes.io/auth-type: basic}}\nspec: {rules: [host: a.example]}")
	assert.Len(t, s.Problems, 1)
	assert.Empty(t, s.Dropped())
}

func TestMissingPathType(t *testing.T) {
	s := read(t, strings.Replace(valid, "pathType: Prefix", "", 1))
	require.Len(t, s.Problems, 1)
	assert.Regexp(t, "^f:11:9: note: .*without a pathType", s.Problems[0])
}

func TestUnquotedWords(t *testing.T) {
	s := read(t, "kind: HTTPProxy\nmetadata: {name: a}\nspec: {routes: [{permitInsecure: yes, services: [{name: on}, {name: n}]}]}")
	route := s.HTTPProxies()[0].Routes[0]
	assert.True(t, route.PermitInsecure)
	assert.Equal(t, []string{"on", "n"}, []string{route.Services[0].Name, route.Services[1].Name})
	assert.Regexp(t, "^f:3:57: manifest-field: .* on .*\nf:3:69: .* n .*\n$", problems(s))

	s = read(t, "kind: HTTPRoute\nspec: {hostnames: ["+strings.Repeat("y,", 100)+"]}")
	assert.Empty(t, s.HTTPRoutes())
	assert.Contains(t, problems(s), `manifest-object: "y" is a boolean`)
}

func TestBareList(t *testing.T) {
	s := read(t, "["+jsonA+","+jsonB+"]")
	assert.Equal(t, []string{"a", "b"}, names(s))
	assert.Regexp(t, "^f:1:1: manifest-field: .*kind: List", problems(s))
}

// The message names the cause, whether the file or only an object is rejected.
func TestCauses(t *testing.T) {
	for _, c := range []struct{ from, to, want string }{
		{"apiVersion", "{{/* routes */}}\n\n# c\napiVersion", `1:1: .*helm template`},
		{"apiVersion", "{{- if .Values.enabled -}}\napiVersion", `1:1: .*helm template`},
		{"name: web", "name: {{ .Release.Name }}-web", `4:9: .*helm template`},
		{"name: web", "name: {{ .Release.Name }}", `4:10: .*helm template`},
		{"{a/b: c}", "{a/b: {{ .c }}}", `5:22: .*helm template`},
		{"kind: ", "kind:\u00a0", `2:6: .*no-break space`},
		{"name: ", "name:\u00a0", `4:8: .*no-break space`},
		{"{a/b: c}", "\n    a/b:\u00a0c", `6:5: .*no-break space`},
		{"kind: ", "kind:", `2:6: .*write a space after "kind:"`},
		{"path: /", "path:/", `11:14: .*write a space after "path:"`},
		{"{a/b: c}", "\n    a/b:c", `6:5: .*space after the colon`},
		{"apiVersion", "```yaml\napiVersion", `1:1: .*Markdown`},
		{"kind", "// the shop\nkind", `2:1: .*comment`},
		{"---\n", "", `14:1: .*write --- between`},
	} {
		s := new(manifests.Set)
		err := s.Read("f", strings.NewReader(strings.Replace(valid, c.from, c.to, 1)))
		assert.Regexp(t, "^f:"+c.want, fmt.Sprint(problems(s), err))
	}
}
