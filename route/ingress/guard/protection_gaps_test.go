package guard_test

// This file tests hosts that have a route of their own for a guarded path, which some requests pass by.

import (
	"fmt"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
)

// The unknown hosts have an /a of their own, but a route to the first entry's server is tried before it.
func TestRouteThatGetsNoRequestsOpensNoPath(t *testing.T) {
	r := serveFile(t, `
- {host: h, path: /a, addresses: ["y:1", "z:1"], policies: [`+loginOfStaff+`]}
- {path: /, priority: 1, upstream: "y:1"}
- {path: /a, upstream: "z:1", policies: [`+onlyOffice+`]}`)
	assert.Equal(t, 500, r.get(outsider, "http://other/a").Code)
	assert.Equal(t, 200, r.get(outsider, "http://other/b").Code)
}

// Each case adds routes of shop.example to a guarded POST /admin of *.example.
func TestOnlyRequestsThatReachTheBroaderRouteAreClosed(t *testing.T) {
	const (
		guarded = `- {host: "*.example", path: /admin, upstream: "web:80", when: {methods: [POST]}, policies: [` + onlyOffice + `]}`
		all     = `path: /, upstream: "web:80"`
		reads   = `path: /admin, upstream: "web:80", when: {methods: [GET]}`
		beta    = `path: /admin, upstream: "web:80", when: {headers: [{name: X-Beta, test: Present}]}`
		stable  = `path: /admin, upstream: "web:80", when: {headers: [{name: x-beta, test: Absent}]}`
	)
	for _, tt := range []struct {
		name   string
		routes []string
		want   map[string]int
		warns  bool
	}{
		{"a method gets past", []string{reads, all}, map[string]int{"POST /admin": 500, "GET /admin": 200, "PUT /admin": 200}, true},
		{"a scheme gets past", []string{`path: /admin, upstream: "web:80", when: {scheme: https}`, all}, map[string]int{"POST /admin": 500}, true},
		{"the broader route takes no POST", []string{reads, all + ", when: {methods: [GET]}"}, map[string]int{"POST /admin": 404}, false},
		{"another backend takes it", []string{reads, `path: /admin, upstream: "writer:80"`, all}, map[string]int{"POST /admin": 200}, false},
		{"an expression takes only a part", []string{reads, `path: '/.*\.php', path_type: Regex, upstream: "web:80"`}, map[string]int{"POST /admin": 404}, false},
		{"two routes take everything", []string{beta, stable, all}, map[string]int{"POST /admin": 200}, false},
		{
			"another backend takes what the broader route does not",
			[]string{reads, all + ", when: {headers: [{name: X-Beta, test: Present}]}", `path: /, upstream: "writer:80"`},
			map[string]int{"POST /admin": 200}, true,
		},
		{
			"the broader route hides open ones",
			[]string{reads, `path: /admin/logo, upstream: "web:80"`, all + ", priority: 1"},
			map[string]int{"POST /admin": 500, "POST /admin/logo": 200}, true,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			file := guarded
			for _, route := range tt.routes {
				file += "\n- {host: shop.example, " + route + "}"
			}
			r := serveFile(t, file)
			warns := slices.ContainsFunc(r.Problems, func(p ingress.Problem) bool { return p.Code == ingress.CodeBypass })
			assert.Equal(t, tt.warns, warns, r.Problems)
			for request, want := range tt.want {
				method, path, _ := strings.Cut(request, " ")
				assert.Equal(t, want, r.do(httptest.NewRequest(method, "http://shop.example"+path, nil)).Code, request)
			}
		})
	}
}

// Comparing each guard with each pair of the host's routes would pass the limit, which closes the host.
func TestManyTenantsDoNotCloseTheHost(t *testing.T) {
	var file strings.Builder
	for i := range 200 {
		tenant := fmt.Sprintf(`upstream: "web:80", when: {headers: [{name: X-Tenant, value: t%d}]}`, i)
		fmt.Fprintf(&file, "- {host: '*.example', path: /admin, %s, policies: [%s]}\n", tenant, onlyOffice)
		fmt.Fprintf(&file, "- {host: shop.example, path: /admin, %s}\n- {host: shop.example, path: /, %[1]s}\n", tenant)
	}
	r := serveFile(t, file.String())
	assert.Empty(t, r.Problems)
	assert.Equal(t, 200, r.get(outsider, "http://shop.example/", "X-Tenant", "t7").Code)
}
