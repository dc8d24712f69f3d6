package ingress_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/route/ingress"
)

// The loop ends at the first value without a name, so it includes future ones.
func TestEveryRoleSurvivesStorageAndClosing(t *testing.T) {
	for role := ingress.NoRole; !strings.HasPrefix(role.String(), "Role("); role++ {
		e := ingress.Entry{Role: role}
		var fromJSON, fromYAML ingress.Entry
		text, err := json.Marshal(e)
		require.NoError(t, err)
		require.NoError(t, json.Unmarshal(text, &fromJSON))
		assert.Equal(t, role, fromJSON.Role)

		text, err = yaml.Marshal(e)
		require.NoError(t, err)
		require.NoError(t, yaml.Unmarshal(text, &fromYAML))
		assert.Equal(t, role, fromYAML.Role)

		e.Close(ingress.CodeBadEntry)
		assert.Equal(t, role, e.Role)
	}
}

func TestJSONKeepsNoRoleAlthoughTheSourceSuggestsOne(t *testing.T) {
	e := ingress.Entry{Source: ingress.Source{Kind: "Ingress", Part: "app-root"}, Redirect: &ingress.Redirect{Location: "/a"}}
	text, err := json.Marshal(e)
	require.NoError(t, err)
	require.NoError(t, json.Unmarshal(text, &e))
	assert.Equal(t, ingress.NoRole, e.Role)
}

// A YAML library writes the names of the Go fields, and earlier versions had no Role among them.
func TestEntryStoredByAYAMLLibraryGetsItsRole(t *testing.T) {
	const text = `{source: {kind: Ingress, name: web, part: redirect other ports}, pattern: {path: /}, redirect: {status: 302}}`
	var e ingress.Entry
	require.NoError(t, yaml.Unmarshal([]byte(text), &e))
	assert.Equal(t, ingress.RoleOtherPort, e.Role)
}

func TestUnknownRoleIsRefused(t *testing.T) {
	err := json.Unmarshal([]byte(`{"role": "admin"}`), new(ingress.Entry))
	assert.ErrorContains(t, err, `"admin" is unknown: write one of None, AppRoot`)
}
