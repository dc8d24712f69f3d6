package readdresscaddy_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestValidateReportsLines(t *testing.T) {
	out, err := validate(t, "Caddyfile", `http://127.0.0.1:0 {
	readdress {
		trim_path_prefix /fine
		strip_prefix /api
		set_query a
		rewrite_path ( /x
		host_from_path_prefix
		set_query from {host}
		keep_response yes
		allowed_hosts
		strip_path_segments one
		set_path /a/../b
		add_path_prefix /{tenant}
		last host_from_path_prefix
		rewrite_path_template /{id} /{host}/{id}
		set_path /${tenant}
		rewrite_url /{tenant}/ {tenant}.internal/
	}
}`)
	require.Error(t, err)
	for _, want := range []string{
		"4: strip_prefix: .*unknown action",
		"5: set_query: .*takes 2",
		"6: rewrite_path: .*missing closing",
		"7: host_from_path_prefix: add allowed_hosts",
		"8: set_query: placeholder {http.request.host} is unsupported",
		"9: keep_response: write it without",
		"10: allowed_hosts: write one or more",
		"11: strip_path_segments: .*whole number",
		"12: set_path: .*dot-segment",
		"13: add_path_prefix: placeholder {tenant} is unsupported",
		"14: last: add allowed_hosts",
		`15: rewrite_path_template: .*unknown parameter .*{host}`,
		"16: set_path: placeholder {tenant} is unsupported",
		"17: rewrite_url: add allowed_hosts",
	} {
		assert.Regexp(t, "Caddyfile:"+want, out)
	}
	assert.NotContains(t, out, "Caddyfile:3")

	out, err = validate(t, "Caddyfile", "http://127.0.0.1:0\nreaddress allowed_hosts a/b\n")
	require.Error(t, err)
	assert.Contains(t, out, "Caddyfile:2: allowed_hosts: ")
}

func TestOtherBracesAreNotPlaceholders(t *testing.T) {
	out, err := validate(t, "Caddyfile", `http://127.0.0.1:0 {
	readdress rewrite_path ^/(\p{L}{2,3})\P{Lu}\x{61} /${1}
	readdress set_query filter {"a":1}
}`)
	assert.NoError(t, err, out)
}

func withHandler(handler string) string {
	return `{"apps": {"http": {"servers": {"s": {"routes": [{"handle": [` + handler + `]}]}}}}}`
}

func TestValidateJSON(t *testing.T) {
	for rule, want := range map[string]string{
		`{"action": {"stripPrefix": "/a"}}`:               "rule 1 .*unknown action",
		`{"action": {"setPort": "x"}}`:                    "rule 1 .*SetPort: port",
		`{"action": {"setPath": "/"}, "hook": "Forward"}`: "rule 1 .*hook Forward is unsupported",
		`{"action": {"setPath": "/{http.request.host}"}}`: "rule 1 .*placeholder",
		`{"action": {"hostFromPathPrefix": true}}`:        "rule 1 .*add allowed_hosts",
	} {
		out, err := validate(t, "caddy.json", withHandler(`{"handler": "readdress", "rules": [{"action": {"dropQuery": true}}, `+rule+`]}`))
		assert.Error(t, err)
		assert.Regexp(t, want, out)
	}
}

func TestReadmeIsValid(t *testing.T) {
	readme, err := os.ReadFile("README.md")
	require.NoError(t, err)
	block := func(language string) string {
		_, rest, found := strings.Cut(string(readme), "```"+language+"\n")
		require.True(t, found, language)
		text, _, _ := strings.Cut(rest, "```")
		return text
	}
	for name, text := range map[string]string{"Caddyfile": block("caddyfile"), "caddy.json": withHandler(block("json"))} {
		out, err := validate(t, name, text)
		assert.NoError(t, err, out)
	}
}

func TestASuspiciousRuleIsOnlyAWarning(t *testing.T) {
	out, err := validate(t, "Caddyfile", "http://127.0.0.1:0 {\n\treaddress {\n\t\tkeep_query true\n\t}\n}\n")
	require.NoError(t, err, out)
	assert.Regexp(t, `(?i)warn.*is not a switch`, out)
}
