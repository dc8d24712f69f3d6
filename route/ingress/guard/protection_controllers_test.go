package guard_test

// This file tests protection (see protection_test.go) against the way in which Kong and Contour
// choose a route. If the real controller would apply a guard to a request, an outsider's request
// must not reach the Service of that guard here either.

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/route/ingress"
)

// A kongRoute is an Ingress of Kong with one path.
type kongRoute struct {
	object
	method, header string // the method and the header that a request must have, or "" for any
	guarded        bool
}

func randomKongRoute(rnd *rand.Rand, name string, guards bool) kongRoute {
	r := kongRoute{method: pick(rnd, "", "", "POST", "GET"), header: pick(rnd, "", "", "x-a", "x-b"), guarded: guards && rnd.IntN(3) == 0,
		name: name, class: "kong", host: pick(rnd, "a.h", "a.h", "*.h", "-"), path: pick(rnd, "/", "/api", "/api/v2"),
		service: pick(rnd, "web", "web", "api"), regex: rnd.IntN(5) == 0,
	}
	if r.method != "" {
		r.annotations = append(r.annotations, "konghq.com/methods: "+r.method)
	}
	if r.header != "" {
		r.annotations = append(r.annotations, "konghq.com/headers."+r.header+": one")
	}
	if r.guarded {
		r.annotations = append(r.annotations, "konghq.com/plugins: login")
	}
	return r
}

func (r kongRoute) String() string {
	if r.regex {
		r.path = "/~" + r.path
	}
	return r.object.String()
}

// priority returns what Kong's get_priority ranks a route by, the most significant first: the
// number of conditions, a host without a wildcard, a header, an expression, the prefix's length.
func (r kongRoute) priority() []int {
	count := func(facts ...bool) (n int) {
		for _, fact := range facts {
			if fact {
				n++
			}
		}
		return n
	}
	length := len(r.path)
	if r.regex {
		length = 0
	}
	return []int{count(r.host != "-", r.method != "", r.header != ""), count(r.host == "a.h"), count(r.header != ""), count(r.regex), length}
}

// kongChoice returns the route that Kong gives a request for a.h, unless there is none or a tie.
func kongChoice(routes []kongRoute, method, header, path string) (best kongRoute, ok bool) {
	routes = slices.DeleteFunc(slices.Clone(routes), func(r kongRoute) bool {
		meetsConditions := (r.method == "" || r.method == method) && (r.header == "" || r.header == header)
		return !meetsConditions || !strings.HasPrefix(path, r.path)
	})
	slices.SortFunc(routes, func(a, b kongRoute) int { return slices.Compare(b.priority(), a.priority()) })
	if len(routes) == 0 || len(routes) > 1 && slices.Equal(routes[0].priority(), routes[1].priority()) {
		return best, false
	}
	return routes[0], true
}

func TestRequestThatKongWouldGuardDoesNotReachTheGuardedService(t *testing.T) {
	refused, predicted := 0, 0
	for seed := range uint64(600) {
		rnd := testseed.Rand(t, seed, 2)
		p, guards := newProxy(), seed%3 > 0
		p.opts.Mode = pick(rnd, ingress.Strict, ingress.Compat)
		var routes []kongRoute
		var objects []string
		for i := range 2 + rnd.IntN(4) {
			routes = append(routes, randomKongRoute(rnd, fmt.Sprint("r", i), guards))
			objects = append(objects, routes[i].String())
		}
		p.apply(t, objects...)
		for range 12 {
			method, header, path := pick(rnd, "GET", "POST"), pick(rnd, "x-a", "x-b", "x-c"), pick(rnd, "/x", "/api/x", "/api/v2/x")
			want, ok := kongChoice(routes, method, header, path)
			req := httptest.NewRequest(method, "http://a.h"+path, nil)
			req.Header.Set(header, "one")
			p.do(req)
			setup := fmt.Sprintf("seed %d, %v: %s %s with %s\n%s", seed, p.opts.Mode, method, path, header, strings.Join(objects, "\n---\n"))
			switch {
			case ok && want.guarded:
				require.NotEqual(t, want.service, p.backend(), setup)
				refused++
			case ok && !guards && p.opts.Mode == ingress.Compat:
				require.Equal(t, want.service, p.backend(), setup)
				predicted++
			}
		}
	}
	assert.Greater(t, min(refused, predicted), 500, "too few requests were checked for the test to mean much")
}

// The guarded /admin has no host, and is for one header. Somebody has opened it on *.h, but only for GET.
func TestOpenRouteWithAConditionOpensOnlyItsOwnRequests(t *testing.T) {
	p := newProxy().apply(t,
		object{name: "admin", class: "kong", host: "-", path: "/admin", annotations: []string{"konghq.com/plugins: login", "konghq.com/headers.x-a: one"}}.String(),
		object{name: "reads", class: "kong", host: "*.h", path: "/admin", annotations: []string{"konghq.com/methods: GET"}}.String(),
		object{name: "all", class: "kong", host: "*.h"}.String())
	for request, want := range map[string]int{"POST /admin/x": 500, "GET /admin/x": 200, "POST /cart": 200} {
		method, path, _ := strings.Cut(request, " ")
		req := httptest.NewRequest(method, "http://a.h"+path, nil)
		req.Header.Set("X-A", "one")
		assert.Equal(t, want, p.do(req).Code, request)
	}
}

// Kong tries the guard before the longer path, which is therefore no exception under a.h either.
func TestOvertakenPathIsNoExceptionUnderAnotherHost(t *testing.T) {
	const posts = "konghq.com/methods: POST"
	p := newProxy().apply(t,
		object{name: "api", class: "kong", host: "*.h", path: "/api", annotations: []string{posts, "konghq.com/headers.x-a: one", "konghq.com/plugins: login"}}.String(),
		object{name: "v2", class: "kong", host: "*.h", path: "/api/v2", annotations: []string{posts}}.String(),
		object{name: "all", class: "kong", host: "a.h"}.String())
	for value, want := range map[string]int{"one": 500, "two": 200} {
		req := httptest.NewRequest("POST", "http://a.h/api/v2", nil)
		req.Header.Set("X-A", value)
		assert.Equal(t, want, p.do(req).Code, value)
	}
}

func TestStrictModeClosesOnlyTheMethodAndServiceThatKongGuards(t *testing.T) {
	writes := object{name: "writes", class: "kong", annotations: []string{"konghq.com/methods: POST", "konghq.com/plugins: login"}}
	p := newProxy().apply(t, writes.String(),
		object{name: "same", class: "kong", path: "/api"}.String(),
		object{name: "other", class: "kong", path: "/api/docs", service: "docs"}.String())
	for request, want := range map[string]int{"POST /api/x": 500, "GET /api/x": 200, "POST /api/docs": 200} {
		method, path, _ := strings.Cut(request, " ")
		assert.Equal(t, want, p.do(httptest.NewRequest(method, "http://h"+path, nil)).Code, request)
	}
}

// randomProxy returns a proxy with a random Mode, Enforce and RefuseLikeController.
func randomProxy(rnd *rand.Rand) *proxy {
	p := newProxy()
	p.opts.Mode, p.opts.Enforce = pick(rnd, ingress.Strict, ingress.Compat), pick(rnd, p.opts.Enforce, nil)
	p.opts.RefuseLikeController = rnd.IntN(2) == 0
	return p
}

func (p *proxy) describe(seed uint64, objects []string) string {
	return fmt.Sprintf("seed %d, %v, enforced: %t, predicting: %t\n%s",
		seed, p.opts.Mode, p.opts.Enforce != nil, p.opts.RefuseLikeController, strings.Join(objects, "\n---\n"))
}

func httpProxy(name, spec string) string {
	return fmt.Sprintf("kind: HTTPProxy\nmetadata: {name: %s}\nspec: {%s}", name, spec)
}

// proxyRoute returns a route of an HTTPProxy as YAML, as in proxyRoute("prefix: /api", "web", "").
// more has further fields of the route.
func proxyRoute(condition, service, more string) string {
	return fmt.Sprintf("{conditions: [{%s}], services: [{name: %s, port: 80}], %s}", condition, service, more)
}

const proxyAllowList = "ipAllowPolicy: [{source: Peer, cidr: " + office + "}]"

// An HTTPProxy guards the whole host a.h, on which Ingresses have paths too. An outsider reaches
// none of their Services, except over http if the guard applies only to https. The Service
// "sorry" belongs to an Ingress for a wider host, and may be reached.
func TestIngressOffersNoWayAroundTheGuardOfAnHTTPProxysHost(t *testing.T) {
	const tls = "tls: {secretName: cert}"
	open := 0
	for seed := range uint64(400) {
		rnd := testseed.Rand(t, seed, 3)
		p := randomProxy(rnd)
		guard := pick(rnd, proxyAllowList, tls+", "+proxyAllowList, tls+", authorization: {extensionRef: {name: sso}}",
			"tls: {secretName: cert, clientValidation: {caSecret: ca}}")
		own := proxyRoute("prefix: "+pick(rnd, "/", "/app"), pick(rnd, "web", "api"), "")
		path := object{name: "path", class: "contour", host: "a.h", path: pick(rnd, "/", "/app", "/app/v2", "/extra"), service: pick(rnd, "web", "extra")}
		path.more = pick(rnd, "", "tls: [{hosts: [a.h], secretName: cert}]")
		solver := object{name: "solver", class: "contour", host: "a.h", path: "/.well-known/acme-challenge/t", service: "solver"}
		objects := []string{httpProxy("root", "virtualhost: {fqdn: a.h, "+guard+"}, routes: ["+own+"]"), path.String(), solver.String()}
		if rnd.IntN(2) == 0 {
			objects = append(objects, object{name: "wider", class: "contour", host: pick(rnd, "*.h", "-"), service: "sorry"}.String())
		} else if own == proxyRoute("prefix: /", "web", "") {
			objects = append(objects, object{name: "wider", class: "contour", host: "*.h", path: "/app/v2"}.String())
		}
		p.apply(t, objects...)
		schemes := []string{"https"}
		if strings.Contains(guard, proxyAllowList) {
			schemes = append(schemes, "http")
		} else {
			p.get(outsider, "http://a.h"+solver.path)
			require.Equal(t, "solver", p.backend(), p.describe(seed, objects))
			open++
		}
		for _, scheme := range schemes {
			for _, target := range []string{"/x", "/app/x", "/app/v2/x", "/extra", solver.path} {
				url := scheme + "://" + pick(rnd, "a.h", "A.H.:8") + respell(rnd, target)
				p.get(outsider, url)
				require.Contains(t, []string{"", "sorry"}, p.backend(), "%s: %s", url, p.describe(seed, objects))
			}
		}
	}
	assert.Greater(t, open, 100)
}

func TestGuardedPathOfAnHTTPProxyThatIsLeftOutIsNotForwarded(t *testing.T) {
	guarded := proxyRoute("prefix: /admin", "web", proxyAllowList)
	child := httpProxy("child", "routes: ["+guarded+"]")
	including := func(name, condition string) string {
		return fmt.Sprintf("includes: [{name: %s, conditions: [%s]}]", name, condition)
	}
	const invalid = "{header: {name: x-a}}"
	// Each way is a reason why the guarded route for /admin may not be served. Its first element is
	// further YAML for the spec of the root HTTPProxy, whose open / leads to the same Service. The
	// other elements are further objects.
	ways := [][]string{
		{including("child", invalid), child},
		{including("child", "{regex: /.*}"), child},
		{including("child", "{header: {name: x-tier, notexact: staff}}"), child},
		{including("child", ""), httpProxy("child", "ingressClassName: internal, routes: ["+guarded+"]")},
		{including("child", ""), httpProxy("child", "virtualhost: {fqdn: other}, routes: ["+guarded+"]")},
		{including("middle", invalid), httpProxy("middle", including("child", "")), child},
		{"", httpProxy("second", "virtualhost: {fqdn: h}, "+including("child", "")), child},
		{"", httpProxy("second", "ingressClassName: internal, virtualhost: {fqdn: h}, routes: ["+guarded+"]")},
		{"", httpProxy("second", "virtualhost: {fqdn: h, tls: {}}, routes: ["+guarded+"]")},
	}
	for seed := range uint64(300) {
		rnd := testseed.Rand(t, seed, 4)
		p, way := randomProxy(rnd), pick(rnd, ways...)
		objects := append([]string{httpProxy("open", "virtualhost: {fqdn: h}, routes: ["+proxyRoute("prefix: /", "web", "")+"], "+way[0])}, way[1:]...)
		if rnd.IntN(2) == 0 {
			objects = append(objects, object{name: "wider", class: pick(rnd, "contour", "nginx"), host: pick(rnd, "h", "-")}.String())
		}
		p.apply(t, objects...)
		for range 4 {
			url := "http://h" + respell(rnd, "/admin/x")
			p.get(outsider, url, "X-Tier", "free")
			require.Empty(t, p.backend(), "%s: %s", url, p.describe(seed, objects))
		}
	}
}

func TestGuardedExpressionOfContourBlocksPrefixesButNotExactPaths(t *testing.T) {
	expression := proxyRoute("regex: /.*", "web", proxyAllowList)
	for _, mode := range []ingress.Mode{ingress.Strict, ingress.Compat} {
		p := newProxy()
		p.opts.Mode = mode
		p.apply(t,
			httpProxy("root", "virtualhost: {fqdn: h}, routes: ["+expression+", "+proxyRoute("prefix: /api", "web", "")+", "+proxyRoute("exact: /health", "web", "")+"]"),
			object{class: "contour", path: "/extra"}.String())
		for target, want := range map[string]string{"/api/x": "", "/extra/x": "", "/health": "web"} {
			p.get(outsider, target)
			assert.Equal(t, want, p.backend(), "%v: %s", mode, target)
		}
	}
}

func TestOpenRouteIsForwardedOnlyIfKongRanksItAboveTheGuardedOne(t *testing.T) {
	const plugins = "konghq.com/plugins: login"
	kong := func(name, host, path, service string, annotations ...string) string {
		return object{name: name, class: "kong", host: host, path: path, service: service, annotations: annotations}.String()
	}
	api := kong("api", "a.h", "/api", "web")
	for name, c := range map[string]struct {
		objects   []string
		url, want string // want is the Service that gets the request, or "" for none
	}{
		"a guarded / with snis outranks an open /api": {
			[]string{api, kong("g", "a.h", "/", "web", plugins, "konghq.com/snis: a.h")}, "https://a.h/api/x", ""},
		"a guarded / with a header outranks an open /api, whatever the letter case of the value": {
			[]string{api, kong("g", "a.h", "/", "web", plugins, "konghq.com/headers.x-a: one")}, "http://a.h/api/x", ""},
		"a guarded Prefix with a regex-priority outranks the same open Exact path": {
			[]string{strings.Replace(api, "Prefix", "Exact", 1), kong("g", "a.h", "/api", "web", plugins, "konghq.com/regex-priority: '5'")}, "http://a.h/api", "",
		},
		"a guarded *.h outranks an open path without a host, even for b.a.h": {
			[]string{kong("any", "-", "/api", "web"), kong("g", "*.h", "/", "web", plugins)}, "http://b.a.h/api", ""},
		"an open path with a host outranks the same guarded path without one": {
			[]string{api, kong("g", "-", "/api", "web", plugins, "konghq.com/methods: GET")}, "http://a.h/api/x", "web",
		},
		"an open / with a host and a method outranks a guarded /api of another Service": {
			[]string{kong("own", "a.h", "/", "api", "konghq.com/methods: GET"), kong("g", "-", "/api", "web", plugins)}, "http://a.h/api/x", "api",
		},
	} {
		for _, mode := range []ingress.Mode{ingress.Strict, ingress.Compat} {
			p := newProxy()
			p.opts.Mode = mode
			p.apply(t, c.objects...).get(outsider, c.url, "X-A", "ONE")
			assert.Equal(t, c.want, p.backend(), "%s in %v", name, mode)
		}
	}
}

// The host a.h has no certificate, so Contour gives its https requests to the guarded HTTPProxy for
// *.h. The open Ingress of a.h must not forward them. b.h has a certificate of its own.
func TestHTTPSForAHostWithoutCertificateDoesNotBypassAGuardedWildcard(t *testing.T) {
	root := httpProxy("root", "virtualhost: {fqdn: '*.h', tls: {secretName: cert}, "+proxyAllowList+"}, routes: ["+proxyRoute("prefix: /", "web", "")+"]")
	for seed := range uint64(20) {
		p := randomProxy(testseed.Rand(t, seed, 5))
		objects := []string{
			root, object{name: "plain", class: "contour", host: "a.h", path: "/api"}.String(),
			object{name: "secure", class: "contour", host: "b.h", path: "/api", more: "tls: [{hosts: [b.h], secretName: cert}]"}.String(),
		}
		p.apply(t, objects...)
		for url, want := range map[string]string{"https://a.h/api": "", "http://a.h/api": "web", "https://b.h/api": "web"} {
			p.get(outsider, url)
			assert.Equal(t, want, p.backend(), "%s: %s", url, p.describe(seed, objects))
		}
	}
}

func TestOpenWildcardIngressGetsNoRequestsOfAGuardedHost(t *testing.T) {
	routes := proxyRoute("regex: /api/v.*", "web", "") + ", " + proxyRoute("prefix: /api", "api", "")
	p := newProxy().apply(t, httpProxy("root", "virtualhost: {fqdn: a.h, "+proxyAllowList+"}, routes: ["+routes+"]"),
		object{class: "contour", host: "*.h", path: "/api/v"}.String())
	assert.Equal(t, 403, p.get(outsider, "http://a.h/api/v/1").Code)
	assert.Equal(t, 200, p.get(outsider, "http://b.h/api/v/1").Code)
}
