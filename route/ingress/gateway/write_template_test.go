package gateway_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/rewrite"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/gateway"
)

func templateEntry(path string, actions ...rewrite.Action) ingress.Entry {
	return entry(route.Pattern{Path: path, Type: route.Template}, actions...)
}

func TestWriteTemplates(t *testing.T) {
	for template, want := range map[string]gateway.PathMatch{
		"/users/{$}":            {Type: "Exact", Value: "/users/"},
		"/v1.0/{id}":            {Type: "RegularExpression", Value: `^/v1\.0/[^/]+$`},
		"/users/{id}/{rest...}": {Type: "RegularExpression", Value: `^/users/[^/]+/.*$`},
		"/files/":               {Type: "RegularExpression", Value: `^/files/.*$`},
	} {
		routes, problems := gateway.Write([]ingress.Entry{templateEntry(template)}, nil)
		require.Len(t, routes, 1, problems)
		assert.Equal(t, want, routes[0].Rules[0].Matches[0].Path)
		assert.Equal(t, want.Type == "Exact", len(problems) == 0, problems)
	}
}

func TestWriteReportsTemplatesAndNegations(t *testing.T) {
	entries := []ingress.Entry{templateEntry("/a/{id"), templateEntry("/a/{id}", rewrite.TrimPathPrefix("/a"))}
	for _, test := range []route.Test{route.NotEquals, route.NotBeginsWith, route.NotMatches} {
		list := []route.Condition{{Name: "a", Test: test, Value: "b"}}
		for _, when := range []route.Conditions{{Headers: list}, {Cookies: list}, {Query: list}} {
			e := templateEntry("/a")
			e.When = when
			entries = append(entries, e)
		}
	}
	for _, e := range entries {
		routes, problems := gateway.Write([]ingress.Entry{e}, nil)
		assert.Empty(t, routes)
		assert.Equal(t, []ingress.Code{gateway.CodeUnsayable}, codes(problems))
	}
}

func TestWriteKeepsATemplateClosed(t *testing.T) {
	closed := templateEntry("/admin/{id}/edit")
	closed.Backends[0].Invalid = true
	closed.When.Headers = []route.Condition{{Name: "Role", Test: route.NotEquals, Value: "admin"}}
	routes, _ := gateway.Write([]ingress.Entry{closed, entry(route.Pattern{Path: "/"})}, nil)
	text := jsonOf(t, routes)
	assert.Contains(t, text, `"^/admin/[^/]+/edit$"`)
	assert.Contains(t, text, `{"type":"PathPrefix","value":"/admin"}`)
	assert.NotContains(t, text, "Role")
}

func TestWriteHidesATemplateWhateverItsNames(t *testing.T) {
	plain := templateEntry("/a/{id}")
	plain.When.Scheme = "http"
	routes, _ := gateway.Write([]ingress.Entry{templateEntry("/a/{name}"), plain}, &gateway.WriteOptions{Sections: map[string]string{"http": "a", "https": "b"}})
	require.Len(t, routes, 2)
	assert.Len(t, routes[0].Rules, 1)
}
