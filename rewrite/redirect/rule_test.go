package redirect_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/text/token"
	"github.com/readdress/readdress/rewrite/redirect"
)

// plainRule is a Rule that package json decodes by itself.
type plainRule redirect.Rule

// inUsualForm writes the other forms of a rule as package json takes them. A text without any stays as it
// is, including its repeated keys.
func inUsualForm(t *testing.T, data []byte) []byte {
	var members map[string]json.RawMessage
	require.NoError(t, json.Unmarshal(data, &members))
	for key, value := range members {
		var text string
		if value[0] != '"' || json.Unmarshal(value, &text) != nil {
			continue
		}
		switch {
		case strings.EqualFold(key, "unless"), strings.EqualFold(key, "query"):
			members[key] = fmt.Appendf(nil, "[%s]", value)
		case strings.EqualFold(key, "status"), strings.EqualFold(key, "dropQuery"):
			members[key] = []byte(strings.ToLower(text))
		default:
			continue
		}
		var err error
		data, err = json.Marshal(members)
		require.NoError(t, err)
	}
	return data
}

// FuzzDecodeRule checks that a Rule is read as package json reads its usual form, and that it comes back
// from JSON and from YAML. Whatever compiles has to be ready for requests.
func FuzzDecodeRule(f *testing.F) {
	for _, text := range []string{
		`{"scheme": "http", "host": "{host...}", "path": "^/.*", "unless": ["^/a"], "to": "https://${host}$0", "status": 308}`,
		`{"query": ["p=(?P<p>1.10)", "~"], "headers": {"Accept": "yes"}, "unlessHeaders": {"dnt": "010"}, "to": "/$p#\u00e9", "dropQuery": true}`,
		`{"PATH": "a", "unless": [], "headers": null}`, `{"from": "/a"}`, `{"status": 3e2}`, `null`, `[]`,
		`{"sCheme": "httP"}`, `{"scheme": "FTP"}`, `{"unless": "^/a", "Query": "(p)", "status": "302", "dropQuery": "true", "to": "/b"}`,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		rule := redirect.Rule{Status: 410}
		err := json.Unmarshal(data, &rule)
		if err != nil {
			require.Equal(t, redirect.Rule{Status: 410}, rule, "an error must change nothing")
			return
		}
		var want plainRule
		decoder := json.NewDecoder(bytes.NewReader(inUsualForm(t, data)))
		decoder.DisallowUnknownFields()
		require.NoError(t, decoder.Decode(&want))
		want.Scheme = token.LowerScheme(want.Scheme)
		require.Equal(t, redirect.Rule(want), rule)

		asJSON, err := json.Marshal(rule)
		require.NoError(t, err)
		for _, unmarshal := range []func([]byte, any) error{json.Unmarshal, unmarshalAsYAML} {
			var again redirect.Rule
			require.NoError(t, unmarshal(asJSON, &again))
			againAsJSON, _ := json.Marshal(again) // in which an empty list equals none
			require.Equal(t, string(asJSON), string(againAsJSON))
		}

		list, err := redirect.Compile(rules{rule}, nil)
		if err == nil {
			list.Lint()
			_, _ = list.FindRequest(request(t, "/a?p=1"), headers{"Accept": "a"})
		}
	})
}

// unmarshalAsYAML converts JSON to YAML in which every text has quotes, and decodes that.
func unmarshalAsYAML(data []byte, out any) error {
	var value any
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	err := decoder.Decode(&value)
	if err != nil {
		return err
	}
	text, err := yaml.Marshal(nodeOf(value))
	if err != nil {
		return err
	}
	return yaml.Unmarshal(text, out)
}

// nodeOf does not leave the style to the library, which writes some texts with line breaks wrongly.
func nodeOf(value any) *yaml.Node {
	switch v := value.(type) {
	case string:
		return &yaml.Node{Kind: yaml.ScalarNode, Style: yaml.DoubleQuotedStyle, Value: v}
	case []any:
		n := &yaml.Node{Kind: yaml.SequenceNode}
		for _, item := range v {
			n.Content = append(n.Content, nodeOf(item))
		}
		return n
	case map[string]any:
		n := &yaml.Node{Kind: yaml.MappingNode}
		for name, member := range v {
			n.Content = append(n.Content, nodeOf(name), nodeOf(member))
		}
		return n
	}
	return &yaml.Node{Kind: yaml.ScalarNode, Value: fmt.Sprint(value)}
}
