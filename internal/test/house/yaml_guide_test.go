package house_test

// The guide's function for YAML, and what the guide says that decoders lose.

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/yamlfiles"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/visibility"
)

func decodeYAML[T any](data []byte, config *T) error {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.KnownFields(true)
	var first *T
	for first == nil { // an empty document sets the pointer to nil
		first = config
		err := decoder.Decode(&first)
		if err != nil {
			return err
		}
	}
	for {
		var rest yaml.Node
		err := decoder.Decode(&rest)
		switch {
		case err == io.EOF:
			return nil
		case err != nil:
			return fmt.Errorf("%w: check whether a line is indented less than the first, or a bracket closes early", err)
		case rest.Content[0].Tag != "!!null":
			return fmt.Errorf("line %d begins a second document: join the documents, or delete the second if it is not meant to apply", rest.Line)
		}
	}
}

func TestCopiesOfDecodeYAMLAreTheGuides(t *testing.T) {
	recipe := regexp.MustCompile(`(?ms)^func decodeYAML.*?^}`).FindString(read(t, guidePage))
	require.NotEmpty(t, recipe)
	assert.Contains(t, read(t, "examples/config/example_test.go"), recipe)
	assert.Contains(t, read(t, "internal/test/house/yaml_guide_test.go"), recipe)
}

func TestDecodeYAMLReadsTheWholeFileAndKeepsDefaults(t *testing.T) {
	type settings struct{ A, B, Default int }
	for _, file := range yamlfiles.OfMapping("a: 1", "b: 2") {
		config := settings{Default: 3}
		err := decodeYAML([]byte(file.Text), &config)
		if file.Complaint == "" {
			assert.NoError(t, err, file.Name)
			assert.Equal(t, settings{1, 2, 3}, config, file.Name)
			assert.ErrorContains(t, decodeYAML([]byte(file.Text), new(struct{ A int })), "field b not found", file.Name)
			continue
		}
		assert.ErrorContains(t, err, file.Complaint, file.Name)
		assert.NoError(t, yaml.Unmarshal([]byte(file.Text), &config), file.Name)
		assert.Zero(t, config.B, "yaml.Unmarshal loses it in %s", file.Name)
	}
	assert.ErrorContains(t, decodeYAML([]byte("a: 1\n\n---\nc: 2"), new(settings)), "line 3 begins a second document")
}

func TestDecodeYAMLReturnsEOFWithoutContent(t *testing.T) {
	for _, text := range append(yamlfiles.Empty(), "---", "---\n# a comment\n---\n", "null") {
		defaults := map[string]int{"a": 1}
		assert.Equal(t, io.EOF, decodeYAML([]byte(text), &defaults), text)
		assert.Len(t, defaults, 1, text)
	}
}

func TestGuideReadsTheWholeFileOfRedirects(t *testing.T) {
	for _, file := range yamlfiles.OfList("{path: ^/a$, to: /new}", "{path: ^/b$, status: 410}") {
		if file.Complaint == "" {
			assert.Equal(t, "410", redirectAnswer(t, file.Text, "/b", ""), file.Name)
			continue
		}
		_, err := withRedirects([]byte(file.Text), http.NotFoundHandler())
		assert.ErrorContains(t, err, file.Complaint, file.Name)
	}
	for _, text := range yamlfiles.Empty() {
		assert.Equal(t, "200", redirectAnswer(t, text, "/b", ""))
	}
}

func TestANodeIgnoresKnownFields(t *testing.T) {
	var config struct{ When yaml.Node }
	require.NoError(t, decodeYAML([]byte("when: {metods: [GET]}"), &config))
	assert.NoError(t, config.When.Decode(new(route.Conditions)))
}

func TestAJSONDecoderStopsAtABraceThatClosesEarly(t *testing.T) {
	var when route.Conditions
	decoder := json.NewDecoder(strings.NewReader(`{"scheme": "https"}, "methods": ["GET"]}`))
	require.NoError(t, decoder.Decode(&when))
	assert.Empty(t, when.Methods)
	assert.NotEqual(t, io.EOF, decoder.Decode(new(any)))
}

func TestAnUnquotedTildeExportsToEveryone(t *testing.T) {
	for setting, want := range map[string]bool{"exportto: [~]": true, "exportto: ['~']": false} {
		require.Contains(t, read(t, guidePage), "`"+setting+"`")
		db := visibility.Entry{Ref: visibility.Ref{Namespace: "team-a", Name: "db"}, Hosts: []string{"db.example"}}
		require.NoError(t, decodeYAML([]byte(setting), &db))
		index, err := visibility.NewIndex(visibility.Off(), nil, []visibility.Entry{db}, &visibility.IndexOptions{DataPlane: visibility.Envoy})
		require.NoError(t, err)
		_, found := index.LookupHost("db.example", "team-b")
		assert.Equal(t, want, found, setting)
	}
}
