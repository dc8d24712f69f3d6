package dialects_test

import (
	"math/rand/v2"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/rewrite/rewritehttp"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/haproxy"
	"github.com/readdress/readdress/route/ingress/site"
)

func TestSnippetClosesOnlyWhatItCanMatch(t *testing.T) {
	const denyOld = "http-request deny if { path_beg /old }"
	for key, of := range map[string]cluster{"backend-config-snippet=": tech, "config-backend=": community} {
		rewrites := map[string]string{"haproxy": `path-rewrite=/shop(.*) \1`, "haproxy-ingress": "rewrite-target=/"}[of.class]
		checkRules(t, []rule{
			{"on every host of the Service", of, func(c *cluster) {
				c.ingress("blog/ p web", key+"http-request redirect location /new if { path_beg /old }")
				c.ingress("shop/ p web,shop/old/api p api,shop/old/web p web,docs/ p docs")
			}, map[string]string{
				"http://blog/old": "500", "http://blog/": "web", "http://shop/cart": "web", "http://shop/older": "500", "http://shop/%6fld": "500",
				"http://shop/old/web": "500", "http://shop/old/api": "api", "http://docs/old": "docs",
			}, "the requests that it can reject answer 500"},
			{"not what another Service gets", of, func(c *cluster) {
				c.ingress("blog/ p web", key+"http-request deny if { path_beg /old/admin }")
				c.ingress("shop/ p web,shop/old p legacy")
			}, map[string]string{"http://shop/old/admin": "legacy"}, ""},
			{"nor what an expression matches of another Service", of, func(c *cluster) {
				c.ingress("shop/app p web", key+"http-request deny if { path_end .php }")
				c.ingress("shop/ p pages,shop/blog p blog,shop/app/blog p blog,wiki/ p web,wiki/app p web,wiki/blog p blog")
			}, map[string]string{
				"http://shop/app/a.php": "500", "http://shop/app/a": "web", "http://shop/app.php": "pages", "http://shop/blog/a.php": "blog", "http://shop/app/blog/a.php": "blog",
				"http://wiki/a.php": "500", "http://wiki/app/a.php": "500", "http://wiki/blog/a.php": "blog",
			}, ""},
			{"the older form of a redirect", of, func(c *cluster) { c.ingress("shop/ p web", key+"redirect location /new if { path /old }") },
				map[string]string{"http://shop/old": "500", "http://shop/older": "web"}, ""},
			{"under a default backend", of, func(c *cluster) {
				c.ingress("blog/ p web", key+denyOld)
				c.ingress("default web")
			}, map[string]string{"http://any/old": "500", "http://any/new": "web"}, ""},
			{"from the Service", of, func(c *cluster) {
				c.service("web", key+denyOld)
				c.ingress("shop/ p web")
			}, map[string]string{"http://shop/old": "500", "http://shop/cart": "web"}, ""},
			{"all of a path that is rewritten", of, func(c *cluster) {
				c.ingress("blog/ p web", key+denyOld)
				c.ingress("shop/shop p web", rewrites)
			}, map[string]string{"http://shop/shop/old": "500"}, "applies it to all paths of Service web"},
			{"all if another snippet extends the ACL", of, func(c *cluster) {
				c.ingress("blog/ p web", key+"acl gone path_beg /old\nhttp-request deny if gone")
				c.ingress("shop/ p web", key+"acl gone path_beg /cart")
			}, map[string]string{"http://blog/cart": "500", "http://shop/cart": "500"}, ""},
			{"all if the condition has no path", of, func(c *cluster) {
				c.ingress("blog/ p web", key+denyOld+" || { src 192.0.2.1 }")
				c.ingress("shop/ p web")
			}, map[string]string{"http://blog/": "500", "http://shop/cart": "500"}, ""},
		})
	}
	checkRules(t, []rule{{"from the ConfigMap", community, func(c *cluster) {
		c.configMap("config-backend=" + denyOld)
		c.ingress("shop/ p web")
	}, map[string]string{"http://shop/old": "500", "http://shop/cart": "web"}, ""}, {"all if the ConfigMap extends the ACL", tech, func(c *cluster) {
		c.configMap("backend-config-snippet=acl gone path_beg /cart")
		c.ingress("shop/ p web", "backend-config-snippet=acl gone path_beg /old\nhttp-request deny if gone")
	}, map[string]string{"http://shop/cart": "500"}, ""}})
}

func TestRejectionsAreWithinTheBudget(t *testing.T) {
	c := tech
	c.ingress("blog/ p web", "backend-config-snippet=http-request deny if { path "+times(60, "/old#", " ")+" }")
	c.ingress(hosts(100))
	s, problems := c.load(t, 1000)
	assert.Equal(t, []string{"i1"}, blamed(problems, ingress.CodeExpansion))
	assert.Less(t, len(slices.Collect(s.Routes())), 1000+5*101)
	assert.Equal(t, "web", decide(s, "http://h0.shop.example/"))
	assert.Equal(t, "500", decide(s, "http://h99.shop.example/old0"))
}

// A condition is one of HAProxy, with a function that evaluates it.
type condition struct {
	text  string
	holds func(method, host, path string) bool
}

var conditions = []condition{
	{"{ path_beg /a }", func(_, _, path string) bool { return strings.HasPrefix(path, "/a") }},
	{"{ path_beg /a/ }", func(_, _, path string) bool { return strings.HasPrefix(path, "/a/") }},
	{"{ path_beg /a/b }", func(_, _, path string) bool { return strings.HasPrefix(path, "/a/b") }},
	{"{ path /a }", func(_, _, path string) bool { return path == "/a" }},
	{"{ path /a/ / }", func(_, _, path string) bool { return path == "/a/" || path == "/" }},
	{"{ path_beg -i /a/b }", func(_, _, path string) bool { return strings.HasPrefix(strings.ToLower(path), "/a/b") }},
	{"{ path_end c }", func(_, _, path string) bool { return strings.HasSuffix(path, "c") }},
	{"{ path_end -i /b }", func(_, _, path string) bool { return strings.HasSuffix(strings.ToLower(path), "/b") }},
	{"{ path_sub b/ }", func(_, _, path string) bool { return strings.Contains(path, "b/") }},
	{"{ path -i /a/b }", func(_, _, path string) bool { return strings.EqualFold(path, "/a/b") }},
	{"{ path_reg ^/a/b.?c }", func(_, _, path string) bool { return path == "/a/bc" || path == "/a/b/c" }},
	{"{ path_reg -i ^/b|c$ }", func(_, _, path string) bool { return strings.HasPrefix(path, "/b") || strings.HasSuffix(path, "c") }},
	{"{ path_beg /a/b } || { path_end c }", func(_, _, path string) bool { return strings.HasPrefix(path, "/a/b") || strings.HasSuffix(path, "c") }},
	{"{ method POST }", func(method, _, _ string) bool { return method == "POST" }},
	{"METH_POST { path_beg /a/b }", func(method, _, path string) bool { return method == "POST" && strings.HasPrefix(path, "/a/b") }},
	{"{ hdr(host) x.shop alias }", func(_, host, _ string) bool { return host == "x.shop" || host == "alias" }},
}

// randomHAProxy returns a cluster with a snippet for the Service web, on a host of its own.
func randomHAProxy(random *rand.Rand, rule string) cluster {
	pick := func(list ...string) string { return list[random.IntN(len(list))] }
	c, key := tech, "backend-config-snippet="
	extras := []string{"allow-list=10.0.0.0/8", "ssl-redirect=true", "set-host=inner"}
	if random.IntN(2) == 0 {
		c, key = community, "config-backend="
		extras = []string{communityGuard, "server-alias=alias", "path-type=regex", "app-root=/start"}
	}
	for range 1 + random.IntN(4) {
		var parts, annotations []string
		for range 1 + random.IntN(2) {
			host, path := pick("x.shop", "x.shop", "y.shop", "*.shop", ""), pick("/", "/", "/a", "/a/", "/a/b", "/a/b/c", "/A", "/b")
			parts = append(parts, host+path+" "+pick("p", "p", "i", "e")+" "+pick("web", "web", "api"))
			if host != "" && random.IntN(3) == 0 {
				parts = append(parts, "tls "+host)
			}
		}
		if random.IntN(4) == 0 {
			parts = append(parts, "default "+pick("web", "api"))
		}
		if random.IntN(3) == 0 {
			annotations = append(annotations, pick(extras...))
		}
		c.ingress(strings.Join(parts, ","), annotations...)
	}
	c.ingress("own/ p web", key+rule)
	return c
}

const closedInPart = "a closed part of a path"

// reached returns the Service that a request reaches, closedInPart or "".
func reached(s *site.Site, method, url string) string {
	r := httptest.NewRequest(method, url, nil)
	u, _ := rewritehttp.URL(r)
	var d site.Decision
	s.Decide(&d, site.Request{URL: u, Header: rewritehttp.Of(r)}, nil)
	switch {
	case d.Route == nil:
		return ""
	case d.Route.Entry.Closed == haproxy.CodeSnippet && d.Route.Entry.Role == ingress.RoleRejected:
		return closedInPart
	case d.Status != 0, d.Route.Entry.IsClosed():
		return ""
	}
	return d.Forward(0, nil).Backend.Service.Name
}

// The closed part of / matches nothing below /A, so it has no reason to move ahead of that and of /a.
func TestARejectedPartStaysBehindAPathInAnotherCase(t *testing.T) {
	c := tech
	c.ingress("x.shop/A p web,x.shop/a p api,x.shop/ p web")
	c.ingress("own/ p web", "backend-config-snippet=http-request deny if { path_reg ^/a/b.?c }")
	s, _ := dialects.Load(read(t, c.objects...), nil, nil)
	assert.Equal(t, "api", reached(s, "GET", "http://x.shop/a/bc"))
	assert.Equal(t, "web", reached(s, "GET", "http://x.shop/A/b"))
	assert.Empty(t, reached(s, "GET", "http://x.shop/A/bc"), "the Service may take it for /a/bc")
	assert.Equal(t, closedInPart, reached(s, "GET", "http://own/a/bc"))
}

// The closed copies of x.shop's paths move ahead, and must not take the default backend's part with them.
func TestARejectedPartOfADefaultBackendStaysBehindThePaths(t *testing.T) {
	c := tech
	c.ingress("/ p api,x.shop/a/b p web,default web", "set-host=inner")
	c.ingress("x.shop/a/ e api,x.shop/a/b e web", "ssl-redirect=true")
	c.ingress("y.shop/a/b/c i web,/a/ i web", "ssl-redirect=true")
	c.ingress("own/ p web", "backend-config-snippet=http-request deny if { path -i /a/b }")
	s, _ := dialects.Load(read(t, c.objects...), nil, &dialects.Options{Mode: ingress.Compat, Enforce: admitAll})
	assert.Equal(t, "api", reached(s, "GET", "http://z.shop/A/B"))
	assert.NotEqual(t, "web", reached(s, "GET", "https://z.shop/a/b"))
}

// The redirect to https has the expression of the default backend, so a table would try both before the part.
func TestARejectedPartPrecedesItsDefaultBackendOverHTTPS(t *testing.T) {
	c := community
	c.ingress("shop/api p api,tls shop,default web", "config-backend=http-request deny if { path_beg /admin }")
	for _, opts := range profiles {
		s, _ := dialects.Load(read(t, c.objects...), nil, &opts)
		assert.Equal(t, closedInPart, reached(s, "GET", "https://shop/admin"))
		assert.Equal(t, "web", reached(s, "GET", "https://shop/cart"))
		assert.Equal(t, "api", reached(s, "GET", "https://shop/api"))
	}
}

// The other controller's Prefix would come first, if the path with the snippet had no guard.
func TestARejectedPartMovesAheadWithItsGuardedPath(t *testing.T) {
	c := tech
	c.ingress("shop/admin p web")
	c.class, c.prefix = community.class, community.prefix
	c.ingress("shop/admin i web", communityGuard, "config-backend=http-request deny if { path_beg /admin/keys }")
	s, _ := dialects.Load(read(t, c.objects...), nil, &dialects.Options{Enforce: admitAll})
	assert.Equal(t, closedInPart, reached(s, "GET", "http://shop/admin/keys"))
	assert.Equal(t, "web", reached(s, "GET", "http://shop/admin/users"))
}

// The closed copy of /a for http moves ahead with the inherited /a, which passes /a/ on its way.
func TestAGuardedPathKeepsItsRejectedPartBesideItsContent(t *testing.T) {
	c := community
	c.ingress("/a/ p web", communityGuard)
	c.ingress("/a/ i api")
	c.ingress("own/ p web", "config-backend=http-request deny if { path_beg /a/ }")
	s, _ := dialects.Load(read(t, c.objects...), nil, &dialects.Options{Mode: ingress.Compat, RefuseLikeController: true, Enforce: admitAll})
	assert.NotEqual(t, "web", reached(s, "GET", "https://own/a/"))
}

// Over https, shop inherits the paths without a host. Its own / has a higher priority, and is only for http.
func TestASnippetSparesTheInheritedPathsOfAnotherService(t *testing.T) {
	for _, row := range []struct{ inherited, condition, spared, closed string }{
		{"/api p api,/ p web", "{ path_beg /api/old } || { path_end .php }", "https://shop/api/items", "https://shop/a.php"},
		{"/ i web,/ p api", "{ path_beg /a/ }", "https://shop/a/", "http://shop/a/"},
	} {
		c := community
		c.ingress(row.inherited)
		c.ingress("shop/ p web", "config-backend=http-request deny if "+row.condition)
		s, _ := dialects.Load(read(t, c.objects...), nil, &profiles[2])
		assert.Equal(t, "api", reached(s, "GET", row.spared), row.inherited)
		assert.Equal(t, closedInPart, reached(s, "GET", row.closed), row.inherited)
	}
}

// The expression is closed as a whole, and its copy for unknown hosts has the pattern of a default backend.
func TestASecondDefaultBackendStaysUnused(t *testing.T) {
	c := community
	c.ingress("default web")
	c.ingress("shop/ i web,default api", "path-type=regex")
	c.ingress("blog/ p web", "config-backend=http-request deny if { path_beg /admin }")
	s, _ := dialects.Load(read(t, c.objects...), nil, nil)
	assert.NotEqual(t, "api", reached(s, "GET", "http://other/"))
}

// The manual lists this among the paths that stay open.
func TestTheSnippetOfAnIngressThatIsLeftOutClosesNothing(t *testing.T) {
	c := community
	c.ingress("shop/ p web", "http-header-match=X-A: b", "config-backend=http-request deny if { path_beg /admin }")
	c.class = "traefik"
	c.ingress("shop/ p web")
	s, problems := dialects.Load(read(t, c.objects...), nil, nil)
	assert.Equal(t, "web", reached(s, "GET", "http://shop/admin"))
	i := slices.IndexFunc(problems, func(p ingress.Problem) bool { return p.Code == haproxy.CodeSnippet })
	require.GreaterOrEqual(t, i, 0)
	assert.Equal(t, ingress.Error, problems[i].Severity)
	assert.Zero(t, problems[i].Status)
	assert.Contains(t, problems[i].Detail, "another route can forward")
}

// No request that the condition matches reaches the Service, whichever routes lead there. Other
// Services keep their requests, and few of its own are lost.
func TestHeavyNoRejectedRequestReachesTheService(t *testing.T) {
	var matched, spared, lost int
	for seed := range optin.Sample(t, testsize.Of[uint64](t, 600, 10_000)) {
		when, opts := conditions[seed%uint64(len(conditions))], profiles[seed%uint64(len(profiles))]
		opts.Enforce = admitAll
		c := randomHAProxy(testseed.Rand(t, seed, 50), "http-request deny if "+when.text)
		without := randomHAProxy(testseed.Rand(t, seed, 50), "")
		s, problems := dialects.Load(read(t, c.objects...), nil, &opts)
		open, _ := dialects.Load(read(t, without.objects...), nil, &opts)
		require.Empty(t, slices.Concat(blamed(problems, ingress.CodeRewriter), blamed(problems, ingress.CodeBadEntry)), "seed %d", seed)
		text := strings.Join(c.objects, "\n")
		rewritesHost := strings.Contains(when.text, "host") && strings.Contains(text, "set-host")
		// Protect may put guarded paths before others, and the expressions that are closed whole.
		isReordered := strings.Contains(text, "10.0.0.0/8") || strings.Contains(text, "regex")
		// A host outside spec.tls then has routes for http alone, which a part for both schemes does not spare.
		hasOneScheme := opts.RefuseLikeController && strings.Contains(text, `"tls"`)
		for _, way := range []string{"GET http://", "GET https://", "POST http://", "POST https://"} {
			method, scheme, _ := strings.Cut(way, " ")
			for _, host := range []string{"x.shop", "y.shop", "z.shop", "alias", "unknown", "own"} {
				for path := range strings.FieldsSeq("/ /a /a/ /ab /a/b /a/bc /a/b/c /A/B /A /b /b/c /c") {
					url := scheme + host + path
					got, was := reached(s, method, url), reached(open, method, url)
					switch {
					case when.holds(method, host, path) && !rewritesHost:
						require.NotEqual(t, "web", got, "seed %d: %s %s with %s in\n%s", seed, method, url, when.text, text)
						matched++
					case got == was, got == "" && when.holds(method, host, strings.ToLower(path)): // another spelling
						spared++
					default:
						lost++
					}
					if was == "api" && !isReordered && !hasOneScheme {
						require.NotEqual(t, closedInPart, got, "seed %d: %s %s with %s in\n%s", seed, method, url, when.text, text)
					}
				}
			}
		}
	}
	t.Log(matched, "matched,", spared, "spared,", lost, "lost")
	assert.Less(t, 25*lost, spared)
}
