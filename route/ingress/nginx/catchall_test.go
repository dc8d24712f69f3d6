package nginx_test

// Prefixes in disguise beside an expression that matches every path.

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/nginx"
)

// withRegex returns an Ingress for the host h with such paths, and with one more annotation unless key is empty.
func withRegex(name, key, value string, paths ...string) *ingress.Ingress {
	annotations := values{"use-regex": "true"}
	if key != "" {
		annotations[key] = value
	}
	typed := make([]string, len(paths))
	for i, p := range paths {
		typed[i] = "ImplementationSpecific " + p
	}
	return named(name, "h", annotations, typed...)
}

func TestAPrefixInDisguiseBesideACatchAll(t *testing.T) {
	open := func(name string, paths ...string) *ingress.Ingress { return withRegex(name, "", "", paths...) }
	guarded := func(name string, paths ...string) *ingress.Ingress {
		return withRegex(name, "auth-url", "http://auth/check", paths...)
	}
	prefix := func(name, path string) *ingress.Ingress { return named(name, "h", nil, "Prefix "+path) }
	withClause := withRegex("pages", "configuration-snippet", "if ($http_x = y) { return 302 /y; }", "/?(.*)")
	withServer := func(snippet string) *ingress.Ingress { return withRegex("pages", "server-snippet", snippet, "/?(.*)") }
	type list = []*ingress.Ingress
	for _, c := range []struct {
		name      string
		ingresses list
		path      string
		want      string // the Ingress and the index of its path
	}{
		{"an optional slash", list{open("pages", "/?(.*)"), open("api", "/api/?(.*)")}, "/api/x", "api 0"},
		{"an empty group", list{open("site", "/()(.*)", "/api(/|$)(.*)")}, "/api/x", "site 1"},
		{"other requests", list{open("site", "/()(.*)", "/api(/|$)(.*)")}, "/apix", "site 0"},
		{"two catch-alls", list{open("site", "/?(.*)", "/()(.*)", "/a(/|$)(.*)")}, "/a/x", "site 2"},
		{"shorter as written", list{open("site", "/()(.*)", "/a(.*)")}, "/a/x", "site 0"},
		{"a short Prefix stays behind", list{open("pages", "/?(.*)"), prefix("ops", "/ops")}, "/ops/x", "pages 0"},
		{"a long Prefix stays ahead", list{open("site", "/()(.*)", "/api(/|$)(.*)"), prefix("auth", "/api/auth")}, "/api/auth/x", "auth 0"},
		{"an older Prefix", list{prefix("old", "/api"), open("site", "/()(.*)", "/api(/|$)(.*)")}, "/api/x", "site 1"},
		{"an older spelling", list{open("old", "/api(/.*)?$"), open("site", "/()(.*)", "/api(/|$)(.*)")}, "/api/x", "site 1"},
		{"a default backend", list{withDefault(open("site", "/?(.*)", "/api/?(.*)"), "other")}, "/x", "site 0"},
		{"all but the root", list{open("site", "/(.+)", "/api/?(.*)")}, "/api/x", "site 1"},
		{"no catch-all", list{open("site", "/([a-z]+)", "/api/?(.*)")}, "/api/x", "site 0"},
		{"two segments", list{open("site", "/(.*)/(.*)", "/api(/|$)(.*)")}, "/api/x", "site 0"},
		{"guards of one Ingress", list{guarded("site", "/?(.*)", "/api/?(.*)")}, "/api/x", "site 1"},
		{"guards of two", list{guarded("pages", "/?(.*)"), guarded("api", "/api/?(.*)")}, "/api/x", "pages 0"},
		{"a guarded catch-all", list{guarded("pages", "/?(.*)"), open("api", "/api/?(.*)")}, "/api/x", "pages 0"},
		{"a guarded path behind", list{open("site", "/?(.*)", "/api/?(.*)"), guarded("ops", "/ops(.*)")}, "/api/x", "site 0"},
		{"a guarded path ahead", list{open("site", "/?(.*)", "/api/?(.*)"), guarded("ops", "/operations")}, "/api/x", "site 1"},
		{"a closed path behind", list{open("site", "/?(.*)", "/api/?(.*)"), withRegex("ops", "configuration-snippet", "unknown on;", "/ops(.*)")}, "/api/x", "site 0"},
		{"a block", list{withServer("location /private { deny all; }"), open("api", "/api/?(.*)")}, "/api/x", "pages 0"},
		{"a rewrite of the server", list{withServer("rewrite ^/api/(.*)$ /v2/$1;"), open("api", "/api/?(.*)")}, "/api/x", "pages 0"},
		{"a redirect of the server", list{withServer("rewrite ^/api/(.*)$ /v2/$1 redirect;"), open("api", "/api/?(.*)")}, "/api/x", "pages 0"},
		{"a header of the server", list{withServer("add_header X-A b;"), open("api", "/api/?(.*)")}, "/api/x", "api 0"},
		{"a clause", list{withClause, open("api", "/api/?(.*)")}, "/api/x", "pages 0"},
	} {
		source := serve(t, &nginx.Options{Mode: nginx.Strict}, c.ingresses...).decide(c.path).Route.Entry.Source
		assert.Equal(t, c.want, fmt.Sprint(source.Name, " ", source.Path), c.name)
	}
}

// The paths of other controllers have the priority 0, and their guards have to keep their requests.
func TestAPathThatPassesACatchAllStaysBelowOtherControllers(t *testing.T) {
	const redirect = "rewrite ^/api/old/(.*)$ /api/new/$1 permanent;" // it becomes a route above its path
	for _, in := range []*ingress.Ingress{
		withRegex("site", "", "", "/()(.*)", "/api(/|$)(.*)"),
		withRegex("site", "configuration-snippet", redirect, "/()(.*)", "/api(/|$)(.*)"),
	} {
		entries := serve(t, nil, in).Entries
		assert.NotEmpty(t, entries)
		for _, e := range entries {
			assert.Negative(t, e.Pattern.Priority, "%v", e.Pattern)
		}
	}
}

func TestACatchAllKeepsItsRequestsFromAnotherControllersExpression(t *testing.T) {
	other := ingress.Each("other",
		func(in *ingress.Ingress, c *ingress.Cluster) bool { return c.Claims(in, []string{"other"}, nil) },
		func(in *ingress.Ingress, c *ingress.Cluster) (t ingress.Translation) {
			paths, _ := c.Paths(in)
			pattern := route.Pattern{Host: paths[0].Host, Path: paths[0].Path}
			if paths[0].Type != "Prefix" {
				pattern.Type = route.Regex
			}
			t.Entries = []ingress.Entry{{Source: paths[0].Source, Pattern: pattern, Backends: []ingress.Backend{paths[0].Backend}}}
			return t
		})
	d, err := ingress.NewDispatcher(ingress.Registration{Rewriter: nginx.New(nil)}, ingress.Registration{Rewriter: other})
	require.NoError(t, err)
	for _, c := range []struct{ key, value, host, path, request, want string }{
		{"", "", "h", "ImplementationSpecific /docs/.*", "/docs/x", "site 0"},
		{"auth-url", "http://auth/check", "H", "ImplementationSpecific /docs/.*", "/docs/x", "site 0"},
		{"server-alias", "alias", "alias", "ImplementationSpecific /docs/.*", "/docs/x", "site 0"},
		{"", "", "h", "Prefix /docs", "/api/x", "site 1"},
		{"", "", "elsewhere", "ImplementationSpecific /docs/.*", "/api/x", "site 1"},
	} {
		newer := named("the-other", c.host, nil, c.path)
		newer.ClassName = "other"
		result := d.Dispatch([]*ingress.Ingress{withRegex("site", c.key, c.value, "/?(.*)", "/api/?(.*)"), newer}, nil)
		table, problems := ingress.Build(result.Entries, nil, func(e *ingress.Entry, _ *ingress.Compiled) (string, error) {
			return fmt.Sprint(e.Source.Name, " ", e.Source.Path), nil
		})
		host := "h"
		if c.key == "server-alias" {
			host = c.value
		}
		got, _ := table.Lookup(host, c.request)
		assert.Equal(t, c.want, got, "%+v", c)
		isShadowed := slices.ContainsFunc(problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeShadowed && p.Source.Name == "site" })
		assert.Equal(t, c.want == "site 0", isShadowed, "%+v", c)
	}
}
