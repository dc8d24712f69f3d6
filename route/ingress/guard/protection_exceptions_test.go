package guard_test

// This file tests which open templates and expressions are exceptions to a guard.

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyAnExpressionThatSpellsAGuardedPathIsAnException(t *testing.T) {
	for _, c := range []struct {
		guarded, guardedType, open, openType, url string
		want                                      int
	}{
		{"/admin", "Prefix", `/(api|admin)/health`, "RegexFirst", "/admin/health", 200},
		{"/admin", "Prefix", `/(admin|api)/health`, "RegexFirst", "/admin/health", 200},
		{"/admin", "Prefix", `/(?i)(api|ADMIN)/health`, "RegexFirst", "/admin/health", 200},
		{"/admin", "Prefix", `/(x|admin/health|.*\.php)`, "RegexFirst", "/admin/x.php", 200},
		{"/admin", "TextPrefix", `/(api|admin)/health`, "RegexFirst", "/admin/health", 200},
		{"/(?i)admin(/|$)", "Regex", `/(api|Admin)/health`, "RegexFirst", "/Admin/health", 200},
		{"/v2", "Prefix", `/(v1|v2)/health`, "RegexFirst", "/v2/health", 200},
		{"/api/admin", "Prefix", `/[^/]+/admin/health`, "RegexFirst", "/api/admin/health", 200},
		{"/api/admin", "Prefix", `/{any}/admin/health`, "Template", "/api/admin/health", 200},
		{"/a.b", "Prefix", `/(x|a.b)/health`, "RegexFirst", "/a.b/health", 200},
		{"/a%2Fb", "Prefix", `/(x|a%2fb)/health`, "RegexFirst", "/a%2Fb/health", 200},

		{"/user", "Prefix", `/(?P<username>[^/]+)/[^/]+\.json$`, "RegexFirst", "/user/7.json", 403},
		{"/user", "Prefix", `/[^/]+/user`, "RegexFirst", "/user/user", 403},
		{"/user", "Prefix", `/[user]+/x`, "RegexFirst", "/user/x", 403},
		{"/user", "Prefix", `/(users|[a-z]+)/x`, "RegexFirst", "/user/x", 403},
		{"/user", "Prefix", `/(superuser|[a-z]+)/x`, "RegexFirst", "/user/x", 403},
		{"/user", "Prefix", `/(USER|[a-z]+)/x`, "RegexFirst", "/user/x", 403},
		{"/user", "Prefix", `/{username}/x`, "Template", "/user/x", 403},
		{"/user", "TextPrefix", `/(users|[a-z]+)/x`, "RegexFirst", "/user/x", 403},
		{"/user(/|$)", "Regex", `/(users|[a-z]+)/x`, "RegexFirst", "/user/x", 403},
		{"/user/{id}/keys", "Template", `/(?P<user>[^/]+)/[0-9]+/`, "RegexFirst", "/user/7/keys", 403},
		{"/api/user", "Prefix", `/(user|[a-z]+)/[^/]+/x`, "RegexFirst", "/api/user/x", 403},
		{"/a", "Prefix", `/[^/]+/x`, "RegexFirst", "/a/x", 403},
		{"/v1", "Prefix", `/v[12]/health`, "RegexFirst", "/v1/health", 403},
		{"/admin", "Prefix", `/ad(apt|min)/health`, "RegexFirst", "/admin/health", 403},
	} {
		file := fmt.Sprintf(`[{path: '%s', path_type: %s, priority: 1, upstream: "x:1"}, {path: '%s', path_type: %s, upstream: "x:1", policies: [%s]}]`,
			c.open, c.openType, c.guarded, c.guardedType, onlyOffice)
		r := serveFile(t, file)
		assert.Equal(t, c.want, r.get(outsider, c.url).Code, file)
		assert.Equal(t, 200, r.get(insider, c.url).Code, file)
	}
}

func TestGuardedExpressionThatHappensToContainAGuardedPath(t *testing.T) {
	const file = `
- {path: '/(?P<username>[^/]+)/x', path_type: RegexFirst, upstream: "x:1", policies: [%s]}
- {path: /user, upstream: "x:1", policies: [%s]}`
	r := serveFile(t, fmt.Sprintf(file, loginOfStaff, loginOfStaff+", "+onlyOffice))
	assert.Equal(t, 403, r.get(outsider, "/user/x", "Authorization", ann).Code, "it has only some of the guards")
	r = serveFile(t, fmt.Sprintf(file, `{access: {deny: [198.51.100.0/24]}}`, onlyOffice))
	assert.Equal(t, 403, r.get(outsider, "/user/x").Code, "it has another guard")
	r = serveFile(t, fmt.Sprintf(file, onlyOffice, ""))
	assert.Equal(t, 403, r.get(outsider, "/user/x").Code, "it alone has a guard")
}

func TestGuardedPathTakesRequestsFromRoutesToOtherBackends(t *testing.T) {
	const admin = `- {path: /admin, upstream: "web:1", policies: [` + onlyOffice + "]}\n"
	const suffixes = `- {path: '/.*\.php', path_type: RegexFirst, upstream: "web:1"}
- {path: '/.*\.css', path_type: RegexFirst, upstream: "cdn:1"}
`
	for others, want := range map[string]string{
		suffixes: "web:1",
		suffixes + `- {path: '/admin/.*\.css', path_type: RegexFirst, upstream: "cdn:1"}`: "cdn:1",
		`- {path: '/.*\.css', path_type: RegexFirst, upstream: "cdn:1"}`:                  "cdn:1",
		`- {path: '/.*', path_type: RegexFirst, upstream: "cdn:1"}`:                       "web:1",
		`- {path: '/.*', path_type: RegexFirst, priority: 1, upstream: "cdn:1"}`:          "cdn:1",
	} {
		r := serveFile(t, admin+others)
		assert.Equal(t, 200, r.get(insider, "/admin/x.css").Code, others)
		assert.Equal(t, want, r.forwarded.URL.Host, others)
	}
}

func TestExpressionThatCannotMatchAGuardedPathIsNoDetour(t *testing.T) {
	r := serveFile(t, `
- {path: '/(x|users)/y', path_type: RegexFirst, upstream: "x:1"}
- {host: h, path: /user, upstream: "x:1", policies: [`+onlyOffice+`]}`)
	assert.Empty(t, r.Problems)
}

func TestOnlyAMistakenOperatorClosesAGuardedExpression(t *testing.T) {
	const file = `
- {path: '%s', path_type: RegexFirst, upstream: "x:1", policies: [%s]}
- {path: /, upstream: "x:1"}`
	for expr, isClosed := range map[string]bool{
		"/a/:path*": true, "/a/:path+$": true, "/a/:id?": true,
		"/a/:zzz+$": false, "/a/:all?": false, "/a/:google+": false,
		"/a/:tags?": false, "/a/::?before$": false, "/a/items?id=7": false, "/a/(?:path)+": false,
	} {
		r := serveFile(t, fmt.Sprintf(file, expr, onlyOffice))
		assert.Equal(t, isClosed, r.get(outsider, "/a/b").Code == 500, expr)
		assert.Equal(t, isClosed, len(r.Problems) > 0, expr)
	}
}

func TestAGuardedPathWithAMistakeIsRefused(t *testing.T) {
	mistakes := []string{
		`path: "/jobs/{name/cancel", path_type: Template`,
		`path: "/jobs/:name/cancel", path_type: Template`,
		`path: "/jobs/:name/cancel"`,
		`path: "/jobs/{name}/cancel"`,
		`path: "/jobs/<name>/cancel"`,
		`path: "/jobs/<int:id>/cancel", path_type: Template`,
		`path: "/jobs/<name>/cancel", path_type: RegexFirst`,
		`path: "/jobs/<path:rest>", path_type: Exact`,
		`path: "/jobs/*/cancel"`,
		`path: "POST /jobs/{name}/cancel", path_type: Template`,
		`path: " https://h/jobs/{name}/cancel", path_type: Template`,
		`path: "/jobs/*", when: {methods: ["G T"]}`,
		`path: "/jobs/(?!x)[^/]+/cancel", path_type: RegexFirst`,
		`path: "/jobs/(", path_type: Regex, priority: -1`,
	}
	for _, mistake := range mistakes {
		for _, guard := range []string{"upstream: 'x:1', policies: [" + onlyOffice + "]", "response: {status: 403}"} {
			file := fmt.Sprintf("[{path: '/jobs/{name}/{action}', path_type: Template, upstream: 'x:1'}, {upstream: 'y:1'}, {%s, %s}]", mistake, guard)
			assert.Equal(t, []int{500, 500}, serveFile(t, file).statuses("/jobs/7/cancel", "/cart"), file)
		}
	}
}

func TestAngleBracketsAreAMistakeOnlyAsTheParameterOfAGuard(t *testing.T) {
	const guarded = `, policies: [` + onlyOffice + `]`
	for fields, want := range map[string]int{
		`path: "/jobs/<int:id>/cancel"` + guarded:                              500,
		`path: "/jobs/<int:id>/cancel"`:                                        200,
		`path: "/jobs/%3Cid%3E/cancel"` + guarded:                              200,
		`path: "/jobs/(?P<id>[0-9]+)/cancel", path_type: RegexFirst` + guarded: 403,
	} {
		r := serveFile(t, `[{upstream: "x:1"}, {upstream: "x:1", `+fields+`}]`)
		assert.Equal(t, []int{want}, r.statuses("/jobs/7/cancel"), fields)
		assert.Equal(t, want == 500, len(r.Problems) > 0, "%s: %v", fields, r.Problems)
	}
}

func TestAGuardedTemplateThatEndsInAStarIsRefused(t *testing.T) {
	const file = `[{upstream: "x:1"}, {path: "%s", path_type: Template, upstream: "x:1", policies: [` + onlyOffice + `]}]`
	paths := []string{"/admin", "/admin/users", "/administrator", "/shop"}
	assert.Equal(t, []int{500, 500, 500, 500}, serveFile(t, fmt.Sprintf(file, "/admin*")).statuses(paths...))
	assert.Equal(t, []int{200, 200, 200, 200}, serveFile(t, fmt.Sprintf(file, "/admin%2A")).statuses(paths...))
}

// Under a.example, the wildcard's exception is repeated with the guard of that host's root.
func TestARepeatedExceptionLeavesAHostItsOwnRoute(t *testing.T) {
	const others = `
- {host: "*.example", path: /admin, upstream: "x:1", policies: [%[1]s]}
- {host: "*.example", path: /admin/status, upstream: "x:1"}
- {host: a.example, upstream: "x:1", policies: [%[2]s]}
`
	const status = "http://a.example/admin/status"
	r := serveFile(t, fmt.Sprintf(others+`- {host: a.example, path: /admin/status, upstream: "x:1", policies: [%[1]s]}`, onlyOffice, loginOfStaff))
	assert.Equal(t, 403, r.get(outsider, status, "Authorization", ann).Code, "the route keeps its own guard")
	r = serveFile(t, fmt.Sprintf(others+`- {host: a.example, path: /admin/status, upstream: "x:1"}`, onlyOffice, loginOfStaff))
	assert.Equal(t, 200, r.get(outsider, status).Code, "the route stays open")
	r = serveFile(t, fmt.Sprintf(others, onlyOffice, loginOfStaff))
	assert.Equal(t, 401, r.get(outsider, status).Code, "without a route of its own, the root's guard applies")
}
