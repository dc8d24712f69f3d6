package engine

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/decode/document"
)

func TestRuleFileEncodings(t *testing.T) {
	const text = "[\n  {\"action\": {\"trimPathPrefix\": \"/a/*\"}}\n]\n"
	for name, data := range map[string]string{
		"byte-order mark": "\ufeff" + text,
		"CRLF":            strings.ReplaceAll(text, "\n", "\r\n"),
		"CR":              strings.ReplaceAll(text, "\n", "\r"),
		"UTF-16":          "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00",
	} {
		assert.Equal(t, Rules, FormatOf([]byte(data), false), name)
		f, err := ReadRules("f", []byte(data), &Options{})
		require.NoError(t, err, name)
		findings := f.Lint()
		require.Len(t, findings, 1, name)
		assert.Equal(t, "f:2:3", findings[0].Position.String(), name)
	}
}

func TestFormatOf(t *testing.T) {
	for text, want := range map[string]Format{
		`[{"action": {"deleteQuery": ["kind", "apiVersion", "metadata", "path"]}}]`: Rules,
		"// a comment\n[{\"action\": ":                                  Rules,
		"# upstream: a\n---\n- action: {setPath: /a}":                   Rules,
		`[{"source": {"kind": "Ingress"}, "upstream": "a:80"}]`:         Entries,
		"- path: /a\n  rules: [{action: {setPath: /a}}]":                Entries,
		"- op: add\n  path: /spec":                                      Manifests,
		"- apiVersion: v1\n  spec: {path: /a}":                          Manifests,
		`[{"spec": {"action": "DENY"}, "kind": "AuthorizationPolicy"}]`: Manifests,
		"---\nkind: AuthorizationPolicy\nspec: {action: DENY}":          Manifests,
		"rules:\n- action: {setPath: /a}":                               Rules,
		"- setPath: /a":                                                 Rules,
		"path: /a\nupstream: a:80":                                      Entries,
		`[{"action": {"setQuery": ["q", "the path: /a"]}}]`:             Rules,
		"[]": Manifests,
		"":   Manifests,
	} {
		assert.Equal(t, want, FormatOf([]byte(text), false), text)
	}
}

func TestListFileLimit(t *testing.T) {
	data := make([]byte, document.MaxSize+1)
	_, err := ReadRules("f", data, &Options{})
	assert.ErrorContains(t, err, "f: the file is larger than 256 MiB")
	_, err = ReadEntries("f", data, &Options{})
	assert.ErrorContains(t, err, "f: the file is larger than 256 MiB")
}
