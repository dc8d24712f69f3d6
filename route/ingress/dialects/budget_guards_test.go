package dialects_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/readdress/readdress/route/ingress"
)

func TestRefusedAliasesCloseOnlyTheirOwnHosts(t *testing.T) {
	var h history
	h.add("shop", ingressNginx, func(c *cluster) {
		c.ingress("public/ p web,a1.example/ p web,a2.example/p7 p web,*.wild/ p web,x.below/ p web")
	})
	h.add("shop", cluster{}, func(c *cluster) { c.custom("HTTPRoute", "r", `"hostnames":["a3.example"],"rules":[{`+toWeb+`}]`) })
	h.add("shop", community, func(c *cluster) {
		c.ingress(times(100, "admin/p# p web", ","), "server-alias="+aliases(30)+",a.wild,*.below", communityGuard)
	})
	s, problems := h.load(t, 1000)
	assert.Len(t, overBudget(problems), 1)
	for request, want := range map[string]string{
		"admin/p7": "web", "public/p7": "web", "a1.example/": "web", "a1.example/p99": "500", "a2.example/p7": "500",
		"a3.example/p99": "500", "a.wild/p99": "500", "x.below/p99": "500", "a0.example/p0": "404",
	} {
		assert.Equal(t, want, decide(s, "http://"+request), request)
	}
}

func TestRefusedHTTPRoutesOpenNoGuard(t *testing.T) {
	var h history
	h.add("shop", cluster{}, func(c *cluster) {
		c.custom("HTTPRoute", "open", `"hostnames":["h15.shop.example"],"rules":[{"matches":[{},{"path":{"value":"/q62"}}],`+toWeb+`}]`)
		c.custom("HTTPRoute", "guarded", fullRoute("", someGuard+toWeb))
	})
	h.add("shop", ingressNginx, func(c *cluster) { c.ingress("h14.shop.example/ p web") })
	s, problems := h.load(t, 100)
	assert.Len(t, overBudget(problems), 1)
	for _, request := range []string{"h15.shop.example/p0", "h15.shop.example/q62", "h15.shop.example/q63", "h14.shop.example/p0", "h14.shop.example/q63"} {
		assert.Equal(t, "500", decide(s, "http://"+request), request)
	}
}

// Each request would be guarded if the budget were larger, and an open route to the same Service lies behind it.
func TestRefusedHostsDoNotFallToAnOpenRoute(t *testing.T) {
	const denyAdmin = "server-snippet=location /admin { deny all; }\n"
	tenAliases := "server-alias=" + times(10, "a#.wild", ",")
	for name, set := range map[string]func(c *cluster){
		"a denied location stays closed under aliases that exceed the budget": func(c *cluster) {
			c.ingress("*.wild/ p web")
			c.ingress("shop/ p web", tenAliases, denyAdmin)
		},
		"a guarded path stays closed under the refused aliases of another Ingress": func(c *cluster) {
			c.ingress("*.wild/ p web")
			c.ingress("shop/ p web", tenAliases)
			c.ingress("shop/admin p web", officeGuard)
		},
		"a longer path of the wildcard does not open a refused alias": func(c *cluster) {
			c.ingress("*.wild/admin p web")
			c.ingress("shop/ p web", tenAliases, officeGuard)
		},
		"the refused locations of a wildcard stay closed on a host below it": func(c *cluster) {
			c.ingress("a3.wild/ p web")
			c.ingress("*.wild/ p web", denyAdmin+times(20, "location /b# { return 403; }", "\n"))
		},
		"a guarded default backend stays closed on refused hosts without paths": func(c *cluster) {
			c.ingress("*.wild/ p web")
			c.ingress("default web", officeGuard)
			last := &c.objects[len(c.objects)-1]
			*last = strings.Replace(*last, `"rules":[]`, `"rules":[`+times(20, `{"host":"b#.wild"}`, ",")+`,{"host":"a3.wild"}]`, 1)
		},
		"another dialect does not open the refused alias of a guarded default backend": func(c *cluster) {
			c.ingress("shop/api p web,default web", tenAliases, `configuration-snippet=if ($request_uri ~ "^/admin") { return 403; }`)
			c.class = kongProxy.class
			c.ingress("a3.wild/ p web")
		},
		"an HTTPRoute with the same path does not open a refused alias": func(c *cluster) {
			c.ingress("shop/ p web", tenAliases, denyAdmin)
			c.custom("HTTPRoute", "r", `"hostnames":["a3.wild"],"rules":[{"matches":[{"path":{"value":"/admin"}}],`+toWeb+`}]`)
		},
		"a wildcard's path that another Ingress's alias inherits does not open a refused alias": func(c *cluster) {
			*c = community
			c.ingress("other/other p other", "server-alias=a3.wild")
			c.ingress("*.wild/admin p web")
			c.ingress(times(10, "shop/p# p web", ",")+",shop/ p web", tenAliases, communityGuard)
		},
		"a path that a HAProxy snippet denies stays closed under a refused alias": func(c *cluster) {
			c.ingress("*.wild/ p web")
			c.class, c.prefix = community.class, community.prefix
			c.ingress("shop/ p web", tenAliases, "config-backend=http-request deny if { path_beg /admin }")
		},
		"an Ingress path does not open the refused include of a wildcard root": func(c *cluster) {
			c.ingress("a3.wild/admin p web")
			refusedInclude(c, "*.wild")
		},
		"a rule without a host does not open a refused include": func(c *cluster) {
			c.ingress("/ p web")
			refusedInclude(c, "a3.wild")
		},
	} {
		c := ingressNginx
		set(&c)
		s, problems := c.load(t, 1)
		assert.NotEmpty(t, overBudget(problems), name)
		assert.Equal(t, "500", decide(s, "http://a3.wild/admin"), name)
	}
}

// The client certificates of the host shop close the newer Ingress's "/" on that host. Under the
// aliases its open "/" of the host other comes first, and must not serve the requests either.
func TestRefusedGuardPrecedesAnOpenDuplicate(t *testing.T) {
	c := community
	c.ingress(times(20, "shop/p# p web", ",")+",shop/ p web", "auth-tls-secret=ca")
	c.ingress("other/ p web,shop/ p web", "server-alias="+aliases(10))
	s, problems := c.load(t, 20)
	assert.Equal(t, []string{"i0"}, blamed(problems, ingress.CodeExpansion))
	assert.Equal(t, "500", decide(s, "http://a3.example/"))
}

// refusedInclude adds a root whose last include guards /admin, after others that use up a small budget.
func refusedInclude(c *cluster, host string) {
	const toWeb = `"services":[{"name":"web","port":80}]`
	c.custom("HTTPProxy", "leaf", `"routes":[{"conditions":[{"prefix":"/admin"}],"ipAllowPolicy":[{"cidr":"10.0.0.0/8","source":"Peer"}],`+toWeb+`},`+
		times(30, `{"conditions":[{"prefix":"/p#"}],`+toWeb+`}`, ",")+`]`)
	c.custom("HTTPProxy", "root", `"virtualhost":{"fqdn":"`+host+`"},"includes":[`+times(20, `{"name":"leaf","conditions":[{"prefix":"/i#"}]}`, ",")+`,{"name":"leaf"}]`)
}
