package manual_test

// What the manual says about encoding/json/v2.

import (
	"encoding/json/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
)

func TestJSONv2NeedsAnOptionOnlyForUnknownKeys(t *testing.T) {
	var r route.Route[string]
	require.NoError(t, json.Unmarshal([]byte(`{"when": {"headers": [{"name": "X-Canary", "value": "always"}]}}`), &r))
	require.Len(t, r.When.Headers, 1)
	assert.Equal(t, "always", r.When.Headers[0].Value)

	misspelled := []byte(`{"when": {"haeders": []}}`)
	assert.NoError(t, json.Unmarshal(misspelled, &r))
	assert.ErrorIs(t, json.Unmarshal(misspelled, &r, json.RejectUnknownMembers(true)), json.ErrUnknownName)
}
