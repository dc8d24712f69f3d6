package yamlread_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/internal/decode/yamlread"
)

// plain has a field of each kind. The YAML library reads it by itself, which makes it the reference.
type plain struct {
	Text  string            `json:"text" yaml:"text,omitempty"`
	Count int               `json:"count" yaml:"count,omitempty"`
	On    bool              `json:"on" yaml:"on,omitempty"`
	List  []*plain          `json:"list" yaml:"list,omitempty"`
	Named map[string]string `json:"named" yaml:"named,omitempty"`
}

// viaJSON is a plain that package yamlread reads.
type viaJSON plain

func (v *viaJSON) UnmarshalYAML(unmarshal func(any) error) error {
	n, err := yamlread.Read(unmarshal, nil)
	if err != nil {
		return err
	}
	return n.Decode(reflect.TypeFor[plain](), nil, func(data []byte) error { return jsonread.UnmarshalStrict(data, (*plain)(v)) })
}

// FuzzDecode checks that a document means the same to this package and to the library, if both accept it.
// Each refuses some that the other takes, such as the count 010, or the key Text.
func FuzzDecode(f *testing.F) {
	for _, text := range []string{
		"text: 1.10\ncount: -7\non: yes",
		"{text: '010', named: {a: true, 1.0: ~}, list: [{count: 1}, null]}",
		"list:\n- &a {text: \"\\u00e9\\n\", on: Off}\n- *a\n- <<: *a\n  count: 2",
		"text: |\n  a\n  b\nnamed: {? '' : !!str 1}",
		"count: 010", "text: [a]", "list: {a: b}", "other: 1", "text: !!binary /w==",
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		var got viaJSON
		err := yaml.Unmarshal([]byte(text), &got)
		if err != nil {
			require.NotEmpty(t, err.Error())
			return
		}
		var want plain
		decoder := yaml.NewDecoder(strings.NewReader(text))
		decoder.KnownFields(true)
		err = decoder.Decode(&want)
		if err == nil {
			require.Equal(t, want, plain(got))
		}
	})
}
