package manifests_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/live"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/manifests"
)

// middleware has the spec in its fourth line.
func middleware(name, spec string) string {
	return fmt.Sprintf("apiVersion: traefik.io/v1alpha1\nkind: Middleware\nmetadata: {name: %s}\nspec: %s\n---\n", name, spec)
}

func TestAKeyWithoutAColonGetsAWarning(t *testing.T) {
	for spec, key := range map[string]string{
		"{value: no-cache, no-store}":              "no-store",
		"{value: public, max-age=3600, b: c}":      "max-age=3600",
		"{deny: 10.0.0.0/8, 192.168.0.0/16}":       "192.168.0.0/16",
		"{a: b, 'c'}":                              "c",
		"{a: b, c # note: d\n  }":                  "c",
		"{plugin: {a: b, 2001:db8::/32}}":          "2001:db8::/32",
		`{plugin: {"a #b": , 'it''s': }}`:          "",
		"{labels: {app=web}}":                      "app=web",
		"{plugin: {a: b, c}}":                      "c",
		"{x: &x {a: b, c}, y: *x, z: {<<: *x}}":    "c",
		"{value: 'no-cache, no-store', blank: }":   "",
		"{a: {}, b: null, 'c#d': , &e e : , f: ~}": "",
		"{a: # note\n  , b: [c: ]}":                "",
	} {
		s := read(t, middleware("a", spec))
		if key == "" {
			assert.Empty(t, s.Problems, spec)
			continue
		}
		require.Len(t, s.Problems, 1, spec)
		assert.Regexp(t, `^f:4:\d+: warning: .*"`+key+`" as a name without a value.*in quotes`, s.Problems[0], spec)
	}
}

func TestAKeyWithoutAColonGetsOnlyANoteIfItCutsNoValue(t *testing.T) {
	for _, spec := range []string{
		"{c}",
		"{a: {c, d: e}}",
		"{a: , c}",
		"{labels: {app: web, c}}",
		"{x: &x {c}, z: {a: b, <<: *x}}",
	} {
		s := read(t, middleware("a", spec))
		require.Len(t, s.Problems, 1, spec)
		assert.Regexp(t, `^f:4:\d+: note: .*"c" as a name without a value`, s.Problems[0], spec)
		assert.Equal(t, ingress.Quirk, s.Problems[0].Nature, spec)
	}
}

func TestACutAddressListClosesNoPath(t *testing.T) {
	s := read(t, "kind: Ingress\nspec: {rules: [host: a.example]}\n"+
		"metadata: {name: a, annotations: {nginx.ingress.kubernetes.io/denylist-source-range: 10.0.0.0/8, 192.168.0.0/16}}")
	assert.Regexp(t, `^f:3:.*"192.168.0.0/16" as a name without a value.*\n$`, problems(s))
	assert.Empty(t, s.Dropped())
}

func TestAnAliasOfAnEarlierDocumentGetsAWarning(t *testing.T) {
	first := middleware("a", "&s {a: b}")
	for _, second := range []string{middleware("b", "*s"), middleware("b", "{<<: *s}"), "kind: Deployment\n\n\nspec: *s"} {
		s := read(t, first+second)
		assert.Regexp(t, `^f:9:\d+: warning: .*anchor of \*s is in an earlier document`, s.Problems[0], second)
		assert.Equal(t, s.Objects()[1].Source(), s.Problems[0].Source, second)
	}
	assert.Empty(t, read(t, first+middleware("b", "{a: &s c, b: *s}")).Problems)
}

func TestSuchAnAliasGetsOnlyANoteIfNoKindOfItsFileIsRead(t *testing.T) {
	for _, head := range []string{"apiVersion: skaffold/v4beta6\nkind: Config\n", "apiVersion: apps/v1\nkind: Deployment\n"} {
		file := head + "metadata: {name: a}\nspec: &s {a: b}\n---\n" + head + "metadata: {name: b}\nspec: *s\n"
		for text, want := range map[string]ingress.Severity{file: ingress.Note, file + "---\n" + middleware("c", "{}"): ingress.Warning} {
			p := read(t, text).Problems[0]
			assert.Equal(t, manifests.CodeField, p.Code, text)
			assert.Equal(t, want, p.Severity, text)
			assert.Contains(t, p.Detail, "earlier document", text)
		}
	}
}

func TestAMergeThatKubectlReadsOtherwiseGetsANote(t *testing.T) {
	const anchors = "{a: &a {k: 1, m: {x: yes, z: [2]}}, b: &b {k: 2}, c: "
	for mapping, want := range map[string]string{
		"{k: 3, <<: *a}":                    `replaces this "k" with the one from the << on line 4.*move the << before it`,
		"{m: {x: yes}, <<: [*b, *a]}":       `replaces this "m"`,
		"{<<: *a, <<: *b}":                  `takes "k" from this second <<.*put this one's value first`,
		"{<<: *a, <<: {k: 2, m: 2}}":        `takes "k" from this second <<`,
		"{<<: {k: 3, <<: *a}}":              `replaces this "k"`,
		"{k: 3, <<: {k: 3, <<: *a}}":        `replaces this "k"`,
		"[&d {k: 3, <<: *a}, *d, {<<: *d}]": `replaces this "k"`,

		"{<<: *a, k: 3}":                   "",
		"{<<: [*b, *a]}":                   "",
		"{k: 2, <<: [*b, *a]}":             "",
		"{<<: *a, <<: *b, k: 3}":           "",
		"{<<: *a, <<: {n: 1}}":             "",
		"{m: {z: [0x2], x: true}, <<: *a}": "",
		"{<<: {k: 3, <<: *a}, k: 4}":       "",
	} {
		s := read(t, middleware("a", anchors+mapping+"}"))
		if want == "" {
			assert.Empty(t, s.Problems, mapping)
			continue
		}
		require.Len(t, s.Problems, 1, mapping)
		assert.Regexp(t, `^f:4:\d+: note: .*`+want, s.Problems[0], mapping)
	}
}

func TestEachObjectThatUsesSuchAMergeGetsTheNote(t *testing.T) {
	s := read(t, `kind: List
items:
- {kind: Middleware, metadata: {name: a}, spec: &s {k: 1, <<: {k: 2}}}
- {kind: Middleware, metadata: {name: b}, spec: *s}
- {kind: KongPlugin, metadata: {name: c}, spec: {<<: *s}}
- {kind: Middleware, metadata: {name: d}, spec: {<<: *s, k: 3}}`)
	var noted []string
	for _, p := range s.Problems {
		if p.Code == manifests.CodeField {
			noted = append(noted, p.Source.Name)
		}
	}
	assert.Equal(t, []string{"a", "b", "c"}, noted)
}

// generateMapping returns one with up to three keys and two <<, in any order. It may use the first anchors m0, m1, ….
func generateMapping(r *rand.Rand, anchors, depth int) string {
	other := func() string {
		if anchors > 0 && r.IntN(3) > 0 {
			return fmt.Sprintf("*m%d ", r.IntN(anchors))
		}
		return generateMapping(r, anchors, depth-1)
	}
	var members []string
	for _, i := range r.Perm(5)[:r.IntN(4)] {
		key := []string{"a", "b", "c", "<<", "<<"}[i]
		switch choice := r.IntN(4); {
		case key != "<<" && (choice > 0 || depth == 0):
			members = append(members, key+": "+[]string{"1", "0x1", "'1'", "[2]"}[choice])
		case depth == 0:
		case key == "<<" && choice == 0:
			members = append(members, "<<: ["+other()+", "+other()+"]")
		default:
			members = append(members, key+": "+other())
		}
	}
	return "{" + strings.Join(members, ", ") + "}"
}

func TestLiveEachObjectThatKubectlReadsOtherwiseHasANote(t *testing.T) {
	kubectl := live.FindConda(t, "kubectl", "kubernetes-client")
	send := func(text string) ([]byte, error) {
		command := exec.Command(kubectl, "label", "--local", "-f", "-", "-o", "json", "a=b")
		command.Stdin = strings.NewReader(text)
		return command.Output()
	}
	_, err := send(middleware("a", "&s {a: b}") + middleware("b", "*s"))
	assert.Error(t, err, "an alias of an earlier document")

	r := testseed.Rand(t, 7, 7)
	var text strings.Builder
	for i := range 3000 {
		text.WriteString(middleware(fmt.Sprint("m", i), fmt.Sprintf("[&m0 %s, &m1 %s, %s]", generateMapping(r, 0, 1), generateMapping(r, 1, 2), generateMapping(r, 2, 2))))
	}
	output, err := send(text.String())
	require.NoError(t, err)
	s := read(t, text.String())
	hasNote := make(map[string]bool)
	for _, p := range s.Problems {
		require.Equal(t, ingress.Note, p.Severity, p)
		hasNote[p.Source.Name] = true
	}
	decoder, different := json.NewDecoder(bytes.NewReader(output)), 0
	for _, o := range s.Objects() {
		var ours, sent struct{ Spec any }
		require.NoError(t, o.Decode(&ours))
		require.NoError(t, decoder.Decode(&sent))
		if !reflect.DeepEqual(ours, sent) {
			different++
			assert.True(t, hasNote[o.Ref.Name], "%v is read as %v, but sent as %v", o.Position(), ours, sent)
		}
	}
	assert.Greater(t, different, 100)
	assert.InDelta(t, different, len(hasNote), 5, "a note is needless only if a second difference undoes the first")
}

func TestAnErrorOfDecodeQuotesNoPassword(t *testing.T) {
	for text, want := range map[string]string{
		"kind: Secret\ndata: {password: 918273}":       "base64",
		"kind: Secret\ndata: {password: 918273!}":      "base64",
		"kind: ConfigMap\ndata: {password: 918273!}":   "base64",
		"kind: Secret\nstringData: {password: 918273}": "write a string",
		"kind: Secret\ndata: password=918273":          "write an object",
	} {
		objects, err := manifests.Parse("f", []byte(text))
		require.NoError(t, err)
		err = objects[0].Decode(new(struct {
			Data       map[string][]byte
			StringData map[string]string
		}))
		require.ErrorContains(t, err, want, text)
		assert.NotContains(t, err.Error(), "918273", text)
	}
}
