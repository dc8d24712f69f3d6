package manifests_test

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"
	"unicode/utf16"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

const (
	yamlA = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata:\n  name: a\n  annotations: {k: /😀}\n"
	yamlB = "apiVersion: networking.k8s.io/v1\nkind: Ingress\nmetadata: {name: b}\n"
	jsonA = `{"kind": "Ingress", "metadata": {"name": "a", "annotations": {"k": "\/\ud83d\ude00"}}}`
	jsonB = `{"kind": "Ingress", "metadata": {"name": "b"}}`
	both  = yamlA + "---\n" + yamlB
)

func inUTF16(text string, order binary.AppendByteOrder) string {
	var data []byte
	for _, unit := range utf16.Encode([]rune("\uFEFF" + text)) {
		data = order.AppendUint16(data, unit)
	}
	return string(data)
}

// forms are the same two Ingresses, saved in different ways.
var forms = map[string]string{
	"YAML":             both,
	"CRLF":             strings.ReplaceAll(both, "\n", "\r\n"),
	"marks after ---":  "\uFEFF" + yamlA + "---\n\uFEFF" + yamlB,
	"marks before ---": "\uFEFF---\n" + yamlA + "\uFEFF---\n" + yamlB,
	"UTF-16LE":         inUTF16(both, binary.LittleEndian),
	"UTF-16BE JSON":    inUTF16(jsonA+jsonB, binary.BigEndian),
	"JSON lines":       "\uFEFF" + jsonA + "\r\n\uFEFF" + jsonB + "\r\n",
	"JSON with ---":    "---\n" + jsonA + "\n---\n" + jsonB,
	"JSON with tabs":   strings.ReplaceAll(jsonA+jsonB, " ", "\n\t"),
	"YAML and JSON":    yamlA + "---\n" + jsonB,
	"List":             `{"kind": "List", "items": [` + jsonA + "," + jsonB + "]}",
	"IngressList":      `{"kind": "IngressList", "items": [` + strings.ReplaceAll(jsonA+","+jsonB, `"kind": "Ingress",`, "") + "]}",
}

func TestForms(t *testing.T) {
	for name, text := range forms {
		s := read(t, text)
		assert.Empty(t, s.Problems, name)
		assert.Equal(t, []*ingress.Ingress{{Name: "a", Annotations: map[string]string{"k": "/😀"}}, {Name: "b"}}, s.Ingresses(), name)
	}
}

func TestLongText(t *testing.T) {
	s := read(t, both+"---\nkind: ConfigMap\ndata: {board: '"+strings.Repeat("1,", 1_100_000)+"'}")
	assert.Len(t, s.Objects(), 3)
}

func TestDirectory(t *testing.T) {
	files := fstest.MapFS{
		"ok/a.YAML":             {Data: []byte(yamlA)},
		"ok/sub/b.Json":         {Data: []byte(jsonB)},
		"ok/README.md":          {Data: []byte("kind: [")},
		"ok/empty.yml":          {Data: []byte("# nothing")},
		"ok/chart/Chart.yaml":   {Data: []byte("apiVersion: v2\nname: shop")},
		"ok/chart/values.yaml":  {Data: []byte("replicas: 2")},
		"ok/kustomization.yaml": {Data: []byte("kind: Kustomization\nresources: [a.YAML, sub/b.Json]\nimages: [a]")},
		"ok/patch.yaml":         {Data: []byte("- {op: remove, path: /spec}")},
		"ok/tsconfig.json":      {Data: []byte("{\"a\": 1, // b: c: d\n}")},
		"bad/1.yaml":            {Data: []byte("kind: [")},
		"bad/2.yaml":            {Data: []byte("apiVersion: v1\nmetadata: {name: x}")},
		"bad/3.yaml":            {Data: []byte(yamlB)},
		"none/notes.txt":        {},
	}
	t.Chdir(t.TempDir())
	require.NoError(t, os.CopyFS(".", files))
	for _, add := range []func(*manifests.Set, string) error{
		(*manifests.Set).ReadPath,
		func(s *manifests.Set, name string) error { return s.ReadFS(files, name) },
	} {
		s := new(manifests.Set)
		require.NoError(t, add(s, "ok"))
		assert.Equal(t, []string{"a", "b"}, names(s))
		assert.Contains(t, problems(s), "ok/chart/values.yaml:1:1: manifest-kind: the file is skipped")
		assert.Len(t, s.Problems, 5)
		for _, p := range s.Problems {
			assert.Equal(t, ingress.Note, p.Severity, p)
		}
		assert.ErrorContains(t, add(s, "ok/chart/values.yaml"), "not a Kubernetes object")
		assert.ErrorContains(t, add(s, "ok/chart"), "not a Kubernetes object")
		assert.ErrorContains(t, add(s, "none"), "none: there is no file that ends in")
		assert.ErrorIs(t, add(s, "missing"), fs.ErrNotExist)

		s = new(manifests.Set)
		assert.Regexp(t, "^bad/1.yaml:1:1: .*\nbad/2.yaml:1:1: ", add(s, "bad"))
		assert.Equal(t, []string{"b"}, names(s))
	}
}

func FuzzRead(f *testing.F) {
	for _, text := range forms {
		f.Add(text)
	}
	f.Add("kind: List\nitems: [&a {kind: Ingress, metadata: {annotations: {a: \"b\\\n  \\x41\"}}}, *a]")
	f.Add("kind: HTTPRoute\nmetadata:\n  <<: {name: a}\n  annotations:\n    a: >+\n      b\n\nspec: {rules: [{backendRefs: [{port: 0x50}]}]}\r\n--- \n")
	f.Fuzz(func(t *testing.T, text string) {
		var s manifests.Set
		if err := s.Read("f", strings.NewReader(text)); err != nil {
			require.ErrorAs(t, err, new(*manifests.Error))
			require.Zero(t, s)
			return
		}
		for _, p := range s.Problems {
			require.Positive(t, p.Position.Line)
		}
		for _, o := range s.Objects() {
			require.True(t, json.Valid(o.JSON), "%s", o.JSON)
			if o.Ref.Group != "" || s.Find(o.Ref) != o {
				continue
			}
			for key, value := range o.Annotations {
				for _, offset := range []int{-1, 0, len(value), len(value) + 1} {
					require.Positive(t, s.Locate(o.Source(), rewrite.Origin{Key: key, Offset: offset}).Line)
				}
			}
		}
	})
}

// repeat formats n lines, each with its number.
func repeat(n int, format string) string {
	var b strings.Builder
	for i := range n {
		fmt.Fprintf(&b, format, i)
	}
	return b.String()
}

// dump returns n Ingresses as kubectl get -o yaml prints them.
func dump(n int) string {
	return "apiVersion: v1\nitems:" + repeat(n, `
- apiVersion: networking.k8s.io/v1
  kind: Ingress
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"networking.k8s.io/v1","kind":"Ingress","metadata":{"annotations":{"nginx.ingress.kubernetes.io/rewrite-target":"/$2"},"name":"web-%[1]d","namespace":"shop"},"spec":{"ingressClassName":"nginx","rules":[{"host":"web-%[1]d.example","http":{"paths":[{"backend":{"service":{"name":"web","port":{"number":80}}},"path":"/api(/|$)(.*)","pathType":"ImplementationSpecific"}]}}],"tls":[{"hosts":["web-%[1]d.example"],"secretName":"web"}]}}
      nginx.ingress.kubernetes.io/rewrite-target: /$2
    creationTimestamp: "2026-01-02T03:04:05Z"
    generation: 1
    name: web-%[1]d
    namespace: shop
    resourceVersion: "%[1]d"
    uid: 6f1c2a34-0000-4000-8000-%012[1]d
  spec:
    ingressClassName: nginx
    rules:
    - host: web-%[1]d.example
      http:
        paths:
        - backend:
            service:
              name: web
              port:
                number: 80
          path: /api(/|$)(.*)
          pathType: ImplementationSpecific
    tls:
    - hosts:
      - web-%[1]d.example
      secretName: web
  status:
    loadBalancer:
      ingress:
      - ip: 192.0.2.1`) + "\nkind: List\n"
}

func TestReadWorkIsLinear(t *testing.T) {
	c := cost.NewCounter(t)
	c.Linear("dump", 50, func(n int) func() {
		text := dump(n)
		return func() { assert.Len(t, read(t, text).Ingresses(), n) }
	})
	c.Linear("aliases", 1000, func(n int) func() {
		text := "kind: List\na: &a [" + repeat(n, "x%d,") + "]\nitems:" + repeat(n, "\n- {kind: K%d, a: *a}")
		return func() { assert.Contains(t, problems(read(t, text)), "aliases make") }
	})
	c.Linear("annotations on one line", 500, func(n int) func() {
		text := "{kind: Ingress, metadata: {name: é, annotations: {" + repeat(n, "x%d: v,") + "}}}"
		return func() {
			s := read(t, text)
			o := s.Objects()[0]
			for key := range o.Annotations {
				at := s.Locate(o.Source(), rewrite.Origin{Key: key})
				assert.True(t, strings.HasSuffix(text[:at.Column-1], key+": "))
			}
		}
	})
	c.Linear("lines of one annotation", 500, func(n int) func() {
		s := read(t, "kind: Ingress\nmetadata:\n annotations:\n  a: |\n"+repeat(n, "   %09d\n"))
		return func() {
			for i := range n {
				assert.Equal(t, 5+i, s.Locate(s.Objects()[0].Source(), rewrite.Origin{Key: "a", Offset: 10 * i}).Line)
			}
		}
	})
}

// The largest size shows that the limits admit what the documentation says.
func BenchmarkRead(b *testing.B) {
	for _, n := range []int{1000, 10_000, 50_000} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			text := dump(n)
			b.SetBytes(int64(len(text)))
			b.ReportAllocs()
			for b.Loop() {
				s := read(b, text)
				require.Zero(b, len(s.Problems))
				require.Equal(b, n, len(s.Ingresses()))
			}
		})
	}
}
