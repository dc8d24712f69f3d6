package bfe_test

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/bfe"
)

func TestWriteTemplates(t *testing.T) {
	for _, c := range []struct{ template, want string }{
		{"/a/{$}", `req_path_in("/a/", false)`},
		{"/a/{rest...}", `req_path_prefix_in("/a/", false)`},
		{"/a/{id}", "req_path_regmatch(`^/a/[^/]+\\z`)"},
	} {
		file, problems := bfe.Write([]ingress.Entry{entry("", c.template, route.Template, rewrite.StripPathSegments(1))}, nil)
		assert.Contains(t, string(file), strconv.Quote(c.want))
		assert.Contains(t, string(file), `["/a"]`)
		assert.Len(t, problems, strings.Count(c.want, "regmatch"))
		for _, p := range problems {
			assert.Equal(t, bfe.CodeDecoded, p.Code)
		}
	}
}

func TestWriteNegations(t *testing.T) {
	on := func(test route.Test, value string) []route.Condition {
		return []route.Condition{{Name: "A", Test: test, Value: value}}
	}
	for want, when := range map[string]route.Conditions{
		`!(req_header_value_in("A", "b", false))`:                               {Headers: on(route.NotEquals, "b")},
		`!(req_cookie_value_prefix_in("A", "b", false))`:                        {Cookies: on(route.NotBeginsWith, "b")},
		`!(req_query_value_regmatch("A", "^(?:b*)$") && req_query_key_in("A"))`: {Query: on(route.NotMatches, "b*")},
	} {
		file, problems := bfe.Write([]ingress.Entry{{When: when}}, nil)
		assert.Contains(t, string(file), strconv.Quote(want))
		assert.Empty(t, problems)
	}
	_, problems := bfe.Write([]ingress.Entry{{When: route.Conditions{Headers: on(route.NotEquals, "")}}}, nil)
	require.Len(t, problems, 1)
	assert.Equal(t, bfe.CodeCond, problems[0].Code)
}
