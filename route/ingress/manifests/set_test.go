package manifests_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

func read(t testing.TB, text string) *manifests.Set {
	t.Helper()
	s := new(manifests.Set)
	require.NoError(t, s.Read("f", strings.NewReader(text)))
	return s
}

func problems(s *manifests.Set) string {
	var b strings.Builder
	for _, p := range s.Problems {
		fmt.Fprintf(&b, "%v: %s: %s\n", p.Position, p.Code, p.Detail)
	}
	return b.String()
}

func names(s *manifests.Set) (list []string) {
	for _, in := range s.Ingresses() {
		list = append(list, in.Name)
	}
	return list
}

// TestUnreadable has files that cannot be read, with the place and a part of
// what is said.
func TestUnreadable(t *testing.T) {
	for name, c := range map[string]struct{ data, want string }{
		"empty":             {"", "f:1:1: there is no object"},
		"comments":          {"# a\n---\n# b\n", "f:1:1: there is no object"},
		"text":              {"hello\n", "f:1:1: this is not a Kubernetes object"},
		"list":              {"- a\n", "f:1:3: this is not a Kubernetes object"},
		"a tab":             {"kind: x\n\ta: b\n", "f:2:1: this is not YAML: there is a tab"},
		"a control byte":    {"kind: x\na: é\x01\n", "f:2:6: there is a control character, U+0001"},
		"truncated UTF-16":  {"\xff\xfea\x00:", "f:1:2: byte 0xff is not UTF-8"},
		"after an object":   {"kind: Ingress\n---\na: [", "f:3:1: this is not YAML"},
		"in a row of JSON":  {"{\"kind\": \"Ingress\"}\n{\"a\" 1}", "f:2:6: this is not JSON"},
		"Latin-1":           {"kind: x\na: \xe9\n", "f:2:4: byte 0xe9 is not UTF-8"},
		"an unclosed quote": {"kind: 'x\n", "this is not YAML"},
		"an unknown anchor": {"kind: x\na: *b\n", "this is not YAML"},
	} {
		t.Run(name, func(t *testing.T) {
			var s manifests.Set
			err := s.Read("f", strings.NewReader(c.data))
			assert.Zero(t, s)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want %q", err, c.want)
			}
			var syntax *manifests.Error
			if !errors.As(err, &syntax) || syntax.Position.Line == 0 || syntax.Position.Column == 0 {
				t.Errorf("%v has no position", err)
			}
		})
	}
}

// TestProblems has objects that are read and not used.
func TestProblems(t *testing.T) {
	bomb := "kind: Ingress\nmetadata: {name: a}\na0: &a0 [xxxxxxxxxxxxxxxxxxxxxxxx]\n"
	for i := range 12 {
		n, m := string(rune('a'+i)), string(rune('b'+i))
		if i == 0 {
			n = "a0"
		}
		bomb += m + ": &" + m + " [" + strings.Repeat("*"+n+", ", 10) + "x]\n"
	}
	merges := "kind: Ingress\nmetadata: {name: a}\na: &a {x: y}\n"
	for i := range 8 {
		merges += string(rune('b'+i)) + ": &" + string(rune('b'+i)) + " {<<: [" + strings.Repeat("*"+string(rune('a'+i))+", ", 50) + "]}\n"
	}
	for name, c := range map[string]struct{ data, want string }{
		"too many merges":    {merges, "aliases make this object too large"},
		"a number":           {"kind: Ingress\nmetadata: {name: a, annotations: {b: 1}}", "f:2:38: manifest-value: metadata.annotations[b] is not a string: put it in single quotes"},
		"a boolean":          {"kind: Ingress\nmetadata: {name: a, annotations: {b: on}}", "f:2:38: manifest-value"},
		"n":                  {"kind: Ingress\nmetadata: {name: a, annotations: {b: n}}", "f:2:38: manifest-value"},
		"Y":                  {"kind: Ingress\nmetadata: {name: a, annotations: {b: Y}}", "f:2:38: manifest-value"},
		"no base64":          {"kind: Ingress\nmetadata: {name: a, annotations: {b: !!binary '?'}}", "f:2:38: manifest-value"},
		"no kind":            {"kind: Service\n---\na: b", "f:3:1: manifest-object: this is not a Kubernetes object"},
		"nested Lists":       {strings.Repeat("{kind: List, items: [", 12) + strings.Repeat("]}", 12), "Lists are nested more than 8 deep"},
		"items twice":        {"kind: List\nitems: []\nitems: []", `f:3:1: manifest-object: duplicate key "items"`},
		"a merged string":    {"kind: Ingress\nspec: {<<: a}", "f:2:12: manifest-object: the value of << is a string"},
		"a quoted port":      {"kind: Service\nspec: {ports: [{port: '80'}]}", `f:2:23: manifest-object: "80" is a string`},
		"true for a string":  {"kind: HTTPRoute\nspec: {hostnames: [true]}", `f:2:20: manifest-object: "true" is a boolean: write a string, in quotes`},
		"a label":            {"kind: Ingress\nmetadata: {name: a, labels: {b: 1}}", "f:2:33: manifest-value"},
		"the second":         {"kind: Ingress\nmetadata: {name: a}\n---\nkind: Ingress\nmetadata: {name: a, namespace: default}", "f:4:1: manifest-duplicate: it is already defined at f:1:1"},
		"a key twice":        {"kind: Ingress\nmetadata: {name: a}\nspec: {a: 1, a: 2}", `f:3:14: manifest-object: duplicate key "a": merge the two`},
		"metadata twice":     {"kind: Ingress\nmetadata: {name: a}\nmetadata: {name: a}", `f:3:1: manifest-object: duplicate key "metadata": write --- between two objects, or merge`},
		"a template":         {"kind: Ingress\nmetadata: {name: a}\nspec:\n  a: {{ .b }}", "f:4:7: manifest-object: a key must be a string: if this is a Helm template"},
		"an alias in itself": {"kind: Ingress\nmetadata: {name: a}\nspec: &s {a: [*s]}", "manifest-object"},
		"too many aliases":   {bomb, "aliases make this object too large"},
		"an infinity":        {"kind: Ingress\nmetadata: {name: a}\nspec: {a: .inf}", "f:3:11: manifest-object: \".inf\" is not a finite number"},
	} {
		t.Run(name, func(t *testing.T) {
			s := read(t, c.data+"\n---\nkind: Ingress\nmetadata: {name: &g good, labels: {a: *g}}")
			assert.Contains(t, problems(s), c.want)
			assert.Contains(t, names(s), "good")
		})
	}
}

// TestStrings has annotations that YAML has other types for and Kubernetes takes
// for strings.
func TestStrings(t *testing.T) {
	for value, want := range map[string]string{
		"2020-01-01":           "2020-01-01",
		"2020-01-01T10:00:00Z": "2020-01-01T10:00:00Z",
		"!!binary L2FwaQ==":    "/api",
		"'y'":                  "y",
		"!!str n":              "n",
		"1:30":                 "1:30",
	} {
		s := read(t, "kind: Ingress\nmetadata: {name: a, annotations: {b: "+value+"}}")
		o := s.Objects()[0]
		if len(s.Problems) > 0 || o.Annotations["b"] != want || !strings.Contains(string(o.JSON), `"b":"`+want+`"`) {
			t.Errorf("%s is %q in %s, %v, want %q", value, o.Annotations["b"], o.JSON, s.Problems, want)
		}
	}
	s := read(t, "kind: Ingress\nmetadata: {name: a, annotations: {b: !!binary L2FwaQ==}}")
	source := ingress.Source{Kind: "Ingress", Namespace: "default", Name: "a", Rule: -1, Path: -1}
	if at := s.Locate(source, rewrite.Origin{Key: "b", Offset: 2}).String(); at != "f:2:38+2" {
		t.Errorf("byte 2 of a decoded value is at %s, want f:2:38+2", at)
	}
}

// TestUnusable wants the smallest part that cannot be decoded.
func TestUnusable(t *testing.T) {
	for name, c := range map[string]struct{ spec, want string }{
		"a list":          {"rules: 3", `f:3:15: "3" is a number: write a list`},
		"a number":        {"rules: [{}, {http: {paths: [{backend: {service: {port: {number: x}}}}]}}]", `f:3:72: "x" is a string: write a whole number`},
		"an object":       {"rules: [{http: [1]}]", "f:3:23: this is a list: write an object"},
		"a text":          {"ingressClassName: [a]", "f:3:26: this is a list: write a string, in quotes"},
		"the first fault": {"rules: [{host: 1}, {host: 2}]", `f:3:23: "1" is a number`},
	} {
		t.Run(name, func(t *testing.T) {
			s := read(t, "kind: Ingress\nmetadata: {name: a}\nspec: {"+c.spec+"}")
			assert.Empty(t, s.Objects())
			p := s.Problems[0]
			if got := p.Position.String() + ": " + p.Detail; !strings.HasPrefix(got, c.want) {
				t.Errorf("%s, want %s", got, c.want)
			}
		})
	}
}

func TestLocate(t *testing.T) {
	s := read(t, strings.TrimPrefix(`
kind: Ingress
metadata:
  name: a
  annotations:
    key: 'value'
spec:
  rules:
  - host: h
    http:
      paths:
      - path: /a
        backend: {service: {name: web}}
---
kind: Service
metadata:
  name: web
  annotations: {on: service}
---
kind: HTTPRoute
metadata: {name: r}
spec:
  rules:
  - matches: [{path: {value: /x}}]
    filters: [{type: URLRewrite}]
`, "\n"))
	in := func(rule, path int) ingress.Source {
		return ingress.Source{Kind: "Ingress", Namespace: "default", Name: "a", Rule: rule, Path: path}
	}
	r := ingress.Source{Kind: "HTTPRoute", Namespace: "default", Name: "r", Rule: 0, Path: 0}
	for _, c := range []struct {
		source ingress.Source
		origin rewrite.Origin
		want   string
	}{
		{in(-1, -1), rewrite.Origin{}, "f:1:1"},
		{in(0, -1), rewrite.Origin{}, "f:8:5"},
		{in(0, 0), rewrite.Origin{}, "f:11:9"},
		{in(7, 7), rewrite.Origin{}, "f:1:1"},
		{in(0, 0), rewrite.Origin{Key: "key", Offset: 2}, "f:5:13"},
		{in(0, 0), rewrite.Origin{Key: "key", Offset: -1}, "f:5:10"},
		{in(0, 0), rewrite.Origin{Key: "path", Offset: 1}, "f:11:16"},
		{in(0, 0), rewrite.Origin{Key: "on"}, "f:17:21"},
		{in(0, 0), rewrite.Origin{Key: "nothing"}, "f:11:9"},
		{r, rewrite.Origin{Key: "spec.rules[0].filters[0].type"}, "f:24:22"},
		{r, rewrite.Origin{Key: "spec.rules[0].filters[0].urlRewrite.path"}, "f:24:15"},
		{r, rewrite.Origin{Key: "spec.rules[0].matches[0].path.value", Offset: 1}, "f:23:31"},
		{ingress.Source{Kind: "Ingress", Name: "nobody"}, rewrite.Origin{}, ""},
	} {
		if got := s.Locate(c.source, c.origin).String(); got != c.want {
			t.Errorf("Locate(%v, %+v) = %s, want %s", c.source, c.origin, got, c.want)
		}
	}
	for _, c := range []struct {
		source ingress.Source
		key    string
		want   string
	}{
		{in(0, 0), "key", "f:5:5"},
		{in(0, 0), "on", "f:17:17"},
		{in(0, 0), "path", "f:11:9"},
		{r, "spec.rules[0].filters[0].type", "f:24:16"},
		{r, "spec.rules[0].filters[0]", "f:24:15"},
		{r, "spec.rules[0].filters[0].urlRewrite", "f:24:15"},
	} {
		if got := s.LocateKey(c.source, rewrite.Origin{Key: c.key}).String(); got != c.want {
			t.Errorf("LocateKey(%v, %s) = %s, want %s", c.source, c.key, got, c.want)
		}
	}
}

// The admission plugin DefaultIngressClass is the model.
func TestDefaultClass(t *testing.T) {
	s := read(t, `
kind: IngressList
items:
- {metadata: {name: a}}
- {metadata: {name: b}, spec: {ingressClassName: other}}
- {metadata: {name: c, annotations: {kubernetes.io/ingress.class: ""}}}
`)
	before := s.Ingresses()
	require.NoError(t, s.Read("classes", strings.NewReader(`
{kind: IngressClass, metadata: {name: old, creationTimestamp: "2024-01-01T00:00:00Z", annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}}
---
{kind: IngressClass, metadata: {name: b, creationTimestamp: "2025-01-01T00:00:00Z", annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}}
---
{kind: IngressClass, metadata: {name: a, creationTimestamp: "2025-01-01T00:00:00Z", annotations: {ingressclass.kubernetes.io/is-default-class: "true"}}}
---
{kind: IngressClass, metadata: {name: "0", creationTimestamp: "2026-01-01T00:00:00Z", annotations: {ingressclass.kubernetes.io/is-default-class: "false"}}}
`)))
	for i, want := range []string{"a", "other", ""} {
		assert.Equal(t, want, s.Ingresses()[i].ClassName)
	}
	assert.Empty(t, before[0].ClassName)
}

func TestCluster(t *testing.T) {
	assert.Nil(t, new(manifests.Set).Cluster().Service)
	s := read(t, `
kind: List
items:
- {apiVersion: serving.knative.dev/v1, kind: Service, metadata: {name: web}}
- {apiVersion: v1, kind: Service, metadata: {name: web, annotations: {a: b}}, spec: {ports: [{name: http, port: 8080}]}}
- {apiVersion: traefik.containo.us/v1alpha1, kind: Middleware, metadata: {name: m}}
- {apiVersion: networking.istio.io/v1, kind: Gateway, metadata: {name: g}}
- {apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: g}}
- {kind: IngressClass, metadata: {name: public}, spec: {controller: k8s.io/ingress-nginx}}
- kind: ReferenceGrant
  metadata: {name: g, namespace: b}
  spec: {from: [{kind: HTTPRoute, namespace: a}], to: [{kind: Service, name: web}, {kind: Secret}]}
`)
	assert.Len(t, s.Objects(), 7, "namesakes in different groups are no duplicates")
	assert.Len(t, s.OfKind("", "Service"), 1)
	assert.Len(t, s.OfKind("networking.istio.io", "Gateway"), 1)

	c := s.Cluster()
	assert.Equal(t, map[string]string{"public": "nginx"}, c.Classes)
	info, _ := c.Service("default", "web")
	assert.Equal(t, ingress.ServiceInfo{Ports: []ingress.ServicePort{{Name: "http", Number: 8080}}, Annotations: map[string]string{"a": "b"}}, info)
	_, ok := c.Service("other", "web")
	assert.False(t, ok)
	data, _ := c.Object(ingress.ObjectRef{Group: "traefik.io", Kind: "Middleware", Namespace: "default", Name: "m"})
	assert.Contains(t, string(data), `"name":"m"`)
	for to, want := range map[ingress.ObjectRef]bool{
		{Kind: "Service", Namespace: "b", Name: "web"}: true,
		{Kind: "Secret", Namespace: "b", Name: "any"}:  true,
		{Kind: "Service", Namespace: "b", Name: "db"}:  false,
		{Kind: "Service", Namespace: "c", Name: "web"}: false,
	} {
		assert.Equal(t, want, c.Grant(ingress.ObjectRef{Kind: "HTTPRoute", Namespace: "a"}, to), to)
		assert.False(t, c.Grant(ingress.ObjectRef{Kind: "HTTPRoute", Namespace: "c"}, to), to)
	}
}

func TestGenerateName(t *testing.T) {
	s := read(t, strings.Repeat("---\nkind: Ingress\nmetadata: {generateName: web-}\n", 2))
	assert.Equal(t, []string{"web-00001", "web-00002"}, names(s))
	assert.Equal(t, "f:5:1", s.Locate(s.Ingresses()[1].Source(), rewrite.Origin{}).String())
	assert.Empty(t, s.Problems)
}
