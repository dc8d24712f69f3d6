package guard_test

// This file tests protection (see protection_test.go) where a request comes under another host than
// the route that gets it.

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/manifests"
	"github.com/readdress/readdress/route/ingress/site"
	"github.com/readdress/readdress/route/ingress/sitehttp"
)

// rejected returns the manifest of a guarded Ingress with an invalid annotation.
func rejected(host, path string) string {
	return object{name: "guarded", host: host, path: path, annotations: []string{officeOnly, "unquoted: false"}}.String()
}

// unread returns the manifest of a guarded Ingress that no dialect reads.
func unread(host, path string) string {
	return object{name: "guarded", class: "alb", host: host, path: path, annotations: []string{"alb.ingress.kubernetes.io/auth-type: oidc"}}.String()
}

// droppedStatuses returns what the problems about unserved paths say that those answer.
func droppedStatuses(problems []ingress.Problem) (statuses []int) {
	for _, p := range problems {
		if p.Code == ingress.CodeDropped && p.Severity == ingress.Warning {
			statuses = append(statuses, p.Status)
		}
	}
	return statuses
}

func TestUnservedGuardedPathDoesNotFallToAWiderHost(t *testing.T) {
	wildcard := object{host: "*.h"}.String()
	php := object{host: "*.h", path: `/.*\.php`, regex: true, annotations: []string{prefix + "use-regex: 'true'"}}.String()
	for name, c := range map[string]struct {
		host, path string // of the guarded Ingress
		others     []string
		want       map[string]int
	}{
		"a whole host": {"a.h", "/", []string{wildcard}, map[string]int{"http://a.h/": 500, "https://A.H.:8/x": 500, "http://b.h/x": 200}},
		"one path": {"a.h", "/admin", []string{wildcard},
			map[string]int{"http://a.h/admin/x": 500, "http://a.h//admin": 400, "http://a.h/cart": 200, "http://b.h/admin": 200}},
		"a path with an escape": {"a.h", "/%40a", []string{wildcard}, map[string]int{"http://a.h/%40a": 500, "http://a.h/@a": 500, "http://b.h/@a": 200}},
		"a rule without a host": {"a.h", "/", []string{object{host: "-"}.String()}, map[string]int{"http://a.h/x": 500, "http://b.h/x": 200}},
		"a guard on a wildcard": {"*.h", "/", []string{object{host: "-"}.String()},
			map[string]int{"http://a.h/x": 500, "http://a.b.h/x": 200, "http://other/x": 200}},
		"an expression":        {"a.h", "/", []string{php}, map[string]int{"http://a.h/x.php": 500, "http://b.h/x.php": 200}},
		"a more specific path": {"a.h", "/admin", []string{object{host: "*.h", path: "/admin/pub"}.String()}, map[string]int{"http://a.h/admin/pub": 500}},
		"an HTTPRoute": {"a.h", "/admin", []string{object{class: "HTTPRoute", host: "*.h"}.String(), object{name: "pub", host: "a.h", path: "/admin/pub"}.String()},
			map[string]int{"http://a.h/admin": 500, "http://a.h/admin/pub": 200, "http://a.h/cart": 200, "http://b.h/admin": 200}},
		"an HTTPProxy": {"a.h", "/admin", []string{object{class: "HTTPProxy", host: "*.h"}.String()},
			map[string]int{"http://a.h/admin": 500, "http://a.h/cart": 200, "http://b.h/admin": 200}},
		"a path that the host inherits": {"a.h", "/admin",
			[]string{object{class: "haproxy-ingress", host: "*.h", path: "/admin/pub"}.String(), object{name: "own", class: "haproxy-ingress", host: "a.h", path: "/cart"}.String()},
			map[string]int{"http://a.h/admin/pub": 500, "http://a.h/cart": 200, "http://b.h/admin/pub": 200}},
	} {
		for _, unserved := range []string{rejected(c.host, c.path), unread(c.host, c.path)} {
			p := newProxy()
			p.opts.Mode = ingress.Compat
			p.apply(t, append(c.others, unserved)...)
			for url, want := range c.want {
				assert.Equal(t, want, p.get(outsider, url).Code, "%s: %s beside\n%s", name, url, unserved)
			}
			assert.Contains(t, droppedStatuses(p.problems), 500, name)
		}
	}
}

func TestDefaultBackendAndAliasOfAnUnservedIngressAreClosed(t *testing.T) {
	wildcard := object{host: "*.h"}.String()
	for _, unserved := range []string{rejected("a.h", "/api"), unread("a.h", "/api")} {
		withDefault := strings.TrimSuffix(unserved, "}") + "defaultBackend: {service: {name: web, port: {number: 80}}}}"
		p := newProxy().apply(t, wildcard, withDefault)
		assert.Equal(t, []int{500, 500, 200}, p.statuses("http://a.h/api", "http://a.h/users", "http://b.h/users"), withDefault)
		p.apply(t, wildcard, withDefault, object{name: "own", host: "a.h"}.String())
		assert.Equal(t, []int{500, 200}, p.statuses("http://a.h/api", "http://a.h/users"), "a path comes before a default backend")
	}
	for _, key := range []string{prefix + "server-alias", "haproxy-ingress.github.io/server-alias", "konghq.com/host-aliases"} {
		aliased := object{name: "guarded", host: "corp", path: "/admin", annotations: []string{officeOnly, "unquoted: false", key + ": 'a.h, b.h'"}}
		p := newProxy().apply(t, wildcard, aliased.String())
		assert.Equal(t, []int{500, 500, 200, 200}, p.statuses("http://a.h/admin", "http://b.h/admin", "http://a.h/", "http://c.h/admin"), key)
	}
}

func TestUnservedPrefixIsClosedBesideAnExpressionForItsContent(t *testing.T) {
	content := object{name: "content", path: "/admin/(.*)", regex: true, annotations: []string{officeOnly, prefix + "use-regex: 'true'"}}
	for _, unserved := range []string{rejected("h", "/admin"), unread("h", "/admin")} {
		p := newProxy().apply(t, object{}.String(), content.String(), unserved)
		assert.Equal(t, []int{500, 403, 200}, p.statuses("/admin", "/admin/users", "/cart"), unserved)
		assert.Equal(t, 200, p.get(insider, "/admin/users").Code)
	}
}

func TestWildcardOfARejectedHTTPRouteIsClosedAtAnyDepth(t *testing.T) {
	guarded := object{name: "guarded", class: "HTTPRoute", host: "*.h", more: syntaxes[7].guards[0], annotations: []string{"unquoted: false"}}
	p := newProxy().apply(t, object{host: "-"}.String(), guarded.String())
	assert.Equal(t, []int{500, 500, 200}, p.statuses("http://a.h/", "http://a.b.h/", "http://other/"))
}

func TestUnservedGuardedPathLeavesOtherServicesAlone(t *testing.T) {
	ofCDN := strings.NewReplacer("name: web", "name: cdn", "name: guarded", "name: other").Replace(unread("b.h", "/"))
	for _, class := range []string{"nginx", "HTTPRoute"} {
		wildcard := object{class: class, host: "*.h"}.String()
		static := object{name: "static", class: class, host: "*.h", path: "/static", service: "cdn"}.String()
		p := newProxy().apply(t, wildcard, static, unread("a.h", "/"), ofCDN)
		assert.Equal(t, []int{500, 200, 200, 500}, p.statuses("http://a.h/", "http://a.h/static", "http://b.h/", "http://b.h/static"), class)

		p.apply(t, wildcard, static, unread("a.h", "/static/keys"))
		assert.Equal(t, []int{200, 200}, p.statuses("http://a.h/", "http://a.h/static/keys"), class)
		assert.Empty(t, droppedStatuses(p.problems), "no request for the path would reach its Service")
	}
}

// Comparing all these paths would take more than the limit on work, past which any route counts as a detour.
func TestManyUnservedPathsOfOtherServicesAreNotReported(t *testing.T) {
	var table ingress.Translation
	for i := range 1500 {
		backends := []ingress.Backend{{Service: ingress.Service{Namespace: "shop", Name: "web"}, Upstream: "web:80", Weight: 1}}
		table.Entries = append(table.Entries, ingress.Entry{Pattern: route.Pattern{Host: "*.h", Path: fmt.Sprint("/p", i)}, Backends: backends})
		unserved := ingress.Entry{Pattern: route.Pattern{Host: fmt.Sprintf("a%d.h", i), Path: "/"}, Backends: slices.Clone(backends)}
		unserved.Backends[0].Service.Name = "other"
		unserved.Close(ingress.CodeUnmatched)
		table.Outside = append(table.Outside, unserved)
	}
	table.Protect(nil, nil)
	assert.Empty(t, table.Problems)
}

// The closed path is in the table of HTTPRoutes, and must not stand in the way of the guards of other routes.
func TestUnservedGuardedPathHidesNoOtherGuard(t *testing.T) {
	unserved := object{name: "guarded", class: "HTTPRoute", host: "a.h", path: "/admin", more: syntaxes[7].guards[0], annotations: []string{"unquoted: false"}}.String()
	all := object{name: "all", class: "HTTPRoute", host: "*.h", path: "/admin/pub"}.String()
	proxy := object{name: "proxy", class: "HTTPProxy", host: "a.h", path: "/admin/own", more: syntaxes[8].guards[0]}.String()
	p := newProxy().apply(t, all, proxy, unserved)
	assert.Equal(t, 200, p.get(insider, "http://a.h/admin/own").Code, "a later table")

	keys := object{name: "keys", class: "HTTPRoute", host: "*.h", path: "/admin/keys", more: syntaxes[7].guards[0]}.String()
	p.apply(t, all, keys, object{host: "a.h", path: "/admin/keys"}.String(), unserved)
	assert.Equal(t, 500, p.get(outsider, "http://a.h/admin/keys").Code, "a wider host")
}

// Closing this would break a migration, in which both objects exist for a while.
func TestOpenRouteKeepsTheVeryPathOfAnIngressThatNoDialectReads(t *testing.T) {
	classes := []string{"nginx", "HTTPRoute", "HTTPProxy"}
	for _, own := range classes {
		for _, wider := range classes {
			p := newProxy().apply(t, unread("a.h", "/admin"),
				object{class: own, host: "a.h", path: "/admin"}.String(), object{name: "all", class: wider, host: "*.h"}.String())
			assert.Equal(t, 200, p.get(outsider, "http://a.h/admin").Code, "%s below %s", own, wider)
			assert.Empty(t, droppedStatuses(p.problems), "%s below %s", own, wider)
		}
	}
}

func readObjects(t *testing.T, objects ...string) (*dialects.Objects, *ingress.Cluster) {
	var set manifests.Set
	require.NoError(t, set.Read("test.yaml", strings.NewReader(strings.Join(objects, "\n---\n"))))
	return dialects.ObjectsOf(&set, nil), set.Cluster()
}

func TestOwnSiteOfAGatewayClosesThePathOfARefusedRoute(t *testing.T) {
	const gateway = "kind: Gateway\nmetadata: {name: g}\nspec: {gatewayClassName: c, listeners: [{name: web, port: 80, protocol: HTTP}]}"
	attach := func(o object, listener string) string {
		o.class = "HTTPRoute"
		return strings.Replace(o.String(), "spec: {", "spec: {parentRefs: [{name: g, sectionName: "+listener+"}], ", 1)
	}
	objects, cluster := readObjects(t, gateway,
		attach(object{host: "*.h"}, "web"),
		attach(object{name: "pub", host: "a.h", path: "/admin/pub"}, "web"),
		attach(object{name: "guarded", host: "a.h", path: "/admin", more: syntaxes[7].guards[0]}, "typo"))
	config := objects.Compile(cluster, nil)
	p, g := newProxy(), config.Gateways[0]
	p.handler.(*sitehttp.Handler).Swap(site.Select(g.Match, g.Sites...))
	assert.Equal(t, []int{500, 200, 200, 200}, p.statuses("http://a.h/admin", "http://a.h/admin/pub", "http://a.h/cart", "http://b.h/admin"))
	assert.Equal(t, []int{500}, droppedStatuses(config.Problems))
}

// One table cannot close a path under a host and leave the host's other paths to the wildcard.
func TestDispatchClosesOnlyAWholeHostAndReportsAnyOtherPath(t *testing.T) {
	for path, want := range map[string]struct{ statuses, reported []int }{
		"/":      {[]int{500, 500, 200}, []int{500}},
		"/admin": {[]int{200, 200, 200}, []int{0}},
	} {
		objects, cluster := readObjects(t, object{host: "*.h"}.String(), rejected("a.h", path))
		r := new(rig).use(objects.Dispatch(cluster, nil))
		assert.Equal(t, want.statuses, r.statuses("http://a.h/admin", "http://a.h/cart", "http://b.h/admin"), path)
		assert.Equal(t, want.reported, droppedStatuses(r.Problems), path)
	}
}

func TestDispatchReportsNoPathOfAClosedHostAsOpen(t *testing.T) {
	root := strings.Replace(rejected("a.h", "/"), "guarded", "root", 1)
	objects, cluster := readObjects(t, object{host: "*.h"}.String(), rejected("a.h", "/admin"), root)
	assert.Equal(t, []int{500, 500}, droppedStatuses(objects.Dispatch(cluster, nil).Problems))
}

func TestRouteThatLosesToAGuardIsNoExceptionUnderAnotherHost(t *testing.T) {
	const traefik = "traefik.ingress.kubernetes.io/router."
	expression := object{name: "guarded", class: "traefik", path: "/admin/(.*)", regex: true, annotations: []string{useMiddleware, traefik + "pathmatcher: PathRegexp"}}
	first := object{name: "guarded", class: "traefik", path: "/admin", annotations: []string{useMiddleware, traefik + "priority: '900'"}}
	all := object{name: "all", host: "-"}
	for name, c := range map[string]struct {
		objects []object
		want    map[string]int
	}{
		"an expression comes before a prefix": {[]object{expression, {class: "traefik", path: "/admin"}, all},
			map[string]int{"/admin/x": 403, "/admin": 200, "http://other/admin/x": 500, "http://other/admin": 200}},
		"the open route has an alias": {[]object{first, {path: "/admin/pub", annotations: []string{prefix + "server-alias: alias"}}},
			map[string]int{"/admin/pub": 403, "http://alias/admin/pub": 500}},
		"the alias has only what another exception opens": {
			[]object{{name: "guarded", annotations: []string{officeOnly}}, {name: "pub", path: "/pub"}, {class: "kong", path: "/~/pub/.*", regex: true, annotations: []string{"konghq.com/host-aliases: alias"}}},
			map[string]int{"/pub/x": 200, "http://alias/pub/x": 200, "http://alias/pub": 404, "http://alias/": 404}},
		"the open route is only for https": {
			[]object{{name: "guarded", path: "/admin", annotations: []string{officeOnly}}, {class: "traefik", path: "/admin/pub", annotations: []string{traefik + "tls: 'true'"}}, all},
			map[string]int{"/admin/pub": 403, "https://h/admin/pub": 200, "http://other/admin/pub": 500, "https://other/admin/pub": 200}},
	} {
		objects := []string{middleware("ipAllowList: {sourceRange: [" + office + "]}")}
		for _, o := range c.objects {
			objects = append(objects, o.String())
		}
		p := newProxy()
		p.opts.Mode = ingress.Compat
		p.apply(t, objects...)
		for url, want := range c.want {
			assert.Equal(t, want, p.get(outsider, url).Code, "%s: %s", name, url)
		}
	}
}

func TestDuplicateThatGetsNoRequestsIsNoExceptionUnderAnotherHost(t *testing.T) {
	for first, want := range map[string]int{"x:1": 200, "y:1": 500} {
		r := serveFile(t, `
- {upstream: "x:1"}
- {host: h, path: /admin, upstream: "x:1", policies: [`+onlyOffice+`]}
- {host: h, path: /admin/pub, upstream: "`+first+`"}
- {host: h, path: /admin/pub, upstream: "x:1"}`)
		assert.Equal(t, want, r.get(outsider, "http://other/admin/pub").Code, first)
	}
}

func TestExceptionForOneSchemeDoesNotWidenARouteForTheOther(t *testing.T) {
	r := serveFile(t, `
- {when: {scheme: https}, upstream: "x:1"}
- {host: h, path: /admin, upstream: "x:1", policies: [`+onlyOffice+`]}
- {host: h, path: /admin/pub, when: {scheme: http}, upstream: "x:1"}`)
	assert.Equal(t, []int{200, 500, 500}, r.statuses("http://h/admin/pub", "http://other/admin/pub", "https://other/admin/pub"))
}

func TestAnExceptionIsCopiedOnlyToARouteThatMatchesAllOfIt(t *testing.T) {
	const (
		php  = `- {path: '/.*\.php$', path_type: Regex, upstream: "x:1"}`
		post = `- {when: {methods: [POST]}, upstream: "x:1"}`
		all  = `- {upstream: "x:1"}`
	)
	for hostless, want := range map[string]int{php: 500, post: 500, all: 200, php + "\n" + all: 200, post + "\n" + all: 200} {
		r := serveFile(t, hostless+`
- {host: h, path: /admin, upstream: "x:1", policies: [`+onlyOffice+`]}
- {host: h, path: /admin/status, upstream: "x:1"}`)
		got := r.statuses("http://h/admin/status/env", "http://other/admin/status/env", "http://other/admin/status/a.php", "http://other/admin/a.php")
		assert.Equal(t, []int{200, want, want, 500}, got, hostless)
	}
}

// guardWithLogo is the host of the example in docs/gateway/policies.md.
const guardWithLogo = `
- {host: h, path: /admin, upstream: "x:1", policies: [` + onlyOffice + `]}
- {host: h, path: /admin/logo, upstream: "x:1"}`

func TestUnderAnotherHostAnExceptionHasTheLimitsAndRewritesOfTheBroadRoute(t *testing.T) {
	r := serveFile(t, `- {upstream: "x:1", rules: [{action: {addPathPrefix: /v2}}], policies: [`+perHour(1)+`]}`+guardWithLogo)
	require.Equal(t, 200, r.get(outsider, "http://other/admin/logo").Code)
	assert.Equal(t, "/v2/admin/logo", r.forwarded.URL.Path)
	assert.Equal(t, 429, r.get(outsider, "http://other/admin/logo").Code)
}

func TestANarrowRouteOpensAnExceptionUnderAnotherHostAndNothingElse(t *testing.T) {
	const (
		broad  = `- {path: '/.*\.php', path_type: Regex, upstream: "x:1"}` + "\n"
		narrow = `- {path: '/admin/logo/.*\.php', path_type: Regex, upstream: "x:1"}`
	)
	targets := []string{"http://other/admin/logo/a.php", "http://other/admin/a.php", "http://other/admin/logo/a.png"}
	assert.Equal(t, []int{500, 500, 500}, serveFile(t, broad+guardWithLogo).statuses(targets...))
	assert.Equal(t, []int{200, 500, 500}, serveFile(t, broad+narrow+guardWithLogo).statuses(targets...))
}

// The routes of the host h have random types and priorities. What a guard gets there is not forwarded
// under an unknown host, and what an open route gets there is, if the route without a host matches all of that
// route. No guard publishes a path that the route without a host does not match.
func TestExceptionsHoldUnderAnotherHostAsUnderTheirOwn(t *testing.T) {
	paths := []string{
		"path: /admin", "path: /admin/pub", "path: /admin/pub/keys", "path: /admin/pub/keys, path_type: Exact",
		"path: '/admin/.*', path_type: RegexFirst", "path: '/admin/pub/.*', path_type: RegexFirst", "path: '/admin/pub/.*', path_type: Regex",
		"path: '/.*/keys', path_type: RegexFirst", "path: '/admin/{a}/keys', path_type: Template",
	}
	refused, served := 0, 0
	for seed := range uint64(400) {
		rnd := testseed.Rand(t, seed, 3)
		onlyPHP := rnd.IntN(2) == 0
		file := "- {upstream: 'x:1'}\n"
		if onlyPHP {
			file = `- {path: '/.*\.php', path_type: Regex, upstream: 'x:1'}` + "\n"
		}
		var used []string
		for range 2 + rnd.IntN(3) {
			path := pick(rnd, paths...)
			if !slices.Contains(used, path) {
				file += fmt.Sprintf("- {host: h, %s, priority: %d, upstream: 'x:1', policies: [%s]}\n", path, pick(rnd, 0, 0, 1), pick(rnd, "", onlyOffice))
			}
			used = append(used, path)
		}
		r := serveFile(t, file)
		for target := range strings.FieldsSeq("/admin /admin/x.php /admin/pub /admin/pub/x.php /admin/pub/keys /admin/pub/keys/x.php") {
			own, other := r.get(outsider, target).Code, r.get(outsider, "http://other"+target).Code
			switch {
			case own == 403, onlyPHP && !strings.HasSuffix(target, ".php"):
				require.NotEqual(t, 200, other, "seed %d: %s in\n%s", seed, target, file)
				refused++
			case own == 200 && !onlyPHP:
				require.Equal(t, 200, other, "seed %d: %s in\n%s", seed, target, file)
				served++
			}
		}
	}
	assert.Greater(t, min(refused, served), 200, "too few requests were checked for the test to mean much")
}
