package stored_test

// This file has the decoders and encoders with which programs read and write the library's types.

import (
	"bytes"
	"encoding/json"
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
	values := stored.Open(t, "testdata/"+folder+"/*.json", fromJSON[T])
	stored.AssertComplete(t, values, exempt)
	assertReopens(t, values, json.Marshal, fromJSON[T])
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
