package play

import (
	"bytes"
	"compress/zlib"
	"encoding/base64"
	"encoding/json"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/stored"
)

// The page unpacks a link, puts each key into the control of that name, and sends the controls as a Query.
// browsertest/link.test.js checks the first step with a frozen link, and this test checks the other two.
func TestStoredLinks(t *testing.T) {
	page, err := os.ReadFile("web/page/index.html")
	require.NoError(t, err)
	queries := stored.Open(t, "testdata/stored/*.link", func(link []byte) (query Query, err error) {
		state := unpack(t, string(link))
		var keys map[string]any
		require.NoError(t, json.Unmarshal(state, &keys))
		for key := range keys {
			hasControl := bytes.Contains(page, []byte(` name="`+key+`"`))
			assert.True(t, hasControl || key == "files" || key == "view", "the page has no control %s, so a link would lose that key", key)
		}
		var reply Reply
		assert.NoError(t, new(Session).answer(state, &reply))
		err = json.Unmarshal(state, &query)
		return query, err
	})
	stored.AssertComplete(t, queries, nil)
}

// unpack returns the JSON in the fragment of a link.
func unpack(t *testing.T, fragment string) []byte {
	packed, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(strings.TrimSpace(fragment), "#v1."))
	require.NoError(t, err)
	reader, err := zlib.NewReader(bytes.NewReader(packed))
	require.NoError(t, err)
	state, err := io.ReadAll(reader)
	require.NoError(t, err)
	return state
}
