package site_test

// The notes about values that are taken literally.

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

// expectNote checks whether an entry has a note, with the given code and key, and that it has no other.
func expectNote(t *testing.T, entry string, noted bool, codeAndKey string) {
	t.Helper()
	var want []string
	if noted {
		want = []string{"note " + codeAndKey}
	}
	assert.Equal(t, want, problemsOf(t, "[{"+entry+"}]", enforcesAll), entry)
}

func TestNotesOnVariablesInFixedText(t *testing.T) {
	for text, noted := range map[string]bool{
		"$request_uri": true, "$uri$is_args$args": true, "$server_name": true, "$http_origin": true, "$upstream_addr": true,
		"{uri}": true, "{?query}": true, "{remote_host}": true, "{http.request.uri}": true, "{labels.1}": true, "?$top=1&a=$host": true,

		"RegExp/$1": false, "RegExp/$1-$9": false, "$metadata?$filter=a": false, "api/$http": false, "$hosting": false,
		"{id}": false, "%7Buri%7D": false, "{path...}": false, "US$": false,
	} {
		for entry, key := range map[string]string{
			`path: /a, path_type: Exact, redirect: {location: "https://a.example/%s"}`: "redirect.location",
			pool + `, request_headers: {A: "%s"}`:                                      "request_headers",
			pool + `, response_headers: [{op: add, name: A, value: "%s"}]`:             "response_headers",
			`backends: [{` + pool + `, request_headers: {A: "%s"}}]`:                   "backends[0].request_headers",
		} {
			expectNote(t, fmt.Sprintf(entry, text), noted, "literal-variable "+key)
		}
	}
	expectNote(t, `source: {kind: Ingress, name: a}, `+pool+`, request_headers: {A: $host}`, false, "")
}

func TestNotesOnPlaceholdersInTemplates(t *testing.T) {
	for text, noted := range map[string]bool{"{uri}": true, "${uri}": false} {
		expectNote(t, pool+`, response_templates: [{name: A, value: "`+text+`"}]`, noted, "literal-variable response_templates[0].value")
		expectNote(t, pool+`, redirect: {pattern: "^.*/old(?P<uri>.*)", template: "/new`+text+`"}`, noted, "literal-variable redirect.template")
	}
}

func TestNotesOnHSTS(t *testing.T) {
	for value, noted := range map[string]bool{
		"true": true, "false": true, "31536000": true, "includeSubDomains": true, "max-age=1y": true, "max-age": true, "'max-age=1, preload'": true,

		"max-age=0": false, `'preload; Max-Age = "60";'`: false, "max-age=31536000; includeSubDomains": false,
	} {
		expectNote(t, pool+", hsts: "+value, noted, "no-effect hsts")
	}
}

func TestNotesOnStripPrefix(t *testing.T) {
	for _, c := range []struct {
		path, pathType  string
		possible, never []string
	}{
		{"/", "Prefix", []string{"/api"}, nil},
		{"/api/v1", "Prefix", []string{"/", "/api", "api/", "/%61pi", "/api/v1/x"}, []string{"true", "/ap", "/v1", "/API", "/api/v10"}},
		{"/café", "Prefix", []string{"/caf%c3%a9", "/café"}, []string{"/cafe"}},
		{"/api/v1", "Exact", []string{"/api", "/api/v1/"}, []string{"/api/v1/x"}},
		{"/api", "TextPrefix", []string{"/api", "/apis/x"}, []string{"/ap"}},
		{"/u/{id}/a", "Template", []string{"/u", "/u/7", "/u/7/a"}, []string{"/v", "/u/7/b", "/u/7/a/b"}},
		{"/u/{rest...}", "Template", []string{"/u/a/b"}, []string{"/a"}},
		{"/(api|app)/v[0-9]+", "Regex", []string{"/api", "/app/v12"}, []string{"/web", "/api/x"}},
		{"/(?i)api$", "RegexFirst", []string{"/api", "/API"}, []string{"/api/x"}},
		{"/caf%C3%A9/.", "Regex", []string{"/café"}, []string{"/cafe"}},
		{"/.*[.]php", "Regex", []string{"/any"}, nil},
	} {
		for i, prefix := range append(c.possible, c.never...) {
			entry := fmt.Sprintf("%s, path: %q, path_type: %s, strip_prefix: %s", pool, c.path, c.pathType, prefix)
			expectNote(t, entry, i >= len(c.possible), "no-effect strip_prefix")
		}
	}
	expectNote(t, pool+`, path: /a, strip_prefix: /b, rules: [{order: -1, action: {addPathPrefix: /b}}]`, false, "")
}

func TestNotesOnCancelledAllowLists(t *testing.T) {
	const next, login = "}}, {access: {", ", any: true, basic: {users: staff}"
	for access, noted := range map[string]bool{
		`allow: [10.0.0.0/8], deny: [0.0.0.0/0]`:                  true,
		`allow: [10.0.0.0/8], deny: [10.128.0.0/9, 10.0.0.0/9]`:   true,
		`allow: [10.0.0.0/8, "2001:db8::/32"], deny: [0.0.0.0/0]`: true,
		`allow: [10.0.0.1], deny: [10.0.0.1]` + login:             true,
		`allow: [10.0.0.1]` + next + `deny: [0.0.0.0/0]`:          true,

		`allow: [10.0.0.0/8], deny: [10.0.0.0/9]`:                false,
		`allow: [10.0.0.1, 10.0.0.9], deny: [10.0.0.1]`:          false,
		`allow: [10.0.0.1], deny: ["::/0"]`:                      false,
		`allow: [10.0.0.1]` + next + `deny: [0.0.0.0/0]` + login: false,
		`deny: [0.0.0.0/0]`:                                      false,
	} {
		expectNote(t, pool+", policies: [{access: {"+access+"}}]", noted, "no-effect policies[0].access.allow")
	}
}

func TestNotesOnTemplatesThatOnlyAdd(t *testing.T) {
	for more, noted := range map[string]bool{
		``: true,
		`request_headers: [{op: add, name: X-Site, value: a}]`: true,
		`request_headers: [{op: remove, name: X-Other}]`:       true,
		`request_headers: [{op: remove, name: x-site}]`:        false,
		`request_headers: {X-Site: a}`:                         false,
		`policies: [{access: {withhold: [X-Site]}}]`:           false,
	} {
		expectNote(t, pool+`, request_templates: [{name: X-Site, value: $host}], `+more, noted, "template-adds request_templates[0]")
	}
}

func TestNoAdviceLetsAClientForgeAForwardingHeader(t *testing.T) {
	const (
		fixed    = `request_headers: {%s: "%s"}`
		template = `request_headers: [{op: remove, name: %s}], request_templates: [{name: %[1]s, value: "%s"}]`
	)
	for _, c := range []struct{ form, header, value, want string }{
		{fixed, "X-Forwarded-For", "$proxy_add_x_forwarded_for", "leave it out, because the proxy sets"},
		{fixed, "x-real-ip", "{remote_host}", "leave it out, because the proxy sets"},
		{fixed, "X-Forwarded-Proto", "$scheme", "leave it out, because the proxy sets"},
		{fixed, "Forwarded", "host=$host, $http_forwarded", "leave it out, and accept it from trusted proxies"},
		{fixed, "X-Original-URI", "$request_uri", "request_templates"},
		{`response_headers: {%s: "%s"}`, "X-Real-IP", "$remote_addr", "response_templates"},

		{template, "X-Forwarded-For", "$proxy_add_x_forwarded_for", "forge the header X-Forwarded-For: leave it out"},
		{template, "X-Real-IP", "${http_cf_connecting_ip}", "forge the header X-Real-IP: leave it out"},
		{template, "X_Forwarded_Proto", "$arg_proto", "forge"},
		{template, "X-Real-IP", "$remote_addr", "^$"},
		{template, "X-Forwarded-Host", "$http_host", "^$"},
		{template, "X-Agent", "$http_user_agent", "^$"},
	} {
		file := "[{" + pool + ", " + fmt.Sprintf(c.form, c.header, c.value) + "}]"
		var entries []ingress.Entry
		require.NoError(t, yaml.Unmarshal([]byte(file), &entries), file)
		_, problems := site.New(entries, nil)
		details := ""
		for _, p := range problems {
			assert.Equal(t, ingress.Note, p.Severity, file)
			details += p.Detail
		}
		assert.Regexp(t, c.want, details, file)
	}
}
