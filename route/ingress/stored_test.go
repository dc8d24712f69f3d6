package ingress_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route/ingress"
)

// The file was written by commit ac5c947, which had no priorities: its entries
// for three dialects, and the routes that its table found. Never regenerate it.
func TestStoredEntriesRouteAsTheyDid(t *testing.T) {
	data, err := os.ReadFile("testdata/stored.json")
	require.NoError(t, err)
	var stored struct {
		Entries []json.RawMessage
		Routes  map[string]string
	}
	require.NoError(t, json.Unmarshal(data, &stored))
	entries := make([]ingress.Entry, len(stored.Entries))
	for i, text := range stored.Entries {
		require.NoError(t, json.Unmarshal(text, &entries[i]))
		again, err := json.Marshal(entries[i])
		require.NoError(t, err)
		assert.Equal(t, string(text), string(again))
	}
	table, problems := ingress.Build(entries, nil, func(e *ingress.Entry, _ *ingress.Compiled) (string, error) { return e.Source.String(), nil })
	assert.Empty(t, problems)
	require.NotEmpty(t, stored.Routes)
	for request, want := range stored.Routes {
		host, path, _ := strings.Cut(request, " ")
		got, _ := table.Lookup(host, path)
		assert.Equal(t, want, got, request)
	}
}
