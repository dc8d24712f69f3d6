package dialects_test

import (
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/readdress/readdress/internal/test/cost"
	"github.com/readdress/readdress/internal/test/optin"
	"github.com/readdress/readdress/internal/test/testseed"
	"github.com/readdress/readdress/internal/test/testsize"
	"github.com/readdress/readdress/route/ingress"
	"github.com/readdress/readdress/route/ingress/contour"
	"github.com/readdress/readdress/route/ingress/dialects"
	"github.com/readdress/readdress/route/ingress/gateway"
	"github.com/readdress/readdress/route/ingress/site"
)

// smallBudget keeps the tests quick that exceed it.
const smallBudget = 10_000

// load loads c in Compat mode, where the Ingresses of a host affect each other most.
func (c *cluster) load(t *testing.T, budget int) (*site.Site, []ingress.Problem) {
	return dialects.Load(read(t, c.objects...), nil, &dialects.Options{Mode: ingress.Compat, Enforce: admitAll, RouteBudget: budget})
}

// blamed returns the names of the objects that have an error with the code.
func blamed(problems []ingress.Problem, code ingress.Code) (names []string) {
	for _, p := range problems {
		if p.Code == code && p.Severity == ingress.Error {
			names = append(names, p.Source.Name)
		}
	}
	return names
}

func TestHeavyProductsOfNginxAreBounded(t *testing.T)  { checkProducts(t, nginxProducts) }
func TestHeavyProductsOfOthersAreBounded(t *testing.T) { checkProducts(t, otherProducts) }
func TestHeavyProductsOfCRDsAreBounded(t *testing.T)   { checkProducts(t, crdProducts) }

// checkProducts holds routes and memory to a constant, plus a multiple of the input.
func checkProducts(t *testing.T, products []product) {
	optin.Heavy.Require(t)
	random := testseed.Rand(t, 43, 1)
	for _, p := range products {
		n := 800 + random.IntN(testsize.Of(t, 200, 3000))
		t.Run(p.of.class+"/"+p.name, func(t *testing.T) {
			p.set(&p.of, n)
			size := len(strings.Join(p.of.objects, ""))
			p.of.objects = append(p.of.objects, `{kind: Ingress, metadata: {name: bystander, namespace: other}, spec: {ingressClassName: nginx, rules: [
  {host: other.test, http: {paths: [{path: /, pathType: Prefix, backend: {service: {name: app, port: {number: 80}}}}]}}]}}`)
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			s, problems := p.of.load(t, smallBudget)
			runtime.ReadMemStats(&after)

			assert.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(200<<20+1000*size), "bytes allocated")
			assert.Less(t, len(slices.Collect(s.Routes())), 12_000+6*n, "routes")
			if p.code == "" {
				assert.Empty(t, blamed(problems, ingress.CodeExpansion))
			} else {
				assert.NotEmpty(t, blamed(problems, p.code))
			}
			assert.Equal(t, "app", decide(s, "http://other.test/"))
		})
	}
}

// Both counts grow, so that their product would take a hundred times the work.
func TestWorkIsLinearInAliasesAndPaths(t *testing.T) {
	cost.NewCounter(t).Linear("Load", 100, func(n int) func() {
		random := testseed.Rand(t, 43, 2)
		var objects []string
		for _, c := range []cluster{ingressNginx, community, kongProxy} {
			c.objects = objects
			list := times(n/35, "a#."+c.class, ",")
			c.ingress(times(n+random.IntN(n/10), c.class+".example/p# p web", ","), "server-alias="+list, "host-aliases="+list)
			objects = c.objects
		}
		set := read(t, objects...)
		return func() { dialects.Load(set, nil, &dialects.Options{RouteBudget: smallBudget}) }
	})
}

func TestLargeObjectsOfRealUsersAreServed(t *testing.T) {
	testsize.SkipRace(t)
	c := ingressNginx
	c.ingress(paths(40)+",tls shop.example", "server-alias="+aliases(100), "force-ssl-redirect=true", "upstream-vhost=web.internal")
	c.ingress(times(3000, "big.example/p# p web", ",")+",tls big.example", "enable-cors=true", "configuration-snippet="+times(15, "add_header X-# value;", "\n"))
	c.gateway("g", 2)
	c.custom("HTTPRoute", "r", fullRoute(`{"name":"g"}`, `"backendRefs":[{"name":"web","port":80},{"name":"web","port":81}]`))
	s, problems := c.load(t, 0)
	assert.Empty(t, slices.Concat(blamed(problems, ingress.CodeExpansion), blamed(problems, gateway.CodeLimit)))
	assert.Equal(t, "web as web.internal", decide(s, "https://a99.example/p39"))
	assert.Equal(t, "web +cors", decide(s, "https://big.example/p2999"))
	assert.Equal(t, "web", decide(s, "http://h15.shop.example/q63"))
}

func TestExcessOpensNothingAndSparesOthers(t *testing.T) {
	testsize.SkipRace(t)
	const (
		nginxGuard = "allowlist-source-range=10.0.0.0/8"
		toApp      = `"services":[{"name":"app","port":80}]`
	)
	for _, c := range []struct {
		name    string
		of      cluster
		set     func(*cluster)
		code    ingress.Code
		blamed  string
		answers map[string]string
	}{
		{"its own aliases, which a wildcard covers", ingressNginx, func(c *cluster) {
			c.ingress(paths(200), "server-alias="+aliases(100), nginxGuard)
			c.ingress("*.example/ p web")
		}, ingress.CodeExpansion, "i0", map[string]string{"shop.example/p199": "web", "a0.example/p0": "500", "a99.example/p199": "500", "b.example/p0": "web"}},
		{"aliases in place of a host", kongProxy, func(c *cluster) {
			c.ingress(times(400, "/p# p web", ","), "host-aliases="+aliases(32), "plugins=login")
			c.ingress("a0.example/ p web")
		}, ingress.CodeExpansion, "i0", map[string]string{"a0.example/p0": "500", "a0.example/p399": "500"}},
		{"aliases that would cover only the first paths", ingressNginx, func(c *cluster) {
			c.ingress("shop.example/ p other,"+paths(70), "server-alias="+aliases(100), "force-ssl-redirect=true")
		}, ingress.CodeExpansion, "i0", map[string]string{"shop.example/p69": "web", "a0.example/p0": "404", "a0.example/p69": "404"}},
		{"another's aliases", ingressNginx, func(c *cluster) {
			c.ingress("shop.example/ p other", "server-alias="+aliases(100))
			c.ingress(paths(200))
			c.ingress("shop.example/late p late")
		}, ingress.CodeExpansion, "i1", map[string]string{"shop.example/p199": "web", "a0.example/": "other", "a0.example/late": "late"}},
		{"guards under another's aliases", community, func(c *cluster) {
			c.ingress("shop.example/ p web", "server-alias="+aliases(64))
			c.ingress(paths(200), communityGuard)
		}, ingress.CodeExpansion, "i1", map[string]string{"a0.example/p0": "500", "a63.example/p199": "500", "a0.example/": "web"}},
		{"conditions", ingressNginx, func(c *cluster) {
			c.ingress("shop.example/ p other")
			c.ingress(paths(200), "configuration-snippet="+times(90, "if ($http_x = v#) { return 403; }", "\n"))
		}, ingress.CodeExpansion, "i1", map[string]string{"shop.example/p0": "500", "shop.example/p199": "500", "shop.example/": "other"}},
		{"blocks", ingressNginx, func(c *cluster) {
			c.ingress(times(200, "h#.example/own p web", ","), "server-snippet="+times(90, "location /b# { return 403; }", "\n"))
			c.ingress("h0.example/ p other,h199.example/ p other")
		}, ingress.CodeExpansion, "i0", map[string]string{"h0.example/b0": "403", "h0.example/": "other", "h199.example/b0": "500"}},
		{"listeners whose guarded paths can be closed", ingressNginx, func(c *cluster) {
			c.gateway("g", 3)
			c.custom("HTTPRoute", "open", `"parentRefs":[{"name":"g"}],"hostnames":["h0.shop.example"],"rules":[{`+toWeb+`}]`)
			c.gateway("g2", 3)
			c.custom("HTTPRoute", "r", fullRoute(`{"name":"g"},{"name":"g2"}`, someGuard+toWeb))
			c.ingress("h1.shop.example/ p web")
		}, gateway.CodeLimit, "r", map[string]string{"h0.shop.example/q63": "500", "h0.shop.example/": "web", "h1.shop.example/p0": "500", "h1.shop.example/": "web"}},
		{"too many listeners for that", cluster{}, func(c *cluster) {
			c.gateway("g", 64)
			c.custom("HTTPRoute", "open", `"parentRefs":[{"name":"g"}],"hostnames":["h0.shop.example"],"rules":[{`+toWeb+`}]`)
			c.custom("HTTPRoute", "r", fullRoute(`{"name":"g"}`, someGuard+toWeb))
			c.custom("HTTPRoute", "theirs", `"parentRefs":[{"name":"g","namespace":"default"}],"hostnames":["other.test"],"rules":[{`+toWeb+`}]`)
			c.objects[0] = strings.ReplaceAll(c.objects[0], `"port"`, `"allowedRoutes":{"namespaces":{"from":"All"}},"port"`)
			c.objects[3] = strings.Replace(c.objects[3], `"theirs"`, `"theirs","namespace":"other"`, 1)
		}, gateway.CodeLimit, "r", map[string]string{"h0.shop.example/q63": "500", "other.test/": "web"}},
		{"includes", cluster{}, func(c *cluster) {
			tests := times(60, `{"header":{"name":"x-#","notpresent":true}}`, ",")
			c.custom("HTTPProxy", "root", `"virtualhost":{"fqdn":"shop.example"},"routes":[{`+toApp+`}],"includes":[
  {"name":"large","conditions":[{"prefix":"/a"},`+tests+`]},{"name":"small","conditions":[{"prefix":"/b"}]}]`)
			c.custom("HTTPProxy", "large", `"routes":[`+times(300, `{"conditions":[{"prefix":"/p#"}],"ipAllowPolicy":[{"cidr":"10.0.0.0/8","source":"Peer"}],`+toApp+`}`, ",")+`]`)
			c.custom("HTTPProxy", "small", `"routes":[{"services":[{"name":"small","port":80}]}]`)
		}, contour.CodeLimit, "root", map[string]string{"shop.example/a/p0": "500", "shop.example/b": "small", "shop.example/": "app"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.set(&c.of)
			s, problems := c.of.load(t, smallBudget)
			assert.Equal(t, []string{c.blamed}, blamed(problems, c.code))
			scheme := "https://"
			if c.code == gateway.CodeLimit {
				scheme = "http://" // as its listeners have
			}
			for request, want := range c.answers {
				assert.Equal(t, want, decide(s, scheme+request), request)
			}
		})
	}
}

// A Middleware is decoded for each Ingress and filter that names it.
func TestLargeMiddlewareIsNotReadForEver(t *testing.T) {
	testsize.SkipRace(t)
	c := traefikProxy
	c.custom("Middleware", "m", `"compress":{"excludedContentTypes":["`+strings.Repeat("v", 1<<20)+`"]}`)
	for i := range 30 {
		c.ingress(fmt.Sprintf("shop.example/p%d p web", 10+i), "router.middlewares=default-m@kubernetescrd")
		c.custom("HTTPRoute", fmt.Sprint("r", 10+i), fmt.Sprintf(`"hostnames":["r%d.example"],`, 10+i)+
			`"rules":[{"filters":[{"type":"ExtensionRef","extensionRef":{"group":"traefik.io","kind":"Middleware","name":"m"}}],`+toWeb+`}]`)
	}
	s, problems := c.load(t, 20_000) // half of which is for reading
	require.NotEmpty(t, blamed(problems, ingress.CodeExpansion))
	assert.Equal(t, "web", decide(s, "http://shop.example/p10"))
	assert.Equal(t, "web", decide(s, "http://r10.example/"))
	assert.Equal(t, "500", decide(s, "http://r39.example/"))
	assert.Equal(t, "500", decide(s, "http://shop.example/p14"), "its Ingress is the last by name")
}

func TestHostsWithoutPathsAreBounded(t *testing.T) {
	testsize.SkipRace(t)
	c := ingressNginx
	c.ingress("h9999.example/ p web")
	c.objects = append(c.objects, `{kind: Ingress, metadata: {name: z, annotations: {nginx.ingress.kubernetes.io/from-to-www-redirect: "true",
  nginx.ingress.kubernetes.io/server-snippet: "location /admin { return 403; }"}},
  spec: {ingressClassName: nginx, defaultBackend: {service: {name: app, port: {number: 80}}}, rules: [`+times(10_000, "{host: h#.example}", ",")+`]}}`)
	s, problems := c.load(t, smallBudget)
	assert.Equal(t, []string{"z"}, blamed(problems, ingress.CodeExpansion))
	assert.Less(t, len(slices.Collect(s.Routes())), smallBudget+20, "four hosts are free")
	assert.Equal(t, "app", decide(s, "http://h0.example/"))
	assert.Equal(t, "403", decide(s, "http://h9999.example/admin"), "it has paths, so it keeps its guard")
}
