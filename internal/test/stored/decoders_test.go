package stored_test

// This file has the decoders and encoders with which programs read and write the library's types.

import (
	"bytes"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/stored"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
)

func fromJSON[T any](data []byte) (value T, err error) {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.DisallowUnknownFields()
	err = decoder.Decode(&value)
	return value, err
}

// fromJSONv2 passes no options, so a key that the decoder drops shows as a lost line of the meaning.
func fromJSONv2[T any](data []byte) (value T, err error) {
	err = jsonv2.Unmarshal(data, &value)
	return value, err
}

func toJSONv2(value any) ([]byte, error) { return jsonv2.Marshal(value) }

// openJSON opens the samples with both versions of encoding/json.
func openJSON[T any](t *testing.T, pattern string) []T {
	t.Helper()
	stored.Open(t, pattern, fromJSONv2[T])
	return stored.Open(t, pattern, fromJSON[T])
}

// assertReopensAsJSON writes the values with each version of encoding/json, and reads the result with each.
func assertReopensAsJSON[T any](t *testing.T, values []T) {
	t.Helper()
	for _, encode := range []func(any) ([]byte, error){json.Marshal, toJSONv2} {
		assertReopens(t, values, encode, fromJSON[T])
		assertReopens(t, values, encode, fromJSONv2[T])
	}
}

func fromYAML[T any](data []byte) (value T, err error) {
	err = rewriteyaml.Unmarshal(data, &value)
	return value, err
}

func fromYAMLLibrary[T any](data []byte) (value T, err error) {
	decoder := yaml.NewDecoder(bytes.NewReader(data))
	decoder.KnownFields(true)
	err = decoder.Decode(&value)
	return value, err
}

// checkFormat opens the samples in a folder of testdata. Those in JSON and those in YAML each have to be complete.
func checkFormat[T any](t *testing.T, folder string, exempt stored.Exempt) {
	t.Run("JSON", func(t *testing.T) { checkJSON[T](t, folder, exempt) })
	t.Run("YAML", func(t *testing.T) { checkYAML[T](t, folder, exempt) })
}

func checkJSON[T any](t *testing.T, folder string, exempt stored.Exempt) {
	values := openJSON[T](t, "testdata/"+folder+"/*.json")
	stored.AssertComplete(t, values, exempt)
	assertReopensAsJSON(t, values)
}

func checkYAML[T any](t *testing.T, folder string, exempt stored.Exempt) {
	values := stored.Open(t, "testdata/"+folder+"/*.yaml", fromYAML[T])
	stored.AssertComplete(t, values, exempt)
	// Programs from before package rewriteyaml decode what they have written with the library alone.
	stored.Open(t, "testdata/"+folder+"/*.written*.yaml", fromYAMLLibrary[T])
	assertReopens(t, values, yaml.Marshal, fromYAML[T])
}

// assertReopens catches a change in an encoder alone, after which the files that users write from now on would not open.
func assertReopens[T any](t *testing.T, values []T, encode func(any) ([]byte, error), decode func([]byte) (T, error)) {
	t.Helper()
	for _, value := range values {
		data, err := encode(value)
		require.NoError(t, err)
		again, err := decode(data)
		require.NoError(t, err, "what the encoder writes does not open")
		assert.Equal(t, stored.Describe(value), stored.Describe(again), "what the encoder writes has another meaning")
	}
}
