package site_test

// The notes about entries that answer over http beside a redirect to https.

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/site"
)

const upgrade = `when: {scheme: http}, redirect: {rules: [{action: {setScheme: https}}, {action: {setPort: 8443}}]}`

func TestNotesOnPlainHTTP(t *testing.T) {
	const (
		first  = `priority: 1, ` + upgrade
		app    = `upstream: "a:80"`
		login  = `upstream: "b:80", policies: [{access: {basic: {users: staff}}}]`
		byHost = `repeat the redirect with host: "h"`
		byRank = `give the redirect a higher priority`
	)
	for name, c := range map[string]struct{ entries, want []string }{
		"entries with a host": {
			[]string{first, "host: h, " + app, "host: h, path: /admin, " + login},
			[]string{`^entry 1 .*GET http://h/ is answered over http, although entry 0 .*` + byHost, `^entry 2 .*its login takes passwords.*` + byHost}},
		"no priority":                 {[]string{upgrade, app, "path: /admin, " + login}, []string{`^entry 2 .*login.*` + byRank}},
		"no priority on the host":     {[]string{first, "host: H, " + upgrade, "host: h, path: /a, " + app}, []string{`although entry 1 .*` + byRank}},
		"a host below the wildcard":   {[]string{`host: "*.h", ` + first, "host: a.h, " + app, "host: h, " + app}, []string{`^entry 1 .*host: "a.h"`}},
		"a fixed response":            {[]string{first, "host: h, response: {status: 200}"}, []string{byHost}},
		"conditions":                  {[]string{first, "host: h, when: {methods: [PUT], query: [{name: a, value: b}]}, " + app}, []string{`PUT http://h/\?a=b`}},
		"an expression":               {[]string{upgrade, `path: "/v[0-9]+", path_type: RegexFirst, ` + app}, []string{byRank}},
		"a pattern":                   {[]string{`redirect: {pattern: "^http:", template: "https:"}, ` + app, "path: /a, " + app}, []string{`^entry 1 .*repeat the redirect with when: {scheme: http} and`}},
		"only some methods":           {[]string{`when: {scheme: http, methods: [GET]}, redirect: {location: "https://h/"}`, login}, []string{`POST .*remove methods`}},
		"a fixed location":            {[]string{`when: {scheme: http}, redirect: {location: "https://$host$request_uri"}`, "host: h, " + app}, []string{byHost}},
		"one path of every host":      {[]string{"path: /a, " + first, "host: h, " + app}, []string{`GET http://h/a `}},
		"one path below a priority":   {[]string{"host: h, path: /a, " + upgrade, "host: h, priority: 1, " + app}, []string{`GET http://h/a `}},
		"a login that asks for http":  {[]string{upgrade, "path: /a, when: {scheme: http}, " + login}, []string{`login`}},
		"the remedy for a host":       {[]string{first, "host: h, " + first, "host: h, path: /a, " + login}, nil},
		"the remedy for the priority": {[]string{first, app, "path: /a, " + login}, nil},
		"another host":                {[]string{"host: h, " + first, "host: other, " + app, app}, nil},
		"another path":                {[]string{"path: /a, " + first, app}, nil},
		"only https":                  {[]string{first, "host: h, when: {scheme: https}, " + login}, nil},
		"meant for http":              {[]string{upgrade, "path: /.well-known, when: {scheme: http}, " + app}, nil},
		"advice for both schemes":     {[]string{upgrade, "path: /healthz, " + app}, []string{`if for both schemes, add a copy`}},
		"the remedy for both":         {[]string{upgrade, "path: /healthz, " + app, "path: /healthz, when: {scheme: http}, " + app}, nil},
		"another redirect":            {[]string{upgrade, "path: /a, redirect: {location: /b}"}, nil},
		"a site that has moved":       {[]string{`redirect: {rules: [{action: {setScheme: https}}, {action: {setHost: h}}]}`, "host: h, " + app}, nil},
		"a dialect's entry":           {[]string{first, "source: {kind: Ingress, name: a}, host: h, " + app}, nil},
	} {
		entries := make([]ingress.Entry, len(c.entries))
		for i, text := range c.entries {
			require.NoError(t, yaml.Unmarshal([]byte("{"+text+"}"), &entries[i]), name)
		}
		for _, opts := range []*site.Options{nil, enforcesAll} {
			var got []string
			_, problems := site.New(entries, opts)
			for _, p := range problems {
				if p.Code == ingress.CodePlainHTTP {
					assert.Equal(t, ingress.Note, p.Severity, name)
					got = append(got, p.Detail)
				}
			}
			require.Len(t, got, len(c.want), name)
			for i, want := range c.want {
				assert.Regexp(t, want, got[i], name)
			}
		}
	}
}

func TestWorkOfTheCheckForPlainHTTP(t *testing.T) {
	cost.NewCounter(t).Linear("hosts and redirects", 100, func(n int) func() {
		var file string
		for i := range n {
			file += fmt.Sprintf("- {path: /p%d, %s}\n- {host: h%[1]d, %[3]s}\n", i, upgrade, pool)
		}
		var entries []ingress.Entry
		require.NoError(t, yaml.Unmarshal([]byte(file), &entries))
		return func() { site.New(entries, nil) }
	})
}
