package guard_test

// This file tests hosts that have routes of their own for some alternatives of a guarded expression.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
)

// guardedEverywhere returns a file in which an expression is guarded for all hosts, and h has some routes.
func guardedEverywhere(expr string, routes ...string) string {
	file := fmt.Sprintf("- {path: '%s', path_type: RegexFirst, upstream: 'x:1', policies: [%s]}", expr, onlyOffice)
	for _, route := range routes {
		file += "\n- {host: h, upstream: 'x:1', path: " + route + "}"
	}
	return file
}

func TestOwnRouteOpensOnlyItsAlternative(t *testing.T) {
	for _, c := range []struct{ expr, own, broader, closed string }{
		{`/(admin|metrics)`, "/admin", "/", "/metrics"},
		{`/admin|/metrics$`, "/admin", "/", "/metrics"},
		{`/(?i)(admin|audit)(/|$)(.*)`, "/admin", "/", "/audit/x"},
		{`/admin.*`, "/admin", "/", "/administrator"},
		{`/(?i)admin`, "/admin", "/", "/Admin"},
		{`/v[12]/admin`, "/v1/admin", "/", "/v2/admin"},
		{`/(api/)?admin`, "/admin", "/", "/api/admin"},
		{`/users/\d+`, "/users/0", "/users", "/users/7"},
		{`/(admin|internal/[a-z]+/keys)`, "/admin", "/internal", "/internal/shop/keys"},
	} {
		for login, want := range map[string]int{"": 200, loginOfStaff: 401} {
			r := serveFile(t, guardedEverywhere(c.expr, c.own+", policies: ["+login+"]", c.broader))
			assert.Equal(t, []int{want, 500, 200}, r.statuses(c.own, c.closed, strings.TrimSuffix(c.broader, "/")+"/other"), c)
			assert.Len(t, r.Problems, 1, c)
		}
	}
}

// This is the remedy in docs/gateway/policies.md.
func TestRepeatedGuardCoversWhatAHostLeavesOpen(t *testing.T) {
	for _, c := range []struct{ expr, broader, target string }{
		{`/admin`, "/", "/administrator"},
		{`/(admin|metrics)`, `'/.*\.php', path_type: Regex`, "/metrics/x.php"},
	} {
		before := serveFile(t, guardedEverywhere(c.expr, "/admin", c.broader))
		assert.Equal(t, 200, before.get(outsider, c.target).Code, c)

		repeated := fmt.Sprintf("'%s', path_type: RegexFirst, policies: [%s]", c.expr, onlyOffice)
		after := serveFile(t, guardedEverywhere(c.expr, "/admin", c.broader, repeated))
		assert.Equal(t, 403, after.get(outsider, c.target).Code, c)
	}
}

func TestOwnRoutesForAllAlternativesNeedNoWarning(t *testing.T) {
	for expr, routes := range map[string][]string{
		`/(admin|metrics)`: {"/admin", "/metrics", "/"},
		`/(admin|health)`:  {"'/(health|admin)', path_type: RegexFirst", "/"},
		`/admin(/|$)(.*)`:  {"/admin", "/"},
		`/(admin|status)`:  {"/admin", "'/(health|status)', path_type: RegexFirst", "/"},
		`/(a1|b2)/?$`:      {"/a1, path_type: Exact", "'/(a1|b2)', path_type: Regex"},
		`/admin(/.*)?`:     {"/admin", "/"},
		`/admin/[^/]+$`:    {"'/admin/{id}', path_type: Template", "/"},
	} {
		assert.Empty(t, serveFile(t, guardedEverywhere(expr, routes...)).Problems, expr)
	}
}

func TestClosingOneAlternativeLeavesTheOthersAlone(t *testing.T) {
	file := guardedEverywhere(`/(?i)(admin|api/keys|metrics)`, "/admin", "/api") + "\n- {path: /metrics/pub, upstream: 'x:1'}"
	targets := []string{"/api/KEYS", "/admin", "/metrics", "/metrics/pub"}
	assert.Equal(t, []int{500, 200, 404, 404}, serveFile(t, file).statuses(targets...))
	assert.Equal(t, []int{500, 200, 200, 200}, serveFile(t, file+"\n- {host: h, upstream: 'y:1'}").statuses(targets...))
}

func TestOrderOfAlternativesOpensNothing(t *testing.T) {
	rnd := testseed.Rand(t, 3, 107)
	for range 300 {
		paths := []string{"/admin", "/metrics", "/api/keys", "/api/users", "/internal/v1", "/internal/v2"}
		rnd.Shuffle(len(paths), func(i, j int) { paths[i], paths[j] = paths[j], paths[i] })
		paths = paths[:2+rnd.IntN(4)]
		routes, isOpen := pick(rnd, []string{"/"}, []string{"/api"}, []string{"/internal", "/api"}, []string{"/", "/internal"}), map[string]bool{}
		for _, path := range paths {
			switch rnd.IntN(4) {
			case 0, 1:
				routes, isOpen[path] = append(routes, path), true
			case 2:
				routes = append(routes, path+", when: {methods: [POST]}")
			}
		}
		file := guardedEverywhere(strings.Join(paths, "|"), routes...)
		r := serveFile(t, file)
		for _, path := range paths {
			require.Equal(t, isOpen[path], r.get(outsider, path+"/x").Code == 200, "%s in\n%s", path, file)
		}
	}
}
