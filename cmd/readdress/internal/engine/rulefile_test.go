package engine

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestRuleFileEncodings(t *testing.T) {
	const text = "[\n  {\"action\": {\"trimPathPrefix\": \"/a/*\"}}\n]\n"
	for name, data := range map[string]string{
		"byte-order mark": "\ufeff" + text,
		"CRLF":            strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":              strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":          "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
	} {
		assert.True(t, IsRules([]byte(data), false), name)
		f, err := ReadRules("f", []byte(data), &Options{})
		require.NoError(t, err, name)
		require.Len(t, f.NeverMatching(), 1, name)
		assert.Equal(t, "f:2:3", f.NeverMatching()[0].Position.String(), name)
	}
}

func TestIsRules(t *testing.T) {
	for text, want := range map[string]bool{
		`[{"action": {"deleteQuery": ["kind", "apiVersion", "metadata"]}}]`: true,
		"// a comment\n[{\"action\": ":                                      true,
		`[{"spec": {"action": "DENY"}, "kind": "AuthorizationPolicy"}]`:     false,
		"---\nkind: AuthorizationPolicy\nspec: {action: DENY}":              false,
		"[]": false,
		"":   false,
	} {
		assert.Equal(t, want, IsRules([]byte(text), false), text)
	}
}

func TestRuleFileLimit(t *testing.T) {
	_, err := ReadRules("f", make([]byte, MaxRuleFile+1), &Options{})
	assert.ErrorContains(t, err, "limited to 4 MiB")
}
