package redirect_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/assert"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/rewrite/redirect"
)

var decoders = map[string]func([]byte, any) error{"JSON": json.Unmarshal, "YAML": yaml.Unmarshal}

func TestOtherFormsOfARule(t *testing.T) {
	for text, want := range map[string]redirect.Rule{
		`{"Scheme": "HTTPS", "status": "302", "dropQuery": "true"}`: {Scheme: "https", Status: 302, DropQuery: true},
		`{"scheme": "FTP", "dropQuery": "false", "to": "301"}`:      {Scheme: "FTP", To: "301"},
		`{"unless": "^/a|^/b", "query": "(?:^|&)a=1"}`:              {Unless: []string{"^/a|^/b"}, Query: []string{"(?:^|&)a=1"}},
		`{"unless": "/a", "query": "\\bp="}`:                        {Unless: []string{"/a"}, Query: []string{`\bp=`}},
	} {
		for name, unmarshal := range decoders {
			var got redirect.Rule
			assert.NoError(t, unmarshal([]byte(text), &got), "%s: %s", name, text)
			assert.Equal(t, want, got, "%s: %s", name, text)
		}
	}
}

func TestAFormThatCanMeanTwoThingsIsRefused(t *testing.T) {
	for text, want := range map[string]string{
		`{"unless": "^/a, ^/b"}`:                               "an item of its own",
		`{"unless": "^/a,^/b"}`:                                "an item of its own",
		`{"unless": "^/a;^/b"}`:                                "an item of its own",
		`{"unless": "^/a\n^/b"}`:                               "an item of its own",
		`{"unless": ""}`:                                       "an item of its own",
		`{"unless": {"path": "^/a"}}`:                          "write a list",
		`{"query": "a=1"}`:                                     `["(?:^|&)a=1(?:&|$)"]`,
		`{"unless": "^/a", "unless": "^/b"}`:                   "unless",
		`{"unless": "^/a", "Unless": ["^/b"]}`:                 "unless is written twice",
		`{"query": ["^a"], "Query": "^b"}`:                     "query is written twice",
		`{"scheme": "HTTP", "query": ["^a"], "Query": ["^b"]}`: "query is written twice",
		`{"status": "410", "headers": {"A": "b", "A": "c"}}`:   `"A"`,
		`{"status": "0301"}`:                                   "without a leading zero",
		`{"status": "301.0"}`:                                  "whole number",
		`{"status": ""}`:                                       "whole number",
		`{"status": "301", "too": "/a"}`:                       "did you mean to?",
		`{"dropQuery": "token"}`:                               "true drops the whole query",
		`{"dropQuery": "1"}`:                                   "true drops the whole query",
	} {
		for name, unmarshal := range decoders {
			got := redirect.Rule{To: "/kept"}
			assert.ErrorContains(t, unmarshal([]byte(text), &got), want, "%s: %s", name, text)
			assert.Equal(t, redirect.Rule{To: "/kept"}, got, "%s: %s", name, text)
		}
	}
}
