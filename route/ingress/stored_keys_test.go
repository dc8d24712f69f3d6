package ingress

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/decode/jsonread"
	"github.com/readdress/readdress/rewrite"
)

// Package internal/test/stored checks that its samples set each field of an Entry. It cannot see the structs
// that the decoder fills first, in which two keys can lead to one field, as strip_prefix and rules do.
func TestEachKeyOfAnEntryHasAStoredSample(t *testing.T) {
	samples, err := filepath.Glob("../../internal/test/stored/testdata/entries/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, samples)
	isUsed := map[string]bool{}
	for _, sample := range samples {
		data, err := os.ReadFile(sample)
		require.NoError(t, err)
		var entries any
		require.NoError(t, json.Unmarshal(data, &entries), sample)
		noteKeys(t, isUsed, entries, reflect.TypeFor[[]Entry]())
	}
	for _, key := range slices.Sorted(maps.Keys(isUsed)) {
		assert.True(t, isUsed[key], "no sample has the key %s: add a new one, as internal/test/stored/doc.go describes", key)
	}
}

// wireTypes has, for a type that decodes itself, the type whose fields are its keys. entryForms has the others.
var wireTypes = map[reflect.Type]reflect.Type{
	reflect.TypeFor[Entry]():        reflect.TypeFor[entryJSON](),
	reflect.TypeFor[Timeouts]():     reflect.TypeFor[timeoutsJSON](),
	reflect.TypeFor[headerOps]():    reflect.TypeFor[[]headerJSON](),
	reflect.TypeFor[rewrite.Rule](): reflect.TypeFor[struct{}](), // it has its own samples
}

// noteKeys adds the keys of the structs that a decoded JSON value fills, and says for each whether it occurs.
func noteKeys(t *testing.T, isUsed map[string]bool, value any, of reflect.Type) {
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	if wire, ok := wireTypes[of]; ok {
		of = wire
	} else if form, ok := entryForms[of]; ok {
		of = form
	}
	items, isList := value.([]any)
	members, isObject := value.(map[string]any)
	switch {
	case isList && of.Kind() == reflect.Slice:
		for _, item := range items {
			noteKeys(t, isUsed, item, of.Elem())
		}
	case isObject && of.Kind() == reflect.Struct:
		decodesItself := reflect.PointerTo(of).Implements(reflect.TypeFor[json.Unmarshaler]())
		require.False(t, decodesItself, "%v has an UnmarshalJSON: add the struct that it fills to wireTypes", of)
		for _, key := range jsonread.FieldNames(of) {
			name := key + " of " + of.String()
			member, occurs := members[key]
			isUsed[name] = isUsed[name] || occurs
			memberType, _ := jsonread.FieldType(of, key)
			noteKeys(t, isUsed, member, memberType)
		}
	}
}
