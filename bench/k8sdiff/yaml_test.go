package k8sdiff

import (
	"reflect"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/visibility"
)

// Kubernetes' YAML library converts to JSON, and so never calls UnmarshalYAML.
func TestConfigurationFromKubernetesYAML(t *testing.T) {
	type config struct {
		Entry   ingress.Entry
		Mapping rewrite.Mapping
		Mesh    visibility.Config
		Pattern route.Pattern
	}
	var got config
	err := yaml.UnmarshalStrict([]byte(`
entry: {host: shop.example, path: /api, rules: [{action: {setQuery: [v, "1.10"]}}]}
mapping: {from: /, to: /app/}
mesh: {defaultVisibility: NAMESPACE}
pattern: {path: /a, type: Exact}`), &got)
	want := config{
		ingress.Entry{Pattern: route.Pattern{Host: "shop.example", Path: "/api"}, Rules: []rewrite.Rule{{Action: rewrite.SetQuery("v", "1.10")}}},
		rewrite.Mapping{From: "/", To: "/app/"}, visibility.Config{DefaultVisibility: visibility.NamespaceOnly().DefaultVisibility}, route.Pattern{Path: "/a", Type: route.Exact},
	}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, %v", got, err)
	}
	// The library has made 1.1 and 8 of these before we see them.
	for _, text := range []string{
		"entry: {rules: [{action: {setQuery: [v, 1.10]}}]}", "entry: {request_headers: {X: 010}}", "mapping: {from: /, to: 010}",
	} {
		if err := yaml.Unmarshal([]byte(text), new(config)); err == nil || !strings.Contains(err.Error(), "write a string") {
			t.Errorf("%s: got %v", text, err)
		}
	}
}

func TestKubernetesYAMLChangesUnquotedValues(t *testing.T) {
	for written, want := range map[string]string{"2.10": "2.1", "yes": "true", "'2.10'": "2.10", "'yes'": "yes"} {
		var got route.Condition
		err := yaml.UnmarshalStrict([]byte("value: "+written), &got)
		if err != nil || got.Value != want {
			t.Errorf("%s: got %q, %v", written, got.Value, err)
		}
	}
}

func TestOnlyTheFirstDocumentIsRead(t *testing.T) {
	for _, text := range []string{"a: 1\n---\nb: 2", "---\n# a comment\n---\nb: 2", "  a: 1\nb: 2"} {
		var got struct{ A, B int }
		err := yaml.UnmarshalStrict([]byte(text), &got)
		if err != nil || got.B != 0 {
			t.Errorf("%q: got %+v, %v, but the manual says that b is lost without an error", text, got, err)
		}
	}
}

func TestOnlyUnmarshalStrictRefusesARepeatedKey(t *testing.T) {
	text := []byte("path: ^/docs/\nunless: [^/docs/a]\nunless: [^/docs/b]\nto: /manual")
	var got redirect.Rule
	err := yaml.Unmarshal(text, &got)
	if err != nil || !reflect.DeepEqual(got.Unless, []string{"^/docs/b"}) {
		t.Errorf("got %q, %v, but the manual says that the first line is lost without an error", got.Unless, err)
	}
	err = yaml.UnmarshalStrict(text, new(redirect.Rule))
	if err == nil {
		t.Error("UnmarshalStrict has accepted the repeated key")
	}
}
