package guard_test

// This file tests paths whose hidden ".." leaves the part of a backend that a host publishes.

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
)

func TestDotsDoNotLeaveTheOnlyPublicPath(t *testing.T) {
	for _, c := range []struct {
		mode   ingress.Mode
		dropIn bool
	}{{ingress.Strict, false}, {ingress.Compat, false}, {ingress.Compat, true}} {
		p := newProxy()
		p.opts.Mode, p.opts.DropIn = c.mode, c.dropIn
		p.apply(t, object{path: "/webhook"}.String(), object{name: "staff", host: "staff", path: "/admin", annotations: []string{officeOnly}}.String())
		for _, dots := range []string{"..%2F", "%2e%2E%2f", "..%5C", "..;/", "..;v=1/", "..%3B/", "..;%2F", "a%2F..%2F..%2F", "a;%5C..%5C..%5C"} {
			assert.Equal(t, 400, p.get(outsider, "/webhook/"+dots+"admin").Code, dots)
			assert.Equal(t, 200, p.get(outsider, "/webhook/"+dots+"other").Code, dots)
		}
	}
}

func TestOnlyDotsThatLeadToAGuardAreRefused(t *testing.T) {
	const (
		guarded  = `, policies: [` + onlyOffice + `]`
		webhook  = `{host: h, path: /webhook, upstream: "x:1"`
		template = `{host: h, path: "/webhook/{id}", path_type: Template, upstream: "x:1"}`
		public   = `{host: h, upstream: "x:1", rules: [{action: {addPathPrefix: /public}}]}`
	)
	for _, c := range []struct {
		name, routes, target string
		want                 int
	}{
		{"a fixed response for the other paths", webhook + `}, {host: h, response: {status: 200}}`, "/webhook/..%2Fa", 400},
		{"out of an added prefix", public, "/..%2Fa", 400},
		{"to a route that would add a prefix", webhook + "}, " + public, "/webhook/..%2Fa", 400},
		{"within an added prefix", public, "/b/..%2Fa", 200},
		{"within the public path", webhook + "}", "/webhook/b/..%2Fa", 200},
		{"to another public path", webhook + `}, {host: h, path: /a, upstream: "x:1"}`, "/webhook/..%2Fa", 200},
		{"behind the same guard", webhook + guarded + "}", "/webhook/..%2Fa", 200},
		{"beside another guard", webhook + guarded + `}, {host: staff, path: /b, upstream: "x:1", policies: [` + loginOfStaff + `]}`, "/webhook/..%2Fa", 200},
		{"another backend", `{host: h, path: /webhook, upstream: "y:1"}`, "/webhook/..%2Fa", 200},
		{"an escaped slash", template, "/webhook/a%2Fb", 200},
		{"other dots", template, "/webhook/.%2Fa..b%2F...%2Fc", 200},
	} {
		r := serveFile(t, `[{host: staff, upstream: "x:1"`+guarded+`}, `+c.routes+`]`)
		assert.Equal(t, c.want, r.get(insider, c.target).Code, c.name)
	}
}

func TestASemicolonDoesNotHideABackslash(t *testing.T) {
	r := serveFile(t, `[{upstream: "x:1"}, {path: "/jobs/{id}/cancel", path_type: Template, upstream: "x:1", policies: [`+onlyOffice+`]}]`)
	assert.Equal(t, []int{400, 200}, r.statuses("/jobs/7;%5Ccancel", "/jobs/7;%5Clogs"))
}

// In each random file, a host without a / publishes /p of a backend that another host guards.
func TestHostWithoutARootPublishesNoGuardedPath(t *testing.T) {
	rnd, refused, served := testseed.Rand(t, 1, 107), 0, 0
	for range 100 {
		guarded, added := pick(rnd, "/", "/a/", "/a/b/", "/b/a/"), pick(rnd, "", "", "/b")
		rules := ""
		if added != "" {
			rules = "{action: {addPathPrefix: " + added + "}}"
		}
		file := fmt.Sprintf(`[{host: h, path: /p/, path_type: %s, upstream: "x:1", rules: [%s]},
			{host: staff, path: %s, path_type: %s, upstream: "x:1", policies: [%s]}]`,
			pick(rnd, "Prefix", "TextPrefix", "Regex", "Template"), rules, guarded, pick(rnd, "Prefix", "Regex", "Template"), onlyOffice)
		r := serveFile(t, file)
		isExposed := func(prefix, target string) bool {
			read := asBackendReads(prefix + target)
			return strings.HasPrefix(read, guarded) && !strings.HasPrefix(read, prefix+"/p/")
		}
		for range 40 {
			target, slash := "/p/", pick(rnd, "%2F", "%2f", "%5C")
			for range 1 + rnd.IntN(4) {
				target += pick(rnd, "a", "%61", "b", "p", "..", "..", ".%2e", ".") + slash
			}
			target += "x"
			switch status := r.get(outsider, target).Code; {
			case isExposed(added, target):
				require.Equal(t, 400, status, "%s: %s", target, file)
				refused++
			case !isExposed("", target):
				require.Equal(t, 200, status, "%s: %s", target, file)
				served++
			}
		}
	}
	assert.Greater(t, min(refused, served), 100, "too few requests were checked for the test to mean much")
}
