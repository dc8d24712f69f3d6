package route_test

import (
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/match/slip"
	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route"
)

// A request is written as a method, a target and at most one header.
func TestLintNotesRoutesThatNoOrdinaryRequestMatches(t *testing.T) {
	for _, c := range []struct{ wrong, field, advice, mended, hit, miss string }{
		{"host: “h”", "Pattern.Host", "remove the quotes", "host: h, path: /a", "GET /a", "GET /c"},
		{"path: '/a, /b'", "Pattern.Path", "one path here", "path: /a", "GET /a", "GET /c"},
		{"path: '/u/{id};', type: Template", "Pattern.Path", "remove that", "path: '/u/{id}', type: Template", "GET /u/7", "GET /u"},
		{`path: "/a\u00A0"`, "Pattern.Path", "remove that character", "path: /a", "GET /a", "GET /c"},
		{"path: '/a$|/b$ ', type: Regex", "Pattern.Path", "remove that character", "path: /a$|/b$, type: Regex", "GET /b", "GET /c"},
		{"path: /a, methods: ['*']", "When.Methods[0]", "leave out the whole list", "path: /a", "PUT /a", "PUT /b"},
		{"path: /a, methods: [GET, any]", "When.Methods[1]", "leave out the whole list", "path: /a", "PUT /a", "PUT /b"},
		{"methods: ['!GET']", "When.Methods[0]", "list the methods that should match", "methods: [POST, PUT]", "PUT /", "GET /"},
		{"methods: [PUT|DELETE]", "When.Methods[0]", "an item of its own", "methods: [PUT, DELETE]", "PUT /", "GET /"},
		{"headers: [name: X]", "When.Headers[0].Value", "Present if it has to be there", "headers: [{name: X, test: Present}]", "GET / X:1", "GET /"},
		{"cookies: [name: s]", "When.Cookies[0].Value", "Absent if it has to be missing", "cookies: [{name: s, test: Absent}]", "GET /", "GET / Cookie:s=1"},
		{"headers: [{name: X, value: '*'}]", "When.Headers[0].Value", "the test Present", "headers: [{name: X, test: Present}]", "GET / X:1", "GET /"},
		{"query: [{name: k, test: NotEquals, value: '*'}]", "When.Query[0].Value", "the test Absent", "query: [{name: k, test: Absent}]", "GET /", "GET /?k=1"},
		{"headers: [{name: X, value: v*}]", "When.Headers[0].Value", "the test Matches", "headers: [{name: X, test: Matches, value: v.*}]", "GET / X:v2", "GET / X:w"},
		{
			"headers: [{name: Accept, test: NotBeginsWith, value: .*json}]", "When.Headers[0].Value", "the test NotMatches",
			"headers: [{name: Accept, test: NotMatches, value: .*json}]", "GET / Accept:a/html", "GET / Accept:a/json",
		},
		{
			"headers: [{name: X, value: dev}, {name: Y, test: Absent}, {name: x, value: test}]", "When.Headers[2].Value", "an expression such as a|b",
			"headers: [{name: X, test: Matches, value: dev|test}]", "GET / X:test", "GET / X:devtest",
		},
		{"headers: [{name: X, value: “a”}]", "When.Headers[0].Value", "remove the quotes", "headers: [{name: X, value: a}]", "GET / X:a", "GET / X:b"},
		{"query: [name: k=1]", "When.Query[0].Name", "what follows a = as the value", "query: [{name: k, value: '1'}]", "GET /?k=1", "GET /?k"},
		{"query: [name: k%5B=a%20b]", "When.Query[0].Name", "both without escapes", "query: [{name: 'k[', value: a b}]", "GET /?k%5B=a%20b", "GET /?k%5B=a%2520b"},
		{
			"headers: [{name: Origin, value: 'https://*.shop.example'}]", "When.Headers[0].Value", "literal punctuation needs a backslash",
			`headers: [{name: Origin, test: Matches, value: 'https://.*\.shop\.example'}]`, "GET / Origin:https://a.shop.example", "GET / Origin:https://evilshop.example",
		},
		{
			"headers: [{name: X, value: 'staff|*'}]", "When.Headers[0].Value", "literal punctuation needs a backslash",
			`headers: [{name: X, test: Matches, value: 'staff\|.*'}]`, "GET / X:staff|ann", "GET / X:guest",
		},
	} {
		_, err := loadRoute(t, c.wrong)
		findings, _ := err.(route.RouteErrors)
		require.Len(t, findings, 1, c.wrong)
		assert.Equal(t, c.field, findings[0].Field)
		assert.ErrorContains(t, findings[0], c.advice)
		assert.True(t, slip.IsNote(findings[0]), c.wrong)

		table, err := loadRoute(t, c.mended)
		require.NoError(t, err)
		for request, want := range map[string]bool{c.hit: true, c.miss: false} {
			words := strings.Fields(request)
			r := httptest.NewRequest(words[0], words[1], nil)
			for _, header := range words[2:] {
				name, value, _ := strings.Cut(header, ":")
				r.Header.Set(name, value)
			}
			u, _ := rewrite.ParseTarget("http", "h", words[1])
			_, matches := table.Match(&u, rewritehttp.Of(r))
			assert.Equal(t, want, matches, "%s with %s", request, c.mended)
		}
	}
}

func TestLintPassesConditionsThatClientsMeet(t *testing.T) {
	for _, keys := range []string{
		"methods: [GET, PROPFIND, PURGE, M-SEARCH]",
		"headers: [{name: if-match, value: '*'}, {name: If-None-Match, value: '*'}, {name: Accept-Encoding, value: 'gzip, *'}]",
		"headers: [{name: Accept, value: '*/*;q=0.8'}, {name: Accept, test: NotEquals, value: text/*}]",
		`headers: [{name: If-Match, value: '"a"'}, {name: Authorization, test: BeginsWith, value: 'Bearer '}]`,
		"headers: [{name: X, value: a}, {name: x, value: a}, {name: X, test: NotEquals, value: b}, {name: X, test: NotEquals, value: c}]",
		"cookies: [{name: s, value: a}, {name: S, value: b}]",
		"query: [name: debug, {name: 'City, State', value: 'true'}]",
		"path: /Input / Output",
	} {
		_, err := loadRoute(t, keys)
		assert.NoError(t, err, keys)
	}
}
