package rewriteyaml_test

import (
	"encoding/json"
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/redirect"
	"github.com/readdress/readdress/rewrite/rewriteyaml"
)

// locatedRedirects returns the lines about a file that is a list of redirects.
func locatedRedirects(t *testing.T, file string, unmarshal func([]byte, any) error) []string {
	var rules []redirect.Rule
	require.NoError(t, unmarshal([]byte(file), &rules))
	list, err := redirect.Compile(rules, nil)
	if err == nil {
		err = list.Lint()
	}
	err = rewriteyaml.Locate(err, "f", []byte(file), "")
	require.Error(t, err)
	return strings.Split(err.Error(), "\n")
}

func TestLocateFindsTheFieldOfARedirect(t *testing.T) {
	for file, want := range map[string][]string{
		"# first\n- path: ^/a$\n  To: /b$1\n":                                      {"f:3:3: to: "},
		"\uFEFF---\r\n- path: ^/a$\r\n  status: 302\r\n":                           {"f:3:3: status: "},
		"- to: /b\n  unless:\n  - ^/a\n  - (\n":                                    {"f:4:5: unless[1]: "},
		"- {to: /b, unless: (}":                                                    {"f:1:12: unless[0]: "},
		"- to: /b\n  unlessheaders:\n    A: a\n    '7': (\n":                       {"f:4:5: unlessHeaders[7]: "},
		"- &a {path: (, to: /b}\n- *a\n- {<<: *a, host: b}\n":                      {"f:1:7: path: ", "f:2:3: path: ", "f:3:3: path: "},
		"- path: \"^/a\\n(\"\n  to: /b\n":                                          {"f:1:3: path: "},
		"- {path: ^/a$, to: /b}\n\n- {path: ^/b$, to: /a}\n":                       {`f:1:16: to: the redirects never end, because they loop through "/a" (the rule on line 1), "/b" (the rule on line 3): `},
		"- {path: ^/(.*), to: /x$1}\n":                                             {`f:1:18: to: the redirects from "/" (the rule on line 1) `},
		"- {path: ^/rule 0/, to: /b}\n- {path: ^/rule 0/a$, to: /c}\n":             {`f:2:4: path: "^/rule 0/a$" can never match, because "^/rule 0/" of the rule on line 1 `},
		"[{path: ^/a/, to: /b}, {path: ^/a/b$, to: /c}]":                           {`f:1:25: path: "^/a/b$" can never match, because "^/a/" of the rule on line 1 at column 2 `},
		"- {path: ^/a$, to: /b, scheme: ftp}\n- {path: ^/b$, to: /c, host: 'a b'}": {"f:1:24: scheme: ", "f:2:24: host: "},
	} {
		lines := locatedRedirects(t, file, rewriteyaml.Unmarshal)
		require.Len(t, lines, len(want), "%s\n%q", file, lines)
		for i := range want {
			assert.True(t, strings.HasPrefix(lines[i], want[i]), "%s\n%s", file, lines[i])
		}
	}
}

func TestLocateReadsJSONThatIsNoYAML(t *testing.T) {
	lines := locatedRedirects(t, "[\n\t{\"path\": \"^\\/\\ud83d\\ude00$\",\n\t \"to\": \"\\/$1\"}\n]", json.Unmarshal)
	assert.Regexp(t, `^f:3:3: to: `, lines[0])
}

func TestLocateFindsTheRulesOfAProgram(t *testing.T) {
	file := []byte(`{"other": [], "Rules": [
  {"action": {"lowerPath": true}},
  {"action": {"trimPathPrefix": "/A"}},
  {"action": {"last": {"rewritePathTemplate": ["/", "/home"]}}},
  {"action": {"setPath": "/never"}}
]}`)
	var site struct{ Rules []rewrite.Rule }
	require.NoError(t, json.Unmarshal(file, &site))
	findings := rewrite.MustCompile(site.Rules, nil).Lint()
	err := rewriteyaml.Locate(findings, "f", file, "rules")
	assert.EqualError(t, err, `f:3:3: TrimPathPrefix: prefix[0]: "/A" can never match, because the rule on line 2 has put the path in lower case: write it in lower case
f:5:3: SetPath: can never match, because the rule on line 4 ends the hook for every path: put this rule before it, `+
		`or write {$} after the final slash of the rule on line 4, so that it does not match the paths below`)
	wrapped, _ := errors.AsType[rewrite.RuleErrors](err)
	assert.Equal(t, findings, wrapped)

	for key, data := range map[string][]byte{"other": file, "missing": file, "": file, "rules": []byte("rules: [")} {
		assert.ErrorContains(t, rewriteyaml.Locate(findings, "f", data, key), "f: rule 1: TrimPathPrefix: ", key)
	}
}

func TestLocateLeavesOtherResultsAlone(t *testing.T) {
	assert.NoError(t, rewriteyaml.Locate(nil, "f", nil, ""))
	assert.NoError(t, rewriteyaml.Locate(rewrite.RuleErrors(nil), "f", nil, ""))
	assert.Equal(t, io.EOF, rewriteyaml.Locate(io.EOF, "f", nil, ""))
	_, err := rewrite.Compile(nil, &rewrite.Options{AllowedHosts: []string{"a b"}})
	assert.ErrorContains(t, rewriteyaml.Locate(err, "f", []byte("[]"), ""), "f: options: AllowedHosts[0]: ")
}

func TestLocateListsAHundredErrors(t *testing.T) {
	lines := locatedRedirects(t, strings.Repeat("- {path: (, to: /b}\n", 157), rewriteyaml.Unmarshal)
	require.Len(t, lines, 100)
	assert.Regexp(t, `^f:100:4: path: .* \(and 57 more\)$`, lines[99])
}
