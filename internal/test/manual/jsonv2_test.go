package manual_test

// What the manual says about encoding/json/v2.

import (
	"encoding/json/v2"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
)

func TestJSONv2NeedsBothOptions(t *testing.T) {
	canary := []byte(`{"when": {"headers": [{"name": "X-Canary", "value": "always"}]}}`)
	var r route.Route[string]
	require.NoError(t, json.Unmarshal(canary, &r))
	assert.Zero(t, r)

	anyCase, strict := json.MatchCaseInsensitiveNames(true), json.RejectUnknownMembers(true)
	require.NoError(t, json.Unmarshal(canary, &r, anyCase, strict))
	require.Len(t, r.When.Headers, 1)
	assert.Equal(t, "always", r.When.Headers[0].Value)

	misspelled := []byte(`{"when": {"haeders": []}}`)
	assert.NoError(t, json.Unmarshal(misspelled, &r, anyCase))
	assert.ErrorIs(t, json.Unmarshal(misspelled, &r, anyCase, strict), json.ErrUnknownName)
}
