package manual_test

// What the manual says that decoders lose.

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/yamlfiles"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/visibility"
)

func TestManualReadsTheWholeFileOfRedirects(t *testing.T) {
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

func TestYAMLSkipsBlankAndUnknownKeys(t *testing.T) {
	var config struct {
		Pattern route.Pattern
		Options rewrite.Options
	}
	require.NoError(t, yaml.Unmarshal([]byte("pattern: {host: }\noptions: {allowedHosts: [a.example]}"), &config))
	assert.Zero(t, config)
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
		db := visibility.Entry{Namespace: "team-a", Name: "db", Hosts: []string{"db.example"}}
		require.NoError(t, yaml.Unmarshal([]byte(setting), &db))
		index, err := visibility.NewIndex(visibility.Off(), nil, []visibility.Entry{db}, &visibility.IndexOptions{DataPlane: visibility.Envoy})
		require.NoError(t, err)
		_, found := index.LookupHost("db.example", "team-b")
		assert.Equal(t, want, found, setting)
	}
}
