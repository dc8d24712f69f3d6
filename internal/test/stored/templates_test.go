package stored_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
)

// Text beside a parameter is new in 6970817, and the results are those of that release.
func TestStoredTemplatesWithTextBesideAParameter(t *testing.T) {
	const stored = `[{"action": {"rewriteURL": ["/v{n}/{name}.{ext}", "/{ext}/{n}/{name}"]}}]`
	var rules []rewrite.Rule
	require.NoError(t, json.Unmarshal([]byte(stored), &rules))
	program, err := rewrite.Compile(rules, nil)
	require.NoError(t, err)
	for path, want := range map[string]string{"/v2/app.min.js": "/js/2/app.min", "/v2/app%2Ejs": "/js/2/app", "/v2/...js": "/v2/...js"} {
		u := rewrite.URL{Path: path}
		_, err := program.Apply(rewrite.AfterLocation, &u, nil)
		require.NoError(t, err)
		assert.Equal(t, want, u.Path)
	}
}
